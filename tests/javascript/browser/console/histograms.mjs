// The facets of numbers and times. Each scenario has an empty node.

import assert from "node:assert/strict";
import { button, eventually, field, hasTexts, isAccessible, PHONE, sees } from "./visit.mjs";

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

const many = (length, valueAt) => Array.from({ length }, (_, at) => valueAt(at));
const chart = (page, name) => page.getByRole("listbox", { name: `Histogram of ${name}` });
const bar = (page, name, at) => chart(page, name).getByRole("option").nth(at);
const isChosen = (page, label) =>
  eventually(async () => assert.deepEqual((await page.locator(".chosen").allTextContents()).map(plain), label));
const showsTotal = (page, count) =>
  hasTexts(page.locator(".summary b"), [`${count} result${count === 1 ? "" : "s"}`]);

/** Browsers put thin spaces around the dash of a range. */
const plain = (text) => text.replace(/\s*–\s*/, "–");

/** The accessible name of each bar, as its label and its count. */
async function barsOf(page, name) {
  await chart(page, name).waitFor();
  const names = await chart(page, name).getByRole("option").evaluateAll((all) => all.map((one) => one.ariaLabel));
  const parts = names.map((one) => /^(.*): (\d+) results?$/.exec(one));
  return parts.map(([, label, count]) => [plain(label), Number(count)]);
}

async function drag(page, name, from, to) {
  await bar(page, name, from).hover();
  await page.mouse.down();
  await bar(page, name, to).hover();
  await page.mouse.up();
}

/** Checks the number of bars, the first and the last, and that each of these finds what it has counted. */
async function hasBars(visit, prefix, name, values, [length, first, last], options) {
  await visit.putAll(prefix, values.map((value) => ({ [name]: value })));
  const page = await visit.open("n1", `search?prefix=${prefix}&facets=${name}`, options);
  const bars = await barsOf(page, name);
  assert.deepEqual([bars.length, bars[0], bars.at(-1)], [length, first, last], prefix);
  assert.equal(bars.reduce((sum, [, count]) => sum + count, 0), values.length, prefix);
  for (const at of new Set([0, length - 1])) {
    await bar(page, name, at).click();
    await isChosen(page, [bars[at][0]]);
    // The results of the click before may have the same number.
    await page.reload();
    await showsTotal(page, bars[at][1]);
  }
  await page.close();
}

export async function rangesByMouseAndKeyboard(visit) {
  await visit.putAll("t/", many(200, (at) => ({ degrees: at / 2 - 50, sky: at % 2 ? "clear" : "grey" })));
  const page = await visit.open("n1", "search");
  const before = await barsOf(page, "degrees");
  await drag(page, "degrees", 11, 8);
  await isChosen(page, ["-10 to under 10"]);
  await showsTotal(page, 40);
  await page.reload();
  await showsTotal(page, 40);
  assert.deepEqual(await barsOf(page, "degrees"), before);
  assert.equal(await chart(page, "degrees").getByRole("option", { selected: true }).count(), 4);
  await isAccessible(page);

  await chart(page, "degrees").focus();
  await page.keyboard.down("Shift");
  for (const key of ["ArrowRight", "ArrowRight"]) await page.keyboard.press(key);
  await page.keyboard.up("Shift");
  await isChosen(page, ["-10 to under 20"]);
  await showsTotal(page, 60);
  await page.goBack();
  await showsTotal(page, 40);
  for (const [keys, label, count] of [
    [["Home", "Space"], ["-50 to under -45"], 10],
    [["End", "ArrowLeft", "Shift+End"], ["40 to under 50"], 20],
    [["Escape"], [], 200],
  ]) {
    for (const key of keys) await chart(page, "degrees").press(key);
    await isChosen(page, label);
    await showsTotal(page, count);
  }

  await page.getByRole("checkbox", { name: "grey" }).check();
  await eventually(async () => assert.deepEqual((await barsOf(page, "degrees"))[0], ["-50 to under -45", 5]));
  const phone = await visit.open("n1", page.url().split("#/")[1], { ...PHONE, hasTouch: true });
  await button(phone, "Filters").click();
  await bar(phone, "degrees", 0).tap();
  await showsTotal(phone, 5);
  await isAccessible(phone);
  await button(phone, "Clear the range of degrees").click();
  await showsTotal(phone, 100);
  await field(phone, "degrees to").fill("-45");
  await showsTotal(phone, 6);
}

export async function barsFitTheNumbers(visit) {
  const hundred = many(100, (at) => at);
  const cases = {
    outlier: [[...hundred, 1e12], 21, ["0 to under 5", 5], ["100 or more", 1]],
    outliers: [[-1e15, -1e6, ...hundred, 1e9], 22, ["under 0", 2], ["100 or more", 1]],
    placeholder: [[...many(40, () => -9999), ...hundred], 21, ["under 0", 40], ["95 to under 100", 5]],
    single: [many(9, () => 4.25), 1, ["4.25", 9], ["4.25", 9]],
    gap: [[1990, 1991, 2020], 31, ["1990", 1], ["2020", 1]],
    tenths: [many(30, (at) => (at + 1) / 10), 30, ["0.1 to under 0.2", 1], ["3 to under 3.1", 1]],
    huge: [[1e18, 2e18, 1e19], 19, ["1E18 to under 1.5E18", 1], ["1E19 to under 1.05E19", 1]],
  };
  for (const [name, [values, ...expected]] of Object.entries(cases))
    await hasBars(visit, `${name}/`, "n", values, expected);

  await visit.putAll("codes/", many(30, (at) => ({ code: [500, 200, 404, 404, 404][at % 5] })));
  const page = await visit.open("n1", "search?prefix=codes/");
  await hasTexts(page.locator(".facet label"), ["200 6", "404 18", "500 6"]);
  for (const name of ["200", "500"]) await page.getByRole("checkbox", { name }).check();
  await showsTotal(page, 12);
  await field(page, "Sort").selectOption("code, highest first");
  await page.reload();
  await hasTexts(page.locator(".facet label"), ["200 6", "404 18", "500 6"]);
}

export async function barsFitTheTimes(visit) {
  const from = (first, step, length) => many(length, (at) => Date.parse(first) + at * step);
  const texts = (times) => times.map((ms) => new Date(ms).toISOString());
  const dates = (times) => texts(times).map((text) => text.slice(0, 10));
  const year = from("2024-01-01", DAY, 366);
  // New York is five hours behind UTC, and four from 2 o'clock on 10 March 2024.
  const march = from("2024-03-01T04:00Z", HOUR, 10 * 24);
  const cases = {
    hours: [
      texts([Date.parse("2024-03-10T05:10Z"), Date.parse("2024-03-10T12:00Z")]),
      ...[8, ["10 Mar 2024, 00:00–01:00", 1], ["10 Mar 2024, 08:00–09:00", 1]],
    ],
    days: [texts(march), 11, ["29 Feb 2024", 1], ["10 Mar 2024", 23]],
    seconds: [march.map((ms) => ms / 1000), 11, ["29 Feb 2024", 1], ["10 Mar 2024", 23]],
    weeks: [dates(year.slice(0, 100)), 15, ["1–7 Jan 2024", 7], ["8–14 Apr 2024", 2]],
    gap: [["2023-01-01", "2024-12-31"], 24, ["Jan 2023", 1], ["Dec 2024", 1]],
    single: [["2024-03-01"], 1, ["1 Mar 2024", 1], ["1 Mar 2024", 1]],
    never: [[...dates(year), "0001-01-01", "9999-12-31"], 14, ["before 2024", 1], ["from 2025", 1]],
    century: [many(120, (at) => `${1901 + at}-06-01`), 25, ["1900–1904", 4], ["2020–2024", 1]],
  };
  for (const [name, [values, ...expected]] of Object.entries(cases))
    await hasBars(visit, `${name}/`, "createdAt", values, expected, { timezoneId: "America/New_York" });

  const page = await visit.open("n1", "search?prefix=never/", { timezoneId: "Asia/Kathmandu" });
  await sees(page, "by month");
  await drag(page, "createdAt", 2, 3);
  await isChosen(page, ["Feb–Mar 2024"]);
  await showsTotal(page, 29 + 31);
  await isAccessible(page);
}
