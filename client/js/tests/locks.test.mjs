import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { promisify } from "node:util";
import { Client, LeaseLost, MemoryFull, NotAcquired, Unavailable } from "troupe";
import { CHECKOUT, Cluster, freePort, LIMIT, waitUntil } from "./support/cluster.mjs";
import { forward, problem, scripted } from "./support/server.mjs";

const run = promisify(execFile);

describe("locks and leases", LIMIT, () => {
  let cluster, db;
  before(async () => {
    cluster = await Cluster.start();
    db = cluster.connect();
  });
  after(() => cluster.stop());
  const queued = (prefix, count) =>
    waitUntil(async () => (await db.count(prefix)) === count, `${count} keys are under ${prefix}`);
  const guarded = async (lock) =>
    (await db.txn({ compare: [lock.held], success: [{ put: { key: "by", value: lock.token } }] })).succeeded;

  it("admits one holder at a time, with increasing fencing tokens", async () => {
    const tokens = [];
    const work = async (lock) => {
      tokens.push(lock.token);
      assert.ok(await guarded(lock));
      assert.equal(tokens.at(-1), lock.token);
    };
    await Promise.all(Array.from({ length: 20 }, () => db.withLock("shared", work)));
    assert.deepEqual(
      tokens,
      [...new Set(tokens)].sort((a, b) => a - b),
    );
    await assert.rejects(
      db.withLock("shared", () => JSON.parse("")),
      SyntaxError,
    );
    assert.equal(await db.count("lock/shared/"), 0);
  });

  it("tries once with a timeout of 0, and keeps the locks a and a/b independent", async () => {
    const [inner, outer] = [await db.lock("a/b", { timeout: 0 }), await db.lock("a", { timeout: 0, value: "Ada" })];
    await assert.rejects(
      db.lock("a", { timeout: 0 }),
      (error) => error instanceof NotAcquired && /Ada/.test(error.message),
    );
    await Promise.all([inner.release(), outer.release(), outer.release()]);
    assert.ok(outer.lost && !(await guarded(outer)));
    await queued("lock/a/", 0);
  });

  it("keeps the order when a candidate is aborted", async () => {
    const [first, order, stop, waiting] = [await db.lock("queue"), [], new AbortController(), []];
    for (const number of [0, 1, 2]) {
      waiting.push(db.withLock("queue", () => order.push(number), { signal: number === 1 ? stop.signal : undefined }));
      await queued("lock/queue/", number + 2);
    }
    stop.abort();
    await assert.rejects(waiting[1], { name: "AbortError" });
    await queued("lock/queue/", 3);
    assert.deepEqual(order, []);
    await first.release();
    await Promise.allSettled(waiting);
    assert.deepEqual(order, [0, 2]);
  });

  it("shares locks with the Python client", async () => {
    const script =
      "import sys, troupe\nwith troupe.DatabaseClient(sys.argv[1]).lock('both') as lock: print(lock.token)";
    const lock = await db.lock("both");
    const python = run("python3", ["-B", "-c", script, cluster.addresses[0]], {
      env: { ...process.env, PYTHONPATH: join(CHECKOUT, "client/python") },
    });
    await queued("lock/both/", 2);
    await lock.release();
    assert.ok(Number((await python).stdout) > lock.token);
  });

  it("renews a lease beyond its TTL, and shows the remaining time", async () => {
    const lease = await db.lease("2s");
    await db.set("worker", 1, { lease });
    await db.set("longer", 1, { ttl: "2500ms" });
    await queued("longer", 0);
    assert.ok(!lease.lost && (await db.getItem("worker")).lease === lease.id);
    const shown = (await db.leases()).find((one) => one.id === lease.id);
    assert.deepEqual([shown.ttl, shown.keys, shown.remaining > 0], [2000, 1, true]);
    await lease.release();
    assert.deepEqual([await db.get("worker"), await db.renewLeases([lease])], [undefined, [lease.id]]);
  });

  it("tells a leader that its key was deleted", async () => {
    const first = await db.election("deleted", "first", { ttl: "3s" });
    const lost = once(first.signal, "abort");
    assert.equal(await db.deleteRange("election/deleted/"), 1);
    const second = await db.election("deleted", "second");
    assert.ok(!(await guarded(first)));
    await lost;
    assert.ok(first.signal.reason instanceof LeaseLost);
    assert.deepEqual([first.lost, second.lost, await db.leader("deleted")], [true, false, "second"]);
  });

  it("loses a lock when the event loop was blocked for its TTL", async () => {
    const lock = await db.lock("blocked", { ttl: "1s" });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1001);
    assert.ok(lock.lost, "before any timer has run");
    await db.withLock("blocked", async () => assert.ok(!(await guarded(lock))));
  });

  it("releases a lock and a lease that were lost while the machine slept", async (t) => {
    const [lock, lease] = [await db.lock("outage", { ttl: "10m" }), await db.lease("10m")];
    await db.set("outage", 1, { lease });
    await cluster.nodes[0].kill();
    const later = Date.now() + 601_000;
    const clock = t.mock.method(Date, "now", () => later);
    assert.ok(lock.lost && lease.lost);
    clock.mock.restore();
    await cluster.nodes[0].start();
    assert.ok(lock.lost && lease.lost, "and they stay so");
    await Promise.all([lock.release(), lease.release()]);
    await Promise.all([queued("lock/outage/", 0), queued("outage", 0)]);
  });

  it("repeats a release during an outage", async () => {
    const lock = await cluster.connect({ timeout: "1s" }).lock("repeated", { ttl: "10m" });
    await cluster.nodes[0].kill();
    await lock.release();
    await cluster.nodes[0].start();
    await queued("lock/repeated/", 0);
  });

  it("takes a lock although every first answer is lost", async (t) => {
    const seen = new Set();
    const proxy = await scripted(t, (response, request) => {
      const lose = !seen.has(request.url);
      seen.add(request.url);
      return forward(cluster.addresses[0], { lose })(response, request);
    });
    await new Client(proxy.address).withLock("unlucky", async (lock) => assert.ok(await guarded(lock)));
    assert.equal(await db.count("lock/unlucky/"), 0);
  });

  it("waits for a leader, but fails on a closed port or full memory", async (t) => {
    await assert.rejects(new Client(`127.0.0.1:${await freePort()}`, { timeout: 200 }).lock("x"), Unavailable);
    await assert.rejects(new Client((await scripted(t, problem(507, "memory-full"))).address).lock("x"), MemoryFull);
    const leaderless = await scripted(t, problem(503, "no-leader"));
    await assert.rejects(
      new Client(leaderless.address, { timeout: "5m" }).lock("x", { timeout: 0, signal: AbortSignal.timeout(30_000) }),
      Unavailable,
    );
    const late = await scripted(t, problem(503, "no-leader", 1), forward(cluster.addresses[0]));
    assert.equal(await new Client(late.address, { timeout: 700 }).withLock("x", (lock) => lock.lost), false);
  });

  it("lets a program end once it has closed the client", async () => {
    const script = `import { Client } from "troupe";
      const db = new Client(process.argv[1], { timeout: "5m" });
      await db.lock("ends", { ttl: "30d" });
      await db.close();`;
    const { stderr } = await run(
      process.execPath,
      ["--input-type=module", "-e", script, cluster.addresses.concat(cluster.addresses).join()],
      { cwd: join(CHECKOUT, "client/js"), timeout: 60_000 },
    );
    assert.deepEqual([await db.count("lock/ends/"), /Overflow/.test(stderr)], [0, false]);
  });

  it("sets a TTL on a rate limit's counter that has none", async () => {
    await db.set("rate/ada", 1);
    assert.deepEqual([await db.rateLimit("ada", 2, "1h"), await db.rateLimit("ada", 2, "9h")], [true, false]);
    const { ttl } = await db.getItem("rate/ada");
    assert.ok(ttl > 3_000_000 && ttl <= 3_600_000, "a window that has begun is not extended");
  });
});
