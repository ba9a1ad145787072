// A dry run after each choice, and then the import.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Bytes, fromText, fromWire, shown, toText } from "../lib/bytes";
import { counted, number, size } from "../lib/format";
import { allowLeaving, go, useLeaveWarning } from "../lib/route";
import type { Imported } from "../node/documents";
import { useLoad, useOnRemoval, useTask } from "../node/hooks";
import { may, prefixes, useSession } from "../node/session";
import { type Parameter, Unreadable, upload } from "../node/upload";
import { Button, Check, Field, submitting } from "../ui/controls";
import { Failed, Notice, toast } from "../ui/feedback";
import { changesOf, Offers, Questions, SyncPreview } from "./advice";
import { chosenType, chosenValue, described, nameFor, withChoice, withSync } from "./choices";
import { countOf, destinationOf, likelyAmong } from "./destination";
import { EncodingChoice } from "./encoding";
import { createCollection, extendCollection, FieldChoice, NO_CHANGES } from "./field_choice";
import { hasWholeValues, KeyChoice, Preview, TableChoice } from "./preview";
import { proposalFor } from "./proposal";

const CHOOSING_PAUSE_MS = 300;
const PROGRESS_POLL_MS = 400;
const FURTHER_OPTIONS = {
  key_field: ["Column with the keys", "sku"],
  encoding: ["Encoding", "windows-1250"],
  delimiter: ["Delimiter", ";"],
  header_line: ["Header line", "3"],
  header_rows: ["Header rows to join", "2"],
  columns: ["Names, if there is no header", "id,name"],
  records: ["Array with the records", "data.items"],
} as const;

/** Only new keys can be counted while they are written. */
function Progress({ prefix, items, isNew }: { prefix: Bytes; items: number; isNew: boolean }) {
  const written = useLoad((signal) => countOf(prefix, signal), [], PROGRESS_POLL_MS);
  useEffect(() => {
    if (isNew && !written.loading) written.reload();
  }, [written.loading]);
  const count = (isNew && written.data) || 0;
  return (
    <div role="status">
      <label class="stack">
        {count > 0 ? `${number(count)} of ${counted(items, "record")} are written…` : "Importing…"}
        {count > 0 ? <progress key="some" max={items} value={count} /> : <progress key="none" />}
      </label>
    </div>
  );
}

function reportOf({ written, sync }: Imported): string {
  if (!sync) return `${counted(written, "record was", "records were")} imported.`;
  const kept = sync.kept > 0 ? ` Others wrote ${counted(sync.kept, "key")} meanwhile, which stayed.` : "";
  return `Synced: ${changesOf(sync)}, ${number(sync.deleted)} deleted.${kept}`;
}

const asksToReplace = ({ questions }: Unreadable) =>
  questions.some(({ choices }) => choices.some(({ name }) => name === "replace"));

/** If only the stored records are in the way, the file is still read, for its preview and its suggestions. */
async function dryRun(file: File, chosen: Parameter[], signal: AbortSignal): Promise<Imported & { refusal?: Unreadable }> {
  try {
    return await upload(file, chosen, false, signal);
  } catch (refusal) {
    if (!(refusal instanceof Unreadable) || !asksToReplace(refusal)) throw refusal;
    return { ...(await upload(file, withChoice(chosen, ["replace", "true"]), false, signal)), refusal };
  }
}

export function Review({ file, onCancel }: { file: File; onCancel: () => void }) {
  const identity = useSession((now) => now.identity);
  const writable = toText(prefixes(identity, "write")[0] ?? "") ?? "";
  // A dump and an export have whole keys, which get a prefix only on request.
  const [isDump, setIsDump] = useState(false);
  const target = !isDump && may(identity, "collections") && writable === "" ? "collection" : "prefix";
  const [name, setName] = useState(target === "prefix" ? `${writable}${nameFor(file.name)}/` : nameFor(file.name));
  const [choices, setChoices] = useState<Parameter[]>([]);
  const choose = (choice: Parameter) => setChoices(withChoice(choices, choice));
  const [point, setPoint] = useState("");
  const parameters: Parameter[] = [[target, name.trim()], ...choices];
  if (point) parameters.push(["point", point]);
  const syncs = chosenValue(choices, "sync") !== "";
  const checked = useLoad(
    async (signal) => {
      const dry = await dryRun(file, parameters, signal);
      const destination = await destinationOf(dry, signal);
      return { ...dry, ...destination, likely: likelyAmong(dry.suggestions ?? [], destination) };
    },
    [JSON.stringify(parameters)],
    CHOOSING_PAUSE_MS,
  );
  const { data: found, loading } = checked;
  const failure = checked.failure ?? found?.refusal;
  useLayoutEffect(() => {
    if (isDump || !found || !hasWholeValues(found)) return;
    setIsDump(true);
    setName("");
  }, [found]);
  // Each is ticked once, so that the user can still take it back.
  const ticked = useRef(new Set<string>()).current;
  useLayoutEffect(() => {
    const fresh = found?.likely.filter(({ value }) => !ticked.has(value)) ?? [];
    for (const { name, value } of fresh) {
      ticked.add(value);
      setChoices((before) => withChoice(before, [name, value]));
    }
  }, [found]);
  const [fieldChanges, setFieldChanges] = useState(NO_CHANGES);
  const isNew = target === "collection" && found?.existing === 0 && !found.collection;
  const mayExtend = may(identity, "collections") && found?.collection?.etag !== undefined && found.collection.index;
  const proposed = isNew ? Object.keys(found.columns ?? {}) : mayExtend ? found.newColumns : [];
  const typeOf = (column: string) => chosenType(choices, column) || (found?.columns?.[column] ?? "");
  const proposal = found && proposalFor(found, proposed, typeOf);
  const overwriting = choices.find(([option]) => option === "replace" || option === "merge")?.[0];
  const answers = failure instanceof Unreadable ? failure.questions.flatMap((one) => one.choices) : [];
  const meetsKeys = Boolean(found?.existing ?? found?.refusal);
  const suggestions = [...(found?.suggestions ?? []), ...answers];
  const task = useTask();
  const isShown = useRef(true);
  useOnRemoval(() => (isShown.current = false));
  useLeaveWarning(task.busy);
  // After a failure the preview is out of date.
  useEffect(() => {
    if (task.failure) checked.reload();
  }, [task.failure]);
  const sync = failure || loading ? undefined : found?.sync;
  const ready = found && found.items > 0 && !failure && !loading && !task.busy;
  const start = () =>
    task.run(async () => {
      if (proposal && found.collection) await extendCollection(found.collection, proposal, fieldChanges);
      else if (proposal) await createCollection(name.trim(), proposal, fieldChanges);
      // A sync must touch only what its preview has seen.
      const confirmed = sync ? withChoice(parameters, ["max_deletes", String(sync.deleted)]) : parameters;
      if (sync?.revision) confirmed.push(["until_revision", String(sync.revision)]);
      const done = await upload(file, confirmed, true);
      toast(`${reportOf(done)} ${done.warnings.find((one) => !found?.warnings.includes(one)) ?? ""}`);
      if (!isShown.current) return;
      allowLeaving();
      go("search", { [target]: fromText(name.trim()) });
    });
  return (
    <form class="stack" aria-busy={loading} onSubmit={submitting(start)}>
      <div class="row">
        <h2 class="key">{file.name}</h2>
        <span class="muted grow" role="status">
          {[
            size(file.size),
            ...(loading ? ["checking…"] : found && !failure ? [counted(found.items, "record"), found.encoding] : []),
          ]
            .filter(Boolean)
            .join(" · ")}
        </span>
      </div>
      <fieldset class="stack" disabled={task.busy}>
        <div class="row fields">
          <Field
            label={target === "prefix" ? "Prefix" : "Collection"}
            required={!isDump}
            value={name}
            onInput={(typed) => (setName(typed), choose(["max_deletes", ""]))}
          />
          {found && <TableChoice found={found} choices={choices} choose={choose} />}
          {found && <KeyChoice found={found} choices={choices} choose={choose} />}
        </div>
        <div class="offers">
          <Offers suggestions={found?.suggestions ?? []} choices={choices} onChange={setChoices} />
          {overwriting && (
            <Check checked onChange={() => choose([overwriting, ""])}>
              {described({ name: overwriting, value: "true" })}
            </Check>
          )}
          {(syncs || (meetsKeys && name !== "")) && (
            <Check checked={syncs} onChange={(on) => setChoices(withSync(choices, on, suggestions))}>
              Sync: also delete the keys that the file lacks
            </Check>
          )}
        </div>
        {sync && <SyncPreview sync={sync} />}
        {failure instanceof Unreadable && failure.suggestions.some(({ value }) => value === "windows-1252") ? (
          <EncodingChoice file={file} choose={(encoding) => choose(["encoding", encoding])} />
        ) : failure instanceof Unreadable ? (
          <Questions failure={failure} choose={choose} />
        ) : (
          <Failed failure={failure} retry={checked.reload} />
        )}
        {found && found.items > 0 && <Preview found={found} choices={parameters} choose={choose} />}
        {proposal && !failure && (
          <FieldChoice
            collection={found.collection}
            proposal={proposal}
            changes={fieldChanges}
            onChange={setFieldChanges}
          />
        )}
        <details>
          <summary>More options</summary>
          <div class="sides">
            {Object.entries(FURTHER_OPTIONS).map(([option, [label, example]]) => (
              <Field
                key={option}
                label={label}
                placeholder={example}
                value={chosenValue(choices, option)}
                onInput={(typed) => choose([option, typed])}
              />
            ))}
            <Field label="Point from two columns" placeholder="at=lat,lng" value={point} onInput={setPoint} />
          </div>
        </details>
      </fieldset>
      {found && !failure && found.warnings.length > 0 && (
        <Notice tone="warn" title="Check these before you import.">
          {found.warnings.map((warning) => (
            <p key={warning}>{warning}</p>
          ))}
        </Notice>
      )}
      {found?.existing && !syncs && !failure ? (
        <Notice
          tone="warn"
          title={`${shown(fromWire(found.prefix)) || "The cluster"} has ${counted(found.existing, "key")} already.`}
        >
          <p>Records with the same keys {overwriting === "merge" ? "change" : "overwrite"} them.</p>
        </Notice>
      ) : null}
      <Failed failure={task.failure} />
      {task.busy && found && (
        <Progress prefix={fromWire(found.prefix)} items={found.items} isNew={found.existing === 0} />
      )}
      <div class="row">
        <Button look={sync?.deleted ? "danger" : "primary"} disabled={!ready}>
          {sync?.deleted ? `Import, and delete ${counted(sync.deleted, "key")}` : "Import"}
        </Button>
        <Button disabled={task.busy} onClick={onCancel}>
          Choose another file
        </Button>
      </div>
    </form>
  );
}
