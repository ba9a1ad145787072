// The names of fields in filters and orders.

/** A name, which may open the conditions on an element, or the end of those. */
const NAME_OR_END = /(?:"((?:\\.|[^"\\])*)"|([\p{L}\p{N}_]+(?:\.[\p{L}\p{N}_]+)*))(\.\{)?|\}/gu;

export const fieldName = (field: string): string =>
  /^[\p{L}_][\p{L}\p{N}_.]*$/u.test(field) && !/^(?:has|and|or|not)$/i.test(field)
    ? field
    : `"${field.replace(/["\\]/g, "\\$&")}"`;

/** As a key of an order. */
export const sortName = (field: string): string => (/[,:"]|^[-\s]|\s$/.test(field) ? fieldName(field) : field);

/** The words of a text that may be fields. Those in `comments.{author=ada}` get the path of their element. */
export function namesIn(text: string): Set<string> {
  const names = new Set<string>();
  const elements: string[] = [];
  for (const [token, quoted, plain, opens] of text.matchAll(NAME_OR_END)) {
    const name = plain ?? quoted?.replace(/\\(.)/g, "$1") ?? "";
    if (token === "}") elements.pop();
    else if (opens) elements.push(name);
    else names.add([...elements, name].join("."));
  }
  return names;
}
