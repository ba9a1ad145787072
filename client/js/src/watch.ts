// Watches, as long polls: each can go to another node, and send the token and the cluster id.

import { Memory } from "./attempts.js";
import { Compacted, InvalidRequest, OtherCluster, Unavailable } from "./errors.js";
import { type CallOptions, checkNames, type Duration, milliseconds, wholeNumber } from "./options.js";
import { type Answer, flag, isFromOtherCluster, jsonIn, type Query, type Request, targetOf } from "./protocol.js";
import { NEWEST_REVISION } from "./ranges.js";
import type { Settings } from "./settings.js";
import { Deadline, sleep, waitFor } from "./time.js";
import type { Transport } from "./transport.js";
import { checkedBound, checkedKey, type Item, itemOf, type Key, type MediaType, type WireItem } from "./values.js";

/** For which a node waits for a change before it is asked again. */
const WAIT = 5000;
/** Before the next attempt when no node can be reached. */
const PAUSE = 500;

export interface WatchOptions extends CallOptions {
  /** One key, in place of the prefix. */
  key?: Key | undefined;
  /** Only values that match this filter of a search, before or after an event. */
  filter?: string | undefined;
  /** If false, events have no values. */
  values?: boolean | undefined;
  /** Adds to each event what the key was before. */
  previous?: boolean | undefined;
  /** That of the first event. By default the watch begins at the call of `watch`. */
  fromRevision?: number | undefined;
  /** The iteration ends when nothing has happened for so long, and may be repeated. */
  timeout?: Duration | undefined;
  /** Called with the error while no node serves the watch, and with undefined when one does again. */
  onOutage?: ((error: Unavailable | undefined) => void) | undefined;
}

export interface WatchEvent<T = unknown> {
  /** Several keys may change at one revision. */
  revision: number;
  kind: "put" | "delete" | "expire";
  key: Key;
  /** This and the next three are those of a put. */
  value: T | undefined;
  mediaType: MediaType | undefined;
  createRevision: number | undefined;
  version: number | undefined;
  previous: Item<T> | undefined;
  /** With a filter: whether the value matches only now, also before, or no longer. */
  match: "begins" | "changes" | "ends" | undefined;
}

type WireChange = WireItem & Pick<WatchEvent, "kind" | "match"> & { previous?: WireItem | null };

function eventOf<T>(revision: number, change: WireChange): WatchEvent<T> {
  const { key, value, mediaType, createRevision, version } = itemOf<T>(change);
  const previous = change.previous ? itemOf<T>(change.previous) : undefined;
  return { revision, kind: change.kind, key, value, mediaType, createRevision, version, previous, match: change.match };
}

/** So that a second node can be asked within the timeout of the client. */
export function longestPoll(settings: Settings): number {
  return Math.min(WAIT, settings.timeout / 3);
}

/** The place of a watch in the history, and the events that were received and not taken yet. No I/O and no clock. */
export class Changes<T = unknown> {
  /** Whose revisions these are, if known. */
  cluster: string | undefined;
  private readonly query: Query;
  private next: number | undefined;
  /** The next one is the last. */
  private received: WatchEvent<T>[] = [];

  constructor(prefix: Key, { key, filter, values, previous, fromRevision }: WatchOptions) {
    if (checkedBound(prefix).length > 0 && key !== undefined)
      throw new InvalidRequest("a watch has a prefix or a key, not both");
    const keys = key === undefined ? { prefix } : { key: checkedKey(key) };
    this.query = { ...keys, filter, values, previous: flag(previous) };
    this.next = fromRevision === undefined ? undefined : wholeNumber("fromRevision", fromRevision);
  }

  /** All events up to it were taken. */
  get revision(): number | undefined {
    const next = this.received.at(-1)?.revision ?? this.next;
    return next === undefined ? undefined : next - 1;
  }

  request(longest: number): Request {
    // Without a revision, the request would begin later at another node, and miss what happened meanwhile.
    const waits = this.next === undefined ? 0 : Math.ceil(longest);
    const target = targetOf("/v1/watch", { ...this.query, wait: `${waits}ms`, from_revision: this.next });
    return { method: "GET", target, waits, quiet: true, cluster: this.cluster };
  }

  /** Whether there are events. Throws `Compacted` or `OtherCluster`. */
  receive(answer: Answer): boolean {
    if (isFromOtherCluster(answer, this.cluster))
      throw new OtherCluster("another cluster has replaced the one that was watched");
    const shown = jsonIn<{ revision: number; events: { revision: number; changes: WireChange[] }[] }>(
      answer,
      "revision",
      "events",
    );
    const events = shown.events.flatMap(({ revision, changes }) =>
      changes.map((change) => eventOf<T>(revision, change)),
    );
    this.cluster ??= answer.cluster;
    this.received = events.reverse().concat(this.received);
    this.next = Math.max(this.next ?? 0, shown.revision + 1);
    return this.received.length > 0;
  }

  take(): WatchEvent<T> | undefined {
    return this.received.pop();
  }
}

/**
 * The events of the watched keys, in order and without gaps. The iteration goes on at another node when one is lost,
 * and waits while none can be reached. Only the first request throws `Unavailable`, as the addresses may be wrong.
 * Throws `Compacted` when the next changes are no longer in the history, or another cluster has replaced this one.
 */
export class Watch<T = unknown> implements AsyncIterableIterator<WatchEvent<T>> {
  private readonly changes: Changes<T>;
  private readonly timeout: number | undefined;
  private readonly memory: Memory;
  /** The steps that have been asked for, which run one after another. */
  private readonly steps = new Set<AbortController>();
  private lastStep: Promise<unknown> = Promise.resolve();
  private connected = false;
  private inOutage = false;
  private closed = false;
  /** The steps and the first request, while they run. */
  private readonly running = new Set<AbortController>();
  private readonly abortAll = () => this.running.forEach((one) => one.abort(this.options.signal?.reason));
  /** The answer to the first request, until a step has taken it. */
  private first: Promise<Answer> | undefined;

  /** @internal */
  constructor(
    private readonly transport: Transport,
    prefix: Key,
    private readonly options: WatchOptions,
  ) {
    checkNames(options, "key", "filter", "values", "previous", "fromRevision", "timeout", "onOutage");
    this.changes = new Changes(prefix, options);
    this.timeout = options.timeout === undefined ? undefined : milliseconds("timeout", options.timeout);
    this.memory = new Memory(transport.memory.preferred);
    // The caller has its revision from there.
    if (options.fromRevision !== undefined) this.changes.cluster = transport.memory.cluster;
    else this.first = this.begin();
  }

  /** All events up to this revision have been returned: another watch goes on from the next one. */
  get revision(): number | undefined {
    return this.changes.revision;
  }

  /** Waits until the watch has begun, so that it also sees every write of other clients from then on. */
  async start(): Promise<this> {
    await this.step(async (signal) => {
      await this.takeFirst(signal);
      return this.revision ?? this.ask(new Deadline(this.timeout), signal);
    });
    return this;
  }

  async next(): Promise<IteratorResult<WatchEvent<T>, undefined>> {
    const value = await this.step(async (signal) => {
      const deadline = new Deadline(this.timeout);
      await this.takeFirst(signal);
      for (;;) {
        signal.throwIfAborted();
        const event = this.changes.take();
        if (event || (!(await this.ask(deadline, signal)) && deadline.over)) return event;
      }
    });
    return value ? { done: false, value } : { done: true, value: undefined };
  }

  /** Ends this iteration, also one that waits. Another one goes on with the next event. */
  return(): Promise<IteratorResult<WatchEvent<T>, undefined>> {
    this.steps.forEach((step) => step.abort());
    return Promise.resolve({ done: true, value: undefined });
  }

  /** Ends all iterations for good. */
  close(): void {
    this.closed = true;
    this.abortAll();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Aborts `work` with the signal, until the result is called. All share one listener: Node warns of many. */
  private follow(work: AbortController): () => void {
    const { signal } = this.options;
    this.running.add(work);
    if (signal?.aborted) this.abortAll();
    signal?.addEventListener("abort", this.abortAll);
    return () => {
      this.running.delete(work);
      if (this.running.size === 0) signal?.removeEventListener("abort", this.abortAll);
    };
  }

  private begin(): Promise<Answer> {
    const request = new AbortController();
    const unfollow = this.follow(request);
    const limits = { memory: this.memory, within: this.within(new Deadline(this.timeout)), signal: request.signal };
    const first = this.transport.start(this.changes.request(0), limits);
    // This also keeps an error from counting as unhandled until `takeFirst` throws it.
    void Promise.allSettled([first]).then(unfollow);
    return first;
  }

  /** Throws the error of the first request once. The next step then begins anew. */
  private async takeFirst(signal: AbortSignal): Promise<void> {
    const { first } = this;
    if (!first) return;
    await waitFor(first, Infinity, signal);
    signal.throwIfAborted();
    this.first = undefined;
    this.changes.receive(await first);
  }

  private within(deadline: Deadline, wait = 0): number | undefined {
    // A timeout of 0 asks for all that has happened so far, so a slow answer must not end the iteration.
    return this.timeout === 0 ? undefined : deadline.forRequest(wait);
  }

  /** Undefined if `return()` ends it. */
  private async step<Result>(run: (signal: AbortSignal) => Promise<Result>): Promise<Result | undefined> {
    if (this.closed) return undefined;
    const step = new AbortController();
    const unfollow = this.follow(step);
    const result = this.lastStep.then(() => run(step.signal));
    this.lastStep = Promise.allSettled([result]);
    this.steps.add(step);
    try {
      return await result;
    } catch (error) {
      this.options.signal?.throwIfAborted();
      if (step.signal.aborted) return undefined;
      throw error;
    } finally {
      this.steps.delete(step);
      unfollow();
    }
  }

  /** Whether there are new events. */
  private async ask(deadline: Deadline, signal: AbortSignal): Promise<boolean> {
    // A first request that waited at a dead node would leave no time for the others.
    const atOnce = (!this.connected && this.timeout !== undefined) || this.inOutage;
    let found: boolean;
    try {
      found = await this.poll(
        atOnce ? 0 : Math.min(longestPoll(this.transport.settings), deadline.left),
        deadline,
        signal,
      );
    } catch (error) {
      if (!(error instanceof Unavailable) || !(this.connected || this.mayBeginLater())) throw error;
      this.inOutage = true;
      this.options.onOutage?.(error);
      await sleep(Math.min(PAUSE, deadline.left), signal);
      return false;
    }
    if (this.inOutage) this.options.onOutage?.(undefined);
    this.inOutage = false;
    this.connected = true;
    return found;
  }

  /** Whether the watch goes on although its first request failed. */
  private mayBeginLater(): boolean {
    if (this.revision === undefined || this.timeout === 0) return false; // the caller would miss events unnoticed
    return this.transport.memory.reached;
  }

  private async poll(wait: number, deadline: Deadline, signal: AbortSignal): Promise<boolean> {
    const within = this.within(deadline, wait);
    const answer = await this.transport.call(this.changes.request(wait), { memory: this.memory, within, signal });
    try {
      return this.changes.receive(answer);
    } catch (error) {
      if (!(error instanceof OtherCluster)) throw error;
      const newest = await this.transport.call(NEWEST_REVISION, { within: this.within(deadline), signal });
      const compacted = new Compacted(error.message, { status: answer.status });
      compacted.revision = jsonIn<{ revision: number }>(newest, "revision").revision;
      throw compacted;
    }
  }
}
