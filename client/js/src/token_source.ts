// Keeps the token that a function of the program supplies, and asks for the next one in time.

import { InvalidRequest, Unauthenticated, Unavailable } from "./errors.js";
import { now, waitFor } from "./time.js";

/** Returns a fresh token. Its error is thrown by the calls that needed the token. */
export type TokenFunction = () => string | PromiseLike<string>;

/**
 * A token is replaced so long before its end. A node keeps a search cursor for this time, but only while the token that
 * read the last page is valid.
 */
const MARGIN = 60_000;
/** A token with a shorter life is kept for this time, so that not every request calls the function. */
const KEPT = 10_000;

/** Reading a token file leaves a line end, and perhaps a byte order mark. */
export function checkedToken(token: string | undefined): string | undefined {
  if (typeof (token ?? "") !== "string")
    throw new InvalidRequest("a token must be a string, or a function that supplies one; await a promise first");
  const bare = token?.trim();
  if (bare && !/^[\x20-\x7e]+$/.test(bare)) throw new InvalidRequest("a token must be one line of ASCII");
  return bare === "" ? undefined : bare;
}

/** The time until the `exp` of a JWT, and infinity for any other token. */
function lifeOf(token: string): number {
  const payload = /^[^.]+\.([^.]+)\.[^.]*$/.exec(token)?.[1] ?? "";
  try {
    const { exp } = JSON.parse(atob(payload.replaceAll("-", "+").replaceAll("_", "/"))) as { exp?: unknown };
    return typeof exp === "number" ? exp * 1000 - Date.now() : Infinity;
  } catch {
    return Infinity;
  }
}

/** One result of the function. */
export class Supplied {
  readonly token: string;
  /** By the wall clock, because the monotonic one stands still while the machine sleeps. */
  private until: number;

  constructor(result: unknown) {
    const token = typeof result === "string" ? checkedToken(result) : undefined;
    if (!token) {
      const returned = typeof result === "string" ? "an empty string" : result === null ? "null" : typeof result;
      throw new Unauthenticated(`the token function must return a token as a string, but returned ${returned}`);
    }
    const life = lifeOf(token);
    this.token = token;
    // A token that seems to be over already may only show that the clock of this machine is ahead.
    this.until = Date.now() + (life > 0 ? Math.max(life - MARGIN, Math.min(life / 2, KEPT)) : KEPT);
  }

  get isFresh(): boolean {
    return Date.now() < this.until;
  }

  /** Makes the next request call the function, unless another one has replaced this token already. */
  discard(): void {
    this.until = -Infinity;
  }
}

/** Concurrent requests share one call of the function, and its outcome. */
export class TokenSource {
  last: Supplied | undefined;
  private call: { began: number; over: boolean; result: Promise<Supplied> } | undefined;

  /** @param patience An older call is not shared further, so one that hangs does not stop the client for good. */
  constructor(
    private readonly supply: TokenFunction,
    private readonly patience: number,
  ) {}

  /** Throws the error of the function, the reason of the signal, or `Unavailable` after the time `within`. */
  async get(within: number, signal?: AbortSignal): Promise<Supplied> {
    if (this.last?.isFresh) return this.last;
    if (!this.call || this.call.over || now() - this.call.began >= this.patience) {
      const begun = { began: now(), over: false, result: this.ask().finally(() => (begun.over = true)) };
      this.call = begun;
    }
    const { call } = this;
    await waitFor(call.result, within, signal);
    signal?.throwIfAborted();
    if (call.over) return call.result;
    throw new Unavailable("the token function did not return in time");
  }

  private async ask(): Promise<Supplied> {
    const { supply } = this;
    return (this.last = new Supplied(await supply()));
  }
}
