import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { clock, rounded } from "../lib/format";
import { useStore } from "../lib/store";
import type { Sample } from "../node/documents";
import { theme } from "../ui/theme";

const HEIGHT_PX = 150;
const SHORTEST_SPAN_S = 300;

interface Props {
  title: string;
  /** One line of text for what the drawing shows. */
  summary: string;
  samples: Sample[];
  series: [label: string, member: keyof Sample][];
  unit: string;
  /** Events, and not a level. */
  bars?: boolean;
}

function optionsOf({ series, unit, bars }: Props, element: HTMLElement): uPlot.Options {
  const colour = (name: string) => getComputedStyle(element).getPropertyValue(name);
  const axis = {
    stroke: colour("--muted"),
    font: `12px ${getComputedStyle(element).fontFamily}`,
    ticks: { show: false },
  };
  return {
    width: element.clientWidth,
    height: HEIGHT_PX,
    cursor: { y: false, drag: { x: false, y: false } },
    legend: { show: false },
    scales: {
      x: { range: (_, min, max) => [Math.min(min, max - SHORTEST_SPAN_S), max] },
      y: { range: (_, __, max) => [0, Math.max(max * 1.1, 1)] },
    },
    axes: [
      {
        ...axis,
        size: 28,
        space: 70,
        incrs: [60, 120, 300, 600, 900, 1800],
        grid: { show: false },
        values: (_, times) => times.map((time) => clock(time * 1000).slice(0, 5)),
      },
      {
        ...axis,
        size: 56,
        space: 30,
        ...(bars && { incrs: [1, 2, 5, 10, 100] }),
        grid: { stroke: colour("--line"), width: 1 },
        values: (_, values) => values.map(rounded),
      },
    ],
    series: [
      {},
      ...series.map((_, at): uPlot.Series => {
        const stroke = colour(`--series-${at}`);
        const shape = bars
          ? { paths: uPlot.paths.bars?.({ size: [1, 4, 3] }), fill: stroke, width: 0 }
          : { width: 1.5 };
        return { stroke, ...shape, points: { show: !bars, size: 3, width: 0, fill: stroke } };
      }),
    ],
    hooks: {
      setCursor: [
        ({ cursor: { idx }, data }) => {
          const values = series.map(([label], at) => {
            const value = data[at + 1]?.[idx ?? -1];
            return typeof value === "number" ? `${label} ${rounded(value)} ${unit}` : "";
          });
          const time = data[0][idx ?? -1];
          element.dataset["cursor"] =
            time === undefined ? "" : [clock(time * 1000), ...values].filter(Boolean).join(" · ");
        },
      ],
    },
  };
}

export function Plot(props: Props) {
  const { title, summary, samples, series } = props;
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const dark = useStore(theme, (now) => now.dark);
  useLayoutEffect(() => {
    const container = element.current;
    if (!container) return;
    const made = (plot.current = new uPlot(optionsOf(props, container), [[], ...series.map(() => [])], container));
    const observer = new ResizeObserver(() => made.setSize({ width: container.clientWidth, height: HEIGHT_PX }));
    observer.observe(container);
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, [dark]);
  useEffect(() => {
    const times = samples.map((sample) => sample.time_ms / 1000);
    plot.current?.setData([times, ...series.map(([, member]) => samples.map((sample) => sample[member]))]);
  }, [samples, dark]);
  return (
    <figure class="card">
      <figcaption class="row">
        <h3>{title}</h3>
        {series.length > 1 &&
          series.map(([label], at) => (
            <span key={label} class={`legend series-${at}`}>
              {label}
            </span>
          ))}
        <span class="grow" />
        <span class="muted">{summary}</span>
      </figcaption>
      <div class="plot" ref={element} role="img" aria-label={`${title} in the last hour: ${summary}`} />
    </figure>
  );
}
