import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { shown } from "../lib/bytes";
import { link, type Route } from "../lib/route";
import * as actions from "../node/actions";
import type { Collection } from "../node/documents";
import { useLoad } from "../node/hooks";
import { ask } from "../node/send";
import { prefixes, ranges, useSession } from "../node/session";
import { Button, Field, Segments, Select } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Failed, Skeleton, Slow } from "../ui/feedback";
import { Icon } from "../ui/icon";
import { SectionTabs } from "../ui/tabs";
import { parametersOf, queryIn } from "./address";
import { Boosts } from "./boosts";
import { ByFilterDialog } from "./by_filter";
import { fieldsOfKind } from "./facet_choice";
import { Facets } from "./facets";
import { useHistory } from "./history";
import { fieldName, sortName } from "./names";
import { NOWHERE, placeOf } from "./place";
import { PlaceFields } from "./place_fields";
import type { Mode, Query, Results } from "./query";
import { BY_DISTANCE, isNarrowed, runQuery, sortOf } from "./query";
import { ExportHits, Hits, Remarks, totalOf } from "./results";

const TYPING_PAUSE_MS = 100;
const MODES: Record<Mode, string> = { hybrid: "Both", text: "Words", semantic: "Meaning" };
const VIEWS = { list: "List", table: "Table" };
const UNNARROWED = {
  filter: "",
  prefix: "",
  place: NOWHERE,
  ticked: new Map(),
  ranges: new Map(),
  sought: new Map(),
} satisfies Partial<Query>;

function sortOptions(fields: Results["fields"], query: Query): [string, string][] {
  const chosen = sortOf(query);
  const byDistance: [string, string][] = placeOf(query.place).near ? [[BY_DISTANCE, "Nearest first"]] : [];
  const both = (kind: "number" | "time", up: string, down: string) =>
    fieldsOfKind(fields, kind).flatMap((field): [string, string][] => [
      [`${sortName(field)}:asc`, `${field}, ${up} first`],
      [`${sortName(field)}:desc`, `${field}, ${down} first`],
    ]);
  const options: [string, string][] = [
    ["", "Best match"],
    ...byDistance,
    ["@revision:desc", "Last written"],
    ...both("number", "lowest", "highest"),
    ...both("time", "oldest", "newest"),
    ...fieldsOfKind(fields, "choice").map((field): [string, string] => [`${sortName(field)}:asc`, `${field}, A to Z`]),
  ];
  return options.some(([value]) => value === chosen) ? options : [...options, [chosen, chosen]];
}

interface FiltersProps {
  query: Query;
  results: Results | undefined;
  geo: string[];
  change: (changes: Partial<Query>) => void;
}

function Filters({ query, results, geo, change }: FiltersProps) {
  const { place, boost } = query;
  // These are the results that the page showed when the dialog was opened.
  const [changing, setChanging] = useState<Results>();
  const writes = useSession(
    ({ identity }) => prefixes(identity, "write").length + ranges(identity, "write").length > 0,
  );
  const times = fieldsOfKind(results?.fields ?? new Map(), "time");
  // What an address has set stays in view, so that it can be taken back.
  const placed = geo.length > 0 || Boolean(place.point || place.edges);
  const boostable = Boolean(results?.fields.size) && !sortOf(query);
  return (
    <>
      {placed && <PlaceFields place={place} geo={geo} onChange={(typed) => change({ place: typed })} />}
      <Field label="Prefix" placeholder="products/" value={query.prefix} onInput={(prefix) => change({ prefix })} />
      <Field
        label="Filter"
        placeholder="price<30 has:brand"
        hint={times[0] && `Last 7 days: ${fieldName(times[0])}>now-7d`}
        value={query.filter}
        onInput={(filter) => change({ filter })}
      />
      {results && isNarrowed(results.search) && (
        <div class="stack narrowed">
          <Button onClick={() => change(UNNARROWED)}>Clear filters</Button>
          {results.search.filter && writes && (
            // The results lag behind what is typed.
            <Button disabled={results.query !== query} onClick={() => setChanging(results)}>
              Patch or delete…
            </Button>
          )}
        </div>
      )}
      {/* Closing searches again, also after a failure: a part may be done. */}
      {changing && <ByFilterDialog results={changing} onClose={() => (setChanging(undefined), change({}))} />}
      {results && <Facets query={query} results={results} change={change} />}
      {(boostable || boost) && <Boosts query={query} times={times} onChange={(typed) => change({ boost: typed })} />}
    </>
  );
}

function GroupChoice({ query, results, change }: Omit<FiltersProps, "geo">) {
  const fields = new Set([...(results?.fields.keys() ?? []), query.group].filter(Boolean));
  if (fields.size === 0) return null;
  return (
    <Select
      inline
      label="Group"
      value={query.group}
      options={[["", "None"], ...Array.from(fields, (field): [string, string] => [field, field])]}
      onChange={(group) => change({ group })}
    />
  );
}

function SimilarTo({ query: { like }, change }: Pick<FiltersProps, "query" | "change">) {
  return (
    <div class="row">
      <p>
        Similar to{" "}
        <a class="key" href={link("keys", { key: like })}>
          {shown(like)}
        </a>
      </p>
      <Button onClick={() => change({ like: "" })}>Show all</Button>
    </div>
  );
}

export function SearchPage(route: Route) {
  const [query, setQuery] = useState(() => queryIn(route));
  const [narrowing, setNarrowing] = useState(false);
  const box = useRef<HTMLInputElement>(null);
  const hits = useRef<HTMLElement>(null);
  const last = useRef<Results | undefined>(undefined);
  const listed = useLoad((signal) => ask<{ collections: Collection[] }>(actions.collections(), { signal }), []);
  const collections = listed.data?.collections ?? [];
  const names = new Set([...collections.map(({ name }) => name), query.collection].filter(Boolean));
  const geo = collections.flatMap((one) => (!query.collection || one.name === query.collection ? one.geo : []));
  const wordsOnly = collections.some((one) => one.name === query.collection && one.client_vectors);
  const loaded = useLoad(
    (signal) => runQuery(query, geo, last.current, signal),
    [query, geo.join()],
    last.current ? TYPING_PAUSE_MS : 0,
  );
  const results = (last.current = loaded.data);

  const remember = useHistory(route);
  const followed = useRef(route.parameters);
  useLayoutEffect(() => {
    if (followed.current !== route.parameters) setQuery(queryIn(route));
    followed.current = route.parameters;
    box.current?.focus();
  }, [route.parameters]);
  const change = (changes: Partial<Query>) => {
    const next = { ...query, page: 0, offered: results?.shown ?? [], ...changes };
    setQuery(next);
    remember(parametersOf(query), parametersOf(next));
  };

  return (
    <>
      <SectionTabs of="Search" page="search" />
      <div class="box" role="search">
        <Icon name="search" />
        <input
          ref={box}
          type="search"
          aria-label="Search"
          placeholder={wordsOnly ? "Search by words" : "Search by words or by meaning"}
          autocapitalize="off"
          spellcheck={false}
          value={query.q}
          onInput={(event) => change({ q: event.currentTarget.value, like: "", distant: false })}
        />
      </div>
      {Boolean(results?.hits.length) && (
        <button type="button" class="button skip" onClick={() => hits.current?.querySelector<HTMLElement>("a.key")?.focus()}>
          Skip to the hits
        </button>
      )}
      <div class={narrowing ? "row options open" : "row options"}>
        {query.like && <SimilarTo query={query} change={change} />}
        {!query.like && (!wordsOnly || query.mode === "semantic") && (
          <Segments label="Search by" value={query.mode} options={MODES} onChange={(mode) => change({ mode })} />
        )}
        {names.size > 0 && (
          <Select
            inline
            label="Collection"
            value={query.collection}
            options={[["", "All values"], ...Array.from(names, (name): [string, string] => [name, name])]}
            onChange={(collection) =>
              change({ ...UNNARROWED, like: "", sort: "", group: "", boost: "", facets: null, collection })
            }
          />
        )}
        <span class="grow" />
        <GroupChoice query={query} results={results} change={change} />
        {!query.like && (
          <Select
            inline
            label="Sort"
            value={sortOf(query)}
            options={sortOptions(results?.fields ?? new Map(), query)}
            onChange={(sort) => change({ sort })}
          />
        )}
        <button
          type="button"
          class="button on-phone"
          aria-expanded={narrowing}
          onClick={() => setNarrowing(!narrowing)}
        >
          Filters
        </button>
      </div>
      <div class="search">
        <section class={narrowing ? "facets open" : "facets"} aria-label="Filters">
          <Filters query={query} results={results} geo={query.collection ? geo : []} change={change} />
        </section>
        <section ref={hits} class="card" aria-label="Results" aria-busy={loaded.loading}>
          <Failed failure={loaded.failure} retry={loaded.failure?.passing ? loaded.reload : undefined} />
          <Slow waiting={loaded.loading} />
          {!results && loaded.loading && <Skeleton />}
          {results && !loaded.failure && (
            <>
              <div class="row summary">
                <p class="grow" role="status">
                  <b>{totalOf(results)}</b> <span class="muted">in&nbsp;{results.took_ms.toFixed(1)}&nbsp;ms</span>
                </p>
                <Segments
                  label="View"
                  value={query.view}
                  options={VIEWS}
                  onChange={(view) => change({ page: query.page, view })}
                />
                {results.total > 0 && <ExportHits results={results} />}
                <CopyAsCode action={() => actions.search(results.search)} />
              </div>
              <Remarks results={results} change={change} />
              <Hits results={results} view={query.view} change={change} />
            </>
          )}
        </section>
      </div>
    </>
  );
}
