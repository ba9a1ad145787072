// Narrowing by the fields that the hits have.

import { atLeast, number } from "../lib/format";
import type { FacetValue } from "../node/documents";
import { useLoad } from "../node/hooks";
import { Button, Check, Select } from "../ui/controls";
import { FACETS_MAX } from "./facet_choice";
import { histogramsOf } from "./histogram/load";
import type { Query, Results } from "./query";
import { RangeFacet } from "./range_facet";
import type { Range } from "./ranges";

interface Props {
  query: Query;
  results: Results;
  change: (changes: Partial<Query>) => void;
}

/** Histograms take several searches, so they are not counted for each key that is pressed. */
const HISTOGRAMS_PAUSE_MS = 100;
/** A node takes 256 bytes. */
const SOUGHT_MAX = 64;

const textOf = ({ value }: FacetValue) => (value.startsWith('"') ? (JSON.parse(value) as string) || '""' : value);

function Choice({ field, query, results, change }: Props & { field: string }) {
  const ticked = query.ticked.get(field) ?? [];
  const found = results.choices.get(field) ?? [];
  const all = results.valueCounts.get(field);
  const inOrder = results.fields.get(field) === "number" && found.every(({ value }) => Number.isFinite(Number(value)));
  const counted = inOrder ? found.toSorted((a, b) => Number(a.value) - Number(b.value)) : found;
  const sought = query.sought.get(field) ?? "";
  // The results lag behind what is typed, and the box must not vanish in between.
  const seeking = Boolean(sought || results.query.sought.get(field));
  const partial = seeking || all !== undefined;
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
      {all !== undefined && (
        <small>
          {number(counted.length)} of {atLeast(all, results.counts_cut)} values
        </small>
      )}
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
  const others = [...fields.keys()].filter((field) => !shown.includes(field));
  const histograms = useLoad((signal) => histogramsOf(results, signal), [results], HISTOGRAMS_PAUSE_MS);
  const setRange = (field: string, range: Range | undefined) =>
    change({ ranges: range ? new Map(query.ranges).set(field, range) : without(query.ranges, field) });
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
          {results.listed.has(field) ? (
            <Choice field={field} {...props} />
          ) : (
            <RangeFacet
              field={field}
              results={results}
              histograms={histograms}
              range={query.ranges.get(field)}
              onChange={(range) => setRange(field, range)}
            />
          )}
          <Button look="quiet" icon="close" label={`Remove the facet ${field}`} onClick={() => remove(field)} />
        </div>
      ))}
      {query.facets && <Button onClick={() => change({ facets: null })}>Choose facets for me</Button>}
    </>
  );
}
