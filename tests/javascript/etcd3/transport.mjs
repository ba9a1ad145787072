// What grpc-js expects of a server, beside the answers: node transport.mjs CASE GRPC_ADDRESS HTTP_ADDRESS

import assert from "node:assert/strict";
import { once } from "node:events";
import http from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import grpc from "@grpc/grpc-js";
import loader from "@grpc/proto-loader";

const [name, address, httpAddress] = process.argv.slice(2);
const schema = fileURLToPath(new URL("node_modules/etcd3/proto/rpc.proto", import.meta.url));
const { etcdserverpb } = grpc.loadPackageDefinition(loader.loadSync(schema, { keepCase: true, longs: Number }));

function connect(service, options = {}) {
  const all = { "grpc.enable_http_proxy": 0, "grpc.max_receive_message_length": -1, ...options };
  return new etcdserverpb[service](address, grpc.credentials.createInsecure(), all);
}
const kv = connect("KV");
const put = (key, value) => promisify(kv.Put.bind(kv))({ key: Buffer.from(key), value });
const prefix = (key) => ({ key: Buffer.from(`${key}/`), range_end: Buffer.from(`${key}0`) });
const range = (key) => promisify(kv.Range.bind(kv))(prefix(key));
const megabyte = (n) => Buffer.alloc(1 << 20, 0x80 + n);

async function metric(wanted) {
  const [response] = await once(http.get(`http://${httpAddress}/metrics`), "response");
  const text = Buffer.concat(await response.toArray()).toString();
  return Number(text.match(new RegExp(`^troupe_${wanted} (.*)$`, "m"))[1]);
}

async function until(condition) {
  for (const deadline = Date.now() + 30_000; !(await condition()); await sleep(20)) {
    assert(Date.now() < deadline, `waited for ${condition}`);
  }
}

async function watch(client, key, options = {}) {
  const stream = client.Watch(options).on("error", () => {});
  stream.write({ create_request: prefix(key) });
  await once(stream, "readable");
  assert(stream.read().created);
  return stream;
}

const cases = {
  async many_streams() {
    const client = connect("Watch");
    const streams = await Promise.all(Array.from({ length: 1_000 }, () => watch(client, "many")));
    const events = Promise.all(streams.map((stream) => once(stream, "data")));
    await put("many/1", Buffer.from("v"));
    assert((await events).every(([message]) => message.events.length === 1));
    streams.forEach((stream) => stream.cancel());
    await until(async () => (await metric("grpc_open_calls")) === 0);
  },

  async deadline() {
    const stream = await watch(connect("Watch"), "late", { deadline: Date.now() + 2_000 });
    const [error] = await once(stream.resume(), "error");
    assert.equal(error.code, grpc.status.DEADLINE_EXCEEDED);
    await until(async () => (await metric("grpc_open_calls")) === 0);
  },

  async large_messages() {
    await Promise.all(Array.from({ length: 40 }, (_, n) => put(`large/${100 + n}`, megabyte(n))));
    const { kvs } = await range("large");
    assert.equal(kvs.length, 40);
    kvs.forEach((found, n) => assert(found.value.equals(megabyte(n))));
    await assert.rejects(put("large/x", Buffer.alloc(50 << 20)), { code: grpc.status.RESOURCE_EXHAUSTED });
  },

  async reader_that_stops() {
    const stream = await watch(connect("Watch"), "stop");
    for (let n = 0; n < 80; ++n) await put("stop/key", megabyte(n));
    assert((await metric("http_memory_bytes")) < 10 << 20, "the node keeps little for it");
    let n = 0;
    for await (const { events } of stream) {
      events.forEach((event) => assert(event.kv.value.equals(megabyte(n++))));
      if (n === 80) break;
    }
    assert.equal(n, 80);
  },

  async pings() {
    const client = connect("Watch", { "grpc.keepalive_time_ms": 5, "grpc.keepalive_permit_without_calls": 1 });
    const stream = await watch(client, "ping");
    const connections = await metric("grpc_connections_total");
    await sleep(1_000); // nothing happens, for longer than the node's idle_timeout
    const event = once(stream, "data");
    await put("ping/1", Buffer.from("v"));
    await event;
    assert.equal(await metric("grpc_connections_total"), connections + 1, "only that of the put is new");
  },

  async compression() {
    const client = connect("KV", { "grpc.default_compression_algorithm": 2 });
    await promisify(client.Put.bind(client))({ key: Buffer.from("gzip/1"), value: megabyte(1) });
    assert.deepEqual((await range("gzip")).kvs[0].value, megabyte(1));
  },
};

await cases[name]();
console.log("passed");
process.exit(0);
