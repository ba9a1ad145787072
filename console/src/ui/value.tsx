// Stored values and their differences, always as text.

import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { hexDump, toText } from "../lib/bytes";
import { diff, type DiffLine, folded } from "../lib/diff";
import { counted, number } from "../lib/format";
import { indent, tokens } from "../lib/json";
import { type Kind, KIND_NAMES, readable, type Value } from "../lib/value";

// More would make the page slow.
const CHARACTERS_MAX = 100_000;
const BYTES_MAX = 16_384;
const DIFF_LINES_MAX = 200;
const DIFF_CONTEXT_CHARACTERS = 200;

function coloured(json: string): ComponentChildren[] {
  const parts: ComponentChildren[] = [];
  let end = 0;
  for (const { token, at } of tokens(json)) {
    if ("{}[]:,".includes(token)) continue;
    const kind = json[at + token.length] === ":" ? "name" : token.startsWith('"') ? "string" : "literal";
    parts.push(json.slice(end, at), <span class={`json-${kind}`}>{token}</span>);
    end = at + token.length;
  }
  return [...parts, json.slice(end)];
}

function contentOf({ bytes }: Value, as: Kind): { content: ComponentChildren; cut: boolean } {
  const text = as === "bytes" ? null : toText(bytes);
  if (text === null) return { content: hexDump(bytes.slice(0, BYTES_MAX)), cut: bytes.length > BYTES_MAX };
  const start = text.slice(0, CHARACTERS_MAX);
  return { content: as === "json" ? coloured(indent(start)) : start, cut: start !== text };
}

export function ValueView({ value, as = value.kind }: { value: Value; as?: Kind }) {
  const { content, cut } = useMemo(() => contentOf(value, as), [value.bytes, as]);
  if (value.bytes === "") return <p class="code muted">The value is empty.</p>;
  return (
    <>
      <pre class={`code as-${as}`} tabIndex={0}>
        {content}
      </pre>
      {cut && <p class="muted">This is only the beginning of the value.</p>}
    </>
  );
}

function Line({ line: { change, text: whole, differs: inWhole = [0, 0] } }: { line: DiffLine }) {
  // Of a line that is too long, the part around the difference is shown.
  const start = whole.length > CHARACTERS_MAX ? Math.max(0, inWhole[0] - DIFF_CONTEXT_CHARACTERS) : 0;
  const text = whole.slice(start, start + CHARACTERS_MAX) + (whole.length > start + CHARACTERS_MAX ? "…" : "");
  const differs: [number, number] = [inWhole[0] - start, inWhole[1] - start];
  const Tag = ({ same: "span", removed: "del", added: "ins" } as const)[change];
  const changed = text.slice(...differs);
  return (
    <Tag class="line">
      {start > 0 && "…"}
      {text.slice(0, differs[0])}
      {changed && <mark>{changed}</mark>}
      {text.slice(differs[1])}
    </Tag>
  );
}

/** Null: the key is absent. `only`: one side of the comparison. */
export function Diff({
  before,
  after,
  only,
}: {
  before: Value | null;
  after: Value | null;
  only?: "before" | "after";
}) {
  const lines = useMemo(
    () => folded(diff(before && readable(before), after && readable(after)), only ? 12 : 3),
    [before?.bytes, before?.kind, after?.bytes, after?.kind, only],
  );
  const hidden = only && (only === "before" ? "added" : "removed");
  const kept = lines.filter((line) => typeof line === "number" || line.change !== hidden);
  const same = lines.every((line) => typeof line === "number");
  const retyped = before && after && before.kind !== after.kind;
  if (same && only && after) return <ValueView value={after} />;
  return (
    <>
      {retyped && !only && (
        <p class="muted">
          The type changes from {KIND_NAMES[before.kind]} to {KIND_NAMES[after.kind]}.
        </p>
      )}
      {same ? (
        <p class="code muted">{before?.bytes === after?.bytes ? "The value is the same." : "Only the form differs."}</p>
      ) : (
        <pre class="code diff" tabIndex={0}>
          {kept
            .slice(0, DIFF_LINES_MAX)
            .map((line) =>
              typeof line === "number" ? (
                <span class="line fold">{counted(line, "unchanged line")}</span>
              ) : (
                <Line line={line} />
              ),
            )}
          {kept.length > DIFF_LINES_MAX && (
            <span class="line fold">{number(kept.length - DIFF_LINES_MAX)} more lines are not shown</span>
          )}
        </pre>
      )}
    </>
  );
}
