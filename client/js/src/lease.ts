/// <reference lib="esnext.disposable" preserve="true" />
// A lease that renews itself.

import { LeaseLost, OtherCluster, OutcomeUnknown, Unavailable } from "./errors.js";
import { get, itemIn } from "./keys.js";
import { goneIn, grant, renew, revoke, type WireLease } from "./leases.js";
import type { Duration } from "./options.js";
import { jsonIn } from "./protocol.js";
import { after, Deadline, now, sleep } from "./time.js";
import type { Limits, Transport } from "./transport.js";
import type { Int64 } from "./values.js";

/** For a release although the lease is lost. Short, because its holder has to stop working. */
const RELEASE_MIN = 1000;
/** A release without an answer is repeated in the background for so long, in calls and pauses of these lengths. */
const RELEASE_MAX = 300_000;
const RELEASE_CALL = 2000;
const RELEASE_PAUSE = 200;

/** A moment by both clocks. The monotonic one stops while the machine sleeps, and the wall clock may be set back. */
class Moment {
  private readonly monotonic = now();
  private readonly wall = Date.now();

  get age(): number {
    return Math.max(now() - this.monotonic, Date.now() - this.wall);
  }
}

/** What the leases of one client share. */
export class Holdings {
  readonly held = new Set<Lease>();
  /** Ends the releases that are repeated in the background. */
  private repeating = new AbortController();

  constructor(readonly transport: Transport) {}

  get closing(): AbortSignal {
    return this.repeating.signal;
  }

  async grant(ttl: Duration, limits: Limits): Promise<Lease> {
    const sent = new Moment();
    const answer = await this.transport.call(grant(ttl), limits);
    const granted = jsonIn<WireLease>(answer, "lease", "ttl_ms");
    return new Lease(this, granted.lease, granted.ttl_ms, answer.cluster, sent);
  }

  async close(): Promise<void> {
    await Promise.all([...this.held].map((lease) => lease.release()));
    this.repeating.abort();
    this.repeating = new AbortController();
  }
}

/**
 * Renews itself until it is released or lost, and keeps Node running for that long. Its holder may rely on it until
 * its TTL has passed since the last confirmed renewal left here. The cluster counts from a later moment.
 */
export class Lease implements AsyncDisposable {
  /** @internal A key and its createRevision. Each renewal checks it, and without it the lease counts as lost. */
  guarded: { key: string; created: number } | undefined;
  private readonly ended = new AbortController();
  private expiry: ReturnType<typeof setTimeout> | undefined;
  private released: Promise<void> | undefined;
  /** A node has said that it does not exist. */
  private gone = false;

  /** @internal */
  constructor(
    private readonly holdings: Holdings,
    readonly id: Int64,
    /** Milliseconds that it lives without a renewal. */
    readonly ttl: number,
    /** The cluster in which `id` means this lease. */
    readonly clusterId: string | undefined,
    private confirmed: Moment,
  ) {
    holdings.held.add(this);
    this.awaitExpiry();
    void this.keepRenewing();
  }

  /** Milliseconds for which its keys certainly exist, if nobody deletes them. 0: it is lost, and stays so. */
  get left(): number {
    const left = this.ttl - this.confirmed.age;
    if (left <= 0) this.giveUp("no renewal of the lease was confirmed in time");
    return this.signal.aborted ? 0 : left;
  }

  get lost(): boolean {
    return this.left === 0;
  }

  /** Aborts with `LeaseLost` when the lease is lost or released. */
  get signal(): AbortSignal {
    return this.ended.signal;
  }

  /** Deletes its keys. Call it for a lost lease too: after an outage the cluster gives every lease its TTL again. */
  release(): Promise<void> {
    return this.releaseWithin(Math.max(this.left, RELEASE_MIN));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  /** @internal */
  releaseWithin(within: number): Promise<void> {
    this.giveUp("the lease was released");
    this.holdings.held.delete(this);
    this.released ??= this.revoke(within).then((settled) => {
      // Without the cluster's id, a late request could revoke a lease of a cluster that has replaced this one.
      if (!settled && this.clusterId !== undefined) void this.keepRevoking(this.holdings.closing);
    });
    return this.released;
  }

  /** @internal */
  giveUp(why: string): void {
    clearTimeout(this.expiry);
    if (!this.signal.aborted) this.ended.abort(new LeaseLost(why));
  }

  private awaitExpiry(): void {
    if (!this.lost) this.expiry = after(this.left, () => this.awaitExpiry());
  }

  /** False: another attempt may succeed. */
  private async revoke(within: number, signal?: AbortSignal): Promise<boolean> {
    try {
      if (!this.gone) await this.holdings.transport.call(revoke(this.id, this.clusterId), { within, signal });
      return true;
    } catch (error) {
      if (error instanceof Unavailable || error instanceof OutcomeUnknown || signal?.aborted) return false;
      throw error;
    }
  }

  private async keepRevoking(closing: AbortSignal): Promise<void> {
    const deadline = new Deadline(RELEASE_MAX);
    // No caller could take the error of a token function.
    const settles = () => this.revoke(RELEASE_CALL, closing).catch(() => false);
    do await sleep(RELEASE_PAUSE, closing, true);
    while (!closing.aborted && !deadline.over && !(await settles()));
  }

  private async keepRenewing(): Promise<void> {
    for (let failed = false; !this.lost;) {
      await sleep(failed ? Math.min(1000, this.ttl / 20) : this.left - (this.ttl * 2) / 3, this.signal);
      try {
        await this.renew();
        failed = false;
      } catch (error) {
        // Whatever the error is, the next renewal may succeed. If none does, `lost` says so.
        failed = true;
        if (error instanceof OtherCluster) this.giveUp(error.message);
      }
    }
  }

  private async renew(): Promise<void> {
    if (this.lost) return;
    const { transport } = this.holdings;
    const { id, clusterId: cluster, guarded } = this;
    const limits = { timeout: this.ttl / 3, signal: this.signal };
    const sent = new Moment();
    this.gone = goneIn(await transport.call(renew([id], cluster), limits), [id], cluster).length > 0;
    if (this.gone) return this.giveUp("the lease does not exist any more");
    if (guarded) {
      const item = itemIn(await transport.call({ ...get(guarded.key, {}), cluster }, limits));
      if (item?.createRevision !== guarded.created) return this.giveUp("the key of the lock was deleted");
    }
    if (this.left > 0) this.confirmed = sent;
  }
}
