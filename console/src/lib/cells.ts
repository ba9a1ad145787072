// A value as the cells of a row.

import { members } from "./json";

const DEPTH_MAX = 3;

/** JSON text by column: the members of an object, with those of inner objects as "a.b". Else one column, "value". */
export function cellsOf(json: string, path = "", depth = 0, into = new Map<string, string>()): Map<string, string> {
  const inner = depth < DEPTH_MAX ? members(json, Infinity) : [];
  for (const [name, value] of inner) cellsOf(value, depth > 0 ? `${path}.${name}` : name, depth + 1, into);
  if (inner.length > 0) return into;
  let column = depth > 0 ? path : "value";
  while (into.has(column)) column += "_";
  return into.set(column, json.trim());
}

export const columnsOf = (rows: Map<string, string>[]): string[] => [
  ...new Set(rows.flatMap((row) => [...row.keys()])),
];

export function cellText(json = "null"): string {
  if (json.startsWith('"')) return JSON.parse(json) as string;
  return json === "null" ? "" : json;
}
