import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Client, Conflict, Forbidden, InvalidRequest, Raw, ResultLost, TooLarge, Unauthenticated } from "troupe";
import { all, Cluster, keysOf, LIMIT, waitUntil } from "./support/cluster.mjs";
import { forward, scripted } from "./support/server.mjs";

const VALUES = [
  "",
  "text",
  "\ufeffmarked",
  '{"not":"json"}',
  "😀\0",
  0,
  -1.5,
  1e21,
  2n ** 63n - 1n,
  true,
  null,
  [],
  { base64: "AA==" },
];
VALUES.push(
  { id: -(2n ** 63n), nested: [{ é: null }] },
  new Uint8Array(),
  Uint8Array.of(0, 255),
  new Uint8Array(300_000).fill(200),
);

describe("keys", LIMIT, () => {
  let cluster, db;
  const warnings = [];
  before(async () => {
    cluster = await Cluster.start(1, '[limits]\nrange_items = 50\nvalue_bytes = "1MiB"');
    db = cluster.connect({ onWarning: (text) => warnings.push(text) });
  });
  after(() => cluster.stop());

  it("returns each value as it was written, by every route", async () => {
    const watch = await db.watch("v/bulk/", { timeout: 0 }).start();
    await db.bulkSet(VALUES.map((value, at) => [`v/bulk/${100 + at}`, value]));
    for (const [at, value] of VALUES.entries()) {
      await db.set("v/one", value);
      assert.deepEqual(await db.get("v/one"), value);
      const same = { key: `v/bulk/${100 + at}`, target: "value", op: "==", value };
      const { results } = await db.txn({
        compare: [same],
        success: [{ put: { key: "v/txn", value } }, { get: { key: "v/txn" } }],
      });
      assert.deepEqual(results[1].value, value);
    }
    for (const read of [db.scan("v/bulk/"), watch])
      assert.deepEqual(
        (await all(read)).map((one) => one.value),
        VALUES,
      );
    assert.equal(await db.get("absent"), undefined);
    await db.set("v/one", new Raw("a: 1", "application/yaml"));
    assert.match(warnings.join(), /send it as text\/plain/);
  });

  it("takes any text or bytes as a key", async () => {
    for (const key of [
      ".",
      "..",
      "/a/../b/",
      "a b+c&d=e#f?%2F",
      "é😀\n\0",
      "\ufeffa",
      "__proto__",
      Uint8Array.of(255, 0),
    ]) {
      await db.set(key, 1);
      assert.deepEqual((await db.getItem(key)).key, key);
      assert.deepEqual(await keysOf(db.scan(key)), [key]);
      assert.equal(await db.incr(key), 2);
      assert.deepEqual([await db.delete(key), await db.delete(key)], [true, false]);
    }
  });

  it("keeps raw values byte for byte", async () => {
    const text = '{ "a": 1.0, "a": 2 }';
    const lease = await db.grantLease("1h", { id: 2n ** 63n - 1n });
    const modRevision = await db.set("raw", new Raw(text, "application/json"), { lease });
    const bytes = new TextEncoder().encode(text);
    assert.deepEqual(await db.getRaw("raw"), {
      bytes,
      mediaType: "application/json",
      modRevision,
      ttl: undefined,
      lease,
    });
    assert.equal(await db.revokeLease(lease), 1);
    assert.equal(await db.getRaw("raw"), undefined);
  });

  it("increments 64-bit counters exactly, and refuses an overflow", async () => {
    assert.equal(await db.incr("count", Number.MAX_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
    assert.equal(await db.incr("count", 2), 2n ** 53n + 1n);
    await assert.rejects(db.incr("count", 2 ** 60), /bigint/);
    await assert.rejects(db.incr("count", 2n ** 63n - 1n), Conflict);
  });

  it("writes under conditions, patches, and reads the past", async () => {
    const first = await db.set("user", { name: "Ada", born: 1815 }, { ifAbsent: true, ttl: "1h" });
    await assert.rejects(db.set("user", 1, { ifAbsent: true }), Conflict);
    await db.patch("user", { born: null, city: "London" }, { ifRevision: first });
    await assert.rejects(db.delete("user", { ifRevision: first }), Conflict);
    const { value, ttl, version } = await db.getItem("user");
    assert.deepEqual([value, version, ttl > 3_000_000], [{ name: "Ada", city: "London" }, 2, true]);
    assert.equal((await db.get("user", { revision: first })).born, 1815);
    assert.equal((await db.getAndSet("user", 1)).version, 2);
    assert.deepEqual([(await db.getAndDelete("user")).value, await db.getAndDelete("user")], [1, undefined]);
  });

  it("expires keys", async () => {
    await db.set("session", 1);
    assert.deepEqual([await db.touch("session", { ttl: 50 }), await db.touch("absent", { ttl: "1s" })], [true, false]);
    await waitUntil(async () => (await db.get("session")) === undefined, "the key has expired");
  });

  it("scans pages of one revision, counts and deletes ranges", async () => {
    const keys = Array.from({ length: 120 }, (_, at) => `r/${100 + at}`);
    await db.bulkSet(new Map(keys.map((key) => [key, 1])), { batch: 50 });
    const scan = db.scan("r/");
    await scan.next();
    await db.delete("r/219");
    assert.deepEqual(await keysOf(scan), keys.slice(1));
    assert.deepEqual(await keysOf(db.scan("r/", { limit: 70 })), keys.slice(0, 70));
    assert.deepEqual(await keysOf(db.scan("r/", { end: "r/110", reverse: true, limit: 2 })), ["r/109", "r/108"]);
    assert.equal(await db.count("r/", { start: "r/200" }), 19);
    assert.equal((await db.getAndDeleteRange("r/10")).length, 10);
    assert.equal(await db.deleteRange({ start: "r/110", end: "r/115" }), 5);
    await db.bulkDelete(db.scan("r/", { keysOnly: true }), { batch: 30 });
    assert.equal(await db.count("r/"), 0);
  });

  it("lists directories and versions", async () => {
    await db.bulkSet({ "d/a": 1, "d/b/1": 1, "d/b/2": 1 });
    const { items, directories } = await db.listDirectory("d/");
    assert.deepEqual([items.map((item) => item.key), directories], [["d/a"], [{ prefix: "d/b/", count: 2 }]]);
    await db.delete("d/a");
    const { versions } = await db.versions("d/a");
    assert.deepEqual(
      versions.map(({ kind, item }) => [kind, item?.value]),
      [
        ["delete", undefined],
        ["put", 1],
      ],
    );
  });

  it("reports how many items a failed bulkSet has written", async () => {
    const rows = [
      ["i/1", 1],
      ["i/2", 2],
      ["i/3", "x".repeat(1_100_000)],
    ];
    await assert.rejects(db.bulkSet(rows), (error) => error instanceof TooLarge && error.done === 0);
    assert.equal(await db.count("i/"), 0);
    await assert.rejects(db.bulkSet(rows, { batch: 2 }), (error) => error instanceof TooLarge && error.done === 2);
  });

  it("imports a file, and finds it page by page", async () => {
    const file = Buffer.from("stock_id,the_price\n1,007\n2,008\n3,009\n");
    const options = { prefix: "file/", keyField: "stock_id", type: ["stock_id=text", "the_price=text"] };
    const checked = await db.importFile(file, { ...options, dryRun: true });
    assert.deepEqual([checked.written, checked.keyField, checked.columns.the_price], [0, "stock_id", "text"]);
    assert.equal((await db.importFile(file, options)).written, 3);
    const pages = await all(db.searchPages("*", { prefix: "file/", sort: "stock_id", limit: 2 }));
    assert.deepEqual(
      pages.map(({ hits }) => hits.map((hit) => hit.value.the_price)),
      [["007", "008"], ["009"]],
    );
    await assert.rejects(db.importFile(file, { dryrun: true }), /dryrun/);
  });

  it("runs every operation of a transaction", async () => {
    const { succeeded, results } = await db.txn({
      compare: [{ key: "t/a", target: "modRevision", op: ">", value: 0 }],
      failure: [
        { put: { key: "t/a", value: { n: 1 } } },
        { patch: { key: "t/a", value: { base64: "x" } } },
        { incr: { key: "t/n", by: 0 } },
        { touch: { key: "t/n", ttl: "1h" } },
        { get: { key: "t/absent" } },
        {
          txn: {
            compare: [{ key: "t/a", target: "exists", op: "==", value: false }],
            success: [{ delete: { key: "t/x" } }],
          },
        },
        { range: { prefix: "t/", limit: 1, count: true } },
        { delete: { key: "t/n", previous: true } },
        { deleteRange: { prefix: "t/", previous: true } },
      ],
    });
    const [range, deleted, rest] = results.splice(6);
    assert.deepEqual(
      [succeeded, ...results],
      [false, true, false, 0, true, undefined, { succeeded: true, results: [false] }],
    );
    assert.deepEqual([range.items.length, range.more, range.count, deleted.value], [1, true, 2, 0]);
    assert.deepEqual(
      rest.map((item) => item.value),
      [{ n: 1, base64: "x" }],
    );
    const { appliedIndex } = await db.cluster();
    await db.txn({ success: [{ get: { key: "t/a" } }] });
    assert.equal((await db.cluster()).appliedIndex, appliedIndex, "reading takes no log entry");
  });

  it("applies a write once although its answer is lost", async (t) => {
    const [lose, pass] = [forward(cluster.addresses[0], { lose: true }), forward(cluster.addresses[0])];
    const unlucky = new Client((await scripted(t, lose, lose, pass, lose, pass)).address);
    assert.deepEqual([await unlucky.incr("once"), await db.get("once")], [1, 1]);
    await db.set("large", "x".repeat(10_000));
    await assert.rejects(unlucky.getAndDelete("large"), (error) => error instanceof ResultLost && error.revision > 0);
  });

  it("refuses wrong arguments before it sends anything", async (t) => {
    const server = await scripted(t, (response) => response.end());
    const other = new Client(server.address);
    for (const call of [
      () => other.set("", 1),
      () => other.set(7, 1),
      () => other.set("\ud800", 1),
      () => other.set("a", undefined),
      () => other.set("a", 1, { ifrevision: 1 }),
      () => other.set("a", 1, { ifRevision: null }),
      () => other.set("a", 1, { ttl: "soon" }),
      () => other.set("a", 1, { ttl: 1, lease: 1 }),
      () => other.patch("a", '{"a":1}'),
      () => other.deleteRange(""),
      () => other.deleteRange({ prefix: undefined }),
      () => other.deleteRange({ start: "a", ende: "b" }),
      () => other.deleteRange("a", { end: "ab" }),
      () => other.bulkDelete("abc"),
      () => other.bulkSet(["ab"]),
      () => other.txn({ success: [{ put: { key: "a", value: 1 }, get: { key: "a" } }] }),
      () => other.txn({ compares: [], success: [] }),
      () => other.access.putRole("shop", { read: "shop/" }),
      () => other.members.remove(".."),
    ])
      await assert.rejects(call, InvalidRequest, String(call));
    assert.deepEqual(server.requests, []);
  });

  it("reaches a node by the name localhost", async () => {
    assert.equal(await new Client(`localhost:${cluster.nodes[0].port}`).get("absent"), undefined);
  });

  // The last test, because access control stays on.
  it("manages users, and sends its token with watches", async () => {
    await db.access.putRole("shop", { read: ["shop/"], writeRanges: [["x", ""]] });
    const [, shop] = await db.access.roles();
    assert.deepEqual(shop, { name: "shop", read: ["shop/"], write: [], cluster: [], writeRanges: [["x", ""]] });
    await assert.rejects(db.access.putRole("other", { readRanges: ["an"] }), /pairs/);
    await db.access.putUser("page", { roles: ["shop"] });
    await db.access.putUser("ada", { roles: ["admin"], password: "correct horse battery" });
    await assert.rejects(db.get("shop/1"), Unauthenticated);
    await db.login("ada", "correct horse battery");
    const token = await db.access.createToken("page", { ttl: "1h" });
    const page = cluster.connect({ token: `${token.secret}\n` });
    assert.deepEqual((await page.whoami()).roles, [shop]);
    assert.deepEqual(
      (await db.access.users()).map((user) => user.hasPassword),
      [true, false],
    );
    const watch = await page.watch("shop/").start();
    await db.set("shop/1", 1);
    assert.equal((await watch.next()).value.key, "shop/1");
    await assert.rejects(page.set("shop/1", 2), Forbidden);
    await db.access.revokeToken(token.id);
    await assert.rejects(watch.next(), Unauthenticated);
  });
});
