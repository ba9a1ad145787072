// A dry run after each choice, and then the import.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { countKeys } from "../keys/moves";
import { type Bytes, fromText, fromWire, shown, toText } from "../lib/bytes";
import { counted, number, size } from "../lib/format";
import { allowLeaving, go, useLeaveWarning } from "../lib/route";
import { useLoad, useTask } from "../node/hooks";
import { failureOf } from "../node/send";
import { may, prefixes, useSession } from "../node/session";
import { type Parameter, Unreadable, upload } from "../node/upload";
import { Button, Field, Select, submitting } from "../ui/controls";
import { Failed, Notice, toast } from "../ui/feedback";
import { chosenValue, described, nameFor, withChoice } from "./choices";
import { KeyChoice, Preview } from "./preview";

const CHOOSING_PAUSE_MS = 300;
const PROGRESS_POLL_MS = 400;
const FURTHER_OPTIONS = {
  key_field: ["Column with the keys", "sku"],
  encoding: ["Encoding", "windows-1250"],
  delimiter: ["Delimiter", ";"],
  header_line: ["Header line", "3"],
  columns: ["Names, if there is no header", "id,name"],
  records: ["Array with the records", "data.items"],
} as const;

/** Null if the user may write the keys, but not read them. */
const countOf = (prefix: Bytes, signal?: AbortSignal) =>
  countKeys(prefix, signal).catch((error: unknown) => {
    if (failureOf(error).kind !== "forbidden") throw error;
    return null;
  });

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

export function Review({ file, onCancel }: { file: File; onCancel: () => void }) {
  const identity = useSession((now) => now.identity);
  const writable = toText(prefixes(identity, "write")[0] ?? "") ?? "";
  // A dump has whole keys, which get a prefix only on request.
  const [isDump, setIsDump] = useState(false);
  const target = !isDump && may(identity, "collections") && writable === "" ? "collection" : "prefix";
  const [name, setName] = useState(target === "prefix" ? `${writable}${nameFor(file.name)}/` : nameFor(file.name));
  const [choices, setChoices] = useState<Parameter[]>([]);
  const choose = (choice: Parameter) => setChoices(withChoice(choices, choice));
  const parameters: Parameter[] = [[target, name], ...choices];
  const checked = useLoad(
    async (signal) => {
      const dry = await upload(file, parameters, false, signal);
      return { ...dry, existing: await countOf(fromWire(dry.prefix), signal) };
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
  const task = useTask();
  const isShown = useRef(true);
  useEffect(() => () => void (isShown.current = false), []);
  useLeaveWarning(task.busy);
  const ready = found && found.items > 0 && !failure && !loading && !task.busy;
  const start = () =>
    task.run(async () => {
      const { written, warnings } = await upload(file, parameters, true);
      const news = warnings.find((one) => !found?.warnings.includes(one)) ?? "";
      toast(`${counted(written, "record was", "records were")} imported. ${news}`);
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
            onInput={setName}
          />
          {found?.sheets && found.sheets.length > 1 && (
            <Select
              label="Sheet"
              value={chosenValue(choices, "sheet") || (found.sheet ?? "")}
              options={found.sheets.map((sheet): [string, string] => [sheet, sheet])}
              onChange={(sheet) => choose(["sheet", sheet])}
            />
          )}
          {found && <KeyChoice found={found} choices={choices} choose={choose} />}
        </div>
        {failure instanceof Unreadable ? (
          <Notice tone="bad" title="The file cannot be read like this.">
            <p class="lines">{failure.message}</p>
            <div class="row">
              {failure.suggestions.map((one) => (
                <Button key={one.join()} disabled={loading} onClick={() => choose(one)}>
                  {described(one)}
                </Button>
              ))}
            </div>
          </Notice>
        ) : (
          <Failed failure={failure} retry={checked.reload} />
        )}
        {found && found.items > 0 && <Preview found={found} choices={choices} choose={choose} />}
        <details>
          <summary>More options</summary>
          <div class="row fields">
            {Object.entries(FURTHER_OPTIONS).map(([option, [label, example]]) => (
              <Field
                key={option}
                label={label}
                placeholder={example}
                value={chosenValue(choices, option)}
                onInput={(typed) => choose([option, typed])}
              />
            ))}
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
      {found?.existing && !failure ? (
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
        <Button look="primary" disabled={!ready}>
          Import
        </Button>
        <Button disabled={task.busy} onClick={onCancel}>
          Choose another file
        </Button>
      </div>
    </form>
  );
}
