// Keys as a tree of directories, and the former versions of a key.

import { type CallOptions, checkNames } from "./options.js";
import { flag, targetOf } from "./protocol.js";
import { boundsOf, READING, readingQuery, type ReadOptions } from "./ranges.js";
import type { Transport } from "./transport.js";
import { bytesFromJson, checkedKey, type Item, itemOf, type Key, type WireBytes, type WireItem } from "./values.js";

export interface DirectoryOptions extends ReadOptions {
  /** "/" by default. */
  delimiter?: Key | undefined;
  limit?: number | undefined;
  keysOnly?: boolean | undefined;
  /** That of the page before, with the same other options. */
  cursor?: string | undefined;
}

export interface DirectoryPage<T = unknown> {
  /** The keys without a further delimiter. */
  items: Item<T>[];
  directories: { prefix: Key; count: number }[];
  /** Undefined on the last page. Another page may be empty. */
  cursor: string | undefined;
  revision: number;
}

export interface VersionsOptions extends CallOptions {
  /** Only versions before this revision. */
  before?: number | undefined;
  limit?: number | undefined;
}

export interface Version<T = unknown> {
  revision: number;
  kind: "put" | "delete" | "expire";
  /** Of a put. */
  item: Item<T> | undefined;
}

export interface Versions<T = unknown> {
  /** The newest first. */
  versions: Version<T>[];
  more: boolean;
  /** The history reaches back to this revision. */
  compactedRevision: number;
  revision: number;
}

export async function listDirectory<T>(
  transport: Transport,
  prefix: Key,
  options: DirectoryOptions,
): Promise<DirectoryPage<T>> {
  checkNames(options, ...READING, "delimiter", "limit", "keysOnly", "cursor");
  const { delimiter = "/", limit, keysOnly, cursor } = options;
  const target = targetOf("/v1/kv", {
    ...readingQuery(options),
    ...boundsOf(prefix, {}),
    delimiter,
    limit,
    keys_only: flag(keysOnly),
    cursor,
  });
  type Shown = {
    items: WireItem[];
    directories: { prefix: WireBytes; count: number }[];
    cursor: string | null;
    revision: number;
  };
  const page = await transport.json<Shown>({ method: "GET", target }, options, "items", "directories");
  return {
    items: page.items.map(itemOf<T>),
    directories: page.directories.map((one) => ({ prefix: bytesFromJson(one.prefix), count: one.count })),
    cursor: page.cursor ?? undefined,
    revision: page.revision,
  };
}

export async function versions<T>(transport: Transport, key: Key, options: VersionsOptions): Promise<Versions<T>> {
  checkNames(options, "before", "limit");
  const target = targetOf("/v1/versions", { key: checkedKey(key), before: options.before, limit: options.limit });
  type Shown = {
    versions: (WireItem & Omit<Version, "item">)[];
    more: boolean;
    compacted_revision: number;
    revision: number;
  };
  const shown = await transport.json<Shown>({ method: "GET", target }, options, "versions");
  return {
    versions: shown.versions.map((one) => ({
      revision: one.revision,
      kind: one.kind,
      item: one.kind === "put" ? itemOf<T>(one) : undefined,
    })),
    more: shown.more,
    compactedRevision: shown.compacted_revision,
    revision: shown.revision,
  };
}
