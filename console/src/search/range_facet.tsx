// The facet of a field with numbers or times: its histogram, and the range that is selected or typed.

import { useRef } from "preact/hooks";
import type { Loaded } from "../node/hooks";
import { Button } from "../ui/controls";
import type { Histogram } from "./histogram/bars";
import { timesLabel } from "./histogram/calendar";
import { Chart } from "./histogram/chart";
import { numbersLabel } from "./histogram/numbers";
import type { Results } from "./query";
import { isTime, type Range } from "./ranges";

interface Props {
  field: string;
  results: Results;
  histograms: Loaded<ReadonlyMap<string, Histogram>>;
  range: Range | undefined;
  onChange: (range: Range | undefined) => void;
}

/** Longer numbers do not fit side by side. */
const SHORT_NUMBER = 6;

function TypedRange({ field, results, range = { min: "", max: "" }, onChange }: Props) {
  const known = results.facet_stats?.[field];
  const long = known && Math.max(known.min.length, known.max.length) > SHORT_NUMBER;
  const bound = (end: "min" | "max", label: string) => (
    <input
      type="number"
      step="any"
      aria-label={`${field} ${label}`}
      placeholder={known?.[end] ?? label}
      value={range[end]}
      onInput={(event) => {
        const typed = { ...range, [end]: event.currentTarget.value };
        onChange(typed.min || typed.max ? typed : undefined);
      }}
    />
  );
  return (
    <div class={long ? "row long" : "row nowrap"}>
      {bound("min", "from")} {!long && "–"} {bound("max", "to")}
    </div>
  );
}

function labelOf(range: Range, histogram: Histogram | undefined): string {
  const bar = histogram?.bars.find(({ min, max }) => min === range.min && max === range.max);
  return bar?.label ?? (isTime(range.min || range.max) ? timesLabel(range) : numbersLabel(range));
}

export function RangeFacet(props: Props) {
  const { field, results, histograms, range, onChange } = props;
  const facet = useRef<HTMLFieldSetElement>(null);
  const histogram = histograms.data?.get(field);
  const ofTimes = results.fields.get(field) === "time";
  const clear = () => {
    onChange(undefined);
    facet.current?.querySelector<HTMLElement>("[role=listbox]")?.focus();
  };
  return (
    <fieldset ref={facet} class="range">
      <legend>{field}</legend>
      {histograms.failure ? (
        <small>No histogram. {histograms.failure.message}</small>
      ) : histogram?.bars.length ? (
        <Chart
          field={field}
          histogram={histogram}
          range={range}
          noun={results.search.distinct ? "group" : "result"}
          cut={results.counts_cut}
          onSelect={onChange}
        />
      ) : (
        <small class="histogram blank">{histogram && `No ${ofTimes ? "date" : "number"} among the results.`}</small>
      )}
      {range?.ofBars ? (
        <p class="chosen">
          <span class="grow">{labelOf(range, histogram)}</span>
          <Button look="quiet" icon="close" label={`Clear the range of ${field}`} onClick={clear} />
        </p>
      ) : (
        !ofTimes && <TypedRange {...props} />
      )}
    </fieldset>
  );
}
