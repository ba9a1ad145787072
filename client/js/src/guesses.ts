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

/** Throws if `name` is the word of another client for one of the `allowed` options. */
export function refuseGuessedOption(name: string, allowed: readonly string[]): void {
  for (const [guessed, option, example] of OPTIONS)
    if (guessed.includes(name) && allowed.includes(option))
      throw new InvalidRequest(`there is no option "${name}" here; use { ${option}: ${example} }`);
}

/** Throws if one of the `given` arguments is a function, because the method would never call it. */
export function refuseCallback(method: keyof typeof INSTEAD_OF_CALLBACK, ...given: unknown[]): void {
  if (given.some((argument) => typeof argument === "function"))
    throw new InvalidRequest(`${method} takes no callback here; use ${INSTEAD_OF_CALLBACK[method]}`);
}
