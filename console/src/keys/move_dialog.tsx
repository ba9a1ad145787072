// Asks before keys are copied, renamed or deleted, and shows how many they are.

import { useEffect, useMemo, useState } from "preact/hooks";
import { type Bytes, shown } from "../lib/bytes";
import { counted, number } from "../lib/format";
import { keysAsText, keysIn } from "../lib/lists";
import { useLoad, useTask } from "../node/hooks";
import { Button, Field, submitting } from "../ui/controls";
import { Dialog } from "../ui/dialog";
import { Failed, toast } from "../ui/feedback";
import { countKeys, deletePrefix, move } from "./moves";

export type Verb = "Copy" | "Rename" | "Delete";
const DONE: Record<Verb, string> = { Copy: "copied", Rename: "renamed", Delete: "deleted" };

interface Props {
  /** Delete is for a prefix only. */
  verb: Verb;
  from: Bytes;
  isPrefix: boolean;
  /** `to`: the new name. */
  onDone: (to: Bytes) => void;
  onClose: () => void;
}

export function MoveDialog({ verb, from, isPrefix, onDone, onClose }: Props) {
  const count = useLoad((signal) => (isPrefix ? countKeys(from, signal) : Promise.resolve(1)), []);
  const [typed, setTyped] = useState(keysAsText([from]));
  const [done, setDone] = useState(0);
  const task = useTask();
  const request = useMemo(() => new AbortController(), []);
  useEffect(() => () => request.abort(), []);
  const deletes = verb === "Delete";
  const to = keysIn(typed)[0] ?? "";
  const run = async () => {
    const wanted = { from, to, isPrefix, renames: verb === "Rename" };
    try {
      const keys = await (deletes
        ? deletePrefix(from, setDone, request.signal)
        : move(wanted, setDone, request.signal));
      toast(`${counted(keys, "key was", "keys were")} ${DONE[verb]}.`);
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
        {isPrefix && (
          <p role="status">{count.data === undefined ? "Counting…" : <b>{counted(count.data, "key")}</b>}</p>
        )}
        {!deletes && <Field label={isPrefix ? "New prefix" : "New name"} required value={typed} onInput={setTyped} />}
        <p class="muted">
          {deletes ? "There is no way to restore them all at once." : "No existing key is overwritten."}
          {isPrefix && !deletes && " Many keys take several steps, between which readers see a part of them."}
        </p>
        <Failed failure={task.failure ?? count.failure} />
        <div class="row">
          <span class="muted grow">{task.busy && done > 0 && `${number(done)} ${DONE[verb]}…`}</span>
          <Button onClick={onClose}>Cancel</Button>
          <Button
            look={deletes ? "danger" : "primary"}
            disabled={task.busy || !count.data || (!deletes && to === from)}
          >
            {verb}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
