// The tree of keys. Only the rows in view are in the document.

import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { type Bytes, shown } from "../lib/bytes";
import { number } from "../lib/format";
import { useStore } from "../lib/store";
import { Failed, Slow } from "../ui/feedback";
import { Icon } from "../ui/icon";
import { type Row, rowsOf, type Tree } from "./tree_model";

const ROW_PX = 32;
const ROWS_BESIDE_VIEW = 10;
const ROWS_MAX = 100;

const idOf = (row: Row) => `${row.kind} ${row.path}`;

function RowContent({ row }: { row: Row }) {
  if (row.kind === "more") return <span class="muted">{row.failure ? "Not loaded" : "Loading…"}</span>;
  const name = row.path.slice(row.parent.lastIndexOf("/") + 1);
  return (
    <>
      <Icon name={row.kind === "key" ? "file" : "chevron"} />
      <span class="name" title={shown(row.path)}>
        {shown(name || row.path)}
      </span>
      {row.count !== undefined && <span class="count">{number(row.count)}</span>}
    </>
  );
}

interface Props {
  tree: Tree;
  selected: Bytes | undefined;
  onSelect: (key: Bytes) => void;
  /** A directory was opened or closed. */
  onDirectory: (prefix: Bytes) => void;
}

export function TreeView({ tree, selected, onSelect, onDirectory }: Props) {
  const state = useStore(tree, (now) => now);
  const rows = useMemo(() => rowsOf(state, tree.root), [state, tree]);
  const scroller = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const [activeId, setActiveId] = useState<string | null>(null);
  const first = Math.max(0, Math.floor(top / ROW_PX) - ROWS_BESIDE_VIEW);
  const inView = rows.slice(
    first,
    first + Math.min(Math.ceil(screen.height / ROW_PX) + 2 * ROWS_BESIDE_VIEW, ROWS_MAX),
  );
  const active = useMemo(
    () =>
      Math.max(
        0,
        rows.findIndex((row) => idOf(row) === (activeId ?? `key ${selected ?? ""}`)),
      ),
    [rows, activeId, selected],
  );
  const awaited = inView.filter((row) => row.kind === "more");

  useEffect(() => {
    for (const row of awaited) if (!row.failure) tree.loadMore(row.path);
  });
  useLayoutEffect(() => {
    const element = scroller.current;
    if (!element) return;
    const lowest = (active + 1) * ROW_PX - element.clientHeight;
    element.scrollTop = Math.min(Math.max(element.scrollTop, lowest), active * ROW_PX);
  }, [activeId, rows[active]?.path === selected]);

  const isOpen = (row: Row) => row.kind === "directory" && state.open.has(row.path);
  const moveTo = (at: number) => {
    const row = rows[Math.min(Math.max(at, 0), rows.length - 1)];
    // The last row of a directory that is still loading has no lasting place.
    const lasting = row?.kind === "more" ? rows[rows.indexOf(row) - 1] : row;
    if (lasting) setActiveId(idOf(lasting));
  };
  const choose = (row: Row) => {
    setActiveId(idOf(row));
    if (row.kind === "key") onSelect(row.path);
    if (row.kind !== "directory") return;
    tree.setOpen(row.path, !isOpen(row));
    onDirectory(row.path);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const row = rows[active];
    const steps: Partial<Record<string, number>> = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: 15,
      PageUp: -15,
      Home: -active,
      End: rows.length,
    };
    const step = steps[event.key];
    if (!row || event.altKey) return;
    if (step !== undefined) moveTo(active + step);
    else if (event.key === "Enter" || event.key === " ") choose(row);
    else if (event.key === "ArrowRight" && isOpen(row)) moveTo(active + 1);
    else if (event.key === "ArrowRight" && row.kind === "directory") choose(row);
    else if (event.key === "ArrowLeft" && isOpen(row)) choose(row);
    else if (event.key === "ArrowLeft" && row.depth > 0) setActiveId(`directory ${row.parent}`);
    else return;
    event.preventDefault();
  };

  if (rows.length === 0) return <p class="muted padded">{tree.root ? "No key begins with this." : "No keys yet."}</p>;
  return (
    <>
      <Failed failure={awaited.find((row) => row.failure)?.failure} retry={() => tree.refresh()} />
      <Slow waiting={awaited.some((row) => !row.failure)} />
      <div
        class="tree"
        role="tree"
        aria-label="Keys"
        aria-activedescendant={inView[active - first] && `tree-row-${active}`}
        tabIndex={0}
        ref={scroller}
        onScroll={(event) => setTop(event.currentTarget.scrollTop)}
        onKeyDown={onKeyDown}
      >
        <div style={{ height: `${rows.length * ROW_PX}px`, paddingTop: `${first * ROW_PX}px` }}>
          {inView.map((row, at) => (
            <div
              key={idOf(row)}
              id={`tree-row-${first + at}`}
              role="treeitem"
              class={first + at === active ? "active" : undefined}
              style={{ height: `${ROW_PX}px`, paddingLeft: `${8 + 16 * Math.min(row.depth, 10)}px` }}
              aria-level={row.depth + 1}
              aria-posinset={row.place[0]}
              aria-setsize={row.place[1]}
              aria-expanded={row.kind === "directory" ? isOpen(row) : undefined}
              aria-selected={row.kind === "key" && row.path === selected}
              onClick={() => choose(row)}
            >
              <RowContent row={row} />
            </div>
          ))}
        </div>
      </div>
    </>
  );
}
