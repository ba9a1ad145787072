// Lets InstantSearch (instantsearch.js, and its forms for React and Vue) search in troupe.

import type { Client } from "../client.js";
import type { FacetValue, Freshness, SearchResult } from "../search.js";
import { highlighted, hitOf, type InstantSearchHit } from "./hits.js";
import {
  type AdapterOptions,
  FACET_VALUES_MAX,
  type InstantSearchRequest,
  pageOf,
  REACHABLE_HITS,
  searchOf,
} from "./parameters.js";

export type { AdapterOptions, InstantSearchHit, InstantSearchRequest };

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

function resultOf<T>({ indexName, params = {} }: InstantSearchRequest, found: SearchResult): InstantSearchResult<T> {
  const { page, hitsPerPage } = pageOf(params);
  const nbPages = hitsPerPage === 0 ? 0 : Math.ceil(Math.min(found.total, REACHABLE_HITS) / hitsPerPage);
  return {
    index: indexName,
    query: params.query ?? "",
    params: "",
    hits: page < nbPages ? found.hits.map((hit) => hitOf(hit, params) as T & { objectID: string }) : [],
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

/** Those of the most frequent values of a facet that contain the typed text. */
function facetSearchOf({ params = {} }: InstantSearchRequest, found: SearchResult): FacetSearchResult {
  const values = Object.values(found.facets)[0] ?? [];
  const typed = new RegExp((params.facetQuery ?? "").trim().replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"), "iu");
  const facetHits = [...countsOf(values)].flatMap(([value, count]) => {
    const match = typed.exec(value);
    if (!match) return [];
    const marks: [number, number][] = match[0] ? [[match.index, match.index + match[0].length]] : [];
    return { value, count, highlighted: highlighted(value, marks, params).value };
  });
  return {
    facetHits: facetHits.slice(0, params.maxFacetHits ?? 10),
    exhaustiveFacetsCount: values.length < FACET_VALUES_MAX,
  };
}

/** @param options parameters for all searches, such as `mode` or `fields`, and `indexes` */
export function createSearchClient(
  db: Pick<Client, "searchMany">,
  options: AdapterOptions & Freshness = {},
): SearchClient {
  const { signal, consistency, minRevision, waitVectors, timeout, ...parameters } = options;
  const freshness = { signal, consistency, minRevision, waitVectors, timeout };

  async function answer<Result>(
    requests: readonly InstantSearchRequest[],
    convert: (request: InstantSearchRequest, found: SearchResult) => Result,
  ): Promise<Result[]> {
    const results: Result[] = [];
    for (let at = 0; at < requests.length; at += SEARCHES_MAX) {
      const some = requests.slice(at, at + SEARCHES_MAX);
      const found = await db.searchMany(
        some.map((request) => searchOf(request, parameters)),
        freshness,
      );
      results.push(...some.flatMap((request, place) => (found[place] ? [convert(request, found[place])] : [])));
    }
    return results;
  }

  return {
    search: async <T>(requests: readonly InstantSearchRequest[]) => ({ results: await answer(requests, resultOf<T>) }),
    searchForFacetValues: (requests) =>
      answer(
        requests.map(({ indexName, params }) => ({
          indexName,
          params: {
            ...params,
            facets: params?.facetName,
            maxValuesPerFacet: FACET_VALUES_MAX,
            page: 0,
            hitsPerPage: 0,
          },
        })),
        facetSearchOf,
      ),
  };
}
