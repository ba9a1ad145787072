// A chain of long polls. Unlike the client's watch(), it leaves JSON values as they are stored, and tells of outages.

import { type Action, newestRevision } from "./actions";
import type { Watched } from "./documents";
import { ask, failureOf, type Failure } from "./send";

const RETRY_MS = 1000;
/** Between the requests of a tab that nobody sees. */
const HIDDEN_PAUSE_MS = 5000;

export interface Following {
  watch: (from: number) => Action;
  /** The last revision that has been seen. None: the newest. */
  after?: number;
  /** Between an answer with changes and the next request, so that a busy cluster sends them in batches. */
  pauseMs: number;
  /** Also without events when the watch has begun, or goes on after an outage. */
  onAnswer: (answer: Watched) => void;
  /** The changes after this revision are gone; the watch goes on at the newest one. */
  onGap: (revision: number) => void;
  onOutage?: (failure: Failure) => void;
}

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

function whileHidden(): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      document.removeEventListener("visibilitychange", end);
      resolve();
    };
    const timer = setTimeout(end, HIDDEN_PAUSE_MS);
    document.addEventListener("visibilitychange", end);
  });
}

/** Ends with the signal. Rejects if a request is refused for good. */
export async function follow(following: Following, signal: AbortSignal): Promise<void> {
  let { after } = following;
  let cluster: string | undefined;
  let connected = false;
  const aborted = () => signal.aborted;
  while (!aborted()) {
    try {
      if (!connected || after === undefined) {
        const newest = await ask<{ revision: number }>(newestRevision(), {
          signal,
          onCluster: (id) => (cluster ??= id),
        });
        if (aborted()) return;
        if (after !== undefined && after > newest.revision) following.onGap(after); // the cluster is another one
        after = Math.min(after ?? Infinity, newest.revision);
        connected = true;
        following.onAnswer({ revision: after, events: [] });
      }
      const answer = await ask<Watched>(following.watch(after + 1), { signal, cluster });
      if (aborted()) return;
      after = answer.revision;
      following.onAnswer(answer);
      if (document.hidden) await whileHidden();
      else if (answer.events.length > 0) await sleep(following.pauseMs);
    } catch (error) {
      if (aborted()) return;
      const failure = failureOf(error);
      if (failure.problem === "compacted" || failure.problem === "other-cluster") {
        following.onGap(after ?? 0);
        after = cluster = undefined;
      } else if (failure.passing) {
        following.onOutage?.(failure);
        await sleep(RETRY_MS);
      } else {
        throw failure;
      }
      connected = false;
    }
  }
}
