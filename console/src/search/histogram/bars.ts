// What the histograms of numbers and of times share: their bars, and leaving outliers off the scale.

import type { Facet } from "../../node/actions";
import type { Bucket } from "../../node/documents";
import { extentOf, type Range } from "../ranges";

export interface Bar extends Range {
  count: number;
  label: string;
  /** It has the outliers on one side, and is not drawn to scale. */
  outlying: boolean;
}

export interface Histogram {
  /** In ascending order, without gaps. There are none if no result has such a field. */
  bars: Bar[];
  /** What stands below the first and the last bar of the scale. */
  ends: [string, string];
  /** What one bar stands for: "by month". */
  step: string;
}

/** Counts the buckets of one field. `cut`: there are more. */
export type Count = (
  facet: Pick<Facet, "by" | "zone" | "stats" | "limit">,
) => Promise<{ buckets: Bucket[]; cut: boolean }>;

export interface Extent {
  low: number;
  high: number;
}

/** The results within an extent. `single`: they cannot be told apart. */
export interface Heap extends Extent {
  count: number;
  single: boolean;
}

export const NO_BARS: Histogram = { bars: [], ends: ["", ""], step: "" };

/** Among fewer results none is unusual. */
const COUNT_MIN = 8;
/** On each side. */
const OUTLYING_SHARE = 0.02;
/** How far a frequent value has to be from the usual ones to be a placeholder, in lengths of their extent. */
const PLACEHOLDER_DISTANCE = 10;

const areFew = (count: number, total: number) => count <= Math.max(1, OUTLYING_SHARE * total);

/** The first heap that is no candidate for an outlier. */
function firstUsual(heaps: Heap[], total: number): Heap | undefined {
  const [first, ...others] = heaps;
  // A placeholder, such as -999 or the year 9999, may be frequent.
  const maybePlaceholder = first?.single && !areFew(first.count, total) && 2 * first.count < total;
  let passed = 0;
  return (maybePlaceholder ? others : heaps).find(({ count }) => !areFew((passed += count), total));
}

/** The extent that a scale should have for these ascending heaps: without a far end that would crowd the others. */
export function scaleOf(heaps: Heap[]): Extent {
  const all = { low: heaps[0]?.low ?? 0, high: heaps.at(-1)?.high ?? 0 };
  const total = heaps.reduce((sum, { count }) => sum + count, 0);
  const low = firstUsual(heaps, total)?.low ?? all.low;
  const high = firstUsual(heaps.toReversed(), total)?.high ?? all.high;
  if (total < COUNT_MIN || high <= low) return all;
  const near = heaps.filter((heap) => {
    const distance = Math.max(low - heap.high, heap.low - high) / (high - low);
    return distance <= (areFew(heap.count, total) ? 1 : PLACEHOLDER_DISTANCE);
  });
  return { low: near[0]?.low ?? low, high: near.at(-1)?.high ?? high };
}

/** The bars between these ascending bounds, and one on each side where `counted` has something beyond them. */
export function barsBetween(
  bounds: string[],
  counted: (Range & { count: number })[],
  label: (range: Range) => string,
): Bar[] {
  const starts = counted.map((one) => ({ at: extentOf(one).low, count: one.count }));
  return ["", ...bounds].flatMap((min, at) => {
    const range = { min, max: bounds[at] ?? "" };
    const { low, high } = extentOf(range);
    const count = starts.reduce((sum, one) => sum + (low <= one.at && one.at < high ? one.count : 0), 0);
    const outlying = at === 0 || at === bounds.length;
    return outlying && count === 0 ? [] : { ...range, count, outlying, label: label(range) };
  });
}
