// What the user has said about a file, as the parameters of POST /v1/import.

import type { Suggestion } from "../node/documents";
import type { Parameter } from "../node/upload";

const columnOf = (type: string) => type.slice(0, type.lastIndexOf("="));

/** Parameters of one group exclude each other. */
function groupOf([name, value]: Parameter): string {
  if (name === "type") return `type ${columnOf(value)}`;
  if (name === "point") return `point ${value}`;
  if (["merge", "sync"].includes(name)) return "stored records";
  return name === "row_numbers" ? "key_field" : name;
}

const isConsent = ([name]: Parameter): boolean => name === "max_deletes" || name === "replace";

/** The consent to delete or to replace was given for one reading of the file, so it goes with any change. */
export const without = (choices: Parameter[], goes: (choice: Parameter) => boolean): Parameter[] =>
  choices.filter((one) => !goes(one) && !isConsent(one));

/** An empty value, or the empty type, takes the choice back. */
export function withChoice(choices: Parameter[], choice: Parameter): Parameter[] {
  const [name, value] = choice;
  // A sync can need both consents.
  if (isConsent(choice) && value !== "")
    return [...choices.filter(([its]) => its !== name && !(name === "replace" && its === "merge")), choice];
  // Columns and keys belong to one table, and a sheet or an array to one file.
  const goes = (other: Parameter) =>
    groupOf(other) === groupOf(choice) ||
    (["member", "sheet", "records", "header_rows", "header_line"].includes(name) &&
      /^(?:type|point|key_field)/.test(groupOf(other))) ||
    (name === "member" && ["sheet", "records"].includes(other[0]));
  const isEmpty = value === "" || (name === "type" && value.endsWith("="));
  return [...without(choices, goes), ...(isEmpty ? [] : [choice])];
}

/** A sync needs a key column, so it takes the one that is suggested. */
export function withSync(choices: Parameter[], on: boolean, suggestions: Suggestion[] = []): Parameter[] {
  const key = on && !chosenValue(choices, "key_field") && suggestions.find(({ name }) => name === "key_field");
  return withChoice(key ? withChoice(choices, [key.name, key.value]) : choices, ["sync", on ? "true" : ""]);
}

export const chosenValue = (choices: Parameter[], name: string): string =>
  choices.find(([its]) => its === name)?.[1] ?? "";

export function chosenType(choices: Parameter[], column: string): string {
  const found = choices.find(([name, value]) => name === "type" && columnOf(value) === column);
  return found?.[1].slice(column.length + 1) ?? "";
}

export const TYPE_NAMES = new Map([
  ["text", "Text"],
  ["number", "Number"],
  ["decimal-comma", "Number (1,5)"],
  ["boolean", "Yes or no"],
  ["date", "Date"],
  ["date-dmy", "Date, day first"],
  ["date-mdy", "Date, month first"],
  ["list", "List"],
  ["point", "Point"],
]);

export function described({ name, value, label }: Suggestion): string {
  if (label) return label;
  if (name === "type") return `${columnOf(value)}: ${TYPE_NAMES.get(value.slice(value.lastIndexOf("=") + 1)) ?? ""}`;
  if (name === "replace") return "Replace the stored records";
  if (name === "merge") return "Update only the columns of the file";
  if (name === "row_numbers") return "Use row numbers as keys";
  const labels = new Map([
    ["records", "Records in"],
    ["key_field", "Keys from"],
    ["member", "The file"],
    ["point", "Point"],
    ["header_rows", "Header rows:"],
    ["header_line", "Header in line"],
  ]);
  return `${labels.get(name) ?? "Read as"} ${value}`;
}

/** A valid name of a collection. */
export function nameFor(fileName: string): string {
  const stem = fileName
    .replace(/(?:\.\w{2,7}){1,2}$/, "")
    .normalize("NFD")
    .replace(/\p{M}/gu, "");
  return (
    stem
      .toLowerCase()
      .replace(/[^a-z0-9_]+/g, "-")
      .slice(0, 40)
      .replace(/^[-_]+|-+$/g, "") || "data"
  );
}
