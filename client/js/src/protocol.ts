// Requests and answers as plain values.

import * as errors from "./errors.js";
import { parseJson, stringifyJson } from "./json.js";
import { bytesOf, decoder, type Int64, type Key } from "./values.js";

export interface Request {
  method: string;
  target: string;
  body?: string | Uint8Array | undefined;
  headers?: Record<string, string>;
  /** It changes something. */
  write?: boolean;
  /** A write that may be applied twice without harm. */
  repeatable?: boolean;
  /** A write that takes no idempotency key, so that it is not sent again after a lost answer. */
  keyless?: boolean;
  /** Milliseconds that the node is asked to wait. */
  waits?: number;
  /** A long poll: silence for `waits` is no sign of a fault. */
  quiet?: boolean;
  /** The only cluster that may serve it. */
  cluster?: string | undefined;
}

export interface Answer {
  status: number;
  headers: Headers;
  body: Uint8Array;
  cluster: string | undefined;
}

export type Query = Record<string, Key | Int64 | boolean | undefined>;

const BY_STATUS: Record<number, typeof errors.TroupeError> = {
  400: errors.InvalidRequest,
  401: errors.Unauthenticated,
  403: errors.Forbidden,
  404: errors.NotFound,
  405: errors.InvalidRequest,
  409: errors.Conflict,
  410: errors.Compacted,
  411: errors.InvalidRequest,
  412: errors.Conflict,
  413: errors.TooLarge,
  414: errors.TooLarge,
  415: errors.InvalidRequest,
  421: errors.InvalidRequest,
  422: errors.InvalidRequest,
  429: errors.Unavailable,
  431: errors.TooLarge,
  502: errors.Unavailable,
  503: errors.Unavailable,
  504: errors.Unavailable,
  507: errors.MemoryFull,
};
const BY_PROBLEM = new Map<string | undefined, typeof errors.TroupeError>([
  ["bad-search", errors.BadSearch],
  ["change-incomplete", errors.OutcomeUnknown],
  ["cursor-gone", errors.CursorGone],
  ["import-incomplete", errors.OutcomeUnknown],
  ["index-behind", errors.IndexBehind],
  ["other-cluster", errors.OtherCluster],
  ["outcome-unknown", errors.OutcomeUnknown],
]);

interface Problem {
  type?: string;
  title?: string;
  detail?: string;
  revision?: number;
  changed?: number;
  written?: number;
  part?: string;
  position?: [number, number];
  indexed_revision?: number;
  vector_revision?: number;
}

function percentEncoded(content: Key): string {
  return Array.from(bytesOf(content), (byte) => {
    const character = String.fromCharCode(byte);
    return /[\w.~-]/.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  }).join("");
}

/** Leaves out parameters that are undefined. */
export function targetOf(path: string, query: Query): string {
  const parameters = Object.entries(query).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${percentEncoded(typeof value === "object" ? value : String(value))}`,
  );
  return parameters.length > 0 ? `${path}${path.includes("?") ? "&" : "?"}${parameters.join("&")}` : path;
}

/** A name as a segment of a path. `fetch` would resolve dots, even encoded ones, and reach another route. */
export function segment(name: string): string {
  if (typeof name !== "string" || /^\.{0,2}$/.test(name))
    throw new errors.InvalidRequest(`${JSON.stringify(name)} is not a name`);
  return percentEncoded(name);
}

/** For parameters and members whose default is false. */
export function flag(on: boolean | undefined): true | undefined {
  return on ? true : undefined;
}

export function withJson(method: string, target: string, body: unknown): Request {
  return { method, target, body: stringifyJson(body), headers: { "content-type": "application/json" } };
}

export function post(target: string, body: unknown): Request {
  return { ...withJson("POST", target, body), write: true };
}

/** The body of a successful answer, which must have the `required` members. Throws the error of any other answer. */
export function jsonIn<T extends object>(answer: Answer, ...required: (keyof T & string)[]): T {
  const { status } = answer;
  if (status !== 200 && status !== 201) throw errorOf(answer);
  const parsed = objectIn(answer);
  if (!parsed) throw new errors.ServerError("the response is not a JSON object; is this a troupe node?", { status });
  const missing = required.find((name) => !(name in parsed));
  if (missing) throw new errors.ServerError(`a node sent a response without "${missing}"`, { status });
  return parsed as T;
}

function objectIn(answer: Answer): object | undefined {
  try {
    const parsed = parseJson(decoder.decode(answer.body));
    return typeof parsed === "object" && parsed !== null ? parsed : undefined;
  } catch {
    return undefined; // the page of a proxy
  }
}

export function errorOf(answer: Answer): errors.TroupeError {
  const { status } = answer;
  // Browsers show a redirection as status 0.
  if (status === 0 || (status >= 300 && status < 400)) {
    const there = answer.headers.get("location") ?? "another address";
    return new errors.InvalidRequest(`the address redirects to ${there}; give the client that one`, { status });
  }
  const problem: Problem = objectIn(answer) ?? {};
  const details = { status, type: typeof problem.type === "string" ? problem.type : undefined };
  const kind = BY_PROBLEM.get(new errors.TroupeError("", details).problem) ?? BY_STATUS[status] ?? errors.ServerError;
  const error = new kind(problem.detail ?? problem.title ?? `HTTP status ${status}`, details);
  error.done = problem.changed ?? problem.written ?? 0;
  if (error instanceof errors.Compacted) error.revision = problem.revision;
  if (error instanceof errors.BadSearch) [error.part, error.position] = [problem.part, problem.position];
  if (error instanceof errors.IndexBehind)
    [error.indexedRevision, error.vectorRevision] = [problem.indexed_revision, problem.vector_revision];
  return error;
}

export function hasProblem(answer: Answer, ...names: string[]): boolean {
  return answer.status >= 400 && names.includes(errorOf(answer).problem ?? "");
}

/** Whether this answers a request for `cluster`, and comes from another one. */
export function isFromOtherCluster(answer: Answer, cluster: string | undefined): boolean {
  if (cluster !== undefined && answer.cluster !== undefined && answer.cluster !== cluster) return true;
  return hasProblem(answer, "other-cluster");
}
