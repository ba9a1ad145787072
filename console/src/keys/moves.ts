// Copies, renames and deletes a key, or all keys with a prefix.

import { type Bytes, fromWire, shown, toWire } from "../lib/bytes";
import { valueIn } from "../lib/value";
import * as actions from "../node/actions";
import type { Item, Page } from "../node/documents";
import { pagesOf } from "../node/pages";
import { ask, Failure, failureOf } from "../node/send";
import { changeUnchanged, inSteps, KEYS_AT_ONCE } from "./unchanged";

export interface Move {
  from: Bytes;
  to: Bytes;
  isPrefix: boolean;
  /** Deletes the original. */
  renames: boolean;
}

/** The keys that a confirmation has shown. Those that are written later are left alone. */
export interface Counted {
  count: number;
  revision: number;
}

function transactionFor(items: Item[], { from, to, renames }: Move): string {
  const compare: object[] = [];
  const success: string[] = [];
  for (const item of items) {
    const key = toWire(to + fromWire(item.key).slice(from.length));
    compare.push({ key, target: "version", op: "==", value: 0 });
    compare.push({ key: item.key, target: "mod_revision", op: "==", value: item.mod_revision });
    const put = JSON.stringify({
      key,
      value: { base64: btoa(valueIn(item).bytes) },
      media_type: item.media_type,
      ttl: item.lease || item.ttl_ms === undefined ? undefined : `${Math.max(1, item.ttl_ms)}ms`,
      ...(item.vector_source === "client" && { vector: item.vector, further_vectors: item.further_vectors }),
    });
    // The id of a lease may have more digits than a number keeps.
    success.push(`{"put":${item.lease ? `{"lease":${item.lease},${put.slice(1)}` : put}}`);
    if (renames) success.push(JSON.stringify({ delete: { key: item.key } }));
  }
  return `{"compare":${JSON.stringify(compare)},"success":[${success.join()}]}`;
}

export const countKeys = (prefix: Bytes, signal?: AbortSignal): Promise<Counted> =>
  ask<Counted>(actions.countKeys(prefix), { signal });

/** Overwrites nothing. Each key keeps its bytes, type, TTL, lease and a client's vectors. Returns their number. */
export async function move(
  wanted: Move,
  { revision }: Counted,
  onProgress: (done: number) => void,
  signal: AbortSignal,
): Promise<number> {
  const { from, to, isPrefix } = wanted;
  if (isPrefix && (to.startsWith(from) || from.startsWith(to)))
    throw new Failure("refused", "Neither prefix may begin with the other.");
  if (isPrefix && (await countKeys(to)).count > 0)
    throw new Failure("refused", `There are keys with the prefix ${shown(to)} already.`);
  const options = { vectors: true, limit: KEYS_AT_ONCE, end: isPrefix ? undefined : `${from}\0` };
  const work = async (add: (keys: number) => void) => {
    // Each page is read at the newest revision, since a long move would outlast the history.
    for (let start: Bytes | undefined, more = true; more;) {
      const page = (await pagesOf(from, { ...options, start }, signal).next()).value as Item[];
      const last = page.at(-1);
      if (!last && start === undefined) throw new Failure("refused", `${shown(from)} no longer exists.`);
      if (!last) return;
      const items = page.filter((one) => one.create_revision <= revision);
      const { succeeded } = await ask<{ succeeded: boolean }>(actions.transact(transactionFor(items, wanted)));
      if (!succeeded)
        throw new Failure("refused", "A key with the new name exists, or someone has just changed the old one.");
      add(items.length);
      [start, more] = [`${fromWire(last.key)}\0`, isPrefix];
    }
  };
  return inSteps(wanted.renames ? "renamed" : "copied", work, onProgress);
}

/** At one revision, unless there are more keys than a deletion may have, or some were written since the count. */
export function deletePrefix(
  prefix: Bytes,
  { revision }: Counted,
  onProgress: (done: number) => void,
  signal: AbortSignal,
): Promise<number> {
  const range = { prefix: toWire(prefix) };
  const compare = [{ ...range, target: "mod_revision", op: "<", value: revision + 1 }];
  const atOnce = actions.transact(JSON.stringify({ compare, success: [{ delete_range: range }] }));
  const work = async (add: (keys: number) => void) => {
    try {
      const done = await ask<{ succeeded: boolean; results: { delete_range: { deleted: number } }[] }>(atOnce);
      if (done.succeeded) return add(done.results[0]?.delete_range.deleted ?? 0);
    } catch (error) {
      if (failureOf(error).problem !== "too-large") throw error;
    }
    for (let start: Bytes | undefined; ; ) {
      const page = actions.readPage(prefix, { keys_only: true, limit: KEYS_AT_ONCE, start });
      const { items } = await ask<Page>(page, { signal });
      const last = items.at(-1);
      if (!last) return;
      add(await changeUnchanged(items.filter((one) => one.mod_revision <= revision)));
      start = `${fromWire(last.key)}\0`;
    }
  };
  return inSteps("deleted", work, onProgress);
}
