// A cluster is wiped and created again, with the same lease ids and revisions.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Compacted, OtherCluster } from "troupe";
import { all, Cluster, keysOf, LIMIT, waitUntil } from "./support/cluster.mjs";

const put = (key, lease) => [{ put: { key, value: 1, lease } }];

describe("a cluster that is created again", LIMIT, () => {
  let cluster, db, other, lock, lease, number, place, watches, scan;
  before(async () => {
    cluster = await Cluster.start(1, "[limits]\nrange_items = 10");
    [db, other] = [cluster.connect(), cluster.connect()];
    [lock, lease, number] = [await db.lock("x", { ttl: "10m" }), await db.lease("10m"), await db.grantLease("10m")];
    [place] = await all(db.scan("lock/x/"));
    await db.bulkSet(Array.from({ length: 20 }, (_, at) => [`old/${at}`, at]));
    watches = [await db.watch("new/").start(), db.watch("new/", { fromRevision: (await db.revision()) + 1 })];
    scan = db.scan("old/");
    await scan.next();
    await cluster.wipe();
  });
  after(() => cluster.stop());

  it("leaves the leases and locks of the new cluster alone", async () => {
    for (const id of [place.lease, lease.id, number]) await other.grantLease("10m", { id });
    assert.equal(await other.set(place.key, "new holder", { lease: place.lease }), lock.token, "the same token again");
    const refused = await db.txn({
      compare: [lock.held],
      success: put("written"),
      failure: [{ get: { key: place.key } }],
    });
    assert.deepEqual([refused.succeeded, refused.results[0].value], [false, "new holder"]);
    for (const old of [lease, lease.id, number])
      for (const write of [
        () => db.set("written", 1, { lease: old }),
        () => db.incr("written", 1, { lease: old }),
        () => db.touch(place.key, { lease: old }),
        () => db.bulkSet({ written: 1 }, { lease: old }),
        () => db.txn({ success: [{ txn: { success: put("written", old) } }] }),
      ])
        await assert.rejects(write, OtherCluster);
    const own = await db.grantLease("10m", { id: 1000 });
    assert.deepEqual([await db.renewLeases([number, own]), await db.revokeLease(number)], [[number], 0]);
    await Promise.all([lock.release(), lease.release()]);
    assert.deepEqual([(await other.leases()).length, await keysOf(other.scan())], [4, [place.key]]);
  });

  it("ends watches and scans with Compacted", async () => {
    const newest = await other.set("new/1", 1);
    for (const watch of watches)
      await assert.rejects(watch.next(), (error) => error instanceof Compacted && error.revision === newest);
    await assert.rejects(all(scan), Compacted);
  });

  it("takes the failure branch for an old lock, but not for an old lease", async () => {
    const [newLock, newLease] = [await db.lock("new"), await db.lease()];
    for (const compare of [[newLock.held], []])
      await assert.rejects(
        db.txn({ compare, success: put("t/success", lease), failure: put("t/failure", newLease) }),
        OtherCluster,
      );
    assert.equal(await db.count("t/"), 0);
    for (const compare of [[lock.held], [lock.held, newLock.held]])
      for (const named of [undefined, lease, newLease]) {
        assert.ok(!(await db.txn({ compare, success: put("t/success", named), failure: put("t/failure") })).succeeded);
        assert.deepEqual(
          (await db.getAndDeleteRange("t/")).map((item) => item.key),
          ["t/failure"],
        );
      }
  });

  it("ends the term of the old leader, and elects the standby", async () => {
    const leader = await db.election("y", "first", { ttl: "6s" });
    const standby = db.election("y", "standby", { ttl: "10m" });
    await waitUntil(async () => (await other.count("election/y/")) === 2, "the standby waits");
    await cluster.wipe();
    assert.notEqual((await standby).clusterId, leader.clusterId);
    assert.equal(await db.leader("y"), "standby");
    await waitUntil(() => leader.lost, "the first leader has lost");
  });
});
