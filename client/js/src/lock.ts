/// <reference lib="esnext.disposable" preserve="true" />
// Locks. Everybody who wants one has a key with a lease under its prefix. The oldest key has the lock, and each of the
// others waits for the key before its own. The Python and C++ clients use the same keys.

import {
  Compacted,
  Conflict,
  InvalidRequest,
  MemoryFull,
  NotAcquired,
  OtherCluster,
  OutcomeUnknown,
  Unavailable,
} from "./errors.js";
import { put } from "./keys.js";
import type { Holdings, Lease } from "./lease.js";
import { type CallOptions, checkNames, type Duration, milliseconds } from "./options.js";
import { type Answer, isFromOtherCluster, jsonIn, type Request } from "./protocol.js";
import { Pages } from "./ranges.js";
import { Deadline, GRACE, sleep } from "./time.js";
import type { Compare } from "./transactions.js";
import type { Transport } from "./transport.js";
import { encode, type Item } from "./values.js";
import { Changes, longestPoll } from "./watch.js";

/** Before the next attempt when the cluster does not serve. */
const PAUSE = 200;
const LEASE_DIGITS = 16;

export interface LockOptions extends CallOptions {
  /** Others get the lock so long after this program has crashed or was cut off: 10 s by default. */
  ttl?: Duration | undefined;
  /** To wait for the lock: without a limit by default. 0 tries once. */
  timeout?: Duration | undefined;
  /** Shown to others: by default the host of the page, or the process id. */
  value?: unknown;
}

/** A lock that this program has got. */
export class Lock implements AsyncDisposable {
  /** @internal */
  constructor(
    private readonly lease: Lease,
    private readonly key: string,
    /** The fencing token: later holders in the same cluster have larger ones. */
    readonly token: number,
  ) {}

  get clusterId(): string | undefined {
    return this.lease.clusterId;
  }

  /** Whether somebody else may have the lock by now. */
  get lost(): boolean {
    return this.lease.lost;
  }

  /** Aborts with `LeaseLost` when the lock is lost or released. */
  get signal(): AbortSignal {
    return this.lease.signal;
  }

  /** For `compare` of a transaction, which then succeeds only while this program has the lock. */
  get held(): Compare {
    return { key: this.key, target: "createRevision", op: "==", value: this.token, cluster: this.clusterId };
  }

  /** Call it for a lost lock too. */
  release(): Promise<void> {
    return this.lease.release();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}

export function prefixOf(kind: "lock" | "election", name: string): string {
  if (typeof name !== "string")
    throw new InvalidRequest(`the name of a lock or election is a string, not ${typeof name}`);
  return `${kind}/${name}/`;
}

/** Those who want a lock, in the order in which they came. The first one has it. */
export async function queueOf<T>(prefix: string, items: AsyncIterable<Item<T>>): Promise<Item<T>[]> {
  const queue: Item<T>[] = [];
  // Longer keys belong to the lock "a/b", whose prefix begins with that of the lock "a".
  for await (const item of items) if (item.key.length === prefix.length + LEASE_DIGITS) queue.push(item);
  return queue.sort((a, b) => a.createRevision - b.createRevision);
}

function defaultValue(): string {
  const { location, process } = globalThis as { location?: Location; process?: { pid?: number } };
  return location?.host ?? `process ${process?.pid ?? "unknown"}`;
}

/** Waits for the lock, also through outages, unless no node has ever answered: then the addresses may be wrong. */
export async function acquire(holdings: Holdings, prefix: string, options: LockOptions): Promise<Lock> {
  checkNames(options, "ttl", "timeout", "value");
  const { signal, ttl = 10_000, timeout = Infinity } = options;
  const value = encode(options.value ?? defaultValue());
  const deadline = new Deadline(milliseconds("timeout", timeout));
  let candidate: Candidate | undefined;
  try {
    for (;;) {
      let outage: Unavailable | undefined;
      try {
        if (!candidate || candidate.lease.lost) {
          await candidate?.lease.releaseWithin(GRACE); // its key may still be in the queue
          const lease = await holdings.grant(ttl, { within: deadline.forRequest(), signal });
          candidate = new Candidate(holdings.transport, lease, prefix, deadline, signal);
        }
        const lock = await candidate.reachFront(value);
        if (lock) return lock;
      } catch (error) {
        signal?.throwIfAborted();
        outage = asOutage(error, candidate !== undefined);
        if (!holdings.transport.memory.reached) throw outage;
        await sleep(Math.min(PAUSE, deadline.left), signal);
      }
      if (!deadline.over) continue;
      const ahead = candidate?.ahead?.value;
      if (candidate?.ahead)
        throw new NotAcquired(
          `${typeof ahead === "string" ? ahead : "another program"} has the lock, or waits before this one`,
        );
      throw outage ?? new NotAcquired("the lease expired or was revoked before the lock was acquired");
    }
  } catch (error) {
    await candidate?.lease.releaseWithin(GRACE);
    throw error;
  }
}

/** Throws all errors that waiting does not mend. */
function asOutage(error: unknown, hadLease: boolean): Unavailable {
  if (error instanceof Unavailable && !(error instanceof MemoryFull)) return error;
  // Whatever became of a write, the lock is not held. A cluster that has replaced the first one grants no leases until
  // it has raised its feature level.
  if (error instanceof OutcomeUnknown || (hadLease && error instanceof Conflict && error.problem === "not-possible"))
    return new Unavailable(`the cluster is unavailable, so the lock is not held (${error.message})`, {
      status: error.status,
      type: error.type,
      cause: error,
    });
  throw error;
}

/** One place in the queue, which lasts as long as its lease. */
class Candidate {
  /** The key before this one, as last read. */
  ahead: Item | undefined;
  private readonly key: string;
  private written = false;

  constructor(
    private readonly transport: Transport,
    readonly lease: Lease,
    private readonly prefix: string,
    private readonly deadline: Deadline,
    private readonly signal: AbortSignal | undefined,
  ) {
    this.key = prefix + lease.id.toString(16).padStart(LEASE_DIGITS, "0");
  }

  /** Waits until no older key is left. Undefined: the place is lost, or the time over. May be called again. */
  async reachFront(value: unknown): Promise<Lock | undefined> {
    const { lease } = this;
    try {
      if (!this.written) jsonIn(await this.call(put(this.key, value, { lease })));
      this.written = true;
      while (!lease.lost) {
        const revision = await this.look();
        if (!this.ahead)
          return lease.left > 0 && lease.guarded ? new Lock(lease, this.key, lease.guarded.created) : undefined;
        if (!(await this.waitForEnd(this.ahead, revision))) break;
      }
    } catch (error) {
      if (error instanceof OtherCluster || (error instanceof Conflict && error.problem === "lease-not-found"))
        lease.giveUp(error.message);
      else if (!(error instanceof Compacted)) throw error; // the caller looks again
    }
    return undefined;
  }

  /** Reads the queue, and returns the revision at which it did. */
  private async look(): Promise<number> {
    const pages = new Pages(this.prefix, {});
    const queue = await queueOf(
      this.prefix,
      pages.items((request) => this.call(request)),
    );
    const place = queue.findIndex((item) => item.key === this.key);
    const own = queue[place];
    this.ahead = queue[place - 1];
    // Not the revision of the write, which may have been applied twice.
    if (own) this.lease.guarded = { key: this.key, created: own.createRevision };
    else this.lease.giveUp("the key of the lock was deleted");
    return pages.revision;
  }

  /** Whether that key was deleted in time. */
  private async waitForEnd({ key }: Item, since: number): Promise<boolean> {
    const changes = new Changes("", { key, fromRevision: since + 1, values: false });
    changes.cluster = this.lease.clusterId;
    while (!this.lease.lost && !this.deadline.over) {
      const wait = Math.min(longestPoll(this.transport.settings), this.lease.ttl, this.deadline.left);
      changes.receive(await this.call(changes.request(wait)));
      for (let event = changes.take(); event; event = changes.take()) if (event.kind !== "put") return true;
    }
    return false;
  }

  /** Throws `OtherCluster`, which the pages of a scan would report as `Compacted`. */
  private async call(request: Request): Promise<Answer> {
    const cluster = this.lease.clusterId;
    const answer = await this.transport.call(
      { ...request, cluster },
      { within: this.deadline.forRequest(request.waits), signal: this.signal },
    );
    if (isFromOtherCluster(answer, cluster))
      throw new OtherCluster("another cluster has replaced the one that granted the lease");
    return answer;
  }
}
