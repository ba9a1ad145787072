// The proposed fields of a new collection, which the user may change.

import { toWire } from "../lib/bytes";
import { collections, putCollection } from "../node/actions";
import type { Collection } from "../node/documents";
import { ask } from "../node/send";
import { Check } from "../ui/controls";
import type { Proposal } from "./proposal";

type Use = "searched" | "embedded";
/** What the user has ticked otherwise than it was proposed, by use and column. */
export type Changes = Record<Use, ReadonlyMap<string, boolean>>;
export const NO_CHANGES: Changes = { searched: new Map(), embedded: new Map() };

const candidatesFor = (proposal: Proposal, use: Use) => (use === "searched" ? proposal.columns : proposal.texts);

export const chosenFor = (proposal: Proposal, changes: Changes, use: Use): string[] =>
  candidatesFor(proposal, use).filter((one) => changes[use].get(one) ?? proposal[use].includes(one));

export async function hasCollection(name: string, signal?: AbortSignal): Promise<boolean> {
  const all = await ask<{ collections: Collection[] }>(collections(), { signal });
  return all.collections.some((one) => one.name === name);
}

/** Leaves a collection alone that somebody has created since the preview. */
export async function createCollection(name: string, proposal: Proposal, changes: Changes): Promise<void> {
  if (await hasCollection(name)) return;
  const embedded = chosenFor(proposal, changes, "embedded");
  await ask(
    putCollection(name, {
      prefix: toWire(`${name}/`),
      index: true,
      fields: chosenFor(proposal, changes, "searched"),
      embed: embedded.length > 0 && embedded,
      ...{ language: null, tie_break: null, collation: null },
      ...{ synonyms: [], geo: [], html: [], infix: [], boost: [], rules: [] },
    }),
  );
}

interface Props {
  proposal: Proposal;
  changes: Changes;
  onChange: (changes: Changes) => void;
}

export function FieldChoice({ proposal, changes, onChange }: Props) {
  const [searched, embedded] = [chosenFor(proposal, changes, "searched"), chosenFor(proposal, changes, "embedded")];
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
        <b>Search by words</b> in {searched.join(", ") || "all fields"}.
      </p>
      <p>
        <b>Search by meaning</b> in {embedded.join(", ") || "no field"}.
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
