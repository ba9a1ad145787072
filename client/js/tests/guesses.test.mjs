import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Client } from "troupe";
import { LIMIT } from "./support/cluster.mjs";
import { json, problem, scripted } from "./support/server.mjs";

const work = () => assert.fail("the callback must not run");

describe("calls in the style of other clients", LIMIT, () => {
  for (const [call, message] of [
    [(db) => db.lock("a", work), /use await db\.withLock\(name, async/],
    [(db) => db.lock("a", { ttl: "5s" }, work), /use await db\.withLock\(name, async/],
    [(db) => db.withLock("a", {}, work), /use await db\.withLock\(name, async/],
    [(db) => db.election("a", "me", work), /use const term = await db\.election/],
    [(db) => db.lease("5s", work), /use const lease = await db\.lease/],
    [(db) => db.watch("a", work), /use for await/],
    [(db) => db.watch("a", {}, work), /use for await/],
    [(db) => db.get("a", work), /no callback: await its result/],
    [(db) => db.set("a", 1, { EX: 60 }), /use \{ ttl: "60s" \}/],
    [(db) => db.set("a", 1, "EX", 60), /use \{ ttl: "60s" \}/],
    [(db) => db.set("a", 1, { EX: 1, NX: true }), /ttl.*use \{ ifAbsent: true \}/],
    [(db) => db.delete("a", { NX: true }), /only ifRevision$/],
    [(db) => db.watch("a", { startRevision: 1 }), /use \{ fromRevision: /],
    [() => new Client("a", { apiKey: "k" }), /use \{ token: /],
    [(db) => db.search("a", { hitsPerPage: 5 }), /use \{ limit: 20 \}/],
    [(db) => db.search("a", { attributesToRetrieve: [] }), /use \{ select: /],
    [(db) => db.searchMany([{ indexUid: "a" }]), /use \{ collection: /],
  ])
    it(`refuses ${call} with a hint, and sends nothing`, async (t) => {
      const server = await scripted(t, problem(403, "forbidden"));
      await assert.rejects(async () => call(new Client(server.address)), { name: "InvalidRequest", message });
      assert.deepEqual(server.requests, []);
    });

  it("suggests the real method for an unknown one, and lets a program define that name", () => {
    const db = new Client();
    assert.throws(() => db.del("a"), { name: "TypeError", message: /use await db\.delete\(key\)/ });
    db.put = () => 1;
    assert.equal(db.put(), 1);
  });

  it("passes unknown search options on to the node", async (t) => {
    const server = await scripted(t, json({ hits: [], total: 0 }));
    await new Client(server.address).search("a", { hitsPerPage: undefined, newerOption: 1 });
    assert.equal(JSON.parse(server.requests[0].body).newer_option, 1);
  });
});
