// The histogram of a field's dates or Unix times, in the browser's zone.

import type { TimeUnit } from "../../node/actions";
import type { Bucket } from "../../node/documents";
import { isTime, positionOf, type Range } from "../ranges";
import { barsBetween, type Count, type Extent, type Histogram, NO_BARS, scaleOf } from "./bars";
import { boundAt, boundOf, DAY_MS, dayOf, endsOf, HOUR_MS, isMidnight, timesLabel } from "./calendar";

type Period = Range & Extent & { count: number; single: true };

const BARS_MAX = 48;
/** Outliers may have many buckets of a small unit. */
const BUCKETS_MAX = 2000;
/** The shortest first, each at its longest. */
const UNITS: Record<TimeUnit, { ms: number; days?: number; months?: number }> = {
  hour: { ms: HOUR_MS },
  day: { ms: DAY_MS + HOUR_MS, days: 1 },
  week: { ms: 7 * DAY_MS, days: 7 },
  month: { ms: 30.5 * DAY_MS, months: 1 },
  quarter: { ms: 91.5 * DAY_MS, months: 3 },
  year: { ms: 366 * DAY_MS, months: 12 },
};
/** A node does not tell the first and the last time. So these units close in on them, each up to such an extent. */
const CLOSER: [TimeUnit, number][] = [
  ["month", 13 * UNITS.year.ms],
  ["day", 13 * UNITS.month.ms],
  ["hour", 3 * UNITS.day.ms],
];
const YEARS_OF_A_BAR = [1, 2, 5, 10, 20, 50, 100, 250];
/** The last day that a filter can name. */
const LAST_DAY = new Date("9999-12-31");

function periodOf({ value, to, count }: Bucket, unit: TimeUnit): Period {
  // The buckets at the ends of the calendar lack a bound.
  const bound = (one: unknown) => (typeof one === "string" && isTime(one) ? one : "");
  const [min, max] = [bound(JSON.parse(value)), bound(to)];
  const low = min ? positionOf(min) : positionOf(max) - UNITS[unit].ms;
  return { min, max, low, high: max ? positionOf(max) : low + UNITS[unit].ms, count, single: true };
}

/** A bar without results is an hour too, or what a change of the zone's offset has left of it. */
function hourlyBounds(periods: Period[]): string[] {
  return periods.flatMap(({ min, max, high }, at) => {
    const length = Math.ceil(((periods[at + 1]?.low ?? high + HOUR_MS) - high) / HOUR_MS);
    return [min, ...Array.from({ length }, (_, hours) => (hours === 0 ? max : boundAt(high + hours * HOUR_MS)))];
  });
}

/** Beside results a bound is the node's own, so that its idea of the zone decides what a selection finds. */
function dailyBounds(periods: Period[], all: Period[], unit: TimeUnit, times: number): string[] {
  const { days = 0, months = 0 } = UNITS[unit];
  const known = new Map(all.flatMap(({ min, max }) => [min, max]).map((one) => [dayOf(one).getTime(), one]));
  const own = periods.flatMap(({ min, max }) => [min, max]).filter(Boolean);
  const [day, last] = [dayOf(own[0] ?? ""), dayOf(own.at(-1) ?? "")];
  // Dates without a time come in UTC.
  const inUtc = own.every((one) => one.endsWith("Z"));
  day.setUTCFullYear(Math.floor(day.getUTCFullYear() / times) * times);
  const bounds: string[] = [];
  for (; day <= LAST_DAY; day.setUTCMonth(day.getUTCMonth() + months * times, day.getUTCDate() + days)) {
    bounds.push(known.get(day.getTime()) ?? boundOf(day, inUtc));
    if (day >= last) break;
  }
  return bounds;
}

export async function timeHistogram(count: Count): Promise<Histogram> {
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const periodsBy = async (by: TimeUnit) => {
    const { buckets, cut } = await count({ by, zone, limit: by === "year" ? undefined : BUCKETS_MAX });
    return cut ? [] : buckets.map((one) => periodOf(one, by));
  };
  const counted = new Map<TimeUnit, Period[]>([["year", await periodsBy("year")]]);
  let finest: TimeUnit = "year";
  let scale = scaleOf(counted.get(finest) ?? []);
  for (const [unit, extentMax] of CLOSER) {
    const extent = scale.high - scale.low;
    const periods = extent > 0 && extent <= extentMax ? await periodsBy(unit) : [];
    if (periods.length === 0 || (unit === "hour" && periods.every(({ min }) => isMidnight(min)))) break;
    counted.set((finest = unit), periods);
    scale = scaleOf(periods);
  }

  const fits = (ms: number) => (scale.high - scale.low) / ms <= BARS_MAX;
  const units = (Object.keys(UNITS) as TimeUnit[]).filter((one) => UNITS[one].ms >= UNITS[finest].ms);
  const unit = units.find((one) => fits(UNITS[one].ms)) ?? "year";
  const times = YEARS_OF_A_BAR.find((years) => fits(years * UNITS[unit].ms)) ?? 1;
  const all = counted.get(unit) ?? (await periodsBy(unit));
  const periods = all.filter(({ low, high }) => high > scale.low && low < scale.high);
  if (periods.length === 0) return NO_BARS;
  const bounds = unit === "hour" ? hourlyBounds(periods).filter(Boolean) : dailyBounds(periods, all, unit, times);
  return {
    bars: barsBetween(bounds, all, timesLabel),
    ends: endsOf(bounds, unit === "hour"),
    step: times > 1 ? `by ${times} years` : `by ${unit}`,
  };
}
