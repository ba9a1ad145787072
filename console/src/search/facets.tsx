// Narrowing by the fields that the hits have.

import { atLeast } from "../lib/format";
import type { FacetValue } from "../node/documents";
import { Button, Check, Select } from "../ui/controls";
import { FACETS_MAX } from "./facet_choice";
import { type Query, type Results, VALUES_SHOWN } from "./query";

interface Props {
  query: Query;
  results: Results;
  change: (changes: Partial<Query>) => void;
}

/** Longer numbers do not fit side by side. */
const SHORT_NUMBER = 6;
/** A node takes 256 bytes. */
const SOUGHT_MAX = 64;

const textOf = ({ value }: FacetValue) => (value.startsWith('"') ? (JSON.parse(value) as string) || '""' : value);

function Choice({ field, query, results, change }: Props & { field: string }) {
  const ticked = query.ticked.get(field) ?? [];
  const found = results.choices.get(field) ?? [];
  const counted = found.slice(0, VALUES_SHOWN);
  const sought = query.sought.get(field) ?? "";
  // The results lag behind what is typed, and the box must not vanish in between.
  const seeking = Boolean(sought || results.query.sought.get(field));
  const partial = seeking || found.length > counted.length;
  const absent = ticked.filter((one) => !counted.some(({ filter }) => filter === one.filter));
  const tick = (value: FacetValue, on: boolean) => {
    const others = ticked.filter((one) => one.filter !== value.filter);
    change({ ticked: new Map(query.ticked).set(field, on ? [...others, value] : others) });
  };
  return (
    <fieldset>
      <legend>{field}</legend>
      {partial && (
        <input
          type="text"
          class="seek"
          aria-label={`Find a value of ${field}`}
          placeholder="Find a value"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          maxLength={SOUGHT_MAX}
          value={sought}
          onInput={(event) =>
            change({ page: query.page, sought: new Map(query.sought).set(field, event.currentTarget.value) })
          }
        />
      )}
      {counted.length === 0 && <small>{seeking ? "No such value" : "No value"} among the results.</small>}
      {[...counted, ...absent.map((one) => ({ ...one, count: 0 }))].map((one) => (
        <Check
          key={one.filter}
          checked={ticked.some(({ filter }) => filter === one.filter)}
          onChange={(on) => tick(one, on)}
        >
          <span class="name">{textOf(one)}</span>{" "}
          {(one.count > 0 || !partial) && <span class="count">{atLeast(one.count, results.counts_cut)}</span>}
        </Check>
      ))}
    </fieldset>
  );
}

function Range({ field, query, results, change }: Props & { field: string }) {
  const range = query.ranges.get(field) ?? { min: "", max: "" };
  const known = results.facet_stats?.[field];
  const long = known && Math.max(known.min.length, known.max.length) > SHORT_NUMBER;
  const bound = (end: "min" | "max", label: string) => (
    <input
      type="number"
      step="any"
      aria-label={`${field} ${label}`}
      placeholder={known?.[end] ?? label}
      value={range[end]}
      onInput={(event) =>
        change({ ranges: new Map(query.ranges).set(field, { ...range, [end]: event.currentTarget.value }) })
      }
    />
  );
  return (
    <fieldset>
      <legend>{field}</legend>
      <div class={long ? "row long" : "row nowrap"}>
        {bound("min", "from")} {!long && "–"} {bound("max", "to")}
      </div>
    </fieldset>
  );
}

function without<T>(map: ReadonlyMap<string, T>, field: string): Map<string, T> {
  return new Map([...map].filter(([other]) => other !== field));
}

export function Facets(props: Props) {
  const { query, results, change } = props;
  const { fields, shown } = results;
  const chosen = query.facets ?? shown;
  const others = [...fields].flatMap(([field, kind]) => (kind === "time" || shown.includes(field) ? [] : field));
  const remove = (field: string) =>
    change({
      facets: chosen.filter((one) => one !== field),
      ticked: without(query.ticked, field),
      ranges: without(query.ranges, field),
      sought: without(query.sought, field),
    });
  return (
    <>
      {others.length > 0 && shown.length < FACETS_MAX && (
        <Select
          label="Add a facet"
          value=""
          options={[["", "Choose a field"], ...others.map((field): [string, string] => [field, field])]}
          onChange={(field) => change({ page: query.page, facets: [...new Set([field, ...chosen])] })}
        />
      )}
      {shown.map((field) => (
        <div key={field} class="facet">
          {fields.get(field) === "number" ? <Range field={field} {...props} /> : <Choice field={field} {...props} />}
          <Button look="quiet" icon="close" label={`Remove the facet ${field}`} onClick={() => remove(field)} />
        </div>
      ))}
      {query.facets && <Button onClick={() => change({ facets: null })}>Choose facets for me</Button>}
    </>
  );
}
