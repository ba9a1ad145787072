// Asks before keys are copied, renamed or deleted, and shows how many they are.

import { useMemo, useState } from "preact/hooks";
import { type Bytes, shown } from "../lib/bytes";
import { counted, number } from "../lib/format";
import { keysAsText, keysIn } from "../lib/lists";
import { useLoad, useOnRemoval, useTask } from "../node/hooks";
import { Button, Check, Field, submitting } from "../ui/controls";
import { Dialog } from "../ui/dialog";
import { Failed, toast } from "../ui/feedback";
import { countKeys, deletePrefix, move } from "./moves";

export type Verb = "Copy" | "Rename" | "Delete";
const DONE: Record<Verb, string> = { Copy: "copied", Rename: "renamed", Delete: "deleted" };

const ONE_KEY = { all: { count: 1, revision: Infinity }, directory: undefined };

interface Props {
  /** Delete is for a prefix only. */
  verb: Verb;
  from: Bytes;
  isPrefix: boolean;
  /** `to`: the new name. */
  onDone: (to: Bytes) => void;
  onClose: () => void;
}

/** The prefix "shop" is also that of "shopping/1", although it mostly means the directory "shop/". */
async function countScopes(prefix: Bytes, signal: AbortSignal) {
  const all = await countKeys(prefix, signal);
  const directory = prefix.endsWith("/") ? undefined : await countKeys(`${prefix}/`, signal);
  return { all, directory: directory?.count ? directory : undefined };
}

export function MoveDialog({ verb, from: chosen, isPrefix, onDone, onClose }: Props) {
  const scopes = useLoad((signal) => (isPrefix ? countScopes(chosen, signal) : Promise.resolve(ONE_KEY)), []);
  const [withOthers, setWithOthers] = useState(false);
  const directory = withOthers ? undefined : scopes.data?.directory;
  const others = scopes.data?.directory ? scopes.data.all.count - scopes.data.directory.count : 0;
  const count = directory ?? scopes.data?.all;
  const from = directory ? `${chosen}/` : chosen;
  const [typed, setTyped] = useState(keysAsText([chosen]));
  const [done, setDone] = useState(0);
  const task = useTask();
  const request = useMemo(() => new AbortController(), []);
  useOnRemoval(() => request.abort());
  const deletes = verb === "Delete";
  const named = keysIn(typed)[0] ?? "";
  // A directory stays one.
  const to = isPrefix && from.endsWith("/") && /[^/]$/.test(named) ? `${named}/` : named;
  const run = async () => {
    if (!count) return;
    const wanted = { from, to, isPrefix, renames: verb === "Rename" };
    try {
      const keys = await (deletes
        ? deletePrefix(from, count, setDone, request.signal)
        : move(wanted, count, setDone, request.signal));
      const rest = keys < count.count ? " The others were changed or deleted after they were counted." : "";
      toast(`${counted(keys, "key was", "keys were")} ${DONE[verb]}.${rest}`);
    } catch (error) {
      if (request.signal.aborted) toast(`Stopped. Some keys may have been ${DONE[verb]}.`);
      throw error;
    }
    if (!request.signal.aborted) onDone(deletes ? "" : to);
  };
  return (
    <Dialog title={`${verb} ${isPrefix ? "all keys with this prefix" : "this key"}?`} onClose={onClose}>
      <form class="stack" onSubmit={submitting(() => task.run(run))}>
        <p class="key">{shown(from)}</p>
        {isPrefix && <p role="status">{count ? <b>{counted(count.count, "key")}</b> : "Counting…"}</p>}
        {others > 0 && (
          <Check checked={withOthers} onChange={setWithOthers}>
            Also {counted(others, "other key")} that begin{others === 1 && "s"} with {shown(chosen)}
          </Check>
        )}
        {!deletes && <Field label={isPrefix ? "New prefix" : "New name"} required value={typed} onInput={setTyped} />}
        {!deletes && to !== named && (
          <p>
            The new prefix is <span class="key">{shown(to)}</span>
          </p>
        )}
        <p class="muted">
          {deletes ? "There is no way to restore them all at once." : "No existing key is overwritten."}
          {isPrefix && !deletes && " Many keys take several steps, between which readers see a part of them."}
        </p>
        <Failed failure={task.failure ?? scopes.failure} />
        <div class="row">
          <span class="muted grow">{task.busy && done > 0 && `${number(done)} ${DONE[verb]}…`}</span>
          <Button onClick={onClose}>Cancel</Button>
          <Button
            look={deletes ? "danger" : "primary"}
            disabled={task.busy || !count?.count || (!deletes && (to === from || to === ""))}
          >
            {verb}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
