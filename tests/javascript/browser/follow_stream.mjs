// Follows an event stream with an EventSource until standard input ends.
//
// usage: node follow_stream.mjs URL [CHROMIUM]
//   CHROMIUM  path of the browser; without it, the npm package eventsource is the client
// Prints a line of JSON for each event: {"type": "message", "data": "...", "closed": false}. `closed`: the client has
// given up.

import { once } from "node:events";
import { EventSource } from "eventsource";
import { launch } from "./chromium.mjs";

const [url, executablePath] = process.argv.slice(2);
globalThis.EventSource = EventSource;
/* global report */
globalThis.report = (event) => console.log(JSON.stringify(event));

// Also runs in the page, where only globals exist.
function follow(address) {
  const source = new globalThis.EventSource(address);
  for (const type of ["open", "error", "message", "progress"])
    source.addEventListener(type, ({ data }) => report({ type, data, closed: source.readyState === source.CLOSED }));
}

const browser = executablePath && (await launch(executablePath));
try {
  if (browser) {
    const page = await browser.newPage();
    await page.exposeFunction("report", report);
    await page.goto(new URL("/healthz", url).href, { timeout: 120_000 }); // a page of the same origin
    await page.evaluate(follow, url);
  } else {
    follow(url);
  }
  await once(process.stdin.resume(), "end");
} finally {
  if (browser) await browser.close();
}
process.exit(0);
