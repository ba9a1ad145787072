// Deletes and patches by filter, in requests that each end well within the client's timeout.

import { TroupeError } from "./errors.js";
import { Verbatim } from "./json.js";
import { type CallOptions, checkNames, durationText } from "./options.js";
import { withJson } from "./protocol.js";
import { type SearchParameters, WAIT_MAX } from "./search.js";
import type { Transport } from "./transport.js";
import { boundInJson } from "./values.js";

/** Needs `collection` or `prefix`. */
export interface Where extends CallOptions, Pick<SearchParameters, "collection" | "prefix"> {
  filter: NonNullable<SearchParameters["filter"]>;
  /** Only count. */
  dryRun?: boolean | undefined;
  /** Gets the sums so far, every few seconds. */
  onProgress?: ((sums: WhereResult) => void) | undefined;
}

export interface WhereResult {
  matched: number;
  changed: number;
  /** Matches that were left alone, because others kept writing them. */
  conflicts: number;
  /** Matches that a patch left alone, because they are no JSON objects. */
  skipped: number;
  /** All changes have at most this one. */
  revision: number;
}

const COUNTS = ["matched", "changed", "conflicts", "skipped"] as const;

/** @internal Without `patch`, which is JSON, it deletes. */
export async function changeWhere(transport: Transport, where: Where, patch?: string): Promise<WhereResult> {
  checkNames(where, "collection", "prefix", "filter", "dryRun", "onProgress");
  const { collection, prefix, filter, dryRun, onProgress } = where;
  const target = patch ? "/v1/search/patch" : "/v1/search/delete";
  // The node finishes its batch after this time, and may wait as long for its search and for its write.
  const time = Math.min(transport.settings.timeout / 3, WAIT_MAX);
  const sending = { write: !dryRun, keyless: true, waits: 2 * time };
  const body = {
    collection,
    prefix: prefix && boundInJson(prefix),
    filter,
    patch: patch && new Verbatim(patch),
    dry_run: dryRun,
    timeout: durationText("timeout", time),
  };
  const sums = { matched: 0, changed: 0, conflicts: 0, skipped: 0, revision: 0 };
  let cursor: string | undefined;
  try {
    do {
      const request = { ...withJson("POST", target, { ...body, cursor }), ...sending };
      const part = await transport.json<WhereResult & { cursor?: string }>(request, where, ...COUNTS, "revision");
      for (const name of COUNTS) sums[name] += part[name];
      sums.revision = part.revision;
      cursor = part.cursor;
      onProgress?.({ ...sums });
    } while (cursor);
  } catch (error) {
    if (error instanceof TroupeError) error.done += sums.changed;
    throw error;
  }
  return sums;
}
