// One key as the cluster has it.

import type { Bytes } from "../lib/bytes";
import { fromArray } from "../lib/bytes";
import { kindOf, type Value } from "../lib/value";
import * as actions from "../node/actions";
import { ask, Failure, send } from "../node/send";

export interface Stored extends Value {
  /** That wrote it. */
  revision: number;
  /** On the clock of performance.now(). */
  expiresAt: number | null;
  lease: string | null;
  /** Nobody could make it again, so an edit keeps it. Known for the newest value only. */
  hasClientVector: boolean;
}

async function hasClientVector(key: Bytes, signal?: AbortSignal): Promise<boolean> {
  const { items } = await ask<{ items: { vector_source?: string }[] }>(actions.getVector(key), { signal });
  return items[0]?.vector_source === "client";
}

/** Null if the key is absent. The value comes without an envelope, which would drop the white space around JSON. */
export async function readKey(key: Bytes, signal?: AbortSignal, revision?: number): Promise<Stored | null> {
  try {
    const { headers, body } = await send(actions.getKey(key, revision), { signal });
    const ttl = headers.get("Troupe-TTL-Ms");
    return {
      kind: kindOf(headers.get("Content-Type") ?? ""),
      bytes: fromArray(body),
      revision: Number(/\d+/.exec(headers.get("ETag") ?? "")?.[0]),
      expiresAt: ttl === null ? null : performance.now() + Number(ttl),
      lease: headers.get("Troupe-Lease"),
      hasClientVector: revision === undefined && (await hasClientVector(key, signal)),
    };
  } catch (error) {
    if (error instanceof Failure && error.problem === "key-not-found") return null;
    throw error;
  }
}
