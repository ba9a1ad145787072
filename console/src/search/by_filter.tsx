// Patches or deletes what passes the filter, after a dry run has counted it.

import { useEffect, useMemo, useState } from "preact/hooks";
import type { Key, WhereResult } from "troupe";
import { counted, number } from "../lib/format";
import { jsonMistake, tokens } from "../lib/json";
import * as actions from "../node/actions";
import { useLoad, useTask } from "../node/hooks";
import { survivesPython } from "../node/quoting";
import { withClient } from "../node/send";
import { Button, Field, Segments, submitting } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Dialog } from "../ui/dialog";
import { Failed, Notice, toast } from "../ui/feedback";

const VERBS = { Patch: "Patch", Delete: "Delete" };
const SHOWN_MAX = 3;

const textOfKey = (key: Key) => (typeof key === "string" ? key : new TextDecoder().decode(key));

interface Props {
  search: actions.Search;
  onClose: () => void;
}

/** A string says what is wrong with the text. */
function patchIn(text: string): object | string {
  if (!/^\s*\{\s*"/.test(text) || jsonMistake(text)) return "Write a JSON object. The value null removes a field.";
  const isHuge = ({ token }: { token: string }) => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
  if (!survivesPython(text) || [...tokens(text)].some(isHuge))
    return "A browser would round one of these numbers. Use the command line.";
  return JSON.parse(text) as object;
}

function reportOf({ changed, conflicts, skipped, warnings = [] }: WhereResult, done: string): string {
  const values = (count: number) => counted(count, "value was", "values were");
  const left = (count: number, why: string) => (count > 0 ? ` ${values(count)} left alone: ${why}.` : "");
  const others = left(conflicts, "others kept writing") + left(skipped, "only JSON objects are changed");
  // The dry run has shown the other warnings.
  const ofPatch = warnings.filter((text) => text.startsWith("patch: "));
  return [`${values(changed)} ${done}.${others}`, ...ofPatch].join(" ");
}

function Ignored({ q, like, near, box, distinct }: actions.Search) {
  const sought = like ? "the similarity" : q !== "*" && `the search for “${q}”`;
  const all = [sought, (near ?? box) && "the place", distinct && "the grouping"];
  const listed = new Intl.ListFormat("en-GB", { type: "disjunction" }).format(all.flatMap((one) => one || []));
  return listed ? (
    <Notice tone="warn" title="These may be more than the results that you see.">
      <p>Only the filter counts, not {listed}.</p>
    </Notice>
  ) : null;
}

function Preview({ firstKeys, warnings = [] }: WhereResult) {
  return (
    <>
      {firstKeys && (
        <p class="muted">
          It begins with <span class="key">{firstKeys.slice(0, SHOWN_MAX).map(textOfKey).join(", ")}</span>
        </p>
      )}
      {warnings.length > 0 && (
        <Notice tone="warn" title="Check the filter.">
          {warnings.slice(0, SHOWN_MAX).map((text) => (
            <p key={text}>{text}</p>
          ))}
        </Notice>
      )}
    </>
  );
}

function Confirmation({ search, onClose }: Props) {
  const { collection, prefix, filter = "" } = search;
  const where = { collection, prefix, filter, strict: true };
  const [verb, setVerb] = useState<keyof typeof VERBS>("Patch");
  const [typed, setTyped] = useState("");
  const [changed, setChanged] = useState(0);
  const task = useTask();
  const request = useMemo(() => new AbortController(), []);
  useEffect(() => () => request.abort(), []);
  const dry = useLoad(
    (signal) => withClient(false, { signal }, (db, signal) => db.deleteWhere({ ...where, dryRun: true, signal })),
    [JSON.stringify(where), task.failure],
  );
  const preview = dry.loading || dry.failure ? undefined : dry.data;
  const matched = preview && preview.matched - preview.skipped;
  const patch = verb === "Patch" ? patchIn(typed) : undefined;
  const isWrong = typeof patch === "string";
  const done = patch ? "patched" : "deleted";
  const run = async () => {
    if (isWrong) return;
    setChanged(0);
    const result = await withClient(true, { signal: request.signal }, (db, signal) => {
      const all = { ...where, signal, onProgress: (sums: WhereResult) => setChanged(sums.changed) };
      return patch ? db.patchWhere({ ...all, patch }) : db.deleteWhere(all);
    }).finally(() => request.signal.aborted && toast(`Stopped. Some values may have been ${done}.`));
    toast(reportOf(result, done));
    onClose();
  };
  return (
    <form class="stack" onSubmit={submitting(() => task.run(run))}>
      <fieldset class="stack" disabled={task.busy}>
        <Segments label="Action" value={verb} options={VERBS} onChange={setVerb} />
        <p role="status">
          {dry.loading ? "Counting " : "This affects "}
          {matched === undefined ? "the values" : <b>{counted(matched, "value")}</b>}{" "}
          {collection ? "in the collection" : "under the prefix"} <span class="key">{collection ?? prefix}</span> with:
        </p>
        <pre class="code">{filter}</pre>
        {preview && <Preview {...preview} />}
        <Ignored {...search} />
        {patch && (
          <Field
            label="Fields to set"
            rows={3}
            placeholder='{"in_stock": false}'
            hint={isWrong ? patch : "Other fields stay as they are."}
            value={typed}
            onInput={setTyped}
          />
        )}
      </fieldset>
      <p class="muted">{task.busy ? `${number(changed)} ${done}…` : "There is no way to restore them all at once."}</p>
      <Failed failure={task.failure ?? dry.failure} retry={dry.failure?.passing ? dry.reload : undefined} />
      <div class="row">
        <CopyAsCode action={() => (isWrong ? patch : actions.changeWhere(where, patch))} />
        <span class="grow" />
        <div class="row">
          <Button onClick={onClose}>Cancel</Button>
          <Button look={patch ? "primary" : "danger"} disabled={task.busy || !matched || isWrong}>
            {matched ? `${verb} ${counted(matched, "value")}` : verb}
          </Button>
        </div>
      </div>
    </form>
  );
}

export function ByFilterDialog({ search, onClose }: Props) {
  return (
    <Dialog title="Patch or delete by filter" onClose={onClose}>
      {Boolean(search.collection) !== Boolean(search.prefix) ? (
        <Confirmation search={search} onClose={onClose} />
      ) : (
        <p>First choose either a collection or a prefix. Only the values in it are changed.</p>
      )}
    </Dialog>
  );
}
