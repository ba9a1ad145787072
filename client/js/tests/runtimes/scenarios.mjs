// Runs in Node.js, Bun and Deno. Arguments: a scenario and an address. Prints its outcome as JSON.

import { randomUUID } from "node:crypto";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "../../dist/esm/index.js";

const [scenario, address] = process.argv.slice(2);
const outcomeOf = (call) =>
  call.then(
    () => "ok",
    (error) => `${error.name}: ${error.message}`,
  );

const scenarios = {
  write: () => outcomeOf(new Client(address, { timeout: "3s" }).set("k", 1)),

  /** The second request finds an open connection. */
  async writeAfterRead(idempotencyKeys = true) {
    const db = new Client(address, { timeout: "3s", idempotencyKeys });
    await db.request("GET", "/first");
    return outcomeOf(db.set("k", 1));
  },
  keylessWriteAfterRead: () => scenarios.writeAfterRead(false),

  async everything() {
    const db = new Client(address, { timeout: "30s" });
    const isReady = async () => {
      const { featureLevel, members } = await db.cluster();
      return featureLevel === members[0]?.knownFeatureLevel;
    };
    while (!(await isReady())) await sleep(20);
    const prefix = `${randomUUID()}/`;
    const watch = await db.watch(prefix).start();
    await db.set(`${prefix}a`, { name: "kettle", id: 2n ** 60n });
    const seen = (await watch.next()).value.value.id === 2n ** 60n;
    const found = (await db.search("ketle", { prefix })).total;
    const counted = await db.withLock(prefix, () => db.incr(`${prefix}n`, 2));
    const keyless = new Client(address, { timeout: "30s", idempotencyKeys: false });
    await keyless.set(`${prefix}b`, new Uint8Array(2 ** 20));
    const size = (await db.get(`${prefix}b`)).length;
    await keyless.delete(`${prefix}b`);
    const gone = (await db.get(`${prefix}b`)) === undefined;
    await db.close();
    return { seen, found, counted, size, gone };
  },
};

console.log(JSON.stringify(await scenarios[scenario]()));
process.exit(0);
