// JSON as text. JSON.parse would round long numbers and drop repeated names, so stored values never pass through it.

const DELIMITERS = '{}[]:," \t\r\n';

/** The tokens of valid JSON, without white space. */
export function* tokens(text: string): Generator<{ token: string; at: number }> {
  for (let at = 0, end = 1; at < text.length; at = end++) {
    const first = text.charAt(at);
    if (first === '"') {
      while (end < text.length && text[end] !== '"') end += text[end] === "\\" ? 2 : 1;
      end++;
    } else if (!DELIMITERS.includes(first)) {
      while (end < text.length && !DELIMITERS.includes(text.charAt(end))) end++;
    } else if (first <= " ") {
      continue;
    }
    yield { token: text.slice(at, end), at };
  }
}

const opens = (token: string) => token === "{" || token === "[";
const closes = (token: string) => token === "}" || token === "]";

export const compact = (text: string): string => Array.from(tokens(text), ({ token }) => token).join("");

export function indent(text: string): string {
  let out = "";
  let depth = 0;
  let last = "";
  for (const { token } of tokens(text)) {
    if (closes(token)) depth--;
    if (last === "," || opens(last) !== closes(token)) out += `\n${"  ".repeat(Math.max(depth, 0))}`;
    out += token === ":" ? ": " : token;
    if (opens(token)) depth++;
    last = token;
  }
  return out;
}

/** Why the text is not JSON; null if it is. */
export function jsonMistake(text: string): string | null {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return (error as SyntaxError).message;
  }
}

/**
 * Parses an answer of a node. The members `value` and `lease` of list elements and of `previous` become strings
 * with their JSON text, and so do the numbers in `facet_stats`. `exact`: with the white space around them.
 */
export function parseKeepingValues(text: string, exact = false): unknown {
  const holdsValues: boolean[] = [];
  let out = "";
  let copied = 0;
  let name = "";
  let section = "";
  let last = "";
  let kept: { at: number; depth: number } | undefined;
  for (const { token, at } of tokens(text)) {
    if (!kept && last === ":") {
      const isValue = holdsValues.at(-1) && (name === '"value"' || name === '"lease"');
      const isBound = section === '"facet_stats"' && holdsValues.length === 3;
      if (isValue || isBound) kept = { at: exact ? text.lastIndexOf(":", at) + 1 : at, depth: holdsValues.length };
    }
    if (token === ":") name = last;
    if (token === ":" && holdsValues.length === 1) section = last;
    if (opens(token)) holdsValues.push(last === ":" ? name === '"previous"' : last !== "");
    if (closes(token)) holdsValues.pop();
    if (kept?.depth === holdsValues.length) {
      let end = at + token.length;
      while (exact && /\s/.test(text.charAt(end))) end++;
      out += text.slice(copied, kept.at) + JSON.stringify(text.slice(kept.at, end));
      copied = end;
      kept = undefined;
    }
    last = token;
  }
  return JSON.parse(out + text.slice(copied));
}

/** The first members of an object, each with its JSON text; none of another value. */
export function members(text: string, count: number): [string, string][] {
  const found: [string, string][] = [];
  let depth = 0;
  let name = "";
  let start = 0;
  for (const { token, at } of text.trimStart().startsWith("{") ? tokens(text) : []) {
    if (closes(token)) depth--;
    if (start > 0 && (depth === 0 || (depth === 1 && token === ","))) {
      if (found.push([JSON.parse(name) as string, text.slice(start, at).trim()]) === count) break;
      start = 0;
    } else if (start === 0 && token === ":") start = at + 1;
    else if (start === 0) name = token;
    if (opens(token)) depth++;
  }
  return found;
}
