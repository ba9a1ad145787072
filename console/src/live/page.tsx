// Changes as they happen.

import { useEffect, useRef, useState } from "preact/hooks";
import { type Bytes, fromText, fromWire, shown, toText } from "../lib/bytes";
import { clock, counted, number } from "../lib/format";
import { link, remember, type Route } from "../lib/route";
import { preview, valueIn } from "../lib/value";
import * as actions from "../node/actions";
import type { Versions, Watched, WatchedChange } from "../node/documents";
import { follow } from "../node/follow";
import { useTask } from "../node/hooks";
import { ask, type Failure, failureOf } from "../node/send";
import { prefixes, useSession } from "../node/session";
import { Button, Field, submitting } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Badge, Empty, Failed, Notice } from "../ui/feedback";
import { Diff } from "../ui/value";

const ROWS_MAX = 200;
/** Of the values of all rows. */
const CHARACTERS_MAX = 64_000_000;
const BATCH_MS = 200;
const RECENT_REVISIONS = 20;

interface Entry {
  id: number;
  revision: number;
  /** When the page received it. */
  time: number;
  change: WatchedChange;
}

interface Feed {
  /** Newest first. */
  entries: Entry[];
  seen: number;
}

function extended({ entries, seen }: Feed, { events }: Watched): Feed {
  const time = Date.now();
  const fresh = events.flatMap(({ revision, changes }) =>
    changes.map((change) => ({ id: seen++, revision, time, change })),
  );
  let characters = 0;
  const fits = ({ change }: Entry, at: number) => {
    characters += (change.kind === "put" ? change.value.length : 0) + (change.previous?.value.length ?? 0);
    return at === 0 || (at < ROWS_MAX && characters <= CHARACTERS_MAX);
  };
  return { entries: [...fresh.slice(-ROWS_MAX).reverse(), ...entries].filter(fits), seen };
}

function Kind({ change }: { change: WatchedChange }) {
  if (change.kind !== "put") return <Badge tone="bad">{change.kind === "delete" ? "Deleted" : "Expired"}</Badge>;
  if (change.match === "ends") return <Badge tone="warn">No match now</Badge>;
  return change.version === 1 ? <Badge tone="ok">Created</Badge> : <Badge tone="info">Changed</Badge>;
}

function EntryRow({ entry: { revision, time, change } }: { entry: Entry }) {
  const [open, setOpen] = useState(false);
  const key = fromWire(change.key);
  const [value] = useState(() => (change.kind === "put" ? valueIn(change) : null));
  const [text] = useState(() => (value ? preview(value) : ""));
  return (
    <li>
      <div class="change">
        <time class="muted" title="When this page received it">
          {clock(time)}
        </time>
        <Kind change={change} />
        <a class="key" href={link("keys", { key, tab: "versions" })}>
          {shown(key)}
        </a>
        <button type="button" class="expander" aria-expanded={open} onClick={() => setOpen(!open)}>
          <span class="preview">{text}</span>
          <span class="muted">rev. {number(revision)}</span>
        </button>
      </div>
      {open && <Diff before={change.previous ? valueIn(change.previous) : null} after={value} />}
    </li>
  );
}

function Changes({ prefix, filter }: { prefix: Bytes; filter: string }) {
  const [feed, setFeed] = useState<Feed>({ entries: [], seen: 0 });
  const [paused, setPaused] = useState(false);
  const [state, setState] = useState<"Connecting" | "Live" | "Reconnecting" | Failure>("Connecting");
  const [gap, setGap] = useState<number | null>(null);
  const [restarts, setRestarts] = useState(0);
  const epoch = useSession((now) => now.epoch);
  const after = useRef<number | undefined>(undefined);
  const request = useRef(new AbortController());
  const recent = useTask();

  useEffect(() => {
    if (paused) return;
    const running = (request.current = new AbortController());
    const onAnswer = (answer: Watched) => {
      after.current = answer.revision;
      setState("Live");
      if (answer.events.length > 0) setFeed((before) => extended(before, answer));
    };
    const watch = (from: number) => actions.watchPrefix(prefix, filter, from);
    const onOutage = () => setState("Reconnecting");
    follow({ watch, after: after.current, pauseMs: BATCH_MS, onAnswer, onGap: setGap, onOutage }, running.signal).catch(
      (error: unknown) => setState(failureOf(error)),
    );
    return () => running.abort();
  }, [paused, epoch, restarts]);

  const showRecent = () =>
    recent.run(async () => {
      const history = await ask<Versions>(actions.versions(prefix || "\0", 0, 1));
      request.current.abort();
      after.current = Math.max(history.compacted_revision, history.revision - RECENT_REVISIONS);
      setFeed({ entries: [], seen: 0 });
      setPaused(false);
      setRestarts((n) => n + 1);
    });
  const failure = typeof state === "string" ? undefined : state;
  const word = paused ? "Paused" : typeof state === "string" ? state : "Stopped";
  return (
    <section class="card" aria-label="Changes">
      <div class="row">
        <span class={`health ${word === "Live" ? "ok" : "warn"}`} role="status">
          <span class="dot" />
          {word}
        </span>
        <span class="muted grow">
          {counted(feed.seen, "change")}
          {feed.seen > feed.entries.length && `, the last ${feed.entries.length} shown`}
          {paused && ". Resume to see the changes made in the meantime."}
        </span>
        <CopyAsCode action={() => actions.watchPrefix(prefix, filter)} />
        <Button onClick={() => (setFeed({ entries: [], seen: 0 }), setGap(null))}>Clear</Button>
        <Button icon={paused ? "play" : "pause"} disabled={word === "Connecting"} onClick={() => setPaused(!paused)}>
          {paused ? "Resume" : "Pause"}
        </Button>
      </div>
      <Failed failure={failure ?? recent.failure} retry={() => setRestarts((n) => n + 1)} />
      {gap !== null && (
        <Notice tone="warn" title={`Changes after revision ${number(gap)} may be missing.`}>
          <p>They have been compacted. The list continues with the newest ones.</p>
        </Notice>
      )}
      {feed.entries.length > 0 ? (
        <ol class="entries" aria-label="Changes, newest first">
          {feed.entries.map((entry) => (
            <EntryRow key={entry.id} entry={entry} />
          ))}
        </ol>
      ) : (
        !failure && (
          <Empty icon="live" title="Waiting for changes">
            <p>Writes, deletes and expiries appear here as they happen, on whichever node they are made.</p>
            <Button onClick={showRecent}>Show the last {RECENT_REVISIONS} revisions</Button>
          </Empty>
        )
      )}
    </section>
  );
}

function Watching({ parameters }: Route) {
  const identity = useSession((now) => now.identity);
  const [applied, setWatched] = useState({
    prefix: parameters["prefix"],
    filter: toText(parameters["filter"] ?? "") ?? "",
  });
  // The default follows the user, who is not known during an outage.
  const watched = { ...applied, prefix: applied.prefix ?? prefixes(identity, "read")[0] ?? "" };
  const [typed, setPrefix] = useState<string>();
  const prefix = typed ?? toText(watched.prefix) ?? "";
  const [filter, setFilter] = useState(watched.filter);
  const apply = () => {
    setWatched({ prefix: fromText(prefix), filter: filter.trim() });
    remember("live", { prefix: fromText(prefix), filter: fromText(filter.trim()) });
  };
  return (
    <>
      <form class="row fields" onSubmit={submitting(apply)}>
        <Field label="Prefix" placeholder="All keys" value={prefix} onInput={setPrefix} />
        <Field label="Filter" placeholder="price<30 in_stock=true" value={filter} onInput={setFilter} />
        <Button look="primary">Watch</Button>
      </form>
      <Changes key={JSON.stringify(watched)} {...watched} />
    </>
  );
}

/** Each link that is followed begins anew. */
export const LivePage = (route: Route) => <Watching key={route.parameters} {...route} />;
