// The part of a query that is in the address of the page.

import { fromText, toText } from "../lib/bytes";
import type { Route } from "../lib/route";
import type { Query } from "./query";

export function queryIn({ parameters }: Route): Query {
  const text = (name: string) => toText(parameters[name] ?? "") ?? "";
  const sought = Array.from(text("facet_query").matchAll(/^([^:\n]+):(.+)$/gm));
  return {
    q: text("q"),
    mode: (["text", "semantic"] as const).find((mode) => mode === text("mode")) ?? "hybrid",
    distant: text("distant") === "1",
    collection: text("collection"),
    filter: text("filter"),
    sort: text("sort"),
    boost: text("boost"),
    place: {
      shape: text("box") ? "box" : "point",
      field: text("geo"),
      point: text("near"),
      radius: text("radius"),
      edges: text("box"),
    },
    page: 0,
    ticked: new Map(),
    ranges: new Map(),
    sought: new Map(sought.map(([, field = "", typed = ""]) => [field, typed])),
  };
}

export function parametersOf(query: Query): Route["parameters"] {
  const { q, mode, distant, collection, filter, sort, boost, place, sought } = query;
  const texts = {
    q,
    mode: mode === "hybrid" ? "" : mode,
    distant: distant ? "1" : "",
    collection,
    filter,
    sort,
    boost,
    geo: place.field,
    ...(place.shape === "box" ? { box: place.edges } : { near: place.point, radius: place.radius }),
    facet_query: [...sought].flatMap(([field, typed]) => (typed ? `${field}:${typed}` : [])).join("\n"),
  };
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, fromText(text)]));
}
