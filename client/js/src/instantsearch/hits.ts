// Hits as InstantSearch takes them. Highlighted texts are not escaped here, because InstantSearch does that.

import { type Highlight, type Hit, splitHighlight } from "../search.js";
import { base64Of } from "../values.js";
import { fieldOf, geolocOf } from "./places.js";
import { type InstantSearchParameters, isListed } from "./requests.js";

type Mark = [number, number];

export interface Highlighted {
  value: string;
  matchLevel: "none" | "full";
  matchedWords: string[];
}

export type InstantSearchHit = Record<string, unknown> & { objectID: string };

const WORD = /[\p{L}\p{N}\p{M}]+/gu;

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);
}

/** The same structure with other leaves. `field` is the path by which search names a leaf. */
export function mapLeaves(value: unknown, change: (leaf: unknown, field: string) => unknown, field = ""): unknown {
  if (Array.isArray(value)) return value.map((element) => mapLeaves(element, change, field));
  if (!isObject(value)) return change(value, field);
  const members = Object.entries(value);
  return Object.fromEntries(
    members.map(([name, member]) => [name, mapLeaves(member, change, field ? `${field}.${name}` : name)]),
  );
}

/** Without the members that a list of attributes leaves out. */
function listedOf(value: unknown, attributes: readonly string[] | undefined, field = ""): unknown {
  if (!attributes) return value;
  if (Array.isArray(value)) return value.map((element) => listedOf(element, attributes, field));
  if (!isObject(value)) return value;
  const members = Object.entries(value).flatMap(([name, member]): [string, unknown][] => {
    const path = field ? `${field}.${name}` : name;
    const wanted = isListed(path, attributes) || attributes.some((one) => one.startsWith(`${path}.`));
    return wanted ? [[name, listedOf(member, attributes, path)]] : [];
  });
  return Object.fromEntries(members);
}

/** Nodes send up to three excerpts of a value, so the words that they have marked are looked for in the rest. */
function marksIn(text: string, field: string, excerpts: Highlight[], words: Set<string>): Mark[] {
  const marks: Mark[] = [];
  for (const excerpt of excerpts) {
    const at = excerpt.field === field ? text.indexOf(excerpt.text) : -1;
    if (at >= 0) marks.push(...excerpt.marks.map(([begin, end]): Mark => [at + begin, at + end]));
  }
  for (const { 0: word, index } of words.size > 0 ? text.matchAll(WORD) : [])
    if (words.has(word.toLowerCase())) marks.push([index, index + word.length]);
  const merged: Mark[] = [];
  for (const mark of marks.sort((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last && mark[0] <= last[1]) last[1] = Math.max(last[1], mark[1]);
    else merged.push(mark);
  }
  return merged;
}

export function highlighted(text: string, marks: Mark[], params: InstantSearchParameters): Highlighted {
  const { highlightPreTag = "<mark>", highlightPostTag = "</mark>" } = params;
  const parts = splitHighlight({ field: "", text, marks });
  return {
    value: parts.map((part, at) => (at % 2 ? highlightPreTag + part + highlightPostTag : part)).join(""),
    matchLevel: marks.length > 0 ? "full" : "none",
    matchedWords: [...new Set(parts.filter((_, at) => at % 2).map((part) => part.toLowerCase()))],
  };
}

/** Where the typed words begin the words of a text, whatever the case and the accents. */
export function beginningsIn(text: string, typed: string): Mark[] {
  const folded = (word: string) => word.normalize("NFKD").replace(/\p{M}/gu, "").toUpperCase();
  const beginnings = folded(typed).match(WORD) ?? [];
  return Array.from(text.matchAll(WORD)).flatMap(({ 0: word, index }): Mark[] => {
    const length = Math.max(0, ...beginnings.filter((one) => folded(word).startsWith(one)).map((one) => one.length));
    let marked = "";
    for (const letter of word.match(/.\p{M}*/gu) ?? []) if (folded(marked).length < length) marked += letter;
    return marked ? [[index, index + marked.length]] : [];
  });
}

/** So many words around the first match. */
function snippet(text: string, marks: Mark[], length: number, params: InstantSearchParameters): Highlighted {
  const starts = Array.from(text.matchAll(/\S+/g), (word) => word.index);
  const match = starts.filter((start) => start <= (marks[0]?.[0] ?? 0)).length - 1;
  const first = Math.max(0, Math.min(match - Math.floor((length - 1) / 2), starts.length - length));
  const begin = first === 0 ? 0 : (starts[first] ?? 0);
  const shown = text.slice(begin, starts[first + length]).trimEnd();
  const inside = marks.map(([from, to]): Mark => [Math.max(from - begin, 0), Math.min(to - begin, shown.length)]);
  const result = highlighted(
    shown,
    inside.filter(([from, to]) => from < to),
    params,
  );
  const { snippetEllipsisText: dots = "…" } = params;
  return { ...result, value: (first > 0 ? dots : "") + result.value + (first + length < starts.length ? dots : "") };
}

/** The members of a JSON object are those of the hit. Any other value is its member `value`. */
export function hitOf(hit: Hit, params: InstantSearchParameters, geoField: string | undefined): InstantSearchHit {
  const { key, value, highlights, distance, pinned } = hit;
  // InstantSearch gives hits to JSON.stringify, which refuses a bigint.
  const shown = mapLeaves(value, (leaf) =>
    typeof leaf === "bigint" ? String(leaf) : leaf instanceof Uint8Array ? base64Of(leaf).base64 : leaf,
  );
  const words = new Set(
    highlights.flatMap(({ text, marks }) => marks.map((mark) => text.slice(...mark).toLowerCase())),
  );
  const members = (of: unknown) => (isObject(shown) ? (of as object) : { value: of });
  const marked = (show: (text: string, marks: Mark[], field: string) => Highlighted) =>
    members(
      mapLeaves(shown, (leaf, field) => {
        const text = String((leaf as string | number | boolean | null | undefined) ?? "");
        return show(text, marksIn(text, field, highlights, words), field || "value");
      }),
    );
  const retrieved = params.attributesToRetrieve?.map((name) => fieldOf(name, geoField));
  const lengths = new Map(params.attributesToSnippet?.map((one) => one.split(":") as [string, string | undefined]));
  return {
    ...geolocOf(shown, geoField),
    ...(listedOf(members(shown), retrieved) as object),
    objectID: typeof key === "string" ? key : base64Of(key).base64,
    ...((pinned || distance !== undefined) && {
      _rankingInfo: {
        ...(pinned && { promoted: true }),
        ...(distance !== undefined && { geoDistance: Math.round(distance) }),
      },
    }),
    _highlightResult: listedOf(
      marked((text, marks) => highlighted(text, marks, params)),
      params.attributesToHighlight,
    ),
    _snippetResult: marked((text, marks, field) =>
      snippet(text, marks, Number(lengths.get(field) ?? lengths.get("*") ?? 10), params),
    ),
  };
}
