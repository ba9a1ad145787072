import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { getEventListeners } from "node:events";
import { after, before, describe, it } from "node:test";
import { promisify } from "node:util";
import { Client, Compacted, Forbidden, Unavailable } from "troupe";
import { all, Cluster, keysOf, LIMIT, waitUntil } from "./support/cluster.mjs";
import { drop, hang, json, problem, scripted } from "./support/server.mjs";

const changed = (revision, ...keys) =>
  json({
    revision,
    events: keys.length > 0 ? [{ revision, changes: keys.map((key) => ({ kind: "delete", key })) }] : [],
  });
const asked = (server, name) => server.requests.map(({ url }) => new URLSearchParams(url.split("?")[1]).get(name));

describe("watches", LIMIT, () => {
  let cluster, db;
  before(async () => {
    cluster = await Cluster.start();
    db = cluster.connect();
  });
  after(() => cluster.stop());

  it("reports the kind, the previous value and the filter transition of each event", async () => {
    const watch = await db.watch("user/", { filter: "age>17", previous: true }).start();
    for (const age of [17, 18, 19]) await db.set("user/1", { age }, { ttl: age === 19 ? 50 : undefined });
    const events = await Promise.all([watch.next(), watch.next(), watch.next()]);
    assert.deepEqual(
      events.map(({ value: event }) => [event.kind, event.match, event.value?.age, event.previous.value.age]),
      [
        ["put", "begins", 18, 17],
        ["put", "changes", 19, 18],
        ["expire", "ends", undefined, 19],
      ],
    );
  });

  it("sees the writes that follow its call, and no earlier ones", async () => {
    for (let round = 0; round < 20; round++) {
      await db.set("call/before", round);
      const watch = db.watch("call/", { timeout: 0 });
      await db.set("call/after", round);
      assert.deepEqual(await keysOf(watch), ["call/after"]);
    }
  });

  it("holds back writes, but not reads, until it has begun", async (t) => {
    let begin;
    const server = await scripted(t, (response) => (begin = () => changed(5)(response)), json({ revision: 6 }));
    const client = new Client(server.address, { timeout: "5m" });
    client.watch("a");
    const write = client.set("a", 1);
    await waitUntil(() => begin, "the watch asks");
    await client.revision();
    assert.deepEqual(
      server.requests.map(({ method }) => method),
      ["GET", "GET"],
    );
    begin();
    assert.equal(await write, 6);
  });

  it("lets a write pass when its start is slow, and reports that it may have missed it", async (t) => {
    let begin;
    const server = await scripted(t, (response) => (begin = () => changed(6)(response)), json({ revision: 6 }));
    const client = new Client(server.address, { timeout: "3s" });
    const watch = client.watch("a", { timeout: 0 });
    assert.equal(await client.set("a", 1), 6);
    begin();
    await assert.rejects(watch.next(), { name: "Unavailable", message: /may have missed/ });
  });

  it("throws the error of its start in the iteration, and can then begin again", async (t) => {
    const server = await scripted(t, problem(403, "forbidden"), json({ revision: 6 }), changed(6), changed(7, "a"));
    const client = new Client(server.address);
    const watch = client.watch("a");
    assert.equal(await client.set("a", 1), 6);
    await assert.rejects(watch.next(), Forbidden);
    assert.equal((await watch.next()).value.revision, 7);
  });

  it("ends its start and a write that waits for it with the reason of their signal", async (t) => {
    const server = await scripted(t, hang);
    const client = new Client(server.address, { timeout: "5m" });
    const stop = new AbortController();
    const { signal } = stop;
    const calls = Promise.allSettled([client.watch("a", { signal }).next(), client.set("a", 1, { signal })]);
    await waitUntil(() => server.requests.length > 0, "the watch asks");
    stop.abort("enough");
    assert.deepEqual(await calls, Array(2).fill({ status: "rejected", reason: "enough" }));
  });

  it("has one listener on its signal while it works, and none afterwards", async () => {
    const { signal } = new AbortController();
    const step = db.watch("quiet/", { signal, timeout: 0 }).next();
    assert.equal(getEventListeners(signal, "abort").length, 1);
    await step;
    assert.equal(getEventListeners(signal, "abort").length, 0);
  });

  it("lets the program end if it is closed or never iterated, and not while it is awaited", async (t) => {
    const [frozen, refusing] = [await scripted(t, hang), await scripted(t, problem(503, "no-leader", 1))];
    const program = `
      import { Client } from "troupe";
      new Client("${frozen.address}", { timeout: "5m" }).watch().close();
      new Client("${refusing.address}", { timeout: "5m" }).watch();
      await new Client("${refusing.address}", { timeout: 500 }).watch().next().catch(({ name }) => console.log(name));`;
    const options = { cwd: new URL(".", import.meta.url), timeout: 30_000 };
    const output = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], options);
    assert.deepEqual({ ...output }, { stdout: "Unavailable\n", stderr: "" });
  });

  it("resumes after a break out of its loop, and exposes the last complete revision", async () => {
    const revision = await db.bulkSet({ "b/1": 1, "b/2": 2 });
    const watch = db.watch("b/", { fromRevision: revision, timeout: 0 });
    for await (const event of watch) if (event.key === "b/1") break;
    assert.equal(watch.revision, revision - 1, "half of the revision is left");
    assert.deepEqual([await keysOf(watch), watch.revision], [["b/2"], revision]);
    await db.set("b/3", 3);
    assert.deepEqual(await keysOf(watch), ["b/3"]);
  });

  it("ends a pending next() when it is closed", async (t) => {
    const server = await scripted(t, hang);
    const watch = new Client(server.address, { timeout: "5m" }).watch();
    const events = all(watch);
    await waitUntil(() => server.requests.length > 0, "it waits");
    watch.close();
    assert.deepEqual([await events, await all(watch)], [[], []]);
  });

  it("fetches its start revision before it waits, and resumes at another node without a gap", async (t) => {
    const [first, second] = [
      await scripted(t, changed(5), changed(6, "a"), drop),
      await scripted(t, changed(9), changed(10, "b")),
    ];
    const watch = new Client([first.address, second.address]).watch();
    assert.deepEqual([(await watch.next()).value.key, (await watch.next()).value.key], ["a", "b"]);
    assert.deepEqual(
      [asked(first, "wait")[0], asked(first, "from_revision"), asked(second, "from_revision")],
      ["0ms", [null, "6", "7"], ["7", "10"]],
    );
  });

  it("reports an outage that would hide events, and outlasts others", async (t) => {
    let serving = false;
    const server = await scripted(t, (response) => (serving ? changed(3, "a") : problem(503, "no-leader"))(response));
    const client = new Client(server.address, { timeout: 300 });
    await assert.rejects(client.watch().next(), Unavailable);
    await assert.rejects(client.watch("", { fromRevision: 3, timeout: 0 }).next(), Unavailable);
    const watch = client.watch("", { fromRevision: 3, timeout: 100 });
    assert.deepEqual(await all(watch), []);
    serving = true;
    await waitUntil(async () => (await watch.next()).value?.key === "a", "the watch goes on");
  });

  it("does not cut off events that are arriving", async (t) => {
    const body = JSON.stringify({ revision: 3, events: [{ revision: 3, changes: [{ kind: "delete", key: "a" }] }] });
    const server = await scripted(t, (response) => {
      response.writeHead(200).write(body.slice(0, 5));
      setTimeout(() => response.end(body.slice(5)), 1200);
    });
    assert.equal((await new Client(server.address).watch("", { fromRevision: 3, timeout: 1 }).next()).value.key, "a");
  });

  it("throws Compacted with the revision to resume from", async (t) => {
    const server = await scripted(t, json({ type: "urn:troupe:problem:compacted", revision: 40 }, 410));
    const watch = new Client(server.address).watch("", { fromRevision: 1 });
    await assert.rejects(watch.next(), (error) => error instanceof Compacted && error.revision === 40);
  });
});
