// Which fields make good facets. No schema tells, so the hits and the counts do.

import type { FacetValue } from "../node/documents";

export type FieldKind = "choice" | "number" | "time";
export type Fields = ReadonlyMap<string, FieldKind>;

/** Of one search. */
export const FACETS_MAX = 16;
const CANDIDATES: Record<string, number> = { choice: 11, number: 5 };
const CATEGORY_SIZE_MIN = 4;
const LISTS_BEFORE_RANGES = 2;
const SHOWN: Record<string, number> = { choice: 5, number: 3 };

export const fieldsOfKind = (fields: Fields, kind: FieldKind): string[] =>
  [...fields].flatMap(([field, its]) => (its === kind ? field : []));

export const isCoordinate = (field: string): boolean => /(?:^|[\W_])(?:lat|lng|lon|latitude|longitude)$/i.test(field);

export const isIdentifier = (field: string): boolean =>
  /(?:^|[\W_])(?:id|ID|Id|index|rank|no)$|[a-z](?:Id|ID)$|^column_\d+$/.test(field);

const TIME_NAME =
  /(?:^|[\W_])(?:at|on|ts|since|until)$|time|date|epoch|creat|modif|publish|expir|(?:^|[\W_])(?:start|end|due|seen)/;

/** Nothing but its name tells a Unix time from an amount of money. Its size is that of the years 1979 to 2128. */
export function isUnixTime(field: string, value: number): boolean {
  const isRecent = [1, 1e3, 1e6, 1e9].some((perSecond) => value >= 3e8 * perSecond && value < 5e9 * perSecond);
  return isRecent && TIME_NAME.test(field.replace(/(?<=[a-z])(?=[A-Z])/g, "_").toLowerCase());
}

/** Whether these values, which are all that a field of numbers has, repeat as often as the names of categories do. */
export const isCategory = (values: FacetValue[]): boolean =>
  values.length > 1 && values.reduce((sum, { count }) => sum + count, 0) >= CATEGORY_SIZE_MIN * values.length;

/** Whether a text is that of a link or a picture. */
export const isAddress = (text: string): boolean =>
  /^(?:(?:[a-z][a-z\d+]*:)?\/\/|www\.|data:\w+\/)\S*$|^\S+\.(?:jpe?g|png|gif|webp|avif|svg)(?:\?\S*)?$/i.test(text);

function best(
  fields: Fields,
  counts: Record<string, number>,
  worth: (field: string, kind: FieldKind) => number,
): string[] {
  return (["choice", "number"] as const).flatMap((kind) =>
    fieldsOfKind(fields, kind)
      .map((field) => ({ field, worth: worth(field, kind) }))
      .filter((one) => one.worth > 0)
      .sort((a, b) => b.worth - a.worth)
      .slice(0, counts[kind])
      .map(({ field }) => field),
  );
}

/** Those worth counting. `samples`: by field, its values in the hits. */
export function candidatesOf(fields: Fields, samples: ReadonlyMap<string, unknown[]>): string[] {
  return best(fields, CANDIDATES, (field, kind) => {
    const values = samples.get(field) ?? [];
    const different = new Set(values).size;
    // Short numbers, such as years and ratings, are easier to type. Flags of 0 and 1 make no range.
    const digits = Math.max(0, ...values.map((one) => String(one).length));
    if (kind === "number" && (isIdentifier(field) || isCoordinate(field))) return 0;
    if (kind === "number") return (1 + values.length * Math.min(different, 4)) / (3 + digits);
    // Sorted hits may all have one value, so that is no reason to leave a field out.
    return different === values.length ? 1 : different === 1 ? 2 : 2 + values.length;
  });
}

/** The fields that tell the hits apart, the best first: the leading facets, a time, and the other facets. */
export function tellingOf(facets: string[], fields: Fields, samples: ReadonlyMap<string, unknown[]>): string[] {
  const varies = (field: string) => {
    const values = samples.get(field) ?? [];
    const counts = new Map<unknown, number>();
    for (const one of values) counts.set(one, (counts.get(one) ?? 0) + 1);
    return [...counts.values()].every((count) => count <= Math.max(3, 0.8 * values.length));
  };
  const leading = facets.filter((field, at) => at < LISTS_BEFORE_RANGES || fields.get(field) === "number");
  return [...leading, ...fieldsOfKind(fields, "time").slice(0, 1), ...facets].filter(varies);
}

/** What a click on one of the listed values tells about the results: their entropy, by their share of all. */
function divisionOf(values: FacetValue[], total: number): number {
  if (!values.some(({ count }) => count > 1)) return 0;
  const listed = values.reduce((sum, { count }) => sum + count, 0);
  const shares = values.map(({ count }) => count / Math.max(listed, total));
  const entropy = -shares.reduce((sum, share) => sum + share * Math.log2(share), 0);
  const covered = Math.min(1, listed / total);
  // A few repeated titles among thousands are no facet.
  return covered < 0.05 ? 0 : entropy * Math.sqrt(covered);
}

/** The best first. Histograms take little room, and come before the later lists. The first is that of a time. */
export function chosenAmong(
  candidates: string[],
  fields: Fields,
  counts: ReadonlyMap<string, FacetValue[]>,
  total: number,
): string[] {
  const chosen = best(fields, SHOWN, (field, kind) => {
    if (!candidates.includes(field)) return 0;
    return kind === "number"
      ? candidates.length - candidates.indexOf(field)
      : divisionOf(counts.get(field) ?? [], total);
  });
  const lists = chosen.filter((field) => fields.get(field) === "choice");
  const ranges = [...fieldsOfKind(fields, "time").slice(0, 1), ...chosen.slice(lists.length)];
  return [...lists.slice(0, LISTS_BEFORE_RANGES), ...ranges, ...lists.slice(LISTS_BEFORE_RANGES)];
}
