// One key: its value, its versions, and what can be done to it.

import { useEffect, useRef, useState } from "preact/hooks";
import { type Bytes, shown, toArray, toText } from "../lib/bytes";
import { download } from "../lib/download";
import { duration, number, size } from "../lib/format";
import { go, link } from "../lib/route";
import { type Kind, KIND_NAMES } from "../lib/value";
import * as actions from "../node/actions";
import { follow } from "../node/follow";
import { useLoad, useVisible } from "../node/hooks";
import { mayWrite, useSession } from "../node/session";
import { ActionDialog } from "../ui/action_dialog";
import { Button, Segments } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Badge, Empty, toast, WhenLoaded } from "../ui/feedback";
import { ValueView } from "../ui/value";
import { Editor } from "./editor";
import { MoveDialog, type Verb } from "./move_dialog";
import { readKey, type Stored } from "./stored";
import { VersionList } from "./versions";

/** Between two readings of a key that changes all the time. */
const FOLLOW_PAUSE_MS = 500;

function TimeLeft({ until }: { until: number }) {
  const [, tick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => tick((n) => n + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return <Badge tone="warn">Expires in {duration(until - performance.now())}</Badge>;
}

function Facts({ stored }: { stored: Stored }) {
  return (
    <div class="row facts">
      <Badge tone="info">{KIND_NAMES[stored.kind]}</Badge>
      <Badge>{size(stored.bytes.length)}</Badge>
      <Badge>Revision {number(stored.revision)}</Badge>
      {stored.expiresAt !== null && <TimeLeft until={stored.expiresAt} />}
      {stored.lease !== null && <Badge tone="warn">Lease {stored.lease}</Badge>}
      {stored.expiresAt === null && stored.lease === null && <Badge>No TTL</Badge>}
    </div>
  );
}

function ValueTab({ name, stored }: { name: Bytes; stored: Stored }) {
  const [chosen, setChosen] = useState<Kind>(stored.kind);
  const options: Partial<Record<Kind, string>> = { ...KIND_NAMES };
  if (stored.kind !== "json") delete options.json;
  if (toText(stored.bytes) === null) delete options.text;
  const as = chosen in options ? chosen : stored.kind;
  return (
    <>
      <div class="row">
        <Segments label="Show as" value={as} options={options} onChange={setChosen} />
        <span class="grow" />
        <Button look="quiet" onClick={() => download(shown(name), [toArray(stored.bytes)])}>
          Download
        </Button>
      </div>
      <ValueView value={stored} as={as} />
      <div class="row end">
        <CopyAsCode action={() => actions.getKey(name)} />
      </div>
    </>
  );
}

interface Props {
  name: Bytes;
  tab: "value" | "versions";
  /** The key has come or gone. */
  onExistence: () => void;
}

export function Detail({ name, tab, onExistence }: Props) {
  const loaded = useLoad((signal) => readKey(name, signal), [name]);
  const stored = loaded.data;
  const writable = useSession((now) => mayWrite(now.identity, name));
  const epoch = useSession((now) => now.epoch);
  // Both keep the value that the user saw when they began.
  const [editing, setEditing] = useState<{ base: Stored | null } | null>(null);
  const [deleting, setDeleting] = useState<Stored | null>(null);
  const [moving, setMoving] = useState<Verb | null>(null);

  // A browser has only six connections to a node, for all its tabs.
  const visible = useVisible();
  useEffect(() => {
    if (!visible) return;
    const request = new AbortController();
    const watch = (from: number) => actions.watchKey(name, from);
    let first = true;
    const onAnswer = ({ events }: { events: unknown[] }) => {
      if (first || events.length > 0) loaded.reload();
      first = false;
    };
    // Reading the key again shows the same failure, if it lasts.
    follow({ watch, pauseMs: FOLLOW_PAUSE_MS, onAnswer, onGap: loaded.reload }, request.signal).catch(loaded.reload);
    return () => request.abort();
  }, [name, visible, epoch]);

  const exists = stored === undefined ? undefined : stored !== null;
  const existed = useRef(exists);
  useEffect(() => {
    if (existed.current !== undefined) onExistence();
    existed.current = exists;
  }, [exists]);

  const heading = useRef<HTMLHeadingElement>(null);
  const finish = () => {
    heading.current?.focus(); // what has the focus is about to go
    setEditing(null);
    setDeleting(null);
    loaded.reload();
  };
  return (
    <>
      <div class="row">
        <h2 class="key grow" ref={heading} tabIndex={-1}>
          {shown(name)}
        </h2>
        {writable && !editing && stored !== undefined && (
          <>
            {stored && <Button onClick={() => setMoving("Copy")}>Duplicate</Button>}
            {stored && <Button onClick={() => setMoving("Rename")}>Rename</Button>}
            {stored && <Button onClick={() => setDeleting(stored)}>Delete</Button>}
            <Button look="primary" onClick={() => setEditing({ base: stored })}>
              {stored ? "Edit" : "Create"}
            </Button>
          </>
        )}
      </div>
      {stored && <Facts stored={stored} />}
      {editing ? (
        <Editor name={name} base={editing.base} onSaved={finish} onCancel={finish} />
      ) : (
        <>
          <nav class="tabs" aria-label="Views of the key">
            <a href={link("keys", { key: name })} aria-current={tab === "value" ? "page" : undefined}>
              Value
            </a>
            <a
              href={link("keys", { key: name, tab: "versions" })}
              aria-current={tab === "versions" ? "page" : undefined}
            >
              Versions
            </a>
          </nav>
          <WhenLoaded loaded={loaded}>
            {(now) =>
              tab === "versions" ? (
                <VersionList name={name} current={now} writable={writable} onRestored={loaded.reload} />
              ) : now ? (
                <ValueTab name={name} stored={now} />
              ) : (
                <Empty icon="file" title="This key does not exist">
                  <p>
                    If it was deleted or has expired a short while ago, you can{" "}
                    <a href={link("keys", { key: name, tab: "versions" })}>restore a version</a>.
                  </p>
                </Empty>
              )
            }
          </WhenLoaded>
        </>
      )}
      {moving && (
        <MoveDialog
          verb={moving}
          from={name}
          isPrefix={false}
          onDone={(key) => go("keys", { key })}
          onClose={() => setMoving(null)}
        />
      )}
      {deleting && (
        <ActionDialog
          title="Delete this key?"
          verb="Delete"
          danger
          action={actions.deleteKey(name, deleting.revision)}
          onDone={() => (finish(), toast("The key was deleted."))}
          onClose={finish}
        >
          <p class="key">{shown(name)}</p>
          <p class="muted">
            You can restore it for as long as the history keeps it.
            {deleting.hasClientVector && " Its vector cannot be restored."}
          </p>
        </ActionDialog>
      )}
    </>
  );
}
