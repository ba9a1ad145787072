// State that several components share.

import { useLayoutEffect, useState } from "preact/hooks";

export class Store<T extends object> {
  readonly #listeners = new Set<() => void>();
  #state: T;

  constructor(state: T) {
    this.#state = state;
  }

  get state(): T {
    return this.#state;
  }

  update(changes: Partial<T>): void {
    this.#state = { ...this.#state, ...changes };
    for (const listener of this.#listeners) listener();
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

/** Renders the component again when the selected part changes. */
export function useStore<T extends object, Part>(store: Store<T>, select: (state: T) => Part): Part {
  const [, setPart] = useState(() => select(store.state));
  useLayoutEffect(() => {
    const follow = () => setPart(() => select(store.state));
    follow();
    return store.subscribe(follow);
  }, [store]);
  return select(store.state);
}
