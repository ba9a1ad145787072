// The values that "Patch or delete" changes: the results that the page shows, as they were when they were counted.

import type { Key } from "troupe";
import { changeOf, changeUnchanged, inSteps, KEYS_AT_ONCE, type Seen } from "../keys/unchanged";
import { fromWire, shown } from "../lib/bytes";
import { number } from "../lib/format";
import { kindOf } from "../lib/value";
import * as actions from "../node/actions";
import { ask, Failure, withClient } from "../node/send";
import { endsEarly, hitsOf } from "./all_hits";
import { reachable, type Results } from "./query";

export interface Outcome {
  changed: number;
  /** Left alone, because they were written after the count, or because a JSON Patch did not apply to them. */
  conflicts: number;
  warnings?: string[];
}

export interface Selection {
  count: number;
  /** Results that are left alone, because they are no JSON objects. */
  skipped: number;
  firstKeys: string[];
  warnings: string[];
  /** Both delete, unless there is a `patch`. A string says why there is no code to copy. */
  action: (patch?: object) => actions.Action | string;
  change: (patch: object | undefined, onProgress: (done: number) => void, signal: AbortSignal) => Promise<Outcome>;
}

const textOfKey = (key: Key) => (typeof key === "string" ? key : new TextDecoder().decode(key));

/** Whether the filter alone decides what the results are. */
export const isOnlyFiltered = ({ q, like, near, box, distinct }: actions.Search): boolean =>
  q === "*" && !(like ?? near ?? box ?? distinct);

/** The node finds these values itself, however many they are. */
async function passingFilter({ collection, prefix, filter = "" }: actions.Search, signal: AbortSignal) {
  const where = { collection, prefix, filter, strict: true };
  const { revision } = await ask<{ revision: number }>(actions.newestRevision(), { signal });
  const bound = { ...where, untilRevision: Math.max(revision, 1) };
  const dry = await withClient(false, { signal }, (db, signal) => db.deleteWhere({ ...bound, dryRun: true, signal }));
  return {
    count: dry.matched - dry.skipped - dry.conflicts,
    skipped: dry.skipped,
    firstKeys: dry.firstKeys?.map(textOfKey) ?? [],
    warnings: dry.warnings ?? [],
    action: (patch) => actions.changeWhere(where, patch),
    change: (patch, onProgress, stop) =>
      // The outcome has the warnings too, and the page shows them.
      withClient(true, { signal: stop, onWarning: () => undefined }, (db, signal) => {
        const all = { ...bound, signal, onProgress: ({ changed }: Outcome) => onProgress(changed) };
        return patch ? db.patchWhere({ ...all, patch }) : db.deleteWhere(all);
      }),
  } satisfies Selection;
}

/** Other refusals have the same type, but name no operation of the patch. */
const isMisfit = (error: unknown) =>
  error instanceof Failure && error.problem === "not-possible" && /\boperation \d+ \(/.test(error.message);

/** A JSON Patch that does not apply to one value refuses the whole transaction, so the others are tried in halves. */
async function changeEach(seen: Seen[], patch: object | undefined, add: (keys: number) => void, stop: AbortSignal) {
  stop.throwIfAborted();
  try {
    add(await changeUnchanged(seen, patch));
  } catch (error) {
    if (!isMisfit(error)) throw error;
    if (seen.length === 1) return;
    const half = Math.ceil(seen.length / 2);
    for (const part of [seen.slice(0, half), seen.slice(half)]) await changeEach(part, patch, add, stop);
  }
}

async function hitsOfSearch(results: Results, signal: AbortSignal) {
  const { search } = results;
  if (endsEarly(results)) {
    const limit = `At most ${number(reachable(search))} results of this search can be changed.`;
    throw new Failure("refused", `${limit} Narrow them, or use a filter alone.`);
  }
  const seen: Seen[] = [];
  let skipped = 0;
  for await (const page of hitsOf(search, signal))
    for (const { key, mod_revision, value, media_type } of page)
      if (kindOf(media_type) === "json" && value.trimStart().startsWith("{")) seen.push({ key, mod_revision });
      else skipped++;
  const change: Selection["change"] = async (patch, onProgress, stop) => {
    const work = async (add: (keys: number) => void) => {
      for (let at = 0; at < seen.length; at += KEYS_AT_ONCE)
        await changeEach(seen.slice(at, at + KEYS_AT_ONCE), patch, add, stop);
    };
    const changed = await inSteps(patch ? "patched" : "deleted", work, onProgress);
    return { changed, conflicts: seen.length - changed };
  };
  return {
    count: seen.length,
    skipped,
    firstKeys: seen.slice(0, KEYS_AT_ONCE).map(({ key }) => shown(fromWire(key))),
    warnings: [],
    action: (patch) => (seen.length > KEYS_AT_ONCE ? "This takes several requests." : changeOf(seen, patch)),
    change,
  } satisfies Selection;
}

export const selectionOf = (results: Results, signal: AbortSignal): Promise<Selection> =>
  isOnlyFiltered(results.search) ? passingFilter(results.search, signal) : hitsOfSearch(results, signal);
