// The versions of a key, what each has changed, and the way back.

import { useState } from "preact/hooks";
import type { Bytes } from "../lib/bytes";
import { number } from "../lib/format";
import { preview, type Value, valueIn } from "../lib/value";
import * as actions from "../node/actions";
import type { Version, Versions } from "../node/documents";
import { useLoad, useTask } from "../node/hooks";
import { ask } from "../node/send";
import { useSession } from "../node/session";
import { ActionDialog } from "../ui/action_dialog";
import { Button } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Badge, Failed, toast, WhenLoaded } from "../ui/feedback";
import { Diff, ValueView } from "../ui/value";
import { readKey, type Stored } from "./stored";

const PAGE = 20;

const valueAt = (version: Version | undefined): Value | null => (version?.kind === "put" ? valueIn(version) : null);

function Summary({ version }: { version: Version }) {
  if (version.kind !== "put") return <Badge tone="bad">{version.kind === "delete" ? "Deleted" : "Expired"}</Badge>;
  return <span class="preview">{preview(valueIn(version))}</span>;
}

/** `older`: undefined if the history does not have it. */
function Difference({ version, older }: { version: Version; older: Version | undefined }) {
  const value = valueAt(version);
  const created = version.kind === "put" && version.version === 1;
  if (value && (created || !older)) return <ValueView value={value} />;
  return <Diff before={valueAt(older)} after={value} />;
}

function VectorNote({ base }: { base: Stored | null }) {
  const clusterHasVectors = useSession((now) => now.status?.search.vectors_on ?? true);
  if (base ? !base.hasClientVector : !clusterHasVectors) return null;
  const effect = base ? "the key keeps its current vector" : "one that a client had stored does not come back";
  return <p class="muted">The history has no vectors, so {effect}.</p>;
}

interface Props {
  name: Bytes;
  current: Stored | null;
  writable: boolean;
  onRestored: () => void;
}

export function VersionList({ name, current, writable, onRestored }: Props) {
  const [before, setBefore] = useState<number[]>([]);
  const [opened, setOpened] = useState<number>();
  const [restoring, setRestoring] = useState<{ old: Value; revision: number; base: Stored | null } | null>(null);
  const task = useTask();
  const loaded = useLoad(
    async (signal) => {
      const page = await ask<Versions>(actions.versions(name, before.at(-1), PAGE), { signal });
      // The difference of the last one needs the one before it.
      const next = page.more
        ? await ask<Versions>(actions.versions(name, page.versions.at(-1)?.revision, 1), { signal })
        : null;
      return { ...page, next: next?.versions[0] };
    },
    [name, before, current?.revision],
  );
  const prepare = (version: Version, compacted: number) =>
    task.run(async () => {
      // The oldest version was written before the oldest revision that can be read.
      const old = await readKey(name, undefined, Math.max(version.revision, compacted));
      if (old) setRestoring({ old, revision: version.revision, base: current });
    });
  const close = () => {
    setRestoring(null);
    onRestored();
  };
  return (
    <WhenLoaded loaded={loaded}>
      {({ versions, more, next, compacted_revision: compacted }) => (
        <>
          <Failed failure={task.failure} />
          <ol class="entries" aria-label="Versions">
            {versions.map((version, at) => {
              const open = version.revision === (opened ?? versions[0]?.revision);
              const isCurrent = version.revision === current?.revision;
              return (
                <li key={version.revision}>
                  <div class="row nowrap">
                    <button
                      type="button"
                      class="expander"
                      aria-expanded={open}
                      onClick={() => setOpened(open ? 0 : version.revision)}
                    >
                      <b>Revision {number(version.revision)}</b>
                      <Summary version={version} />
                    </button>
                    {isCurrent && <Badge tone="ok">Current</Badge>}
                    {writable && !isCurrent && version.kind === "put" && (
                      <Button
                        label={`Restore revision ${number(version.revision)}`}
                        onClick={() => prepare(version, compacted)}
                      >
                        Restore
                      </Button>
                    )}
                  </div>
                  {open && <Difference version={version} older={versions[at + 1] ?? next} />}
                </li>
              );
            })}
          </ol>
          <div class="row">
            {before.length > 0 && <Button onClick={() => setBefore(before.slice(0, -1))}>Newer</Button>}
            {more && <Button onClick={() => setBefore([...before, versions.at(-1)?.revision ?? 0])}>Older</Button>}
            <span class="grow" />
            <CopyAsCode action={() => actions.versions(name)} />
          </div>
          <p class="muted">
            {versions.length === 0 && "The history has no versions of this key. "}
            {compacted > 1
              ? `The history reaches back to revision ${number(compacted)}; what was replaced before is gone.`
              : "The history reaches back to the first revision."}{" "}
            Replaced values are kept for <code>[storage] history_keep_time</code>, five minutes by default.
          </p>
          {restoring && (
            <ActionDialog
              title={`Restore revision ${number(restoring.revision)}?`}
              verb="Restore"
              action={actions.putKey(
                name,
                restoring.old,
                restoring.base,
                restoring.base ? { ttl: "keep" } : {},
              )}
              onDone={({ revision }: { revision: number }) => {
                close();
                setBefore([]);
                setOpened(undefined);
                toast(`Restored at revision ${number(revision)}.`);
              }}
              onClose={close}
            >
              <p class="muted">
                This writes the old value as a new version
                {restoring.base ? ", and keeps the current expiry" : ", without a TTL"}.
              </p>
              <VectorNote base={restoring.base} />
              <Diff before={restoring.base} after={restoring.old} />
            </ActionDialog>
          )}
        </>
      )}
    </WhenLoaded>
  );
}
