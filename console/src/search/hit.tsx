// One result, and why it stands where it does.

import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { type Bytes, fromText, fromWire, shown, toText } from "../lib/bytes";
import { cellsOf, cellText, columnsOf } from "../lib/cells";
import { counted, distance, number, rounded } from "../lib/format";
import { link } from "../lib/route";
import type { Search } from "../node/actions";
import type { Explanation, Hit, Snippet } from "../node/documents";
import { Badge } from "../ui/feedback";
import { Grid, GRID_COLUMNS_MAX, shortened } from "../ui/grid";
import { parametersOf } from "./address";
import { fieldsInUse, groupName, type Results, withGroup } from "./query";
import { type Part, readingOrder, summaryOf } from "./summary";

function marked({ text, marks }: Snippet): ComponentChildren[] {
  const bytes = fromText(text); // marks count bytes
  const part = (from: number, to?: number) => toText(bytes.slice(from, to));
  const parts = marks.flatMap(([from, to], at) => [
    part(marks[at - 1]?.[1] ?? 0, from),
    <mark key={at}>{part(from, to)}</mark>,
  ]);
  return [...parts, part(marks.at(-1)?.[1] ?? 0)];
}

function Parts({ parts, look }: { parts: Part[]; look: "facts" | "rest" }) {
  return (
    <dl class={look}>
      {parts.map((one) => (
        <div key={one.field}>
          <dt>{one.label}</dt>
          <dd>{marked(one)}</dd>
        </div>
      ))}
    </dl>
  );
}

function Why({ why, hit: { pinned, score }, search }: { why: Explanation; hit: Hit; search: Search }) {
  const place = (rank: number | null) => (rank === null ? "" : `place ${rank}, `);
  const byWords = search.mode === "text" || why.text_rank !== null;
  const byMeaning = search.mode === "semantic" || why.vector_rank !== null;
  return (
    <div class="why">
      {pinned && <p>A rule of the collection pins this value for this query.</p>}
      {search.sort && <p>The hits are sorted by {search.sort}, not by their scores.</p>}
      {search.mode !== "semantic" && (
        <p>
          <b>Words:</b>{" "}
          {byWords ? `${place(why.text_rank)}score ${rounded(why.text_score)}` : "none of them is in this value"}
        </p>
      )}
      {why.text.length > 0 && (
        <ul>
          {why.text.map(({ term, field, score, frequency, idf }, at) => (
            <li key={at}>
              {frequency > 0 ? <code>{term}</code> : term}
              {field && ` in ${field}`}: +{rounded(score)}{" "}
              {frequency > 0 && (
                <span class="muted">
                  (frequency {rounded(frequency)}, rarity {rounded(idf)})
                </span>
              )}
            </li>
          ))}
        </ul>
      )}
      {search.mode !== "text" && (
        <p>
          <b>Meaning:</b>{" "}
          {byMeaning
            ? `${place(why.vector_rank)}similarity ${rounded(why.vector_score)}`
            : "not among the nearest values"}
        </p>
      )}
      {search.mode === "hybrid" && <p class="muted">Each counts between 0 and 1, and the two are added.</p>}
      {why.boosts?.map(({ boost, factor }, at) => (
        <p key={at}>
          <b>Boost:</b> times {rounded(factor)} for <code>{boost}</code>
        </p>
      ))}
      <p>
        <b>Score:</b> {rounded(score)}
      </p>
    </div>
  );
}

export function HitTable({ results }: { results: Results }) {
  const hits = useMemo(() => results.hits.flatMap(withGroup), [results]);
  const grouped = Boolean(results.search.distinct);
  const rows = useMemo(() => hits.map(({ value }) => cellsOf(value)), [hits]);
  const columns = useMemo(
    () => readingOrder(columnsOf(rows), hits, fieldsInUse(results)).slice(0, GRID_COLUMNS_MAX),
    [rows],
  );
  const cell = (hit: Hit, column: string, json: string | undefined) => {
    const snippet = json?.startsWith('"') && hit.highlights?.find(({ field }) => (field || "value") === column);
    return snippet ? marked(snippet) : shortened(cellText(json));
  };
  return (
    <Grid
      label="Hits"
      columns={["Key", ...(grouped ? ["Size of group"] : []), ...columns]}
      rows={hits.map((hit, at) => [
        <a class="key" href={link("keys", { key: fromWire(hit.key) })}>
          {shortened(shown(fromWire(hit.key)))}
        </a>,
        ...(grouped ? [hit.group_count ? number(hit.group_count) : ""] : []),
        ...columns.map((column) => cell(hit, column, rows[at]?.get(column))),
      ])}
    />
  );
}

interface HitProps {
  hit: Hit;
  results: Results;
  withVector: ReadonlySet<Bytes> | undefined;
}

export function HitView({ hit, results, withVector }: HitProps) {
  const [explained, setExplained] = useState(false);
  const [unfolded, setUnfolded] = useState(false);
  const { title, text, facts, rest } = useMemo(
    () => summaryOf(hit, { needed: fieldsInUse(results), telling: results.telling, known: results.search.distinct }),
    [hit],
  );
  const key = fromWire(hit.key);
  return (
    <li class="hit">
      <div class="heading">
        {title && <p class="title">{marked(title)}</p>}
        <a class="key" href={link("keys", { key })}>
          {shown(key)}
        </a>
        {hit.pinned && <Badge tone="info">Pinned</Badge>}
        {hit.distance !== undefined && <Badge>{distance(hit.distance)}</Badge>}
      </div>
      {text && <p class="text">{marked(text)}</p>}
      {facts.length > 0 && <Parts parts={facts} look="facts" />}
      <div class="toggles">
        {withVector?.has(key) && (
          <a href={link("search", parametersOf({ ...results.query, q: "", like: key, page: 0 }))}>Similar</a>
        )}
        {rest.length > 0 && (
          <button type="button" class="expander" aria-expanded={unfolded} onClick={() => setUnfolded(!unfolded)}>
            {counted(rest.length, "more field")}
          </button>
        )}
        {hit.explanation && (
          <button type="button" class="expander" aria-expanded={explained} onClick={() => setExplained(!explained)}>
            Why here?
          </button>
        )}
      </div>
      {unfolded && rest.length > 0 && <Parts parts={rest} look="rest" />}
      {explained && hit.explanation && <Why why={hit.explanation} hit={hit} search={results.search} />}
    </li>
  );
}

export function GroupView({ hit, results, withVector }: HitProps) {
  const hits = withGroup(hit);
  const count = hit.group_count ?? 1;
  const name = useMemo(() => groupName(hit, results.query.group), [hit]);
  return (
    <li class="group">
      <h2>
        {shortened(name)}{" "}
        <span class="count">
          {count > hits.length && `${hits.length} of `}
          {counted(count, "result", "results", results.counts_cut)}
        </span>
      </h2>
      <ol class="entries">
        {hits.map((one) => (
          <HitView key={JSON.stringify(one.key)} hit={one} results={results} withVector={withVector} />
        ))}
      </ol>
    </li>
  );
}
