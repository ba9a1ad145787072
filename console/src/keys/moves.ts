// Copies, renames and deletes a key, or all keys with a prefix.

import { type Bytes, fromWire, shown, toWire } from "../lib/bytes";
import { counted } from "../lib/format";
import { valueIn } from "../lib/value";
import * as actions from "../node/actions";
import type { Item, Page } from "../node/documents";
import { pagesOf } from "../node/pages";
import { ask, Failure, failureOf } from "../node/send";

export interface Move {
  from: Bytes;
  to: Bytes;
  isPrefix: boolean;
  /** Deletes the original. */
  renames: boolean;
}

/** Of one transaction. */
const KEYS_AT_ONCE = 500;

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

export const countKeys = async (prefix: Bytes, signal?: AbortSignal): Promise<number> =>
  (await ask<{ count: number }>(actions.countKeys(prefix), { signal })).count;

/** Runs `work`, whose failure then says how far it had come. */
async function inSteps(
  verb: string,
  work: (add: (keys: number) => void) => Promise<void>,
  onProgress: (done: number) => void,
) {
  let done = 0;
  try {
    await work((keys) => onProgress((done += keys)));
  } catch (error) {
    const failure = failureOf(error);
    throw done === 0
      ? failure
      : new Failure("incomplete", `${counted(done, "key was", "keys were")} ${verb}. ${failure.message}`);
  }
  return done;
}

/** Overwrites nothing. Each key keeps its bytes, type, TTL, lease and a client's vectors. Returns their number. */
export async function move(wanted: Move, onProgress: (done: number) => void, signal: AbortSignal): Promise<number> {
  const { from, to, isPrefix } = wanted;
  if (isPrefix && (to.startsWith(from) || from.startsWith(to)))
    throw new Failure("refused", "Neither prefix may begin with the other.");
  if (isPrefix && (await countKeys(to)) > 0)
    throw new Failure("refused", `There are keys with the prefix ${shown(to)} already.`);
  const options = { vectors: true, limit: KEYS_AT_ONCE, end: isPrefix ? undefined : `${from}\0` };
  const work = async (add: (keys: number) => void) => {
    // Each page is read at the newest revision, since a long move would outlast the history.
    for (let start: Bytes | undefined, more = true; more;) {
      const items = (await pagesOf(from, { ...options, start }, signal).next()).value as Item[];
      const last = items.at(-1);
      if (!last) return;
      const { succeeded } = await ask<{ succeeded: boolean }>(actions.transact(transactionFor(items, wanted)));
      if (!succeeded)
        throw new Failure("refused", "A key with the new name exists, or someone has just changed the old one.");
      add(items.length);
      [start, more] = [`${fromWire(last.key)}\0`, isPrefix];
    }
  };
  return inSteps(wanted.renames ? "renamed" : "copied", work, onProgress);
}

/** At one revision, unless there are more keys than a deletion may have. */
export function deletePrefix(prefix: Bytes, onProgress: (done: number) => void, signal: AbortSignal): Promise<number> {
  const remove = async (end?: Bytes) => (await ask<{ deleted: number }>(actions.deletePrefix(prefix, end))).deleted;
  const work = async (add: (keys: number) => void) => {
    try {
      return add(await remove());
    } catch (error) {
      if (failureOf(error).problem !== "too-large") throw error;
    }
    for (;;) {
      const last = (await ask<Page>(actions.readPage(prefix, { keys_only: true }), { signal })).items.at(-1);
      if (!last) return;
      add(await remove(`${fromWire(last.key)}\0`));
    }
  };
  return inSteps("deleted", work, onProgress);
}
