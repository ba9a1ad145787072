// What a dry run asks, offers and foresees.

import { useRef } from "preact/hooks";
import { fromWire, shown } from "../lib/bytes";
import { counted, number } from "../lib/format";
import type { Suggestion, Synced } from "../node/documents";
import { sentence } from "../node/send";
import type { Parameter, Unreadable } from "../node/upload";
import { Button, Check } from "../ui/controls";
import { Notice } from "../ui/feedback";
import { described, withChoice, without } from "./choices";

export function Questions({ failure, choose }: { failure: Unreadable; choose: (choice: Parameter) => void }) {
  const buttons = (all: Suggestion[]) => (
    <div class="row">
      {all.map((one) => (
        <Button key={one.name + one.value} onClick={() => choose([one.name, one.value])}>
          {described(one)}
        </Button>
      ))}
    </div>
  );
  return failure.questions.length > 0 ? (
    <>
      {failure.questions.map(({ text, choices }) => (
        <Notice key={text} tone="info" title="Choose how to go on.">
          <p>{sentence(text)}</p>
          {buttons(choices)}
        </Notice>
      ))}
    </>
  ) : (
    <Notice tone="bad" title="The file cannot be read like this.">
      <p class="lines">{failure.message}</p>
      {buttons(failure.suggestions)}
    </Notice>
  );
}

interface OffersProps {
  suggestions: Suggestion[];
  choices: Parameter[];
  onChange: (choices: Parameter[]) => void;
}

export function Offers({ suggestions, choices, onChange }: OffersProps) {
  // The node no longer suggests what was taken, but it must be possible to take that back.
  const all = useRef(new Map<string, Suggestion>()).current;
  const idOf = ({ name, value }: Suggestion) => `${name}=${value}`;
  const taken = choices.map((one) => one.join("="));
  const current = [...taken, ...suggestions.map(idOf)];
  for (const one of suggestions) all.set(idOf(one), one);
  const tick = (one: Suggestion, on: boolean) =>
    onChange(on ? withChoice(choices, [one.name, one.value]) : without(choices, (its) => its.join("=") === idOf(one)));
  return (
    <>
      {[...all].map(
        ([id, one]) =>
          current.includes(id) && (
            <Check key={id} checked={taken.includes(id)} onChange={(on) => tick(one, on)}>
              {described(one)}
            </Check>
          ),
      )}
    </>
  );
}

export const changesOf = ({ created, updated, unchanged }: Synced): string =>
  `${number(created)} new, ${number(updated)} changed, ${number(unchanged)} unchanged`;

export function SyncPreview({ sync }: { sync: Synced }) {
  const { deleted, first_deleted: first = [] } = sync;
  const title = deleted > 0 ? `This deletes ${counted(deleted, "key")} that the file lacks.` : "This deletes nothing.";
  return (
    <Notice tone={deleted > 0 ? "warn" : "info"} title={title}>
      {deleted > 0 && (
        <p>
          <span class="key">{first.map((key) => shown(fromWire(key))).join(", ")}</span>
          {deleted > first.length && ` and ${number(deleted - first.length)} more`}
        </p>
      )}
      <p>Records in the file: {changesOf(sync)}.</p>
    </Notice>
  );
}
