// Collections: the values under a prefix, with search settings of their own.

import { camelCased, snakeCased } from "./json.js";
import { type CallOptions, listOf } from "./options.js";
import { flag, segment, targetOf, withJson } from "./protocol.js";
import type { Transport } from "./transport.js";
import { boundInJson, bytesFromJson, type Key, keyInJson, type WireBytes } from "./values.js";

/** Puts keys first for a query, or hides them. */
export interface Rule {
  query: string;
  /** Also for queries that have further words. */
  contains?: boolean;
  pin?: Key[];
  hide?: Key[];
}

export interface ClientVectors {
  dimension: number;
  /** By default "cosine". */
  metric?: "cosine" | "inner_product" | "l2";
}

/** Null: the cluster's model. */
interface VectorSource {
  /** The name of a table in `[embedding.models]`. */
  model?: string | null;
  clientVectors?: ClientVectors | null;
}

export interface DropOptions extends CallOptions {
  /** Confirms that keys may lose the vectors that clients gave them. Otherwise that is a `Conflict`. */
  dropVectors?: boolean | undefined;
  /** Confirms that keys which leave the collection may reach an index or a model that it kept them from. */
  exposeKeys?: boolean | undefined;
}

export interface CollectionSettings extends VectorSource {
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
  /** The fields that have points, for `near` and `box`. */
  geo?: string[];
  /** The fields whose markup is left out. */
  html?: string[];
  /** Whole text values are HTML. */
  htmlText?: boolean;
  /** The fields in which parts of words are found. */
  infix?: string[];
  /** For all searches: "in_stock=true^2". */
  boost?: string[];
  rules?: Rule[];
  /** The language in whose alphabetical order strings are sorted. Null: by their bytes. */
  collation?: string | null;
}

/** A setting that is left out stays as it is, and null resets one. */
export type CollectionChange = { [Name in keyof CollectionSettings]?: CollectionSettings[Name] | null };

export interface Collection extends Required<Omit<CollectionSettings, keyof VectorSource>>, VectorSource {
  name: string;
  rules: Required<Rule>[];
  documents: number;
  vectors: number;
  /** False while the index is rebuilt, and the old one answers. */
  ready: boolean;
  /** From 0 to 1. */
  progress: number;
  memoryBytes: number;
  warnings: string[];
}

interface WireCollection {
  prefix: WireBytes;
  rules: { query: string; contains: boolean; pin: WireBytes[]; hide: WireBytes[] }[];
}

function collectionOf(shown: WireCollection): Collection {
  return {
    ...(camelCased(shown) as Collection),
    prefix: bytesFromJson(shown.prefix),
    rules: shown.rules.map((rule) => ({
      ...rule,
      pin: rule.pin.map(bytesFromJson),
      hide: rule.hide.map(bytesFromJson),
    })),
  };
}

function ruleInJson({ pin, hide, ...others }: Rule): object {
  return {
    ...others,
    pin: pin && listOf("pin", pin).map(keyInJson),
    hide: hide && listOf("hide", hide).map(keyInJson),
  };
}

function settingsInJson(settings: CollectionChange): object {
  const { prefix, rules, ...others } = settings;
  return { ...snakeCased(others), prefix: prefix && boundInJson(prefix), rules: rules && rules.map(ruleInJson) };
}

function pathOf(name: string, { dropVectors, exposeKeys }: DropOptions = {}): string {
  const confirmed = { drop_vectors: flag(dropVectors), expose_keys: flag(exposeKeys) };
  return targetOf(`/v1/collections/${segment(name)}`, confirmed);
}

export class Collections {
  /** @internal */
  constructor(private readonly transport: Transport) {}

  /** Creates a collection, or changes the settings that are given. Returns the revision. */
  async put(name: string, settings: CollectionChange = {}, options: DropOptions = {}): Promise<number> {
    const request = { ...withJson("PUT", pathOf(name, options), settingsInJson(settings)), write: true };
    return (await this.transport.json<{ revision: number }>(request, options, "revision")).revision;
  }

  /** Throws `NotFound`. */
  async get(name: string, options: CallOptions = {}): Promise<Collection> {
    return collectionOf(
      await this.transport.json<WireCollection>({ method: "GET", target: pathOf(name) }, options, "prefix"),
    );
  }

  async list(options: CallOptions = {}): Promise<Collection[]> {
    const request = { method: "GET", target: "/v1/collections" };
    return (
      await this.transport.json<{ collections: WireCollection[] }>(request, options, "collections")
    ).collections.map(collectionOf);
  }

  /** Its keys stay. Throws `NotFound`. */
  async delete(name: string, options: DropOptions = {}): Promise<void> {
    await this.transport.json({ method: "DELETE", target: pathOf(name, options), write: true }, options);
  }
}
