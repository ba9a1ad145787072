// Translates a request of InstantSearch into a search.

import { listOf } from "../options.js";
import type { SearchParameters } from "../search.js";
import { fromAlgolia } from "./algolia_filters.js";
import { conditionsOf, facetCondition, numericConditions, optionalBoosts, tagCondition } from "./conditions.js";
import { warnOfIgnored } from "./ignored.js";
import { fieldOf, placeOf } from "./places.js";
import { type Asked, type InstantSearchParameters, pageOf } from "./requests.js";
import type { Warn } from "./warnings.js";

/** Limits of the nodes. */
export const REACHABLE_HITS = 10_000;
export const FACETS_MAX = 16;
const FACET_VALUES_MAX = 1000;
const PAGE_HITS_MAX = 1000;

export interface IndexOptions extends SearchParameters {
  /** The field of geo searches, whose points become the `_geoloc` of hits. Needed if values have several. */
  geoField?: string | undefined;
  /** The language of the parameter `filters`. The default is Algolia's. */
  filterSyntax?: "troupe" | "algolia" | undefined;
}

export interface AdapterOptions extends IndexOptions {
  /** Parameters for single indexes, by name. Without a `prefix` or `collection`, an index is the prefix `NAME/`. */
  indexes?: Record<string, IndexOptions> | undefined;
}

export type Search = SearchParameters & { q: string };

/** What the searches of one call share. */
export interface Context {
  options: AdapterOptions;
  warn: Warn;
  /** The facets of all its requests. */
  facets: readonly string[];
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

const isPlain = ({ mode, syntax }: IndexOptions) => mode !== "semantic" && syntax !== "query";

/** The parameters about the words of the query. */
function matchingOf(params: InstantSearchParameters, own: IndexOptions, warn: Warn): SearchParameters {
  const { typoTolerance, queryType, removeWordsIfNoResults, distinct } = params;
  const plain = isPlain(own);
  const fill = { none: 0, allOptional: 1 }[removeWordsIfNoResults ?? ""];
  if (!plain && (queryType === "prefixLast" || fill === 1))
    warn("queryType and removeWordsIfNoResults are ignored: they need plain queries, and a search by words");
  if (distinct && own.distinct === undefined) warn("distinct is ignored: the option distinct has to name the field");
  return {
    ...(plain && queryType?.match(/^prefix(?:Last|None)$/) && { asYouType: queryType === "prefixLast" }),
    ...(plain && fill !== undefined && { fill }),
    ...(own.mode !== "semantic" && typoTolerance !== undefined && { typos: String(typoTolerance) !== "false" }),
    ...(distinct !== undefined && !distinct && { distinct: undefined }),
  };
}

/** Whole values are fetched where a list only excludes, and hits.ts leaves out the rest. */
function selectionOf({ attributesToRetrieve }: InstantSearchParameters, own: IndexOptions): SearchParameters["select"] {
  const names = attributesToRetrieve?.filter((name) => !name.startsWith("-") && name !== "objectID");
  if (!names?.length || names.includes("*")) return own.select;
  return names.map((name) => fieldOf(name, own.geoField));
}

function searchOf({ indexName, params }: Asked, { options, warn, facets }: Context): Search {
  warnOfIgnored(params, warn);
  const own = optionsOf(indexName, options);
  const { mode, minSimilarity, relevant = true, ef, textFallback, geoField, filterSyntax, ...base } = own;
  const q = params.query?.trim() ? params.query : "*";
  const { first, hitsPerPage } = pageOf(params);
  const offset = Math.min(first, REACHABLE_HITS - 1);
  const limit = Math.min(params.maxValuesPerFacet ?? 100, FACET_VALUES_MAX);
  const filter = [
    ...conditionsOf(own.filter),
    ...conditionsOf(filterSyntax === "troupe" ? params.filters : fromAlgolia(params.filters ?? "", warn)),
    ...conditionsOf(params.facetFilters, (one) => facetCondition(one, facets)),
    ...numericConditions(params.numericFilters),
    ...conditionsOf(params.tagFilters, tagCondition),
  ];
  const place = placeOf(params, geoField, warn);
  const boosts = optionalBoosts(params, facets);
  return {
    // Values with only some of the words would come and go with each refinement, and no count would hold.
    ...(isPlain(own) && { asYouType: true, fill: 0 }),
    ...base,
    ...matchingOf(params, own, warn),
    ...place,
    ...(boosts.length > 0 && { boost: [...listOf("boost", own.boost ?? []), ...boosts] }),
    ...(q !== "*" && mode !== undefined && mode !== "text" && { mode, minSimilarity, relevant, ef, textFallback }),
    q,
    // Nodes do not sort a semantic search.
    sort: own.sort ?? (mode === "semantic" && q !== "*" ? undefined : place.sort),
    fields: params.restrictSearchableAttributes?.length ? params.restrictSearchableAttributes : own.fields,
    select: selectionOf(params, own),
    filter: filter.length > 0 ? filter : undefined,
    facets: [...new Set([params.facets ?? []].flat())].map((field) => ({ field, limit })),
    offset,
    limit: Math.min(hitsPerPage, PAGE_HITS_MAX, REACHABLE_HITS - offset),
  };
}

/** For the values of one facet, with the `limit` of the page that shows it. */
function facetSearchOf(asked: Asked, context: Context): Search {
  const field = asked.params.facetName;
  return {
    ...searchOf(asked, context),
    facets: field === undefined ? [] : [{ field, limit: FACET_VALUES_MAX, query: facetQueryOf(asked) || undefined }],
    offset: 0,
    values: false,
    highlights: false,
  };
}

export const facetQueryOf = ({ params }: Asked): string => params.facetQuery?.trim() ?? "";

export function searchesOf(requests: readonly Asked[], context: Context): Search[] {
  return requests.map((asked) => (asked.forFacet ? facetSearchOf(asked, context) : searchOf(asked, context)));
}
