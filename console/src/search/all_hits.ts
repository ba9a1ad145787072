// Reading the hits of a search page by page, to export or to change them.

import { fromWire } from "../lib/bytes";
import * as actions from "../node/actions";
import type { Found, Hit } from "../node/documents";
import { ask } from "../node/send";
import { reachable, type Results, withGroup } from "./query";

const HITS_AT_ONCE = 1000;

/** Whether a cursor goes on to the last match. That needs an order in which no hit's place depends on the others. */
export function isResumable({ q, mode, distinct, sort }: actions.Search): boolean {
  const byScore = !sort || /(?:^|,)\s*-?(?:@score|_text_match)\b/.test(sort);
  return mode === "text" && !distinct && (q === "*" || !byScore);
}

/** Whether hitsOf() ends before the last match. */
export const endsEarly = ({ search, total, counts_cut }: Results): boolean =>
  !isResumable(search) && (total > reachable(search) || Boolean(counts_cut));

/** All that a cursor reaches, each key once. */
export async function* hitsOf(search: actions.Search, signal: AbortSignal): AsyncGenerator<Hit[]> {
  const first = { ...search, offset: undefined, explain: undefined, highlights: false, paged: true };
  let found = await ask<Found>(actions.search(first), { signal });
  // A value that is written meanwhile may move to a later page, and come again.
  const seen = new Set<string>();
  for (let left = isResumable(search) ? Infinity : reachable(search); ; ) {
    const fresh = found.hits.flatMap(withGroup).filter(({ key }) => !seen.has(fromWire(key)));
    for (const { key } of fresh) seen.add(fromWire(key));
    yield fresh;
    left -= found.hits.length;
    if (!found.cursor || left <= 0) return;
    found = await ask<Found>(actions.nextHits(found.cursor, HITS_AT_ONCE), { signal });
  }
}
