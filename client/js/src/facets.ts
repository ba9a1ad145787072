// Facets: the counts of a field's values among the matches of a search, their buckets, and their statistics.

import { mapValues } from "./json.js";

export type TimeUnit = "hour" | "day" | "week" | "month" | "quarter" | "year";

export interface Facet {
  field: string;
  /** By default 10 values, or 10,000 buckets. */
  limit?: number | undefined;
  /** Only the values in which each of these words begins a word. Not with `by`. */
  query?: string | undefined;
  /** Counts buckets in place of values: by a unit of time, by a width, or between ascending bounds. */
  by?: TimeUnit | number | bigint | readonly (number | bigint)[] | undefined;
  /** Of a unit of time, such as "Europe/Berlin" or "+02:00". The default is UTC. */
  zone?: string | undefined;
  /** Each entry gets the statistics of these fields. */
  stats?: readonly string[] | undefined;
  /** Orders the values by a statistic, such as "sum(cents):desc". Not with `by`. */
  sort?: string | undefined;
}

/** Of the numbers in a field. Each element of an array counts. A whole number beyond 2^53 is a bigint. */
export interface FacetStats {
  count: number;
  sum: number | bigint;
  /** These three are null if `count` is 0. */
  min: number | bigint | null;
  max: number | bigint | null;
  avg: number | null;
}

/** The statistics of a field that has numbers. */
export interface FacetRange extends FacetStats {
  min: number | bigint;
  max: number | bigint;
  avg: number;
  /** Only for a whole number beyond 2^53. */
  exactMin?: bigint;
  exactMax?: bigint;
}

/** A value of a field, or a bucket of values. */
export interface FacetValue {
  /** Of a bucket it is the lower bound, which belongs to it: a number, a time as a string, or null at an open end. */
  value: string | number | bigint | boolean | null;
  /** Only a bucket has it: its upper bound, which does not belong to it, or null at an open end. */
  to?: string | number | bigint | null;
  count: number;
  /** Finds the values that were counted. */
  filter: string;
  /** By field, if the facet asks for statistics. */
  stats?: Record<string, FacetStats>;
}

export interface Facets {
  /** By field. Buckets ascend. Of values the most frequent come first, unless the facet has a `sort`. */
  facets: Record<string, FacetValue[]>;
  /** Of the fields in `facets` that have numbers, over all matches. */
  facetStats: Record<string, FacetRange>;
  /** For each facet that its `limit` has cut, the number of entries that there are. */
  facetsCut: Record<string, number>;
}

export interface WireFacets {
  facets?: Facets["facets"];
  facet_stats?: Facets["facetStats"];
  facets_cut?: Facets["facetsCut"];
}

/** An average is never exact, but a large one is parsed as a bigint. */
function statsOf<Stats extends FacetStats>(shown: Stats): Stats {
  return typeof (shown.avg as unknown) === "bigint" ? { ...shown, avg: Number(shown.avg) } : shown;
}

function rangeOf(shown: FacetRange): FacetRange {
  const { min, max } = shown;
  return {
    ...statsOf(shown),
    ...(typeof min === "bigint" && { exactMin: min }),
    ...(typeof max === "bigint" && { exactMax: max }),
  };
}

function entryOf(shown: FacetValue): FacetValue {
  return shown.stats ? { ...shown, stats: mapValues(shown.stats, statsOf) } : shown;
}

export function facetsOf(shown: WireFacets): Facets {
  return {
    facets: mapValues(shown.facets ?? {}, (entries) => entries.map(entryOf)),
    facetStats: mapValues(shown.facet_stats ?? {}, rangeOf),
    facetsCut: shown.facets_cut ?? {},
  };
}
