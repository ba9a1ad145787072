// Sends requests with `fetch`, as `Attempts` decides.

import { type Attempt, Attempts, Memory, NoAnswer } from "./attempts.js";
import { OutcomeUnknown, Unavailable } from "./errors.js";
import type { CallOptions } from "./options.js";
import { type Answer, jsonIn, type Request } from "./protocol.js";
import { failureOf, resendsByItself, sentOnce } from "./runtime.js";
import type { Settings } from "./settings.js";
import { after, either, now, sleep, waitFor } from "./time.js";
import { type Supplied, TokenSource } from "./token_source.js";

export interface Limits extends CallOptions {
  /** Ends the call earlier than the client's timeout. */
  within?: number | undefined;
  /** As `within`, but each node gets its share of this time only. */
  timeout?: number;
  memory?: Memory;
  /** The pauses between its attempts do not keep Node running. */
  idle?: boolean;
}

/** A node that has answered within this time is likely to be there. */
const RECENTLY = 1000;
/** For which a write waits for the starts of watches, at most. */
const HOLD_MAX = 5000;
/** It needs no token, and its 401 is about a password. */
const LOGIN = "/v1/login";

export class Transport {
  readonly memory = new Memory();
  /** By address, until an attempt fails. */
  private readonly answeredAt = new Map<string, number>();
  /** The unanswered first requests of watches that no write has overtaken. */
  private readonly starts = new Set<Promise<Answer>>();

  constructor(readonly settings: Settings) {}

  /**
   * Returns the answer, even an error. With a token function, a request that gets 401 is sent once more, with a new
   * token. Throws `Unavailable`, `OutcomeUnknown`, the reason of the signal, or the error of the token function.
   */
  async call(
    request: Request,
    { signal, within, timeout = Infinity, memory = this.memory, idle }: Limits = {},
  ): Promise<Answer> {
    const settings = timeout < this.settings.timeout ? { ...this.settings, timeout } : this.settings;
    // Repeatable writes change no key, and renewals of leases are urgent.
    if (this.starts.size > 0 && request.write && !request.repeatable)
      await this.holdWrite(Math.min(within ?? Infinity, settings.timeout), signal);
    const attempts = new Attempts(request, settings, memory, now(), within);
    let token: string | undefined;
    let supplied: Supplied | undefined;
    let mayRenew = true;
    for (;;) {
      if (signal?.aborted && attempts.inDoubt)
        throw new OutcomeUnknown("the write was aborted, and may or may not have been applied", {
          cause: signal.reason,
        });
      signal?.throwIfAborted();
      const given = this.settings.token;
      if (!(given instanceof TokenSource)) {
        [token, supplied] = [given, undefined];
      } else if (!attempts.inDoubt && request.target !== LOGIN) {
        // Not while in doubt, because an error of the function would hide that the write may have been applied.
        supplied = await given.get(attempts.left(now()), signal);
        token = supplied.token;
      }
      const attempt = attempts.next(now());
      if (!attempt) throw attempts.failure();
      const address = settings.addresses[attempt.node] ?? "";
      const answer = await this.send(address, request, attempt, token, signal);
      if (answer instanceof NoAnswer) {
        attempts.unanswered(address, answer, now());
      } else {
        this.memory.heard(answer);
        if (attempts.answered(answer, now())) {
          if (answer.status !== 401 || !supplied || !mayRenew) return answer;
          supplied.discard();
          mayRenew = false;
          continue;
        }
      }
      const pause = attempts.pause(now());
      if (pause > 0) await sleep(pause, signal, idle);
    }
  }

  /** Sends the first request of a watch, which later writes wait for. Throws `Unavailable` if one has not waited. */
  async start(request: Request, limits: Limits): Promise<Answer> {
    const start = this.call(request, { ...limits, idle: true });
    this.starts.add(start);
    try {
      const answer = await start;
      if (this.starts.has(start)) return answer;
      throw new Unavailable("the watch began too late, and may have missed a write of this client");
    } finally {
      this.starts.delete(start);
    }
  }

  /** Waits for the starts of watches, for at most half of the time that the write is allowed. */
  private async holdWrite(allowed: number, signal?: AbortSignal): Promise<void> {
    const starts = [...this.starts];
    await waitFor(Promise.allSettled(starts), Math.min(allowed / 2, HOLD_MAX), signal);
    signal?.throwIfAborted();
    starts.forEach((start) => this.starts.delete(start));
  }

  /** The body of a successful answer, whose warnings go to `onWarning` if the request writes. */
  async json<T extends object>(
    request: Request,
    { signal }: CallOptions,
    ...required: (keyof T & string)[]
  ): Promise<T> {
    const parsed = jsonIn<T>(await this.call(request, { signal }), ...required);
    if (request.write) (parsed as { warnings?: string[] }).warnings?.forEach((text) => this.settings.onWarning(text));
    return parsed;
  }

  private async send(
    address: string,
    request: Request,
    attempt: Attempt,
    token: string | undefined,
    signal?: AbortSignal,
  ): Promise<Answer | NoAnswer> {
    const deadline = now() + attempt.timeout;
    const exchange = new AbortController();
    const giveUp = (why: string) => exchange.abort(new NoAnswer("lost", why));
    const ended = either(exchange.signal, signal);
    let timer = after(attempt.timeout, () => giveUp("the request timed out"));
    const silence = attempt.probe && new AbortController();
    if (silence && attempt.probe)
      void this.seemsDead(address, attempt.probe, token, silence.signal).then((dead) => {
        if (dead) giveUp("the node does not answer");
      });
    // The runtime's second try does no harm with an idempotency key, but leaves a refusal in doubt. Preventing it
    // costs Bun a connection, so that is not done while a node keeps answering.
    const guarded = resendsByItself && request.write === true;
    const once = guarded && (!attempt.idempotencyKey || now() - (this.answeredAt.get(address) ?? -Infinity) > RECENTLY);
    try {
      const init = {
        method: request.method,
        headers: this.headersOf(request, attempt, token),
        body: (request.body ?? null) as BodyInit | null,
      };
      const response = await this.fetch(address + request.target, once ? sentOnce(init) : init, ended);
      this.answeredAt.set(address, now());
      silence?.abort();
      clearTimeout(timer);
      timer = after(deadline + attempt.overtime - now(), () => giveUp("the response was not complete in time"));
      const { status, headers } = response;
      const body = new Uint8Array(await response.arrayBuffer());
      return { status, headers, body, cluster: headers.get("troupe-cluster-id") ?? undefined };
    } catch (error) {
      const reason: unknown = ended.reason;
      this.answeredAt.delete(address);
      if (reason instanceof NoAnswer) return reason;
      if (signal?.aborted) return new NoAnswer("lost", "aborted");
      const { kind, message } = failureOf(error);
      return new NoAnswer(guarded && !once ? "lost" : kind, message, error);
    } finally {
      clearTimeout(timer);
      silence?.abort();
    }
  }

  private headersOf(request: Partial<Request>, attempt: Partial<Attempt>, token?: string): Record<string, string> {
    const headers = { ...this.settings.headers, ...request.headers };
    if (token) headers.authorization = `Bearer ${token}`;
    if (request.cluster) headers["troupe-cluster-id"] = request.cluster;
    if (attempt.idempotencyKey) headers["idempotency-key"] ??= attempt.idempotencyKey;
    return headers;
  }

  /** Asks a silent node ever less often whether it is alive, until it is not or `over` aborts. */
  private async seemsDead(
    address: string,
    probe: { after: number; timeout: number },
    token: string | undefined,
    over: AbortSignal,
  ): Promise<boolean> {
    for (let pause = probe.after; ; pause *= 2) {
      await sleep(pause, over);
      if (over.aborted) return false;
      const asking = new AbortController();
      const timer = after(probe.timeout, () => asking.abort());
      try {
        const init = { headers: this.headersOf({}, {}, token) };
        const response = await this.fetch(`${address}/healthz`, init, either(asking.signal, over));
        await response.arrayBuffer();
      } catch {
        return !over.aborted;
      } finally {
        clearTimeout(timer);
      }
    }
  }

  private fetch(url: string, init: RequestInit, signal: AbortSignal): Promise<Response> {
    // Browsers refuse a `fetch` with another `this`.
    const { fetch } = this.settings;
    // With their cache they send equal reads one after another, and without it they repeat each preflight.
    const cacheable = ["GET", "HEAD"].includes(init.method?.toUpperCase() ?? "GET");
    return fetch(url, { ...init, signal, ...(cacheable && { cache: "no-store" }), redirect: "manual" });
  }
}
