// What is stored where an import is about to write.

import { countKeys } from "../keys/moves";
import { type Bytes, fromWire } from "../lib/bytes";
import { members } from "../lib/json";
import { collections, readPage } from "../node/actions";
import type { Collection, Imported, Page, Suggestion } from "../node/documents";
import { ask, failureOf } from "../node/send";

const SAMPLED_RECORDS = 200;

export interface Destination {
  /** The number of keys with the prefix. Null if the user may write them, but not read them. */
  existing: number | null;
  collection: Collection | undefined;
  /** The columns of the file that neither the collection's settings nor the first stored records have. */
  newColumns: string[];
  /** The fields in which the first stored records have numbers. */
  numbers: string[];
}

export const countOf = (prefix: Bytes, signal?: AbortSignal): Promise<number | null> =>
  countKeys(prefix, signal).then(
    ({ count }) => count,
    (error: unknown) => {
      if (failureOf(error).kind !== "forbidden") throw error;
      return null;
    },
  );

export async function destinationOf({ prefix, columns }: Imported, signal: AbortSignal): Promise<Destination> {
  const existing = await countOf(fromWire(prefix), signal);
  const all = await ask<{ collections: Collection[] }>(collections(), { signal });
  const collection = all.collections.find((one) => fromWire(prefix).startsWith(fromWire(one.prefix)));
  if (!collection || !existing) return { existing, collection, newColumns: [], numbers: [] };
  const { items } = await ask<Page>(readPage(fromWire(prefix), { limit: SAMPLED_RECORDS }), { signal });
  const stored = items.flatMap(({ value }) => members(value, Infinity));
  const searched = collection.fields.map((field) => field.replace(/\^.*/, ""));
  const known = new Set([...searched, ...stored.map(([name]) => name)]);
  const numbers = stored.filter(([, json]) => /^[-\d]/.test(json)).map(([name]) => name);
  return { existing, collection, newColumns: Object.keys(columns ?? {}).filter((one) => !known.has(one)), numbers };
}

/**
 * The suggestions that are ticked at first: lists and amounts that no stored record has in another form, and the
 * points that the collection searches by, without which its values would lose their places.
 */
export function likelyAmong(suggestions: Suggestion[], { existing, collection, newColumns, numbers }: Destination) {
  return suggestions.filter(({ name, value }) => {
    const isOf = (field: string) => value.startsWith(`${field}=`);
    if (name === "type" && value.endsWith("=number") && numbers.some(isOf)) return true;
    if (name === "type" && /=(?:list|number)$/.test(value)) return existing === 0 || newColumns.some(isOf);
    return (name === "type" || name === "point") && Boolean(existing && collection?.geo.some(isOf));
  });
}
