// Translates the search parameters of InstantSearch, which are Algolia's.

import { InvalidRequest } from "../errors.js";
import { quoted, type SearchParameters } from "../search.js";

/** Limits of the nodes. */
export const REACHABLE_HITS = 10_000;
export const FACET_VALUES_MAX = 1000;

/** Conditions that must all hold. Of an inner array one must. */
type Conditions = string | readonly (string | readonly string[])[];

export interface InstantSearchParameters {
  query?: string | undefined;
  page?: number | undefined;
  hitsPerPage?: number | undefined;
  facets?: string | readonly string[] | undefined;
  maxValuesPerFacet?: number | undefined;
  facetFilters?: Conditions | undefined;
  numericFilters?: Conditions | undefined;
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

export interface AdapterOptions extends SearchParameters {
  /** Parameters for single indexes, by name. Without a `prefix` or `collection`, an index is the prefix `NAME/`. */
  indexes?: Record<string, SearchParameters> | undefined;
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

/** The name of an index may end with an order: "products:price:desc". */
export function searchOf(
  { indexName, params = {} }: InstantSearchRequest,
  options: AdapterOptions,
): SearchParameters & { q: string } {
  const { indexes = {}, ...common } = options;
  const [name = "", ...order] = Object.hasOwn(indexes, indexName) ? [indexName] : indexName.split(":");
  const own: SearchParameters = { ...common, ...(Object.hasOwn(indexes, name) ? indexes[name] : {}) };
  const { mode, minSimilarity, relevant = true, ...base } = own;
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
  const selected = params.attributesToRetrieve;
  return {
    // Values with only some of the words would come and go with each refinement, and no count would hold.
    ...(mode !== "semantic" && own.syntax !== "query" && { asYouType: true, fill: 0 }),
    ...base,
    ...(q !== "*" && mode !== undefined && mode !== "text" && { mode, minSimilarity, relevant }),
    q,
    prefix: own.prefix ?? (own.collection === undefined ? `${name}/` : undefined),
    sort: order.length > 0 ? order.join(":") : own.sort,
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
