// Translates the result of a search into what InstantSearch expects.

import type { FacetValue, SearchResult } from "../search.js";
import { beginningsIn, highlighted, hitOf, type InstantSearchHit } from "./hits.js";
import { FACET_VALUES_MAX, facetQueryOf, REACHABLE_HITS } from "./parameters.js";
import { type Asked, pageOf } from "./requests.js";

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
  /** For `dynamicWidgets`. */
  renderingContent?: { facetOrdering: { facets: { order: string[] } } };
}

export interface FacetSearchResult {
  facetHits: { value: string; highlighted: string; count: number }[];
  exhaustiveFacetsCount: boolean;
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

export function resultOf<T>(
  { indexName, params }: Asked,
  found: SearchResult,
  geoField: string | undefined,
): InstantSearchResult<T> {
  const { page, hitsPerPage, first } = pageOf(params);
  const reachable = Math.min(found.total, REACHABLE_HITS);
  const hits = first < reachable ? found.hits.slice(0, hitsPerPage) : [];
  return {
    index: indexName,
    query: params.query ?? "",
    params: "",
    hits: hits.map((hit) => hitOf(hit, params, geoField) as T & { objectID: string }),
    nbHits: found.total,
    page,
    nbPages: hitsPerPage === 0 ? 0 : Math.ceil(reachable / hitsPerPage),
    hitsPerPage,
    facets: mapValues(found.facets, (values) => Object.fromEntries(countsOf(values))),
    facets_stats: mapValues(found.facetStats, ({ min, max }) => ({ min: Number(min), max: Number(max) })),
    exhaustiveNbHits: !found.countsCut,
    exhaustiveFacetsCount: !found.countsCut,
    processingTimeMS: Math.ceil(found.tookMs),
  };
}

export function facetResultOf(request: Asked, found: SearchResult): FacetSearchResult {
  const { params } = request;
  const typed = facetQueryOf(request);
  const values = Object.values(found.facets)[0] ?? [];
  return {
    facetHits: [...countsOf(values)]
      .slice(0, params.maxFacetHits ?? 10)
      .map(([value, count]) => ({
        value,
        count,
        highlighted: highlighted(value, beginningsIn(value, typed), params).value,
      })),
    exhaustiveFacetsCount: values.length < FACET_VALUES_MAX && !found.countsCut,
  };
}
