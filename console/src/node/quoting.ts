// Literals of the shell, Python and JavaScript, for any bytes.

import { type Bytes, hex, toText } from "../lib/bytes";
import { compact, tokens } from "../lib/json";

export const shellWord = (text: string): string =>
  /^[\w./:=@%+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

/** A terminal would act on these, or hide them. */
export const isSafeToPaste = (text: string): boolean => !/[\p{Cc}\p{Bidi_Control}]/u.test(text.replaceAll("\n", ""));

/** A command that prints the bytes. */
export function printf(bytes: Bytes): string {
  const octal = (byte: string) => `\\${byte.charCodeAt(0).toString(8).padStart(3, "0")}`;
  return `printf '${bytes.replace(/[^ -~]|[%\\']|^-/g, octal)}'`;
}

/** In both Python and JavaScript. */
export const stringLiteral = (text: string): string =>
  JSON.stringify(text).replace(
    /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

export const pythonBytes = (bytes: Bytes): string =>
  `b"${bytes.replace(/[^ -~]|["\\]/g, (byte) => `\\x${hex(byte)}`)}"`;

export const javascriptBytes = (bytes: Bytes): string =>
  `Uint8Array.from([${Array.from(bytes, (byte) => byte.charCodeAt(0)).join(", ")}])`;

const PYTHON_WORDS: Partial<Record<string, string>> = { true: "True", false: "False", null: "None" };

function literalOf(json: string, words: Partial<Record<string, string>>): string {
  return Array.from(tokens(json), ({ token }) => {
    if (token.startsWith('"')) return stringLiteral(JSON.parse(token) as string);
    return token === "," || token === ":" ? `${token} ` : (words[token] ?? token);
  }).join("");
}

export const pythonJson = (json: string): string => literalOf(json, PYTHON_WORDS);
export const javascriptJson = (json: string): string => literalOf(json, {});

/** Whether a program that parses this and writes it again stores the same JSON value. */
export const survivesParsing = (json: string): boolean =>
  !/^\s*"|"__proto__"/.test(json) && JSON.stringify(JSON.parse(json)) === compact(json);

/** The same for Python, whose whole numbers have any size, and whose client stores a string as text. */
export const survivesPython = (json: string): boolean =>
  !/^\s*"/.test(json) &&
  Array.from(tokens(json)).every(
    ({ token }) => !/^-?\d+[.eE]/.test(token) || /^-?[\d.]{1,16}$/.test(token) || String(Number(token)) === token,
  );

/** An argument in both languages. */
export class Code {
  readonly python: string;
  readonly javascript: string;

  constructor(python: string, javascript = python) {
    this.python = python;
    this.javascript = javascript;
  }
}

export function keyCode(key: Bytes): Code {
  const text = toText(key);
  return text === null ? new Code(pythonBytes(key), javascriptBytes(key)) : new Code(stringLiteral(text));
}

function codeOf(value: unknown): Code {
  if (value instanceof Code) return value;
  if (!Array.isArray(value)) return new Code(pythonJson(JSON.stringify(value)), javascriptJson(JSON.stringify(value)));
  const items = value.map(codeOf);
  return new Code(
    `[${items.map((one) => one.python).join(", ")}]`,
    `[${items.map((one) => one.javascript).join(", ")}]`,
  );
}

/** What stands between the parentheses of a call. `options` have Python's names; undefined ones are left out. */
export function argumentsOf(positional: unknown[], options: object = {}): Code {
  const first = positional.map(codeOf);
  const named = Object.entries(options).flatMap(([name, value]) =>
    value === undefined ? [] : { name, code: codeOf(value) },
  );
  const camelCased = (name: string) => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  const object = named.map(({ name, code }) => `${camelCased(name)}: ${code.javascript}`).join(", ");
  return new Code(
    [...first.map((one) => one.python), ...named.map(({ name, code }) => `${name}=${code.python}`)].join(", "),
    [...first.map((one) => one.javascript), ...(object ? [`{ ${object} }`] : [])].join(", "),
  );
}

/** An instance of this class of the Python client, which is a plain object in JavaScript. */
export function instanceOf(name: "Near" | "Box" | "Rule", members: object): Code {
  const { python, javascript } = argumentsOf([], members);
  return new Code(`${name}(${python})`, javascript);
}
