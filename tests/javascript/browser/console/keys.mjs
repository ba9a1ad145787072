// The page Keys.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import {
  button,
  confirm,
  dialog,
  eventually,
  field,
  hasTexts,
  isAccessible,
  link,
  PHONE,
  radio,
  region,
  sees,
} from "./visit.mjs";

const rows = (page) => page.getByRole("treeitem");

/** A change is refused until the page has read the key again. */
async function showsCurrent(visit, page, key) {
  const revision = JSON.parse((await visit.get(key)).headers.get("ETag"));
  const text = `Revision ${Number(revision).toLocaleString("en-US")}`;
  await page.locator(".facts").getByText(text, { exact: true }).waitFor();
}

export async function treeByKeyboard(visit) {
  const many = Array.from({ length: 450 }, (_, n) => `tree/many/${String(n).padStart(3, "0")}`);
  const items = ["tree/a", "tree/b/1", "tree/b/c/2", ...many].map((key) => ({ key, value: { base64: "AA==" } }));
  await visit.request("POST", "/v1/bulk", { items });
  const page = await visit.open("n2", "keys");
  await field(page, "Prefix").fill("tree/");
  await hasTexts(rows(page), ["a", "b/2", "many/450"]);
  const press = (key) => page.getByRole("tree").press(key);
  await press("ArrowDown");
  await press("ArrowRight");
  await hasTexts(rows(page), ["a", "b/2", "1", "c/1", "many/450"]);
  await press("ArrowDown");
  await press("Enter");
  await page.getByRole("heading", { name: "tree/b/1" }).waitFor();
  await sees(page, "00000000  00");
  await isAccessible(page);

  await press("End");
  await press("ArrowRight");
  await eventually(async () => {
    await press("End");
    assert.ok((await rows(page).count()) <= 100);
    assert.equal(await rows(page).last().textContent(), "449");
  });
}

export async function createEditDelete(visit) {
  const page = await visit.open("n1", "keys");
  await button(page, "New key").click();
  await field(page.locator("form"), "Key").fill("made/ü?#1");
  await radio(page, "JSON").check();
  await field(page, "Value").fill('{"id":12345678901234567890,');
  await button(page, "Save").click();
  await sees(page, "This is not JSON");
  await field(page, "Value").fill('{"id":12345678901234567890,"price":1.50}');
  await field(page, "Expires").selectOption("ttl");
  await field(page, "TTL").fill("2h");
  await isAccessible(page);
  await button(page, "Save").click();
  await sees(page, "Expires in");
  await sees(page, "12345678901234567890");
  await rows(page).filter({ hasText: "ü?#1" }).waitFor();
  await radio(page, "Bytes").check();
  await sees(page, "7b 22 69 64");

  await button(page, "Edit").click();
  await field(page, "Value").fill((await field(page, "Value").inputValue()).replace("1.50", "2.50"));
  page.once("dialog", (question) => question.dismiss());
  await Promise.all([page.waitForEvent("dialog"), link(page, "Live").click()]);
  await field(page, "Value").press("Control+Enter");
  await button(page, "Edit").waitFor();
  const stored = await visit.get("made/ü?#1");
  assert.equal(String(stored.bytes), '{"id":12345678901234567890,"price":2.50}');
  assert.ok(stored.headers.has("Troupe-TTL-Ms"));

  await showsCurrent(visit, page, "made/ü?#1");
  await button(page, "Delete").click();
  await confirm(page, "Delete");
  await sees(page, "This key does not exist");
  await link(page, "restore a version").click();
  await page.getByRole("listitem").getByText("Deleted").waitFor();
  await page
    .getByRole("button", { name: /^Restore revision/ })
    .last()
    .click();
  await confirm(page, "Restore");
  assert.equal(await visit.text("made/ü?#1"), '{"id":12345678901234567890,"price":1.50}');

  await button(page, "New key").click();
  await field(page.locator("form"), "Key").fill("made/ü?#1");
  await button(page, "Save").click();
  await sees(page, "A key with this name exists already.");
}

export async function editKeepsVector(visit) {
  await visit.request("POST", "/v1/bulk", { items: [{ key: "lamp", value: "old", vector: [1, 2] }] });
  const page = await visit.open("n1", "keys?key=lamp");
  await button(page, "Edit").click();
  await field(page, "Value").fill("new");
  await button(page, "Save").click();
  await button(page, "Edit").waitFor();
  const { value, vector } = JSON.parse((await visit.request("GET", "/v1/kv/lamp?vectors=true")).bytes);
  assert.deepEqual([value, vector], ["new", [1, 2]]);
  await showsCurrent(visit, page, "lamp");

  const restoreFirst = () =>
    page
      .getByRole("button", { name: /^Restore revision/ })
      .last()
      .click();
  await link(page, "Versions").click();
  await restoreFirst();
  await sees(page, "so the key keeps its current vector");
  await confirm(page, "Restore");
  await showsCurrent(visit, page, "lamp");
  await page.goto(page.url().replace("&tab=versions", ""));
  await button(page, "Delete").click();
  await sees(page, "Its vector cannot be restored.");
  await confirm(page, "Delete");
  await link(page, "restore a version").click();
  await restoreFirst();
  await sees(page, "so one that a client had stored does not come back");
}

export async function leasesAndLineEnds(visit) {
  await visit.request("POST", "/v1/leases", { ttl: "1h", id: "9007199254740993" });
  await visit.put("leased", "one\r\ntwo\r\n", { query: "&lease=9007199254740993" });
  const page = await visit.open("n3", "keys?key=leased");
  await sees(page, "Lease 9007199254740993");
  await button(page, "Edit").click();
  await field(page, "Value").fill("one\nthree\n");
  await button(page, "Save").click();
  await button(page, "Edit").waitFor();
  const { bytes, headers } = await visit.get("leased");
  assert.deepEqual([String(bytes), headers.get("Troupe-Lease")], ["one\r\nthree\r\n", "9007199254740993"]);

  await sees(page, "three");
  await button(page, "Edit").click();
  await visit.request("DELETE", "/v1/leases/9007199254740993");
  await button(page, "Save").click();
  await button(page, "Overwrite with mine").click();
  await sees(page, "The lease does not exist");
  assert.equal((await visit.get("leased")).status, 404);
}

export async function manyVersions(visit) {
  for (let n = 1; n <= 22; n++) await visit.put("counted", `number ${n}`);
  const page = await visit.open("n2", "keys?key=counted&tab=versions");
  await page.getByRole("button", { name: /number 3$/ }).click();
  await hasTexts(page.locator(".line"), ["number 2", "number 3"]);
  await button(page, "Older").click();
  await hasTexts(page.locator(".preview"), ["number 2", "number 1"]);
  await link(page, "Value").click();
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Download").click()]);
  assert.equal(await readFile(await download.path(), "utf8"), "number 22");
}

export async function twoEditors(visit) {
  await visit.put("shared", "the first draft");
  const pages = [await visit.open("n1", "keys?key=shared"), await visit.open("n2", "keys?key=shared", PHONE)];
  const [ada, bob] = pages;
  for (const page of pages) await button(page, "Edit").click();
  await field(ada, "Value").fill("the left draft");
  await field(bob, "Value").fill("the right draft");
  await field(ada, "Expires").selectOption("ttl");
  await field(ada, "TTL").fill("1h");
  await button(ada, "Save").click();
  await sees(ada, "Saved at revision");
  await button(bob, "Save").click();
  await sees(region(bob, "Stored now"), "the left draft");
  await sees(region(bob, "Yours"), "the right draft");
  await field(bob, "Value").press("Control+Enter");
  await isAccessible(bob);
  assert.equal(await visit.text("shared"), "the left draft");

  await hasTexts(ada.locator("pre"), ["the left draft"]);
  await button(ada, "Delete").click();
  await button(bob, "Overwrite with mine").click();
  await hasTexts(ada.locator("pre"), ["the right draft"]);
  await button(dialog(ada), "Delete").click();
  await sees(ada, "Someone else changed this in the meantime");
  const { bytes, headers } = await visit.get("shared");
  assert.deepEqual([String(bytes), headers.has("Troupe-TTL-Ms")], ["the right draft", true]);
}

export async function phoneInTheDark(visit) {
  const page = await visit.open("n1", "search?q=frying%20pan", PHONE);
  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await button(page, "Filters").click();
  await page.getByRole("group", { name: "price" }).waitFor();
  await isAccessible(page);
  for (const [name, text] of [
    ["Keys", /^products\/$/],
    ["Cluster", "Request time"],
    ["Access", "Built in"],
  ]) {
    await link(page, name).click();
    await sees(page, text);
    await isAccessible(page);
  }
  const dark = await background();
  await button(page, "Light theme").click();
  await page.reload();
  await button(page, "Dark theme").waitFor();
  assert.notEqual(await background(), dark);
}
