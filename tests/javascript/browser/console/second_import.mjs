// Files that follow earlier ones, and files that need a choice. Each scenario has an empty node.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { button, chooseFile, confirm, dialog, drop, hasTexts, isAccessible, radio, searchBox, sees } from "./visit.mjs";

const tick = (page, name, checked) => page.getByRole("checkbox", { name, checked });
const stored = async (visit) =>
  (await visit.request("GET", "/v1/kv?prefix=")).json().items.map(({ key, value, media_type }) => [key, value, media_type]);

export async function aSecondFileContinuesTheFirst(visit) {
  const page = await visit.open("n1", "import");
  await chooseFile(page, "shops.csv", "sku,name,PLZ,size,tags,fee\nA-1,Inn,10115,02,bar|bed,$5.50\nA-2,Pub,80331,4,bar,$7\n");
  await tick(page, "as lists", true).waitFor();
  await tick(page, "as numbers", true).waitFor();
  await tick(page, "sku").first().check();
  await sees(page, "Search by words in sku, name, PLZ, size, tags.");
  await button(page, "Import").click();
  await sees(page, "2 results");

  await drop(page, "shops.csv", "sku,name,PLZ,size,tags,fee,owner\nA-3,Hut,20095,6,bed|sauna,$9,Grace Hopper\n");
  await sees(page, "size, tags, owner.");
  await isAccessible(page);
  await button(page, "Import").click();
  await sees(page, "3 results");
  const record = { sku: "A-3", name: "Hut", PLZ: 20095, size: "6", tags: ["bed", "sauna"], fee: 9, owner: "Grace Hopper" };
  assert.deepEqual((await visit.get("shops/A-3")).json(), record);
  await searchBox(page).fill("hopper 20095");
  await hasTexts(page.locator(".hit .key"), ["shops/A-3"]);

  await drop(page, "shops.csv", "sku,fee\nA-3,10\n");
  await button(page, "Update only the columns of the file").click();
  await button(page, "Import").click();
  await sees(page, "3 results");
  assert.deepEqual((await visit.get("shops/A-3")).json(), { ...record, fee: 10 });
}

export async function rowNumbersOverwriteOnlyOnRequest(visit) {
  await visit.request("POST", "/v1/import?collection=sales", "day,sum\nmon,1\n");
  const page = await visit.open("n1", "import");
  await chooseFile(page, "sales.csv", "day,sum\nfri,5\n");
  await sees(page, "would overwrite another record");
  assert.ok(await button(page, "Import").isDisabled());
  await button(page, "Replace the stored records").click();
  await button(page, "Import").click();
  await sees(page, "1 result");
  assert.deepEqual((await visit.get("sales/1")).json(), { day: "fri", sum: 5 });
}

export async function aSyncLeavesLaterChangesAlone(visit) {
  await visit.request("POST", "/v1/import?collection=towns", "id,n\na,1\nb,1\nc,1\n");
  const page = await visit.open("n1", "import");
  await chooseFile(page, "towns.csv", "id,n\na,1\nb,1\n");
  await tick(page, "Sync").check();
  await sees(page, "This deletes 1 key");
  await visit.request("DELETE", "/v1/kv/towns/c");
  for (const id of ["a", "d"]) await visit.put(`towns/${id}`, { id, n: 2 });
  const theirs = await stored(visit);
  await button(page, "Import, and delete 1 key").click();
  await sees(page, "3 results");
  assert.deepEqual(await stored(visit), theirs);
}

export async function aSyncRemovesATtlOnlyOnRequest(visit) {
  await visit.request("POST", "/v1/import?collection=towns", "id,n\na,1\nb,1\nc,1\n");
  await visit.request("PUT", "/v1/kv/towns/a?ttl=1h", { id: "a", n: 1 });
  const page = await visit.open("n1", "import");
  await chooseFile(page, "towns.csv", "id,n\na,1\nb,1\n");
  await tick(page, "Sync").check();
  await sees(page, "would remove the TTL");
  await button(page, "Replace the stored records").click();
  await button(page, "Import, and delete 1 key").click();
  await sees(page, "2 results");
}

export async function anEncodingIsChosenByItsPreview(visit) {
  const page = await visit.open("n1", "import");
  await chooseFile(page, "towns.csv", Buffer.from("id,town\n1,Plze\xf2\n", "latin1"));
  await sees(page, "1,Plzeò");
  await sees(page, "1,Plzeň");
  await isAccessible(page);
  await page.getByRole("button", { name: "Central European" }).click();
  await page.getByRole("cell", { name: "Plzeň" }).waitFor();
}

export async function anExportedCsvImportsToTheSameRecords(visit) {
  const texts = ["01067", "12", "true", "null", "", " x ", "'a", "=1+1", "-", "yes", "19.03.2024", "[1]", "a\r\nb", "a\nb"];
  for (const [at, text] of texts.entries()) await visit.put(`shop/${at}`, { text, n: at / 4 });
  await visit.put("shop/nested", { size: { w: 1, "a.b": [1, { c: null }], none: {} }, "=x": null, troupe_key: false });
  await visit.put("shop/odd name", { " padded": 1 });
  await visit.put("shop/letter", "12");
  await visit.put("shop/string", '"text"', { type: "application/json" });
  await visit.put("shop/bytes", Buffer.from([255, 0]), { type: "application/octet-stream" });
  const before = await stored(visit);
  const page = await visit.open("n1", "keys?prefix=shop/");
  await button(page, "Export all").click();
  await radio(dialog(page), "CSV").check();
  const [download] = await Promise.all([page.waitForEvent("download"), confirm(page, "Export")]);
  await visit.request("DELETE", "/v1/kv?prefix=shop/");
  await page.goto(page.url().replace(/#.*/, "#/import"));
  await chooseFile(page, "shop.csv", await readFile(await download.path()));
  await sees(page, "19 records");
  await button(page, "Import").click();
  await radio(page, "Table").waitFor();
  assert.deepEqual(await stored(visit), before);
}
