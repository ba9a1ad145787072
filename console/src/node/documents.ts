// The answers of a node (docs/reference/http.md), as far as the console reads them. `value` and `lease` are JSON text.

import type { WireKey } from "../lib/bytes";

export interface Envelope {
  key: WireKey;
  value: string;
  media_type: string;
  create_revision: number;
  mod_revision: number;
  version: number;
}

export interface Item extends Envelope {
  ttl_ms?: number;
  lease?: string;
  vector?: number[] | null;
  further_vectors?: number[][];
  vector_source?: string;
}

export interface Page {
  items: Item[];
  cursor: string | null;
}

export interface Lease {
  lease: string;
  ttl_ms: number;
  keys: number;
  remaining_ms?: number;
}

/** A parameter of the import. */
export interface Suggestion {
  name: string;
  value: string;
  label?: string;
}

export interface Synced {
  /** Of a dry run. */
  revision?: number;
  created: number;
  updated: number;
  unchanged: number;
  deleted: number;
  /** Left alone, because they were written meanwhile. */
  kept: number;
  first_deleted?: WireKey[];
}

export interface Imported {
  written: number;
  items: number;
  prefix: WireKey;
  format: string;
  encoding?: string;
  sheet?: string;
  sheets?: string[];
  member?: string;
  members?: string[];
  suggestions?: Suggestion[];
  unique_fields?: string[];
  sync?: Synced;
  key_field?: string;
  columns?: Record<string, string>;
  first?: ({ key: WireKey; value: string } | { delete: WireKey })[];
  warnings: string[];
}

export interface Listing {
  items: Omit<Envelope, "value">[];
  directories: { prefix: WireKey; count: number }[];
  cursor: string | null;
}

export type Change = ({ kind: "put" } & Envelope) | { kind: "delete" | "expire"; key: WireKey };
export type Version = Change & { revision: number };

export interface Versions {
  versions: Version[];
  more: boolean;
  compacted_revision: number;
  revision: number;
}

export type WatchedChange = Change & { previous?: Envelope | null; match?: "begins" | "changes" | "ends" };

export interface Watched {
  revision: number;
  events: { revision: number; changes: WatchedChange[] }[];
}

export interface Snippet {
  field: string;
  text: string;
  marks: [number, number][];
}

export interface Explanation {
  text: { term: string; field: string; idf: number; frequency: number; score: number }[];
  text_score: number;
  text_rank: number | null;
  vector_score: number;
  vector_rank: number | null;
  boosts?: { boost: string; factor: number }[];
}

export interface Hit {
  key: WireKey;
  score: number;
  mod_revision: number;
  value: string;
  media_type: string;
  /** In metres. */
  distance?: number;
  pinned?: boolean;
  highlights?: Snippet[];
  explanation?: Explanation;
  group_count?: number;
  /** Those that follow it in its group. */
  group_hits?: Hit[];
  vector?: object | null;
}

export interface FacetValue {
  value: string;
  count: number;
  filter: string;
}

/** `value` is its lower bound, and `to` the first that is beyond it. Either is null at an open end. */
export interface Bucket extends FacetValue {
  to: string | number | null;
  stats?: Record<string, { min: number | null; max: number | null }>;
}

/** As JSON text, with all digits. */
export interface NumberStats {
  min: string;
  max: string;
  sum: string;
}

export interface Found {
  hits: Hit[];
  total: number;
  /** More values match than `total` and the facets count. */
  counts_cut?: boolean;
  took_ms: number;
  cursor?: string | null;
  indexed_revision: number;
  vector_revision: number;
  facets?: Record<string, FacetValue[]>;
  /** By field: how many entries it has, if `facets` lacks some. */
  facets_cut?: Record<string, number>;
  facet_stats?: Record<string, NumberStats>;
  corrections?: { word: string; meant: string[] }[];
  warnings?: string[];
}

export interface Rule {
  query: string;
  contains: boolean;
  pin: WireKey[];
  hide: WireKey[];
}

export interface CollectionSettings {
  prefix: WireKey;
  index: boolean;
  fields: string[];
  embed: boolean | string[];
  language: string | null;
  synonyms: string[];
  tie_break: string | null;
  geo: string[];
  html: string[];
  html_text?: boolean;
  infix: string[];
  boost: string[];
  rules: Rule[];
  collation: string | null;
  model?: string | null;
  client_vectors?: { dimension: number; metric: string } | null;
}

export interface Collection extends CollectionSettings {
  name: string;
  documents: number;
  vectors: number;
  ready: boolean;
  progress: number;
  memory_bytes: number;
  warnings?: string[];
  /** It is missing if a part of the settings is withheld. */
  etag?: string;
}

export interface ResidentMemory {
  limit_bytes: number;
  data_bytes: number;
  text_index_bytes: number;
  vector_index_bytes: number;
  request_bytes: number;
  other_bytes: number;
  full: boolean;
  index_missing: boolean;
}

export interface Usage {
  disk_free_bytes: number;
  disk_size_bytes: number;
  disk_slow?: boolean;
  log_bytes: number;
  resident_bytes: number;
  memory?: ResidentMemory;
  values?: { disk_bytes: number; cache_bytes: number; cache_hits: number; cache_misses: number; failed_reads: number };
}

export interface Member {
  id: string;
  http_address: string;
  role: string;
  version: string | null;
  usage?: Usage;
  read_replica?: boolean;
  replica?: "differs" | "quarantined";
}

export interface Health {
  status: "healthy" | "degraded" | "unavailable" | "unknown";
  summary: string;
  voters: number;
  voters_ok: number;
  tolerates: number;
  problems: string[];
  members: { id: string; state: string; lag: number }[];
}

export interface Status {
  cluster_id: string | null;
  node_id: string;
  leader: string | null;
  term: number;
  revision: number;
  keys: number;
  memory: { logical_bytes: number; quota_bytes: number; alarm: boolean };
  members: Member[];
  waiting: { id: string }[];
  search: { vectors_on: boolean; pending: number; failed: number };
  health: Health;
  leader_health?: Health;
  backup?: { target: string; restorable_time: string | null; problem: string | null };
}

export interface Sample {
  time_ms: number;
  requests_per_second: number;
  request_p50_ms: number | null;
  request_p99_ms: number | null;
  sync_p50_ms: number | null;
  sync_p99_ms: number | null;
  leader_changes: number;
}

/** The empty `end` is no bound. */
export interface RoleRange {
  start: WireKey;
  end: WireKey;
}

export interface Role {
  name: string;
  read: WireKey[];
  write: WireKey[];
  read_ranges?: RoleRange[];
  write_ranges?: RoleRange[];
  cluster: string[];
  etag?: string;
}

export interface User {
  name: string;
  roles: string[];
  has_password: boolean;
  etag?: string;
}

export interface Token {
  id: string;
  user: string;
  name: string;
  created: string;
  expires: string;
}

export interface SigningKey {
  user: string;
  id: string;
  algorithm: string;
  public_key: string;
}

export interface Identity {
  access_control: boolean;
  user: string | null;
  roles: Role[];
  tokens: Token[];
  /** Set if the caller has a signed token. Its `filter` is "*" if it has none. */
  signed_token?: { subject: string; key_id: string; expires: string; filter: string };
}
