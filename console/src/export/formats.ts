// Values as the lines of a file.

import { cellText, columnsOf } from "../lib/cells";
import { compact, jsonMistake, members } from "../lib/json";
import { kindOf } from "../lib/value";
import type { Item } from "../node/documents";

export type Exported = Pick<Item, "key" | "value" | "media_type" | "mod_revision" | "ttl_ms">;

/** A JSON object whose only member is "base64" would be taken for bytes, so it is encoded itself. */
function dumpValue(value: string, isJson: boolean): string {
  const short = compact(value);
  const base64 = () => btoa(Array.from(new TextEncoder().encode(value), (byte) => String.fromCharCode(byte)).join(""));
  return isJson && short.startsWith('{"base64":') ? `{"base64":"${base64()}"}` : short;
}

/** As `troupe scan --json` prints it, so that an import stores the same bytes. */
export function dumpLine({ key, value, media_type, mod_revision, ttl_ms }: Exported): string {
  const isJson = kindOf(media_type) === "json";
  const short = dumpValue(value, isJson);
  const exact = isJson && short === compact(value) && (short !== value || value.includes("\\")) ? value : undefined;
  const others = JSON.stringify({ media_type, mod_revision, ttl_ms, exact }).slice(1);
  return `{"key":${JSON.stringify(key)},"value":${short},${others}\n`;
}

// formats/import/console_export.hpp reads the CSV, and describes it.

export const KEY_COLUMN = "troupe_key";
const VALUE_COLUMN = "troupe_value";
const TYPE_COLUMN = "troupe_media_type";
const CSV_COLUMNS_MAX = 2000;
const CSV_DEPTH_MAX = 3;

/** A spreadsheet runs a cell that begins with one of these signs, even in quotation marks. */
const FORMULA = /^\s*[=+\-@＝＋－＠]/;
const quoted = (cell: string) => `"${cell.replaceAll('"', '""')}"`;

/** Text gets an apostrophe in front if it would be a formula, or would be read as another value. */
function csvCell(json: string | undefined): string {
  if (json === undefined) return "";
  if (!json.startsWith('"')) return /^[[{]/.test(json) ? quoted(json) : json;
  const text = cellText(json);
  // A table keeps neither these characters nor a carriage return, so they stay escaped.
  if (/(?![\t\n])[\p{Cc}\p{Cs}\ufeff]/u.test(text)) return quoted(JSON.stringify(text).replaceAll("\ufeff", "\\ufeff"));
  return quoted(FORMULA.test(text) || /^(?:['\s]|$)/.test(text) || !jsonMistake(text) ? `'${text}` : text);
}

/** A backslash escapes a dot, and keeps a name from being a formula, or one of the columns above. */
const columnName = (name: string) =>
  name.replace(/[.\\]/g, "\\$&").replace(/^(?=[=+\-@＝＋－＠]|troupe_)/, "\\");

/** Whether a header can keep the name. */
const isColumnName = (name: string) => /^\S(?:.*\S)?$/.test(name) && !/[\p{Cc}\p{Cs}]/u.test(name);

/** JSON text by column. Returns false for a value that has to stay in one cell. */
function addFields(json: string, path: string, depth: number, into: Map<string, string>): boolean {
  const fields = members(json, Infinity);
  const names = new Set(fields.map(([name]) => name));
  if (fields.length === 0 || names.size < fields.length || ![...names].every(isColumnName)) return false;
  for (const [name, value] of fields) {
    const column = path + columnName(name);
    if (depth === CSV_DEPTH_MAX || !addFields(value, `${column}.`, depth + 1, into)) into.set(column, compact(value));
  }
  return true;
}

function csvRow({ key, value, media_type }: Exported): Map<string, string> {
  const row = new Map([[KEY_COLUMN, JSON.stringify(key)]]);
  const kind = kindOf(media_type);
  const whole = dumpValue(value, kind === "json");
  if (kind === "json" && whole === compact(value) && addFields(value, "", 1, row)) return row;
  row.set(VALUE_COLUMN, whole);
  // A string is taken for text, and base64 for bytes.
  return kind === "text" && whole.startsWith('"') ? row : row.set(TYPE_COLUMN, JSON.stringify(media_type));
}

export function csvLines(items: Exported[]): string[] {
  const rows = items.map(csvRow);
  const columns = [...new Set([KEY_COLUMN, ...columnsOf(rows)])];
  if (columns.length > CSV_COLUMNS_MAX)
    throw new RangeError(`The values have more than ${CSV_COLUMNS_MAX} different fields. Export them as JSON Lines.`);
  const lines = rows.map((row) => columns.map((one) => csvCell(row.get(one))));
  // Without the mark, Excel does not read UTF-8.
  return ["\ufeff", ...[columns.map(quoted), ...lines].map((cells) => `${cells.join(",")}\r\n`)];
}
