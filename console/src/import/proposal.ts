// Which columns of a table to search and to embed. Addresses and counts make hits worse, and embedding slower.

import { cellsOf, cellText } from "../lib/cells";
import type { Imported } from "../node/documents";
import { isAddress, isCoordinate, isIdentifier } from "../search/facet_choice";

export interface Proposal {
  /** The columns that can be searched. */
  columns: string[];
  /** Those of them that have text. */
  texts: string[];
  searched: string[];
  embedded: string[];
}

/** Of the settings of a collection. */
const FIELDS_MAX = 64;
/** People type these numbers to find a record. */
const CODE = /(?:^|[\W_])(?:isbn|issn|ean|gtin|upc|sku|code|zip|phone|model|number|nr|year)\d*(?:$|[\W_])/i;
const POSTCODE =
  /zip.?code|post(?:al)?.?(?:code|nr|num)|postleitzahl|(?:^|[\W_])(?:postal|plz|cap|cep|cp|npa|pincode)(?:$|[\W_])/i;

/** Without the name of its column, a yes or a number with its unit has no meaning. */
const ANSWER = /^(?:yes|no|true|false|n\/a|[\d.,]+ ?\p{L}{1,4})$/iu;

/** One cell may list several, also as JSON. */
const hasOnlyAddresses = (text: string) =>
  isAddress(text) || text.split(/[\s"'[\]]+/).every((one) => /^[,;|]?$/.test(one) || isAddress(one));

const isCode = (column: string) =>
  [CODE, POSTCODE].some((names) => names.test(column.replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2"))) || isIdentifier(column);

/** `typeOf` returns the type that a column gets. Undefined: none of these columns is worth searching. */
export function proposalFor(
  { first = [] }: Imported,
  columns: string[],
  typeOf: (column: string) => string,
): Proposal | undefined {
  const names = columns.filter((one) => !["point", "boolean"].includes(typeOf(one)));
  // In the list of searched fields, ^ begins a weight.
  if (names.length === 0 || names.length > FIELDS_MAX || names.some((one) => one === "" || one.includes("^")))
    return undefined;
  const rows = first.flatMap((one) => ("key" in one ? cellsOf(one.value) : []));
  const samplesOf = (column: string) => rows.map((row) => cellText(row.get(column))).filter(Boolean);
  const mostly = (column: string, holds: (text: string) => boolean) =>
    2 * samplesOf(column).filter(holds).length > samplesOf(column).length;
  const texts = names.filter((one) => ["text", "list"].includes(typeOf(one)));
  const searched = names.filter((one) =>
    texts.includes(one) ? !mostly(one, hasOnlyAddresses) : isCode(one) && !isCoordinate(one),
  );
  const says = (column: string) =>
    !mostly(column, (text) => !/\p{L}{2}|\p{Lo}/u.test(text) || ANSWER.test(text));
  const embedded = searched.filter((one) => texts.includes(one) && !isCode(one) && says(one));
  return searched.length > 0 ? { columns: names, texts, searched, embedded } : undefined;
}
