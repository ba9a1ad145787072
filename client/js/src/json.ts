// JSON that keeps every digit of whole numbers: those beyond 2^53 are bigints.

import { InvalidRequest } from "./errors.js";

/** That of stored values, and a little more for the request around them. */
const DEPTH_MAX = 160;

/** JSON text that `stringifyJson` copies. */
export class Verbatim {
  constructor(readonly text: string) {}
}

/** As `JSON.parse`, but a whole number that a `number` cannot hold becomes a `bigint`. */
export function parseJson(text: string): unknown {
  // A reviver makes parsing several times slower, so only texts that may have such a number get one.
  if (!/(?:^|[^\d."])\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, exactly as (name: string, value: unknown) => unknown);
}

function exactly(_: string, value: unknown, context: { source: string }): unknown {
  if (typeof value !== "number" || Number.isSafeInteger(value)) return value;
  return /^-?\d+$/.test(context.source) ? BigInt(context.source) : value;
}

/** Refuses half of a surrogate pair, which UTF-8 would replace by U+FFFD. */
export function wellFormed(text: string): string {
  if (!text.isWellFormed()) throw new InvalidRequest("a string has a lone surrogate, and is not valid Unicode");
  return text;
}

/** As `JSON.stringify`, but writes bigints, and refuses what that would lose silently: NaN, a Map, a cycle. */
export function stringifyJson(value: unknown): string {
  return write(value, 0);
}

function write(given: unknown, depth: number): string {
  if (depth > DEPTH_MAX) throw new InvalidRequest("the value is nested too deeply, or contains itself");
  if (given instanceof Verbatim) return given.text;
  const value = hasToJson(given) ? given.toJSON() : given;
  if (typeof value === "string") return JSON.stringify(wellFormed(value));
  if (typeof value === "number") return writeNumber(value);
  if (value === null || typeof value === "boolean" || typeof value === "bigint") return String(value);
  if (Array.isArray(value)) return `[${Array.from(value, (element) => write(element, depth + 1)).join(",")}]`;
  const kind = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (kind !== "Object") throw new InvalidRequest(`${kind} is not a JSON value`);
  const members = Object.entries(value as object).filter(([, member]) => member !== undefined);
  return `{${members.map(([name, member]) => `${write(name, depth)}:${write(member, depth + 1)}`).join(",")}}`;
}

function writeNumber(value: number): string {
  if (!Number.isFinite(value)) throw new InvalidRequest(`${value} is not a JSON value`);
  // As digits it would be read back as a bigint, and seem exact.
  return Math.abs(value) > Number.MAX_SAFE_INTEGER ? value.toExponential() : String(value);
}

function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return typeof value === "object" && typeof (value as { toJSON?: unknown } | null)?.toJSON === "function";
}

/** An object with the same names, and changed members. */
export function mapValues<From, To>(record: Record<string, From>, change: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));
}

/** Renames `mod_revision` to `modRevision` at any depth. Only for documents whose names are not users' data. */
export function camelCased(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(camelCased);
  if (typeof value !== "object" || value === null) return value;
  const renamed = (name: string) => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [renamed(name), camelCased(member)]));
}

/** Renames `asYouType` to `as_you_type`, at the top only. */
export function snakeCased(value: object): Record<string, unknown> {
  const renamed = (name: string) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [renamed(name), member]));
}
