// Lets InstantSearch (instantsearch.js, and its forms for React and Vue) search in troupe.

import type { Client } from "../client.js";
import { BadSearch, InvalidRequest } from "../errors.js";
import type { FacetValue, Freshness, SearchResult } from "../search.js";
import { beginningsIn, highlighted, hitOf, type InstantSearchHit } from "./hits.js";
import {
  type AdapterOptions,
  FACET_VALUES_MAX,
  facetSearchOf,
  type IndexOptions,
  type InstantSearchRequest,
  optionsOf,
  pageOf,
  REACHABLE_HITS,
  type Search,
  searchesOf,
} from "./parameters.js";
import { hasPlace, withoutPlace } from "./places.js";
import { onceEach, type Warn } from "./warnings.js";

export type { AdapterOptions, IndexOptions, InstantSearchHit, InstantSearchRequest };

/** In one request to a node. */
const SEARCHES_MAX = 32;

export interface InstantSearchResult<T = InstantSearchHit> {
  index: string;
  query: string;
  params: string;
  hits: (T & { objectID: string })[];
  nbHits: number;
  page: number;
  nbPages: number;
  hitsPerPage: number;
  facets: Record<string, Record<string, number>>;
  facets_stats: Record<string, { min: number; max: number }>;
  exhaustiveNbHits: boolean;
  exhaustiveFacetsCount: boolean;
  processingTimeMS: number;
}

export interface FacetSearchResult {
  facetHits: { value: string; highlighted: string; count: number }[];
  exhaustiveFacetsCount: boolean;
}

/** For the option `searchClient` of InstantSearch. */
export interface SearchClient {
  search<T = InstantSearchHit>(
    requests: readonly InstantSearchRequest[],
  ): Promise<{ results: InstantSearchResult<T>[] }>;
  searchForFacetValues(requests: readonly InstantSearchRequest[]): Promise<FacetSearchResult[]>;
}

/** InstantSearch knows only strings, so the number 2024 and the string "2024" count together. */
function countsOf(values: FacetValue[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { value, count } of values) counts.set(String(value), count + (counts.get(String(value)) ?? 0));
  return counts;
}

function mapValues<From, To>(record: Record<string, From>, change: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));
}

function resultOf<T>(
  { indexName, params = {} }: InstantSearchRequest,
  found: SearchResult,
  options: AdapterOptions,
): InstantSearchResult<T> {
  const { geoField } = optionsOf(indexName, options);
  const { page, hitsPerPage } = pageOf(params);
  const nbPages = hitsPerPage === 0 ? 0 : Math.ceil(Math.min(found.total, REACHABLE_HITS) / hitsPerPage);
  return {
    index: indexName,
    query: params.query ?? "",
    params: "",
    hits: page < nbPages ? found.hits.map((hit) => hitOf(hit, params, geoField) as T & { objectID: string }) : [],
    nbHits: found.total,
    page,
    nbPages,
    hitsPerPage,
    facets: mapValues(found.facets, (values) => Object.fromEntries(countsOf(values))),
    facets_stats: mapValues(found.facetStats, ({ min, max }) => ({ min: Number(min), max: Number(max) })),
    exhaustiveNbHits: true,
    exhaustiveFacetsCount: true,
    processingTimeMS: Math.ceil(found.tookMs),
  };
}

function facetQueryOf({ params }: InstantSearchRequest): string {
  return params?.facetQuery?.trim() ?? "";
}

/** @param searched whether the node has left out the values that do not match */
function facetResultOf(request: InstantSearchRequest, found: SearchResult, searched: boolean): FacetSearchResult {
  const { params = {} } = request;
  const typed = facetQueryOf(request);
  const values = Object.values(found.facets)[0] ?? [];
  return {
    facetHits: [...countsOf(values)]
      .filter(([value]) => searched || value.toLowerCase().includes(typed.toLowerCase()))
      .slice(0, params.maxFacetHits ?? 10)
      .map(([value, count]) => ({
        value,
        count,
        highlighted: highlighted(value, beginningsIn(value, typed), params).value,
      })),
    exhaustiveFacetsCount: values.length < FACET_VALUES_MAX,
  };
}

/** The number of the search whose place was refused, because its index has no points or the node is older. */
function searchWithoutPoints(error: unknown): number | undefined {
  if (!(error instanceof InvalidRequest) || !/in its setting geo|"(near|box)" is not known/.test(error.message))
    return undefined;
  return Number(/searches\[(\d+)\]/.exec(`${error instanceof BadSearch ? error.part : ""} ${error.message}`)?.[1] ?? 0);
}

export interface WarningOptions {
  /** Is told once of each parameter that has no effect. By default `console.warn`. */
  onWarning?: Warn | undefined;
}

/** @param options parameters for all searches, such as `mode` or `fields`, and `indexes` */
export function createSearchClient(
  db: Pick<Client, "searchMany">,
  options: AdapterOptions & Freshness & WarningOptions = {},
): SearchClient {
  const { signal, consistency, minRevision, waitVectors, timeout, onWarning, ...parameters } = options;
  const freshness = { signal, consistency, minRevision, waitVectors, timeout };
  const warn = onceEach(onWarning);
  type Translate = (requests: readonly InstantSearchRequest[]) => Search[];

  async function find(requests: readonly InstantSearchRequest[], translate: Translate): Promise<SearchResult[]> {
    try {
      return await db.searchMany(translate(requests), freshness);
    } catch (error) {
      const refused = requests[searchWithoutPoints(error) ?? -1];
      if (!refused?.params || !hasPlace(refused.params)) throw error;
      warn(`aroundLatLng and insideBoundingBox are ignored: "${refused.indexName}" is no collection with points`);
      const placeless = { ...refused, params: withoutPlace(refused.params) };
      return find(
        requests.map((one) => (one === refused ? placeless : one)),
        translate,
      );
    }
  }

  async function answer<Result>(
    requests: readonly InstantSearchRequest[],
    translate: Translate,
    convert: (request: InstantSearchRequest, found: SearchResult) => Result,
  ): Promise<Result[]> {
    const found: SearchResult[] = [];
    for (let at = 0; at < requests.length; at += SEARCHES_MAX)
      found.push(...(await find(requests.slice(at, at + SEARCHES_MAX), translate)));
    return requests.flatMap((request, at) => (found[at] ? [convert(request, found[at])] : []));
  }

  const searchFacets = (requests: readonly InstantSearchRequest[], onNode: boolean) =>
    answer(
      requests,
      (some) => some.map((request) => facetSearchOf(request, parameters, onNode ? facetQueryOf(request) : "", warn)),
      (request, found) => facetResultOf(request, found, onNode),
    );

  return {
    search: async <T>(requests: readonly InstantSearchRequest[]) => ({
      results: await answer(
        requests,
        (some) => searchesOf(some, parameters, warn),
        (request, found) => resultOf<T>(request, found, parameters),
      ),
    }),
    async searchForFacetValues(requests) {
      try {
        return await searchFacets(requests, true);
      } catch (error) {
        // Nodes of release 0.3.0 do not know the query of a facet, but list its most frequent values.
        if (error instanceof InvalidRequest && /facets.*"query"/.test(error.message))
          return searchFacets(requests, false);
        throw error;
      }
    },
  };
}
