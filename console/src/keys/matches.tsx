// The keys whose names contain a text. The node looks at one page of keys for each request.

import { useState } from "preact/hooks";
import { type Bytes, fromWire, shown } from "../lib/bytes";
import { counted } from "../lib/format";
import { link } from "../lib/route";
import { useLoad } from "../node/hooks";
import { pagesOf } from "../node/pages";
import { Failed } from "../ui/feedback";

const MATCHES_MAX = 200;
const TYPING_PAUSE_MS = 200;

export function Matches({ prefix, part }: { prefix: Bytes; part: Bytes }) {
  const [keys, setKeys] = useState<Bytes[]>([]);
  const search = async (signal: AbortSignal) => {
    let found: Bytes[] = [];
    for await (const items of pagesOf(prefix, { contains: part, keys_only: true }, signal)) {
      if (items.length > 0) found = [...found, ...items.map(({ key }) => fromWire(key))].slice(0, MATCHES_MAX);
      if (!signal.aborted) setKeys(found);
      if (found.length === MATCHES_MAX) break;
    }
  };
  const { loading, failure, reload } = useLoad(search, [prefix, part], TYPING_PAUSE_MS);
  const total = keys.length === MATCHES_MAX ? `The first ${MATCHES_MAX} keys` : counted(keys.length, "key");
  return (
    <div class="matches">
      <Failed failure={failure} retry={reload} />
      <p class="muted" role="status">
        {loading ? "Looking…" : !failure && total}
      </p>
      <ul aria-label="Matching keys">
        {keys.map((key) => (
          <li key={key}>
            <a class="key" href={link("keys", { key })}>
              {shown(key)}
            </a>
          </li>
        ))}
      </ul>
    </div>
  );
}
