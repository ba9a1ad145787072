// Confirmations and forms that stay open while somebody else changes the data. Each scenario has an empty node.

import assert from "node:assert/strict";
import { button, confirm, dialog, eventually, field, isAccessible, link, radio, region, sees } from "./visit.mjs";

const PASSWORD = "a long enough password";
const keysOf = async (visit) => (await visit.request("GET", "/v1/kv?prefix=")).json().items.map(({ key }) => key);

export async function changesTouchOnlyTheResults(visit) {
  for (const [n, name] of ["kettle", "pan", "pot"].entries()) await visit.put(`shop/${n}`, { name, price: 5 });
  const page = await visit.open("n1", "search?prefix=shop/&q=kettle&mode=text&filter=price<10");
  await button(page, "Patch or delete…").click();
  await field(page, "Fields to set, or a JSON Patch").fill('{"price": 4}');
  await confirm(page, "Patch 1 value");
  assert.deepEqual([(await visit.get("shop/0")).json().price, (await visit.get("shop/1")).json().price], [4, 5]);
  await button(page, "Patch or delete…").click();
  await radio(page, "Delete").check();
  await button(page, "Delete 1 value").waitFor();
  await visit.put("shop/3", { name: "kettle", price: 5 });
  await confirm(page, "Delete 1 value");
  assert.deepEqual(await keysOf(visit), ["shop/1", "shop/2", "shop/3"]);
}

export async function laterValuesAreNotDeleted(visit) {
  for (const n of [1, 2, 3]) await visit.put(`shop/${n}`, { price: n });
  const page = await visit.open("n1", "search?prefix=shop/&filter=price<3");
  await button(page, "Patch or delete…").click();
  await radio(page, "Delete").check();
  await button(page, "Delete 2 values").waitFor();
  await visit.put("shop/4", { price: 1 });
  await confirm(page, "Delete 2 values");
  assert.deepEqual(await keysOf(visit), ["shop/3", "shop/4"]);

  const keys = await visit.open("n1", "keys?prefix=shop/");
  await button(keys, "Delete all").click();
  await sees(dialog(keys), "2 keys");
  await visit.put("shop/5", "late");
  await confirm(keys, "Delete");
  assert.deepEqual(await keysOf(visit), ["shop/5"]);
}

export async function renamesDoWhatIsMeant(visit) {
  for (const key of ["shop/1", "shopping/1", "gone"]) await visit.put(key, "x");
  const page = await visit.open("n1", "keys?prefix=shop");
  await button(page, "Rename all").click();
  await sees(dialog(page), "Also 1 other key that begins with shop");
  await field(page, "New prefix").fill("store");
  await isAccessible(page);
  await confirm(page, "Rename");
  assert.deepEqual(await keysOf(visit), ["gone", "shopping/1", "store/1"]);

  const one = await visit.open("n1", "keys?key=gone");
  await button(one, "Rename").click();
  await field(one, "New name").fill("back");
  await visit.request("DELETE", "/v1/kv/gone");
  await button(dialog(one), "Rename").click();
  await sees(dialog(one), "gone no longer exists");
}

export async function formsOverwriteNoUnseenChange(visit) {
  const read = async (kind) => (await visit.request("GET", `/v1/${kind}`)).json()[kind].find(({ name }) => name === "x");
  for (const [kind, address, opener, first, second] of [
    ["roles", "access", "Edit role x", { read: ["a/", "b/"] }, { read: ["a/"] }],
    ["users", "access", "Edit user x", { roles: ["x"] }, { roles: [] }],
    ["collections", "collections", "Settings of x", { language: "german" }, { language: "french" }],
  ]) {
    await visit.request("PUT", `/v1/${kind}/x`, first);
    const page = await visit.open("n1", address);
    await button(page, opener).click();
    await visit.request("PUT", `/v1/${kind}/x`, second);
    const theirs = await read(kind);
    await button(dialog(page), "Save").click();
    await sees(dialog(page), "Someone else changed this");
    assert.deepEqual(await read(kind), theirs);
  }
  const page = await visit.open("n1", "access");
  await button(page, "Edit role x").click();
  await field(page, "Prefixes to read").fill("help/ \n");
  await confirm(page, "Save");
  assert.deepEqual((await read("roles")).read, ["help/"]);
}

export async function aSecondEnterOverwritesNothing(visit) {
  const lines = (word) => Array.from({ length: 300 }, (_, at) => `${word} ${at}`).join("\n");
  await visit.put("note", lines("old"));
  const page = await visit.open("n1", "keys?key=note");
  await button(page, "Edit").click();
  await field(page, "Value").fill(lines("mine"));
  await field(page, "Expires").selectOption("ttl");
  await field(page, "TTL").fill("1h");
  const theirs = `${lines("old")}\ntheir last line`;
  await visit.put("note", theirs);
  await button(page, "Save").press("Enter");
  await sees(region(page, "Their change"), "their last line");
  await isAccessible(page);
  const writes = [];
  page.on("request", (request) => request.method() === "PUT" && writes.push(request));
  await page.keyboard.press("Enter");
  await field(page, "TTL").press("Enter");
  await button(page, "Discard mine").click();
  await button(page, "Edit").waitFor();
  assert.deepEqual([writes, await visit.text("note")], [[], theirs]);
}

async function signIn(page, user) {
  await field(dialog(page), "User").fill(user);
  await dialog(page).locator("[type=password]").fill(PASSWORD);
  await button(dialog(page), "Sign in").click();
}

const tokenOf = async (page) => JSON.parse(await page.evaluate(() => sessionStorage.getItem("troupe.token")));

export async function signingOutEndsIt(visit) {
  await visit.put("private", "the salary of ada");
  await visit.request("PUT", "/v1/users/bob", { roles: [], password: PASSWORD });
  await visit.request("PUT", "/v1/users/ada", { roles: ["admin"], password: PASSWORD });
  const page = await visit.open("n1", "keys?key=private");
  await signIn(page, "ada");
  await button(page, "Edit").click();
  const first = await tokenOf(page);
  visit.token = first.secret;
  await visit.request("DELETE", `/v1/tokens/${first.login}`);
  await sees(page, "Your token has expired");
  await signIn(page, "bob");
  await link(page, "bob").waitFor();
  assert.equal(await field(page, "Value").count(), 0);
  assert.doesNotMatch(page.url() + (await page.content()), /salary|private/);

  await link(page, "Access").click();
  visit.token = (await tokenOf(page)).secret;
  await button(page, "Sign out").waitFor();
  await visit.control("kill", "n1");
  await button(page, "Sign out").click();
  await sees(page, "your token is still valid");
  assert.equal(await page.getByText("Signed in as").count(), 0);
  await visit.control("start", "n1");
  await eventually(async () => assert.equal((await visit.request("GET", "/v1/whoami")).status, 401));
}
