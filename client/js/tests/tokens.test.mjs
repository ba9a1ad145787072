// A function as the token of a client, and signed tokens at a real node.

import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { after, before, describe, it } from "node:test";
import { Client, Conflict, Forbidden, InvalidRequest, NotFound, OutcomeUnknown, Unauthenticated } from "troupe";
import { createSearchClient } from "troupe/instantsearch";
import { all, Cluster, keysOf, LIMIT, waitUntil } from "./support/cluster.mjs";
import { drop, json, problem, scripted } from "./support/server.mjs";

const part = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
const DONE = json({ revision: 1 });
const REFUSED = problem(401, "unauthenticated");
const sent = (server) => server.requests.map(({ headers }) => headers.authorization?.replace("Bearer ", ""));

/** Makes a function that returns or throws these in turn, and then returns t1, t2 and so on. */
function supplying(...outcomes) {
  let number = 0;
  return () => {
    const outcome = outcomes.length > 0 ? outcomes.shift() : `t${++number}`;
    if (outcome instanceof Error) throw outcome;
    return outcome;
  };
}

describe("a token function", LIMIT, () => {
  it("is called again shortly before the end of a JWT, and not for other tokens", async (t) => {
    let seconds;
    t.mock.method(Date, "now", () => seconds * 1000);
    const jwt = (claims) => `e30.${part(claims)}.c2ln`;
    const lives = [900, 90, 30, 4, -500].map((life) => jwt({ sub: "é???>>>", exp: 1000 + life }));
    const others = ["stored", "a.b.c", jwt({ exp: "soon" }), jwt(null), jwt({})];
    for (const [at, first] of [...lives, ...others].entries()) {
      const kept = [840, 30, 10, 2, 10][at] ?? 1e9;
      const server = await scripted(t, DONE);
      const db = new Client(server.address, { token: supplying(first) });
      for (seconds of [1000, 1000 + kept - 0.1, 1000 + kept]) await db.revision();
      assert.deepEqual(sent(server), [first, first, others.includes(first) ? first : "t1"]);
    }
  });

  it("is called once more after a 401, and a write keeps its idempotency key", async (t) => {
    const server = await scripted(t, REFUSED, DONE, REFUSED);
    const db = new Client(server.address, { token: supplying() });
    await db.set("k", 1);
    await assert.rejects(db.revision(), Unauthenticated);
    assert.deepEqual([...sent(server), db.token], ["t1", "t2", "t2", "t3", "t3"]);
    assert.equal(server.requests[0].headers["idempotency-key"], server.requests[1].headers["idempotency-key"]);
  });

  it("does not hide that a write may have been applied", async (t) => {
    const server = await scripted(t, drop, REFUSED);
    await assert.rejects(new Client(server.address, { token: supplying("t0", new Error()) }).set("k", 1), OutcomeUnknown);
  });

  it("has one call for concurrent requests, also after a 401 and although the first is aborted", async (t) => {
    const waiting = [];
    const refuseAll = (response) => waiting.push(response) === 3 && waiting.forEach((one) => REFUSED(one));
    const server = await scripted(t, refuseAll, refuseAll, refuseAll, DONE);
    const token = t.mock.fn(async () => "same");
    const db = new Client(server.address, { token });
    const first = new AbortController();
    const aborted = assert.rejects(db.revision({ signal: first.signal }), { name: "AbortError" });
    const others = [1, 2, 3].map(() => db.revision());
    first.abort();
    await Promise.all([aborted, ...others]);
    assert.deepEqual([token.mock.callCount(), server.requests.length], [2, 6]);
  });

  it("gives its failure to the callers, whose requests are not sent", async (t) => {
    const empty = [undefined, null, "", " \n", { token: "t" }].map((outcome) => [outcome, Unauthenticated]);
    for (const [outcome, error] of [[new RangeError(), RangeError], ["t\r\nhost: other", InvalidRequest], ...empty]) {
      const server = await scripted(t, DONE);
      const db = new Client(server.address, { token: supplying(outcome) });
      await Promise.all([db.revision(), db.watch("k").next()].map((call) => assert.rejects(call, error)));
      await db.revision();
      assert.deepEqual(sent(server), ["t1"]);
    }
  });

  it("is called again after a call that hangs has timed out", async (t) => {
    const server = await scripted(t, DONE);
    const db = new Client(server.address, { token: supplying(new Promise(() => undefined)), timeout: "1s" });
    await assert.rejects(db.revision(), { name: "Unavailable", message: /token function/ });
    await db.revision();
    assert.deepEqual(sent(server), ["t1"]);
  });

  it("is called anew when it is assigned, and a login replaces it", async (t) => {
    const server = await scripted(t, DONE, DONE, REFUSED, json({ token: "own" }), DONE);
    const token = supplying();
    const db = new Client(server.address, { token });
    await db.revision();
    db.token = token;
    await db.revision();
    await assert.rejects(db.login("ada", "wrong"), Unauthenticated);
    await db.login("ada", "right");
    await db.revision();
    assert.deepEqual(sent(server), ["t1", "t2", undefined, undefined, "own"]);
  });
});

describe("a signed token with a filter", LIMIT, () => {
  const newKey = () => generateKeyPairSync("ed25519", { publicKeyEncoding: { type: "spki", format: "pem" } });
  const key = newKey();
  let cluster, admin;
  let signed = 0;

  function tokenOf({ kid = "k1", seconds = 900 } = {}) {
    const exp = Math.ceil(Date.now() / 1000) + seconds;
    const claims = { iss: "app", sub: "acme", exp, read: ["t/"], filter: "own=true", jti: `${signed++}` };
    const message = `${part({ alg: "EdDSA", kid })}.${part(claims)}`;
    return `${message}.${sign(null, Buffer.from(message), key.privateKey).toString("base64url")}`;
  }
  function fill() {
    const value = (at) => ({ name: "lamp", own: at % 2 === 0, brand: at % 2 === 0 ? "Moss" : "Fern" });
    return admin.bulkSet(Array.from({ length: 10 }, (_, at) => [`t/${at}`, value(at)]));
  }

  before(async () => {
    cluster = await Cluster.start(1, "[limits]\nrange_items = 2\n");
    admin = cluster.connect();
    await admin.access.putRole("app", { read: ["t/"] });
    await admin.access.putUser("app", { roles: ["app"] });
    await admin.access.putUser("ada", { roles: ["admin"], password: "correct horse battery" });
    await admin.login("ada", "correct horse battery");
    await admin.access.putSigningKey("app", "k1", key.publicKey);
  });
  after(() => cluster.stop());

  it("works from the addition of its key until the removal, and whoami describes it", async () => {
    const id = "2024?#%";
    await admin.access.putSigningKey("app", id, key.publicKey);
    const listed = (await admin.access.signingKeys()).find((one) => one.id === id);
    assert.deepEqual(listed, { user: "app", id, algorithm: "EdDSA", publicKey: key.publicKey });
    await assert.rejects(admin.access.putSigningKey("app", id, newKey().publicKey), Conflict);
    const db = cluster.connect({ token: () => tokenOf({ kid: id }) });
    const { user, roles, signedToken } = await db.whoami();
    const { expires, ...claims } = signedToken;
    assert.deepEqual([user, roles[0].read, claims], ["app", ["t/"], { subject: "acme", keyId: id, filter: "own=true" }]);
    assert.ok(expires > new Date());
    await admin.access.removeSigningKey("app", id);
    await assert.rejects(db.whoami(), Unauthenticated);
    await assert.rejects(admin.access.removeSigningKey("app", id), NotFound);
  });

  it("gets a true copy from a scan and a watch, although the pages show different revisions", async () => {
    await fill();
    const db = cluster.connect({ token: tokenOf });
    const revision = await db.revision();
    await assert.rejects(all(db.scan("t/", { revision })), Forbidden);
    const copy = new Set();
    for await (const { key } of db.scan("t/")) {
      if (copy.add(key).size > 1) continue;
      await admin.bulkSet({ "t/0": { own: false }, "t/1": { own: true }, "t/8": { own: false }, "t/9": { own: true } });
    }
    assert.deepEqual([...copy], ["t/0", "t/2", "t/4", "t/6", "t/9"]);
    for await (const { kind, key } of db.watch("t/", { fromRevision: revision + 1, timeout: 0 }))
      copy[kind === "put" ? "add" : "delete"](key);
    assert.deepEqual([...copy].sort(), ["t/1", "t/2", "t/4", "t/6", "t/9"]);
    assert.deepEqual(await keysOf(db.scan("t/", { reverse: true, limit: 3 })), ["t/9", "t/6", "t/4"]);
  });

  it("continues the pages of a search with the next token", async () => {
    await fill();
    const db = cluster.connect({ token: tokenOf });
    const keys = [];
    for await (const { hits } of db.searchPages("lamp", { limit: 2 })) {
      keys.push(...hits.map((hit) => hit.key));
      db.token = tokenOf;
    }
    assert.deepEqual(keys.sort(), ["t/0", "t/2", "t/4", "t/6", "t/8"]);
  });

  it("continues a watch after it has expired", async (t) => {
    const token = t.mock.fn(supplying(tokenOf({ seconds: 2 }), tokenOf()));
    const watch = await cluster.connect({ token }).watch("t/").start();
    t.after(() => watch.close());
    const event = watch.next();
    await waitUntil(() => token.mock.callCount() === 2, "the token is renewed");
    await admin.bulkSet({ "t/1": { own: false }, "t/3": { own: true } });
    assert.equal((await event).value.key, "t/3");
  });

  it("confines the facets that the adapter for InstantSearch finds by itself", async () => {
    await fill();
    await admin.set("t/1", { own: false, secret: 1 });
    const db = cluster.connect({ token: admin.token });
    const searchClient = createSearchClient(db);
    const facets = async () =>
      (await searchClient.search([{ indexName: "t", params: { query: "lamp", facets: ["*"] } }])).results[0].facets;
    await admin.set("t/11", { own: false, secret: 1 });
    assert.ok("secret" in (await facets()));
    db.token = tokenOf;
    assert.deepEqual(await facets(), { name: { lamp: 5 }, own: { true: 5 }, brand: { Moss: 5 } });
  });
});
