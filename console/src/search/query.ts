// From what the user has typed and ticked to searches. No schema names the fields, so the hits do.

import * as actions from "../node/actions";
import type { FacetValue, Found, Hit } from "../node/documents";
import { ask, Failure } from "../node/send";
import { type Bytes, fromWire, toWire } from "../lib/bytes";
import { cellsOf, cellText } from "../lib/cells";
import { partsOf } from "../lib/lists";
import { kindOf } from "../lib/value";
import type { FieldKind, Fields } from "./facet_choice";
import { candidatesOf, chosenAmong, FACETS_MAX, isAddress, isCategory, isUnixTime, tellingOf } from "./facet_choice";
import { fieldName, namesIn, sortName } from "./names";
import { type Place, placeOf } from "./place";
import { isTime, type Range, rangeFilter } from "./ranges";

export type Mode = "hybrid" | "text" | "semantic";

export interface Query {
  q: string;
  /** In place of `q`: the key whose neighbours are sought. */
  like: Bytes;
  mode: Mode;
  /** Also what is hardly similar in meaning. */
  distant: boolean;
  collection: string;
  prefix: string;
  view: "list" | "table";
  /** Null: the console chooses them. */
  facets: string[] | null;
  /** The console's choice while some were in use, so that the address shows the same page again. */
  offered: string[];
  filter: string;
  sort: string;
  /** The field whose values form the groups. */
  group: string;
  /** One on each line. */
  boost: string;
  place: Place;
  page: number;
  /** By field: the ticked values. */
  ticked: ReadonlyMap<string, FacetValue[]>;
  ranges: ReadonlyMap<string, Range>;
  /** By field: what is looked for among its values. */
  sought: ReadonlyMap<string, string>;
}

export interface Results extends Found {
  query: Query;
  search: actions.Search;
  /** Why the cluster cannot embed a query, and has searched by words. */
  wordsOnly: string | undefined;
  fields: Fields;
  /** The fields that are shown as facets. */
  shown: string[];
  /** Those of them that are lists of values. The others are histograms. */
  listed: ReadonlySet<string>;
  /** Those that the hits prefer to show. */
  telling: string[];
  choices: ReadonlyMap<string, FacetValue[]>;
  /** By field: how many values it has, if `choices` lacks some. */
  valueCounts: ReadonlyMap<string, number>;
}

export const PAGE = 20;
export const REACHABLE_HITS = 10_000;
export const GROUP_SIZE = 3;
const VALUES_SHOWN = 10;
export const BY_DISTANCE = "@distance";
const CHOICE_LENGTH_MAX = 60;
const NAME_LENGTH_MAX = 64;

/** Its strings, numbers and booleans, by the names that filters use. */
function* leaves(value: unknown, path = "", depth = 0): Generator<[string, unknown]> {
  if (typeof value !== "object") {
    if (path) yield [path, value];
  } else if (value !== null && depth < 4) {
    for (const [name, inner] of Object.entries(value).slice(0, 50)) {
      yield* leaves(inner, Array.isArray(value) ? path : path ? `${path}.${name}` : name, depth + 1);
    }
  }
}

/** Of several values the smallest decides. */
export function groupName({ value, media_type }: Hit, field: string): string {
  const json = kindOf(media_type) === "json" ? value : "null";
  const cell = cellsOf(json).get(field) ?? "null";
  if (!/^[[{n]/.test(cell)) return cell.startsWith('"') && cell !== '""' ? cellText(cell) : `${field}: ${cell}`;
  const all = [...leaves(JSON.parse(json))].flatMap(([its, one]) => (its === field ? (one as string | number) : []));
  return all.length > 0 ? String(all.reduce((a, b) => (b < a ? b : a))) : `No ${field}`;
}

function kindOfField(field: string, value: unknown): FieldKind | null {
  if (typeof value === "number") return isUnixTime(field, value) ? "time" : "number";
  if (typeof value !== "string") return "choice";
  if (/^\d{4}-\d\d-\d\d/.test(value)) return "time";
  return value.length <= CHOICE_LENGTH_MAX && !isAddress(value) ? "choice" : null;
}

/** By field: its values in these hits. */
function samplesOf(hits: Hit[], geo: string[]): Map<string, unknown[]> {
  const samples = new Map<string, unknown[]>();
  for (const hit of hits.filter((one) => kindOf(one.media_type) === "json"))
    for (const [field, value] of leaves(JSON.parse(hit.value)))
      if (!samples.get(field)?.push(value)) samples.set(field, [value]);
  // Orders give @ a meaning. An id or half a point narrows nothing down.
  const isUsable = (field: string) =>
    !field.startsWith("@") &&
    !/^id$|(?:^|\.)geometry\.coordinates$/.test(field) &&
    !geo.some((point) => field.startsWith(`${point}.`)) &&
    field.length <= NAME_LENGTH_MAX;
  return new Map([...samples].filter(([field]) => isUsable(field)));
}

/** A field has the kind that most of its values have. */
function fieldsOf(samples: Map<string, unknown[]>, known: Fields): Fields {
  const fields = new Map(known);
  for (const [field, values] of samples) {
    const kinds = values.map((value) => kindOfField(field, value));
    const usual = (["time", "number", "choice"] as const).find(
      (kind) => 2 * kinds.filter((one) => one === kind).length >= kinds.length,
    );
    if (usual && !fields.has(field)) fields.set(field, usual);
  }
  return fields;
}

/** `except`: the field whose ticks and range are left out. */
function filterOf({ filter, ticked, ranges }: Query, except?: string): string | undefined {
  const parts = filter.trim() ? [filter.trim()] : [];
  for (const [field, values] of ticked) {
    if (field !== except && values.length > 0) parts.push(values.map((one) => one.filter).join(" OR "));
  }
  for (const [field, range] of ranges) {
    const part = rangeFilter(fieldName(field), range);
    if (field !== except && part) parts.push(part);
  }
  return parts.length > 1 ? parts.map((part) => `(${part})`).join(" ") : parts[0];
}

export const isNarrowed = ({ filter, prefix, near, box }: actions.Search): boolean =>
  Boolean(filter ?? prefix ?? near ?? box);

/** Neighbours cannot be sorted. The order by distance waits for its point. */
export const sortOf = ({ sort, like, place }: Query): string =>
  like || (sort === BY_DISTANCE && !placeOf(place).near) ? "" : sort;

/** So does a boost by distance. */
const boostsOf = ({ boost, place }: Query) =>
  partsOf(boost, "\n").filter((one) => !one.startsWith(`${BY_DISTANCE}~`) || placeOf(place).near);

/** Those that the user has named to order or narrow the hits. */
export function fieldsInUse({ fields, query, search }: Results): string[] {
  const typed = [search.sort, query.filter, query.boost].join(" ");
  const names = namesIn(typed);
  return [...fields.keys()].filter(
    (field) => names.has(field) || typed.startsWith(`${field}:`) || query.ranges.has(field),
  );
}

export const withGroup = (hit: Hit): Hit[] => [hit, ...(hit.group_hits ?? [])];

export function searchOf(query: Query, byMeaning: boolean): actions.Search {
  const typed = !query.like && !["", "*"].includes(query.q.trim());
  const chosen = typed && byMeaning ? query.mode : "text";
  // A node sorts what is found by meaning only together with what is found by words.
  const mode = chosen === "semantic" && sortOf(query) ? "hybrid" : chosen;
  const boosts = boostsOf(query);
  return {
    q: typed ? query.q : "*",
    mode,
    as_you_type: (typed && chosen !== "semantic") || undefined,
    relevant: mode !== "text" || undefined,
    // Without the words to fall back on, a fixed threshold would hide the best matches of many queries.
    min_similarity: chosen === "hybrid" && !query.distant ? "auto" : undefined,
    collection: query.collection || undefined,
    prefix: query.prefix || undefined,
    filter: filterOf(query),
    ...placeOf(query.place),
    boost: boosts.length > 0 ? boosts : undefined,
    sort: sortOf(query) || undefined,
    // Otherwise a sort takes only the values with all the words, if there are any.
    fill: typed && query.distant && sortOf(query) ? REACHABLE_HITS : undefined,
    ...(query.group && { distinct: query.group, group_size: GROUP_SIZE }),
    limit: PAGE,
    offset: query.page * PAGE || undefined,
    explain: typed || boosts.length > 0 || undefined,
    ...(query.like && { q: "", like: toWire(query.like), mode: "semantic", explain: true }),
  };
}

/** Undefined: a search by words would fail too. */
function whyWordsOnly(error: unknown): string | undefined {
  if (!(error instanceof Failure)) return undefined;
  const { problem, message } = error;
  if (message.includes("have different models")) return "these values have different models. Choose a collection";
  if (message.includes("come from clients")) return "the vectors come from clients. “Similar” on a hit uses them";
  return problem === "search-off" || /\bvectors?\b/.test(message) ? "no embedding model serves these values" : undefined;
}

/** The keys of the hits that have a vector. An answer that its size has cut short excludes no key. */
export async function keysWithVector(hits: Hit[], signal: AbortSignal): Promise<Set<Bytes>> {
  const keys = hits.flatMap(withGroup).map(({ key }) => key);
  const found = await ask<Found>(actions.vectorsOf(keys), { signal });
  const having = new Set(keys.map(fromWire));
  for (const { key, vector } of found.hits) if (!vector) having.delete(fromWire(key));
  return having;
}

/** A node ends a page of large values early, and the next page would skip the rest. */
async function filled(first: Found, search: actions.Search, find: (search: actions.Search) => Promise<Found>) {
  const { offset = 0 } = search;
  const hits = [...first.hits];
  while (hits.length > 0 && hits.length < Math.min(PAGE, first.total - offset)) {
    const next = offset + hits.length;
    const more = await find({ ...search, offset: next, limit: Math.min(PAGE, REACHABLE_HITS - next) });
    if (more.hits.length === 0) break;
    hits.push(...more.hits);
  }
  return { ...first, hits: hits.slice(0, PAGE) };
}

/** How many hits, or groups, an offset reaches. So does the cursor of a search that is not resumable. */
export const reachable = ({ group_size = 1 }: actions.Search) => Math.floor(REACHABLE_HITS / group_size);

/** The search that counts facets for another one. `except`: the field whose ticks and range do not narrow it. */
export function countingSearch(
  search: actions.Search,
  query: Query,
  facets: actions.Facet[],
  except?: string,
): actions.Search {
  // The limit stays that of the hits, because it decides whether partial matches count.
  const unneeded = { offset: undefined, explain: undefined, group_size: undefined, values: false, highlights: false };
  return { ...search, ...unneeded, filter: filterOf(query, except), facets };
}

/** The fields that narrow a search as facets, each with the kind that this suggests. */
function narrowingOf({ ticked, sought, ranges }: Query): Map<string, FieldKind> {
  const kinds = new Map<string, FieldKind>();
  for (const [field, values] of ticked) if (values.length > 0) kinds.set(field, "choice");
  for (const [field, typed] of sought) if (typed) kinds.set(field, "choice");
  for (const [field, { min, max }] of ranges) kinds.set(field, isTime(min || max) ? "time" : "number");
  return kinds;
}

/** `before`: the results of the same question with other ticks and ranges, whose facets should keep their form. */
function isListed(field: string, now: Omit<Results, "listed">, before: Results | undefined): boolean {
  const { query, fields, choices, valueCounts } = now;
  if (query.ranges.has(field)) return false;
  if (fields.get(field) === "choice" || query.ticked.get(field)?.length || query.sought.get(field)) return true;
  if (fields.get(field) === "time" || valueCounts.has(field)) return false;
  return before?.shown.includes(field) ? before.listed.has(field) : isCategory(choices.get(field) ?? []);
}

/**
 * `geo`: the fields that have points.
 * `last`: the results that are shown. Their fields keep their order, and stay while they are in use.
 */
export async function runQuery(
  query: Query,
  geo: string[],
  last: Results | undefined,
  signal: AbortSignal,
): Promise<Results> {
  const find = (search: actions.Search) => ask<Found>(actions.search(search), { signal });
  const sameData = last?.query.collection === query.collection && last.query.prefix === query.prefix;
  let wordsOnly = sameData && !query.like ? last.wordsOnly : undefined;
  let search: actions.Search = searchOf(query, !wordsOnly);
  let first = await find(search).catch((error: unknown) => {
    wordsOnly = whyWordsOnly(error);
    if (search.mode === "text" || search.like || !wordsOnly) throw error;
    return find((search = searchOf(query, false)));
  });
  // Better matches outside of the filter may hide all within. This is not the default, as it blurs the facets' counts.
  if (first.total === 0 && search.relevant && !search.min_similarity && (search.filter ?? search.near ?? search.box))
    first = await find((search = { ...search, relevant: undefined, relevant_after_filter: true }));
  const found = await filled(first, search, find);

  const samples = samplesOf(found.hits.flatMap(withGroup), geo);
  const narrowing = narrowingOf(query);
  // Facets must not move while they are used, so only other words or another filter choose them again.
  const sameQuestion = (["q", "like", "filter"] as const).every((part) => last?.query[part] === query[part]);
  const stays = sameData && sameQuestion && last.shown.length > 0;
  const offered = last ? (stays && !last.query.facets ? last.shown : []) : query.offered;
  const settled = query.facets ?? (offered.length > 0 ? offered : null);
  const kept = [...(sameData ? last.fields : [])].filter(
    ([field]) => settled?.includes(field) || query.sort.startsWith(`${sortName(field)}:`),
  );
  const ranged = [...narrowing].filter(([field]) => query.ranges.has(field));
  const all = new Map(fieldsOf(samples, new Map([...kept, ...ranged])));
  for (const field of [...narrowing.keys(), ...(settled ?? [])]) if (!all.has(field)) all.set(field, "choice");
  const withNarrowing = (some: string[]) => {
    const others = [...narrowing.keys()].filter((field) => !some.includes(field));
    return [...new Set([...some.slice(0, Math.max(0, FACETS_MAX - others.length)), ...others])].slice(0, FACETS_MAX);
  };
  const facets = withNarrowing(settled ?? candidatesOf(all, samples));
  const facet = (field: string) => ({
    field,
    limit: VALUES_SHOWN,
    query: query.sought.get(field)?.trim() || undefined,
  });
  const count = (facets: string[], except?: string) =>
    find(countingSearch(search, query, facets.map(facet), except)).catch((error: unknown) => {
      // The user has not chosen these fields, so the hits stay if one cannot be counted.
      if (!(error instanceof Failure && error.problem === "bad-search")) throw error;
      return { ...found, warnings: [error.message] };
    });
  // The values of one field are alternatives, so they are counted without that field's own filter.
  const ticked = facets.filter((field) => query.ticked.get(field)?.length);
  const counted = facets.filter((field) => all.get(field) !== "time");
  const [counts, ...alternatives] = await Promise.all([
    counted.length > 0 ? count(counted) : found,
    ...ticked.map((field) => count([field], field)),
  ]);
  const choices = new Map([counts, ...alternatives].flatMap((one) => Object.entries(one.facets ?? {})));
  const valueCounts = new Map([counts, ...alternatives].flatMap((one) => Object.entries(one.facets_cut ?? {})));
  const order = [...(last?.fields.keys() ?? []), ...all.keys()];
  const fields = new Map([...all].sort(([a], [b]) => order.indexOf(a) - order.indexOf(b)));
  const shown = settled ? facets : withNarrowing(chosenAmong(facets, all, choices, found.total));
  const warnings = [...new Set([found, counts].flatMap((one) => one.warnings ?? []))];
  const { facet_stats } = counts;
  const telling = tellingOf(shown, fields, samples);
  const ofFacets = { facet_stats, fields, shown, telling, choices, valueCounts };
  const now = { ...found, ...ofFacets, warnings, query, search, wordsOnly };
  return { ...now, listed: new Set(shown.filter((field) => isListed(field, now, stays ? last : undefined))) };
}
