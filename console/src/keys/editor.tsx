// Creates or changes a value, on condition that nobody else has done so meanwhile.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Bytes } from "../lib/bytes";
import { number } from "../lib/format";
import { keysAsText, keysIn } from "../lib/lists";
import { useLeaveWarning } from "../lib/route";
import { converted, type Draft, draftOf, type Kind, KIND_NAMES, likelyKindOf, type Value, valueOf } from "../lib/value";
import * as actions from "../node/actions";
import { useTask } from "../node/hooks";
import { ask, Failure } from "../node/send";
import { Button, Field, Segments, Select, submitting } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Failed, Notice, Slow, toast } from "../ui/feedback";
import { Diff } from "../ui/value";
import { readKey, type Stored } from "./stored";

type Expiry = "keep" | "never" | "ttl" | "lease";

interface Conflict {
  theirs: Stored | null;
  mine: Value;
}

const expires = (stored: Stored | null) => stored !== null && (stored.expiresAt !== null || stored.lease !== null);

function titleOfConflict(base: Stored | null, theirs: Stored | null): string {
  if (!theirs) return "This key was deleted, or has expired.";
  return base ? "Someone else has changed this key." : "A key with this name exists already.";
}

function BothSides({ base, theirs, mine }: Conflict & { base: Stored | null }) {
  const heading = useRef<HTMLDivElement>(null);
  // The button that had the focus now overwrites.
  useLayoutEffect(() => heading.current?.focus(), [theirs]);
  return (
    <div class="stack" ref={heading} tabIndex={-1}>
      <Notice tone="warn" title={titleOfConflict(base, theirs)}>
        <p>Your value was not saved.{expires(theirs) && " The stored one has a TTL or lease."}</p>
      </Notice>
      {base && theirs && (
        <section class="stack" aria-label="Their change">
          <h3>Their change</h3>
          <Diff before={base} after={theirs} />
        </section>
      )}
      <div class="sides">
        <section class="stack" aria-label="Stored now">
          <h3>Stored now{theirs && ` · revision ${number(theirs.revision)}`}</h3>
          {theirs ? <Diff before={theirs} after={mine} only="before" /> : <p class="code muted">Nothing.</p>}
        </section>
        <section class="stack" aria-label="Yours">
          <h3>Yours</h3>
          <Diff before={theirs} after={mine} only="after" />
        </section>
      </div>
    </div>
  );
}

function hintFor({ kind, mixedLineEnds }: Draft): string | undefined {
  if (kind === "bytes") return "Two hexadecimal digits for each byte.";
  return mixedLineEnds
    ? "This value has mixed line endings. Editing makes them uniform, unless you edit it as Bytes."
    : undefined;
}

interface Props {
  /** Null: the user types it, beginning with `prefix`. */
  name: Bytes | null;
  prefix?: Bytes;
  /** Null: the key must be absent. */
  base: Stored | null;
  onSaved: (key: Bytes) => void;
  onCancel: () => void;
}

export function Editor({ name, prefix = "", base, onSaved, onCancel }: Props) {
  const initial = useMemo((): Draft => (base ? draftOf(base) : { kind: "text", text: "", style: "plain" }), []);
  const [draft, setDraft] = useState(initial);
  const [kindIsChosen, setKindIsChosen] = useState(base !== null);
  const [typedName, setTypedName] = useState(keysAsText([prefix]));
  const [chosenExpiry, setExpiry] = useState<Expiry>("keep");
  const [expiryText, setExpiryText] = useState("");
  const [conflict, setConflict] = useState<Conflict | null>(null);
  const [mistake, setMistake] = useState("");
  const form = useRef<HTMLFormElement>(null);
  const task = useTask();
  const replaced = conflict ? conflict.theirs : base;
  const expiry = chosenExpiry === "keep" && !expires(replaced) ? "never" : chosenExpiry;
  const key = name ?? keysIn(typedName)[0] ?? "";
  useLeaveWarning(draft.text !== initial.text);
  useLayoutEffect(() => form.current?.querySelector<HTMLElement>("input[type=text], textarea")?.focus(), []);

  const write = (): { action: actions.Action; mine: Value } | string => {
    const mine = valueOf(draft);
    const given = expiryText.trim();
    if (typeof mine === "string") return mine;
    if (key === "") return "The key is missing.";
    if (expiry === "lease" && !/^[1-9]\d*$/.test(given)) return "A lease id must be a number.";
    const end = { keep: { ttl: "keep" }, never: {}, ttl: { ttl: given }, lease: { lease: given } }[expiry];
    return { action: actions.putKey(key, mine, replaced, end), mine };
  };
  const save = () => {
    const planned = write();
    setMistake(typeof planned === "string" ? planned : "");
    if (typeof planned === "string") return;
    task.run(async () => {
      try {
        const { revision, warnings = [] } = await ask<{ revision: number; warnings?: string[] }>(planned.action);
        toast([`Saved at revision ${number(revision)}.`, ...warnings].join(" "));
        onSaved(key);
      } catch (error) {
        if (!(error instanceof Failure && error.problem === "precondition-failed")) throw error;
        const theirs = await readKey(key);
        setConflict({ theirs, mine: planned.mine });
        // The expiry that was to be kept has gone with the key. A lock must not come back for good.
        if (theirs || expiry !== "keep") return;
        setExpiry(replaced?.lease ? "lease" : "ttl");
        setExpiryText(replaced?.lease ?? "");
      }
    });
  };
  const changeKind = (kind: Kind) => {
    const next = converted(draft, kind);
    setMistake(next ? "" : "These bytes are not UTF-8, so they can be neither text nor JSON.");
    setKindIsChosen(true);
    setDraft(next ?? { ...draft }); // also a copy puts the radio button back
  };
  const expiries: [Expiry, string][] = [
    ["never", "Never"],
    ["ttl", "After a time"],
    ["lease", "With a lease"],
  ];
  // Overwriting takes a look at both sides, and the button.
  const submit = () => conflict ?? save();
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey) && !event.repeat) submit();
  };
  return (
    <form class="stack" ref={form} onSubmit={submitting(submit)} onKeyDown={onKeyDown}>
      {name === null && (
        <Field
          label="Key"
          placeholder="settings/theme"
          required
          value={typedName}
          onInput={(text) => (setTypedName(text), setConflict(null))}
        />
      )}
      {conflict && <BothSides base={base} {...conflict} />}
      <Segments label="Type" value={draft.kind} options={KIND_NAMES} onChange={changeKind} />
      <Field
        label="Value"
        rows={conflict ? 6 : 13}
        hint={hintFor(draft)}
        value={draft.text}
        onInput={(text) => setDraft({ ...draft, text, kind: kindIsChosen ? draft.kind : likelyKindOf(text) })}
      />
      <div class="row fields">
        <Select
          label="Expires"
          value={expiry}
          options={expires(replaced) ? [["keep", "Unchanged"], ...expiries] : expiries}
          onChange={setExpiry}
        />
        {expiry === "ttl" && (
          <Field label="TTL" placeholder="30s, 5m, 12h, 7d" required value={expiryText} onInput={setExpiryText} />
        )}
        {expiry === "lease" && <Field label="Lease" required value={expiryText} onInput={setExpiryText} />}
      </div>
      {mistake && <Notice tone="bad" title={mistake} />}
      <Failed failure={task.failure} />
      <Slow waiting={task.busy} />
      <div class="row">
        <Button look={conflict ? "danger" : "primary"} disabled={task.busy} onClick={conflict ? save : undefined}>
          {conflict ? "Overwrite with mine" : "Save"}
        </Button>
        <Button onClick={onCancel}>{conflict ? "Discard mine" : "Cancel"}</Button>
        <span class="grow" />
        <CopyAsCode
          action={() => {
            const planned = write();
            return typeof planned === "string" ? planned : planned.action;
          }}
        />
      </div>
    </form>
  );
}
