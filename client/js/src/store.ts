// The part of the client that reads and writes keys.

import * as browse from "./browse.js";
import { type BulkOptions, type BulkSetOptions, type Entry, isSource, type Source, writeAll } from "./bulk.js";
import { InvalidRequest, OtherCluster, ResultLost, ServerError } from "./errors.js";
import { importFile, type ImportOptions, type ImportResult, type ImportSource } from "./imports.js";
import * as keys from "./keys.js";
import { Origins } from "./leases.js";
import { type CallOptions, checkNames, EXPIRY, type Expiry } from "./options.js";
import { errorOf, flag, post, type Query, type Request, targetOf } from "./protocol.js";
import {
  type Bounds,
  boundsOf,
  boundsToDelete,
  type ItemOptions,
  NEWEST_REVISION,
  Pages,
  type RangeToDelete,
  READING,
  readingQuery,
  type ReadOptions,
  SCANNING,
  type ScanOptions,
} from "./ranges.js";
import * as transactions from "./transactions.js";
import type { Transport } from "./transport.js";
import { type Int64, type Item, itemOf, type Key, keyInJson, type MediaType, type WireItem } from "./values.js";
import { changeWhere, type Where, type WhereResult } from "./where.js";

/** A value as it is stored. */
export interface RawItem extends Pick<Item, "mediaType" | "modRevision" | "ttl" | "lease"> {
  bytes: Uint8Array;
}

type DeleteOptions = Omit<keys.Conditions, "ifAbsent">;
const SETTING = [...keys.CONDITIONS, ...EXPIRY, "embed", "keepVector", "dropVector"];

export class Store {
  /** @internal */
  protected readonly transport: Transport;
  /** @internal */
  protected readonly origins = new Origins();

  /** @internal */
  constructor(transport: Transport) {
    this.transport = transport;
  }

  /** The value, or undefined if the key is absent. Sees every write that was answered before, unless `stale`. */
  async get<T = unknown>(key: Key, options: ReadOptions = {}): Promise<T | undefined> {
    checkNames(options, ...READING);
    return (await this.getItem<T>(key, options))?.value;
  }

  /** The value with its revisions and expiry. */
  async getItem<T = unknown>(key: Key, options: ItemOptions = {}): Promise<Item<T> | undefined> {
    checkNames(options, ...READING, "vectors");
    return keys.itemIn<T>(await this.transport.call(keys.get(key, options), options));
  }

  /** The stored bytes of a value. `new Raw(bytes, mediaType)` writes them back. */
  async getRaw(key: Key, options: ReadOptions = {}): Promise<RawItem | undefined> {
    checkNames(options, ...READING);
    const answer = await this.transport.call(keys.get(key, options, "*/*"), options);
    if (keys.isAbsent(answer)) return undefined;
    if (answer.status !== 200) throw errorOf(answer);
    const number = (name: string) => /\d+/.exec(answer.headers.get(name) ?? "")?.[0];
    const [revision, ttl, lease] = ["etag", "troupe-ttl-ms", "troupe-lease"].map(number);
    if (revision === undefined)
      throw new ServerError("the response has no ETag; is this the address of a node?", { status: 200 });
    return {
      bytes: answer.body,
      mediaType: answer.headers.get("content-type")?.split(";")[0] as MediaType,
      modRevision: Number(revision),
      ttl: ttl === undefined ? undefined : Number(ttl),
      lease: lease === undefined ? undefined : Number.isSafeInteger(Number(lease)) ? Number(lease) : BigInt(lease),
    };
  }

  /**
   * Stores a string as text, a Uint8Array as bytes, and all else as JSON. Returns the revision. Without `ttl` or
   * `lease` the key lasts, even if it had an expiry before.
   */
  async set(key: Key, value: unknown, options: keys.SetOptions = {}): Promise<number> {
    checkNames(options, ...SETTING);
    return this.revisionOf(keys.put(key, value, options), options);
  }

  /**
   * Changes a JSON value atomically, and keeps its expiry and vector. An object is a JSON Merge Patch: null removes a
   * member, and an absent key is created. An array is a JSON Patch: it throws `NotFound` for an absent key, and
   * `Conflict` if a `test` fails or a path does not fit.
   */
  async patch(key: Key, changes: keys.Patch, options: keys.Conditions = {}): Promise<number> {
    checkNames(options, ...keys.CONDITIONS);
    return this.revisionOf(keys.patch(key, changes, options), options);
  }

  /** Adds to the whole number in a value, and returns the sum. An absent key counts as 0. Keeps the expiry by default. */
  async incr(key: Key, by: Int64 = 1, options: Expiry & CallOptions = {}): Promise<Int64> {
    checkNames(options, ...EXPIRY);
    const request = post("/v1/incr", transactions.incrInJson({ ...options, key, by }));
    return (await this.write<{ value: Int64 }>(request, options, "value")).value;
  }

  /** Gives a key another `ttl` or `lease`; `ttl: "never"` removes its expiry. Returns whether it exists. */
  async touch(key: Key, options: Expiry & CallOptions = {}): Promise<boolean> {
    checkNames(options, ...EXPIRY);
    const request = post("/v1/touch", transactions.touchInJson({ ...options, key }));
    const answer = await this.transport.call({ ...request, cluster: this.origins.of(options.lease) }, options);
    if (answer.status !== 200 && !keys.isAbsent(answer)) throw errorOf(answer);
    return answer.status === 200;
  }

  /** Returns whether the key existed. */
  async delete(key: Key, options: DeleteOptions = {}): Promise<boolean> {
    checkNames(options, "ifRevision");
    return (await this.write<{ deleted: boolean }>(keys.remove(key, options), options, "deleted")).deleted;
  }

  /** Deletes up to 100,000 keys at one revision, and returns how many existed. */
  async deleteRange(range: Key | RangeToDelete, options: CallOptions = {}): Promise<number> {
    return (await this.write<{ deleted: number }>(rangeDeletion(range, options), options, "deleted")).deleted;
  }

  /** Deletes the values that pass a filter, in batches and however long it takes. An error's `done` counts them. */
  deleteWhere(where: Where): Promise<WhereResult> {
    return changeWhere(this.transport, where);
  }

  /**
   * The same with a patch for each of them, as in `patch`. After `OutcomeUnknown`, repeat a JSON Patch only if both
   * calls have the same `untilRevision`; otherwise some values get it twice.
   */
  async patchWhere({ patch, ...where }: Where & { patch: keys.Patch }): Promise<WhereResult> {
    return changeWhere(this.transport, where, keys.patchText(patch));
  }

  /** As `set`, but returns what was there before. This and the next two need read permission, and may throw `ResultLost`. */
  async getAndSet<T = unknown>(key: Key, value: unknown, options: keys.SetOptions = {}): Promise<Item<T> | undefined> {
    checkNames(options, ...SETTING);
    return (await this.previous<T>(keys.put(key, value, options, { previous: true }), options))[0];
  }

  async getAndDelete<T = unknown>(key: Key, options: DeleteOptions = {}): Promise<Item<T> | undefined> {
    checkNames(options, "ifRevision");
    return (await this.previous<T>(keys.remove(key, options, { previous: true }), options))[0];
  }

  async getAndDeleteRange<T = unknown>(range: Key | RangeToDelete, options: CallOptions = {}): Promise<Item<T>[]> {
    return this.previous<T>(rangeDeletion(range, options, { previous: true }), options);
  }

  /** Stores the members of an object, or pairs of key and value: all at one revision, unless `batch` is given. */
  async bulkSet(items: Source<Entry> | Record<string, unknown>, options: BulkSetOptions = {}): Promise<number> {
    checkNames(options, ...EXPIRY, "embed", "batch", "keepVector", "dropVector");
    if (typeof items !== "object") throw new InvalidRequest("items is an object, or has pairs of a key and a value");
    const { ttl, lease, keepVector, dropVector } = options;
    const shown = (entry: unknown) => {
      if (!Array.isArray(entry)) throw new InvalidRequest("items is an object, or has pairs of a key and a value");
      const [key, value, vector] = entry as unknown as Entry;
      return transactions.putInJson({ key, value, vector, keepVector, dropVector, ttl, lease });
    };
    const target = targetOf("/v1/bulk", keys.embedQuery(options.embed));
    const entries: Source<unknown> = isSource(items) ? items : Object.entries(items);
    return writeAll(entries, options, shown, (list) => this.revisionOf(post(target, { items: list }), options));
  }

  /** Deletes all at one revision, unless `batch` is given. Takes the items of a scan too. */
  async bulkDelete(list: Source<Key | { key: Key }>, options: BulkOptions = {}): Promise<number> {
    checkNames(options, "batch");
    if (!isSource(list) || ArrayBuffer.isView(list))
      throw new InvalidRequest("bulkDelete takes an array of keys; delete() takes one");
    const shown = (one: Key | { key: Key }) => keyInJson((one as { key?: Key } | undefined)?.key ?? (one as Key));
    return writeAll(list, options, shown, (some) => this.revisionOf(post("/v1/bulk", { delete: some }), options));
  }

  /**
   * Has a node import a table, a workbook or JSON records, within the client's timeout. If that stops midway it throws
   * `OutcomeUnknown`, with at least `done` records stored, and may be repeated.
   */
  importFile(file: ImportSource, options: ImportOptions = {}): Promise<ImportResult> {
    return importFile(this.transport, file, options);
  }

  /** Runs `success` if all compares hold, otherwise `failure`, at one revision. Operations see those before them. */
  async txn(
    txn: transactions.Txn,
    options: CallOptions & { embed?: boolean | undefined } = {},
  ): Promise<transactions.TxnResult> {
    checkNames(options, "embed");
    const request = transactions.txnRequest(txn, options.embed);
    const locks = transactions.locksOf(txn);
    let sent = false;
    try {
      const cluster = this.origins.ofAll(
        transactions.leasesOf(txn),
        locks.map((lock) => lock.cluster),
      );
      sent = true;
      type Shown = transactions.WireBranch & { revision: number; truncated?: boolean; warnings?: string[] };
      const shown = await this.transport.json<Shown>(
        { ...request, cluster },
        options,
        "succeeded",
        "revision",
        "results",
      );
      const { revision, truncated = false, warnings = [] } = shown;
      return { ...transactions.branchResult(shown, txn), revision, truncated, warnings };
    } catch (error) {
      // An outdated lock is a compare that fails. An outdated lease is an error.
      if (!(error instanceof OtherCluster) || locks.length === 0) throw error;
      if (!sent && (await this.gaveAll(locks, options))) throw error;
      return this.txn(transactions.inOtherCluster(txn), options);
    }
  }

  /**
   * The items whose keys begin with `prefix`, in the order of their bytes, all at one revision. Only for a signed token
   * with a filter, each page shows the newest revision instead.
   */
  scan<T = unknown>(prefix: Key = "", options: ScanOptions = {}): AsyncGenerator<Item<T>, void, undefined> {
    checkNames(options, ...SCANNING);
    return new Pages<T>(prefix, options).items((request) => this.transport.call(request, options));
  }

  /** The number of keys that `scan` shows, without reading them. */
  async count(prefix: Key = "", options: ReadOptions & Bounds = {}): Promise<number> {
    checkNames(options, ...READING, "start", "end");
    if (options.revision === 0) return 0; // that of a cluster without a write
    const target = targetOf("/v1/kv", { ...readingQuery(options), ...boundsOf(prefix, options), count: true });
    return (await this.transport.json<{ count: number }>({ method: "GET", target }, options, "count")).count;
  }

  /** One page of the keys directly under `prefix`, and of the directories there with the numbers of their keys. */
  listDirectory<T = unknown>(
    prefix: Key = "",
    options: browse.DirectoryOptions = {},
  ): Promise<browse.DirectoryPage<T>> {
    return browse.listDirectory<T>(this.transport, prefix, options);
  }

  /** What happened to a key, as far back as the history reaches. */
  versions<T = unknown>(key: Key, options: browse.VersionsOptions = {}): Promise<browse.Versions<T>> {
    return browse.versions<T>(this.transport, key, options);
  }

  /** That of the last write that was answered before, or a later one. */
  revision(options: CallOptions = {}): Promise<number> {
    return this.revisionOf(NEWEST_REVISION, options);
  }

  /** Sends a request that names a lease only to the cluster that granted it. */
  private write<T extends object>(
    request: Request,
    options: Expiry & CallOptions,
    required: keyof T & string,
  ): Promise<T> {
    return this.transport.json<T>({ ...request, cluster: this.origins.of(options.lease) }, options, required);
  }

  private async revisionOf(request: Request, options: Expiry & CallOptions): Promise<number> {
    return (await this.write<{ revision: number }>(request, options, "revision")).revision;
  }

  private async previous<T>(request: Request, options: Expiry & CallOptions): Promise<Item<T>[]> {
    const shown = await this.write<{ revision: number; previous?: WireItem | WireItem[]; truncated?: boolean }>(
      request,
      options,
      "revision",
    );
    if (!shown.truncated) return [shown.previous ?? []].flat().map(itemOf<T>);
    const lost = new ResultLost(
      "the write was applied; its response was lost, and the previous value was too large to keep",
    );
    lost.revision = shown.revision;
    throw lost;
  }

  /** Whether the cluster that answers gave all these locks. Writes nothing. */
  private async gaveAll(locks: transactions.Compare[], options: CallOptions): Promise<boolean> {
    const cluster = locks[0]?.cluster;
    if (locks.some((lock) => lock.cluster !== cluster)) return false;
    try {
      await this.transport.json({ ...transactions.txnRequest({ compare: locks }), cluster }, options);
      return true;
    } catch (error) {
      if (error instanceof OtherCluster) return false;
      throw error;
    }
  }
}

/** A key stands for a prefix. */
function rangeDeletion(given: Key | RangeToDelete, options: CallOptions, query: Query = {}): Request {
  const range = typeof given === "string" || given instanceof Uint8Array ? { prefix: given } : given;
  checkNames(range, "prefix", "start", "end", "all");
  checkNames(options);
  return {
    method: "DELETE",
    target: targetOf("/v1/kv", { ...boundsToDelete(range), all: flag(range.all), ...query }),
    write: true,
  };
}
