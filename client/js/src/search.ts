// The parameters and results of searches.

import { attemptLimit } from "./attempts.js";
import { type Facet, type Facets, facetsOf, type WireFacets } from "./facets.js";
import { refuseGuessedOptions } from "./guesses.js";
import { camelCased, snakeCased } from "./json.js";
import { type CallOptions, type Duration, durationText, listOf, milliseconds } from "./options.js";
import { flag, type Request, withJson } from "./protocol.js";
import type { Settings } from "./settings.js";
import {
  boundInJson,
  bytesFromJson,
  bytesOf,
  decoder,
  type Key,
  keyInJson,
  type MediaType,
  valueFromJson,
  type WireBytes,
  type WireValue,
} from "./values.js";
import { queryVectorInJson, type Vector, vectorFromJson, type WireVector } from "./vectors.js";

/** The longest time that a node waits for its index. */
export const WAIT_MAX = 60_000;

/** How fresh the indexes have to be. */
export interface Freshness extends CallOptions {
  /** By default a search sees every write that was answered before it. */
  consistency?: "linearizable" | "stale" | undefined;
  minRevision?: number | undefined;
  /** Wait until the values have their vectors. */
  waitVectors?: boolean | undefined;
  /** For which a node waits for its indexes, before `IndexBehind`. */
  timeout?: Duration | undefined;
}

/** A point, from which each hit gets its `distance`. */
export interface Near {
  /** By default the first of the collection's `geo`. */
  field?: string | undefined;
  lat: number;
  lng: number;
  /** Metres, or a text such as "5km". Without it nothing is left out. */
  radius?: number | string | undefined;
}

/** The edges of an area. It crosses the date line if `west` is above `east`. */
export interface Box {
  field?: string | undefined;
  south: number;
  west: number;
  north: number;
  east: number;
}

/** The parameters of the HTTP interface, in camel case. */
export interface SearchParameters {
  /** By default "text", and "semantic" with `like`. */
  mode?: "text" | "semantic" | "hybrid" | undefined;
  /** "plain", the default, is text as people type it. */
  syntax?: "plain" | "query" | undefined;
  typos?: boolean | undefined;
  /** The last word may be the beginning of one. */
  asYouType?: boolean | undefined;
  collection?: string | undefined;
  prefix?: Key | undefined;
  /** In the query language. In an array all elements must match, and one of each inner array. */
  filter?: string | readonly (string | readonly string[])[] | undefined;
  fields?: readonly string[] | undefined;
  facets?: readonly (string | Facet)[] | undefined;
  /** Such as "price:desc,name", or "@distance" with `near`. */
  sort?: string | readonly string[] | undefined;
  /** 0 returns only the total and the facets. */
  limit?: number | undefined;
  offset?: number | undefined;
  vector?: Vector | undefined;
  textWeight?: number | undefined;
  vectorWeight?: number | undefined;
  /** "auto" is one that fits the model. */
  minSimilarity?: number | "auto" | undefined;
  explain?: boolean | undefined;
  values?: boolean | undefined;
  highlights?: boolean | "html" | undefined;
  /** Only these members of JSON values. */
  select?: readonly string[] | undefined;
  /** Only the best hit for each value of this field. */
  distinct?: string | undefined;
  /** With `distinct`: so many hits of each group. `limit` and `total` count groups. */
  groupSize?: number | undefined;
  /** By meaning, only the values that are near the query. That is the default with `sort` or `facets`. */
  relevant?: boolean | undefined;
  /** As `relevant`, but judged among the values that pass the filter. */
  relevantAfterFilter?: boolean | undefined;
  /** Values with only some of the words follow where fewer than so many have all. */
  fill?: number | undefined;
  /** False: a value needs the stop words too, to count as having all the words. */
  optionalStopWords?: boolean | undefined;
  near?: Near | undefined;
  box?: Box | undefined;
  /** These multiply the score: "in_stock=true^2", "sold^1.5", "published~30d^2", "@distance~5km^2". */
  boost?: readonly string[] | undefined;
  /** The language in whose alphabetical order strings are sorted, such as "en". */
  collation?: string | undefined;
  /** By meaning: so many of the best passages of each hit. */
  passages?: number | undefined;
  /** Searches with the vector of this key, which is no hit. */
  like?: Key | undefined;
  includeVectors?: boolean | undefined;
  /** Only these can be hits: up to 10,000. An empty list finds nothing. */
  keys?: Iterable<Key> | undefined;
  /** The effort of the search in the vector graph. */
  ef?: number | undefined;
  /** A hybrid search goes by words alone while its model is unavailable. */
  textFallback?: boolean | undefined;
}

export interface PageOptions extends SearchParameters, Freshness {
  /**
   * By default one node keeps the first 10,000 hits as they were. With false any node finds each page anew, which needs
   * a text search without `distinct` that has no words or is sorted by fields.
   */
  snapshot?: boolean | undefined;
}

export interface SearchOptions extends PageOptions {
  /** The result has a `cursor` for the next page. */
  paged?: boolean | undefined;
  cursor?: string | undefined;
}

/** An excerpt of a value. */
export interface Highlight {
  /** Empty for a text value. */
  field: string;
  text: string;
  /** Begin and end of each match, as indices of `text`. */
  marks: [number, number][];
  /** With `highlights: "html"`: the escaped text, with `<mark>` around the matches. */
  html?: string;
}

/** A part of a value that has its own vector. That of a client's vector has no text. */
export interface Passage {
  /** Among the vectors of the value, from 0. */
  number: number;
  /** Null for a text value. */
  field: string | null;
  text: string;
  /** In the UTF-8 bytes of the field's text. */
  begin: number;
  end: number;
  score: number;
}

export interface Explanation {
  text?: {
    term: string;
    field: string;
    idf: number;
    frequency: number;
    length: number;
    averageLength: number;
    weight: number;
    score: number;
  }[];
  textScore?: number;
  textRank?: number;
  vectorScore?: number;
  vectorRank?: number;
  passage?: number;
  /** The scores above are those before these factors. */
  boosts?: { boost: string; factor: number }[];
}

export interface Hit<T = unknown> {
  key: Key;
  score: number;
  value: T;
  mediaType: MediaType;
  modRevision: number;
  highlights: Highlight[];
  explanation: Explanation | undefined;
  /** Metres from `near`, if the value has a point. */
  distance: number | undefined;
  /** By a rule of its collection. */
  pinned: boolean;
  /** With `groupSize`: the matches in its group, and the hits that follow it there. */
  groupCount?: number;
  groupHits?: Hit<T>[];
  /** With `passages`: the best first. */
  passages?: Passage[];
  /** With `includeVectors`; null if the value has none. */
  vector?: Float32Array | null;
  furtherVectors?: Float32Array[];
}

export interface SearchResult<T = unknown> extends Facets {
  hits: Hit<T>[];
  total: number;
  /** More values are similar enough than `total` and the facets count. */
  countsCut?: boolean;
  /** The model was unavailable, so only words were searched. */
  textFallback?: boolean;
  /** With `explain`: the steps that answered the prefix and the filter. */
  plan?: { by: "prefix" | "keys" | "words" | "scan" | "index" | "test"; field?: string; matches: number }[];
  /** Words that no value has, and those that were searched instead. */
  corrections: { word: string; meant: string[] }[];
  warnings: string[];
  cursor: string | undefined;
  indexedRevision: number;
  vectorRevision: number;
  tookMs: number;
}

interface WireHit extends WireValue {
  key: WireBytes;
  score: number;
  mod_revision: number;
  highlights?: Highlight[];
  explanation?: object;
  distance?: number;
  pinned?: boolean;
  group_count?: number;
  group_hits?: WireHit[];
  passages?: Passage[];
  vector?: WireVector | null;
  further_vectors?: WireVector[];
}

export interface WireResult extends WireFacets, Partial<Pick<SearchResult, "corrections" | "warnings" | "plan">> {
  hits: WireHit[];
  total: number;
  counts_cut?: boolean;
  text_fallback?: boolean;
  cursor?: string | null;
  indexed_revision: number;
  vector_revision: number;
  took_ms: number;
}

/** The text in quotation marks, for the words of other people in a filter: `author=${quoted(name)}`. */
export function quoted(text: string): string {
  if (typeof (text as unknown) !== "string")
    throw new TypeError("quoted() takes a string; a number needs no quotation marks");
  return `"${text.replace(/[\\"]/g, "\\$&")}"`;
}

/** The text in parts, of which every second one is a match, beginning with one that is none. */
export function splitHighlight({ text, marks }: Highlight): string[] {
  const cuts = [0, ...marks.flat(), text.length];
  return cuts.slice(1).map((end, at) => text.slice(cuts[at], end));
}

/** Other names are passed on, and the node refuses those that it does not know. */
export function searchInJson(q: string | undefined, parameters: SearchParameters): object {
  const { prefix, facets, vector, like, keys, includeVectors, textFallback, syntax = "plain", ...others } = parameters;
  // The node judges all other names, because it may be newer than this client.
  const given = Object.entries(others).flatMap(([name, value]) => (value === undefined || value === null ? [] : name));
  refuseGuessedOptions(given, ["limit", "select", "collection"]);
  return {
    ...snakeCased(others),
    q,
    syntax,
    prefix: prefix && boundInJson(prefix),
    facets: facets && listOf("facets", facets).map((facet) => (typeof facet === "string" ? { field: facet } : facet)),
    vector: vector && queryVectorInJson(vector),
    like: like === undefined ? undefined : keyInJson(like),
    keys: keys === undefined ? undefined : listOf("keys", keys).map(keyInJson),
    text_fallback: flag(textFallback),
    ...(includeVectors && { include_vectors: true, vector_format: "base64" }),
  };
}

export function searchRequest(target: string, body: object, freshness: Freshness, settings: Settings): Request {
  const { consistency, minRevision, waitVectors, timeout } = freshness;
  // By default half the time that the node has to answer, so that the others can be tried too.
  const wanted =
    timeout === undefined ? Math.min(attemptLimit(settings) / 2, WAIT_MAX) : milliseconds("timeout", timeout);
  const waits = Math.min(wanted, settings.timeout);
  const fresh = {
    consistency,
    min_revision: minRevision,
    vectors: waitVectors ? "wait" : undefined,
    timeout: durationText("timeout", waits),
  };
  return { ...withJson("POST", target, { ...body, ...fresh }), waits };
}

function highlightOf(shown: Highlight): Highlight {
  const bytes = bytesOf(shown.text);
  const index = (at: number) => decoder.decode(bytes.subarray(0, at)).length; // nodes count bytes
  return { ...shown, marks: shown.marks.map(([begin, end]) => [index(begin), index(end)]) };
}

function hitOf<T>(hit: WireHit): Hit<T> {
  return {
    key: bytesFromJson(hit.key),
    score: hit.score,
    value: valueFromJson(hit) as T,
    mediaType: hit.media_type,
    modRevision: hit.mod_revision,
    highlights: hit.highlights?.map(highlightOf) ?? [],
    explanation: camelCased(hit.explanation) as Explanation | undefined,
    distance: hit.distance,
    pinned: hit.pinned ?? false,
    ...(hit.group_count && { groupCount: hit.group_count, groupHits: hit.group_hits?.map(hitOf<T>) ?? [] }),
    ...(hit.passages && { passages: hit.passages }),
    ...(hit.vector !== undefined && {
      vector: hit.vector && vectorFromJson(hit.vector),
      furtherVectors: (hit.further_vectors ?? []).map(vectorFromJson),
    }),
  };
}

export function searchResultOf<T>(shown: WireResult): SearchResult<T> {
  return {
    hits: shown.hits.map(hitOf<T>),
    total: shown.total,
    countsCut: shown.counts_cut ?? false,
    ...(shown.text_fallback && { textFallback: true }),
    ...(shown.plan && { plan: shown.plan }),
    ...facetsOf(shown),
    corrections: shown.corrections ?? [],
    warnings: shown.warnings ?? [],
    cursor: shown.cursor ?? undefined,
    indexedRevision: shown.indexed_revision,
    vectorRevision: shown.vector_revision,
    tookMs: shown.took_ms,
  };
}
