// Runs what "Copy as code" offers.

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { bundled, inCheckout } from "./bundle.mjs";
import { button, dialog, radio, sees } from "./visit.mjs";

function run(program, args, input, environment = {}) {
  const running = promisify(execFile)(program, args, { env: { ...process.env, no_proxy: "*", ...environment } });
  running.child.stdin.end(input);
  return running.then(({ stdout }) => stdout);
}

const RUNNERS = {
  curl: (code) => run("sh", ["-e"], code),
  Python: (code) => run("/usr/bin/python3", ["-B", "-"], code, { PYTHONPATH: inCheckout("client/python") }),
  JavaScript: async (code) => {
    const client = await bundled("client/js/src/index.ts");
    const program = code.replace('from "troupe"', `from "${client}"`);
    return run(process.execPath, ["--input-type=module"], program);
  },
};

/** Runs the code that the page offers in each language, and gives `check` what it has printed. */
export async function runCopied(page, within, check) {
  await button(within, "Copy as code").click();
  for (const [language, runner] of Object.entries(RUNNERS)) {
    await radio(dialog(page), language).check();
    await sees(dialog(page), { curl: "curl ", Python: "import DatabaseClient", JavaScript: "new Client" }[language]);
    await button(dialog(page), "Copy").click();
    await sees(dialog(page), "Copied");
    await check(await runner(await page.evaluate(() => navigator.clipboard.readText())), language);
  }
  const open = await page.getByRole("dialog").count();
  await button(dialog(page), "Close").click();
  await page.getByRole("dialog").nth(open - 1).waitFor({ state: "detached" });
}
