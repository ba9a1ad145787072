// The requests about one key.

import { InvalidRequest } from "./errors.js";
import { stringifyJson } from "./json.js";
import { type CallOptions, type Expiry, expiryOf, wholeNumber } from "./options.js";
import { type Answer, hasProblem, jsonIn, type Query, type Request, targetOf } from "./protocol.js";
import { readingQuery, type ReadOptions } from "./ranges.js";
import { checkedKey, encode, type Item, itemOf, type Key, type WireItem } from "./values.js";

export interface Conditions extends CallOptions {
  /** The value must still be the one that this revision wrote. Otherwise `Conflict` is thrown. */
  ifRevision?: number | undefined;
  /** The key must not exist. Otherwise `Conflict` is thrown. */
  ifAbsent?: boolean | undefined;
}

/** Changing a value for which a client has stored a vector needs one of these. Otherwise `Conflict` is thrown. */
export interface FormerVector {
  /** That vector stays. */
  keepVector?: boolean | undefined;
  /** That vector goes. */
  dropVector?: boolean | undefined;
}

export function formerVector({ keepVector, dropVector }: FormerVector): "keep" | "drop" | undefined {
  if (keepVector && dropVector) throw new InvalidRequest("give keepVector or dropVector, not both");
  return keepVector ? "keep" : dropVector ? "drop" : undefined;
}

export interface SetOptions extends Conditions, Expiry, FormerVector {
  /** Semantic search finds the value as soon as the call returns, and not a little later. */
  embed?: boolean | undefined;
}

export const CONDITIONS = ["ifRevision", "ifAbsent"];

/** In the query, because `fetch` resolves the keys "." and ".." in a path, and proxies decode its slashes. */
function keyTarget(key: Key, query: Query): string {
  return targetOf("/v1/kv", { key: checkedKey(key), ...query });
}

function conditionHeaders({ ifRevision, ifAbsent }: Conditions): Record<string, string> {
  if (ifRevision === undefined) return ifAbsent ? { "if-none-match": "*" } : {};
  if (ifAbsent) throw new InvalidRequest("a key that is absent has no revision: give ifRevision or ifAbsent");
  return { "if-match": `"${wholeNumber("ifRevision", ifRevision)}"` };
}

export function embedQuery(embed: boolean | undefined): Query {
  return { embed: embed ? "sync" : undefined };
}

export function put(key: Key, value: unknown, options: SetOptions, query: Query = {}): Request {
  const { content, mediaType } = encode(value);
  const vector = formerVector(options);
  const target = keyTarget(key, { ...embedQuery(options.embed), ...expiryOf(options), vector, ...query });
  return {
    method: "PUT",
    target,
    body: content,
    headers: { "content-type": mediaType, ...conditionHeaders(options) },
    write: true,
  };
}

/** An operation of a JSON Patch (RFC 6902). `incr` adds to a number, and creates a missing member. */
export type PatchOperation =
  | { op: "add" | "replace" | "test"; path: string; value: unknown }
  | { op: "remove"; path: string }
  | { op: "move" | "copy"; from: string; path: string }
  | { op: "incr"; path: string; value: number | bigint };

/** An array is a JSON Patch, and any other object a JSON Merge Patch. */
export type Patch = readonly PatchOperation[] | object;

/** Refuses all but an object or an array: the text of `JSON.stringify`, say, would replace the whole value. */
export function patchText(changes: Patch): string {
  const text = stringifyJson(changes);
  if (!/^[{[]/.test(text))
    throw new InvalidRequest("a patch is an object, or an array of operations; set() replaces a whole value");
  return text;
}

export function isJsonPatch(text: string): boolean {
  return text.startsWith("[");
}

export function patch(key: Key, changes: Patch, options: Conditions): Request {
  const body = patchText(changes);
  const type = isJsonPatch(body) ? "application/json-patch+json" : "application/merge-patch+json";
  const headers = { "content-type": type, ...conditionHeaders(options) };
  return { method: "PATCH", target: keyTarget(key, {}), body, headers, write: true };
}

export function remove(key: Key, options: Conditions, query: Query = {}): Request {
  return { method: "DELETE", target: keyTarget(key, query), headers: conditionHeaders(options), write: true };
}

export function get(key: Key, options: ReadOptions, accept = "application/json"): Request {
  return { method: "GET", target: keyTarget(key, readingQuery(options)), headers: { accept } };
}

/** Other answers with status 404 come from a wrong address. */
export function isAbsent(answer: Answer): boolean {
  return hasProblem(answer, "key-not-found");
}

export function itemIn<T>(answer: Answer): Item<T> | undefined {
  return isAbsent(answer) ? undefined : itemOf<T>(jsonIn<WireItem>(answer, "key", "mod_revision"));
}
