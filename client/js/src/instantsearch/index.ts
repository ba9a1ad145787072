// Lets InstantSearch (instantsearch.js, and its forms for React and Vue) and Autocomplete search in troupe.

import type { Client } from "../client.js";
import type { Freshness } from "../search.js";
import { Adapter } from "./adapter.js";
import type { InstantSearchHit } from "./hits.js";
import type { AdapterOptions, IndexOptions } from "./parameters.js";
import { askedBy, type InstantSearchParameters, type InstantSearchRequest } from "./requests.js";
import type { FacetSearchResult, InstantSearchResult } from "./results.js";
import { onceEach, type Warn } from "./warnings.js";

export type { AdapterOptions, FacetSearchResult, IndexOptions, InstantSearchHit, InstantSearchRequest };
export type { InstantSearchResult };

/** The form of version 5 of Algolia's client. */
export interface FacetSearchRequest {
  indexName: string;
  facetName: string;
  searchForFacetValuesRequest?: Pick<InstantSearchParameters, "facetQuery" | "maxFacetHits"> | undefined;
}

/** For the option `searchClient` of InstantSearch. */
export interface SearchClient {
  /** The result for a request with `type: "facet"` is a `FacetSearchResult`. */
  search<T = InstantSearchHit>(
    requests: readonly InstantSearchRequest[] | { requests: readonly InstantSearchRequest[] },
  ): Promise<{ results: InstantSearchResult<T>[] }>;
  searchForFacetValues(requests: readonly InstantSearchRequest[]): Promise<FacetSearchResult[]>;
  searchForFacetValues(request: FacetSearchRequest): Promise<FacetSearchResult>;
}

/**
 * Autocomplete refuses a client without these credentials. Where InstantSearch finds a transporter, it puts the
 * results of server-side rendering into its cache, which here keeps nothing.
 */
const TRANSPORTER = {
  headers: { "x-algolia-application-id": "troupe", "x-algolia-api-key": "none" },
  responsesCache: {
    get: (_key: unknown, load: () => unknown) => load(),
    set: (_key: unknown, value: unknown) => Promise.resolve(value),
  },
};

export interface WarningOptions {
  /** Is told once of each parameter that has no effect, and of each warning of a node. By default `console.warn`. */
  onWarning?: Warn | undefined;
}

/** @param options parameters for all searches, such as `mode` or `fields`, and `indexes` */
export function createSearchClient(
  db: Pick<Client, "searchMany">,
  options: AdapterOptions & Freshness & WarningOptions = {},
): SearchClient {
  const { signal, consistency, minRevision, waitVectors, timeout, onWarning, ...parameters } = options;
  const freshness = { signal, consistency, minRevision, waitVectors, timeout };
  const adapter = new Adapter(db, parameters, freshness, onceEach(onWarning));

  async function searchForFacetValues(given: readonly InstantSearchRequest[] | FacetSearchRequest) {
    const answer = (requests: readonly InstantSearchRequest[]) =>
      adapter.answer(requests.map((request) => ({ ...askedBy(request), forFacet: true })));
    if (!("indexName" in given)) return answer(given);
    const { searchForFacetValuesRequest, ...names } = given;
    return (await answer([{ ...names, ...searchForFacetValuesRequest }]))[0];
  }

  return {
    ...{ transporter: TRANSPORTER },
    async search<T>(given: Parameters<SearchClient["search"]>[0]) {
      const requests = "requests" in given ? given.requests : given;
      return { results: (await adapter.answer<T>(requests.map(askedBy))) as InstantSearchResult<T>[] };
    },
    searchForFacetValues: searchForFacetValues as SearchClient["searchForFacetValues"],
  };
}
