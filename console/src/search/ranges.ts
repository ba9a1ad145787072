// A range of a field's numbers or times, which was typed or selected on a histogram.

/** An empty bound is an open end. */
export interface Range {
  min: string;
  max: string;
  /** It has the bounds of bars: they may be times, and `max` does not belong to it. */
  ofBars?: boolean;
}

export const isTime = (bound: string): boolean =>
  /^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)$/.test(bound) && !Number.isNaN(Date.parse(bound));

/** A number itself, and a time in milliseconds since 1970. */
export const positionOf = (bound: string): number => (isTime(bound) ? Date.parse(bound) : Number(bound));

export const extentOf = ({ min, max }: Range): { low: number; high: number } => ({
  low: min ? positionOf(min) : -Infinity,
  high: max ? positionOf(max) : Infinity,
});

/** A number gets the syntax of JSON. A whole one keeps its digits. */
const operand = (bound: string) =>
  isTime(bound) ? bound : String(/^-?\d+$/.test(bound) ? BigInt(bound) : Number(bound));

/** `name`: that of the field, as a filter writes it. */
export function rangeFilter(name: string, { min, max, ofBars }: Range): string | undefined {
  const upper = max && `${ofBars ? "<" : "<="}${operand(max)}`;
  // One element of an array has to meet both bounds.
  if (min && max) return `${operand(min)}<=${name}${upper}`;
  if (min) return `${name}>=${operand(min)}`;
  return max ? name + upper : undefined;
}
