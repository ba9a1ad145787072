// A query as the address of the page.

import { fromText, toText } from "../lib/bytes";
import { jsonMistake } from "../lib/json";
import { listAsText, listIn } from "../lib/lists";
import type { Route } from "../lib/route";
import type { FacetValue } from "../node/documents";
import { PAGE, type Query, REACHABLE_HITS } from "./query";
import { isTime, type Range } from "./ranges";

/** A field and two texts: a ticked value and its filter, or the ends of a range. */
type Row = [string, string, string];

/** An address may have been cut off or edited, so what does not fit is left out. */
function rowsIn(text: string): Row[] {
  const all: unknown = jsonMistake(text) === null ? JSON.parse(text) : [];
  const isRow = (one: unknown): one is Row =>
    Array.isArray(one) && one.length === 3 && one.every((part) => typeof part === "string");
  return Array.isArray(all) ? all.filter(isRow) : [];
}

const textOf = (rows: Row[]) => (rows.length > 0 ? JSON.stringify(rows) : "");

const fieldsAsText = (fields: string[]) => fields.map((field) => listAsText([field], ",")).join();

function tickedIn(text: string): Query["ticked"] {
  const ticked = new Map<string, FacetValue[]>();
  for (const [field, value, filter] of rowsIn(text).filter(([, value]) => jsonMistake(value) === null))
    ticked.set(field, [...(ticked.get(field) ?? []), { value, filter, count: 0 }]);
  return ticked;
}

function rangesIn(typed: string, selected: string): Query["ranges"] {
  const areNumbers = ([, ...bounds]: Row) => bounds.every((one) => Number.isFinite(Number(one)));
  const areTimes = ([, ...bounds]: Row) => bounds.every((one) => !one || isTime(one));
  const ranges = new Map<string, Range>();
  for (const [field, min, max] of rowsIn(typed).filter(areNumbers)) if (min || max) ranges.set(field, { min, max });
  for (const [field, min, max] of rowsIn(selected).filter((row) => areNumbers(row) || areTimes(row)))
    if (min || max) ranges.set(field, { min, max, ofBars: true });
  return ranges;
}

function rangesAsText(ranges: Query["ranges"], selected: boolean): string {
  const some = [...ranges].filter(([, { ofBars = false }]) => ofBars === selected);
  return textOf(some.map(([field, { min, max }]) => [field, min, max]));
}

export function queryIn({ parameters }: Route): Query {
  const text = (name: string) => toText(parameters[name] ?? "") ?? "";
  const sought = Array.from(text("facet_query").matchAll(/^([^:\n]+):(.+)$/gm));
  return {
    q: text("q"),
    like: parameters.like ?? "",
    mode: (["text", "semantic"] as const).find((mode) => mode === text("mode")) ?? "hybrid",
    distant: text("distant") === "1",
    collection: text("collection"),
    prefix: text("prefix"),
    view: text("view") === "table" ? "table" : "list",
    facets: text("facets") ? [...new Set(listIn(text("facets"), ","))] : null,
    offered: [...new Set(listIn(text("offered"), ","))],
    filter: text("filter"),
    sort: text("sort"),
    group: text("group"),
    boost: text("boost"),
    place: {
      shape: text("box") ? "box" : "point",
      field: text("geo"),
      point: text("near"),
      radius: text("radius"),
      edges: text("box"),
    },
    page: /^[1-9]\d*$/.test(text("page")) ? Math.min(Number(text("page")), REACHABLE_HITS / PAGE) - 1 : 0,
    ticked: tickedIn(text("ticked")),
    ranges: rangesIn(text("ranges"), text("bars")),
    sought: new Map(sought.map(([, field = "", typed = ""]) => [listIn(field, ":").join(), typed])),
  };
}

export function parametersOf(query: Query): Route["parameters"] {
  const { q, mode, distant, collection, filter, sort, boost, place, sought, page, ticked, ranges } = query;
  const texts = {
    q,
    mode: mode === "hybrid" ? "" : mode,
    distant: distant ? "1" : "",
    collection,
    prefix: query.prefix,
    view: query.view === "list" ? "" : query.view,
    // A comma alone stands for no facets.
    facets: query.facets ? fieldsAsText(query.facets) || "," : "",
    offered: !query.facets && ticked.size + ranges.size > 0 ? fieldsAsText(query.offered) : "",
    filter,
    sort,
    group: query.group,
    boost,
    geo: place.field,
    ...(place.shape === "box" ? { box: place.edges } : { near: place.point, radius: place.radius }),
    facet_query: [...sought]
      .flatMap(([field, typed]) => (typed ? `${listAsText([field], ":")}:${typed}` : []))
      .join("\n"),
    ticked: textOf([...ticked].flatMap(([field, all]) => all.map(({ value, filter }): Row => [field, value, filter]))),
    ranges: rangesAsText(ranges, false),
    bars: rangesAsText(ranges, true),
    page: page > 0 ? String(page + 1) : "",
  };
  const encoded = Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, fromText(text)]));
  return { ...encoded, like: query.like };
}
