// Times are milliseconds of a monotonic clock.

/** For a request whose answer is due at the deadline or later: the last long poll, or leaving a queue. */
export const GRACE = 500;
/** For the first requests however short the timeout is. So a timeout of 0 still asks, also past a dead node. */
const FIRST_REQUESTS = 1000;
/** `setTimeout` fires at once for longer delays. */
const DELAY_MAX = 2 ** 31 - 1;

export function now(): number {
  return performance.now();
}

/** May fire early, after 24 days. */
export function after(delay: number, action: () => void): ReturnType<typeof setTimeout> {
  return setTimeout(action, Math.min(Math.ceil(Math.max(delay, 0)), DELAY_MAX));
}

/** Ends early, without an error, when the signal aborts. An `idle` one does not keep Node running. */
export function sleep(delay: number, signal?: AbortSignal, idle = false): Promise<void> {
  return new Promise((resolve) => {
    const wake = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", wake);
      resolve();
    };
    const timer = after(delay, wake);
    if (idle) (timer as unknown as { unref?: () => void }).unref?.();
    if (signal?.aborted) wake();
    else signal?.addEventListener("abort", wake);
  });
}

/** Waits until `event` settles, `delay` is over or the signal aborts, and keeps Node running for that long. */
export async function waitFor(event: Promise<unknown>, delay: number, signal?: AbortSignal): Promise<void> {
  const over = new AbortController();
  await Promise.race([Promise.allSettled([event]), sleep(delay, either(over.signal, signal))]);
  over.abort();
}

/** Aborts with the first of the two that does. */
export function either(own: AbortSignal, given: AbortSignal | undefined): AbortSignal {
  return given ? AbortSignal.any([own, given]) : own;
}

/** The time that a caller gives to something that takes many requests: a lock, or a step of a watch. */
export class Deadline {
  private readonly began = now();

  constructor(private readonly timeout = Infinity) {}

  get left(): number {
    return Math.max(0, this.began + this.timeout - now());
  }

  get over(): boolean {
    return this.left === 0;
  }

  /** The time for a request that is sent now, and that asks the node to wait for `waits`. */
  forRequest(waits = 0): number {
    return Math.max(this.left, waits + GRACE, this.began + FIRST_REQUESTS - now());
  }
}
