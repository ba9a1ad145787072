// Exporting and patching all results of a search. Each scenario has an empty node.

import assert from "node:assert/strict";
import { runCopied } from "./copied.mjs";
import { button, confirm, dialog, exported, field, sees } from "./visit.mjs";

const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };
const PATCH = "Fields to set, or a JSON Patch";
const COUNT_IF_OPEN = JSON.stringify([
  { op: "test", path: "/open", value: true },
  { op: "incr", path: "/n", value: 1 },
  { op: "add", path: "/tags/-", value: "counted" },
]);

const countsOf = async (visit) =>
  (await visit.request("GET", "/v1/kv?prefix=t/")).json().items.map(({ value }) => value.n);

/** All but t/4 have an internal comment by Ada, all but t/1 are open, and all but t/3 have a list of tags. */
function putTickets(visit) {
  const comments = (at) => [{ author: "ada", internal: at !== 4 }, { author: "bob", internal: true }];
  const ticket = (at) => ({ title: "printer", open: at !== 1, n: 0, tags: at !== 3 && [], comments: comments(at) });
  return visit.putAll("t/", [0, 1, 2, 3, 4].map(ticket));
}

async function openPatchDialog(visit, words) {
  const filter = encodeURIComponent("comments.{author=ada internal=true}");
  const address = `search?prefix=t/&mode=text&q=${words}&filter=${filter}&ranges=[["n","0",""]]`;
  const page = await visit.open("n1", address, CLIPBOARD);
  await button(page, "Patch or delete…").click();
  await field(page, PATCH).fill(COUNT_IF_OPEN);
  await button(page, "Patch 4 values").waitFor();
  return page;
}

export async function anExportGoesOnToTheLastMatch(visit) {
  const all = Array.from({ length: 10_050 }, (_, n) => n);
  await visit.putAll("t/", all.map((n) => ({ title: "printer", n })));
  const numbersIn = async (page) =>
    (await exported(page, "Export", "JSON Lines")).trim().split("\n").map((line) => JSON.parse(line).value.n);
  const sorted = await visit.open("n1", "search?q=printer&mode=text&sort=n:desc");
  assert.deepEqual(await numbersIn(sorted), all.toReversed());
  const plain = await visit.open("n1", "search?filter=n>=10");
  assert.deepEqual((await numbersIn(plain)).sort((a, b) => a - b), all.slice(10));

  const ranked = await visit.open("n1", "search?q=printer&mode=text");
  await button(ranked, "Export").click();
  await sees(dialog(ranked), /Only the first 10,000 of 10,050 results.*sort them by a field/);
  await confirm(ranked, "Cancel");
  assert.equal((await numbersIn(ranked)).length, 10_000);
}

export async function aJsonPatchChangesTheResultsThatItFits(visit) {
  // With words the console changes the hits in transactions, and without them the node does it by filter.
  for (const words of ["printer", ""]) {
    await putTickets(visit);
    const page = await openPatchDialog(visit, words);
    await confirm(page, "Patch 4 values");
    await sees(page, "2 values were patched. 2 values were left alone");
    if (!words) await sees(page, "is neither an object nor an array");
    assert.deepEqual(await countsOf(visit), [1, 0, 1, 0, 0], words);
  }
  await putTickets(visit);
  const page = await openPatchDialog(visit, "");
  await runCopied(page, dialog(page), async (_, language) => {
    assert.deepEqual(await countsOf(visit), [1, 0, 1, 0, 0], language);
    await putTickets(visit);
  });
}

export async function anInterruptedJsonPatchAppliesOnce(visit) {
  await putTickets(visit);
  const page = await openPatchDialog(visit, "");
  const applyAndRefuse = async (route) => {
    await route.fetch();
    const json = { type: "urn:troupe:problem:bad-request", status: 400, detail: "interrupted" };
    await route.fulfill({ status: 400, contentType: "application/problem+json", json });
  };
  await page.route("**/v1/search/patch", applyAndRefuse, { times: 1 });
  await button(page, "Patch 4 values").click();
  await dialog(page).getByRole("alert").waitFor();
  await confirm(page, "Patch 4 values");
  assert.deepEqual(await countsOf(visit), [1, 0, 1, 0, 0]);
}
