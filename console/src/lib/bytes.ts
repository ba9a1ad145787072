// Keys and values are any bytes. Here they are strings with one character for each byte, which compare, slice and
// index maps in the order that the cluster uses.

export type Bytes = string;
/** A key or prefix in a JSON document. */
export type WireKey = string | { base64: string };

const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function fromArray(array: Uint8Array): Bytes {
  let bytes = "";
  for (let at = 0; at < array.length; at += 8192) bytes += String.fromCharCode(...array.subarray(at, at + 8192));
  return bytes;
}

export function toArray(bytes: Bytes): Uint8Array<ArrayBuffer> {
  const array = new Uint8Array(bytes.length);
  for (let at = 0; at < bytes.length; at++) array[at] = bytes.charCodeAt(at);
  return array;
}

export const fromText = (text: string): Bytes => fromArray(new TextEncoder().encode(text));
export const fromWire = (key: WireKey): Bytes => (typeof key === "string" ? fromText(key) : atob(key.base64));
export const toWire = (key: Bytes): WireKey => toText(key) ?? { base64: btoa(key) };

/** Null if the bytes are not UTF-8. */
export function toText(bytes: Bytes): string | null {
  try {
    return strictUtf8.decode(toArray(bytes));
  } catch {
    return null;
  }
}

export const hex = (byte: string): string => byte.charCodeAt(0).toString(16).padStart(2, "0");
export const percentEncode = (bytes: Bytes): string =>
  bytes.replace(/[^\w.~/-]/g, (byte) => `%${hex(byte).toUpperCase()}`);

export function percentDecode(text: string): Bytes {
  return fromText(text).replace(/%([0-9a-f]{2})/gi, (_, digits: string) => String.fromCharCode(parseInt(digits, 16)));
}

/** A key for reading: what is not UTF-8, is invisible or reorders text becomes an escape. */
export function shown(key: Bytes): string {
  const text = toText(key) ?? key.replace(/[\x80-\xff]/g, (byte) => `\\x${hex(byte)}`);
  return text.replace(/[\p{Cc}\p{Bidi_Control}\u200b\ufeff]/gu, (one) =>
    one < "\u0100" ? `\\x${hex(one)}` : `\\u${one.charCodeAt(0).toString(16)}`,
  );
}

/** Sixteen bytes to a line. */
export function toHex(bytes: Bytes): string {
  return Array.from(bytes, (byte, at) => hex(byte) + (at % 16 === 15 ? "\n" : " "))
    .join("")
    .trimEnd();
}

/** Null unless the text is pairs of hexadecimal digits and white space. */
export function fromHex(text: string): Bytes | null {
  const digits = text.replace(/\s+/g, "");
  if (digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits)) return null;
  return digits.replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16)));
}

/** Offset, digits and ASCII, as `hexdump -C` has them. */
export function hexDump(bytes: Bytes): string {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const part = bytes.slice(at, at + 16);
    lines.push(`${at.toString(16).padStart(8, "0")}  ${toHex(part).padEnd(47)}  ${part.replace(/[^ -~]/g, ".")}`);
  }
  return lines.join("\n");
}
