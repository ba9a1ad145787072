// The page Search, on the data of deploy/quickstart.

import assert from "node:assert/strict";
import {
  button,
  confirm,
  dialog,
  eventually,
  field,
  hasTexts,
  isAccessible,
  link,
  radio,
  region,
  searchBox,
  sees,
} from "./visit.mjs";

const hits = (page) => page.locator(".hit");
const firstHitIs = (page, key) => hasTexts(hits(page).first().locator("a.key"), [key]);
const total = async (visit, filter) => (await visit.request("POST", "/v1/search", { q: "*", filter })).json().total;
const showsTotal = (page, count) => page.getByText(`${count} results`, { exact: true }).waitFor();

export async function emptyCluster(visit) {
  const page = await visit.open("n1");
  await sees(page, "Nothing to search yet");
  await sees(page, "troupe import");
  await isAccessible(page);
  await link(page, "Keys").click();
  await sees(page, "No keys yet");
}

export async function withoutModel(visit) {
  const odd = { "a b": 1, "c^2": "x", "(d)": true, "e=f": 2, ["g".repeat(300)]: "y", "": 3, OR: 4, value: "z" };
  for (const key of ["odd/1", "odd/2"]) await visit.put(key, { text: "plain words", ...odd });
  const page = await visit.open("n1", "search?q=plain");
  await sees(page, "Searched by words only");
  await showsTotal(page, 2);
  await field(page, "a b from").fill("2");
  await sees(page, "Nothing was found");
}

export async function newcomer(visit) {
  const page = await visit.open("n1");
  const other = await visit.open("n3", "live");
  await other.getByRole("status").getByText("Live").waitFor();

  await searchBox(page).pressSequentially("I forgot my login credentials");
  await firstHitIs(page, "help/password");
  await link(page, "help/password").click();
  await button(page, "Edit").click();
  await field(page, "Value").fill("How do I change my password?");
  await button(page, "Save").click();
  await sees(other, "How do I change my password?");

  await link(page, "Versions").click();
  await hasTexts(page.locator("del mark, ins mark"), ["reset", "change"]);
  await sees(page, "The history reaches back to");
  await isAccessible(page);
  await page.getByRole("button", { name: /^Restore revision/ }).click();
  await confirm(page, "Restore");
  await sees(other, "How do I reset my password?");
  assert.equal(await visit.text("help/password"), "How do I reset my password?");
}

export async function wordsAndReasons(visit) {
  const page = await visit.open("n2");
  await radio(page, "Words").check();
  await searchBox(page).fill("pasword ");
  await sees(page, "similar spellings: password");
  await firstHitIs(page, "help/password");
  await hasTexts(hits(page).first().locator("mark"), ["password"]);

  await visit.put("notes/1", "Größe €5 zymurgy");
  await searchBox(page).fill("zymur");
  await hasTexts(hits(page).locator("mark"), ["zymurgy"]);
  await radio(page, "Both").check();
  await hits(page)
    .first()
    .getByRole("button", { name: /Why here/ })
    .click();
  await sees(page, "Words: place 1");
  await sees(page, "Meaning:");
  await isAccessible(page);

  await radio(page, "Words").check();
  await searchBox(page).fill("qqqqqq");
  await sees(page, "Nothing was found");
  await field(page, "Filter").fill("price<cheap");
  await page.getByRole("alert").getByText("compares with a number").waitFor();
}

export async function nonsenseFindsNothing(visit) {
  const page = await visit.open("n1", "search?q=something%20to%20cook%20with");
  await hits(page).locator("mark").first().waitFor();
  const marks = await hits(page).locator("mark").allTextContents();
  assert.ok(!marks.some((word) => /^(?:with|to)/i.test(word)), String(marks));
  await searchBox(page).fill("zzqqxx");
  await sees(page, "No value is close to this in meaning");
  await isAccessible(page);
  await button(page, "Show distant matches").click();
  await page.reload();
  await hits(page).first().waitFor();
  await button(page, "Hide distant matches").click();
  await sees(page, "Nothing was found");
}

export async function meaningShowsTheNearestAndSorts(visit) {
  const q = "gift for a gardener";
  const search = async (options) => (await visit.request("POST", "/v1/search", { q, mode: "semantic", ...options })).json();
  const [near, nearest] = [await search({ min_similarity: "auto" }), await search({ relevant: true })];
  assert.ok(near.total < nearest.total, "the threshold would hide some");
  const page = await visit.open("n1", `search?q=${q}&mode=semantic`);
  await showsTotal(page, nearest.total);
  await field(page, "Sort").selectOption("price:asc");
  await sees(page, "A sort also takes");
  assert.equal(await page.getByRole("alert").count(), 0);
}

export async function backReturnsToThePreviousSearch(visit) {
  const page = await visit.open("n1", "search?mode=text");
  await searchBox(page).pressSequentially("kettle");
  await field(page, "Sort").selectOption("@revision:desc");
  await searchBox(page).selectText();
  await searchBox(page).pressSequentially("lamp");
  for (const [q, sort] of [["kettle", "@revision:desc"], ["kettle", ""], ["", ""]]) {
    await page.goBack();
    await eventually(async () =>
      assert.deepEqual([await searchBox(page).inputValue(), await field(page, "Sort").inputValue()], [q, sort]),
    );
  }
}

export async function filterFindsWhatBetterMatchesHide(visit) {
  const [q, filter] = ["I forgot my password", "id=1072"];
  const hidden = await visit.request("POST", "/v1/search", { q, filter, mode: "semantic", relevant: true });
  assert.equal(hidden.json().total, 0);
  await firstHitIs(await visit.open("n1", `search?q=${q}&mode=semantic&filter=${filter}`), "products/1072");
}

export async function facetsRangesAndSorting(visit) {
  const page = await visit.open("n2", "search?filter=has:brand");
  await showsTotal(page, await total(visit, "has:brand"));
  await button(page, "Next").click();
  await sees(page, "Page 2 of");

  const categories = page.getByRole("group", { name: "category" });
  await categories.getByRole("checkbox", { name: "kitchen" }).check();
  await showsTotal(page, await total(visit, "category=kitchen"));
  const another = categories.locator("label", { hasNotText: "kitchen" }).first();
  const name = await another.locator(".name").textContent();
  await another.click();
  await showsTotal(page, await total(visit, `category IN [kitchen, "${name}"]`));

  await field(page, "price from").fill("10");
  await field(page, "price to").fill("30");
  await showsTotal(page, await total(visit, `category IN [kitchen, "${name}"] price>=10 price<=30`));
  await field(page, "Sort").selectOption("price:desc");
  await eventually(async () => {
    const prices = (await page.locator("dt:text-is('price') + dd").allTextContents()).map(Number);
    assert.ok(prices[0] > prices.at(-1));
    assert.deepEqual(
      prices,
      [...prices].sort((a, b) => b - a),
    );
  });
  await isAccessible(page);
  await button(page, "Clear filters").click();
  await showsTotal(page, await total(visit, ""));
}

export async function collections(visit) {
  const page = await visit.open("n1", "collections");
  await sees(page, "No collections");
  await button(page, "New collection").click();
  await field(page, "Name").fill("help");
  await field(page, "Synonyms").fill("parcel, shipment");
  await isAccessible(page);
  await confirm(page, "Save");
  await region(page, "Collections").getByText("Ready").waitFor();

  await link(page, "help").click();
  await radio(page, "Words").check();
  await searchBox(page).fill("shipment");
  await firstHitIs(page, "help/delivery");

  await link(page, "Collections").click();
  await button(page, "Settings of help").click();
  await field(dialog(page), "Order of equal scores").fill("rating:desc");
  await confirm(page, "Save");
  const { synonyms, tie_break } = (await visit.request("GET", "/v1/collections/help")).json();
  assert.deepEqual([synonyms, tie_break], [["parcel, shipment"], "rating:desc"]);
  await isAccessible(page);
  await button(page, "New collection").click();
  await field(page, "Name").fill("help");
  await sees(page, "help exists.");
  await confirm(page, "Cancel");
  await button(page, "Delete help").click();
  await confirm(page, "Delete");
  await sees(page, "No collections");
}
