// Reading ranges of keys, page by page.

import { Compacted, InvalidRequest } from "./errors.js";
import { type CallOptions, wholeNumber } from "./options.js";
import { type Answer, flag, isFromOtherCluster, jsonIn, type Query, type Request, targetOf } from "./protocol.js";
import { checkedBound, type Item, itemOf, type Key, type WireItem } from "./values.js";

/** Keys on a page, if the node does not choose fewer. */
const PAGE = 1000;

export interface ReadOptions extends CallOptions {
  /** Read the data as they were then, or throw `Compacted`. */
  revision?: number | undefined;
  /** Read what the node has, which may be older, and needs no other node. */
  stale?: boolean | undefined;
}

export interface Bounds {
  /** The first possible key. */
  start?: Key | undefined;
  /** The key after the last possible one. */
  end?: Key | undefined;
}

export interface ItemOptions extends ReadOptions {
  /** Items come with their vectors. */
  vectors?: boolean | undefined;
}

export interface ScanOptions extends ItemOptions, Bounds {
  limit?: number | undefined;
  reverse?: boolean | undefined;
  /** The values are undefined. */
  keysOnly?: boolean | undefined;
}

export interface RangeToDelete extends Bounds {
  prefix?: Key | undefined;
  /** Needed for a range without a bound, or with an empty one. */
  all?: boolean | undefined;
}

export const READING = ["revision", "stale"];
export const SCANNING = [...READING, "start", "end", "limit", "reverse", "keysOnly", "vectors"];
/** Every user may read an empty range. */
export const NEWEST_REVISION: Request = { method: "GET", target: "/v1/kv?start=0&end=0" };

export function readingQuery({ revision, stale, vectors }: ItemOptions): Query {
  return {
    revision: revision === undefined ? undefined : wholeNumber("revision", revision),
    consistency: stale ? "stale" : undefined,
    vectors: flag(vectors),
  };
}

export function boundsOf(prefix: Key, { start, end }: Bounds): Record<string, Key> {
  const given = Object.entries({ prefix: checkedBound(prefix).length > 0 ? prefix : undefined, start, end });
  return Object.fromEntries(given.flatMap(([name, key]) => (key === undefined ? [] : [[name, checkedBound(key)]])));
}

/** An empty bound, as from a variable that was not set, must not stand for all keys by accident. */
export function boundsToDelete({ prefix, start, end, all }: RangeToDelete): Record<string, Key> {
  const given = Object.entries({ prefix, start, end }).filter(
    (bound): bound is [string, Key] => bound[1] !== undefined,
  );
  const bounds = given.filter(([, key]) => checkedBound(key).length > 0);
  if (!all && (bounds.length === 0 || bounds.length < given.length))
    throw new InvalidRequest("a range without a bound, or with an empty one, is deleted only with all: true");
  return Object.fromEntries(bounds);
}

/** The pages of a scan, all at the revision of the first unless the token has a filter. */
export class Pages<T = unknown> {
  /** Of all pages, once one has arrived. */
  revision = 0;
  private readonly query: Query;
  private left: number;
  private mayLimit = true;
  private cluster: string | undefined;

  constructor(prefix: Key, options: ScanOptions) {
    const { reverse, keysOnly, limit = Infinity } = options;
    this.query = {
      ...readingQuery(options),
      ...boundsOf(prefix, options),
      reverse: flag(reverse),
      keys_only: flag(keysOnly),
    };
    if (limit !== Infinity && wholeNumber("limit", limit) < 0) throw new InvalidRequest("limit must not be negative");
    // Revision 0, that of a cluster without a write, has no keys. Nodes take revisions from 1 on.
    this.left = options.revision === 0 ? 0 : limit;
  }

  async *items(call: (request: Request) => Promise<Answer>): AsyncGenerator<Item<T>, void, undefined> {
    while (this.left > 0) {
      const limit = this.mayLimit && this.left < PAGE ? this.left : undefined;
      const answer = await call({
        method: "GET",
        target: targetOf("/v1/kv", { ...this.query, limit }),
        cluster: this.cluster,
      });
      if (isFromOtherCluster(answer, this.cluster))
        throw new Compacted("another cluster has replaced the one in which the scan began");
      if (answer.status === 400 && limit !== undefined) {
        // The cluster may have smaller pages than this limit. Then the node chooses, or says what else is wrong.
        this.mayLimit = false;
        continue;
      }
      const page = jsonIn<{ items: WireItem[]; cursor: string | null; revision: number }>(answer, "items", "revision");
      const shown = page.items.slice(0, this.left);
      this.cluster ??= answer.cluster;
      this.revision = page.revision;
      this.query.cursor = page.cursor ?? undefined;
      this.left = page.cursor ? this.left - shown.length : 0;
      for (const item of shown) yield itemOf<T>(item);
    }
  }
}
