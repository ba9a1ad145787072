// Presses Execute on the page /docs in Chromium.
//
// usage: node press_execute.mjs CHROMIUM ADDRESS PRESSES
//   CHROMIUM  path of the browser
//   ADDRESS   of the page: http://localhost:8000/docs
//   PRESSES   JSON: [["getSearch", {"q": "chess"}], ...], the operations and what to type into their parameters; all else stays
//             as the page has it. A number in the place of an operation means the one at that place, from 0
// Prints the answers that the page shows, as JSON: [{"operation": "getKey", "status": "200", "body": "..."}, ...].

import { launch } from "./chromium.mjs";

const [executablePath, address, presses] = process.argv.slice(2);
const { paths } = await (await fetch(address.replace(/docs\/?$/, "openapi.json"))).json();
const operations = Object.values(paths).flatMap(Object.values);

/** Swagger UI renders every visible operation again after each event, so this closes all sections but one. */
async function openSectionOf(page, operationId) {
  const { tags } = operations.find((one) => one.operationId === operationId);
  await page.locator(".opblock-tag").first().waitFor();
  await page.locator(".opblock-tag").evaluateAll((headings, wanted) => {
    for (const heading of headings)
      if ((heading.dataset.isOpen === "true") !== (heading.dataset.tag === wanted)) heading.click();
  }, tags[0]);
}

async function press(page, operationId, texts) {
  await openSectionOf(page, operationId);
  const operation = page.locator(`.opblock[id$="-${operationId}"]`);
  const line = operation.locator(".opblock-summary-control");
  // A click of the mouse first waits for the page to stand still, which takes a quarter of the time.
  await line.dispatchEvent("click");
  // Execute appears before Swagger UI has read the operation, and sends nothing while a required body is missing.
  await operation.locator(".responses-table").first().waitFor();
  for (const [name, text] of Object.entries(texts))
    await operation.locator(`tr[data-param-name="${name}"] input`).fill(text);
  await operation.locator("button.execute").click();
  const answer = operation.locator(".live-responses-table tr.response");
  const status = await answer.locator(".response-col_status").textContent();
  const body = await answer.locator("pre").first().textContent();
  await line.dispatchEvent("click"); // closes it, so that the page stays short
  return { operation: operationId, status, body };
}

const browser = await launch(executablePath);
try {
  const page = await browser.newPage();
  page.setDefaultTimeout(120_000); // for one step, on a busy machine
  await page.goto(address);
  const answers = [];
  for (const [named, texts] of JSON.parse(presses)) {
    const id = typeof named === "number" ? await page.locator(".opblock").nth(named).getAttribute("id") : named;
    answers.push(await press(page, id.split("-").at(-1), texts));
  }
  console.log(JSON.stringify(answers));
} finally {
  await browser.close();
}
