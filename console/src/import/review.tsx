// A dry run after each choice, and then the import.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { countKeys } from "../keys/moves";
import { type Bytes, fromText, fromWire, shown, toText } from "../lib/bytes";
import { counted, number, size } from "../lib/format";
import { allowLeaving, go, useLeaveWarning } from "../lib/route";
import { collections } from "../node/actions";
import type { Collection, Imported } from "../node/documents";
import { useLoad, useTask } from "../node/hooks";
import { ask, failureOf } from "../node/send";
import { may, prefixes, useSession } from "../node/session";
import { type Parameter, Unreadable, upload } from "../node/upload";
import { Button, Check, Field, submitting } from "../ui/controls";
import { Failed, Notice, toast } from "../ui/feedback";
import { changesOf, Offers, Questions, SyncPreview } from "./advice";
import { chosenType, chosenValue, nameFor, withChoice, withSync } from "./choices";
import { createCollection, FieldChoice, hasCollection, NO_CHANGES } from "./field_choice";
import { KeyChoice, Preview, TableChoice } from "./preview";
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

/** Null if the user may write the keys, but not read them. */
const countOf = (prefix: Bytes, signal?: AbortSignal) =>
  countKeys(prefix, signal).catch((error: unknown) => {
    if (failureOf(error).kind !== "forbidden") throw error;
    return null;
  });

/** The suggested points that the collection already searches by. Without them its values would lose their places. */
async function formerPoints({ prefix, suggestions = [] }: Imported, signal: AbortSignal) {
  const points = suggestions.filter(({ name }) => name === "point" || name === "type");
  if (points.length === 0) return [];
  const all = await ask<{ collections: Collection[] }>(collections(), { signal });
  const geo = all.collections.find((one) => fromWire(prefix).startsWith(fromWire(one.prefix)))?.geo ?? [];
  return points.filter(({ value }) => geo.some((field) => value.startsWith(`${field}=`)));
}

/** Only new keys can be counted while they are written. */
function Progress({ prefix, items, isNew }: { prefix: Bytes; items: number; isNew: boolean }) {
  const written = useLoad((signal) => countOf(prefix, signal), [], PROGRESS_POLL_MS);
  useEffect(() => {
    if (isNew && !written.loading) written.reload();
  }, [written.loading]);
  const count = (isNew && written.data) || 0;
  return (
    <label class="stack" role="status">
      {count > 0 ? `${number(count)} of ${counted(items, "record")} are written…` : "Importing…"}
      {count > 0 ? <progress key="some" max={items} value={count} /> : <progress key="none" />}
    </label>
  );
}

function reportOf({ written, sync }: Imported): string {
  if (!sync) return `${counted(written, "record was", "records were")} imported.`;
  const kept = sync.kept > 0 ? ` Others wrote ${counted(sync.kept, "key")} meanwhile, which stayed.` : "";
  return `Synced: ${changesOf(sync)}, ${number(sync.deleted)} deleted.${kept}`;
}

export function Review({ file, onCancel }: { file: File; onCancel: () => void }) {
  const identity = useSession((now) => now.identity);
  const writable = toText(prefixes(identity, "write")[0] ?? "") ?? "";
  // A dump has whole keys, which get a prefix only on request.
  const [isDump, setIsDump] = useState(false);
  const target = !isDump && may(identity, "collections") && writable === "" ? "collection" : "prefix";
  const [name, setName] = useState(target === "prefix" ? `${writable}${nameFor(file.name)}/` : nameFor(file.name));
  const [choices, setChoices] = useState<Parameter[]>([]);
  const choose = (choice: Parameter) => setChoices(withChoice(choices, choice));
  const [point, setPoint] = useState("");
  const parameters: Parameter[] = [[target, name], ...choices];
  if (point) parameters.push(["point", point]);
  const syncs = chosenValue(choices, "sync") !== "";
  const checked = useLoad(
    async (signal) => {
      const dry = await upload(file, parameters, false, signal);
      const existing = await countOf(fromWire(dry.prefix), signal);
      const isNew = target === "collection" && existing === 0 && !(await hasCollection(name, signal));
      return { ...dry, existing, isNew, points: existing ? await formerPoints(dry, signal) : [] };
    },
    [JSON.stringify(parameters)],
    CHOOSING_PAUSE_MS,
  );
  const { data: found, failure, loading } = checked;
  useLayoutEffect(() => {
    if (found?.format !== "dump" || isDump) return;
    setIsDump(true);
    setName("");
  }, [found]);
  // Each is ticked once, so that the user can still take it back.
  const ticked = useRef(new Set<string>()).current;
  useLayoutEffect(() => {
    const fresh = found?.points.filter(({ value }) => !ticked.has(value)) ?? [];
    for (const { name, value } of fresh) {
      ticked.add(value);
      setChoices((before) => withChoice(before, [name, value]));
    }
  }, [found]);
  const [fieldChanges, setFieldChanges] = useState(NO_CHANGES);
  const proposal = found?.isNew
    ? proposalFor(found, (column) => chosenType(choices, column) || (found.columns?.[column] ?? ""))
    : undefined;
  const task = useTask();
  const isShown = useRef(true);
  useEffect(() => () => void (isShown.current = false), []);
  useLeaveWarning(task.busy);
  // The preview of a sync that has failed is out of date.
  useEffect(() => {
    if (task.failure && syncs) checked.reload();
  }, [task.failure]);
  const sync = failure || loading ? undefined : found?.sync;
  const ready = found && found.items > 0 && !failure && !loading && !task.busy;
  const start = () =>
    task.run(async () => {
      if (proposal) await createCollection(name, proposal, fieldChanges);
      // A sync must not delete more than its preview said.
      const done = await upload(file, withChoice(parameters, ["max_deletes", String(sync?.deleted ?? "")]), true);
      toast(`${reportOf(done)} ${done.warnings.find((one) => !found?.warnings.includes(one)) ?? ""}`);
      if (!isShown.current) return;
      allowLeaving();
      go("search", { [target]: fromText(name) });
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
          {(syncs || Boolean(found?.existing && name)) && (
            <Check checked={syncs} onChange={(on) => setChoices(withSync(choices, on, found?.suggestions))}>
              Sync: also delete the keys that the file lacks
            </Check>
          )}
        </div>
        {sync && <SyncPreview sync={sync} />}
        {failure instanceof Unreadable ? (
          <Questions failure={failure} choose={choose} />
        ) : (
          <Failed failure={failure} retry={checked.reload} />
        )}
        {found && found.items > 0 && <Preview found={found} choices={parameters} choose={choose} />}
        {proposal && !failure && <FieldChoice proposal={proposal} changes={fieldChanges} onChange={setFieldChanges} />}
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
          <p>Records with the same keys overwrite them.</p>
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
