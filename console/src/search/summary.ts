// What a hit shows of its record. No schema tells, so the names and the values do.

import { fromText, fromWire } from "../lib/bytes";
import { cellsOf, cellText } from "../lib/cells";
import { tokens } from "../lib/json";
import { kindOf, preview, valueIn } from "../lib/value";
import type { Hit, Snippet } from "../node/documents";
import { isAddress, isCoordinate, isIdentifier } from "./facet_choice";

export interface Part extends Snippet {
  label: string;
}

/** A field is in one of these places only. */
export interface Summary {
  title?: Snippet;
  text?: Snippet;
  facts: Part[];
  rest: Part[];
}

const FIELDS_MAX = 200;
const FACTS = 4;
const FACT_LENGTH_MAX = 40;
const TITLE_LENGTH_MAX = 120;
const TEXT_MAX = 240;
const PROSE_WORDS_MIN = 4;
/** The best first. */
const TITLES = [/^name$/i, /^title$/i, /^[^.]*(?:title|headline|subject|question)$/i, /^[^.]*(?:name|label)$/i];
const TEXT = /(?:description|summary|overview|abstract|body|answer)$|^(?:text|content|about)$/i;

/** A list of plain values loses its brackets and quotation marks. */
function readable(json: string): string {
  if (!json.startsWith("[")) return cellText(json);
  const inner = Array.from(tokens(json.slice(1, -1)), ({ token }) => token).filter((token) => token !== ",");
  return inner.includes("{") || inner.includes("[") ? json : inner.map((one) => cellText(one)).join(", ");
}

function partsOf({ value, highlights = [] }: Pick<Hit, "value" | "highlights">): Part[] {
  const cells = cellsOf(value);
  // A feature of GeoJSON says what it is in its properties.
  const isFeature = cells.get("type") === '"Feature"' && cells.delete("type");
  const fields = new Set([...[...cells.keys()].slice(0, FIELDS_MAX), ...highlights.flatMap((one) => one.field || [])]);
  return [...fields].flatMap((field) => {
    const label = isFeature ? field.replace(/^properties\./, "") : field;
    const whole = readable(cells.get(field) ?? "null");
    const found = highlights.find((one) => field !== "" && one.field === field);
    if (!found) {
      const text = whole.length > TEXT_MAX ? `${whole.slice(0, TEXT_MAX)}…` : whole;
      return text.trim() ? { field, label, text, marks: [] } : [];
    }
    // The snippet of a list is one element, which is shown among the others.
    const at = whole.length > TEXT_MAX ? -1 : fromText(`, ${whole}, `).indexOf(fromText(`, ${found.text}, `));
    if (at < 0) return { ...found, label };
    return {
      field,
      label,
      text: whole,
      marks: found.marks.map(([from, to]): [number, number] => [at + from, at + to]),
    };
  });
}

/** Words in lower case tell a sentence from a list of names. Scripts without case count by their letters. */
const proseWords = ({ text }: Part) => text.match(/ \p{Ll}|\p{Lo}{4}/gu)?.length ?? 0;
const isRecord = ({ media_type, value }: Hit) => kindOf(media_type) === "json" && /^\s*\{\s*"/.test(value);
const isMatch = ({ marks }: Part) => marks.length > 0;
const isTechnical = ({ field, text }: Part) =>
  isIdentifier(field) || isCoordinate(field) || field.startsWith("geometry.") || /^[[{]/.test(text) || isAddress(text);

function titleAmong(parts: Part[]): Part | undefined {
  const named = TITLES.flatMap((name) => parts.filter(({ label }) => name.test(label)));
  const first = parts.find(
    (one) => !isTechnical(one) && /\p{L}{2}/u.test(one.text) && !/^(?:true|false)$/.test(one.text),
  );
  return named[0] ?? (first && first.text.length <= TITLE_LENGTH_MAX && !TEXT.test(first.label) ? first : undefined);
}

function textAmong(parts: Part[]): Part | undefined {
  const prose = [
    ...parts.filter(({ label }) => TEXT.test(label)),
    ...parts
      .filter((one) => !isTechnical(one) && one.text.length > FACT_LENGTH_MAX && proseWords(one) >= PROSE_WORDS_MIN)
      .sort((a, b) => proseWords(b) - proseWords(a)),
  ];
  return prose.find(isMatch) ?? prose[0];
}

/** The passage that was found by meaning, if the text is too long to be shown whole. */
function passageFor(text: Part | undefined, { highlights, value }: Hit): Snippet | undefined {
  const passage = highlights?.find((one) => !one.field);
  if (!passage || (text && !/^…|…$/.test(text.text))) return undefined;
  if (passage.text.startsWith("…")) return passage;
  // The first passage strings the fields together, and would repeat them.
  return text?.text.startsWith("…") ? partsOf({ value }).find(({ field }) => field === text.field) : undefined;
}

interface Emphasis {
  /** The fields that are shown in any case. */
  needed: string[];
  /** Those that are preferred to others, the best first. */
  telling: string[];
  /** The one that the heading of the group shows. */
  known?: string;
}

export function summaryOf(hit: Hit, { needed, telling, known }: Emphasis): Summary {
  const parts = isRecord(hit) ? partsOf(hit) : [];
  if (parts.length === 0)
    return { text: hit.highlights?.[0] ?? { field: "", text: preview(valueIn(hit)), marks: [] }, facts: [], rest: [] };
  const title = titleAmong(parts);
  const text = textAmong(parts.filter((one) => one !== title));
  const others = parts.filter((one) => one !== title && one !== text);

  const repeats = (one: Part) =>
    one.field === known ||
    one.text === title?.text ||
    (one === parts[0] && fromWire(hit.key).endsWith(`/${fromText(one.text)}`));
  const chosen = new Set(others.filter((one) => needed.includes(one.field) || (isMatch(one) && !repeats(one))));
  const short = others.filter((one) => one.text.length <= FACT_LENGTH_MAX && !isTechnical(one) && !repeats(one));
  for (const one of [...telling.flatMap((field) => short.filter((its) => its.field === field)), ...short])
    if (chosen.size < FACTS) chosen.add(one);

  return {
    title,
    text: passageFor(text, hit) ?? text,
    facts: others.filter((one) => chosen.has(one)),
    rest: others.filter((one) => !chosen.has(one)),
  };
}

/** The order of a table's columns: the title, the fields that are `needed`, and last those such as ids and addresses. */
export function readingOrder(columns: string[], hits: Hit[], needed: string[]): string[] {
  const records = hits.filter(isRecord).map(({ value }) => partsOf({ value }));
  const titles = records.map((parts) => titleAmong(parts)?.field);
  const technical = new Set(records.flatMap((parts) => parts.filter(isTechnical).map(({ field }) => field)));
  const rank = (column: string) =>
    2 * titles.filter((one) => one === column).length > titles.length
      ? 0
      : needed.includes(column)
        ? 1
        : technical.has(column)
          ? 3
          : 2;
  return [...columns].sort((a, b) => rank(a) - rank(b));
}
