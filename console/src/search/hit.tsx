// One result, and why it stands where it does.

import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { fromText, fromWire, shown, toText } from "../lib/bytes";
import { cellsOf, cellText, columnsOf } from "../lib/cells";
import { distance, rounded } from "../lib/format";
import { members } from "../lib/json";
import { link } from "../lib/route";
import { kindOf, preview, valueIn } from "../lib/value";
import type { Search } from "../node/actions";
import type { Explanation, Hit, Snippet } from "../node/documents";
import { Badge } from "../ui/feedback";
import { Grid, GRID_COLUMNS_MAX, shortened } from "../ui/grid";

const MEMBERS_MAX = 10;
const MEMBERS_READ = 100;
const TEXT_MAX = 200;
/** Longer texts get a line of their own. */
const SHORT_TEXT = 40;
const TITLE = /^(?:title|name)$/i;

function marked({ text, marks }: Snippet): ComponentChildren[] {
  const bytes = fromText(text); // marks count bytes
  const part = (from: number, to?: number) => toText(bytes.slice(from, to));
  const parts = marks.flatMap(([from, to], at) => [
    part(marks[at - 1]?.[1] ?? 0, from),
    <mark key={at}>{part(from, to)}</mark>,
  ]);
  return [...parts, part(marks.at(-1)?.[1] ?? 0)];
}

interface Member {
  name: string;
  long: boolean;
  content: ComponentChildren;
}

/** The first members of an object that have a value, its title, and all that have matched. */
function membersOf(hit: Hit): Member[] {
  const snippets = new Map(
    hit.highlights
      ?.filter((one) => one.field)
      .reverse()
      .map((one) => [one.field, one]),
  );
  // A feature of GeoJSON says what it is in its properties.
  const own = members(hit.value, MEMBERS_READ);
  const byName = new Map(own);
  const properties = byName.get("type") === '"Feature"' ? members(byName.get("properties") ?? "", MEMBERS_READ) : [];
  const path = properties.length > 0 ? "properties." : "";
  const filled = (path ? properties : own).filter(([, json]) => json !== "null");
  const first = filled
    .filter(([name], at) => at < MEMBERS_MAX || TITLE.test(name))
    .map(([name, json]): Member => {
      const isText = json.startsWith('"');
      const text = isText ? (JSON.parse(json) as string) : json;
      const snippet = isText ? snippets.get(path + name) : undefined;
      if (snippet) snippets.delete(path + name);
      const cut = text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}…` : text;
      return { name, long: text.length > SHORT_TEXT, content: snippet ? marked(snippet) : cut };
    });
  return [...first, ...Array.from(snippets, ([name, one]) => ({ name, long: true, content: marked(one) }))];
}

function Content({ hit }: { hit: Hit }) {
  const all = useMemo(() => (kindOf(hit.media_type) === "json" ? membersOf(hit) : []), [hit]);
  if (all.length === 0) {
    const snippet = hit.highlights?.[0];
    return <p class="text">{snippet ? marked(snippet) : preview(valueIn(hit))}</p>;
  }
  const title = all.find(({ name }) => TITLE.test(name));
  return (
    <>
      {title && <p class="title">{title.content}</p>}
      <dl>
        {all
          .filter((one) => one !== title)
          .map(({ name, long, content }, at) => (
            <div key={at} class={long ? "long" : undefined}>
              <dt>{name}</dt>
              <dd>{content}</dd>
            </div>
          ))}
      </dl>
    </>
  );
}

function Why({ why, pinned, search }: { why: Explanation; pinned?: boolean; search: Search }) {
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
      {search.mode === "hybrid" && (
        <p class="muted">Each is scaled so that its best value counts 1, and the two are added.</p>
      )}
      {why.boosts?.map(({ boost, factor }, at) => (
        <p key={at}>
          <b>Boost:</b> times {rounded(factor)} for <code>{boost}</code>
        </p>
      ))}
    </div>
  );
}

export function HitTable({ hits }: { hits: Hit[] }) {
  const rows = useMemo(() => hits.map(({ value }) => cellsOf(value)), [hits]);
  const columns = columnsOf(rows).slice(0, GRID_COLUMNS_MAX);
  const cell = (hit: Hit, column: string, json: string | undefined) => {
    const snippet = json?.startsWith('"') && hit.highlights?.find(({ field }) => (field || "value") === column);
    return snippet ? marked(snippet) : shortened(cellText(json));
  };
  return (
    <Grid
      label="Hits"
      columns={["Key", ...columns]}
      rows={hits.map((hit, at) => [
        <a class="key" href={link("keys", { key: fromWire(hit.key) })}>
          {shortened(shown(fromWire(hit.key)))}
        </a>,
        ...columns.map((column) => cell(hit, column, rows[at]?.get(column))),
      ])}
    />
  );
}

export function HitView({ hit, search }: { hit: Hit; search: Search }) {
  const [explained, setExplained] = useState(false);
  const key = fromWire(hit.key);
  return (
    <li class="hit">
      <div class="row">
        <a class="key" href={link("keys", { key })}>
          {shown(key)}
        </a>
        {hit.pinned && <Badge tone="info">Pinned</Badge>}
        {hit.distance !== undefined && <Badge>{distance(hit.distance)}</Badge>}
        <span class="grow" />
        {hit.explanation && (
          <button type="button" class="score" aria-expanded={explained} onClick={() => setExplained(!explained)}>
            {rounded(hit.score)} · Why here?
          </button>
        )}
      </div>
      <Content hit={hit} />
      {explained && hit.explanation && <Why why={hit.explanation} pinned={hit.pinned} search={search} />}
    </li>
  );
}
