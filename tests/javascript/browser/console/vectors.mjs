// Collections with their own vectors, on a node that has the models "near" and "far", and none for other keys.

import assert from "node:assert/strict";
import { runCopied } from "./copied.mjs";
import { button, confirm, dialog, field, hasTexts, isAccessible, link, radio, searchBox, sees } from "./visit.mjs";

const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };
const OF_CLIENTS = { dimension: 2, metric: "l2" };

const hasKeys = (page, keys) => hasTexts(page.locator(".hit .key"), keys);

async function addPhotos(visit) {
  await visit.request("PUT", "/v1/collections/photos", { client_vectors: OF_CLIENTS });
  const items = [
    { key: "photos/1", value: { title: "A lake" }, vector: [1, 0] },
    { key: "photos/2", value: { title: "A hill" }, vector: [0, 1] },
    { key: "photos/3", value: { title: "A pond" }, vector: [0, 9], further_vectors: [[1, 0.1]] },
    { key: "photos/4", value: { title: "A lake without a vector" } },
  ];
  assert.equal((await visit.request("POST", "/v1/bulk", { items })).status, 200);
}

export async function similarValues(visit) {
  await addPhotos(visit);
  const page = await visit.open("n1", "search?collection=photos&q=lake", CLIPBOARD);
  await sees(page, "the vectors come from clients");
  await hasKeys(page, ["photos/1", "photos/4"]);
  await radio(page, "Meaning").waitFor({ state: "detached" });
  await field(page, "Sort").selectOption({ label: "title, A to Z" });
  await page.waitForURL(/sort=/);
  await link(page, "Similar").click();
  await hasKeys(page, ["photos/3", "photos/2"]);
  await isAccessible(page);
  await runCopied(page, page, (printed) => assert.match(printed, /photos\/3.*photos\/2/s));
  await searchBox(page).fill("hill");
  await hasKeys(page, ["photos/2"]);

  for (const model of ["near", "far"]) {
    await visit.request("PUT", `/v1/collections/${model}`, { model });
    await visit.put(`${model}/1`, "cab", { query: "&embed=sync" });
    await field(page, "Collection").selectOption("");
    await page.reload();
    await sees(page, model === "near" ? "photos come from clients, and were not" : "have different models");
  }
  await field(page, "Collection").selectOption("far");
  await searchBox(page).fill("abc");
  await hasKeys(page, ["far/1"]);
}

export async function renameKeepsAllVectors(visit) {
  await addPhotos(visit);
  const page = await visit.open("n1", "keys?key=photos/3");
  await button(page, "Rename").click();
  await dialog(page).getByRole("textbox").fill("photos/5");
  await confirm(page, "Rename");
  assert.deepEqual((await visit.request("GET", "/v1/kv/photos/5?vectors=true")).json().further_vectors, [[1, 0.1]]);
}

export async function droppingVectorsIsConfirmed(visit) {
  const settings = async () => (await visit.request("GET", "/v1/collections/photos")).json();
  await addPhotos(visit);
  const page = await visit.open("n1", "collections", CLIPBOARD);
  await button(page, "Settings of photos").click();
  await confirm(page, "Save");
  assert.deepEqual((await settings()).client_vectors, OF_CLIENTS);

  await button(page, "Settings of photos").click();
  await field(page, "Vectors from").selectOption("named");
  await field(page, "Model").fill("far");
  await button(page, "Save").click();
  await field(page, "Drop the vectors").check();
  await isAccessible(page);
  await runCopied(page, dialog(page), async () => {
    assert.equal((await settings()).model, "far");
    await addPhotos(visit);
  });
  await button(page, "Cancel").click();

  await button(page, "Delete photos").click();
  assert.ok(await button(dialog(page), "Delete").isDisabled());
  await field(page, "Drop the vectors").check();
  await confirm(page, "Delete");
  await sees(page, "No collections");
}
