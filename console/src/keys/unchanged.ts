// Deletes and patches of keys that leave a key alone if somebody has written it since it was counted.

import { counted } from "../lib/format";
import * as actions from "../node/actions";
import type { Envelope } from "../node/documents";
import { ask, Failure, failureOf } from "../node/send";

export type Seen = Pick<Envelope, "key" | "mod_revision">;

/** Of one transaction. */
export const KEYS_AT_ONCE = 500;

/** Runs `work`, whose failure then says how far it had come. Returns the number of keys that it has added. */
export async function inSteps(
  verb: string,
  work: (add: (keys: number) => void) => Promise<void>,
  onProgress: (done: number) => void,
): Promise<number> {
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

/** Deletes, unless there is a `patch`. An array is a JSON Patch. */
export function changeOf(seen: Seen[], patch?: object): actions.Action {
  const kind = Array.isArray(patch) ? "json_patch" : "patch";
  const guarded = ({ key, mod_revision }: Seen) => ({
    txn: {
      compare: [{ key, target: "mod_revision", op: "==", value: mod_revision }],
      success: [patch ? { [kind]: { key, value: patch } } : { delete: { key } }],
    },
  });
  return actions.transact(JSON.stringify({ success: seen.map(guarded) }));
}

/** Returns the number of keys that were still as they had been seen. */
export async function changeUnchanged(seen: Seen[], patch?: object): Promise<number> {
  if (seen.length === 0) return 0;
  const { results = [] } = await ask<{ results?: { txn: { succeeded: boolean } }[] }>(changeOf(seen, patch));
  // The answer to a repeated request may lack the results.
  return seen.length - results.filter(({ txn }) => !txn.succeeded).length;
}
