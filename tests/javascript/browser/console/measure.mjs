// usage: node measure.mjs CHROMIUM URL
// For bench/console. Each line of input is the fragment of a page to show. The answer is a line with what it holds.

import { createInterface } from "node:readline";
import { launch } from "../chromium.mjs";

const SCROLLS = 100;
const READY = { search: ".hit", keys: "pre", live: ".health.ok[role=status]", cluster: "canvas", access: "table" };

/** Scrolls to the end again and again. Returns the most rows in the document, and the median wait for more. */
async function scrollTree(page) {
  await page.locator("[role=treeitem][aria-level='2'][aria-posinset='2']").waitFor();
  return page.getByRole("tree").evaluate(async (tree, scrolls) => {
    const waits = [];
    let rows = 0;
    while (waits.length < scrolls) {
      const [height, began] = [tree.scrollHeight, performance.now()];
      tree.scrollTop = height;
      while (tree.scrollHeight === height) await new Promise(requestAnimationFrame);
      waits.push(performance.now() - began);
      rows = Math.max(rows, tree.querySelectorAll("[role=treeitem]").length);
    }
    return { rows, scrollMs: waits.sort((a, b) => a - b)[scrolls / 2] };
  }, SCROLLS);
}

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const browser = await launch(process.argv[2]);
try {
  for (let line = await lines.next(); !line.done; line = await lines.next()) {
    await Promise.all(browser.contexts().map((context) => context.close()));
    const [name] = line.value.split("?");
    let shown = {};
    if (name) {
      const page = await browser.newPage({ viewport: { width: 1920, height: 1080 } });
      const began = performance.now();
      await page.goto(`${process.argv[3]}/console/#/${line.value}`);
      await page.locator(READY[name]).first().waitFor();
      shown = { openMs: performance.now() - began, rows: await page.locator("li, tbody tr").count() };
      if (name === "keys") Object.assign(shown, await scrollTree(page));
    }
    console.log(JSON.stringify(shown));
  }
} finally {
  await browser.close();
}
