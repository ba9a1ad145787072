// What users store stays text: on the page, and in the code that it offers.

import assert from "node:assert/strict";
import { runCopied } from "./copied.mjs";
import { button, field, link, radio, searchBox, sees } from "./visit.mjs";

export async function markupStaysText(visit) {
  const markup = '<img src=x onerror="document.title=1"><b class=stored>xylophone</b>';
  const page = await visit.open("n1", "live");
  await page.getByRole("status").getByText("Live").waitFor();
  const staysText = async (text = markup) => {
    await sees(page.locator("main"), text);
    assert.equal(await page.locator("main img, .stored").count(), 0);
  };
  await visit.put(markup, `${markup} first`);
  await visit.put(markup, { [markup]: markup });
  await visit.request("PUT", "/v1/kv?key=odd%FF%0A", "xylophone");
  await staysText();
  await link(page, "odd\\xff\\x0a").click();
  await page.getByRole("heading", { name: "odd\\xff\\x0a" }).waitFor();
  await link(page, "Search").click();
  await searchBox(page).fill("xylophone");
  await staysText();
  await link(page, markup).click();
  await staysText(JSON.stringify(markup));
  await link(page, "Versions").click();
  await staysText(`${markup} first`);
}

export async function copiedCodeRuns(visit) {
  const key = `copied/'a" $(b) \`c\` \\ %41&+é`;
  const page = await visit.open("n2", "keys?create=1", { permissions: ["clipboard-read", "clipboard-write"] });
  const form = page.locator("form");
  await field(form, "Key").fill(key);
  const json = String.raw`{"it's":[true,null,12345678901234567890,"\"$x\" \\"]}`;
  const text = `@it's "$HOME" \`x\`\n\\n 100% é`;
  for (const [type, typed, stored] of [
    ["Text", text, text],
    ["JSON", json, json],
    ["Bytes", "2d 00 ff 27 5c 25 0a", [0x2d, 0, 0xff, 0x27, 0x5c, 0x25, 0x0a]],
  ]) {
    await radio(form, type).check();
    await field(form, "Value").fill(typed);
    await runCopied(page, form, async (_, language) => {
      assert.deepEqual((await visit.get(key)).bytes, Buffer.from(stored), `${type} with ${language}`);
      await visit.request("DELETE", `/v1/kv?key=${encodeURIComponent(key)}`);
    });
  }
  await button(form, "Cancel").click();
  await link(page, "Search").click();
  await searchBox(page).fill("last month's invoice");
  await page.locator(".hit").first().getByText("help/invoice").waitFor();
  await runCopied(page, page, (printed, language) => assert.match(printed, /help\/invoice/, language));
}
