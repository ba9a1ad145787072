// Values as the lines of a file.

import { fromWire, shown, toText } from "../lib/bytes";
import { cellsOf, cellText, columnsOf } from "../lib/cells";
import { compact } from "../lib/json";
import { kindOf } from "../lib/value";
import type { Item } from "../node/documents";

export type Exported = Pick<Item, "key" | "value" | "media_type" | "mod_revision" | "ttl_ms">;

/** As `troupe scan --json` prints it, so that an import stores the same bytes. */
export function dumpLine({ key, value, media_type, mod_revision, ttl_ms }: Exported): string {
  const isJson = kindOf(media_type) === "json";
  const short = compact(value);
  // An object with only this member would be taken for bytes.
  const encoded = isJson && short.startsWith('{"base64":');
  const base64 = () => btoa(Array.from(new TextEncoder().encode(value), (byte) => String.fromCharCode(byte)).join(""));
  const exact = isJson && !encoded && (short !== value || value.includes("\\")) ? value : undefined;
  const others = JSON.stringify({ media_type, mod_revision, ttl_ms, exact }).slice(1);
  return `{"key":${JSON.stringify(key)},"value":${encoded ? `{"base64":"${base64()}"}` : short},${others}\n`;
}

/** A spreadsheet runs a cell that begins with one of these signs, even in quotation marks. */
const csvText = (text: string) => `"${text.replace(/^(?=[\t\r]|\s*[=+\-@＝＋－＠])/, "'").replaceAll('"', '""')}"`;
const csvCell = (json = "null") => (/^(?:-?\d|true|false|null)/.test(json) ? cellText(json) : csvText(cellText(json)));

const CSV_COLUMNS_MAX = 2000;

export function csvLines(items: Exported[]): string[] {
  const rows = items.map(({ value }) => cellsOf(value));
  const columns = columnsOf(rows);
  if (columns.length > CSV_COLUMNS_MAX)
    throw new RangeError(`The values have more than ${CSV_COLUMNS_MAX} different fields. Export them as JSON Lines.`);
  let keyColumn = "key";
  while (columns.includes(keyColumn)) keyColumn = `_${keyColumn}`;
  const keyText = (key: string) => csvText(toText(key) ?? shown(key));
  const lines = items.map(({ key }, at) => [
    keyText(fromWire(key)),
    ...columns.map((one) => csvCell(rows[at]?.get(one))),
  ]);
  // Without the mark, Excel does not read UTF-8.
  return ["\ufeff", ...[[keyColumn, ...columns].map(csvText), ...lines].map((cells) => `${cells.join(",")}\r\n`)];
}
