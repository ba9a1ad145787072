// The boosts of a search as text, and ticks that write the common ones.

import { partsOf } from "../lib/lists";
import { Check, Field } from "../ui/controls";
import { placeOf } from "./place";
import { fieldName } from "./names";
import { BY_DISTANCE, type Query } from "./query";

const TIMES_MAX = 3;

interface Props {
  query: Query;
  /** The fields that have times. */
  times: string[];
  onChange: (boost: string) => void;
}

export function Boosts({ query: { boost, place }, times, onChange }: Props) {
  const lines = partsOf(boost, "\n");
  const { near } = placeOf(place);
  const without = (name: string) => lines.filter((line) => !line.startsWith(`${name}~`));
  const has = (name: string) => without(name).length < lines.length;
  const tick = (label: string, name: string, half: string) => (
    <Check
      key={name}
      checked={has(name)}
      onChange={(on) => onChange((on ? [...lines, `${name}~${half}^2`] : without(name)).join("\n"))}
    >
      <span class="name">{label}</span>
    </Check>
  );
  return (
    <div>
      <Field
        label="Boosts"
        rows={2}
        placeholder="in_stock=true^2"
        hint={has(BY_DISTANCE) && !near ? `${BY_DISTANCE} is not used yet: it needs a point.` : "One on each line"}
        value={boost}
        onInput={onChange}
      />
      {times.slice(0, TIMES_MAX).map((field) => tick(`Newer first: ${field}`, fieldName(field), "30d"))}
      {near && tick("Nearer first", BY_DISTANCE, "5km")}
    </div>
  );
}
