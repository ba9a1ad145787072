// usage: node cases.mjs CASE HOST:PORT...
// What users of npm's etcd3 do. tests/process/test_etcd_npm.py runs each case.

import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import etcd3 from "etcd3";

const [name, ...hosts] = process.argv.slice(2);
const connect = (...to) => new etcd3.Etcd3({ hosts: to, grpcOptions: { "grpc.enable_http_proxy": 0 } });
const client = connect(...hosts);

// The caller has the deadline.
async function until(condition) {
  while (!(await condition())) await sleep(10);
}

// Forwards connections to a node, unless it is cut.
async function relay(to) {
  const sockets = new Set();
  let isCut = false;
  const server = net.createServer((near) => {
    if (isCut) return near.destroy();
    const far = net.connect(Number(to.split(":")[1]), "127.0.0.1");
    for (const socket of [near, far]) sockets.add(socket.on("error", () => socket.destroy()));
    near.pipe(far).pipe(near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    address: `127.0.0.1:${server.address().port}`,
    cut() {
      isCut = true;
      for (const socket of sockets) socket.destroy();
    },
    mend: () => (isCut = false),
  };
}

const cases = {
  async keys() {
    const space = client.namespace("keys/");
    await space.put("json").value('{"a": 1}');
    await space.put("bytes").value(Buffer.from([0xff, 0]));
    assert.deepEqual(await space.get("json").json(), { a: 1 });
    assert.deepEqual(await space.get("bytes").buffer(), Buffer.from([0xff, 0]));
    assert.equal(await space.get("json").exists(), true);
    assert.equal(await space.get("none").string(), null);
    assert.equal(await space.getAll().count(), 2);
    assert.deepEqual(await space.getAll().sort("Create", "Ascend").keys(), ["json", "bytes"]);
    assert.equal((await space.put("json").value("new").getPrevious()).value.toString(), '{"a": 1}');
    await space.put("json").touch();
    const swap = () => space.if("json", "Value", "==", "new").then(space.put("json").value("newer")).commit();
    assert.deepEqual([(await swap()).succeeded, (await swap()).succeeded], [true, false]);
    assert.equal((await space.delete().all()).deleted, "2");
    assert.match((await client.maintenance.status()).version, /^3\./);
  },

  async watch() {
    const link = await relay(hosts[0]);
    await client.put("watch/before").value("unseen");
    const watcher = await connect(link.address).watch().prefix("watch/").create();
    const seen = [];
    watcher.on("put", (kv) => seen.push(kv.value.toString()));
    watcher.on("delete", (kv) => seen.push(`no ${kv.key}`));
    await client.put("watch/a").value("1");
    await until(() => seen.length === 1);
    const lost = once(watcher, "disconnected");
    link.cut();
    await lost;
    await client.put("watch/a").value("2");
    await client.delete().key("watch/a");
    link.mend();
    await client.put("watch/a").value("last");
    await until(() => seen.includes("last"));
    assert.deepEqual(seen, ["1", "2", "no watch/a", "last"]);
    await watcher.cancel();
  },

  async leases() {
    const [kept, left] = [client.lease(3), client.lease(3, { autoKeepAlive: false })];
    let lost = false;
    kept.on("lost", () => (lost = true));
    await kept.put("lease/kept").value("x");
    await left.put("lease/left").value("x");
    await until(async () => !(await client.get("lease/left").exists()));
    assert.deepEqual([await client.get("lease/kept").exists(), lost], [true, false]);
    await client.leaseClient.leaseRevoke({ ID: await kept.grant() });
    assert.equal(await client.get("lease/kept").exists(), false);
    await until(() => lost);
  },

  async locks() {
    const held = await client.lock("lock").acquire();
    await assert.rejects(client.lock("lock").acquire(), etcd3.EtcdLockFailedError);
    await held.release();
    assert.equal(await client.lock("lock").do(() => "inside"), "inside");
  },

  async elections() {
    const first = client.election("office").campaign("first");
    await first.wait();
    const observer = await client.election("office").observe();
    const second = connect(hosts[1]).election("office").campaign("second");
    await until(async () => (await client.getAll().prefix("election/office/").count()) === 2);
    assert.equal(observer.leader(), "first");
    await first.proclaim("still first");
    await until(() => observer.leader() === "still first");
    const elected = second.wait();
    await first.resign();
    await elected;
    await until(() => observer.leader() === "second");
  },

  async stm() {
    // At one revision, or the library's default isolation sees a conflict for ever.
    await client.stm().transact((tx) => Promise.all(["stm/from", "stm/to"].map((key) => tx.put(key).value(100))));
    const transfer = (through) =>
      through.stm({ retries: 1000 }).transact(async (tx) => {
        const [from, to] = [await tx.get("stm/from").number(), await tx.get("stm/to").number()];
        assert.equal(from + to, 200);
        await Promise.all([tx.put("stm/from").value(from - 1), tx.put("stm/to").value(to + 1)]);
      });
    await Promise.all(
      hosts.map(async (host) => {
        const own = connect(host);
        for (let i = 0; i < 10; ++i) await transfer(own);
      }),
    );
    assert.deepEqual(await client.getAll().prefix("stm/").numbers(), { "stm/from": 70, "stm/to": 130 });
  },
};

await cases[name]();
console.log("passed");
process.exit(0); // watches and leases would keep the process alive
