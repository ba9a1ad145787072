// Requests as components use them.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Failure, failureOf } from "./send";
import { useSession } from "./session";

export interface Loaded<T> {
  /** The last result, also while the next one is on its way. */
  data: T | undefined;
  failure: Failure | undefined;
  loading: boolean;
  reload: () => void;
}

/** Loads when `inputs` change, and when the node is back. An outdated request is cancelled. */
export function useLoad<T>(load: (signal: AbortSignal) => Promise<T>, inputs: unknown[], delayMs = 0): Loaded<T> {
  const [state, setState] = useState<{ data?: T; failure?: Failure; loading: boolean }>({ loading: true });
  const [attempt, setAttempt] = useState(0);
  const epoch = useSession((now) => now.epoch);
  useLayoutEffect(() => {
    const request = new AbortController();
    const { signal } = request;
    setState(({ data }) => ({ data, loading: true }));
    const timer = setTimeout(() => {
      load(signal).then(
        (data) => signal.aborted || setState({ data, loading: false }),
        (error: unknown) => {
          const failure = failureOf(error);
          if (signal.aborted) return;
          setState(({ data }) => ({ data: failure.kind === "forbidden" ? undefined : data, failure, loading: false }));
        },
      );
    }, delayMs);
    return () => {
      clearTimeout(timer);
      request.abort();
    };
  }, [...inputs, attempt, epoch]);
  return { data: state.data, failure: state.failure, loading: state.loading, reload: () => setAttempt((n) => n + 1) };
}

export interface Task {
  busy: boolean;
  failure: Failure | undefined;
  run: (work: () => Promise<void>) => void;
}

/** For what a button starts: one at a time. */
export function useTask(): Task {
  const [state, setState] = useState<{ busy: boolean; failure?: Failure }>({ busy: false });
  const running = useRef(false);
  const run = (work: () => Promise<void>) => {
    if (running.current) return;
    running.current = true;
    setState({ busy: true });
    const end = (failure?: Failure) => {
      running.current = false;
      setState({ busy: false, failure });
    };
    work().then(
      () => end(),
      (error: unknown) => end(failureOf(error)),
    );
  };
  return { busy: state.busy, failure: state.failure, run };
}

/** Calls the first render's `action` as the component is removed. `useEffect` would wait for the next paint. */
export function useOnRemoval(action: () => void): void {
  useLayoutEffect(() => action, []);
}

/** Whether `condition` has held for this long. */
export function useLasting(condition: boolean, ms: number): boolean {
  const [lasting, setLasting] = useState(false);
  useEffect(() => {
    setLasting(false);
    const timer = condition ? setTimeout(() => setLasting(true), ms) : undefined;
    return () => clearTimeout(timer);
  }, [condition, ms]);
  return condition && lasting;
}

export function useVisible(): boolean {
  const [visible, setVisible] = useState(!document.hidden);
  useEffect(() => {
    const follow = () => setVisible(!document.hidden);
    document.addEventListener("visibilitychange", follow);
    return () => document.removeEventListener("visibilitychange", follow);
  }, []);
  return visible;
}
