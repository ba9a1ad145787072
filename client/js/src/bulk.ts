// Bulk writes: one, or as many as a long import needs.

import { InvalidRequest, TroupeError } from "./errors.js";
import { stringifyJson, Verbatim } from "./json.js";
import { type CallOptions, type Expiry, wholeNumber } from "./options.js";
import type { Key } from "./values.js";
import type { Vectors } from "./vectors.js";

/** Characters at which a batch ends. Every cluster with default limits takes a larger body. */
const BATCH_SIZE = 1 << 20;
/** Items that a node takes in one write, and in one that waits for their vectors. */
const BATCH_ITEMS = 100_000;
const BATCH_EMBEDDED = 256;

export type Source<T> = Iterable<T> | AsyncIterable<T>;
/** With vectors, if the collection or the cluster takes them from clients. */
export type Entry = readonly [key: Key, value: unknown, vector?: Vectors | null | undefined];

export interface BulkOptions extends CallOptions {
  /** Write in order, in batches of at most so many items and about 1 MiB, each at its own revision. */
  batch?: number | undefined;
}

export interface BulkSetOptions extends BulkOptions, Expiry {
  /** As in `set`. A write then has at most 256 items, so more need `batch`. */
  embed?: boolean | undefined;
  /** As in `set`, for the entries without a new vector. */
  keepVector?: boolean | undefined;
  /** Likewise. */
  dropVector?: boolean | undefined;
}

export function isSource(items: unknown): items is Source<unknown> {
  return typeof items === "object" && items !== null && (Symbol.iterator in items || Symbol.asyncIterator in items);
}

/** Returns the revision of the last write. There is one without items too, for its revision. */
export async function writeAll<T>(
  items: Source<T>,
  { batch, embed }: Pick<BulkSetOptions, "batch" | "embed">,
  shown: (item: T) => unknown,
  write: (list: Verbatim[]) => Promise<number>,
): Promise<number> {
  if (batch !== undefined && wholeNumber("batch", batch) < 1) throw new InvalidRequest("batch must be at least 1");
  const most = embed ? BATCH_EMBEDDED : BATCH_ITEMS;
  let pending: Verbatim[] = [];
  let size = 0;
  let done = 0;
  let revision: number | undefined;
  try {
    for await (const item of items) {
      const text = stringifyJson(shown(item));
      pending.push(new Verbatim(text));
      size += text.length;
      if (batch === undefined || (pending.length < batch && pending.length < most && size < BATCH_SIZE)) continue;
      revision = await write(pending);
      done += pending.length;
      pending = [];
      size = 0;
    }
    return pending.length > 0 || revision === undefined ? await write(pending) : revision;
  } catch (error) {
    if (error instanceof TroupeError) error.done = done;
    throw error;
  }
}
