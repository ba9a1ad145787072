// Draws a histogram, on which a range of bars is selected by dragging or with the keyboard.

import type { TargetedKeyboardEvent, TargetedPointerEvent } from "preact";
import { useId, useLayoutEffect, useState } from "preact/hooks";
import { atLeast, counted } from "../../lib/format";
import { extentOf, type Range } from "../ranges";
import type { Bar, Histogram } from "./bars";

interface Props {
  field: string;
  histogram: Histogram;
  range: Range | undefined;
  /** What the bars count: "result". */
  noun: string;
  /** There are more than they count. */
  cut: boolean | undefined;
  onSelect: (range: Range | undefined) => void;
}

/** The numbers of the bars at which a selection has begun, and at which it ends so far. */
interface Stretch {
  anchor: number;
  end: number;
}

const KEYS_HELP = "Arrow keys move, and select with Shift. Space selects one bar, and Escape none.";

function coverOf(bar: Bar, range: Range | undefined): "all" | "part" | "none" {
  if (!range) return "none";
  const [its, chosen] = [extentOf(bar), extentOf(range)];
  if (chosen.low <= its.low && its.high <= chosen.high) return "all";
  const endsBefore = range.ofBars ? chosen.high <= its.low : chosen.high < its.low;
  return endsBefore || chosen.low >= its.high || chosen.low > chosen.high ? "none" : "part";
}

function rangeOf(bars: Bar[], { anchor, end }: Stretch): Range {
  return { min: bars[Math.min(anchor, end)]?.min ?? "", max: bars[Math.max(anchor, end)]?.max ?? "", ofBars: true };
}

/** Beyond the ends of the chart it is the nearest one. */
function barUnder({ currentTarget, clientX }: TargetedPointerEvent<HTMLElement>): number {
  const boxes = Array.from(currentTarget.children, (bar) => bar.getBoundingClientRect());
  return Math.max(0, boxes.findLastIndex(({ left }) => left <= clientX));
}

/** A selection is a draft until the pointer or Shift is let go, so it takes one search and one step in the history. */
function useSelecting({ histogram: { bars }, range, onSelect }: Props) {
  const [draft, setDraft] = useState<Stretch>();
  const [cursor, setCursor] = useState<number>();
  const [hovered, setHovered] = useState<number>();
  // The numbers of bars mean nothing on another scale.
  const scale = bars.map(({ min }) => min).join();
  useLayoutEffect(() => (setDraft(undefined), setCursor(undefined), setHovered(undefined)), [scale]);

  const selected = bars.flatMap((bar, at) => (coverOf(bar, range) === "none" ? [] : at));
  const active = cursor ?? selected.at(-1) ?? 0;
  /** A selection grows from its other end. */
  const anchorFor = (at: number) => draft?.anchor ?? (at === selected[0] ? selected.at(-1) : selected[0]) ?? at;
  const finish = (stretch: Stretch) => {
    const next = rangeOf(bars, stretch);
    const again = stretch.anchor === stretch.end && next.min === range?.min && next.max === range.max;
    setDraft(undefined);
    setCursor(stretch.end);
    // From the outliers on one side to those on the other, nothing is left out.
    onSelect(again || !(next.min || next.max) ? undefined : next);
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLElement>) => {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const wanted = { ArrowLeft: active - 1, ArrowRight: active + 1, Home: 0, End: Infinity }[event.key];
    if (wanted !== undefined) {
      const end = Math.max(0, Math.min(wanted, bars.length - 1));
      if (event.shiftKey) setDraft({ anchor: selected.includes(active) || draft ? anchorFor(active) : active, end });
      setCursor(end);
    } else if (event.key === " " || event.key === "Enter") {
      finish({ anchor: event.shiftKey ? anchorFor(active) : active, end: active });
    } else if (event.key === "Escape") {
      if (draft) setDraft(undefined);
      else if (range) onSelect(undefined);
    } else return;
    setHovered(undefined);
    event.preventDefault();
  };
  const handlers = {
    onKeyDown,
    onKeyUp: ({ key }: KeyboardEvent) => key === "Shift" && draft && hovered === undefined && finish(draft),
    onBlur: () => setDraft(undefined),
    onPointerDown: (event: TargetedPointerEvent<HTMLElement>) => {
      if (event.button !== 0) return;
      const end = barUnder(event);
      event.currentTarget.setPointerCapture(event.pointerId);
      setHovered(end);
      setDraft({ anchor: event.shiftKey ? anchorFor(end) : end, end });
    },
    onPointerMove: (event: TargetedPointerEvent<HTMLElement>) => {
      const end = barUnder(event);
      setHovered(end);
      if (draft && event.buttons === 1) setDraft({ ...draft, end });
    },
    onPointerUp: (event: TargetedPointerEvent<HTMLElement>) => draft && finish({ ...draft, end: barUnder(event) }),
    // The browser takes a finger over when it scrolls the page.
    onPointerCancel: () => setDraft(undefined),
    onPointerLeave: () => setHovered(undefined),
  };
  return { shown: draft ? rangeOf(bars, draft) : range, active, hovered, handlers };
}

export function Chart(props: Props) {
  const { field, histogram, noun, cut } = props;
  const { bars, ends, step } = histogram;
  const id = useId();
  const { shown, active, hovered, handlers } = useSelecting(props);
  const tallest = Math.max(...bars.map(({ count }) => count));
  const read = bars[hovered ?? active];
  return (
    <div class="histogram">
      <div
        class={shown ? "bars selecting" : "bars"}
        role="listbox"
        tabIndex={0}
        aria-label={`Histogram of ${field}`}
        aria-description={KEYS_HELP}
        aria-orientation="horizontal"
        aria-multiselectable
        aria-activedescendant={`${id}-${active}`}
        {...handlers}
      >
        {bars.map((bar, at) => (
          <div
            key={bar.min}
            id={`${id}-${at}`}
            role="option"
            class={[coverOf(bar, shown), bar.outlying && "outlying", bar === read && "read"].filter(Boolean).join(" ")}
            aria-label={`${bar.label}: ${counted(bar.count, noun, `${noun}s`, cut)}`}
            aria-selected={coverOf(bar, shown) !== "none"}
          >
            {bar.count > 0 && <span style={{ height: `${(100 * bar.count) / tallest}%` }} />}
          </div>
        ))}
      </div>
      <p class="axis" aria-hidden>
        <span>{ends[0]}</span>
        {ends[1] !== ends[0] && <span class="step">{step}</span>}
        {ends[1] !== ends[0] && <span>{ends[1]}</span>}
      </p>
      <p class="reading" aria-hidden>
        <span class="name">{read?.label}</span> <b>{atLeast(read?.count ?? 0, cut)}</b>
      </p>
    </div>
  );
}
