// Translates the result of a search into what InstantSearch expects.

import type { FacetValue } from "../facets.js";
import { mapValues } from "../json.js";
import type { SearchResult } from "../search.js";
import { beginningsIn, highlighted, hitOf, type InstantSearchHit } from "./hits.js";
import { facetQueryOf, REACHABLE_HITS } from "./parameters.js";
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
  facets_stats: Record<string, { min: number; max: number; sum: number; avg: number }>;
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
    facets_stats: mapValues(found.facetStats, ({ min, max, sum, avg }) => ({
      min: Number(min),
      max: Number(max),
      sum: Number(sum),
      avg,
    })),
    exhaustiveNbHits: !found.countsCut,
    // It says whether the counts are exact, which they are also where `maxValuesPerFacet` cuts the list.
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
    exhaustiveFacetsCount: Object.keys(found.facetsCut).length === 0 && !found.countsCut,
  };
}
