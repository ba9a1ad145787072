// A stored value, and its forms for reading and editing.

import { type Bytes, fromHex, fromText, toHex, toText } from "./bytes";
import { compact, indent, jsonMistake } from "./json";

export type Kind = "text" | "json" | "bytes";
export interface Value {
  kind: Kind;
  bytes: Bytes;
}

export const KIND_NAMES: Record<Kind, string> = { json: "JSON", text: "Text", bytes: "Bytes" };
export const MEDIA_TYPES: Record<Kind, string> = {
  json: "application/json",
  text: "text/plain",
  bytes: "application/octet-stream",
};

export function kindOf(mediaType: string): Kind {
  if (mediaType.startsWith(MEDIA_TYPES.json)) return "json";
  return mediaType.startsWith(MEDIA_TYPES.text) ? "text" : "bytes";
}

/** Of an envelope that parseKeepingValues has read. */
export function valueIn(envelope: { value: string; media_type: string }): Value {
  const kind = kindOf(envelope.media_type);
  if (kind === "json") return { kind, bytes: fromText(envelope.value) };
  const value = JSON.parse(envelope.value) as string | { base64: string };
  return typeof value === "string" ? { kind, bytes: fromText(value) } : { kind: "bytes", bytes: atob(value.base64) };
}

/** Several lines: JSON is indented, and bytes are hexadecimal. */
export function readable({ kind, bytes }: Value): string {
  const text = kind === "bytes" ? null : toText(bytes);
  if (text === null) return toHex(bytes);
  return kind === "json" ? indent(text) : text;
}

export function preview({ kind, bytes }: Value, length = 240): string {
  const text = kind === "bytes" ? null : toText(bytes);
  const whole = text ?? toHex(bytes.slice(0, length));
  return whole.length > length ? `${whole.slice(0, length)}…` : whole;
}

/** What is in the editor, and how to get back to the style in which the value was stored. */
export interface Draft {
  kind: Kind;
  text: string;
  style: "plain" | "compact" | "crlf";
  /** Of a value that no style describes: its bytes, which count for as long as the text is this one. */
  mixedLineEnds?: { text: string; bytes: Bytes };
}

export function draftOf(value: Value): Draft {
  const text = value.kind === "bytes" ? null : toText(value.bytes);
  if (text === null) return { kind: "bytes", text: toHex(value.bytes), style: "plain" };
  if (value.kind === "json" && compact(text) === text) return { kind: "json", text: indent(text), style: "compact" };
  // A text area turns every line end into a line feed.
  const typed = text.replace(/\r\n?/g, "\n");
  const style = text.includes("\r\n") ? "crlf" : "plain";
  const alike = text === (style === "crlf" ? typed.replaceAll("\n", "\r\n") : typed);
  return {
    kind: value.kind,
    text: typed,
    style,
    ...(!alike && { mixedLineEnds: { text: typed, bytes: value.bytes } }),
  };
}

/** A string says what is wrong with the draft. */
export function valueOf({ kind, text, style, mixedLineEnds }: Draft): Value | string {
  if (kind === "bytes") {
    const bytes = fromHex(text);
    return bytes === null ? "Bytes are pairs of hexadecimal digits, such as 00 ff 1a." : { kind, bytes };
  }
  const mistake = kind === "json" ? jsonMistake(text) : null;
  if (mistake) return `This is not JSON: ${mistake}`;
  if (mixedLineEnds?.text === text) return { kind, bytes: mixedLineEnds.bytes };
  if (style === "compact" && kind === "json") return { kind, bytes: fromText(compact(text)) };
  return { kind, bytes: fromText(style === "crlf" ? text.replaceAll("\n", "\r\n") : text) };
}

/** The same bytes as another kind. Null if they are no text. */
export function converted(draft: Draft, kind: Kind): Draft | null {
  const own = valueOf(draft);
  const value = typeof own === "string" ? valueOf({ ...draft, kind: "text" }) : own;
  if (typeof value === "string") return draft;
  const text = toText(value.bytes);
  if (kind === "bytes" || (text !== null && jsonMistake(text) === null)) return draftOf({ kind, bytes: value.bytes });
  return text === null ? null : { ...draftOf({ kind: "text", bytes: value.bytes }), kind };
}

/** For a new value whose type has not been chosen. A number or a word is as likely to be text. */
export const likelyKindOf = (text: string): Kind => (/^\s*[[{]/.test(text) && jsonMistake(text) === null ? "json" : "text");
