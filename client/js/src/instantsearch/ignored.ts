// Tells which parameters of a request have no effect.

import type { InstantSearchParameters } from "./requests.js";
import type { Warn } from "./warnings.js";

const ANY = "any";

/** The values that are carried out. places.ts has its own warnings. */
const CARRIED_OUT: Record<keyof InstantSearchParameters, typeof ANY | unknown[]> = {
  query: ANY,
  page: ANY,
  hitsPerPage: ANY,
  offset: ANY,
  length: ANY,
  facets: ANY,
  maxValuesPerFacet: ANY,
  facetFilters: ANY,
  numericFilters: ANY,
  tagFilters: ANY,
  optionalFilters: ANY,
  sumOrFiltersScores: ANY,
  filters: ANY,
  // troupe corrects only the words that no value has, which is what "min" asks for.
  typoTolerance: [true, false, "true", "false", "min"],
  queryType: ["prefixLast", "prefixNone"],
  removeWordsIfNoResults: ["none", "allOptional"],
  distinct: [true, false, 0, 1],
  restrictSearchableAttributes: ANY,
  attributesToRetrieve: ANY,
  attributesToHighlight: ANY,
  attributesToSnippet: ANY,
  snippetEllipsisText: ANY,
  highlightPreTag: ANY,
  highlightPostTag: ANY,
  facetName: ANY,
  facetQuery: ANY,
  maxFacetHits: ANY,
  aroundLatLng: ANY,
  aroundRadius: ANY,
  insideBoundingBox: ANY,
  insidePolygon: ANY,
  aroundLatLngViaIP: ANY,
  aroundPrecision: ANY,
};

/** What troupe always does. */
const FIXED: Record<string, unknown> = {
  advancedSyntax: false,
  allowTyposOnNumericTokens: false,
  analytics: false,
  clickAnalytics: false,
  enableABTest: false,
  enablePersonalization: false,
  enableReRanking: false,
  enableRules: true,
  facetingAfterDistinct: true,
  getRankingInfo: false,
  minWordSizefor1Typo: 4,
  minWordSizefor2Typos: 8,
  percentileComputation: false,
  replaceSynonymsInHighlight: false,
  restrictHighlightAndSnippetArrays: false,
  sortFacetValuesBy: "count",
  synonyms: true,
};

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || value === "" || (Array.isArray(value) && value.length === 0);
}

export function warnOfIgnored(params: InstantSearchParameters, warn: Warn): void {
  for (const [name, value] of Object.entries(params) as [keyof InstantSearchParameters, unknown][]) {
    const values = Object.hasOwn(CARRIED_OUT, name) ? CARRIED_OUT[name] : Object.hasOwn(FIXED, name) ? [FIXED[name]] : [];
    if (isEmpty(value) || values === ANY || values.includes(value)) continue;
    const possible = values.map((one) => JSON.stringify(one)).join(", ");
    warn(`${name} is ignored: ${possible ? `it can only be ${possible}` : "troupe has no such parameter"}`);
  }
}
