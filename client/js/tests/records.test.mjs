// Buckets and sums, JSON Patch, and pages to the last match.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Conflict, NotFound, OutcomeUnknown } from "troupe";
import { createSearchClient } from "troupe/instantsearch";
import { all, Cluster, LIMIT } from "./support/cluster.mjs";
import { forward, scripted } from "./support/server.mjs";

const LARGE = 2n ** 63n - 1n;
const ORDERS = {
  "order/1": { at: "2024-02-29T23:30:00Z", customer: "ada", cents: LARGE },
  "order/2": { at: "2024-03-15T12:00:00Z", customer: "bob", cents: LARGE - 1n },
  "order/3": { at: "2024-03-20T12:00:00Z", customer: "bob", cents: 6 },
  "order/4": { at: "2024-05-01T12:00:00Z", customer: "eve" },
};
const ROWS = Array.from({ length: 10_050 }, (_, number) => `row/${number}`);
const COUNT = { op: "incr", path: "/n", value: 1 };
const keysIn = (pages) => pages.flatMap(({ hits }) => hits.map((hit) => hit.key));

describe("records", LIMIT, () => {
  let cluster, db;
  before(async () => {
    cluster = await Cluster.start(3);
    db = cluster.connect();
    await db.bulkSet(ORDERS);
    await db.bulkSet(ROWS.map((key, number) => [key, { rank: number, thousand: number % 1000, more: number % 1001 }]));
  });
  after(() => cluster.stop());

  /** A client whose first answer is lost after the node has done the work. */
  async function losingAnAnswer(t) {
    const [address] = cluster.addresses;
    const proxy = await scripted(t, forward(address, { lose: true }), forward(address));
    return cluster.connect({}, [proxy.address]);
  }

  it("are counted in buckets, with exact statistics", async () => {
    const byMonth = { field: "at", by: "month", zone: "Europe/Berlin", stats: ["cents"] };
    const found = await db.search("", { prefix: "order/", limit: 0, facets: [byMonth, { field: "cents", by: [7.5] }] });
    const [march, may] = found.facets.at;
    assert.deepEqual([found.hits, found.total, found.facetsCut], [[], 4, {}]);
    assert.deepEqual([march.value, march.to], ["2024-03-01T00:00:00+01:00", "2024-04-01T00:00:00+02:00"]);
    assert.deepEqual(march.stats.cents, { count: 3, sum: 2n * LARGE + 5n, min: 6, max: LARGE, avg: 2 ** 64 / 3 });
    assert.deepEqual(may.stats.cents, { count: 0, sum: 0, min: null, max: null, avg: null });
    assert.deepEqual(
      found.facets.cents.map(({ value, to }) => [value, to]),
      [
        [null, 7.5],
        [7.5, null],
      ],
    );
  });

  it("have facets that are sorted by a statistic, and say that they are cut", async () => {
    const facet = { field: "customer", limit: 1, sort: "max(cents):desc" };
    const { facets, facetsCut } = await db.search("", { prefix: "order/", facets: [facet] });
    assert.deepEqual([facets.customer[0].value, facetsCut], ["ada", { customer: 3 }]);
  });

  it("have facets whose search InstantSearch calls exhaustive unless the node has cut it", async () => {
    const asked = ["thousand", "more"].map((facetName) => ({ indexName: "row", params: { facetName } }));
    const results = await createSearchClient(db).searchForFacetValues(asked);
    assert.deepEqual(
      results.map((one) => one.exhaustiveFacetsCount),
      [true, false],
    );
  });

  it("take an array as a JSON Patch, which is applied once although its answer is lost", async (t) => {
    await db.set("ticket", { tags: [] });
    await (await losingAnAnswer(t)).patch("ticket", [{ op: "add", path: "/tags/-", value: LARGE }, COUNT]);
    await assert.rejects(db.patch("ticket", [COUNT, { op: "test", path: "/n", value: 1 }]), Conflict);
    await assert.rejects(db.patch("absent", [COUNT]), NotFound);
    assert.deepEqual(await db.get("ticket"), { tags: [LARGE], n: 1 });
  });

  it("take a JSON Patch in a transaction, whose values stay as they are", async () => {
    const awkward = { a: { base64: "AP8=" }, vector: [0.1, "x"], large: 10n ** 30n + 1n };
    const patch = { key: "txn", value: [{ op: "add", path: "/added", value: awkward }] };
    const { results } = await db.txn({ success: [{ put: { key: "txn", value: {} } }, { patch }, { get: { key: "txn" } }] });
    assert.deepEqual([results[1], results[2].value], [false, { added: awkward }]);
  });

  it("take a JSON Patch by filter, which only the caller repeats", async (t) => {
    const untilRevision = await db.bulkSet({ "where/1": { n: 0 }, "where/2": { n: "none" } });
    const where = { prefix: "where/", filter: "has:n", patch: [COUNT] };
    await assert.rejects((await losingAnAnswer(t)).patchWhere(where), OutcomeUnknown);
    const { changed, conflicts } = await db.patchWhere({ ...where, untilRevision });
    assert.deepEqual([changed, conflicts, await db.get("where/1")], [0, 2, { n: 1 }]);
  });

  for (const snapshot of [true, false])
    it(`come in pages to the last match although their node is lost, with snapshot ${snapshot}`, async () => {
      const pages = cluster.connect().searchPages("", { prefix: "row/", sort: "rank", limit: 1000, snapshot });
      const { value: first } = await pages.next();
      await cluster.nodes[0].kill();
      assert.deepEqual(keysIn([first, ...(await all(pages))]), ROWS);
      await cluster.nodes[0].start();
    });
});
