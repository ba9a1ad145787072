// Decides to which node a request is sent, how often, and what the answers mean for it. No I/O and no clock.

import { OutcomeUnknown, type TroupeError, Unavailable } from "./errors.js";
import { type Answer, errorOf, hasProblem, type Request } from "./protocol.js";
import { type FailureKind, inBrowser } from "./runtime.js";
import type { Settings } from "./settings.js";

/** Before all nodes are tried again: the limit for a node's Retry-After, and the pause without it. */
const PAUSE_MAX = 1000;
const PAUSE_DEFAULT = 100;
/** Without an answer for so long, a node is asked whether it is alive, if there are others to turn to. */
const SILENCE = 300;
/** With less time left a refused write is not sent again, because a refusal is certain and a lost answer is not. */
const WRITE_MIN = 100;
/** Without idempotency keys for so long, after the cluster has refused one for lack of space. */
const KEYLESS = 10_000;

/** What one call learns for the next ones. */
export class Memory {
  keylessUntil = 0;
  /** A node has answered, if only with a refusal: the addresses are right. */
  reached = false;
  /** The id in the last answer that had one. */
  cluster: string | undefined;

  /** @param preferred the index of the node that answered last */
  constructor(public preferred = 0) {}

  heard(answer: Answer): void {
    this.reached ||= answer.status < 500 || errorOf(answer).problem !== undefined;
    this.cluster = answer.cluster ?? this.cluster;
  }
}

export interface Attempt {
  node: number;
  idempotencyKey: string | undefined;
  timeout: number;
  /** Further time for an answer that has begun to arrive. */
  overtime: number;
  /** When to ask whether the node is alive, and how long it has to say so. Undefined: wait for it in any case. */
  probe: { after: number; timeout: number } | undefined;
}

/** Why no answer came. */
export class NoAnswer extends Error {
  constructor(
    readonly kind: FailureKind,
    message: string,
    cause?: unknown,
  ) {
    super(message, { cause });
  }
}

/** The time that one node has to answer, so that one that hangs leaves time for the others. */
export function attemptLimit(settings: Settings): number {
  return settings.timeout / settings.addresses.length;
}

/**
 * The attempts of one call. A write is applied at most once: after a lost answer it is sent again only with the same
 * idempotency key, which the first attempt must have had already.
 */
export class Attempts {
  /** An earlier attempt may have been applied. */
  inDoubt = false;
  private readonly nodes: number;
  private readonly first: number;
  private readonly deadline: number;
  private readonly overtime: number;
  private readonly limit: number;
  private readonly hopeless = new Set<number>();
  private key: string | undefined;
  /** A lost answer is final. */
  private once: boolean;
  private tried = 0;
  private over = false;
  private nextPause = 0;
  private last: TroupeError = new Unavailable("no node answered");

  constructor(
    private readonly request: Request,
    settings: Settings,
    private readonly memory: Memory,
    now: number,
    within = Infinity,
  ) {
    this.nodes = settings.addresses.length;
    this.first = memory.preferred;
    const allowed = Math.min(within, settings.timeout);
    this.deadline = now + allowed;
    // A watch with a short timeout would otherwise never get past a large page of events.
    this.overtime = request.quiet ? settings.timeout - allowed : 0;
    this.limit = Math.max(attemptLimit(settings), request.waits ? request.waits + 1000 : 0);
    const needsKey = request.write === true && !request.repeatable;
    const mayHaveKey = settings.idempotencyKeys && !request.keyless && now >= memory.keylessUntil;
    this.key = needsKey && mayHaveKey ? randomKey() : undefined;
    this.once = needsKey && this.key === undefined;
  }

  private get node(): number {
    return (this.first + this.tried) % this.nodes;
  }

  /** The time until the call has to end. */
  left(now: number): number {
    return Math.max(0, this.deadline - now);
  }

  /** Undefined: there is none, so throw `failure()`. */
  next(now: number): Attempt | undefined {
    const remaining = this.deadline - now;
    const certain = this.tried > 0 && this.request.write && !this.inDoubt;
    if (this.over || remaining <= (certain ? WRITE_MIN : 0)) return undefined;
    // On a slow network all nodes seem dead at first, so each round is more patient.
    const patience = SILENCE * 4 ** Math.floor(this.tried / this.nodes);
    const probe = { after: SILENCE + (this.request.quiet ? (this.request.waits ?? 0) : 0), timeout: patience };
    return {
      node: this.node,
      idempotencyKey: this.key,
      timeout: this.once ? remaining : Math.min(remaining, this.limit),
      overtime: this.overtime,
      probe: this.nodes > 1 && !this.once ? probe : undefined,
    };
  }

  /** The time before the next attempt: not 0 if all nodes have been tried, to leave time for an election. */
  pause(now: number): number {
    if (this.over || this.tried % this.nodes !== 0) return 0;
    // The jitter keeps many clients from returning at the same moment.
    return Math.max(0, Math.min(this.nextPause * (0.75 + Math.random() / 2), this.deadline - now));
  }

  unanswered(address: string, why: NoAnswer, now: number): void {
    if (why.kind === "lost" && this.request.write) this.inDoubt = true;
    if (why.kind === "hopeless") this.hopeless.add(this.node);
    this.over = (why.kind === "lost" && this.once) || this.hopeless.size === this.nodes;
    // A node's refusal says more than that another is down, and any failure more than that the time was over.
    if (this.last.problem === undefined && !(this.tried > 0 && now >= this.deadline - 1))
      this.last = new Unavailable(`${address}: ${why.message}`, { cause: why.cause });
    this.tried++;
    this.nextPause = PAUSE_DEFAULT;
  }

  /** Whether this is the answer to the call. If not, go on with `next()`. */
  answered(answer: Answer, now: number): boolean {
    this.memory.heard(answer);
    if (![502, 503, 504].includes(answer.status)) {
      this.memory.preferred = this.node;
      if (!this.inDoubt || !this.concernsOneAttempt(answer)) return true;
      this.last = errorOf(answer);
      this.over = true;
      return false;
    }
    const error = errorOf(answer);
    // A browser itself sends a request again when a reused connection closes, so there a write keeps its key.
    if (this.key !== undefined && !this.inDoubt && error.problem === "idempotency-full" && !inBrowser()) {
      // A write without a key needs no space, and is applied at most once because it is sent at most once.
      this.memory.keylessUntil = now + KEYLESS;
      this.key = undefined;
      this.once = true;
      this.nextPause = 0;
      return false;
    }
    // A proxy does not know whether the node has got the request. Only the node itself says "not applied".
    if (this.request.write && (error instanceof OutcomeUnknown || error.problem === undefined)) {
      this.inDoubt = true;
      this.over = this.once;
    }
    this.last = error;
    this.tried++;
    const seconds = Number.parseFloat(answer.headers.get("retry-after") ?? "");
    this.nextPause = seconds >= 0 ? Math.min(PAUSE_MAX, seconds * 1000) : PAUSE_DEFAULT;
    return false;
  }

  failure(): TroupeError {
    // Short calls would otherwise all spend their time on the same dead node.
    this.memory.preferred = this.node;
    const { last } = this;
    const details = { status: last.status, type: last.type, cause: last };
    if (this.inDoubt)
      return new OutcomeUnknown(`the write may or may not have been applied; last: ${last.message}`, details);
    return last instanceof Unavailable ? last : new Unavailable(last.message, details);
  }

  /**
   * Whether the answer leaves open what became of an earlier attempt. Results and failed conditions are remembered
   * under the idempotency key, and an invalid request was invalid before. Other refusals depend on the node or the
   * proxy: full memory, a feature level that it has not reached, a token.
   */
  private concernsOneAttempt(answer: Answer): boolean {
    if ([200, 201, 400, 412, 413, 414, 415, 422].includes(answer.status)) return false;
    if (answer.status !== 409) return true;
    return !this.request.repeatable && hasProblem(answer, "not-possible", "other-cluster");
  }
}

/** 32 hexadecimal digits. Pages on plain HTTP have no `crypto.randomUUID`. */
function randomKey(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}
