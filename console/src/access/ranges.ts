// The ranges of a role, which etcd's clients and the command line make.

import { fromWire, shown } from "../lib/bytes";
import type { RoleRange } from "../node/documents";

export function rangeShown(range: RoleRange): string {
  const [start, end] = [fromWire(range.start), fromWire(range.end)];
  if (end === `${start}\0`) return `the key ${shown(start)}`;
  if (start === "") return end === "" ? "all keys" : `keys before ${shown(end)}`;
  return end === "" ? `keys from ${shown(start)} on` : `keys from ${shown(start)} to before ${shown(end)}`;
}
