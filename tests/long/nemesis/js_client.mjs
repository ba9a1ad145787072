// Counts, watches and searches with client/js until its standard input ends. Then prints the number of its rounds.
// Arguments: the HTTP addresses of a cluster that takes vectors of two dimensions from clients.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "../../../client/js/dist/esm/index.js";

const COLLECTIONS_LEVEL = 11;
const MODELS_LEVEL = 22;
const PREFIX = "js/doc/";
// Enough for the nodes to save their vector graphs within seconds.
const DOCUMENTS = 50;

const db = new Client(process.argv.slice(2), { timeout: "60s" });
let stopping = false;
process.stdin.on("end", () => (stopping = true)).resume();

/** Rewrites all documents but the first, which is found only if an index has kept or recovered it. */
async function writeAndSearch(round) {
  const numbers = Array.from({ length: DOCUMENTS }, (_, number) => number).slice(round === 1 ? 0 : 1);
  await db.bulkSet(numbers.map((n) => [PREFIX + n, { title: n ? `round ${round}` : "lighthouse" }, [n, round % 2]]));
  const keys = async (q, options) => (await db.search(q, { prefix: PREFIX, ...options })).hits.map((hit) => hit.key);
  assert.deepEqual(await keys("lighthouse"), [PREFIX + 0]);
  assert.equal((await keys(`${round}`, { limit: DOCUMENTS, typos: 0 })).length, DOCUMENTS - 1);
  for (const n of [0, round % DOCUMENTS]) {
    const nearest = await keys(undefined, { mode: "semantic", vector: [n, round % 2], limit: 1, waitVectors: true });
    assert.deepEqual(nearest, [PREFIX + n]);
  }
}

if ((await db.cluster()).featureLevel >= COLLECTIONS_LEVEL)
  await db.collections.put("js", { prefix: PREFIX, fields: ["title"] });
const events = db.watch("js/count", { fromRevision: (await db.revision()) + 1 })[Symbol.asyncIterator]();
let round = 0;
while (!stopping) {
  assert.equal(await db.incr("js/count"), ++round, "each write is applied once");
  assert.equal((await events.next()).value.value, round, "the watch shows each write once");
  // From then on the collection has the stored vectors as its own.
  if ((await db.cluster()).featureLevel >= MODELS_LEVEL)
    await db.collections.put("js", { prefix: PREFIX, clientVectors: { dimension: 2, metric: "l2" } });
  await writeAndSearch(round);
  await sleep(50);
}
await events.return();
await db.close();
console.log(round);
