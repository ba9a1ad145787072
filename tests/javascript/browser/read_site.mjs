// Uses the site of the manual in Chromium: searches, opens the first result, and copies a block of code.
//
// usage: node read_site.mjs CHROMIUM ADDRESS WORDS PAGE CODE
//   WORDS  what to search for
//   PAGE   the page to copy from, and CODE a text in the block
// Prints JSON: {"found": the address of the result, "copied": ..., "requests": every address that was asked for,
// "errors": those of scripts, and the addresses that failed}.

import { launch } from "./chromium.mjs";

const [executablePath, address, words, pageToCopyFrom, code] = process.argv.slice(2);

const browser = await launch(executablePath);
try {
  const context = await browser.newContext({ permissions: ["clipboard-read", "clipboard-write"] });
  context.setDefaultTimeout(120_000); // for one step, on a busy machine
  const requests = [];
  const errors = [];
  await context.route("**/*", (route) => {
    const url = route.request().url();
    requests.push(url);
    return url.startsWith(`${address}/`) ? route.continue() : route.abort();
  });
  context.on("response", (response) => response.status() >= 400 && errors.push(response.url()));
  context.on("weberror", (error) => errors.push(error.error().message));

  const page = await context.newPage();
  await page.goto(`${address}/`);
  await page.getByText("Type to start searching").waitFor({ state: "attached" });
  await page.getByRole("textbox", { name: "Search" }).fill(words);
  await page.keyboard.press("End"); // the theme searches after a key
  await page.locator(".md-search-result__link").first().click();
  await page.waitForURL(/\.html/);
  const found = page.url();

  await page.goto(`${address}/${pageToCopyFrom}`);
  const block = page.locator(".highlight", { hasText: code }).first();
  await block.scrollIntoViewIfNeeded(); // the theme adds the button when it comes into view
  await block.getByTitle("Copy to clipboard").click();
  const copied = await page.evaluate("navigator.clipboard.readText()");
  console.log(JSON.stringify({ found, copied, requests, errors }));
} finally {
  await browser.close();
}
