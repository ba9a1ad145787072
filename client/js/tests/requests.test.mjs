import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Client } from "troupe";
import { LIMIT } from "./support/cluster.mjs";
import { json, scripted } from "./support/server.mjs";

const bodies = (server) => server.requests.map(({ body }) => JSON.parse(body));

describe("requests", LIMIT, () => {
  it("puts no more items into a batch than a node takes", async (t) => {
    const server = await scripted(t, json({ revision: 1 }));
    const db = new Client(server.address);
    const rows = Array.from({ length: 300 }, (_, at) => [`k${at}`, "text"]);
    await db.bulkSet(rows, { embed: true, batch: 1000 });
    await db.bulkSet(rows, { embed: true });
    await db.bulkDelete(Array(100_001).fill("k"), { batch: 200_000 });
    assert.deepEqual(
      bodies(server).map((body) => (body.items ?? body.delete).length),
      [256, 44, 300, 100_000, 1],
    );
  });
});
