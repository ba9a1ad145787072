// Answers a list of requests, with as many calls to the nodes as that takes.

import type { Client } from "../client.js";
import { BadSearch, InvalidRequest } from "../errors.js";
import type { Freshness, SearchResult } from "../search.js";
import { facetsIn, SAMPLE_SIZE } from "./all_facets.js";
import { type AdapterOptions, FACETS_MAX, optionsOf, REACHABLE_HITS, type Search, searchesOf } from "./parameters.js";
import { hasPlace, withoutPlace } from "./places.js";
import { type Asked, pageOf } from "./requests.js";
import { facetResultOf, type FacetSearchResult, type InstantSearchResult, resultOf } from "./results.js";
import type { Warn } from "./warnings.js";

/** In one request to a node. */
const SEARCHES_MAX = 32;

/** The number of the search whose place was refused, because its index has no points. */
function searchWithoutPoints(error: unknown): number | undefined {
  if (!(error instanceof InvalidRequest) || !error.message.includes("in its setting geo")) return undefined;
  return Number(/searches\[(\d+)\]/.exec(`${error instanceof BadSearch ? error.part : ""} ${error.message}`)?.[1] ?? 0);
}

const facetsOf = ({ params }: Asked) => [params.facets ?? [], params.facetName ?? []].flat();

export type Searcher = Pick<Client, "searchMany"> & { readonly token?: string | undefined };

export class Adapter {
  /** By index: what "*" stands for. Another token may see other fields. */
  private readonly sampled = new Map<string, { token: string | undefined; fields: string[] }>();

  constructor(
    private readonly db: Searcher,
    private readonly options: AdapterOptions,
    private readonly freshness: Freshness,
    private readonly warn: Warn,
  ) {}

  async answer<T>(requests: readonly Asked[]): Promise<(InstantSearchResult<T> | FacetSearchResult)[]> {
    const orders: (string[] | undefined)[] = [];
    for (const asked of requests) orders.push(await this.orderOfFacets(asked));
    const explicit = requests.map((asked, at) => this.withAllFacets(asked, orders[at] ?? []));
    const facets = [...explicit.flatMap(facetsOf), ...orders.flatMap((order) => order ?? [])];
    const results = [];
    for (let at = 0; at < explicit.length; at += SEARCHES_MAX)
      results.push(...(await this.find<T>(explicit.slice(at, at + SEARCHES_MAX), facets)));
    return results.map((result, at) => {
      const order = orders[at];
      return order ? { ...result, renderingContent: { facetOrdering: { facets: { order } } } } : result;
    });
  }

  /** Those of the option `facets`, or else of a sample if the request asks for all. */
  private async orderOfFacets(asked: Asked): Promise<string[] | undefined> {
    const { facets, collection, prefix, filter } = optionsOf(asked.indexName, this.options);
    if (facets) return facets.map((facet) => (typeof facet === "string" ? facet : facet.field));
    if (asked.forFacet || !facetsOf(asked).includes("*")) return undefined;
    const known = this.sampled.get(asked.indexName);
    if (known && known.token === this.db.token) return known.fields;
    const search = { q: "*", collection, prefix, filter, limit: SAMPLE_SIZE, highlights: false };
    const { token } = this.db; // Before the search, since somebody else may sign in meanwhile.
    const fields = facetsIn((await this.db.searchMany([search], this.freshness))[0]?.hits ?? []);
    if (fields.length > 0 && token === this.db.token) this.sampled.set(asked.indexName, { token, fields });
    return fields;
  }

  private withAllFacets(asked: Asked, all: readonly string[]): Asked {
    const given = [asked.params.facets ?? []].flat();
    if (!given.includes("*")) return asked;
    const facets = [...new Set([...given.filter((field) => field !== "*"), ...all])];
    if (facets.length > FACETS_MAX) this.warn(`facets: "*" stands for ${FACETS_MAX} fields; choose with the option facets`);
    return { ...asked, params: { ...asked.params, facets: facets.slice(0, FACETS_MAX) } };
  }

  private async find<T>(
    requests: readonly Asked[],
    facets: readonly string[],
  ): Promise<(InstantSearchResult<T> | FacetSearchResult)[]> {
    const searches = searchesOf(requests, { options: this.options, warn: this.warn, facets });
    let all: SearchResult[];
    try {
      all = await this.db.searchMany(searches, this.freshness);
    } catch (error) {
      const refused = requests[searchWithoutPoints(error) ?? -1];
      if (!refused || !hasPlace(refused.params)) throw error;
      const { geoField } = optionsOf(refused.indexName, this.options);
      const points = geoField === undefined ? "points" : `points in "${geoField}"`;
      this.warn(`aroundLatLng and insideBoundingBox are ignored: "${refused.indexName}" is no collection with ${points}`);
      const changed = requests.map((one) => (one === refused ? { ...one, params: withoutPlace(one.params) } : one));
      return this.find(changed, facets);
    }
    const results = [];
    for (const [at, asked] of requests.entries()) {
      const [search, found] = [searches[at], all[at]];
      if (!search || !found) continue;
      found.warnings.forEach((warning) => this.warn(warning));
      const { geoField } = optionsOf(asked.indexName, this.options);
      results.push(
        asked.forFacet
          ? facetResultOf(asked, found)
          : resultOf<T>(asked, await this.filled(asked, search, found), geoField),
      );
    }
    return results;
  }

  /** A node ends a page of large values early, and the next page would skip the rest. */
  private async filled(asked: Asked, search: Search, found: SearchResult): Promise<SearchResult> {
    const { first, hitsPerPage } = pageOf(asked.params);
    const hits = [...found.hits];
    while (hits.length > 0 && first + hits.length < Math.min(first + hitsPerPage, found.total, REACHABLE_HITS)) {
      const offset = first + hits.length;
      const limit = Math.min(search.limit ?? 1, REACHABLE_HITS - offset);
      const [more] = await this.db.searchMany([{ ...search, facets: [], offset, limit }], this.freshness);
      if (!more?.hits.length) break;
      hits.push(...more.hits);
    }
    return { ...found, hits };
  }
}
