import assert from "node:assert/strict";
import { once } from "node:events";
import { after, before, describe, it } from "node:test";
import { Unavailable } from "troupe";
import { Cluster, LIMIT, waitUntil } from "./support/cluster.mjs";

describe("three nodes that fail", LIMIT, () => {
  let cluster, db;
  before(async () => {
    cluster = await Cluster.start(3);
    db = cluster.connect();
  });
  after(() => cluster.stop());

  it("applies each write once, and reports it once to a watch, while the leader is killed", async () => {
    const { leader } = await db.cluster();
    const first = cluster.nodes.find((node) => node.id === leader);
    const client = cluster.connect({}, [first.address, ...cluster.addresses.filter((one) => one !== first.address)]);
    const watch = await client.watch("counter").start();
    const count = async () => {
      for (let round = 0; round < 25; round++) if ((await client.incr("counter")) === 30) await first.kill();
    };
    const read = async () => {
      for (let expected = 1; expected <= 100; expected++) assert.equal((await watch.next()).value.value, expected);
    };
    await Promise.all([read(), count(), count(), count(), count()]);
    assert.equal(await client.get("counter"), 100);
    await first.start();
  });

  it("fails over from a frozen node", async (t) => {
    const client = cluster.connect({ timeout: "5m" });
    const lock = await client.lock("frozen");
    cluster.nodes[0].process.kill("SIGSTOP");
    t.after(() => cluster.nodes[0].process.kill("SIGCONT"));
    const guarded = { compare: [lock.held], success: [{ put: { key: "frozen", value: 1 } }] };
    assert.ok((await client.txn(guarded, { signal: AbortSignal.timeout(60_000) })).succeeded);
    await lock.release();
  });

  it("keeps standbys and watches through a loss of the quorum that outlasts their timeout and TTL", async () => {
    const holder = await db.election("standby", "first", { ttl: "1m" });
    const stand = async () => {
      const term = await cluster.connect({ timeout: "1s" }).election("standby", "next", { ttl: 1500 });
      await term.release();
      return term.token;
    };
    const standbys = [stand(), stand()];
    const outages = [];
    const fromRevision = (await db.revision()) + 1;
    const watch = cluster
      .connect({ timeout: "1s" })
      .watch("after", { fromRevision, onOutage: (error) => outages.push(error) });
    const event = watch.next();
    await waitUntil(async () => (await db.count("election/standby/")) === 3, "both wait");
    const outage = await db.lease("3s");
    const lasted = once(outage.signal, "abort");
    await Promise.all(cluster.nodes.slice(1).map((node) => node.kill()));
    await lasted;
    await assert.rejects(db.lock("no quorum", { timeout: 0 }), Unavailable);
    await waitUntil(() => outages.at(-1) instanceof Unavailable, "the watch reports the outage");
    await Promise.all(cluster.nodes.slice(1).map((node) => node.start()));
    await holder.release();
    assert.equal(new Set(await Promise.all(standbys)).size, 2);
    await db.set("after", 1);
    assert.deepEqual([(await event).value.key, outages.at(-1)], ["after", undefined]);
  });
});
