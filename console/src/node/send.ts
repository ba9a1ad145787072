// Requests to the node that served the page, and what their failures mean to a person.

import { Client, OutcomeUnknown, TroupeError, Unavailable } from "troupe";
import { toArray } from "../lib/bytes";
import { counted } from "../lib/format";
import { parseKeepingValues } from "../lib/json";
import type { Action } from "./actions";
import { refused, session } from "./session";

/** Without a final slash. A proxy may put the node under a path. */
export const NODE_URL = new URL("..", location.href).href.replace(/\/$/, "");

const TIMEOUT_MS = 12_000;
/** An election is over by then. Somebody who looks at the page would rather be told than wait on. */
const PATIENCE_MS = 2000;

type FailureKind =
  "down" | "silent" | "no-quorum" | "busy" | "signed-out" | "forbidden" | "unknown" | "incomplete" | "refused";

export class Failure extends Error {
  readonly kind: FailureKind;
  /** As the node names it: "key-not-found". */
  readonly problem: string | undefined;

  constructor(kind: FailureKind, message: string, problem?: string) {
    super(message);
    this.kind = kind;
    this.problem = problem;
  }

  /** The same request may work in a moment. */
  get passing(): boolean {
    return ["down", "silent", "no-quorum", "busy"].includes(this.kind);
  }
}

const nodeIsDown = () => new Failure("down", "It is stopped, or the network to it is interrupted.");

export function sentence(detail: string): string {
  return detail.replace(/^[a-z]+(?= )/, (word) => word.charAt(0).toUpperCase() + word.slice(1)).replace(/\.?$/, ".");
}

export function failureOf(error: unknown): Failure {
  if (error instanceof Failure) return error;
  if (!(error instanceof TroupeError)) return new Failure("refused", String(error));
  const { problem, status } = error;
  const as = (kind: FailureKind, message = sentence(error.message)) => new Failure(kind, message, problem);
  if (error.done > 0)
    return as("incomplete", `It changed at least ${counted(error.done, "value")}. ${sentence(error.message)}`);
  if (error instanceof OutcomeUnknown)
    return as("unknown", "There was no response. Check the current state before you retry.");
  if (problem === "precondition-failed")
    return as("refused", "Someone else changed this in the meantime, so nothing was done. Open it again to see how.");
  if (status === 401) return as("signed-out");
  if (status === 403) return as("forbidden");
  if (!(error instanceof Unavailable) || status === 507) return as("refused");
  if (problem === "no-leader") return as("no-quorum");
  if (status === undefined) return as("silent", "It is overloaded or stalled, or the network is slow.");
  return problem === undefined ? nodeIsDown() : as("busy");
}

export interface Sending {
  /** Takes the warnings of a write in place of the browser's log. */
  onWarning?: (text: string) => void;
  signal?: AbortSignal;
  timeout?: number;
  /** In place of the session's. A refusal of it does not end the session. */
  token?: string | null;
  /** The id that the node's cluster must have. */
  cluster?: string;
  onCluster?: (id: string | undefined) => void;
}

/** A `fetch` that ends the client's retries early, as long as it is certain that nothing was applied. */
function impatientFetch(write: boolean, stop: AbortController) {
  const since = performance.now();
  let certain = true;
  let unreachable = 0;
  return async (url: string, init: RequestInit): Promise<Response> => {
    const response = await fetch(url, init).catch((error: unknown) => {
      certain = !write;
      if (certain && error instanceof TypeError && ++unreachable === 3) stop.abort(nodeIsDown());
      throw error;
    });
    const saidByNode = response.headers.get("Content-Type") === "application/problem+json";
    certain &&= !write || (response.status === 503 && saidByNode);
    if (certain && saidByNode && response.status === 503 && performance.now() - since > PATIENCE_MS) {
      const { type, detail } = (await response.clone().json()) as { type: string; detail: string };
      stop.abort(failureOf(new Unavailable(detail, { status: 503, type })));
    }
    return response;
  };
}

/** Throws a Failure, or the reason of the signal. */
export async function withClient<T>(
  write: boolean,
  sending: Sending,
  call: (client: Client, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { signal, timeout = TIMEOUT_MS } = sending;
  const own = session.state.token;
  // Once sent, a browser cannot tell whether a write has reached the node.
  if (write && session.state.reach === "down") throw new Failure("down", "Nothing was sent.");
  const stop = new AbortController();
  const cancel = () => stop.abort(signal?.reason);
  signal?.throwIfAborted();
  signal?.addEventListener("abort", cancel);
  try {
    const token = sending.token === undefined ? own?.secret : (sending.token ?? undefined);
    const options = { timeout, token, onWarning: sending.onWarning, fetch: impatientFetch(write, stop) };
    return await call(new Client(NODE_URL, options), stop.signal);
  } catch (error) {
    if (stop.signal.aborted) throw stop.signal.reason;
    const failure = failureOf(error);
    if (failure.kind === "signed-out" && sending.token === undefined && own === session.state.token) refused();
    throw failure;
  } finally {
    signal?.removeEventListener("abort", cancel);
  }
}

export function send(action: Action, sending: Sending = {}): Promise<{ headers: Headers; body: Uint8Array }> {
  const { method, target, body, write = method !== "GET" } = action;
  const { cluster, timeout = TIMEOUT_MS + (action.waitsMs ?? 0) } = sending;
  return withClient(write, { ...sending, timeout }, async (client, signal) => {
    const answer = await client.request(method, target, {
      headers: { ...action.headers, ...(cluster && { "Troupe-Cluster-Id": cluster }) },
      body: body === undefined ? undefined : toArray(body),
      write,
      signal,
    });
    sending.onCluster?.(answer.cluster);
    return answer;
  });
}

export async function ask<T>(action: Action, sending?: Sending): Promise<T> {
  return parseKeepingValues(new TextDecoder().decode((await send(action, sending)).body)) as T;
}
