export type {
  Access,
  Identity,
  KeyRange,
  Permission,
  Role,
  SignedTokenInfo,
  SigningKey,
  Token,
  TokenInfo,
  TokenOptions,
  User,
} from "./access.js";
export type { DirectoryOptions, DirectoryPage, Version, Versions, VersionsOptions } from "./browse.js";
export type { BulkOptions, BulkSetOptions, Entry } from "./bulk.js";
export { Client, type RequestOptions } from "./client.js";
export type {
  BackupStatus,
  ClusterStatus,
  Health,
  Member,
  Members,
  ResidentMemory,
  SearchStatus,
  Usage,
} from "./cluster.js";
export type {
  ClientVectors,
  Collection,
  CollectionChange,
  Collections,
  CollectionSettings,
  DropOptions,
  Rule,
} from "./collections.js";
export * from "./errors.js";
export type { Facet, FacetRange, FacetStats, FacetValue, TimeUnit } from "./facets.js";
export type { ImportOptions, ImportResult, ImportSource } from "./imports.js";
export { parseJson, stringifyJson } from "./json.js";
export type { Conditions, Patch, PatchOperation, SetOptions } from "./keys.js";
export type { Lease } from "./lease.js";
export type { LeaseStatus } from "./leases.js";
export type { Lock, LockOptions } from "./lock.js";
export type { CallOptions, Duration, Expiry, LeaseRef } from "./options.js";
export type { Answer } from "./protocol.js";
export type { Bounds, ItemOptions, RangeToDelete, ReadOptions, ScanOptions } from "./ranges.js";
export type {
  Box,
  Explanation,
  Freshness,
  Highlight,
  Hit,
  Near,
  PageOptions,
  Passage,
  SearchOptions,
  SearchParameters,
  SearchResult,
} from "./search.js";
export { quoted, splitHighlight } from "./search.js";
export type { ClientOptions } from "./settings.js";
export type { RawItem } from "./store.js";
export type { TokenFunction } from "./token_source.js";
export type { BranchResult, Compare, Operation, RangeResult, Txn, TxnResult } from "./transactions.js";
export { type Int64, type Item, type Key, keyText, type MediaType, Raw } from "./values.js";
export type { Vector, Vectors } from "./vectors.js";
export type { Watch, WatchEvent, WatchOptions } from "./watch.js";
export type { Where, WhereResult } from "./where.js";
