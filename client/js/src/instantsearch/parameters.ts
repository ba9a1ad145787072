// Translates the search parameters of InstantSearch, which are Algolia's.

import { InvalidRequest } from "../errors.js";
import { listOf } from "../options.js";
import { quoted, type SearchParameters } from "../search.js";
import { type GeoParameters, placeOf } from "./places.js";
import type { Warn } from "./warnings.js";

/** Limits of the nodes. */
export const REACHABLE_HITS = 10_000;
export const FACET_VALUES_MAX = 1000;
const BOOST_WEIGHT_MAX = 1000;

/** Conditions that must all hold. Of an inner array one must. */
type Conditions = string | readonly (string | readonly string[])[];

export interface InstantSearchParameters extends GeoParameters {
  query?: string | undefined;
  page?: number | undefined;
  hitsPerPage?: number | undefined;
  facets?: string | readonly string[] | undefined;
  maxValuesPerFacet?: number | undefined;
  facetFilters?: Conditions | undefined;
  numericFilters?: Conditions | undefined;
  /** Facet filters that raise the score, each with an optional weight: "brand:Acme<score=2>". */
  optionalFilters?: Conditions | undefined;
  sumOrFiltersScores?: boolean | undefined;
  /** In troupe's query language. */
  filters?: string | undefined;
  restrictSearchableAttributes?: readonly string[] | undefined;
  attributesToRetrieve?: readonly string[] | undefined;
  attributesToSnippet?: readonly string[] | undefined;
  snippetEllipsisText?: string | undefined;
  highlightPreTag?: string | undefined;
  highlightPostTag?: string | undefined;
  facetName?: string | undefined;
  facetQuery?: string | undefined;
  maxFacetHits?: number | undefined;
}

export interface InstantSearchRequest {
  indexName: string;
  params?: InstantSearchParameters | undefined;
}

export interface IndexOptions extends SearchParameters {
  /** The field of geo searches, whose points become the `_geoloc` of hits. Needed if values have several. */
  geoField?: string | undefined;
}

export interface AdapterOptions extends IndexOptions {
  /** Parameters for single indexes, by name. Without a `prefix` or `collection`, an index is the prefix `NAME/`. */
  indexes?: Record<string, IndexOptions> | undefined;
}

export function pageOf({ page = 0, hitsPerPage = 20 }: InstantSearchParameters): { page: number; hitsPerPage: number } {
  return { page, hitsPerPage };
}

/** "brand:Acme", or "brand:-Acme" for all others. A value that begins with a minus has a backslash before it. */
function facetCondition(condition: string): string {
  const [, field, sign, value = ""] = /^(.*?):(-|\\(?=-))?(.*)$/s.exec(condition) ?? [];
  if (field === undefined) throw new InvalidRequest(`the facet filter "${condition}" is not of the form field:value`);
  // InstantSearch knows only strings, so "2024" may have been a number.
  const typed =
    /^(?:true|false|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?)$/.test(value) && Math.abs(Number(value)) !== Infinity;
  const spellings = typed ? [value, quoted(value)] : [quoted(value)];
  return `${sign === "-" ? "-" : ""}(${spellings.map((one) => `${quoted(field)}=${one}`).join(" OR ")})`;
}

/** "price>=10" */
function numericCondition(condition: string): string {
  const [, field, comparison] = /^(.*?)\s*((?:[<>!]=|[<>=])\s*-?[\d.]+(?:e[+-]?\d+)?)$/s.exec(condition) ?? [];
  if (field === undefined)
    throw new InvalidRequest(`the numeric filter "${condition}" is not of the form field<number`);
  return quoted(field) + (comparison ?? "");
}

function conditionsOf(given: Conditions | undefined, translate = (one: string) => one): (string | string[])[] {
  const all = typeof given === "string" ? [given] : (given ?? []);
  return all
    .filter((one) => one.length > 0)
    .map((one) => (typeof one === "string" ? translate(one) : one.map(translate)));
}

/** Of optional filters of which only the best that holds counts. Each multiplies the score by 1 more than its own. */
function boostsOf(filters: readonly string[]): string[] {
  const scored = filters.map((filter) => {
    const [, condition = "", score = "1"] = /^(.*?)(?:<score=(\d+)>)?$/s.exec(filter) ?? [];
    return { condition: facetCondition(condition), weight: Math.min(Number(score) + 1, BOOST_WEIGHT_MAX) };
  });
  return [...new Set(scored.map(({ weight }) => weight))].map((weight) => {
    const equal = scored.filter((one) => one.weight === weight).map(({ condition }) => condition);
    const better = scored.filter((one) => one.weight > weight).map(({ condition }) => ` -(${condition})`);
    return `(${equal.join(" OR ")})${better.join("")}^${weight}`;
  });
}

function optionalBoosts({ optionalFilters, sumOrFiltersScores }: InstantSearchParameters): string[] {
  const all = conditionsOf(optionalFilters);
  return (sumOrFiltersScores ? all.flat() : all).flatMap((one) => boostsOf([one].flat()));
}

/** The name of an index may end with an order: "products:price:desc". */
export function optionsOf(indexName: string, { indexes = {}, ...common }: AdapterOptions): IndexOptions {
  const [name = "", ...order] = Object.hasOwn(indexes, indexName) ? [indexName] : indexName.split(":");
  const own: IndexOptions = { ...common, ...(Object.hasOwn(indexes, name) ? indexes[name] : {}) };
  return {
    ...own,
    prefix: own.prefix ?? (own.collection === undefined ? `${name}/` : undefined),
    sort: order.length > 0 ? order.join(":") : own.sort,
    geoField: own.geoField ?? own.near?.field ?? own.box?.field,
  };
}

export type Search = SearchParameters & { q: string };

function searchOf({ indexName, params = {} }: InstantSearchRequest, options: AdapterOptions, warn: Warn): Search {
  const own = optionsOf(indexName, options);
  const { mode, minSimilarity, relevant = true, geoField, ...base } = own;
  const q = params.query?.trim() ? params.query : "*";
  const { page, hitsPerPage } = pageOf(params);
  const offset = Math.min(page * hitsPerPage, REACHABLE_HITS - 1);
  const limit = Math.min(params.maxValuesPerFacet ?? 100, FACET_VALUES_MAX);
  const filter = [
    ...conditionsOf(own.filter),
    ...conditionsOf(params.filters),
    ...conditionsOf(params.facetFilters, facetCondition),
    ...conditionsOf(params.numericFilters, numericCondition),
  ];
  const selected = params.attributesToRetrieve?.map((name) => (name === "_geoloc" ? (geoField ?? name) : name));
  const place = placeOf(params, geoField, warn);
  const boosts = optionalBoosts(params);
  return {
    // Values with only some of the words would come and go with each refinement, and no count would hold.
    ...(mode !== "semantic" && own.syntax !== "query" && { asYouType: true, fill: 0 }),
    ...base,
    ...place,
    ...(boosts.length > 0 && { boost: [...listOf("boost", own.boost ?? []), ...boosts] }),
    ...(q !== "*" && mode !== undefined && mode !== "text" && { mode, minSimilarity, relevant }),
    q,
    // Nodes do not sort a semantic search.
    sort: own.sort ?? (mode === "semantic" && q !== "*" ? undefined : place.sort),
    fields: params.restrictSearchableAttributes?.length ? params.restrictSearchableAttributes : own.fields,
    select: selected?.length && !selected.includes("*") ? selected : own.select,
    filter: filter.length > 0 ? filter : undefined,
    facets: [...new Set([params.facets ?? []].flat())]
      .filter((field) => field !== "*")
      .map((field) => ({ field, limit })),
    offset,
    // Nodes refuse a limit of 0, with which InstantSearch asks for counts.
    limit: Math.max(1, Math.min(hitsPerPage, REACHABLE_HITS - offset)),
    ...(hitsPerPage === 0 && { values: false, highlights: false }),
  };
}

/**
 * With `fill: undefined`, whether partial matches count depends on the `limit`. So a request for counts takes that of
 * the request for hits, which InstantSearch sends before it.
 */
export function searchesOf(requests: readonly InstantSearchRequest[], options: AdapterOptions, warn: Warn): Search[] {
  const limits = new Map<string, number | undefined>();
  return requests.map((request) => {
    const search = searchOf(request, options, warn);
    const subject = JSON.stringify([request.indexName, search.q]);
    if (request.params?.hitsPerPage !== 0) limits.set(subject, search.limit);
    return { ...search, limit: limits.get(subject) ?? search.limit };
  });
}

/** For the values of one facet, with the `limit` of the page that shows it. An empty `query` lists all. */
export function facetSearchOf(
  request: InstantSearchRequest,
  options: AdapterOptions,
  query: string,
  warn: Warn,
): Search {
  const field = request.params?.facetName;
  return {
    ...searchOf(request, options, warn),
    facets: field === undefined ? [] : [{ field, limit: FACET_VALUES_MAX, query: query || undefined }],
    offset: 0,
    values: false,
    highlights: false,
  };
}
