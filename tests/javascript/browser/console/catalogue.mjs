// Showing a catalogue, and keeping it up to date. Each scenario has an empty node.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { runCopied } from "./copied.mjs";
import {
  button,
  chooseFile,
  confirm,
  dialog,
  drop,
  field,
  hasTexts,
  isAccessible,
  PHONE,
  radio,
  sees,
} from "./visit.mjs";

const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };
const ZIP_OF_TWO_TABLES = `import sys, zipfile
with zipfile.ZipFile(sys.stdout.buffer, "w") as out:
    out.writestr("a.csv", "id,name\\n1,Ann\\n")
    out.writestr("b.csv", "id,name\\n1,Bob\\n")`;

const tick = (page, name) => page.getByRole("checkbox", { name });
const hasKeys = (page, keys) => hasTexts(page.locator(".hit .key"), keys);
const keysOf = async (visit) => (await visit.request("GET", "/v1/kv?prefix=")).json().items.map(({ key }) => key);

/** shop/1 to shop/5, each newer and farther north than the one before. */
async function fillShop(visit) {
  await visit.request("PUT", "/v1/collections/shop", { geo: ["at"] });
  for (let n = 1; n <= 5; n++) {
    const added = new Date(Date.now() - (5 - n) * 5 * 86_400_000).toISOString();
    const at = { lat: 48 + n / 100, lng: 11 };
    await visit.put(`shop/${n}`, { name: n === 1 ? "kettle" : "pan", brand: n < 5 ? "Moss" : "Fern", added, at });
  }
}

export async function hitsShowEachFieldOnce(visit) {
  const film = { show_id: "s1", title: "Up", tags: ["été", "sea"], a: 1, b: 2, c: 3, d: 4, description: "At sea." };
  await visit.put("films/s1", film);
  const page = await visit.open("n1", "search?q=sea&mode=text&sort=d:asc", PHONE);
  await hasTexts(page.locator(".hit :is(.title, .text, dd)"), ["Up", "At sea.", "été, sea", "1", "2", "4"]);
  await hasTexts(page.locator(".hit mark"), ["sea", "sea"]);
  await button(page, "2 more fields").click();
  await hasTexts(page.locator(".hit dt"), ["tags", "a", "b", "d", "show_id", "c"]);
  await isAccessible(page);
}

export async function dropKeepsAnEdit(visit) {
  const page = await visit.open("n1", "keys?create=1");
  await field(page, "Value").fill("unsaved");
  page.once("dialog", (question) => question.dismiss());
  await drop(page, "a.csv", "id,name\n1,x\n");
  assert.equal(await field(page, "Value").inputValue(), "unsaved");
  page.once("dialog", (question) => question.accept());
  await drop(page, "a.csv", "id,name\n1,x\n");
  await sees(page, "1 record");
}

export async function importOffers(visit) {
  const page = await visit.open("n1", "import");
  await chooseFile(page, "shows.csv", "show_id,name,lat,lng\ns1,Inn,52.52,13.405\ns2,Inn,48.14,11.58\n");
  await tick(page, "show_id").check();
  await tick(page, "Search by place").check();
  await sees(page, "52.52, 13.405");
  await isAccessible(page);
  await button(page, "Import").click();
  await field(page, "Latitude, longitude").fill("48, 11");
  await tick(page, "Nearer first").waitFor();
  await field(page, "Radius").fill("100km");
  await hasKeys(page, ["shows/s2"]);

  await drop(page, "shows.csv", "show_id,name,lat,lng\ns1,Inn,52.5,13.4\n");
  await page.getByRole("checkbox", { name: "Search by place", checked: true }).waitFor();
}

export async function tablesOfAnArchive(visit) {
  const page = await visit.open("n1", "import");
  await chooseFile(page, "two.zip", execFileSync("/usr/bin/python3", ["-c", ZIP_OF_TWO_TABLES]));
  await page.getByRole("status").getByRole("button", { name: "b.csv" }).click();
  await sees(page, "Bob");
  await field(page, "File in the archive").selectOption("a.csv");
  await page.getByRole("cell", { name: "Ann" }).waitFor();
}

export async function syncDeletesWhatItShowed(visit) {
  await fillShop(visit);
  const page = await visit.open("n1", "import", PHONE);
  await chooseFile(page, "shop.csv", "item_id,name\n1,a\n2,b\n3,c\n4,d\n");
  await tick(page, "Sync").check();
  await page.getByRole("status").getByText("shop/5").waitFor();
  await isAccessible(page);
  await visit.put("shop/6", "new");
  await button(page, "Import, and delete 1 key").click();
  await sees(page, "5 results");
  assert.deepEqual(await keysOf(visit), ["shop/1", "shop/2", "shop/3", "shop/4", "shop/6"]);

  await drop(page, "shop.csv", "id,name\n1,a\n");
  await button(page, "Replace the stored records").waitFor();
  await tick(page, "Sync").check();
  await page.getByRole("status").getByRole("button", { name: "4 keys" }).click();
  await button(page, "Import, and delete 4 keys").click();
  await hasKeys(page, ["shop/1"]);
}

export async function newerAndNearer(visit) {
  await fillShop(visit);
  const page = await visit.open("n1", "search?collection=shop&filter=added>now-7d&near=48.05,11");
  for (const boost of ["Newer first: added", "Nearer first"]) {
    await hasKeys(page, ["shop/4", "shop/5"]);
    await tick(page, boost).check();
    await hasKeys(page, ["shop/5", "shop/4"]);
    await tick(page, boost).uncheck();
  }
}

export async function groups(visit) {
  await fillShop(visit);
  const page = await visit.open("n1", "search", CLIPBOARD);
  await field(page, "Group").selectOption("brand");
  await page.reload();
  await sees(page, "2 groups");
  await hasTexts(page.locator(".group h2"), ["Moss 3 of 4 results", "Fern 1 result"]);
  await hasKeys(page, ["shop/1", "shop/2", "shop/3", "shop/5"]);
  await isAccessible(page);
  await runCopied(page, page, (printed, language) => assert.match(printed, /group_?count\W+4/i, language));
}

export async function cutTotals(visit) {
  await fillShop(visit);
  const page = await visit.open("n1", "search");
  await sees(page, "5 results");
  await page.route("**/v1/search", async (route) => {
    const found = await (await route.fetch()).json();
    await route.fulfill({ json: { ...found, total: 1000, counts_cut: true } });
  });
  await radio(page, "Table").check();
  await sees(page, "1,000+ results");
  await tick(page, "Moss 4+").waitFor();
}

export async function patchAndDeleteByFilter(visit) {
  await fillShop(visit);
  await visit.put("other", { brand: "Moss" });
  const page = await visit.open("n1", "search?collection=shop&filter=brand=Moss", CLIPBOARD);
  await button(page, "Patch or delete…").click();
  await sees(dialog(page), "This affects 4 values in the collection shop");
  await sees(dialog(page), "It begins with shop/1, shop/2, shop/3");
  await field(page, "Fields to set, or a JSON Patch").fill('{"n": 9007199254740993}');
  await sees(page, "would round");
  await field(page, "Fields to set, or a JSON Patch").fill('{"on_sale": true, "at": null, "added": null}');
  await isAccessible(page);
  const isPatched = async (_, language) => {
    assert.deepEqual((await visit.get("shop/4")).json(), { name: "pan", brand: "Moss", on_sale: true }, language);
    await fillShop(visit);
  };
  await runCopied(page, dialog(page), isPatched);
  await confirm(page, "Cancel"); // the values were written again since they were counted
  await button(page, "Patch or delete…").click();
  await field(page, "Fields to set, or a JSON Patch").fill('{"on_sale": true, "at": null, "added": null}');
  await confirm(page, "Patch 4 values");
  await isPatched();

  await button(page, "Patch or delete…").click();
  await radio(page, "Delete").check();
  await button(page, "Delete 4 values").waitFor();
  const isDeleted = async (_, language) => {
    assert.deepEqual(await keysOf(visit), ["other", "shop/5"], language);
    await fillShop(visit);
  };
  await runCopied(page, dialog(page), isDeleted);
  await confirm(page, "Cancel");
  await button(page, "Patch or delete…").click();
  await radio(page, "Delete").check();
  await confirm(page, "Delete 4 values");
  await sees(page, "Nothing was found");
  await isDeleted();
}

function books() {
  const titles = ["Sleeping bag", "Warm sleeping bag", "Rope in a bag", ...Array.from({ length: 27 }, (_, n) => `Tale ${n}`)];
  const rows = titles.map((title, n) =>
    [n + 1, 439023400 + n, `https://pictures.example/${n % 3}.png`, 90 - n, ["Ann", "Bo"][n % 2], title].join(),
  );
  return ["book_id,isbn,image_url,votes,author,title", ...rows].join("\n");
}

export async function aTableWorksWithTheDefaults(visit) {
  const page = await visit.open("n1", "import");
  const pictures = '"[""https://pictures.example/1"", ""https://pictures.example/2""]"';
  await chooseFile(page, "films.csv", `title,length,pictures\nHeat,170 min,${pictures}\nRan,162 min,${pictures}`);
  await sees(page, "Search by words in title, length.");
  await sees(page, "by meaning in title.");
  await button(page, "Choose another file").click();
  await chooseFile(page, "books.csv", books());
  await sees(page, "Search by words in book_id, isbn, author, title.");
  await page.getByText("Choose other fields").click();
  await page.getByRole("group", { name: "By meaning" }).getByRole("checkbox", { name: "author" }).uncheck();
  await isAccessible(page);
  await button(page, "Import").click();
  await sees(page, "30 results");
  const { fields, embed } = (await visit.request("GET", "/v1/collections/books")).json();
  assert.deepEqual([fields, embed], [["book_id", "isbn", "author", "title"], ["title"]]);
  await hasTexts(page.locator(".facet legend"), ["author", "votes", "isbn"]);

  await page.getByRole("searchbox").fill("sleeping bag");
  await field(page, "Sort").selectOption("votes:asc");
  await hasTexts(page.locator(".hit .title"), ["Warm sleeping bag", "Sleeping bag"]);
  await page.getByRole("searchbox").focus();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await hasTexts(page.locator(".hit a:focus"), ["books/2"]);
  await radio(page, "Table").check();
  await hasTexts(page.getByRole("columnheader"), ["Key", "title", "votes", "isbn", "author", "book_id", "image_url"]);

  const heading = (await visit.open("n1", "collections", PHONE)).getByRole("heading", { name: "Collections", level: 2 });
  assert.ok((await heading.boundingBox()).height < 40, "the heading has one line");
}
