// Lists as the text of a form field. An entry that the field would change or divide has escapes such as \x2c.

import { type Bytes, fromText, hex, toText } from "./bytes";

type Separator = "," | ":" | "\n";

const escapes = (bytes: Bytes) => Array.from(bytes, (byte) => `\\x${hex(byte)}`).join("");

function escaped(entry: Bytes, separator: Separator): string {
  const plain = entry.replace(/\\(?=x[0-9a-f]{2})/gi, escapes).replaceAll(separator, escapes);
  const text = toText(plain) ?? plain.replace(/[\x80-\xff]/g, escapes);
  return text.replace(/[\p{Cc}\p{Bidi_Control}\u200b\ufeff]|^\s|\s$/gu, (one) => escapes(fromText(one)));
}

export const unescaped = (text: string): Bytes =>
  fromText(text).replace(/\\x([0-9a-f]{2})/gi, (_, digits: string) => String.fromCharCode(parseInt(digits, 16)));

export const partsOf = (text: string, separator: Separator): string[] =>
  text
    .split(separator)
    .map((one) => one.trim())
    .filter(Boolean);

export const keysAsText = (keys: Bytes[]): string => keys.map((key) => escaped(key, "\n")).join("\n");
export const keysIn = (text: string): Bytes[] => partsOf(text, "\n").map(unescaped);

export const listAsText = (list: string[], separator: Separator): string =>
  list.map((one) => escaped(fromText(one), separator)).join(separator === "," ? ", " : separator);

export const listIn = (text: string, separator: Separator): string[] =>
  partsOf(text, separator).map((one) => toText(unescaped(one)) ?? one);
