// The list of hits, what is said above it, and what stands in its place.

import { useState } from "preact/hooks";
import { ExportDialog } from "../export/dialog";
import { counted, number } from "../lib/format";
import { link } from "../lib/route";
import { useLoad } from "../node/hooks";
import { shellWord } from "../node/quoting";
import { NODE_URL } from "../node/send";
import { useSession } from "../node/session";
import { Button } from "../ui/controls";
import { Copyable } from "../ui/copy";
import { Empty, Notice } from "../ui/feedback";
import { endsEarly, hitsOf } from "./all_hits";
import { GroupView, HitTable, HitView } from "./hit";
import type { Query, Results } from "./query";
import { GROUP_SIZE, isNarrowed, keysWithVector, PAGE, reachable } from "./query";

/** Vectors are large, so they are not read while somebody types. */
const VECTORS_PAUSE_MS = 300;
/** A warning that is no mistake of the user. */
const OTHER_MODEL = /^the vectors of (.+) are not searched/;

interface ResultsProps {
  results: Results;
  change: (changes: Partial<Query>) => void;
}

function NoData() {
  return (
    <Empty icon="search" title="Nothing to search yet">
      <p>Every value can be found as soon as it is written.</p>
      <a class="button primary" href={link("import")}>
        Import a file, or the sample
      </a>
      <p>
        You can also <a href={link("keys", { create: "1" })}>create a key</a>, or use a terminal:
      </p>
      <Copyable text="troupe import products.csv --prefix products/" />
      <Copyable text={`curl -X PUT ${shellWord(`${NODE_URL}/v1/kv/greeting`)} -d 'Hello, world'`} />
    </Empty>
  );
}

export function Remarks({ results, change }: ResultsProps) {
  const pending = useSession((now) => now.status?.search.pending ?? 0);
  const { corrections = [], warnings = [], wordsOnly, search } = results;
  const embedded = search.mode !== "text" && !search.like;
  return (
    <>
      {corrections.length > 0 && (
        <p class="muted">Also searched for similar spellings: {corrections.flatMap(({ meant }) => meant).join(", ")}</p>
      )}
      {wordsOnly && <p class="muted">Searched by words only: {wordsOnly}.</p>}
      {embedded && pending > 0 && (
        <p class="muted">
          {counted(pending, "value is", "values are")} still waiting for the model, and found by words only.
        </p>
      )}
      {embedded && results.query.mode === "semantic" && search.sort && (
        <p class="muted">A sort also takes the values that have the words.</p>
      )}
      {embedded && results.query.mode === "hybrid" && !search.min_similarity && (
        <div class="row">
          <p class="muted">Distant matches are included. They may have little to do with the query.</p>
          <Button onClick={() => change({ distant: false })}>Hide distant matches</Button>
        </div>
      )}
      {warnings.map((warning) => {
        const others = OTHER_MODEL.exec(warning)?.[1];
        if (!others) return <Notice key={warning} tone="warn" title={warning} />;
        return embedded && <p class="muted">The vectors of {others} come from clients, and were not searched.</p>;
      })}
    </>
  );
}

export function totalOf({ total, counts_cut, search }: Results): string {
  const noun = search.distinct ? "group" : "result";
  return counted(total, noun, `${noun}s`, counts_cut);
}

/** Says why a search that is not resumable ends early, and how to get all results. */
function remedyFor({ distinct, like, mode }: Results["search"]): string {
  if (like) return "The export of similar values ends there.";
  if (distinct) return "The export of groups ends there. To export all results, set Group to None.";
  return mode === "text"
    ? "The export of the best matches ends there. To export all results, sort them by a field."
    : "The export of a search by meaning ends there. To export all results, search by words and sort by a field.";
}

export function ExportHits({ results }: { results: Results }) {
  const { search, total } = results;
  const [open, setOpen] = useState(false);
  const all = totalOf(results) + (search.distinct ? `, with up to ${GROUP_SIZE} hits of each` : "");
  const what = endsEarly(results)
    ? `Only the first ${number(Math.min(total, reachable(search)))} of ${all}. ${remedyFor(search)}`
    : `${total > 1 ? "All " : ""}${all}.`;
  return (
    <>
      <Button look="quiet" onClick={() => setOpen(true)}>
        Export
      </Button>
      {open && (
        <ExportDialog
          name={search.collection ?? "results"}
          what={what}
          ifTooLarge="Export it in parts, or read the hits with the Python or JavaScript client."
          pages={(signal) => hitsOf(search, signal)}
          onClose={() => setOpen(false)}
        />
      )}
    </>
  );
}

export function Hits({ results, view, change }: ResultsProps & { view: Query["view"] }) {
  const { hits, total, search, query } = results;
  const vectorsOn = useSession((now) => now.status?.search.vectors_on ?? true);
  const withVector = useLoad(
    async (signal) => (vectorsOn && view === "list" && hits.length > 0 ? keysWithVector(hits, signal) : undefined),
    [hits, view, vectorsOn],
    VECTORS_PAUSE_MS,
  ).data;
  const pages = Math.min(Math.ceil(total / PAGE), Math.floor(reachable(search) / PAGE));
  const Entry = search.distinct ? GroupView : HitView;
  const turnTo = (page: number) => (change({ page }), scrollTo(0, 0));
  const showDistant = () => (change({ distant: true }), scrollTo(0, 0));
  if (total === 0 && search.q === "*" && !isNarrowed(search)) return <NoData />;
  if (total === 0 && search.like) return <Empty icon="search" title="No similar value was found" />;
  if (total === 0) {
    return (
      <Empty icon="search" title="Nothing was found">
        {search.min_similarity && !isNarrowed(search) && <p>No value is close to this in meaning.</p>}
        <p>
          {isNarrowed(search)
            ? "Try other words, or fewer filters."
            : "Try other words. Keys are not searched, only values."}
        </p>
        {search.min_similarity && <Button onClick={showDistant}>Show distant matches</Button>}
      </Empty>
    );
  }
  return (
    <>
      {view === "table" ? (
        <HitTable results={results} />
      ) : (
        <ol class="entries" aria-label="Hits">
          {hits.map((hit) => (
            <Entry key={JSON.stringify(hit.key)} hit={hit} results={results} withVector={withVector} />
          ))}
        </ol>
      )}
      {search.min_similarity && query.page + 1 >= pages && (
        <div class="row centred">
          <Button look="quiet" onClick={showDistant}>
            Show distant matches
          </Button>
        </div>
      )}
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
