import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Client, Conflict, OutcomeUnknown } from "troupe";
import { Cluster, LIMIT } from "./support/cluster.mjs";
import { drop, json, problem, scripted } from "./support/server.mjs";

const filled = (number) => new Float32Array(16).fill(number);
const PACKED = { base64: Buffer.from(filled(0.5).buffer).toString("base64") };
const onlyLists = json({ detail: 'items[0]: "vector" must be an array of numbers, or "keep"' }, 400);
const written = json({ revision: 7 });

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

  it("reach an older node as lists, with the same idempotency key and values", async (t) => {
    const old = await scripted(t, drop, onlyLists, written, json({ hits: [], total: 0, text_fallback: true }));
    const db = new Client(old.address);
    const value = { vector: PACKED };
    await db.bulkSet([["a", value, filled(0.5)]]);
    assert.equal((await db.search("", { vector: filled(1) })).textFallback, true);
    const [first, , third, search] = old.requests.map(({ body }) => JSON.parse(body));
    assert.deepEqual(first.items, [{ key: "a", value, vector: PACKED }]);
    assert.deepEqual(third.items, [{ key: "a", value, vector: [...filled(0.5)] }]);
    assert.deepEqual(search.vector, [...filled(1)]);
    assert.equal(old.requests[0].headers["idempotency-key"], old.requests[2].headers["idempotency-key"]);
  });

  it("are sent as base64 again if a lost write has taken the idempotency key", async (t) => {
    const newer = await scripted(t, drop, written);
    const old = await scripted(t, onlyLists, problem(422, "idempotency-conflict"));
    assert.equal(await new Client([newer.address, old.address]).bulkSet([["a", 1, filled(1)]]), 7);
    assert.deepEqual(newer.requests[1].body, newer.requests[0].body);
  });

  it("leave a lost write in doubt if an older node refuses them", async (t) => {
    const mixed = await scripted(t, drop, problem(400, "bad-body"));
    await assert.rejects(new Client(mixed.address).bulkSet([["a", 1, [[1], [2]]]]), OutcomeUnknown);
  });
});
