// What the user has said about a file, as the parameters of POST /v1/import.

import type { Parameter } from "../node/upload";

const columnOf = (type: string) => type.slice(0, type.lastIndexOf("="));

/** Parameters of one group exclude each other. */
function groupOf([name, value]: Parameter): string {
  if (name === "type") return `type ${columnOf(value)}`;
  return name === "row_numbers" ? "key_field" : name;
}

/** An empty value, or the empty type, takes the choice back. */
export function withChoice(choices: Parameter[], choice: Parameter): Parameter[] {
  const [name, value] = choice;
  // Columns and keys belong to one sheet or array.
  const stays = (other: Parameter) =>
    groupOf(other) !== groupOf(choice) &&
    !(["sheet", "records"].includes(name) && /^(?:type|key_field)/.test(groupOf(other)));
  const isEmpty = value === "" || (name === "type" && value.endsWith("="));
  return [...choices.filter(stays), ...(isEmpty ? [] : [choice])];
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
]);

export function described([name, value]: Parameter): string {
  if (name === "type") return `${columnOf(value)}: ${TYPE_NAMES.get(value.slice(value.lastIndexOf("=") + 1)) ?? ""}`;
  if (name === "row_numbers") return "Use row numbers as keys";
  const labels = new Map([
    ["records", "Records in"],
    ["key_field", "Keys from"],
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
