// Checks of arguments, for programs that no compiler has checked.

import { InvalidRequest } from "./errors.js";
import { refuseGuessedOptions } from "./guesses.js";
import type { Int64 } from "./values.js";

/** Milliseconds, or a text such as "500ms", "30s", "5m", "2h" or "7d". */
export type Duration = number | string;

export interface CallOptions {
  /** Ends the call with its reason, or with `OutcomeUnknown` if a write may have reached a node. */
  signal?: AbortSignal | undefined;
}

/** The number of a lease, or a `Lease`. */
export type LeaseRef = Int64 | { readonly id: Int64; readonly clusterId: string | undefined };

export interface Expiry {
  /** The key is deleted after this time. "keep" leaves its expiry as it is. */
  ttl?: Duration | undefined;
  /** The key is deleted with this lease. */
  lease?: LeaseRef | undefined;
}

export const EXPIRY = ["ttl", "lease"];
const UNITS: Record<string, number> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Refuses other names than these and `signal`: a misspelt condition or bound must not be ignored. */
export function checkNames(options: unknown, ...names: string[]): void {
  if (typeof options === "function") throw new InvalidRequest("this method takes no callback: await its result");
  if (typeof options === "string") refuseGuessedOptions([options], names);
  if (typeof options !== "object" || options === null)
    throw new InvalidRequest(`options are an object with ${names.join(", ") || "signal"}, not ${String(options)}`);
  const unknown = Object.keys(options).find((name) => name !== "signal" && !names.includes(name));
  if (unknown === undefined) return;
  refuseGuessedOptions(Object.keys(options), names);
  throw new InvalidRequest(`there is no option "${unknown}" here, only ${names.join(", ") || "signal"}`);
}

export function milliseconds(name: string, given: Duration): number {
  const parts = typeof given === "string" ? /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/.exec(given) : null;
  const time = parts ? Number(parts[1]) * (UNITS[parts[2] ?? ""] ?? NaN) : given;
  if (typeof time !== "number" || !(time >= 0))
    throw new InvalidRequest(`${name} must be milliseconds or a string like "30s", not ${String(given)}`);
  return time;
}

/** A time as requests have it. */
export function durationText(name: string, given: Duration): string {
  return `${Math.ceil(milliseconds(name, given))}ms`;
}

export function wholeNumber<T extends Int64>(name: string, given: T): T {
  if (typeof given === "bigint" || Number.isSafeInteger(given)) return given;
  const advice = Number.isInteger(given) ? "; beyond 2^53 give a bigint, as a number has lost digits" : "";
  throw new InvalidRequest(`${name} must be an integer, not ${String(given)}${advice}`);
}

export function leaseId(lease: LeaseRef): Int64 {
  return wholeNumber("lease", (lease as { id?: Int64 } | null)?.id ?? (lease as Int64));
}

/** The parameters, or members of a body, that say when a key expires. */
export function expiryOf({ ttl, lease }: Expiry): { ttl?: string; lease?: Int64 } {
  if (ttl !== undefined && lease !== undefined) throw new InvalidRequest("a key has a ttl or a lease, not both");
  if (lease !== undefined) return { lease: leaseId(lease) };
  return ttl === undefined ? {} : { ttl: ttl === "keep" ? ttl : durationText("ttl", ttl) };
}

/** Refuses a string, whose characters would count as the elements. */
export function listOf<T>(name: string, given: Iterable<T>): T[] {
  if (typeof given === "string") throw new InvalidRequest(`${name} must be an array like [${JSON.stringify(given)}]`);
  if (!given?.[Symbol.iterator]) throw new InvalidRequest(`${name} must be an array`);
  return [...given];
}
