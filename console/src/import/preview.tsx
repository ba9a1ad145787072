// The first records, with the choice of the key and the types.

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

function recordsOf({ first = [] }: Imported) {
  return first.map((one) => ("key" in one ? one : { key: one.delete, value: '"(deleted)"' }));
}

export function KeyChoice({ found, choices, choose }: Props) {
  if (found.format === "dump") return null;
  const key = chosenValue(choices, "row_numbers") ? "" : chosenValue(choices, "key_field") || (found.key_field ?? "");
  const fields = [
    ...Object.keys(found.columns ?? {}),
    ...columnsOf(recordsOf(found).map(({ value }) => cellsOf(value))),
  ];
  const options = [...new Set([...fields.slice(0, 2 * GRID_COLUMNS_MAX), key])].filter(Boolean);
  return (
    <Select
      label="Key"
      value={key}
      options={[["", "Row number"], ...options.map((field): [string, string] => [field, field])]}
      onChange={(field) => choose(field ? ["key_field", field] : ["row_numbers", "true"])}
    />
  );
}

export function Preview({ found, choices, choose }: Props) {
  const records = recordsOf(found);
  const isDump = found.format === "dump";
  const rows = records.map(({ value }) => (isDump ? new Map([["value", value]]) : cellsOf(value)));
  const detected = new Map(Object.entries(found.columns ?? {}));
  const columns = [...new Set([...columnsOf(rows), ...detected.keys()])].slice(0, GRID_COLUMNS_MAX);
  const heading = (column: string) => (
    <>
      {column}
      {!isDump && (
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
