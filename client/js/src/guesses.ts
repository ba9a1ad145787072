// Errors that lead from the habits of Redis, etcd and Meilisearch to troupe's way.

import { InvalidRequest } from "./errors.js";

/** Each row has the options of other clients, the option of troupe for them, and an example of its value. */
const OPTIONS: readonly (readonly [string[], string, string])[] = [
  [["EX", "PX", "ex", "px", "expiration"], "ttl", '"60s"'],
  [["KEEPTTL"], "ttl", '"keep"'],
  [["NX", "nx"], "ifAbsent", "true"],
  [["startRevision"], "fromRevision", "revision"],
  [["apiKey"], "token", "secret"],
  [["hitsPerPage"], "limit", "20"],
  [["attributesToRetrieve"], "select", '["title"]'],
  [["index", "indexUid"], "collection", '"name"'],
];

const INSTEAD_OF_CALLBACK = {
  lock: "await db.withLock(name, async (lock) => { ... }, options)",
  election: "const term = await db.election(name, value); try { ... } finally { await term.release(); }",
  lease: "const lease = await db.lease(ttl); try { ... } finally { await lease.release(); }",
  watch: "for await (const event of db.watch(prefix)) { ... }",
};

/** Maps the methods of other clients to the call that does their work. */
const METHODS = {
  put: "await db.set(key, value)",
  "setex setEx": 'await db.set(key, value, { ttl: "60s" })',
  "setnx setNX": "await db.set(key, value, { ifAbsent: true })",
  "del remove": "await db.delete(key)",
  "exists has": "(await db.getItem(key)) !== undefined",
  "keys list getAll getPrefix": "for await (const { key, value } of db.scan(prefix)) { ... }",
  "mget mGet": "await Promise.all(keys.map((key) => db.get(key)))",
  "mset mSet addDocuments": "await db.bulkSet({ [key]: value })",
  "hset hSet update": "await db.patch(key, { [field]: value })",
  "incrby incrBy decr": "await db.incr(key, amount)",
  expire: 'await db.touch(key, { ttl: "60s" })',
  ttl: "(await db.getItem(key))?.ttl",
  "multi transaction": "await db.txn({ success: [{ put: { key, value } }] })",
  subscribe: INSTEAD_OF_CALLBACK.watch,
  index: "await db.search(text, { prefix: name + '/' }), and write with await db.set(name + '/' + id, document)",
  createIndex: "await db.collections.put(name)",
};

/** Makes each guessed method throw a TypeError with a hint. The types lack them, and a program may replace them. */
export function refuseGuessedMethods(prototype: object): void {
  for (const [names, way] of Object.entries(METHODS))
    for (const name of names.split(" ")) {
      const value = (): never => {
        throw new TypeError(`there is no method ${name}; use ${way}`);
      };
      Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
    }
}

/** Throws if any of the `names` is the word of another client for one of the `allowed` options. */
export function refuseGuessedOptions(names: readonly string[], allowed: readonly string[]): void {
  const hints = names.flatMap((name) =>
    OPTIONS.filter(([guessed, option]) => guessed.includes(name) && allowed.includes(option)).map(
      ([, option, example]) => `there is no option "${name}" here; use { ${option}: ${example} }`,
    ),
  );
  if (hints.length > 0) throw new InvalidRequest(hints.join("; "));
}

/** Throws if one of the `given` arguments is a function, because the method would never call it. */
export function refuseCallback(method: keyof typeof INSTEAD_OF_CALLBACK, ...given: unknown[]): void {
  if (given.some((argument) => typeof argument === "function"))
    throw new InvalidRequest(`${method} takes no callback here; use ${INSTEAD_OF_CALLBACK[method]}`);
}
