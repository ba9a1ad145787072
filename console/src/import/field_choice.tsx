// The proposed fields of a new collection, or those that a file adds to one, which the user may change.

import { toWire } from "../lib/bytes";
import { ifStill, putCollection } from "../node/actions";
import type { Collection } from "../node/documents";
import { ask, failureOf } from "../node/send";
import { Check } from "../ui/controls";
import type { Proposal } from "./proposal";

type Use = "searched" | "embedded";
/** What the user has ticked otherwise than it was proposed, by use and column. */
export type Changes = Record<Use, ReadonlyMap<string, boolean>>;
export const NO_CHANGES: Changes = { searched: new Map(), embedded: new Map() };

const candidatesFor = (proposal: Proposal, use: Use) => (use === "searched" ? proposal.columns : proposal.texts);

export const chosenFor = (proposal: Proposal, changes: Changes, use: Use): string[] =>
  candidatesFor(proposal, use).filter((one) => changes[use].get(one) ?? proposal[use].includes(one));

/** Leaves a collection alone that somebody has created since the preview. */
export async function createCollection(name: string, proposal: Proposal, changes: Changes): Promise<void> {
  const embedded = chosenFor(proposal, changes, "embedded");
  const creation = putCollection(name, {
    prefix: toWire(`${name}/`),
    index: true,
    fields: chosenFor(proposal, changes, "searched"),
    embed: embedded.length > 0 && embedded,
    ...{ language: null, tie_break: null, collation: null },
    ...{ synonyms: [], geo: [], html: [], infix: [], boost: [], rules: [] },
  });
  await ask(ifStill(undefined, creation)).catch((error: unknown) => {
    if (failureOf(error).problem !== "precondition-failed") throw error;
  });
}

/** Returns the collection with the chosen columns. A setting that lists no fields has them already. */
function extended(old: Collection, proposal: Proposal, changes: Changes): Collection {
  const { fields, embed } = old;
  return {
    ...old,
    fields: fields.length > 0 ? [...fields, ...chosenFor(proposal, changes, "searched")] : fields,
    embed: Array.isArray(embed) ? [...new Set([...embed, ...chosenFor(proposal, changes, "embedded")])] : embed,
  };
}

export async function extendCollection(old: Collection, proposal: Proposal, changes: Changes): Promise<void> {
  const next = extended(old, proposal, changes);
  if (JSON.stringify(next) !== JSON.stringify(old)) await ask(ifStill(old, putCollection(old.name, next)));
}

interface Props {
  /** Undefined: the import creates it. */
  collection: Collection | undefined;
  proposal: Proposal;
  changes: Changes;
  onChange: (changes: Changes) => void;
}

export function FieldChoice({ collection, proposal, changes, onChange }: Props) {
  const [searched, embedded] = [chosenFor(proposal, changes, "searched"), chosenFor(proposal, changes, "embedded")];
  const next = collection && extended(collection, proposal, changes);
  const byMeaning = next ? next.embed : embedded;
  const ticks = (use: Use, legend: string, chosen: string[]) => (
    <fieldset class="row">
      <legend>{legend}</legend>
      {candidatesFor(proposal, use).map((column) => (
        <Check
          key={column}
          checked={chosen.includes(column)}
          onChange={(on) => onChange({ ...changes, [use]: new Map(changes[use]).set(column, on) })}
        >
          {column}
        </Check>
      ))}
    </fieldset>
  );
  return (
    <div class="proposal">
      <p>
        <b>Search by words</b> in {(next?.fields ?? searched).join(", ") || "all fields"}.
      </p>
      <p>
        <b>Search by meaning</b> in {byMeaning === true ? "all fields" : (byMeaning || []).join(", ") || "no field"}.
      </p>
      <details>
        <summary>Choose other fields</summary>
        <div class="stack">
          {ticks("searched", "By words", searched)}
          {proposal.texts.length > 0 && ticks("embedded", "By meaning", embedded)}
          <small>Filters, sorting and facets can use all fields.</small>
        </div>
      </details>
    </div>
  );
}
