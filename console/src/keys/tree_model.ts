// The directories that have been listed, page by page, and the rows that they make.

import { type Bytes, fromWire } from "../lib/bytes";
import { Store } from "../lib/store";
import * as actions from "../node/actions";
import type { Listing } from "../node/documents";
import { ask, type Failure, failureOf } from "../node/send";

/** `count`: of a directory. */
interface Entry {
  path: Bytes;
  count?: number;
}

interface Level {
  entries: Entry[];
  /** Null: all are there. */
  cursor: string | null;
  failure?: Failure;
}

export interface Row extends Entry {
  /** `more` stands for the entries of the directory `path` that are not there yet. */
  kind: "key" | "directory" | "more";
  parent: Bytes;
  depth: number;
  /** Among its siblings, from 1, and their number: -1 if it is not known. */
  place: [number, number];
  failure?: Failure;
}

export interface TreeState {
  levels: ReadonlyMap<Bytes, Level>;
  open: ReadonlySet<Bytes>;
}

/** A refresh reads at most this many entries of each directory again; scrolling brings the others. */
const REFRESHED_MAX = 2000;

export class Tree extends Store<TreeState> {
  readonly root: Bytes;
  readonly #requests = new Map<Bytes, AbortController>();
  readonly #outdated = new Set<Bytes>();

  constructor(root: Bytes) {
    super({ levels: new Map(), open: new Set() });
    this.root = root;
  }

  setOpen(directory: Bytes, on: boolean): void {
    const open = new Set(this.state.open);
    const levels = new Map(this.state.levels);
    if (on) open.add(directory);
    else open.delete(directory);
    for (const path of levels.keys()) if (!on && path.startsWith(directory)) levels.delete(path);
    this.update({ open, levels });
  }

  /** Opens the directories on the way to a key. */
  reveal(key: Bytes): void {
    if (!key.startsWith(this.root)) return;
    for (let at = key.indexOf("/", this.root.length); at !== -1; at = key.indexOf("/", at + 1)) {
      this.setOpen(key.slice(0, at + 1), true);
    }
  }

  loadMore(directory: Bytes): void {
    const level = this.state.levels.get(directory) ?? { entries: [], cursor: "" };
    if (!this.#requests.has(directory)) void this.#load(directory, level, level.entries.length + 1);
  }

  refresh(): void {
    for (const directory of this.state.levels.keys()) this.#reload(directory);
  }

  /** As refresh(), for the directories in which these keys have come or gone. It waits for a load under way. */
  follow(keys: Bytes[]): void {
    for (const directory of this.state.levels.keys()) {
      if (keys.some((key) => key.startsWith(directory))) this.#outdated.add(directory);
    }
    for (const directory of this.#outdated) {
      if (this.#requests.has(directory)) continue;
      this.#outdated.delete(directory);
      if (this.state.levels.has(directory)) this.#reload(directory);
    }
  }

  cancel(): void {
    for (const request of this.#requests.values()) request.abort();
  }

  #reload(directory: Bytes): void {
    const listed = this.state.levels.get(directory)?.entries.length ?? 0;
    void this.#load(directory, { entries: [], cursor: "" }, Math.min(listed || 1, REFRESHED_MAX));
  }

  async #load(directory: Bytes, { entries, cursor }: Level, wanted: number): Promise<void> {
    const request = new AbortController();
    this.#requests.get(directory)?.abort();
    this.#requests.set(directory, request);
    let level: Level;
    try {
      while (cursor !== null && entries.length < wanted) {
        const page: Listing = await ask<Listing>(actions.listDirectory(directory, cursor), request);
        const found: Entry[] = [
          ...page.directories.map(({ prefix, count }) => ({ path: fromWire(prefix), count })),
          ...page.items.map(({ key }) => ({ path: fromWire(key) })),
        ];
        entries = entries.concat(found.sort((a, b) => (a.path < b.path ? -1 : 1)));
        cursor = page.cursor;
      }
      level = { entries, cursor };
    } catch (error) {
      level = { entries, cursor, failure: failureOf(error) };
    }
    if (request.signal.aborted) return;
    this.#requests.delete(directory);
    this.update({ levels: new Map(this.state.levels).set(directory, level) });
  }
}

export function rowsOf({ levels, open }: TreeState, root: Bytes): Row[] {
  const rows: Row[] = [];
  const add = (parent: Bytes, depth: number) => {
    const { entries, cursor, failure }: Level = levels.get(parent) ?? { entries: [], cursor: "" };
    const siblings = cursor === null ? entries.length : -1;
    entries.forEach((entry, at) => {
      const kind = entry.count === undefined ? "key" : "directory";
      rows.push({ ...entry, kind, parent, depth, place: [at + 1, siblings] });
      if (kind === "directory" && open.has(entry.path)) add(entry.path, depth + 1);
    });
    if (cursor === null) return;
    rows.push({ kind: "more", path: parent, parent, depth, place: [entries.length + 1, -1], failure });
  };
  add(root, 0);
  return rows;
}
