// The first records, with the choice of the key and the types.

import { KEY_COLUMN } from "../export/formats";
import { fromWire, shown } from "../lib/bytes";
import { cellsOf, cellText, columnsOf } from "../lib/cells";
import type { Imported } from "../node/documents";
import type { Parameter } from "../node/upload";
import { Select } from "../ui/controls";
import { Grid, GRID_COLUMNS_MAX, shortened } from "../ui/grid";
import { chosenType, chosenValue, TYPE_NAMES } from "./choices";

interface Props {
  found: Imported;
  choices: Parameter[];
  choose: (choice: Parameter) => void;
}

/** A dump and an export of the console have their own keys and types. */
export const hasWholeValues = ({ format, key_field }: Imported): boolean => format === "dump" || key_field === KEY_COLUMN;

function recordsOf({ first = [] }: Imported) {
  return first.map((one) => ("key" in one ? one : { key: one.delete, value: '"(deleted)"' }));
}

export function TableChoice({ found, choices, choose }: Props) {
  const among = (name: "member" | "sheet", label: string, all: string[] = []) =>
    all.length > 1 && (
      <Select
        label={label}
        value={chosenValue(choices, name) || (found[name] ?? "")}
        options={all.map((one): [string, string] => [one, one])}
        onChange={(one) => choose([name, one])}
      />
    );
  return (
    <>
      {among("member", "File in the archive", found.members)}
      {among("sheet", "Sheet", found.sheets)}
    </>
  );
}

export function KeyChoice({ found, choices, choose }: Props) {
  if (hasWholeValues(found)) return null;
  const key = chosenValue(choices, "row_numbers") ? "" : chosenValue(choices, "key_field") || (found.key_field ?? "");
  const unique = found.unique_fields ?? [];
  const labelled = (field: string): [string, string] => [field, unique.includes(field) ? `${field} (unique)` : field];
  const fields = [
    ...unique,
    ...Object.keys(found.columns ?? {}),
    ...columnsOf(recordsOf(found).map(({ value }) => cellsOf(value))),
  ];
  const options = [...new Set([...fields.slice(0, 2 * GRID_COLUMNS_MAX), key])].filter(Boolean);
  return (
    <Select
      label="Key"
      value={key}
      options={[["", "Row number"], ...options.map(labelled)]}
      onChange={(field) => choose(field ? ["key_field", field] : ["row_numbers", "true"])}
    />
  );
}

/** A point is one cell, and not one for each coordinate. */
function joinPoints(cells: Map<string, string>, isPoint: (column: string) => boolean): Map<string, string> {
  const joined = new Map<string, string>();
  for (const [column, json] of cells) {
    const outer = column.replace(/\.(?:lat|lng)$/, "");
    if (isPoint(outer)) joined.set(outer, [joined.get(outer), json].filter(Boolean).join(", "));
    else joined.set(column, json);
  }
  return joined;
}

export function Preview({ found, choices, choose }: Props) {
  const records = recordsOf(found);
  const isDump = hasWholeValues(found);
  const detected = new Map(Object.entries(isDump ? {} : (found.columns ?? {})));
  const isPoint = (column: string) => (chosenType(choices, column) || detected.get(column)) === "point";
  const isMade = (column: string) =>
    choices.some(([name, value]) => name === "point" && value.startsWith(`${column}=`));
  const rows = records.map(({ value }) => (isDump ? new Map([["value", value]]) : joinPoints(cellsOf(value), isPoint)));
  const columns = [...new Set([...columnsOf(rows), ...detected.keys()])].slice(0, GRID_COLUMNS_MAX);
  const heading = (column: string) => (
    <>
      {column}
      {!isDump && !isMade(column) && (
        <select
          aria-label={`Type of ${column}`}
          value={chosenType(choices, column) || (detected.get(column) ?? "")}
          onChange={(event) => choose(["type", `${column}=${event.currentTarget.value}`])}
        >
          {found.format.startsWith("json") && <option value="">As it is</option>}
          {Array.from(TYPE_NAMES, ([type, name]) => (
            <option key={type} value={type}>
              {name}
            </option>
          ))}
        </select>
      )}
    </>
  );
  return (
    <Grid
      label="First records"
      columns={["Key", ...columns.map(heading)]}
      rows={records.map(({ key }, at) => [
        <span class="key">{shortened(shown(fromWire(key)))}</span>,
        ...columns.map((column) => shortened(cellText(rows[at]?.get(column)))),
      ])}
    />
  );
}
