// From a file to its search page and back to a file, and work on many keys. Each has an empty node.

import assert from "node:assert/strict";
import {
  button,
  chooseFile,
  confirm,
  dialog,
  drop,
  eventually,
  exported,
  field,
  hasTexts,
  isAccessible,
  link,
  PHONE,
  radio,
  sees,
} from "./visit.mjs";

const facets = (page) => page.locator(".facet legend");
const keysOf = async (visit, prefix) =>
  (await visit.request("GET", `/v1/kv?prefix=${prefix}`)).json().items.map(({ key }) => key);

function films() {
  const rows = Array.from({ length: 300 }, (_, at) =>
    [
      `Film ${at === 1 ? 0 : at}`,
      1e9 + at * 7919,
      2e9 + at,
      3e8 + at,
      4e8 + at,
      1950 + (at % 70),
      "colour",
      `0${1 + (at % 9)}/04/2020`,
      ["Drama", "Comedy", "Western"][at % 3],
      at % 2 ? "sea|night" : "land",
    ].join(),
  );
  return `Title,Gross,Worldwide,Budget,Sales,Year,Stock,Seen,Genre,Tags\n${rows.join("\n")}\n`;
}

export async function fileToFacets(visit) {
  const page = await visit.open("n1");
  await link(page, "Import a file, or the sample").click();
  await isAccessible(page);
  await chooseFile(page, "Old Films.csv", films());
  await button(page, "Day first").waitFor();
  assert.equal(await page.getByRole("alert").count(), 0);
  await isAccessible(page);
  await button(page, "Day first").click();
  await field(page, "Key").selectOption("Title");
  await button(page, "Use row numbers as keys").click();
  await field(page, "Type of Tags").selectOption("list");
  await sees(page, '["sea","night"]');
  await isAccessible(page);
  assert.deepEqual(await keysOf(visit, ""), []);
  await button(page, "Import").click();
  await sees(page, "300 results");
  assert.deepEqual((await visit.get("old-films/2")).json().Tags, ["sea", "night"]);

  await eventually(async () =>
    assert.deepEqual((await facets(page).allTextContents()).slice(0, 3), ["Genre", "Tags", "Seen"]),
  );
  for (const early of [field(page, "Filter"), page.getByRole("checkbox", { name: "Western" })])
    assert.ok((await early.boundingBox()).y < 800);
  await page.getByRole("checkbox", { name: "Western" }).check();
  await sees(page, "100 results");
  const before = await facets(page).allTextContents();
  await page.reload();
  await hasTexts(facets(page), before);
  await button(page, "Remove the facet Tags").click();
  await field(page, "Add a facet").selectOption("Title");
  await radio(page, "Table").check();
  await field(page, "Prefix").fill("old-films/1");
  await sees(page, "36 results");
  await page.reload();
  await page.getByRole("columnheader", { name: "Budget" }).waitFor();
  await sees(page, "36 results");
  assert.deepEqual((await facets(page).allTextContents()).slice(0, 3), ["Title", "Genre", "Seen"]);
  await isAccessible(page);
  assert.equal((await exported(page, "Export", "JSON Lines")).split("\n").length, 37);
}

export async function sampleOnAPhone(visit) {
  const page = await visit.open("n1", "import", PHONE);
  await button(page, "Load the sample").click();
  await sees(page, "288 records");
  await isAccessible(page);
  await button(page, "Import").click();
  await sees(page, "288 results");
  await radio(page, "Table").check();
  await button(page, "Filters").click();
  await page.getByRole("group", { name: "category" }).waitFor();
  await isAccessible(page);
  await drop(page, "products.csv", "id,name\n1,x\n");
  await sees(page, "products/ has 288 keys already");
}

export async function fieldsWithSignsInTheirNames(visit) {
  const page = await visit.open("n1", "import");
  await chooseFile(page, "count.py", "import os, sys\nprint(1, 2)\n");
  await sees(page, "is source code");
  await button(page, "Choose another file").click();
  const features = Array.from({ length: 48 }, (_, at) => ({
    type: "Feature",
    geometry: null,
    properties: { "addr:city": `Town ${at % 12}`, "Weight, kg": at, tags: at % 2 ? "sea|night" : "land" },
  }));
  await chooseFile(page, "places.geojson", JSON.stringify({ type: "FeatureCollection", features }));
  await field(page, "Type of properties.tags").selectOption("list");
  await sees(page, '["sea","night"]');
  await button(page, "Import").click();
  await sees(page, "48 results");
  await button(page, "Remove the facet properties.tags").click();
  await page.getByRole("group", { name: "properties.addr:city" }).locator("input").first().fill("town 11");
  await page.getByRole("checkbox", { name: "Town 11" }).check();
  await field(page, "properties.Weight, kg from").fill("20");
  await field(page, "Sort").selectOption({ label: "properties.Weight, kg, highest first" });
  const expected = ["places/48", "places/36", "places/24"];
  await hasTexts(page.locator(".hit .key"), expected);
  await page.reload();
  await hasTexts(page.locator(".hit .key"), expected);
  await hasTexts(facets(page), ["properties.addr:city", "properties.Weight, kg"]);
}

/** Without the count, nobody is warned that the import overwrites keys. */
export async function importNeedsItsCount(visit) {
  await visit.put("products/1", "mine");
  const page = await visit.open("n1", "import");
  const answerCountsWith = (status, type) =>
    page.route(/count=true/, (route) =>
      route.fulfill({
        status,
        contentType: "application/problem+json",
        json: { type: `urn:troupe:problem:${type}`, status, detail: "no count today" },
      }),
    );
  await answerCountsWith(500, "internal");
  await button(page, "Load the sample").click();
  await page.getByText(/No count today|288 records/).waitFor();
  assert.ok(await button(page, "Import").isDisabled());
  // A user may be allowed to write the keys, but not to read them.
  await answerCountsWith(403, "forbidden");
  await button(page, "Try again").click();
  await button(page, "Import").click();
  await sees(page, "289 results");
}

const ODD_VALUES = [
  ["a/formula", '{"=x":"=1+1","n":-5,"t":" @a","big":12345678901234567890,"o":{"q":"a\\"b"}}', "application/json"],
  ["a/padded", ' {"a": "\\u00e9"}\n', "application/json"],
  ["a/pretends", '{"base64":"AA=="}', "application/json"],
  ["a/string", '"text"', "application/json"],
  ["a/text", "-two\r\nlines", "text/plain"],
  ["a/zero", Buffer.from([255, 0]), "application/octet-stream"],
];

async function hasOddValues(visit, prefix) {
  for (const [key, value, type] of ODD_VALUES) {
    const { bytes, headers } = await visit.get(prefix + key.slice(2));
    assert.deepEqual([bytes, headers.get("Content-Type").split(";")[0]], [Buffer.from(value), type], key);
  }
}

export async function exportsKeepValuesAndMakeNoFormulas(visit) {
  for (const [key, value, type] of ODD_VALUES) await visit.put(key, value, { type });
  const page = await visit.open("n1", "keys?prefix=a/");
  const [header, first] = (await exported(page, "Export all", "CSV")).split("\r\n");
  assert.ok(header.startsWith(`\ufeff"troupe_key","\\=x","n","t","big","o.q"`), header);
  assert.ok(first.startsWith(`"a/formula","'=1+1",-5,"' @a",12345678901234567890,"a""b"`), first);
  const lines = await exported(page, "Export all", "JSON Lines");
  assert.equal((await visit.request("POST", "/v1/import?prefix=copy/", lines)).status, 200);
  await hasOddValues(visit, "copy/a/");

  await visit.request("DELETE", "/v1/kv?prefix=a/");
  await page.goto(page.url().replace(/#.*/, "#/import"));
  await chooseFile(page, "a.jsonl", lines);
  await sees(page, "6 records");
  await button(page, "Import").click();
  await radio(page, "Table").waitFor();
  assert.equal((await keysOf(visit, "a/"))[0], "a/formula");
  await hasOddValues(visit, "a/");
}

export async function copyRenameAndDelete(visit) {
  const lease = (await visit.request("POST", "/v1/leases", { ttl: "1h" })).json().lease;
  for (const [key, value, type] of ODD_VALUES)
    await visit.put(key, value, {
      type,
      query: key === "a/text" ? "&ttl=1h" : key === "a/zero" ? `&lease=${lease}` : "",
    });
  await visit.request("POST", "/v1/import?prefix=a/many/", `v,w\n${"x,1\n".repeat(1200)}`);
  await visit.put("taken/1", "x");
  const page = await visit.open("n1", "keys");
  await page.getByRole("treeitem", { name: /^a\// }).click();
  await button(page, "Rename all").click();
  await sees(dialog(page), "1,206 keys");
  await isAccessible(page);
  await field(page, "New prefix").fill("taken/");
  await button(dialog(page), "Rename").click();
  await sees(page, "There are keys with the prefix taken/ already");
  await field(page, "New prefix").fill("b/");
  await confirm(page, "Rename");
  await hasOddValues(visit, "b/");
  assert.deepEqual(await keysOf(visit, "a/"), []);
  assert.ok(Number((await visit.get("b/text")).headers.get("Troupe-TTL-Ms")) > 3_000_000);
  assert.equal((await visit.get("b/zero")).headers.get("Troupe-Lease"), String(lease));

  await field(page, "Find keys").fill("PADD");
  await hasTexts(page.locator(".matches a"), ["b/padded"]);
  await isAccessible(page);
  await link(page, "b/padded").click();
  await button(page, "Duplicate").click();
  await field(page, "New name").fill("taken/1");
  await button(dialog(page), "Copy").click();
  await sees(page, "A key with the new name exists");
  await field(page, "New name").fill("c");
  await confirm(page, "Copy");
  assert.equal(await visit.text("c"), ODD_VALUES[1][1]);

  await button(page, "Work on b/").click();
  await button(page, "Delete all").click();
  await sees(dialog(page), "1,206 keys");
  await confirm(page, "Delete");
  assert.deepEqual(await keysOf(visit, ""), ["c", "taken/1"]);
}

export async function treeFollowsChanges(visit) {
  await visit.put("a/1", "x");
  const page = await visit.open("n1", "keys");
  await page.getByRole("treeitem", { name: /^a\// }).click();
  const names = page.locator(".tree .name");
  await hasTexts(names, ["a/", "1"]);
  await visit.put("a/2", "x");
  await visit.put("b", "x");
  await visit.request("DELETE", "/v1/kv/a/1");
  await hasTexts(names, ["a/", "2", "b"]);
}

export async function leasesAndLocks(visit) {
  const page = await visit.open("n1", "leases");
  await sees(page, "No leases");
  for (const [id, value] of [
    [255, "first"],
    [17, "second"],
  ]) {
    await visit.request("POST", "/v1/leases", { ttl: "1h", id });
    await visit.put(`lock/report/${id.toString(16).padStart(16, "0")}`, value, { query: `&lease=${id}` });
  }
  await hasTexts(page.getByRole("table", { name: "Locks" }).locator("tbody :is(th, td)"), [
    "lock/report/",
    "lock/report/00000000000000ff",
    "first",
    "1",
  ]);
  await hasTexts(page.getByRole("table", { name: "Leases" }).getByRole("rowheader"), ["17", "255"]);
  await isAccessible(page);
}
