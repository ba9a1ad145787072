import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Client, Compacted, Unavailable } from "troupe";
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
