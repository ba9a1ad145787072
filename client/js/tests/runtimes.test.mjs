// Refused connections, lost answers and TLS. tests/long/runtimes/run adds Bun and Deno, by TROUPE_JS_RUNTIMES.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { promisify } from "node:util";
import { CHECKOUT, Cluster, freePort, LIMIT } from "./support/cluster.mjs";
import { drop, json, scripted } from "./support/server.mjs";

const others = process.env.TROUPE_JS_RUNTIMES;
const RUNTIMES = {
  node: [process.execPath],
  ...(others && {
    bun: [join(others, "bun")],
    deno: [join(others, "deno"), "run", "--no-config", "--allow-net=127.0.0.1,localhost"],
  }),
};
const OFFLINE = { no_proxy: "*", DO_NOT_TRACK: "1", DENO_NO_UPDATE_CHECK: "1" };
const execute = promisify(execFile);

describe("runtimes", LIMIT, () => {
  let cluster, secure, certificates;
  before(async () => {
    cluster = await Cluster.start();
    certificates = mkdtempSync(join(tmpdir(), "troupe-js-"));
    await execute(join(CHECKOUT, "deploy/make-certificates"), ["--out", certificates, "n1"]);
    const [certificate, key] = ["n1.pem", "n1-key.pem"].map((file) => JSON.stringify(join(certificates, file)));
    secure = await Cluster.start(1, `[http.tls]\ncertificate = ${certificate}\nkey = ${key}`, { waits: false });
  });
  after(async () => {
    await Promise.all([cluster.stop(), secure.stop()]);
    rmSync(certificates, { recursive: true });
  });

  for (const [name, [program, ...flags]] of Object.entries(RUNTIMES)) {
    async function play(scenario, address, environment = {}) {
      const words = [...flags, join(CHECKOUT, "client/js/tests/runtimes/scenarios.mjs"), scenario, address];
      return JSON.parse((await execute(program, words, { env: { ...process.env, ...OFFLINE, ...environment } })).stdout);
    }
    const worked = { seen: true, found: 1, counted: 2, size: 2 ** 20, gone: true };

    it(`${name} writes, watches, searches and locks`, async () => {
      assert.deepEqual(await play("everything", cluster.addresses[0]), worked);
    });

    it(`${name} reports a write to a closed port as Unavailable`, async () => {
      const outcome = await play("write", `127.0.0.1:${await freePort()}`);
      assert.match(outcome, /^Unavailable/);
      assert.doesNotMatch(outcome, /cors_origins/);
    });

    it(`${name} reports OutcomeUnknown if a node dies during a write`, async (t) => {
      for (const [scenario, ...earlier] of [["write"], ["writeAfterRead", json({})]]) {
        const node = await scripted(t, ...earlier, () => node.stop());
        assert.match(await play(scenario, node.address), /^OutcomeUnknown/, scenario);
      }
    });

    it(`${name} sends a write without an idempotency key once`, async (t) => {
      const node = await scripted(t, json({}), drop);
      assert.match(await play("keylessWriteAfterRead", node.address), /^OutcomeUnknown/);
      assert.equal(node.requests.length, 2);
    });

    it(`${name} uses TLS, and names a certificate that it does not trust`, async () => {
      const address = `https://localhost:${secure.nodes[0].port}`;
      const ca = join(certificates, "ca.pem");
      assert.deepEqual(await play("everything", address, { NODE_EXTRA_CA_CERTS: ca, DENO_CERT: ca }), worked);
      assert.match(await play("write", address), /^Unavailable.*certificate/);
    });
  }
});
