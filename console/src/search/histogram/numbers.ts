// The histogram of a field's numbers, with bars of a round width.

import type { Bucket, NumberStats } from "../../node/documents";
import type { Range } from "../ranges";
import { barsBetween, type Count, type Extent, type Heap, type Histogram, NO_BARS, scaleOf } from "./bars";

const BARS_MAX = 40;
/** Each takes a search. Leaving outliers off the scale may reveal nearer ones. */
const ROUNDS_MAX = 4;
/** A double keeps so many, so a bound is the same number here, in a request and in a filter. */
const DIGITS = 15;

const exact = (value: number) => Number(value.toPrecision(DIGITS));

function written(value: number | string): string {
  const size = Math.abs(Number(value));
  const notation = size >= 1e15 || (size > 0 && size < 1e-6) ? "scientific" : size >= 1e6 ? "compact" : "standard";
  // Years have no comma.
  return Number(value).toLocaleString("en-US", { notation, maximumSignificantDigits: DIGITS, useGrouping: "min2" });
}

export function numbersLabel({ min, max }: Range): string {
  if (!min) return `under ${written(max)}`;
  return max ? `${written(min)} to under ${written(max)}` : `${written(min)} or more`;
}

function widthFor({ low, high }: Extent, whole: boolean): number {
  const size = Math.max(Math.abs(low), Math.abs(high));
  const even = high / (BARS_MAX - 1) - low / (BARS_MAX - 1);
  const least = Math.max(even || (whole ? 1 : size / 100), whole ? 1 : 1e-300, size * 10 ** (3 - DIGITS));
  const power = Math.floor(Math.log10(least));
  return [1, 2, 5].map((digit) => Number(`${digit}e${power}`)).find((one) => one >= least) ?? Number(`1e${power + 1}`);
}

/** The multiples of `width`, from the last that is at most `low` to the first that is above `high`. */
function boundsAround({ low, high }: Extent, width: number): number[] {
  const first = Math.floor(exact(low / width));
  const length = Math.floor(exact(high / width)) - first + 2;
  return Array.from({ length }, (_, at) => exact((first + at) * width)).filter(Number.isFinite);
}

const rangeOf = ({ value, to, count }: Bucket) => ({
  min: value === "null" ? "" : value,
  max: String(to ?? ""),
  count,
});

/** The statistics of a bucket include the other elements of arrays, which may lie outside of it. */
function heapOf({ value, to, count, stats }: Bucket, field: string): Heap {
  const low = Math.max(stats?.[field]?.min ?? -Infinity, value === "null" ? -Infinity : Number(value));
  const high = Math.min(stats?.[field]?.max ?? Infinity, Number(to ?? Infinity));
  return { low, high, count, single: low === high };
}

/** `all`: the statistics of the field among the results. */
export async function numberHistogram(field: string, all: NumberStats | undefined, count: Count): Promise<Histogram> {
  if (!all) return NO_BARS;
  const whole = [all.min, all.max, all.sum].every((text) => Number.isInteger(Number(text)));
  let scale = { low: Number(all.min), high: Number(all.max) };
  for (let round = 1; ; round++) {
    const width = widthFor(scale, whole);
    const by = boundsAround(scale, width);
    const { buckets } = await count({ by, stats: [field] });
    if (buckets.length === 0) return NO_BARS;
    scale = scaleOf(buckets.map((one) => heapOf(one, field)));
    if (round < ROUNDS_MAX && widthFor(scale, whole) < width) continue;

    // A bar that has room for only one of the numbers is named after it.
    const only = all.min === all.max ? all.min : undefined;
    const areValues = only !== undefined || (whole && width === 1);
    const label = (range: Range) =>
      areValues && range.min && range.max ? written(only ?? range.min) : numbersLabel(range);
    const [first = 0, last = 0] = [by[0], by.at(areValues ? -2 : -1)];
    return {
      bars: barsBetween(by.map(String), buckets.map(rangeOf), label),
      ends: [written(only ?? first), written(only ?? last)],
      step: areValues ? "" : `by ${written(width)}`,
    };
  }
}
