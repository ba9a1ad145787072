// The requests of InstantSearch and Autocomplete, whose parameters are Algolia's.

import type { GeoParameters } from "./places.js";

/** Conditions that must all hold. Of an inner array one must. */
export type Conditions = string | readonly Conditions[];

/** Those that are carried out. Any other causes a warning, unless its value is what troupe does anyway. */
export interface InstantSearchParameters extends GeoParameters {
  query?: string | undefined;
  page?: number | undefined;
  hitsPerPage?: number | undefined;
  /** These two replace `page` and `hitsPerPage`. */
  offset?: number | undefined;
  length?: number | undefined;
  facets?: string | readonly string[] | undefined;
  maxValuesPerFacet?: number | undefined;
  facetFilters?: Conditions | undefined;
  numericFilters?: Conditions | undefined;
  /** Values of the field `_tags`. */
  tagFilters?: Conditions | undefined;
  /** Facet filters that raise the score, each with an optional weight: "brand:Acme<score=2>". */
  optionalFilters?: Conditions | undefined;
  sumOrFiltersScores?: boolean | undefined;
  /** In the language that the option `filterSyntax` names. */
  filters?: string | undefined;
  typoTolerance?: boolean | string | undefined;
  queryType?: string | undefined;
  removeWordsIfNoResults?: string | undefined;
  /** Whether the option `distinct` applies. */
  distinct?: boolean | number | undefined;
  restrictSearchableAttributes?: readonly string[] | undefined;
  attributesToRetrieve?: readonly string[] | undefined;
  attributesToHighlight?: readonly string[] | undefined;
  attributesToSnippet?: readonly string[] | undefined;
  snippetEllipsisText?: string | undefined;
  highlightPreTag?: string | undefined;
  highlightPostTag?: string | undefined;
  facetName?: string | undefined;
  facetQuery?: string | undefined;
  maxFacetHits?: number | undefined;
}

/** Parameters may also stand beside `indexName`, as Autocomplete's `query` does. */
export interface InstantSearchRequest extends InstantSearchParameters {
  indexName: string;
  /** A string has the form of a URL's query. */
  params?: InstantSearchParameters | string | undefined;
  /** "facet" searches the values of `facet`. */
  type?: string | undefined;
  facet?: string | undefined;
}

/** A request with all its parameters in one place. */
export interface Asked {
  indexName: string;
  params: InstantSearchParameters;
  /** It searches the values of the facet `params.facetName`. */
  forFacet: boolean;
}

const TEXTS = /^(?:query|facetQuery|facetName|filters|snippetEllipsisText|highlightP\w+Tag)$/;

/** Lists, numbers and booleans are written as JSON. */
function parametersIn(encoded: string): [string, unknown][] {
  const all: [string, unknown][] = [];
  new URLSearchParams(encoded).forEach((text, name) => {
    const isJson = !TEXTS.test(name) && /^(?:\[.*\]|\d+|true|false)$/s.test(text);
    all.push([name, isJson ? (JSON.parse(text) as unknown) : text]);
  });
  return all;
}

export function askedBy({ indexName, params, type, facet, ...beside }: InstantSearchRequest): Asked {
  const all = typeof params === "string" ? parametersIn(params) : Object.entries(params ?? {});
  const given = all.filter(([, value]) => value !== undefined);
  return {
    indexName,
    params: { ...beside, ...(facet !== undefined && { facetName: facet }), ...Object.fromEntries(given) },
    forFacet: type === "facet",
  };
}

export function pageOf(params: InstantSearchParameters): { page: number; hitsPerPage: number; first: number } {
  const { page = 0, offset, length } = params;
  const hitsPerPage = length ?? params.hitsPerPage ?? 20;
  if (offset === undefined) return { page, hitsPerPage, first: page * hitsPerPage };
  return { page: hitsPerPage === 0 ? 0 : Math.floor(offset / hitsPerPage), hitsPerPage, first: offset };
}

/** Whether a list of attributes names this field, or one around it. "*" names all, and "-name" takes one out. */
export function isListed(field: string, attributes: readonly string[]): boolean {
  const names = (attribute: string) => field === attribute || field.startsWith(`${attribute}.`);
  return (
    attributes.some((one) => one === "*" || names(one)) &&
    !attributes.some((one) => one.startsWith("-") && names(one.slice(1)))
  );
}
