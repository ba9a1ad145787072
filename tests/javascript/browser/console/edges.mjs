// Large values, many tabs, and ways through the editor. Each scenario has an empty node of its own.

import assert from "node:assert/strict";
import { runCopied } from "./copied.mjs";
import { button, eventually, field, hasTexts, link, radio, sees } from "./visit.mjs";

export async function editorKeepsBytes(visit) {
  const bytes = Buffer.from("ff0001fe", "hex");
  await visit.put("binary", bytes, { type: "application/octet-stream", query: "&ttl=1h" });
  const page = await visit.open("n1", "keys?key=binary");
  await button(page, "Edit").click();
  const form = page.locator("form");
  for (const kind of ["Text", "JSON", "Bytes"]) await radio(form, kind).dispatchEvent("click");
  assert.ok(await radio(form, "Bytes").isChecked());
  await button(page, "Save").click();
  await button(page, "Edit").waitFor();
  const stored = await visit.get("binary");
  assert.deepEqual([stored.bytes, stored.headers.has("Troupe-TTL-Ms")], [bytes, true]);
}

/** Seeded. The node takes vectors of two numbers from its clients. */
export async function anyWayThroughTheEditorKeepsAll(visit) {
  const seed = Number(process.env.TROUPE_SEED ?? Date.now()) % 2_147_483_646;
  let state = seed + 1;
  const anyOf = (some) => some[(state = (state * 48_271) % 2_147_483_647) % some.length];
  const values = [
    ["Bytes", "application/octet-stream", Buffer.from("ff0001fe", "hex")],
    ["Bytes", "application/octet-stream", "ab12"],
    ["Text", "text/plain", "one\r\ntwo\nthree\r"],
    ["Text", "text/plain", '{"n": 1}'],
    ["JSON", "application/json", ' {"n": 12345678901234567890.0}\n'],
  ];
  await visit.request("POST", "/v1/leases", { ttl: "1h", id: 7 });
  const page = await visit.open("n1", "keys");
  const form = page.locator("form");
  for (let round = 0; round < 12; round++) {
    const key = `k${round}`;
    const [own, media_type, bytes] = anyOf(values);
    const extras = { ...[{}, { ttl: "1h" }, { lease: 7 }][round % 3], ...(round % 2 && { vector: [1, 2] }) };
    const value = { base64: Buffer.from(bytes).toString("base64") };
    await visit.request("POST", "/v1/bulk", { items: [{ key, value, media_type, ...extras }] });
    const facts = async () => {
      const { value, media_type, ttl_ms, lease, vector, version } = (
        await visit.request("GET", `/v1/kv/${key}?vectors=true`)
      ).json();
      return { value, media_type, expires: ttl_ms > 0, lease, vector, version, text: await visit.text(key) };
    };
    const before = await facts();
    assert.deepEqual([before.lease, before.vector ?? undefined], [extras.lease, extras.vector]);
    await page.goto(`${page.url().split("?")[0]}?key=${key}`);
    await page.getByRole("heading", { name: key, exact: true }).waitFor();
    await button(page, "Edit").click();
    for (let step = 0; step < 3; step++) {
      await radio(form, anyOf(["Text", "JSON", "Bytes"])).dispatchEvent("click");
      await field(form, "Expires").selectOption(anyOf(["never", "ttl", "lease"]));
    }
    await radio(form, own).dispatchEvent("click");
    await field(form, "Expires").selectOption({ index: 0 });
    await button(page, "Save").click();
    await button(page, "Edit").waitFor();
    assert.deepEqual(await facts(), { ...before, version: 2 }, `TROUPE_SEED=${seed}, round ${round}`);
  }
}

export async function newJsonIsJson(visit) {
  for (const [key, typed, chosen, type] of [
    ["a", '{"n": 1}', undefined, "application/json"],
    ["b", "[note] 12", undefined, "text/plain"],
    ["c", '{"n": 1}', "Text", "text/plain"],
  ]) {
    const page = await visit.open("n1", "keys?create=1");
    await field(page.locator("form"), "Key").fill(key);
    await field(page, "Value").fill("[]");
    if (chosen) await radio(page, chosen).check();
    await field(page, "Value").fill(typed);
    await button(page, "Save").click();
    await button(page, "Edit").waitFor();
    const { bytes, headers } = await visit.get(key);
    assert.deepEqual([headers.get("Content-Type").split(";")[0], String(bytes)], [type, typed]);
  }
}

export async function largeHits(visit) {
  const keys = Array.from({ length: 25 }, (_, at) => `large/${10 + at}`);
  for (const key of keys) await visit.put(key, "-".repeat(450_000));
  const page = await visit.open("n1", "search");
  await hasTexts(page.locator(".hit .key"), keys.slice(0, 20));
  await button(page, "Next").click();
  await hasTexts(page.locator(".hit .key"), keys.slice(20));
}

export async function largeValueAsCode(visit) {
  const page = await visit.open("n1", "keys?create=1", { permissions: ["clipboard-read", "clipboard-write"] });
  const text = "It's 100% long.\n".repeat(10_000);
  const form = page.locator("form");
  await field(form, "Key").fill("long");
  await field(form, "Value").evaluate((area, text) => {
    area.value = text;
    area.dispatchEvent(new Event("input", { bubbles: true }));
  }, text);
  await runCopied(page, form, async (_, language) => {
    assert.ok((await visit.text("long")) === text, language);
    await visit.request("DELETE", "/v1/kv?key=long");
  });
}

export async function backKeepsFacets(visit) {
  for (let at = 10; at < 70; at++) await visit.put(`items/${at}`, { colour: at % 2 ? "red" : "blue", price: at });
  const page = await visit.open("n1", "search");
  await page.getByRole("checkbox", { name: "red" }).check();
  await field(page, "price from").fill("26");
  await sees(page, "22 results");
  await button(page, "Next").click();
  const last = ["items/67", "items/69"];
  await hasTexts(page.locator(".hit .key"), last);
  await link(page, "items/67").click();
  await button(page, "Edit").waitFor();
  await page.goBack();
  await hasTexts(page.locator(".hit .key"), last);
  assert.ok(await page.getByRole("checkbox", { name: "red" }).isChecked());
  assert.equal(await field(page, "price from").inputValue(), "26");
  await page.goto(`${page.url().split("?")[0]}?ticked=%5B%5B1%5D%5D&ranges=%5B%5B%22a%22,%22x%22,%22%22%5D%5D&page=-1`);
  await sees(page, "60 results");
}

export async function secondLiveLink(visit) {
  const page = await visit.open("n1", "live?prefix=a/");
  await sees(page, "Waiting for changes");
  await page.goto(page.url().replace("prefix=a/", "prefix=b/"));
  await eventually(async () => assert.equal(await field(page, "Prefix").inputValue(), "b/"));
}

/** Tabs share the browser's six connections to a node. */
export async function manyLiveTabs(visit) {
  const first = await visit.open("n1", "live");
  const tabs = [first];
  while (tabs.length < 8) {
    const [tab] = await Promise.all([first.waitForEvent("popup"), first.evaluate(() => void open(location.href))]);
    await tab.getByRole("status").getByText("Live", { exact: true }).waitFor();
    tabs.push(tab);
  }
  // Any other request still gets a connection.
  await first.evaluate(() => fetch("/v1/cluster", { signal: AbortSignal.timeout(10_000) }).then(() => undefined));
  await visit.put("seen", "by all");
  for (const tab of tabs) await link(tab, "seen").waitFor();
}
