// Differences between two texts, by lines.

export interface DiffLine {
  change: "same" | "removed" | "added";
  text: string;
  /** The part that differs from the line which this one replaces, or is replaced by. */
  differs?: [number, number];
}

/** Beyond this many pairs of lines, the part between the first and the last difference counts as replaced. */
const PAIRS_MAX = 4_000_000;

/** The lengths of the common beginning and end, which do not overlap. */
function commonEnds<T>(a: ArrayLike<T>, b: ArrayLike<T>): [number, number] {
  const shorter = Math.min(a.length, b.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && a[head] === b[head]) head++;
  while (head + tail < shorter && a[a.length - 1 - tail] === b[b.length - 1 - tail]) tail++;
  return [head, tail];
}

const marked = (lines: string[], change: DiffLine["change"]): DiffLine[] => lines.map((text) => ({ change, text }));

/** By the longest common subsequence. */
function align(a: string[], b: string[]): DiffLine[] {
  if (a.length * b.length > PAIRS_MAX) return [...marked(a, "removed"), ...marked(b, "added")];
  const width = b.length + 1;
  const table = new Uint16Array((a.length + 1) * width);
  const common = (i: number, j: number) => table[i * width + j] ?? 0;
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      table[i * width + j] = a[i] === b[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
    }
  }
  const lines: DiffLine[] = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    if (a[i] === b[j]) {
      lines.push({ change: "same", text: a[i++] ?? "" });
      j++;
    } else if (j === b.length || (i < a.length && common(i + 1, j) >= common(i, j + 1))) {
      lines.push({ change: "removed", text: a[i++] ?? "" });
    } else {
      lines.push({ change: "added", text: b[j++] ?? "" });
    }
  }
  return lines;
}

function markWords(removed: DiffLine, added: DiffLine): void {
  const words = (text: string) => text.match(/[\p{L}\p{N}]+|[^]/gu) ?? [];
  const [head, tail] = commonEnds(words(removed.text), words(added.text));
  for (const line of [removed, added]) {
    const all = words(line.text);
    line.differs = [all.slice(0, head).join("").length, all.slice(0, all.length - tail).join("").length];
  }
}

export function diff(before: string | null, after: string | null): DiffLine[] {
  const a = before?.split("\n") ?? [];
  const b = after?.split("\n") ?? [];
  const [head, tail] = commonEnds(a, b);
  const middle = align(a.slice(head, a.length - tail), b.slice(head, b.length - tail));
  let unpaired: DiffLine[] = [];
  let paired = 0;
  for (const line of middle) {
    if (line.change === "same") [unpaired, paired] = [[], 0];
    if (line.change === "removed") unpaired.push(line);
    const replaced = line.change === "added" && unpaired[paired];
    if (!replaced) continue;
    markWords(replaced, line);
    paired++;
  }
  return [...marked(a.slice(0, head), "same"), ...middle, ...marked(a.slice(a.length - tail), "same")];
}

/** Replaces each run of lines that are far from a change by their number. */
export function folded(lines: DiffLine[], context = 3): (DiffLine | number)[] {
  const out: (DiffLine | number)[] = [];
  lines.forEach((line, at) => {
    const last = out.at(-1);
    const near = lines.slice(Math.max(0, at - context), at + context + 1);
    if (near.some((one) => one.change !== "same")) out.push(line);
    else if (typeof last === "number") out[out.length - 1] = last + 1;
    else out.push(1);
  });
  return out;
}
