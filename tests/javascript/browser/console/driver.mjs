// usage: node driver.mjs CHROMIUM
// One browser for tests/process/support/console.py. A line of input names a scenario and the nodes; the answer is a
// line with its error, or null. Before that a scenario may send lines that ask for a node to be stopped or started.

import { createInterface } from "node:readline";
import { launch } from "../chromium.mjs";
import * as access from "./access.mjs";
import * as allResults from "./all_results.mjs";
import * as catalogue from "./catalogue.mjs";
import * as cluster from "./cluster.mjs";
import * as edges from "./edges.mjs";
import * as files from "./files.mjs";
import * as histograms from "./histograms.mjs";
import * as keys from "./keys.mjs";
import * as live from "./live.mjs";
import * as meanwhile from "./meanwhile.mjs";
import * as search from "./search.mjs";
import * as secondImport from "./second_import.mjs";
import * as texts from "./texts.mjs";
import * as tuning from "./tuning.mjs";
import * as units from "./units.mjs";
import * as vectors from "./vectors.mjs";
import { Visit } from "./visit.mjs";

const scenarios = {
  ...access,
  ...allResults,
  ...catalogue,
  ...cluster,
  ...edges,
  ...files,
  ...histograms,
  ...keys,
  ...live,
  ...meanwhile,
  ...search,
  ...secondImport,
  ...texts,
  ...tuning,
  ...units,
  ...vectors,
};
const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

async function control(verb, node) {
  console.log(JSON.stringify({ verb, node }));
  await input.next();
}

const browser = await launch(process.argv[2]);
try {
  for (let line = await input.next(); !line.done; line = await input.next()) {
    const { scenario, nodes } = JSON.parse(line.value);
    const visit = new Visit(browser, nodes, control);
    let error = null;
    try {
      await scenarios[scenario](visit);
      visit.checkConduct();
    } catch (failure) {
      error = `${failure.stack}\n${await visit.describe()}`;
    }
    await visit.close();
    console.log(JSON.stringify({ error }));
  }
} finally {
  await browser.close();
}
