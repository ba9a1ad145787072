// Deletes and patches by filter, in requests that each end well within the client's timeout.

import { TroupeError } from "./errors.js";
import { Verbatim } from "./json.js";
import { type CallOptions, checkNames, durationText } from "./options.js";
import { withJson } from "./protocol.js";
import { type SearchParameters, WAIT_MAX } from "./search.js";
import type { Transport } from "./transport.js";
import { boundInJson, bytesFromJson, type Key, type WireBytes } from "./values.js";

/** Needs `collection` or `prefix`. */
export interface Where extends CallOptions, Pick<SearchParameters, "collection" | "prefix"> {
  filter: NonNullable<SearchParameters["filter"]>;
  /** Only count. */
  dryRun?: boolean | undefined;
  /** Refuses a filter that matches words, and skips the values that are no JSON objects. The default is true. */
  strict?: boolean | undefined;
  /** Leaves alone the values that were written after this revision, which count as conflicts. */
  untilRevision?: number | undefined;
  /** Gets the sums so far, every few seconds. */
  onProgress?: ((sums: WhereResult) => void) | undefined;
}

export interface WhereResult {
  matched: number;
  changed: number;
  /** Matches that were left alone, because others kept writing them, or because a JSON Patch failed on them. */
  conflicts: number;
  /** Matches that were left alone, because they are no JSON objects. */
  skipped: number;
  /** All changes have at most this one. */
  revision: number;
  /** A dry run names the first keys that it would change, if there are any. */
  firstKeys?: Key[];
  /** It is missing if there are none. Those of a real run also go to `onWarning`. */
  warnings?: string[];
}

type WirePart = WhereResult & { cursor?: string; first_keys?: WireBytes[] };

const COUNTS = ["matched", "changed", "conflicts", "skipped"] as const;
const FIRST_KEYS_MAX = 10;
const WARNINGS_MAX = 21;

/** @internal Without `patch`, which is JSON, it deletes. */
export async function changeWhere(transport: Transport, where: Where, patch?: string): Promise<WhereResult> {
  checkNames(where, "collection", "prefix", "filter", "dryRun", "strict", "untilRevision", "onProgress");
  const { collection, prefix, filter, dryRun, strict = true, onProgress } = where;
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
    strict,
    until_revision: where.untilRevision,
    timeout: durationText("timeout", time),
  };
  const sums: WhereResult = { matched: 0, changed: 0, conflicts: 0, skipped: 0, revision: 0 };
  let cursor: string | undefined;
  try {
    do {
      const request = { ...withJson("POST", target, { ...body, cursor }), ...sending };
      const part = await transport.json<WirePart>(request, where, ...COUNTS, "revision");
      for (const name of COUNTS) sums[name] += part[name];
      sums.revision = part.revision;
      if (part.first_keys)
        sums.firstKeys = [...(sums.firstKeys ?? []), ...part.first_keys.map(bytesFromJson)].slice(0, FIRST_KEYS_MAX);
      if (part.warnings)
        sums.warnings = [...new Set([...(sums.warnings ?? []), ...part.warnings])].slice(0, WARNINGS_MAX);
      cursor = part.cursor;
      onProgress?.({ ...sums });
    } while (cursor);
  } catch (error) {
    if (error instanceof TroupeError) error.done += sums.changed;
    throw error;
  }
  return sums;
}
