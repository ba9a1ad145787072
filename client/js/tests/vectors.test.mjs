import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Client, Conflict } from "troupe";
import { Cluster, LIMIT } from "./support/cluster.mjs";
import { json, scripted } from "./support/server.mjs";

const filled = (number) => new Float32Array(16).fill(number);
const PACKED = { base64: Buffer.from(filled(0.5).buffer).toString("base64") };

describe("vectors", LIMIT, () => {
  it("are stored, found and dropped", async (t) => {
    const cluster = await Cluster.start();
    t.after(() => cluster.stop());
    const db = cluster.connect();
    await db.collections.put("v", { clientVectors: { dimension: 16 } });
    await db.bulkSet([["v/1", { n: 1 }, new Float32Array(20).fill(0.1, 4).subarray(4)]]);
    await db.txn({ success: [{ patch: { key: "v/2", value: { n: 2 }, vector: [filled(-1), [...filled(2)]] } }] });
    await db.collections.put("v", await db.collections.get("v"));
    assert.deepEqual((await db.getItem("v/1", { vectors: true })).vector, Array(16).fill(0.1));

    const numbers = Array.from({ length: 10_000 }, (_, at) => at);
    const lists = { keys: new Set(numbers.map((n) => `v/${n}`)), filter: `n IN [${numbers}]` };
    const { hits } = await db.search("", { like: "v/1", includeVectors: true, passages: 1, ef: 50, ...lists });
    assert.deepEqual(
      hits.map((hit) => [hit.key, hit.vector, hit.furtherVectors, hit.passages[0].number]),
      [["v/2", filled(-1), [filled(2)], 1]],
    );
    assert.equal((await db.search("", { mode: "semantic", vector: filled(1), keys: [] })).total, 0);
    await assert.rejects(db.search("a", { keys: null }), /keys must be an array/);
    assert.equal(typeof (await db.cluster()).search.vectorsWaiting, "number");
    await assert.rejects(db.bulkSet([["v/3", 3, filled(NaN)]]), /NaN/);
    await assert.rejects(db.collections.put("v", { clientVectors: null }), Conflict);
    await db.collections.delete("v", { dropVectors: true });
  });

  it("are sent as base64", async (t) => {
    const node = await scripted(t, json({ revision: 7 }), json({ hits: [], total: 0, text_fallback: true }));
    const db = new Client(node.address);
    await db.bulkSet([["a", 1, filled(0.5)]]);
    assert.equal((await db.search("", { vector: filled(0.5) })).textFallback, true);
    const [bulk, search] = node.requests.map(({ body }) => JSON.parse(body));
    assert.deepEqual([bulk.items[0].vector, search.vector], [PACKED, PACKED]);
  });
});
