import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { fromText, toText } from "../lib/bytes";
import { counted, number } from "../lib/format";
import { link, remember, type Route } from "../lib/route";
import * as actions from "../node/actions";
import type { Collection } from "../node/documents";
import { useLoad } from "../node/hooks";
import { shellWord } from "../node/quoting";
import { ask, NODE_URL } from "../node/send";
import { useSession } from "../node/session";
import { Button, Field, Segments, Select } from "../ui/controls";
import { Copyable, CopyAsCode } from "../ui/copy";
import { Empty, Failed, Notice, Skeleton, Slow } from "../ui/feedback";
import { Icon } from "../ui/icon";
import { Facets } from "./facets";
import { HitView } from "./hit";
import { fieldsOfKind, type Mode, PAGE, type Query, REACHABLE_HITS, type Results, runQuery } from "./query";
import { SearchTabs } from "./tabs";

const TYPING_PAUSE_MS = 100;
const MODES: Record<Mode, string> = { hybrid: "Both", text: "Words", semantic: "Meaning" };
const UNNARROWED = { filter: "", ticked: new Map(), ranges: new Map() } satisfies Partial<Query>;

function queryIn({ parameters }: Route): Query {
  const text = (name: string) => toText(parameters[name] ?? "") ?? "";
  const mode = Object.hasOwn(MODES, text("mode")) ? (text("mode") as Mode) : "hybrid";
  return {
    ...UNNARROWED,
    q: text("q"),
    mode,
    collection: text("collection"),
    filter: text("filter"),
    sort: text("sort"),
    page: 0,
  };
}

function sortOptions(fields: Results["fields"], chosen: string): [string, string][] {
  const both = (kind: "number" | "time", up: string, down: string) =>
    fieldsOfKind(fields, kind).flatMap((field): [string, string][] => [
      [`${field}:asc`, `${field}, ${up} first`],
      [`${field}:desc`, `${field}, ${down} first`],
    ]);
  const options: [string, string][] = [
    ["", "Best match"],
    ["@revision:desc", "Last written"],
    ...both("number", "lowest", "highest"),
    ...both("time", "oldest", "newest"),
    ...fieldsOfKind(fields, "choice").map((field): [string, string] => [`${field}:asc`, `${field}, A to Z`]),
  ];
  return options.some(([value]) => value === chosen) ? options : [...options, [chosen, chosen]];
}

function NoData() {
  return (
    <Empty icon="search" title="Nothing to search yet">
      <p>Import CSV, JSON or a directory with the command line. Every value can be found as soon as it is written.</p>
      <Copyable text="troupe import products.csv --prefix products/" />
      <p>
        Or <a href={link("keys", { create: "1" })}>create a key</a>, here or from a terminal:
      </p>
      <Copyable text={`curl -X PUT ${shellWord(`${NODE_URL}/v1/kv/greeting`)} -d 'Hello, world'`} />
    </Empty>
  );
}

function Remarks({ results }: { results: Results }) {
  const pending = useSession((now) => now.status?.search.pending ?? 0);
  const { corrections = [], warnings = [], byMeaning, search } = results;
  return (
    <>
      {corrections.length > 0 && (
        <p class="muted">Also searched for similar spellings: {corrections.flatMap(({ meant }) => meant).join(", ")}</p>
      )}
      {!byMeaning && <p class="muted">Searched by words only: no embedding model serves these values.</p>}
      {search.mode !== "text" && pending > 0 && (
        <p class="muted">
          {counted(pending, "value is", "values are")} still waiting for the model, and found by words only.
        </p>
      )}
      {warnings.map((warning) => (
        <Notice key={warning} tone="warn" title={warning} />
      ))}
    </>
  );
}

function Hits({ results, turnTo }: { results: Results; turnTo: (page: number) => void }) {
  const { hits, total, search, query } = results;
  const pages = Math.ceil(Math.min(total, REACHABLE_HITS) / PAGE);
  if (total === 0 && search.q === "*" && !search.filter) return <NoData />;
  if (total === 0) {
    return (
      <Empty icon="search" title="Nothing was found">
        <p>
          {search.filter
            ? "Try other words, or fewer filters."
            : "Try other words. Keys are not searched, only values."}
        </p>
      </Empty>
    );
  }
  return (
    <>
      <ol class="entries" aria-label="Hits">
        {hits.map((hit) => (
          <HitView key={JSON.stringify(hit.key)} hit={hit} search={search} />
        ))}
      </ol>
      {(pages > 1 || query.page > 0) && (
        <div class="row centred">
          <Button disabled={query.page === 0} onClick={() => turnTo(query.page - 1)}>
            Previous
          </Button>
          <span class="muted">
            Page {number(query.page + 1)} of {number(pages)}
          </span>
          <Button disabled={query.page + 1 >= pages} onClick={() => turnTo(query.page + 1)}>
            Next
          </Button>
        </div>
      )}
    </>
  );
}

export function SearchPage(route: Route) {
  const [query, setQuery] = useState(() => queryIn(route));
  const [narrowing, setNarrowing] = useState(false);
  const box = useRef<HTMLInputElement>(null);
  const last = useRef<Results | undefined>(undefined);
  const loaded = useLoad(
    (signal) => runQuery(query, last.current, signal),
    [query],
    last.current ? TYPING_PAUSE_MS : 0,
  );
  const results = (last.current = loaded.data);
  const listed = useLoad((signal) => ask<{ collections: Collection[] }>(actions.collections(), { signal }), []);
  const names = new Set(
    [...(listed.data?.collections.map(({ name }) => name) ?? []), query.collection].filter(Boolean),
  );

  const followed = useRef(route.parameters);
  useLayoutEffect(() => {
    if (followed.current !== route.parameters) setQuery(queryIn(route));
    followed.current = route.parameters;
    box.current?.focus();
  }, [route.parameters]);
  const change = (changes: Partial<Query>) => {
    const next = { ...query, page: 0, ...changes };
    const { q, mode, collection, filter, sort } = next;
    setQuery(next);
    const kept = Object.entries({ q, mode: mode === "hybrid" ? "" : mode, collection, filter, sort });
    remember("search", Object.fromEntries(kept.map(([name, text]) => [name, fromText(text)])));
  };

  return (
    <>
      <SearchTabs page="search" />
      <div class="box" role="search">
        <Icon name="search" />
        <input
          ref={box}
          type="search"
          aria-label="Search"
          placeholder="Search by words or by meaning"
          autocapitalize="off"
          spellcheck={false}
          value={query.q}
          onInput={(event) => change({ q: event.currentTarget.value })}
        />
      </div>
      <div class="row">
        <Segments label="Search by" value={query.mode} options={MODES} onChange={(mode) => change({ mode })} />
        {names.size > 0 && (
          <Select
            inline
            label="Collection"
            value={query.collection}
            options={[["", "All values"], ...Array.from(names, (name): [string, string] => [name, name])]}
            onChange={(collection) => change({ ...UNNARROWED, sort: "", collection })}
          />
        )}
        <span class="grow" />
        <Select
          inline
          label="Sort"
          value={query.sort}
          options={sortOptions(results?.fields ?? new Map(), query.sort)}
          onChange={(sort) => change({ sort })}
        />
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
          {results && <Facets query={query} results={results} change={change} />}
          <Field
            label="Filter"
            placeholder="price<30 has:brand"
            value={query.filter}
            onInput={(filter) => change({ filter })}
          />
          {results?.search.filter && <Button onClick={() => change(UNNARROWED)}>Clear filters</Button>}
        </section>
        <section class="card" aria-label="Results" aria-busy={loaded.loading}>
          <Failed failure={loaded.failure} retry={loaded.failure?.passing ? loaded.reload : undefined} />
          <Slow waiting={loaded.loading} />
          {!results && loaded.loading && <Skeleton />}
          {results && !loaded.failure && (
            <>
              <div class="row">
                <p class="grow" role="status">
                  <b>{counted(results.total, "result")}</b>{" "}
                  <span class="muted">in&nbsp;{results.took_ms.toFixed(1)}&nbsp;ms</span>
                </p>
                <CopyAsCode action={() => actions.search(results.search)} />
              </div>
              <Remarks results={results} />
              <Hits results={results} turnTo={(page) => (change({ page }), scrollTo(0, 0))} />
            </>
          )}
        </section>
      </div>
    </>
  );
}
