// Patches or deletes the results of a search, after they have been counted.

import { useMemo, useState } from "preact/hooks";
import { counted, number } from "../lib/format";
import { jsonMistake, tokens } from "../lib/json";
import { useLoad, useOnRemoval, useTask } from "../node/hooks";
import { survivesPython } from "../node/quoting";
import { Button, Field, Segments, submitting } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Dialog } from "../ui/dialog";
import { Failed, Notice, toast } from "../ui/feedback";
import type { Results } from "./query";
import { isOnlyFiltered, type Outcome, type Selection, selectionOf } from "./selection";

const VERBS = { Patch: "Patch", Delete: "Delete" };
const SHOWN_MAX = 3;
const HOW_TO_PATCH = "Write a JSON object, in which null removes a field, or an array of operations.";
const EXAMPLES = '{"in_stock": false}\nor\n[{"op": "incr", "path": "/stock", "value": 1}]';

interface Props {
  results: Results;
  onClose: () => void;
}

/** A string says what is wrong with the text. */
function patchIn(text: string): object | string {
  if (!/^\s*(?:\{\s*"|\[\s*\{)/.test(text) || jsonMistake(text)) return HOW_TO_PATCH;
  const isHuge = ({ token }: { token: string }) => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
  if (!survivesPython(text) || [...tokens(text)].some(isHuge))
    return "A browser would round one of these numbers. Use the command line.";
  return JSON.parse(text) as object;
}

function reportOf({ changed, conflicts, warnings = [] }: Outcome, done: string, patch?: object): string {
  const values = (count: number) => counted(count, "value was", "values were");
  const why = Array.isArray(patch)
    ? "left alone: a test failed, a path did not fit, or somebody wrote after the count."
    : "written after the count, and left alone.";
  const others = conflicts > 0 ? ` ${values(conflicts)} ${why}` : "";
  // The dry run has shown the other warnings.
  const ofPatch = warnings.filter((text) => text.startsWith("patch: "));
  return [`${values(changed)} ${done}.${others}`, ...ofPatch].join(" ");
}

function hintFor(patch: object | string): string {
  if (typeof patch === "string") return patch;
  return Array.isArray(patch)
    ? "A value is left alone if a test fails, or if a path does not fit it."
    : "Other fields stay as they are.";
}

function Preview({ firstKeys, skipped, warnings }: Selection) {
  return (
    <>
      {firstKeys.length > 0 && (
        <p class="muted">
          It begins with <span class="key">{firstKeys.slice(0, SHOWN_MAX).join(", ")}</span>
        </p>
      )}
      {skipped > 0 && <p class="muted">{counted(skipped, "result is", "results are")} no JSON object, and left alone.</p>}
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

function Confirmation({ results, onClose }: Props) {
  const { collection, prefix, filter = "" } = results.search;
  const [verb, setVerb] = useState<keyof typeof VERBS>("Patch");
  const [typed, setTyped] = useState("");
  const [changed, setChanged] = useState(0);
  const task = useTask();
  const request = useMemo(() => new AbortController(), []);
  useOnRemoval(() => request.abort());
  const dry = useLoad((signal) => selectionOf(results, signal), [task.failure]);
  // After a failure, a new count would include the values that are done, and a JSON Patch would apply to them twice.
  const [begun, setBegun] = useState<Selection>();
  const preview = begun ?? (dry.loading || dry.failure ? undefined : dry.data);
  const matched = preview?.count;
  const patch = verb === "Patch" ? patchIn(typed) : undefined;
  const isWrong = typeof patch === "string";
  const done = patch ? "patched" : "deleted";
  const run = async () => {
    if (isWrong || !preview) return;
    setChanged(0);
    if (Array.isArray(patch)) setBegun(preview);
    const result = await preview
      .change(patch, setChanged, request.signal)
      .finally(() => request.signal.aborted && toast(`Stopped. Some values may have been ${done}.`));
    toast(reportOf(result, done, patch));
    onClose();
  };
  return (
    <form class="stack" onSubmit={submitting(() => task.run(run))}>
      <fieldset class="stack" disabled={task.busy}>
        <Segments label="Action" value={verb} options={VERBS} onChange={setVerb} />
        <p role="status">
          {dry.loading ? "Counting " : "This affects "}
          {matched === undefined ? "the values" : <b>{counted(matched, "value")}</b>}{" "}
          {isOnlyFiltered(results.search) ? (
            <>
              {collection ? "in the collection" : "under the prefix"} <span class="key">{collection ?? prefix}</span>
            </>
          ) : (
            "that this search has found"
          )}{" "}
          with:
        </p>
        <pre class="code">{filter}</pre>
        {preview && <Preview {...preview} />}
        {patch && (
          <Field
            label="Fields to set, or a JSON Patch"
            rows={4}
            placeholder={EXAMPLES}
            hint={hintFor(patch)}
            value={typed}
            onInput={setTyped}
          />
        )}
      </fieldset>
      <p class="muted">{task.busy ? `${number(changed)} ${done}…` : "There is no way to restore them all at once."}</p>
      <Failed failure={task.failure ?? dry.failure} retry={dry.failure?.passing ? dry.reload : undefined} />
      <div class="row">
        <CopyAsCode action={() => (isWrong ? patch : (preview?.action(patch) ?? "The values are not counted yet."))} />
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

export function ByFilterDialog({ results, onClose }: Props) {
  const { search } = results;
  return (
    <Dialog title="Patch or delete the results" onClose={onClose}>
      {!isOnlyFiltered(search) || Boolean(search.collection) !== Boolean(search.prefix) ? (
        <Confirmation results={results} onClose={onClose} />
      ) : (
        <p>First choose either a collection or a prefix. Only the values in it are changed.</p>
      )}
    </Dialog>
  );
}
