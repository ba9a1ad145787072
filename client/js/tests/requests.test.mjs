import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Client, keyText } from "troupe";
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

  it("counts the bytes of a name as its text in a rate limit", async (t) => {
    const server = await scripted(t, json({}, 403));
    for (const name of ["é", Uint8Array.of(0xc3, 0xa9), Uint8Array.of(0xff)])
      await assert.rejects(new Client(server.address).rateLimit(name, 1, "1m"));
    assert.deepEqual(
      server.requests.map(({ url }) => url.split("%2F")[1]),
      ["%C3%A9", "%C3%A9", "%FF"],
    );
  });

  it("gives a key as text, unless that would be another key", () => {
    assert.deepEqual(["é", Buffer.from("\ufeffé")].map(keyText), ["é", "\ufeffé"]);
    assert.throws(() => keyText(Uint8Array.of(0xff)), { name: "InvalidRequest", message: /not text/ });
  });
});
