// Places, boosts, rules and large facets. Each scenario has an empty node of its own.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { runCopied } from "./copied.mjs";
import { button, confirm, dialog, eventually, field, hasTexts, isAccessible, PHONE, radio, sees } from "./visit.mjs";

const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };
const MARKUP = "<b class=stored>x</b>";

const hasKeys = (page, keys) => hasTexts(page.locator(".hit .key"), keys);
const group = (within, name) => within.getByRole("group", { name, exact: true });

async function putCollection(visit, name, settings) {
  const answer = await visit.request("PUT", `/v1/collections/${name}`, settings);
  assert.ok(answer.status < 300, String(answer.bytes));
}

async function settingsOf(visit, name) {
  const all = (await visit.request("GET", `/v1/collections/${name}`)).json();
  const state = ["name", "documents", "vectors", "ready", "progress", "memory_bytes", "warnings", "etag"];
  return Object.fromEntries(Object.entries(all).filter(([member]) => !state.includes(member)));
}

export async function places(visit) {
  await putCollection(visit, "stores", { geo: ["at"], html: ["about"], collation: "en" });
  const lines = readFileSync(new URL("../../../../examples/stores.jsonl", import.meta.url), "utf8");
  for (const store of lines.trim().split("\n").map(JSON.parse)) await visit.put(`stores/${store.id}`, store);
  const page = await visit.open("n1", "search", CLIPBOARD);
  await sees(page, "9 results");
  assert.equal(await group(page, "Place").count(), 0);

  await field(page, "Collection").selectOption("stores");
  await field(page, "Latitude, longitude").fill("48.25,");
  await sees(page, "it needs two numbers");
  await field(page, "Latitude, longitude").fill("48.25, 11.65");
  await field(page, "Radius").fill("20km");
  await field(page, "Sort").selectOption("Nearest first");
  await hasKeys(page, ["stores/3", "stores/2", "stores/1"]);
  assert.equal(await group(page, "at.lat").count(), 0);
  await page.reload();
  await hasTexts(page.locator(".hit .badge"), ["267 m", "10.8 km", "13.7 km"]);
  await isAccessible(page);
  await runCopied(page, page, (printed, language) => assert.match(printed, /stores\/3[^]*stores\/2/, language));

  await radio(page, "In a box").check();
  await field(page, "South, west, north, east").fill("50, 0, 60, 20");
  await hasKeys(page, ["stores/5", "stores/8", "stores/9"]);
  await field(page, "Sort").selectOption("city:asc");
  const phone = await visit.open("n1", page.url().split("#/")[1], PHONE);
  await hasKeys(phone, ["stores/5", "stores/8", "stores/9"]);
  await button(phone, "Filters").click();
  await isAccessible(phone);
  await field(phone, "South, west, north, east").fill("0, 0, 1, 1");
  await sees(phone, "or fewer filters");
  await field(phone, "South, west, north, east").fill("100, 0, 101, 1");
  await phone.getByRole("alert").getByText("latitude").waitFor();
  await button(phone, "Clear filters").click();
  await sees(phone, "9 results");
}

export async function boostsAndPins(visit) {
  await putCollection(visit, "shop", { rules: [{ query: "kettle", pin: ["shop/pan"], hide: ["shop/old"] }] });
  const names = { a: "kettle", b: "kettle", old: "kettle", pan: "pan" };
  for (const [id, name] of Object.entries(names)) await visit.put(`shop/${id}`, { name, tag: id + MARKUP });
  const page = await visit.open("n1", "search?collection=shop&q=kettle&mode=text", CLIPBOARD);
  await hasKeys(page, ["shop/pan", "shop/a", "shop/b"]);
  await hasTexts(page.locator(".hit:has(.badge:text-is('Pinned')) .key"), ["shop/pan"]);

  await field(page, "Boosts").fill(`tag="b${MARKUP}"^3\nhas:name^0.5`);
  await hasKeys(page, ["shop/pan", "shop/b", "shop/a"]);
  await page.reload();
  for (const at of [0, 1]) await button(page, "Why here?").nth(at).click();
  await sees(page, "A rule of the collection pins this value");
  await sees(page, `Boost: times 3 for tag="b${MARKUP}"^3`);
  await sees(page, "Boost: times 0.5 for has:name^0.5");
  assert.equal(await page.locator(".stored").count(), 0);
  await isAccessible(page);
  await runCopied(page, page, (printed, language) => assert.match(printed, /shop\/b[^]*shop\/a/, language));
}

export async function largeFacets(visit) {
  const brands = [..."abcdefghijk"].map((letter) => `Brand ${letter}`);
  for (const [at, brand] of [...brands, ...brands, "Über Moss"].entries())
    await visit.put(`items/${at}`, { brand, even: at % 2 === 0 });
  for (const serial of ["9007199254740993", "9223372036854775807"])
    await visit.put(`big/${serial}`, `{"serial":${serial}}`, { type: "application/json" });
  const page = await visit.open("n1", "search");
  const names = group(page, "brand").locator(".name");
  await hasTexts(names, brands.slice(0, 10));
  await sees(group(page, "brand"), "10 of 12 values");
  assert.equal(await field(page, "Find a value of even").count(), 0);

  await field(page, "Find a value of brand").pressSequentially("uber m");
  await hasTexts(names, ["Über Moss"]);
  await sees(page, "25 results");
  await page.reload();
  await page.getByRole("checkbox", { name: "Über Moss" }).check();
  await hasKeys(page, ["items/22"]);
  await field(page, "Find a value of brand").fill("zzz");
  await sees(page, "No such value");
  await isAccessible(page);
  await button(page, "Clear filters").click();

  await field(page, "serial from").and(page.getByPlaceholder("9007199254740993")).waitFor();
  await field(page, "serial to").and(page.getByPlaceholder("9223372036854775807")).fill("9007199254740993");
  await hasKeys(page, ["big/9007199254740993"]);
}

export async function facetsCountTheHits(visit) {
  // Eight full matches are filled up with partial ones.
  for (let at = 0; at < 40; at++) {
    const name = at < 8 ? "red shoes" : at < 13 ? "red hat" : "green scarf";
    await visit.put(`few/${at}`, { name, size: at < 2 || at >= 8 ? "small" : "large" });
  }
  const page = await visit.open("n1", "search?q=red%20shoes&mode=text");
  const sizes = group(page, "size");
  await sees(page, "13 results");
  await hasTexts(sizes.locator("label"), ["small 7", "large 6"]);

  for (let at = 0; at < 10; at++) await visit.put(`more/${at}`, { name: "red shoes", size: "large" });
  await page.reload();
  await hasTexts(sizes.locator("label"), ["large 16", "small 2"]);
  await sizes.getByRole("checkbox", { name: "small" }).check();
  await hasKeys(page, ["few/0", "few/1"]);
}

export async function settingsSurvive(visit) {
  const bytes = { base64: Buffer.from("shop/\xff\n", "latin1").toString("base64") };
  const odd = ["shop/a,b", "shop/ ", "shop/\\xff", "shop/é\r\n", bytes];
  await putCollection(visit, "shop", {
    fields: ["name^2", "a,b", "titel"],
    geo: ["at", "from,to"],
    html: ["a,b"],
    html_text: true,
    infix: ["name"],
    boost: ["tag IN [a, b]^2", '"unit price"'],
    collation: "de-u-co-phonebk",
    rules: [
      { query: ` a, ${MARKUP}\n`, contains: true, pin: odd, hide: ["shop/1"] },
      { query: "old", hide: ["shop/2"] },
    ],
  });
  await visit.put("shop/1", { name: "kettle", title: "Kettle" });
  const before = await settingsOf(visit, "shop");
  const warnings = async () => (await visit.request("GET", "/v1/collections/shop")).json().warnings;
  await eventually(async () => assert.match(String(await warnings()), /titel/));
  const page = await visit.open("n1", "collections", { ...PHONE, ...CLIPBOARD });
  await button(page, "Settings of shop").click();
  await dialog(page).getByRole("status").getByText("titel").first().waitFor();
  await isAccessible(page);
  await confirm(page, "Save");
  assert.deepEqual(await settingsOf(visit, "shop"), before);

  await button(page, "Settings of shop").click();
  const append = async (input, text) => input.fill((await input.inputValue()) + text);
  await append(field(page, "Fields with points"), ", home");
  await append(field(page, "Boosts"), "\nsold^1.5");
  await append(field(group(page, "Rule 1"), "Keys to pin"), "\nshop/c, d");
  await field(page, "Fields with HTML").fill("");
  await field(page, "Fields searched for parts of words").fill("titel");
  await field(page, "Alphabetical order").fill("sv");
  await button(page, "Remove rule 2").click();
  for (let added = 0; added < 2; added++) await button(page, "Add a rule").click();
  await field(group(page, "Rule 2"), "Query").fill("pan");
  await group(page, "Rule 2").getByRole("checkbox").check();
  await field(group(page, "Rule 2"), "Keys to hide").fill("shop/3");
  const after = {
    ...before,
    geo: [...before.geo, "home"],
    html: [],
    infix: ["titel"],
    boost: [...before.boost, "sold^1.5"],
    collation: "sv",
    rules: [
      { ...before.rules[0], pin: [...odd, "shop/c, d"] },
      { query: "pan", contains: true, pin: [], hide: ["shop/3"] },
    ],
  };
  await runCopied(page, dialog(page), async (_, language) => {
    assert.deepEqual(await settingsOf(visit, "shop"), after, language);
    await putCollection(visit, "shop", before);
  });
  await confirm(page, "Save");
  assert.deepEqual(await settingsOf(visit, "shop"), after);
}
