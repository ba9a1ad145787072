// node cases.mjs CASE URL [PROGRAM]: the official client over HTTP, or through `PROGRAM mcp`. Uses TROUPE_TOKEN.

import assert from "node:assert/strict";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";

const [name, url, program] = process.argv.slice(2);
const token = process.env.TROUPE_TOKEN;
const transport = program
  ? new StdioClientTransport({ command: program, args: ["mcp", url], env: process.env })
  : new StreamableHTTPClientTransport(new URL(url), { requestInit: { headers: token ? { Authorization: `Bearer ${token}` } : {} } });
const client = new Client({ name: "test", version: "1" });
const READING = ["search", "get", "list", "collections"];

// From then on the client checks results against the output schemas.
async function connect() {
  await client.connect(transport);
  await client.ping();
  return (await client.listTools()).tools.map((tool) => tool.name);
}

async function call(tool, given = {}) {
  const result = await client.callTool({ name: tool, arguments: given });
  assert.ok(!result.isError, result.content[0].text);
  assert.deepEqual(JSON.parse(result.content[0].text), result.structuredContent);
  return result.structuredContent;
}

async function refused(tool, given, pattern) {
  const result = await client.callTool({ name: tool, arguments: given });
  assert.equal(result.isError, true);
  assert.match(result.content[0].text, pattern);
}

const keys = (rows) => rows.map((row) => row.key);

const cases = {
  async writer() {
    assert.deepEqual(await connect(), [...READING, "put", "patch", "delete"]);
    const tea = { key: "notes/tea", value: { text: "Ada drinks green tea every morning", stars: 4 } };
    const { revision } = await call("put", { ...tea, ttl: "1h", if_revision: 0 });
    await refused("put", { ...tea, if_revision: 0 }, /exists/);
    await call("put", { key: "notes/car/ü 1", value: "The car needs new brakes" });
    const found = await call("search", { query: "favourite hot beverage" });
    assert.deepEqual([found.mode, found.hits[0].key, found.hits[0].value], ["hybrid", tea.key, tea.value]);

    const { other_keys } = await call("collections");
    assert.deepEqual(other_keys.filter_fields, { stars: ["number"], text: ["string"] });
    assert.deepEqual(keys((await call("search", { filter: "stars>3" })).hits), [tea.key]);
    await refused("search", { filter: "stars>many" }, /A filter looks like/);
    assert.match((await call("search", { query: "tea", filter: "star>3" })).warnings[0], /did you mean "stars"/);

    await call("patch", { key: tea.key, patch: { stars: 5 }, if_revision: revision });
    await refused("delete", { key: tea.key, if_revision: revision }, /get it again/);
    await call("patch", { key: tea.key, patch: [{ op: "incr", path: "/stars", value: 1 }] });
    await refused("patch", { key: tea.key, patch: [{ op: "test", path: "/stars", value: 5 }] }, /test/);
    const read = await call("get", { key: tea.key });
    assert.ok(read.value.stars === 6 && read.ttl_ms > 0 && read.revision > revision);

    const first = await call("list", { prefix: "notes/", limit: 1 });
    const second = await call("list", { prefix: "notes/", limit: 1, cursor: first.cursor });
    assert.deepEqual(keys([...first.items, ...second.items]), ["notes/car/ü 1", tea.key]);
    assert.deepEqual((await call("list", { prefix: "notes/", delimiter: "/" })).directories, [{ prefix: "notes/car/", count: 1 }]);

    for (const key of [tea.key, "notes/car/ü 1"]) assert.equal((await call("delete", { key })).deleted, true);
    await refused("get", { key: tea.key }, /does not exist/);
  },

  // May read open/, and not secret/.
  async reader() {
    assert.deepEqual(await connect(), READING);
    assert.deepEqual(keys((await call("search", { query: "report" })).hits), ["open/1"]);
    assert.deepEqual((await call("collections")).other_keys.filter_fields, { title: ["string"] });
    await refused("get", { key: "secret/1" }, /may not/);
    await refused("list", { prefix: "secret/" }, /may not/);
    await refused("put", { key: "open/2", value: "x" }, /may not/);
  },

  async stranger() {
    await assert.rejects(connect(), /token/);
  },
};

await cases[name]();
await client.close();
console.log("passed");
