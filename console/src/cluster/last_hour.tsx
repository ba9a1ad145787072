// Plots of the samples that the node keeps.

import { useEffect, useRef } from "preact/hooks";
import { counted, rounded } from "../lib/format";
import * as actions from "../node/actions";
import type { Sample } from "../node/documents";
import { useLoad, useVisible } from "../node/hooks";
import { ask } from "../node/send";
import { useSession } from "../node/session";
import { Failed, Skeleton } from "../ui/feedback";
import { Plot } from "./plot";

const POLL_MS = 5000;
const HOUR_MS = 3_600_000;

function Plots({ samples }: { samples: Sample[] }) {
  const latest = (member: "request_p99_ms" | "sync_p99_ms") => {
    const value = samples.flatMap((sample) => sample[member] ?? []).at(-1);
    return value === undefined ? "none yet" : `last p99 ${rounded(value)} ms`;
  };
  const rate = rounded(samples.at(-1)?.requests_per_second ?? 0);
  const changes = samples.reduce((sum, sample) => sum + sample.leader_changes, 0);
  return (
    <div class="plots">
      <Plot
        title="Requests per second"
        summary={`now ${rate}`}
        samples={samples}
        unit="/s"
        series={[["", "requests_per_second"]]}
      />
      <Plot
        title="Request time, ms"
        summary={latest("request_p99_ms")}
        samples={samples}
        unit="ms"
        series={[
          ["p50", "request_p50_ms"],
          ["p99", "request_p99_ms"],
        ]}
      />
      <Plot
        title="Sync time, ms"
        summary={latest("sync_p99_ms")}
        samples={samples}
        unit="ms"
        series={[
          ["p50", "sync_p50_ms"],
          ["p99", "sync_p99_ms"],
        ]}
      />
      <Plot
        title="Leader changes"
        summary={counted(changes, "change")}
        samples={samples}
        unit=""
        bars
        series={[["", "leader_changes"]]}
      />
    </div>
  );
}

export function LastHour({ node }: { node: string }) {
  const known = useRef<Sample[]>([]);
  const loaded = useLoad(async (signal) => {
    const after = known.current.at(-1)?.time_ms ?? 0;
    const { samples } = await ask<{ samples: Sample[] }>(actions.recentMetrics(after), { signal });
    const oldest = (samples.at(-1)?.time_ms ?? after) - HOUR_MS;
    return (known.current = [...known.current, ...samples].filter((sample) => sample.time_ms > oldest));
  }, []);
  const visible = useVisible();
  const reachable = useSession((now) => now.reach !== "down" && now.reach !== "silent");
  useEffect(() => {
    const timer = visible && reachable && !loaded.loading ? setTimeout(loaded.reload, POLL_MS) : undefined;
    return () => clearTimeout(timer);
  }, [visible, reachable, loaded.loading]);
  return (
    <section class="stack" aria-label="The last hour">
      <div class="row">
        <h2>The last hour on node {node}</h2>
        <span class="muted">Each node shows its own metrics since it started.</span>
      </div>
      {reachable && <Failed failure={loaded.failure} />}
      {!loaded.data ? (
        loaded.loading && <Skeleton />
      ) : loaded.data.length > 0 ? (
        <Plots samples={loaded.data} />
      ) : (
        <p class="card muted">The first sample comes five seconds after the node's start.</p>
      )}
    </section>
  );
}
