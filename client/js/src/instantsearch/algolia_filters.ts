// Translates Algolia's language of `filters` into troupe's.

import { InvalidRequest } from "../errors.js";
import { quoted } from "../search.js";
import { equality, range } from "./conditions.js";
import type { Warn } from "./warnings.js";

const DEPTH_MAX = 16;
const TOKEN = /\s*(?:(<score=\d+>|[<>!]=|[():<>=])|"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s():<>=!"'][^\s():<>=!"]*))/suy;
const NUMBER = /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i;
const KEYWORD = /^(?:AND|OR|NOT|TO)$/;

/** `sign` is a keyword or punctuation, and `text` a name or a value. */
interface Token {
  sign?: string;
  text?: string;
}

function refuse(why: string): never {
  throw new InvalidRequest(`filters: ${why}`);
}

function tokensOf(filters: string): Token[] {
  const tokens: Token[] = [];
  const pattern = new RegExp(TOKEN);
  for (const text = filters.trimEnd(); pattern.lastIndex < text.length; ) {
    const at = pattern.lastIndex;
    const [, sign, double, single, bare] =
      pattern.exec(text) ?? refuse(`cannot read ${JSON.stringify(text.slice(at, at + 20).trim())}`);
    if (sign !== undefined) tokens.push({ sign });
    else if (bare !== undefined) tokens.push(KEYWORD.test(bare) ? { sign: bare } : { text: bare });
    else tokens.push({ text: (double ?? single ?? "").replace(/\\(.)/gsu, "$1") });
  }
  return tokens;
}

class Parser {
  private at = 0;

  constructor(
    private readonly tokens: Token[],
    private readonly warn: Warn,
  ) {}

  whole(): string {
    const all = this.conjunction(0);
    if (this.at < this.tokens.length) this.expected("AND or OR", "; a value with spaces needs quotation marks");
    return all;
  }

  /** As with Algolia, OR binds more tightly than AND. */
  private conjunction(depth: number): string {
    const groups = [];
    do {
      const alternatives = [];
      do alternatives.push(this.operand(depth));
      while (this.takes(/^OR$/));
      groups.push(alternatives.length > 1 ? `(${alternatives.join(" OR ")})` : alternatives.join());
    } while (this.takes(/^AND$/));
    return groups.join(" ");
  }

  private operand(depth: number): string {
    if (depth > DEPTH_MAX) refuse(`nested more than ${DEPTH_MAX} levels deep`);
    if (this.takes(/^NOT$/)) return `(-${this.operand(depth + 1)})`;
    if (this.takes(/^\($/)) {
      const inner = this.conjunction(depth + 1);
      if (!this.takes(/^\)$/)) this.expected("a closing parenthesis");
      return `(${inner})`;
    }
    const condition = this.condition();
    if (this.takes(/^<score/)) this.warn("filters: <score=N> is ignored: use optionalFilters");
    return condition;
  }

  private condition(): string {
    const field = this.text("a field");
    const comparison = this.takes(/^(?:[<>!]=|[<>=])$/);
    if (comparison) return `${quoted(field)}${comparison}${this.number(this.text("a number"))}`;
    if (!this.takes(/^:$/)) return equality("_tags", field);
    const value = this.text("a value");
    if (!this.takes(/^TO$/)) return equality(field, value);
    return range(field, this.number(value), this.number(this.text("a number")));
  }

  private takes(sign: RegExp): string | undefined {
    const next = this.tokens[this.at]?.sign;
    if (next === undefined || !sign.test(next)) return undefined;
    this.at++;
    return next;
  }

  private text(what: string): string {
    const text = this.tokens[this.at]?.text ?? this.expected(what);
    this.at++;
    return text;
  }

  private number(text: string): string {
    return NUMBER.test(text) ? text.replace(/^(-?)0+(?=\d)/, "$1") : refuse(`${JSON.stringify(text)} is not a number`);
  }

  private expected(what: string, hint = ""): never {
    const next = this.tokens[this.at];
    return refuse(`expected ${what} ${next ? `before ${JSON.stringify(next.sign ?? next.text)}` : "at the end"}${hint}`);
  }
}

/** Throws `InvalidRequest`, as Algolia refuses such a filter. */
export function fromAlgolia(filters: string, warn: Warn): string {
  return filters.trim() ? new Parser(tokensOf(filters), warn).whole() : "";
}
