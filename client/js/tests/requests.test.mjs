import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Client, keyText } from "troupe";
import { all, LIMIT } from "./support/cluster.mjs";
import { json, problem, scripted } from "./support/server.mjs";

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

  it("uses the same rate limit key for a name as text and as bytes", async (t) => {
    const server = await scripted(t, json({}, 403));
    for (const name of ["é", Uint8Array.of(0xc3, 0xa9), Uint8Array.of(0xff)])
      await assert.rejects(new Client(server.address).rateLimit(name, 1, "1m"));
    assert.deepEqual(
      server.requests.map(({ url }) => url.split("%2F")[1]),
      ["%C3%A9", "%C3%A9", "%FF"],
    );
  });

  it("decodes a key with keyText, and refuses bytes that are not UTF-8", () => {
    assert.deepEqual(["é", Buffer.from("\ufeffé")].map(keyText), ["é", "\ufeffé"]);
    assert.throws(() => keyText(Uint8Array.of(0xff)), { name: "InvalidRequest", message: /not text/ });
  });

  it("shows the status of a backup", async (t) => {
    const backup = { target: "/b", restorable_time: "2024-06-01T12:00:00.250Z", restorable_revision: 7 };
    const server = await scripted(t, json({}), json({ backup: { ...backup, full_backup_time: null, problem: null } }));
    const db = new Client(server.address);
    assert.equal(await db.backupStatus(), undefined);
    assert.deepEqual(await db.backupStatus(), {
      target: "/b",
      restorableTime: new Date(backup.restorable_time),
      restorableRevision: 7,
      fullBackupTime: undefined,
      problem: undefined,
    });
  });

  it("sends the extension of an imported file, and reports how many items a failed import wrote", async (t) => {
    const server = await scripted(t, json({ type: "urn:troupe:problem:import-incomplete", written: 3 }, 500));
    const db = new Client(server.address);
    const file = Object.assign(new Blob(["1\t2"]), { name: "a.b.tsv.gz" });
    await assert.rejects(db.importFile(file, { columns: ["a", "b"] }), { name: "OutcomeUnknown", done: 3 });
    await assert.rejects(db.importFile("a.csv"), { name: "InvalidRequest", message: /readFile/ });
    await assert.rejects(db.importFile(file, { columns: ["a,b"] }), /comma/);
    assert.deepEqual(
      server.requests.map(({ url, body }) => [url, String(body)]),
      [["/v1/import?extension=tsv&columns=a%2Cb", "1\t2"]],
    );
  });

  it("asks one node for all pages of a search", async (t) => {
    const found = { hits: [], total: 0 };
    const first = await scripted(t, json({ ...found, cursor: "c" }), problem(503, "no-leader"), json(found));
    const second = await scripted(t, json({}));
    const db = new Client([first.address, second.address]);
    const pages = db.searchPages("lamp", { limit: 2 });
    await pages.next();
    await db.cluster(); // turns the client to the second node
    assert.equal((await all(pages)).length, 1);
    assert.deepEqual([JSON.parse(first.requests[2].body).cursor, second.requests.length], ["c", 1]);
    for (const wrong of [{ limit: 0 }, { paged: false }, { cursor: "c" }])
      await assert.rejects(db.searchPages("lamp", wrong).next(), { name: "InvalidRequest" });
  });
});
