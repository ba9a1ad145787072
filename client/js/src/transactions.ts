// Transactions: what they compare and do, and their results.

import { InvalidRequest, ServerError } from "./errors.js";
import { Verbatim } from "./json.js";
import { embedQuery, type FormerVector, formerVector, isJsonPatch, type Patch, patchText } from "./keys.js";
import { checkNames, EXPIRY, type Expiry, expiryOf, type LeaseRef, wholeNumber } from "./options.js";
import { flag, post, type Request, targetOf } from "./protocol.js";
import { type Bounds, boundsOf, boundsToDelete, type RangeToDelete } from "./ranges.js";
import {
  base64Of,
  boundInJson,
  encode,
  type Int64,
  type Item,
  itemOf,
  type Key,
  keyInJson,
  valueInJson,
  type WireItem,
} from "./values.js";
import { type Vectors, vectorsInJson } from "./vectors.js";

export interface Compare {
  key: Key;
  /** A "value" is compared byte by byte. The revisions and the version of an absent key are 0. */
  target: "value" | "modRevision" | "createRevision" | "version" | "exists";
  op: "==" | "!=" | "<" | ">";
  value: unknown;
  /** Set by `held` of a lock: the condition is false in every other cluster, whose revisions are unrelated. */
  cluster?: string | undefined;
}

interface Previous {
  /** The result is what was there before. This needs read permission. */
  previous?: boolean | undefined;
}

interface Operations {
  /** Result: the `Item`, or undefined. */
  get: { key: Key };
  /** Result: a `RangeResult`. */
  range: Bounds & { prefix?: Key; limit?: number; reverse?: boolean; keysOnly?: boolean; count?: boolean };
  /** Result: whether the key was created. */
  put: Expiry &
    Previous &
    FormerVector & { key: Key; value: unknown; vector?: Vectors | null | undefined };
  /** Result: whether the key was created. If a JSON Patch fails, the whole transaction throws `Conflict`. */
  patch: { key: Key; value: Patch; vector?: Vectors | undefined };
  /** Result: the sum. */
  incr: Expiry & { key: Key; by?: Int64 };
  /** Result: whether the key exists. */
  touch: Expiry & { key: Key };
  /** Result: whether the key existed. */
  delete: Previous & { key: Key };
  /** Result: the number of deleted keys. */
  deleteRange: RangeToDelete & Previous;
  /** Its compares see the state before the outermost transaction. Result: `succeeded` and `results`. */
  txn: Txn;
}

/** An object with one member, such as `{ get: { key: "a" } }`. */
export type Operation = { [Kind in keyof Operations]: Pick<Operations, Kind> }[keyof Operations];

export interface Txn {
  compare?: readonly Compare[] | undefined;
  success?: readonly Operation[] | undefined;
  failure?: readonly Operation[] | undefined;
}

export interface RangeResult {
  items: Item[];
  /** The limit has left keys out. */
  more: boolean;
  count: number | undefined;
}

export interface BranchResult {
  /** All compares held. */
  succeeded: boolean;
  /** One for each operation that ran. */
  results: unknown[];
}

export interface TxnResult extends BranchResult {
  revision: number;
  /** The transaction was applied, but `results` is empty: they were too large to answer or to remember. */
  truncated: boolean;
  warnings: string[];
}

export interface WireBranch {
  succeeded: boolean;
  results: Record<string, unknown>[];
}

const TARGETS: Record<string, string> = { modRevision: "mod_revision", createRevision: "create_revision" };
const MEMBERS: Record<keyof Operations, string[]> = {
  get: ["key"],
  range: ["prefix", "start", "end", "limit", "reverse", "keysOnly", "count"],
  put: ["key", "value", "vector", "keepVector", "dropVector", "previous", ...EXPIRY],
  patch: ["key", "value", "vector"],
  incr: ["key", "by", ...EXPIRY],
  touch: ["key", ...EXPIRY],
  delete: ["key", "previous"],
  deleteRange: ["prefix", "start", "end", "all", "previous"],
  txn: ["compare", "success", "failure"],
};

/** The transaction, and all that are nested in it. */
function nested(txn: Txn): Txn[] {
  return [txn, ...operationsOf(txn).flatMap((one) => ("txn" in one ? nested(one.txn) : []))];
}

function operationsOf({ success = [], failure = [] }: Txn): Operation[] {
  return [...success, ...failure];
}

export function leasesOf(txn: Txn): (LeaseRef | undefined)[] {
  return nested(txn)
    .flatMap(operationsOf)
    .map((one) => (Object.values(one)[0] as Expiry).lease);
}

export function locksOf(txn: Txn): Compare[] {
  return nested(txn).flatMap(({ compare = [] }) => compare.filter((one) => one.cluster !== undefined));
}

export function txnRequest(txn: Txn, embed?: boolean): Request {
  const request = post(targetOf("/v1/txn", embedQuery(embed)), txnInJson(txn));
  // Without an idempotency key, a transaction that only reads takes no log entry.
  const write = nested(txn)
    .flatMap(operationsOf)
    .some((one) => !("get" in one || "range" in one || "txn" in one));
  return { ...request, write };
}

/** The same, with a condition that never holds for each that is about a cluster that is gone. */
export function inOtherCluster({ compare = [], success = [], failure = [] }: Txn): Txn {
  const branch = (operations: readonly Operation[]) =>
    operations.map((one) => ("txn" in one ? { txn: inOtherCluster(one.txn) } : one));
  return {
    compare: compare.map((one) =>
      one.cluster === undefined ? one : { key: one.key, target: "version", op: "<", value: 0 },
    ),
    success: compare.every((one) => one.cluster === undefined) ? branch(success) : [],
    failure: branch(failure),
  };
}

function txnInJson(txn: Txn): object {
  checkNames(txn, ...MEMBERS.txn);
  return {
    compare: txn.compare?.map(compareInJson),
    success: txn.success?.map(operationInJson),
    failure: txn.failure?.map(operationInJson),
  };
}

function compareInJson({ key, target, op, value }: Compare): object {
  // A value as the bytes that set() would have stored.
  return {
    key: keyInJson(key),
    target: TARGETS[target] ?? target,
    op,
    value: target === "value" ? base64Of(encode(value).content) : value,
  };
}

function boundsInJson(bounds: Record<string, Key>): object {
  return Object.fromEntries(Object.entries(bounds).map(([name, key]) => [name, boundInJson(key)]));
}

export function putInJson(put: Operations["put"]): object {
  const { key, value, vector, previous } = put;
  const vectors = vector ? vectorsInJson(vector) : { vector: formerVector(put) };
  return { key: keyInJson(key), ...valueInJson(value), ...expiryOf(put), ...vectors, previous: flag(previous) };
}

export function incrInJson(incr: Operations["incr"]): object {
  return { key: keyInJson(incr.key), by: wholeNumber("by", incr.by ?? 1), ...expiryOf(incr) };
}

export function touchInJson(touch: Operations["touch"]): object {
  const removes = touch.ttl === "never" && touch.lease === undefined;
  return { key: keyInJson(touch.key), ...(removes ? { ttl: "never" } : expiryOf(touch)) };
}

function patchInJson({ key, value, vector }: Operations["patch"]): object {
  const text = patchText(value);
  const members = { key: keyInJson(key), ...(vector && vectorsInJson(vector)) };
  return isJsonPatch(text)
    ? { json_patch: { ...members, value: new Verbatim(text) } }
    : { patch: { ...members, value: base64Of(text) } };
}

function operationInJson(one: Operation): object {
  const [first, ...others] = Object.entries(one);
  if (!first || others.length > 0 || !Object.hasOwn(MEMBERS, first[0]))
    throw new InvalidRequest(`an operation is an object with one of ${Object.keys(MEMBERS).join(", ")}`);
  checkNames(first[1], ...MEMBERS[first[0] as keyof Operations]);
  if ("get" in one) return { get: { key: keyInJson(one.get.key) } };
  if ("put" in one) return { put: putInJson(one.put) };
  if ("patch" in one) return patchInJson(one.patch);
  if ("incr" in one) return { incr: incrInJson(one.incr) };
  if ("touch" in one) return { touch: touchInJson(one.touch) };
  if ("delete" in one) return { delete: { key: keyInJson(one.delete.key), previous: flag(one.delete.previous) } };
  if ("txn" in one) return { txn: txnInJson(one.txn) };
  if ("range" in one) {
    const { prefix = "", limit, reverse, keysOnly, count } = one.range;
    return { range: { ...boundsInJson(boundsOf(prefix, one.range)), limit, reverse, keys_only: keysOnly, count } };
  }
  const { all, previous } = one.deleteRange;
  return { delete_range: { ...boundsInJson(boundsToDelete(one.deleteRange)), all, previous: flag(previous) } };
}

export function branchResult({ succeeded, results }: WireBranch, asked: Txn): BranchResult {
  const ran = (succeeded ? asked.success : asked.failure) ?? [];
  return { succeeded, results: ran.slice(0, results.length).map((operation, at) => resultOf(results[at], operation)) };
}

function resultOf(wrapped: Record<string, unknown> | undefined, asked: Operation): unknown {
  const shown = Object.values(wrapped ?? {})[0];
  if (shown === undefined) throw new ServerError("a node sent an invalid result");
  if ("txn" in asked) return branchResult(shown as WireBranch, asked.txn);
  if (wrapped?.json_patch) return false; // It never creates the key.
  if ("get" in asked) return shown === null ? undefined : itemOf(shown as WireItem);
  if ("range" in asked) {
    const { items, more, count } = shown as { items: WireItem[]; more: boolean; count?: number };
    return { items: items.map(itemOf), more, count } satisfies RangeResult;
  }
  const result = shown as {
    previous?: WireItem | WireItem[];
    created?: boolean;
    deleted?: unknown;
    value?: Int64;
    found?: boolean;
  };
  if (!(Object.values(asked)[0] as Previous).previous)
    return result.created ?? result.deleted ?? result.value ?? result.found;
  const items = [result.previous ?? []].flat().map(itemOf);
  return "deleteRange" in asked ? items : items[0];
}
