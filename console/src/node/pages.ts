import type { Bytes } from "../lib/bytes";
import { parseKeepingValues } from "../lib/json";
import { readPage } from "./actions";
import type { Item, Page } from "./documents";
import { send } from "./send";

/** The keys with a prefix, all at one revision. Values have their stored bytes. */
export async function* pagesOf(
  prefix: Bytes,
  options: Parameters<typeof readPage>[1],
  signal?: AbortSignal,
): AsyncGenerator<Item[]> {
  for (let cursor: string | null | undefined; cursor !== null;) {
    const { body } = await send(readPage(prefix, { ...options, cursor }), { signal });
    const page = parseKeepingValues(new TextDecoder().decode(body), true) as Page;
    yield page.items;
    cursor = page.cursor;
  }
}
