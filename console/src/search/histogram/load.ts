// Counts the histograms of a page of results. They come after the hits, which should not wait for them.

import * as actions from "../../node/actions";
import type { Bucket, Found } from "../../node/documents";
import { ask } from "../../node/send";
import { countingSearch, type Results } from "../query";
import type { Count, Histogram } from "./bars";
import { numberHistogram } from "./numbers";
import { timeHistogram } from "./times";

/** Returns a function that counts one facet. The facets that it is given at the same time share a search. */
function counter({ search, query }: Results, except: string | undefined, signal: AbortSignal) {
  let next: { facets: actions.Facet[]; found: Promise<Found> } | undefined;
  const send = async (facets: actions.Facet[]) => {
    await new Promise((resolve) => setTimeout(resolve));
    next = undefined;
    return ask<Found>(actions.search(countingSearch(search, query, facets, except)), { signal });
  };
  return (facet: actions.Facet) => {
    const facets = next?.facets ?? [];
    facets.push(facet);
    return (next ??= { facets, found: send(facets) }).found;
  };
}

/** By field. Each is counted without the field's own range, so that the bars beside a selection stay. */
export async function histogramsOf(results: Results, signal: AbortSignal): Promise<Map<string, Histogram>> {
  const shared = counter(results, undefined, signal);
  const histogramOf = async (field: string): Promise<[string, Histogram]> => {
    const hasRange = results.query.ranges.has(field);
    const find = hasRange ? counter(results, field, signal) : shared;
    const count: Count = async (options) => {
      const { facets, facets_cut } = await find({ field, ...options });
      return { buckets: (facets?.[field] ?? []) as Bucket[], cut: Object.hasOwn(facets_cut ?? {}, field) };
    };
    if (results.fields.get(field) === "time") return [field, await timeHistogram(count)];
    const { facet_stats = {} } = hasRange ? await find({ field, by: [0] }) : results;
    const stats = Object.hasOwn(facet_stats, field) ? facet_stats[field] : undefined;
    return [field, await numberHistogram(field, stats, count)];
  };
  return new Map(await Promise.all(results.shown.filter((field) => !results.listed.has(field)).map(histogramOf)));
}
