// Collections: the values under a prefix, with search settings of their own.

import { camelCased, snakeCased } from "./json.js";
import type { CallOptions } from "./options.js";
import { segment, withJson } from "./protocol.js";
import type { Transport } from "./transport.js";
import { boundInJson, bytesFromJson, type Key, type WireBytes } from "./values.js";

export interface CollectionSettings {
  /** By default the name and a slash. */
  prefix: Key;
  index: boolean;
  /** Those that are searched, with weights: "title^3". Empty: all. */
  fields: string[];
  /** Whether values get vectors, or from which fields. */
  embed: boolean | string[];
  /** Null: that of the nodes. */
  language: string | null;
  /** Lines such as "tv, television". */
  synonyms: string[];
  /** Orders equal scores: "popularity:desc". */
  tieBreak: string | null;
}

export interface Collection extends CollectionSettings {
  name: string;
  documents: number;
  vectors: number;
  /** False while the index is rebuilt, and the old one answers. */
  ready: boolean;
  /** From 0 to 1. */
  progress: number;
  memoryBytes: number;
  warnings: string[];
}

function collectionOf(shown: { prefix: WireBytes }): Collection {
  return { ...(camelCased(shown) as Collection), prefix: bytesFromJson(shown.prefix) };
}

function pathOf(name: string): string {
  return `/v1/collections/${segment(name)}`;
}

export class Collections {
  /** @internal */
  constructor(private readonly transport: Transport) {}

  /** Creates a collection, or replaces all its settings. Returns the revision. */
  async put(name: string, settings: Partial<CollectionSettings> = {}, options: CallOptions = {}): Promise<number> {
    const body = { ...snakeCased(settings), prefix: settings.prefix && boundInJson(settings.prefix) };
    const request = { ...withJson("PUT", pathOf(name), body), write: true };
    return (await this.transport.json<{ revision: number }>(request, options, "revision")).revision;
  }

  /** Throws `NotFound`. */
  async get(name: string, options: CallOptions = {}): Promise<Collection> {
    return collectionOf(
      await this.transport.json<{ prefix: WireBytes }>({ method: "GET", target: pathOf(name) }, options, "prefix"),
    );
  }

  async list(options: CallOptions = {}): Promise<Collection[]> {
    const request = { method: "GET", target: "/v1/collections" };
    return (
      await this.transport.json<{ collections: { prefix: WireBytes }[] }>(request, options, "collections")
    ).collections.map(collectionOf);
  }

  /** Its keys stay. Throws `NotFound`. */
  async delete(name: string, options: CallOptions = {}): Promise<void> {
    await this.transport.json({ method: "DELETE", target: pathOf(name), write: true }, options);
  }
}
