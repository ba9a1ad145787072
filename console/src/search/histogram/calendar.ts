// The bounds of bars of time, and their names. A bound is written with the offset of its zone, so its text says on
// which day it is. A "day" here is that date, as a Date at midnight in UTC.

import { positionOf, type Range } from "../ranges";

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;

export const dayOf = (bound: string): Date => new Date(bound.slice(0, "2024-03-01".length));
export const isMidnight = (bound: string): boolean => bound.includes("T00:00:00");

function offsetAt(time: Date): { ms: number; text: string } {
  const minutes = -Math.round(time.getTimezoneOffset());
  const clock = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return { ms: minutes * 60_000, text: (minutes < 0 ? "-" : "+") + clock };
}

/** In the browser's zone. */
export function boundAt(ms: number): string {
  const offset = offsetAt(new Date(ms));
  return new Date(ms + offset.ms).toISOString().slice(0, 19) + offset.text;
}

/** The beginning of a day, in UTC or in the browser's zone. */
export function boundOf(day: Date, inUtc: boolean): string {
  const midnight = day.toISOString().slice(0, 19);
  return midnight + (inUtc ? "Z" : offsetAt(new Date(midnight)).text);
}

const format = (options: Intl.DateTimeFormatOptions) => new Intl.DateTimeFormat("en-GB", options);
const YEARS = format({ timeZone: "UTC", year: "numeric" });
const MONTHS = format({ timeZone: "UTC", year: "numeric", month: "short" });
const DAYS = format({ timeZone: "UTC", dateStyle: "medium" });
const HOURS = format({ dateStyle: "medium", timeStyle: "short" });

/** The coarsest way to write dates in which none of these bounds loses anything. */
function formatFor(bounds: string[]): Intl.DateTimeFormat {
  if (!bounds.every(isMidnight)) return HOURS;
  if (bounds.every((bound) => bound.includes("-01-01T"))) return YEARS;
  return bounds.every((bound) => bound.includes("-01T")) ? MONTHS : DAYS;
}

/** Names the first and the last day, month or year in it: "Mar – Jun 2024". */
export function timesLabel({ min, max }: Range): string {
  const style = formatFor([min, max].filter(Boolean));
  const time = (bound: string) => (style === HOURS ? positionOf(bound) : dayOf(bound).getTime());
  if (!min) return `before ${style.format(time(max))}`;
  if (!max) return `from ${style.format(time(min))}`;
  return style.formatRange(time(min), time(max) - (style === HOURS ? 0 : DAY_MS));
}

/** Names both ends of the scale that has these bounds. */
export function endsOf(bounds: string[], byHour: boolean): [string, string] {
  const [first = "", last = ""] = [bounds[0], bounds.at(-1)];
  if (byHour) {
    const style = format({ day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" });
    return [style.format(positionOf(first)), style.format(positionOf(last))];
  }
  const style = formatFor(bounds.filter(isMidnight));
  return [style.format(dayOf(first)), style.format(dayOf(last).getTime() - DAY_MS)];
}
