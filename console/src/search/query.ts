// From what the user has typed and ticked to searches. No schema names the fields, so the hits do.

import * as actions from "../node/actions";
import type { FacetValue, Found, Hit } from "../node/documents";
import { ask, Failure } from "../node/send";
import { partsOf } from "../lib/lists";
import { kindOf } from "../lib/value";
import { type Place, placeOf } from "./place";

export type Mode = "hybrid" | "text" | "semantic";
export type FieldKind = "choice" | "number" | "time";

export interface Query {
  q: string;
  mode: Mode;
  /** Also what is hardly similar in meaning. */
  distant: boolean;
  collection: string;
  filter: string;
  sort: string;
  /** One on each line. */
  boost: string;
  place: Place;
  page: number;
  /** By field: the ticked values. */
  ticked: ReadonlyMap<string, FacetValue[]>;
  ranges: ReadonlyMap<string, { min: string; max: string }>;
  /** By field: what is looked for among its values. */
  sought: ReadonlyMap<string, string>;
}

export interface Results extends Found {
  query: Query;
  search: actions.Search;
  /** False: the cluster cannot embed a query, and has searched by words. */
  byMeaning: boolean;
  fields: ReadonlyMap<string, FieldKind>;
  choices: ReadonlyMap<string, FacetValue[]>;
}

export const PAGE = 20;
export const REACHABLE_HITS = 10_000;
export const VALUES_SHOWN = 10;
export const BY_DISTANCE = "@distance";
const CHOICES_MAX = 6;
const NUMBERS_MAX = 6;
const CHOICE_LENGTH_MAX = 40;
const NAME_LENGTH_MAX = 64;

export const fieldName = (field: string): string =>
  /^[\p{L}_][\p{L}\p{N}_.]*$/u.test(field) && !/^(?:has|and|or|not)$/i.test(field)
    ? field
    : `"${field.replace(/["\\]/g, "\\$&")}"`;

/** Its strings, numbers and booleans, by the names that filters use. */
function* leaves(value: unknown, path = "", depth = 0): Generator<[string, unknown]> {
  if (typeof value !== "object") {
    if (path) yield [path, value];
  } else if (value !== null && depth < 4) {
    for (const [name, inner] of Object.entries(value).slice(0, 50)) {
      yield* leaves(inner, Array.isArray(value) ? path : path ? `${path}.${name}` : name, depth + 1);
    }
  }
}

function kindOfField(value: unknown): FieldKind | null {
  if (typeof value === "number") return "number";
  if (typeof value !== "string") return "choice";
  if (/^\d{4}-\d\d-\d\d/.test(value)) return "time";
  return value.length <= CHOICE_LENGTH_MAX ? "choice" : null;
}

function fieldsOf(hits: Hit[], known: Results["fields"], geo: string[]): Results["fields"] {
  const fields = new Map<string, FieldKind | null>();
  for (const hit of hits.filter((one) => kindOf(one.media_type) === "json")) {
    for (const [field, value] of leaves(JSON.parse(hit.value))) {
      // Lists of facets and sort keys give these signs a meaning. An id or half a point narrows nothing down.
      if (
        fields.get(field) !== null &&
        !/[,:"]|^[-@\s]|\s$/.test(field) &&
        field !== "id" &&
        !geo.some((point) => field.startsWith(`${point}.`)) &&
        field.length <= NAME_LENGTH_MAX
      )
        fields.set(field, kindOfField(value));
    }
  }
  const found = [...fields].filter((pair): pair is [string, FieldKind] => pair[1] !== null);
  return new Map([...known, ...found.filter(([field]) => !known.has(field))]);
}

export const fieldsOfKind = (fields: Results["fields"], kind: FieldKind): string[] =>
  [...fields].flatMap(([field, its]) => (its === kind ? field : []));

const facetsOf = (fields: Results["fields"]) => [
  ...fieldsOfKind(fields, "choice").slice(0, CHOICES_MAX),
  ...fieldsOfKind(fields, "number").slice(0, NUMBERS_MAX),
];

/** In the syntax of JSON. A whole number keeps its digits. */
const numberIn = (typed: string) => String(/^-?\d+$/.test(typed) ? BigInt(typed) : Number(typed));

function filterOf({ filter, ticked, ranges }: Query, except?: string): string | undefined {
  const parts = filter.trim() ? [filter.trim()] : [];
  for (const [field, values] of ticked) {
    if (field !== except && values.length > 0) parts.push(values.map((one) => one.filter).join(" OR "));
  }
  for (const [field, { min, max }] of ranges) {
    if (min) parts.push(`${fieldName(field)}>=${numberIn(min)}`);
    if (max) parts.push(`${fieldName(field)}<=${numberIn(max)}`);
  }
  return parts.length > 1 ? parts.map((part) => `(${part})`).join(" ") : parts[0];
}

export const isNarrowed = ({ filter, near, box }: actions.Search): boolean => Boolean(filter ?? near ?? box);

/** The order by distance waits for its point. */
export const sortOf = ({ sort, place }: Query): string => (sort === BY_DISTANCE && !placeOf(place).near ? "" : sort);

function searchOf(query: Query, byMeaning: boolean): actions.Search {
  const typed = !["", "*"].includes(query.q.trim());
  const mode = typed && byMeaning ? query.mode : "text";
  const boosts = partsOf(query.boost, "\n");
  return {
    q: typed ? query.q : "*",
    mode,
    as_you_type: (typed && mode !== "semantic") || undefined,
    relevant: mode !== "text" || undefined,
    min_similarity: mode === "text" || query.distant ? undefined : "auto",
    collection: query.collection || undefined,
    filter: filterOf(query),
    ...placeOf(query.place),
    boost: boosts.length > 0 ? boosts : undefined,
    sort: sortOf(query) || undefined,
    limit: PAGE,
    offset: query.page * PAGE || undefined,
    explain: typed || boosts.length > 0 || undefined,
  };
}

/** A node ends a page of large values early, and the next page would skip the rest. */
async function filled(first: Found, search: actions.Search, find: (search: actions.Search) => Promise<Found>) {
  const { offset = 0 } = search;
  const hits = [...first.hits];
  while (hits.length > 0 && hits.length < Math.min(PAGE, first.total - offset)) {
    const next = offset + hits.length;
    const more = await find({ ...search, offset: next, limit: Math.min(PAGE, REACHABLE_HITS - next) });
    if (more.hits.length === 0) break;
    hits.push(...more.hits);
  }
  return { ...first, hits: hits.slice(0, PAGE) };
}

/**
 * `geo`: the fields that have points.
 * `last`: the results that are shown. Their fields keep their order, and stay while they are in use.
 */
export async function runQuery(
  query: Query,
  geo: string[],
  last: Results | undefined,
  signal: AbortSignal,
): Promise<Results> {
  const find = (search: actions.Search) => ask<Found>(actions.search(search), { signal });
  const sameData = last?.query.collection === query.collection;
  let byMeaning = !sameData || last.byMeaning;
  let search = searchOf(query, byMeaning);
  const first = await find(search).catch((error: unknown) => {
    const noModel = error instanceof Failure && (error.problem === "search-off" || /\bvector\b/.test(error.message));
    if (search.mode === "text" || !noModel) throw error;
    byMeaning = false;
    return find((search = searchOf(query, false)));
  });
  const found = await filled(first, search, find);

  const inUse = (field: string) =>
    Boolean(query.ticked.get(field)?.length || query.sought.get(field)) ||
    query.ranges.has(field) ||
    query.sort.startsWith(`${field}:`);
  const kept = [...(sameData ? last.fields : [])].filter(([field]) => inUse(field));
  const all = fieldsOf(found.hits, new Map(kept), geo);
  // One more than is shown tells whether there are more.
  const facet = (field: string) => ({
    field,
    limit: VALUES_SHOWN + 1,
    query: query.sought.get(field)?.trim() || undefined,
  });
  // The limit stays that of the hits, because it decides whether partial matches count.
  const count = (facets: string[], except?: string) =>
    find({
      ...search,
      filter: filterOf(query, except),
      facets: facets.map(facet),
      offset: undefined,
      explain: undefined,
      values: false,
      highlights: false,
    }).catch((error: unknown) => {
      // The user has not chosen these fields, so the hits stay if one cannot be counted.
      if (!(error instanceof Failure && error.problem === "bad-search")) throw error;
      return { ...found, warnings: [error.message] };
    });
  const facets = facetsOf(all);
  // The values of one field are alternatives, so they are counted without that field's own filter.
  const ticked = facets.filter((field) => query.ticked.get(field)?.length);
  const [counts, ...alternatives] = await Promise.all([
    facets.length > 0 ? count(facets) : found,
    ...ticked.map((field) => count([field], field)),
  ]);
  const choices = new Map([counts, ...alternatives].flatMap((one) => Object.entries(one.facets ?? {})));
  const order = [...(last?.fields.keys() ?? []), ...all.keys()];
  const fields = new Map([...all].sort(([a], [b]) => order.indexOf(a) - order.indexOf(b)));
  const warnings = [...new Set([found, counts].flatMap((one) => one.warnings ?? []))];
  return { ...found, facet_stats: counts.facet_stats, warnings, query, search, byMeaning, fields, choices };
}
