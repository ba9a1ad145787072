import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { BadSearch, NotFound, quoted, splitHighlight } from "troupe";
import { createSearchClient } from "troupe/instantsearch";
import { Cluster, LIMIT, waitUntil } from "./support/cluster.mjs";

const LABELS = [
  'say "hi" \\',
  "a:b",
  "-5",
  "x OR y",
  "2024",
  "007",
  "true",
  "2024-06-01",
  "",
  "<b>",
  "__proto__",
  "1e999",
];
const keys = ({ hits }) => hits.map((hit) => hit.key);

describe("search", LIMIT, () => {
  let cluster, db;
  before(async () => {
    cluster = await Cluster.start(1, '[embedding]\nprovider = "client"\nname = "test"\ndimension = 2');
    db = cluster.connect();
    await db.bulkSet([
      [
        "p/1",
        { name: "😀 Café table", price: 30, id: 2n ** 63n - 1n, tags: ["oak", "round table"] },
        Float32Array.of(1, 0),
      ],
      [
        "p/2",
        { name: "Table lamp", price: 10.5, about: { text: `${"filler ".repeat(100)}lamp ${"filler ".repeat(100)}` } },
        [0, 1],
      ],
      ["p/3", "a plain lamp"],
      ...[...LABELS, 2024, true].map((label, at) => [`l/${at}`, { "the label": label }]),
    ]);
  });
  after(() => cluster.stop());
  const instant = async (indexName, params, options) =>
    (await createSearchClient(db, options).search([{ indexName, params }])).results[0];

  it("highlights matches at JavaScript string indices, and keeps 64-bit integers exact", async () => {
    const { hits, facets, facetStats } = await db.search("cafe", { facets: ["id", "price"], explain: true });
    assert.deepEqual(splitHighlight(hits[0].highlights[0]), ["😀 ", "Café", " table"]);
    assert.deepEqual(
      [hits[0].value.id, facets.id[0].value, facetStats.price],
      [2n ** 63n - 1n, 2n ** 63n - 1n, { min: 30, max: 30, count: 1, sum: 30, avg: 30 }],
    );
    assert.ok(hits[0].explanation.text[0].averageLength > 0);
  });

  it("passes on its parameters", async () => {
    assert.deepEqual(keys(await db.search("tab", { asYouType: true, sort: "price", prefix: "p/" })), ["p/2", "p/1"]);
    assert.deepEqual(
      keys(await db.search(undefined, { mode: "semantic", vector: [0.1, 1], limit: 1, waitVectors: true })),
      ["p/2"],
    );
    assert.deepEqual((await db.search("tabel")).corrections, [{ word: "tabel", meant: ["table"] }]);
    assert.equal((await db.search("tabel", { typos: false })).total, 0);
    assert.deepEqual(keys(await db.search("", { filter: `"the label"=${quoted(LABELS[0])}` })), ["l/0"]);
    const { cursor } = await db.search("*", { prefix: "p/", paged: true, limit: 2 });
    assert.deepEqual(keys(await db.search(undefined, { cursor })), ["p/3"]);
    assert.deepEqual((await db.searchMany([{ q: "oak" }, { q: "plain" }])).map(keys), [["p/1"], ["p/3"]]);
  });

  it("keeps and returns vectors", async () => {
    const vectorOf = async (key) => (await db.getItem(key, { vectors: true })).vector;
    const revision = await db.bulkSet([["v", { n: 0 }, [1e16, 0.5]]]);
    await db.set("v", { n: 1 }, { keepVector: true });
    await db.bulkSet({ v: { n: 2 } }, { keepVector: true });
    await db.txn({ success: [{ put: { key: "v", value: { n: 3 }, keepVector: true } }] });
    assert.deepEqual(await vectorOf("v"), [1e16, 0.5]);
    await db.txn({ success: [{ patch: { key: "v", value: { n: 4 }, vector: [-1, 0] } }] });
    assert.deepEqual((await db.scan("v", { vectors: true }).next()).value.vector, [-1, 0]);
    assert.equal((await db.getItem("v", { revision, vectors: true })).vectorSuperseded, true);
    assert.equal((await db.getItem("v", { vectors: true })).vectorSource, "client");
    assert.equal(await vectorOf("p/3"), null);
    await db.delete("v");
  });

  it("reports the position of an error in a filter, and names an unknown option", async () => {
    await assert.rejects(
      db.search("a", { filter: "price<cheap" }),
      (error) => error instanceof BadSearch && error.part === "filter" && error.position[0] === 6,
    );
    await assert.rejects(db.search("a", { limt: 1 }), /limt/);
  });

  it("manages collections", async () => {
    await db.collections.put("lamps", { synonyms: ["lamp, light"], tieBreak: "price:desc" });
    await db.set("lamps/1", { name: "desk lamp" });
    await waitUntil(async () => (await db.collections.get("lamps")).ready, "the index is built");
    assert.deepEqual(keys(await db.search("light", { collection: "lamps" })), ["lamps/1"]);
    assert.equal((await instant("all", { query: "light " }, { indexes: { all: { collection: "lamps" } } })).nbHits, 1);
    await db.collections.put("lamps", { ...(await db.collections.get("lamps")), fields: ["name"] });
    const [{ prefix, fields, tieBreak }] = await db.collections.list();
    assert.deepEqual([prefix, fields, tieBreak], ["lamps/", ["name"], "price:desc"]);
    await db.collections.delete("lamps");
    await assert.rejects(db.collections.get("lamps"), NotFound);
  });

  it("gives InstantSearch as many hits for a facet value as the facet has counted", async () => {
    const { facets, nbHits } = await instant("l", { facets: ["the label"], hitsPerPage: 0 });
    assert.deepEqual(Object.keys(facets["the label"]).sort(), [...LABELS].sort());
    for (const [value, count] of Object.entries(facets["the label"])) {
      assert.equal(
        (await instant("l", { facetFilters: [[`the label:${value.replace(/^-/, "\\-")}`]] })).nbHits,
        count,
        value,
      );
      assert.equal((await instant("l", { facetFilters: [`the label:-${value}`] })).nbHits, nbHits - count, value);
    }
  });

  it("gives InstantSearch whole fields with marks, and snippets", async () => {
    const { hits } = await instant("p:price:desc", { query: "table", numericFilters: ["price>=10.5"] });
    assert.deepEqual(
      hits.map((hit) => hit.objectID),
      ["p/1", "p/2"],
    );
    assert.deepEqual(
      hits[0]._highlightResult.tags.map((tag) => tag.value),
      ["oak", "round <mark>table</mark>"],
    );
    assert.equal(JSON.parse(JSON.stringify(hits))[0].id, "9223372036854775807");
    const [lamp, plain] = (await instant("p:price", { query: "lam", attributesToSnippet: ["about.text:3"] })).hits;
    assert.equal(lamp._highlightResult.about.text.value, lamp.about.text.replace("lamp", "<mark>lamp</mark>"));
    assert.equal(lamp._snippetResult.about.text.value, "…filler <mark>lamp</mark> filler…");
    assert.equal(plain._highlightResult.value.value, "a plain <mark>lamp</mark>");
  });

  it("answers InstantSearch beyond the last page, for many searches, and by meaning", async () => {
    const beyond = await instant("p", { page: 9999, hitsPerPage: 2 });
    assert.deepEqual([beyond.hits, beyond.nbHits, beyond.nbPages], [[], 3, 2]);
    assert.equal((await createSearchClient(db).search(Array(40).fill({ indexName: "p" }))).results.length, 40);
    assert.equal((await instant("p", { query: " " }, { mode: "hybrid" })).nbHits, 3);
    for (const mode of ["hybrid", "semantic"])
      assert.equal((await instant("p", { query: "unheard" }, { mode, vector: [0, 1] })).hits[0].objectID, "p/2");
  });
});
