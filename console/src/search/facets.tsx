// Narrowing by the fields that the hits have.

import { number } from "../lib/format";
import type { FacetValue } from "../node/documents";
import { Check } from "../ui/controls";
import { fieldsOfKind, type Query, type Results } from "./query";

interface Props {
  query: Query;
  results: Results;
  change: (changes: Partial<Query>) => void;
}

const textOf = ({ value }: FacetValue) => (value.startsWith('"') ? (JSON.parse(value) as string) || '""' : value);

function Choice({ field, query, results, change }: Props & { field: string }) {
  const ticked = query.ticked.get(field) ?? [];
  const counted = results.choices.get(field) ?? [];
  // A field whose values all differ, such as a name, narrows nothing down.
  if (ticked.length === 0 && !counted.some(({ count }) => count > 1)) return null;
  const absent = ticked.filter((one) => !counted.some(({ filter }) => filter === one.filter));
  const tick = (value: FacetValue, on: boolean) => {
    const others = ticked.filter((one) => one.filter !== value.filter);
    change({ ticked: new Map(query.ticked).set(field, on ? [...others, value] : others) });
  };
  return (
    <fieldset>
      <legend>{field}</legend>
      {[...counted, ...absent.map((one) => ({ ...one, count: 0 }))].map((one) => (
        <Check
          key={one.filter}
          checked={ticked.some(({ filter }) => filter === one.filter)}
          onChange={(on) => tick(one, on)}
        >
          <span class="name">{textOf(one)}</span> <span class="count">{number(one.count)}</span>
        </Check>
      ))}
    </fieldset>
  );
}

function Range({ field, query, results, change }: Props & { field: string }) {
  const range = query.ranges.get(field) ?? { min: "", max: "" };
  const known = results.facet_stats?.[field];
  if (!results.choices.has(field) && !query.ranges.has(field)) return null;
  const bound = (end: "min" | "max", label: string) => (
    <input
      type="number"
      step="any"
      aria-label={`${field} ${label}`}
      placeholder={String(known?.[end] ?? label)}
      value={range[end]}
      onInput={(event) =>
        change({ ranges: new Map(query.ranges).set(field, { ...range, [end]: event.currentTarget.value }) })
      }
    />
  );
  return (
    <fieldset>
      <legend>{field}</legend>
      <div class="row nowrap">
        {bound("min", "from")} – {bound("max", "to")}
      </div>
    </fieldset>
  );
}

export function Facets(props: Props) {
  const { fields } = props.results;
  return (
    <>
      {fieldsOfKind(fields, "number").map((field) => (
        <Range key={field} field={field} {...props} />
      ))}
      {fieldsOfKind(fields, "choice").map((field) => (
        <Choice key={field} field={field} {...props} />
      ))}
    </>
  );
}
