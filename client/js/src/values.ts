// Keys and values: a string is text, a Uint8Array is bytes, and all else is JSON.

import { InvalidRequest, ServerError } from "./errors.js";
import { stringifyJson, Verbatim, wellFormed } from "./json.js";

/** A string stands for its bytes in UTF-8. Answers have a string where the bytes are UTF-8. */
export type Key = string | Uint8Array;
/** A `bigint` only where a `number` would lose digits. */
export type Int64 = number | bigint;
export type MediaType = "text/plain" | "application/json" | "application/octet-stream";

/** A value that is stored exactly so, such as JSON with its whitespace. */
export class Raw {
  constructor(
    readonly content: string | Uint8Array,
    readonly mediaType: MediaType,
  ) {}
}

export interface Item<T = unknown> {
  key: Key;
  value: T;
  mediaType: MediaType;
  /** The write of this value: what `ifRevision` compares with. */
  modRevision: number;
  createRevision: number;
  /** 1 for the first value since `createRevision`. */
  version: number;
  /** Milliseconds until the key expires, if it has a TTL. */
  ttl: number | undefined;
  lease: Int64 | undefined;
  /** Only with the option `vectors`; null if the value has none. Of a long text, that of its first passage. */
  vector?: number[] | null;
  /** Those of the other passages. */
  furtherVectors?: number[][];
  /** The key has been written since, and the history keeps no vectors. */
  vectorSuperseded?: boolean;
  /** Who made the vector, if there is one. */
  vectorSource?: "client" | "model";
}

/** A key or bytes in a JSON body. */
export type WireBytes = string | { base64: string };

export interface WireValue {
  value?: unknown;
  media_type: MediaType;
}

export interface WireItem extends WireValue {
  key: WireBytes;
  mod_revision: number;
  create_revision: number;
  version: number;
  ttl_ms?: number;
  lease?: Int64;
  vector?: number[] | null;
  further_vectors?: number[][];
  vector_superseded?: boolean;
  vector_source?: "client" | "model";
}

const encoder = new TextEncoder();
/**
 * Keeps a byte order mark, which is part of a stored text.
 * @internal Its type exists only with the DOM library.
 */
export const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export function bytesOf(content: string | Uint8Array): Uint8Array {
  return typeof content === "string" ? encoder.encode(wellFormed(content)) : content;
}

/** A key as a string, for the compiler: `keyText(hit.key)`. Throws `InvalidRequest` unless it is UTF-8. */
export function keyText(key: Key): string {
  const checked = checkedBound(key);
  if (typeof checked === "string") return checked;
  try {
    return new TextDecoder("utf-8", { ignoreBOM: true, fatal: true }).decode(checked);
  } catch {
    throw new InvalidRequest(`the key with the bytes ${checked.join()} is not text in UTF-8`);
  }
}

export function base64Of(content: string | Uint8Array): { base64: string } {
  const bytes = bytesOf(content);
  let binary = "";
  for (let at = 0; at < bytes.length; at += 8192) binary += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return { base64: btoa(binary) };
}

export function encode(value: unknown): Raw {
  if (value instanceof Raw) return value;
  if (typeof value === "string") return new Raw(wellFormed(value), "text/plain");
  // A copy, because a retry must send the same bytes.
  const bytes = (view: Uint8Array) => new Raw(view.slice(), "application/octet-stream");
  if (ArrayBuffer.isView(value)) return bytes(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  if (value instanceof ArrayBuffer) return bytes(new Uint8Array(value));
  return new Raw(stringifyJson(value), "application/json");
}

/** The members of a put in a body, where a string means text and `{"base64":...}` bytes. */
export function valueInJson(value: unknown): { value: unknown; media_type?: MediaType } {
  if (typeof value === "string") return { value };
  const { content, mediaType } = encode(value);
  const plain = !(value instanceof Raw) && typeof content === "string" && !/^(?:"|\{"base64":)/.test(content);
  return plain ? { value: new Verbatim(content) } : { value: base64Of(content), media_type: mediaType };
}

export function valueFromJson({ value, media_type }: WireValue): unknown {
  return media_type === "application/json" || value === undefined ? value : bytesFromJson(value as WireBytes);
}

/** A prefix or a bound, which may be empty. */
export function checkedBound(key: Key): Key {
  if (typeof key === "string") return wellFormed(key);
  if (ArrayBuffer.isView(key) && key.BYTES_PER_ELEMENT === 1) return key;
  throw new InvalidRequest(`a key is a string or a Uint8Array, not ${typeof key}`);
}

export function checkedKey(key: Key): Key {
  if (checkedBound(key).length === 0) throw new InvalidRequest("a key must not be empty");
  return key;
}

export function boundInJson(key: Key): WireBytes {
  const checked = checkedBound(key);
  return typeof checked === "string" ? checked : base64Of(checked);
}

export function keyInJson(key: Key): WireBytes {
  return boundInJson(checkedKey(key));
}

export function bytesFromJson(shown: WireBytes | undefined): Key {
  if (typeof shown === "string") return shown;
  if (typeof shown?.base64 !== "string") throw new ServerError("a node sent an invalid key or value");
  const binary = atob(shown.base64);
  const bytes = new Uint8Array(binary.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at);
  return bytes;
}

export function itemOf<T = unknown>(shown: WireItem): Item<T> {
  return {
    key: bytesFromJson(shown.key),
    value: valueFromJson(shown) as T,
    mediaType: shown.media_type,
    modRevision: shown.mod_revision,
    createRevision: shown.create_revision,
    version: shown.version,
    ttl: shown.ttl_ms,
    lease: shown.lease,
    ...(shown.vector !== undefined && {
      // Large whole numbers are parsed as bigint.
      vector: shown.vector && shown.vector.map(Number),
      furtherVectors: (shown.further_vectors ?? []).map((one) => one.map(Number)),
      vectorSuperseded: shown.vector_superseded ?? false,
    }),
    ...(shown.vector_source && { vectorSource: shown.vector_source }),
  };
}
