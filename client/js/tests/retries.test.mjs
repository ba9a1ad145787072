import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Client, InvalidRequest, MemoryFull, OutcomeUnknown, ServerError, Unavailable } from "troupe";
import { freePort, LIMIT, waitUntil } from "./support/cluster.mjs";
import { drop, hang, json, problem, scripted } from "./support/server.mjs";

const written = json({ revision: 7 });
const idempotencyKeys = (...servers) =>
  servers.flatMap((one) => one.requests.map(({ headers }) => headers["idempotency-key"]));

describe("retries", LIMIT, () => {
  it("gives each write its own idempotency key, and keeps it on other nodes", async (t) => {
    const servers = [
      await scripted(t, drop),
      await scripted(t, problem(504, "outcome-unknown")),
      await scripted(t, written),
    ];
    const db = new Client([`127.0.0.1:${await freePort()}`, ...servers.map((one) => one.address)]);
    assert.deepEqual([await db.set("a", 1), await db.set("a", 1)], [7, 7]);
    const [first, ...others] = idempotencyKeys(...servers);
    assert.match(first, /^[0-9a-f]{32}$/);
    assert.deepEqual(
      others.map((key) => key === first),
      [true, true, false],
      "and stays with the node that answered",
    );
  });

  it("follows the cursor of a change by filter, and never sends a part twice", async (t) => {
    const part = json({ matched: 3, changed: 3, conflicts: 0, skipped: 0, revision: 1, cursor: "c" });
    const { address, requests } = await scripted(t, part, part, drop);
    const change = new Client(address).deleteWhere({ prefix: "p/", filter: "a=1" });
    await assert.rejects(change, { name: "OutcomeUnknown", done: 6 });
    assert.deepEqual(
      requests.map(({ body }) => JSON.parse(body).cursor),
      [undefined, "c", "c"],
    );
  });

  for (const [name, steps, expected] of [
    ["a refusal until the end", [problem(503, "no-leader", 1)], Unavailable],
    ["full memory", [problem(507, "memory-full")], MemoryFull],
    ["lost answers until the end", [drop], OutcomeUnknown],
    ["silence", [hang], OutcomeUnknown],
    ["half an answer", [(response) => response.writeHead(200).write("{")], OutcomeUnknown],
    ["a lost answer, then refusals", [drop, problem(503, "no-leader")], OutcomeUnknown],
    ["a lost answer, then full memory", [drop, problem(507, "memory-full")], OutcomeUnknown],
    ["a lost answer, then a node that lags", [drop, problem(409, "not-possible")], OutcomeUnknown],
    ["a lost answer, then an expired token", [drop, problem(401, "unauthenticated")], OutcomeUnknown],
    ["the 503 of a proxy", [json({}, 503)], OutcomeUnknown],
    ["a redirection", [json({}, 308, { location: "/elsewhere" })], InvalidRequest],
    ["a web page", [(response) => response.end("<html>")], ServerError],
  ])
    it(`reports ${name} as ${expected.name}`, async (t) => {
      const timeout = [Unavailable, OutcomeUnknown].includes(expected) ? 700 : "30s";
      const db = new Client((await scripted(t, ...steps)).address, { timeout });
      await assert.rejects(db.set("a", 1), expected);
    });

  it("knows that a write to a closed port was not applied", async (t) => {
    const full = await scripted(t, problem(507, "memory-full"));
    await assert.rejects(new Client([`localhost:${await freePort()}`, full.address]).set("a", 1), MemoryFull);
  });

  it("reports the refusal of one node rather than the silence of the others", async (t) => {
    const nodes = [await scripted(t, problem(503, "no-leader")), await scripted(t, drop), await scripted(t, hang)];
    const db = new Client(
      nodes.map((one) => one.address),
      { timeout: 1200 },
    );
    await assert.rejects(db.get("a"), { name: "Unavailable", problem: "no-leader" });
  });

  it("reports a lost read as Unavailable, and a 404 for a wrong path as NotFound", async (t) => {
    await assert.rejects(new Client((await scripted(t, drop)).address, { timeout: 200 }).get("a"), Unavailable);
    await assert.rejects(new Client((await scripted(t, json({}, 404))).address).get("a"), { name: "NotFound" });
  });

  it("sends a write without an idempotency key once", async (t) => {
    const server = await scripted(t, problem(503, "no-leader"), drop, written);
    await assert.rejects(new Client(server.address, { idempotencyKeys: false }).set("a", 1), OutcomeUnknown);
    assert.deepEqual(idempotencyKeys(server), [undefined, undefined]);
  });

  it("drops the idempotency key on idempotency-full, unless the write may have been applied", async (t) => {
    const full = problem(503, "idempotency-full");
    const [fresh, doubtful] = [await scripted(t, full, written), await scripted(t, drop, full, written)];
    for (const server of [fresh, doubtful]) await new Client(server.address).set("a", 1);
    assert.deepEqual(idempotencyKeys(fresh).map(Boolean), [true, false]);
    assert.deepEqual(idempotencyKeys(doubtful), Array(3).fill(idempotencyKeys(doubtful)[0]));
  });

  it("never writes without an idempotency key in a browser", async (t) => {
    globalThis.location = { href: "http://localhost/" };
    t.after(() => delete globalThis.location);
    const server = await scripted(t, problem(503, "idempotency-full"), written);
    await new Client(server.address).set("a", 1);
    assert.deepEqual(idempotencyKeys(server).map(Boolean), [true, true]);
    assert.throws(() => new Client(server.address, { idempotencyKeys: false }), InvalidRequest);
  });

  it("fails over from a frozen node long before the timeout", async (t) => {
    const frozen = Object.assign(await scripted(t, hang), { frozen: true });
    const db = new Client([frozen.address, (await scripted(t, written)).address], { timeout: "5m" });
    assert.equal(await db.set("a", 1, { signal: AbortSignal.timeout(30_000) }), 7);
  });

  it("does not take a slow node for a dead one", async (t) => {
    const slow = await scripted(t, (response) => setTimeout(written, 1000, response));
    assert.equal(await new Client([slow.address, (await scripted(t, json({ revision: 8 }))).address]).set("a", 1), 7);
  });

  it("rejects with the reason of the abort signal, unless a write may have been applied", async (t) => {
    const server = await scripted(t, hang);
    const db = new Client(server.address, { timeout: "5m" });
    const reason = new Error("enough");
    await assert.rejects(db.set("a", 1, { signal: AbortSignal.abort(reason) }), reason);
    assert.equal(server.requests.length, 0);
    const stop = new AbortController();
    const { signal } = stop;
    const calls = Promise.allSettled([
      db.get("a", { signal }),
      db.lock("a", { signal }),
      db.watch("a", { fromRevision: 1, signal }).next(),
      db.set("a", 1, { signal }),
    ]);
    await waitUntil(() => server.requests.length === 4, "all have arrived");
    stop.abort(reason);
    const errors = (await calls).map((call) => call.reason);
    assert.ok(errors[3] instanceof OutcomeUnknown);
    assert.deepEqual([...errors.slice(0, 3), errors[3].cause], Array(4).fill(reason));
  });

  it("turns node addresses into URLs, and refuses invalid addresses and options", async () => {
    for (const [address, url] of [
      ["db", "http://db:8000"],
      [" db:80 ", "http://db"],
      ["db:9/troupe/", "http://db:9/troupe"],
      ["::1", "http://[::1]:8000"],
      ["[::1]", "http://[::1]:8000"],
      ["[::1]:9", "http://[::1]:9"],
      ["https://db.example/troupe", "https://db.example/troupe"],
    ]) {
      const asked = [];
      const fetch = async (target, { headers }) => (asked.push(target, headers["x-tenant"]), new Response("{}"));
      await new Client(address, { fetch, headers: { "X-Tenant": "a" } }).cluster();
      assert.deepEqual(asked, [`${url}/v1/cluster`, "a"]);
    }
    for (const address of ["", [], "ftp://db", "db:port", "db?x", "https://ada:secret@db", { nodes: [] }])
      assert.throws(() => new Client(address), InvalidRequest);
    for (const options of [{ timeout: "6m" }, { token: "a\nb" }, { headers: { "If-Match": "*" } }, { tokn: "a" }])
      assert.throws(() => new Client("db", options), InvalidRequest);
  });
});
