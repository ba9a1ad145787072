// Everything that the console asks of a node: the request that it sends, and the same as a call of each client.

import { type Bytes, fromText, fromWire, percentEncode, toText, toWire, type WireKey } from "../lib/bytes";
import { MEDIA_TYPES, type Value } from "../lib/value";
import type { CollectionSettings } from "./documents";
import * as quoting from "./quoting";
import { argumentsOf, Code, instanceOf, keyCode, stringLiteral } from "./quoting";
import { session } from "./session";

export interface Action {
  method: string;
  target: string;
  headers?: Record<string, string>;
  body?: Bytes;
  /** By default all methods but GET write. */
  write?: boolean;
  /** For how long the node may hold it. */
  waitsMs?: number;
  python?: string;
  javascript?: string;
  /** What is offered for copying instead: without a password, or without what only the page needs. */
  shownAs?: Action;
}

const DIRECTORY_PAGE = 100;
/** All tabs share a browser's six connections to a node, so none may hold one for long. */
const WATCH_WAIT_MS = 1000;

function target(path: string, parameters: Record<string, Bytes | number | boolean | undefined>): string {
  const pairs = Object.entries(parameters).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${percentEncode(String(value))}`,
  );
  return pairs.length > 0 ? `${path}?${pairs.join("&")}` : path;
}

const named = (path: string, name: string) => `${path}/${encodeURIComponent(name)}`;
const get = (path: string, parameters = {}): Action => ({ method: "GET", target: target(path, parameters) });

function withJson(method: string, path: string, body: object): Action {
  return { method, target: path, headers: { "Content-Type": MEDIA_TYPES.json }, body: fromText(JSON.stringify(body)) };
}

/** `python`, `javascript`: the names of the method. */
function calls(python: string, javascript: string, args: Code, print = false) {
  const [py, js] = [`db.${python}(${args.python})`, `await db.${javascript}(${args.javascript})`];
  return print ? { python: `print(${py})`, javascript: `console.log(${js});` } : { python: py, javascript: `${js};` };
}

const removal = (path: string, python: string, javascript: string) => (name: string) => ({
  method: "DELETE",
  target: named(path, name),
  ...calls(python, javascript, argumentsOf([name])),
});

const loop = (name: string, call: string) => `for ${name} in db.${call}:\n    print(${name})`;

/** Without a quorum only the node's own copy can be read. */
const freshness = () => (session.state.reach === "no-quorum" ? { consistency: "stale" } : {});

/**
 * Makes a change of a user, role or collection depend on what the page has shown of it. Undefined: it did not exist.
 * Copied code is for later, so it has no such condition.
 */
export function ifStill(seen: { etag?: string } | undefined, action: Action): Action {
  const condition = { [seen ? "If-Match" : "If-None-Match"]: seen?.etag ? `"${seen.etag}"` : "*" };
  return { ...action, headers: { ...action.headers, ...condition }, shownAs: action.shownAs ?? action };
}

// Keys

export function listDirectory(prefix: Bytes, cursor = ""): Action {
  const args = argumentsOf([keyCode(prefix)]);
  const page = { keys_only: true, limit: DIRECTORY_PAGE, cursor: cursor || undefined };
  return {
    ...get("/v1/kv", { prefix, delimiter: "/", ...page, ...freshness() }),
    shownAs: {
      ...get("/v1/kv", { prefix, delimiter: "/" }),
      ...calls("", "listDirectory", args, true),
      python: loop("entry", `list_directory(${args.python})`),
    },
  };
}

export function countKeys(prefix: Bytes): Action {
  return get("/v1/kv", { prefix, count: true, ...freshness() });
}

interface PageOptions {
  cursor?: string;
  contains?: Bytes;
  keys_only?: boolean;
  vectors?: boolean;
  limit?: number;
  start?: Bytes;
  end?: Bytes;
}

export const readPage = (prefix: Bytes, options: PageOptions): Action =>
  get("/v1/kv", { prefix, ...options, ...freshness() });

export const transact = (body: string): Action => ({ ...withJson("POST", "/v1/txn", {}), body: fromText(body) });

export const leases = (): Action => get("/v1/leases", freshness());
export const keysOfLease = (lease: string, limit: number): Action =>
  get(`/v1/leases/${lease}`, { limit, ...freshness() });

export const getKey = (key: Bytes, revision?: number): Action => ({
  ...get("/v1/kv", { key, revision, ...freshness() }),
  ...calls("get", "get", argumentsOf([keyCode(key)], { revision }), true),
});

/** A page with the key itself, without its value. */
export const getVector = (key: Bytes): Action =>
  get("/v1/kv", { prefix: key, limit: 1, keys_only: true, vectors: true, ...freshness() });

export function versions(key: Bytes, before?: number, limit?: number): Action {
  const args = argumentsOf([keyCode(key)]);
  return {
    ...get("/v1/versions", { key, before, limit, ...freshness() }),
    ...calls("", "versions", args, true),
    python: loop("version", `versions(${args.python})`),
  };
}

function valueCode({ kind, bytes }: Value): Code {
  const text = kind === "bytes" ? null : toText(bytes);
  if (text === null) return new Code(quoting.pythonBytes(bytes), quoting.javascriptBytes(bytes));
  if (kind === "text") return new Code(stringLiteral(text));
  const raw = `new Raw(${stringLiteral(text)}, "${MEDIA_TYPES.json}")`;
  return new Code(quoting.pythonJson(text), quoting.survivesParsing(text) ? quoting.javascriptJson(text) : raw);
}

/** `replaced`: the value which must still be there; null: the key must be absent. */
export function putKey(
  key: Bytes,
  value: Value,
  replaced: { revision: number; hasClientVector: boolean } | null,
  end: { ttl?: string; lease?: string },
): Action {
  const revision = replaced?.revision ?? null;
  const keep = replaced?.hasClientVector || undefined;
  const { ttl, lease } = end;
  const options = {
    ...(revision === null ? { if_absent: true } : { if_revision: revision }),
    ttl,
    lease: lease && new Code(lease, Number.isSafeInteger(Number(lease)) ? lease : `${lease}n`),
    keep_vector: keep,
  };
  return {
    method: "PUT",
    target: target("/v1/kv", { key, ttl: ttl && fromText(ttl), lease, vector: keep && "keep" }),
    headers: {
      "Content-Type": MEDIA_TYPES[value.kind],
      ...(revision === null ? { "If-None-Match": "*" } : { "If-Match": `"${revision}"` }),
    },
    body: value.bytes,
    ...calls("set", "set", argumentsOf([keyCode(key), valueCode(value)], options)),
    ...(value.kind === "json" && !quoting.survivesPython(value.bytes) && { python: undefined }),
  };
}

export const deleteKey = (key: Bytes, revision: number): Action => ({
  method: "DELETE",
  target: target("/v1/kv", { key }),
  headers: { "If-Match": `"${revision}"` },
  ...calls("delete", "delete", argumentsOf([keyCode(key)], { if_revision: revision })),
});

// Watching

/** Every user may read an empty range. */
export const newestRevision = (): Action => get("/v1/kv", { start: "0", end: "0" });

function longPoll(parameters: object, from: number | undefined): Action {
  return {
    ...get("/v1/watch", { ...parameters, from_revision: from, wait: `${WATCH_WAIT_MS}ms` }),
    waitsMs: WATCH_WAIT_MS,
  };
}

export const watchKey = (key: Bytes, from: number): Action => longPoll({ key, values: false }, from);

export const watchKeys = (prefix: Bytes, from: number): Action => longPoll({ prefix, values: false }, from);

export function watchPrefix(prefix: Bytes, filter: string, from?: number): Action {
  const parameters = { prefix, filter: fromText(filter) || undefined, previous: true };
  const args = argumentsOf([keyCode(prefix)], { filter: filter || undefined, previous: true });
  return {
    ...longPoll(parameters, from),
    shownAs: {
      ...get("/v1/watch", parameters),
      python: loop("event", `watch(${args.python})`),
      javascript: `for await (const event of db.watch(${args.javascript})) console.log(event);`,
    },
  };
}

// Search

export type TimeUnit = "hour" | "day" | "week" | "month" | "quarter" | "year";

export interface Facet {
  field: string;
  limit?: number;
  query?: string;
  /** Counts buckets: those of a unit of time, or those between ascending bounds. */
  by?: TimeUnit | number[];
  zone?: string;
  stats?: string[];
}

export interface Search {
  q: string;
  mode?: "text" | "semantic" | "hybrid";
  like?: WireKey;
  as_you_type?: boolean;
  fill?: number;
  relevant?: boolean;
  relevant_after_filter?: boolean;
  min_similarity?: "auto";
  collection?: string;
  prefix?: string;
  filter?: string;
  sort?: string;
  near?: { field?: string; lat: number; lng: number; radius?: string };
  box?: { field?: string; south: number; west: number; north: number; east: number };
  boost?: string[];
  distinct?: string;
  group_size?: number;
  facets?: Facet[];
  limit?: number;
  offset?: number;
  paged?: boolean;
  explain?: boolean;
  values?: boolean;
  highlights?: boolean;
}

export function search({ q, ...options }: Search): Action {
  const near = options.near && instanceOf("Near", options.near);
  const box = options.box && instanceOf("Box", options.box);
  const like = options.like && keyCode(fromWire(options.like));
  return {
    ...withJson("POST", "/v1/search", { q, syntax: "plain", ...options, ...freshness() }),
    write: false,
    ...calls("search", "search", argumentsOf([q], { ...options, near, box, like }), true),
  };
}

export function vectorsOf(keys: WireKey[]): Action {
  const only = { values: false, highlights: false, include_vectors: true, vector_format: "base64" };
  const body = { q: "*", keys, limit: keys.length, ...only, ...freshness() };
  return { ...withJson("POST", "/v1/search", body), write: false };
}

/** A cursor may be too long for an address. */
export const nextHits = (cursor: string, limit: number): Action => ({
  ...withJson("POST", "/v1/search", { cursor, limit }),
  write: false,
});

/** Deletes, unless there is a `patch`. */
type Where = Pick<Search, "collection" | "prefix" | "filter"> & { strict: boolean };

export function changeWhere(where: Where, patch?: object): Action {
  const verb = patch ? "patch" : "delete";
  return {
    ...withJson("POST", `/v1/search/${verb}`, { ...where, patch }),
    ...calls(`${verb}_where`, `${verb}Where`, argumentsOf([], { ...where, patch }), true),
  };
}

export const collections = (): Action => ({
  ...get("/v1/collections"),
  ...calls("collections", "collections.list", argumentsOf([]), true),
});

/** A parameter with which a change of a collection confirms a loss. */
export type Confirmation = "drop_vectors" | "expose_keys";

/** The target and the arguments of a change of a collection. */
function collectionChange(name: string, settings: object, confirmed: Confirmation[]): [string, Code] {
  const [path, args] = [named("/v1/collections", name), argumentsOf([name], settings)];
  if (confirmed.length === 0) return [path, args];
  const query = confirmed.map((flag) => `${flag}=true`).join("&");
  return [`${path}?${query}`, argumentsOf([args], Object.fromEntries(confirmed.map((flag) => [flag, true])))];
}

export function putCollection(name: string, settings: CollectionSettings, confirmed: Confirmation[] = []): Action {
  const key = (wire: WireKey) => keyCode(fromWire(wire));
  const rules = settings.rules.map((rule) =>
    instanceOf("Rule", { ...rule, pin: rule.pin.map(key), hide: rule.hide.map(key) }),
  );
  // Empty settings are named too, because the others stay as they are.
  const [path, args] = collectionChange(name, { ...settings, prefix: key(settings.prefix), rules }, confirmed);
  return {
    ...withJson("PUT", path, settings),
    ...calls("put_collection", "collections.put", args),
  };
}

export function removeCollection(name: string, confirmed: Confirmation[]): Action {
  const [path, args] = collectionChange(name, {}, confirmed);
  return { method: "DELETE", target: path, ...calls("remove_collection", "collections.delete", args) };
}

// The cluster

export const status = (): Action => ({ ...get("/v1/cluster"), ...calls("cluster", "cluster", argumentsOf([]), true) });
export const recentMetrics = (after: number): Action => get("/v1/metrics/recent", { after });

// Access

export const whoami = (): Action => ({ ...get("/v1/whoami"), ...calls("whoami", "whoami", argumentsOf([]), true) });

export const list = (what: "users" | "roles" | "tokens"): Action => ({
  ...get(`/v1/${what}`),
  javascript: `console.log(await db.access.${what}());`,
});

const PASSWORD_SHOWN = "PASSWORD";

export function login(user: string, password: string, local?: true): Action {
  const withPassword = (text: string) => ({
    ...withJson("POST", "/v1/login", { user, password: text, local }),
    ...calls("login", "login", argumentsOf([user, text])),
    write: false, // a repetition only makes another token
  });
  return { ...withPassword(password), shownAs: withPassword(PASSWORD_SHOWN) };
}

/** An empty password leaves the present one. */
export function putUser(name: string, roles: string[], password: string): Action {
  const withPassword = (text: string) => {
    const user = { roles, password: text || undefined };
    return {
      ...withJson("PUT", named("/v1/users", name), user),
      ...calls("put_user", "access.putUser", argumentsOf([name], user)),
    };
  };
  return { ...withPassword(password), shownAs: withPassword(password && PASSWORD_SHOWN) };
}

export interface RoleKeys {
  prefixes: Bytes[];
  ranges: [start: Bytes, end: Bytes][];
}

export function putRole(name: string, read: RoleKeys, write: RoleKeys, cluster: string[]): Action {
  const members = <T>(key: (bytes: Bytes) => T, range: (start: T, end: T) => object) => {
    const listed = ({ ranges }: RoleKeys) =>
      ranges.length > 0 ? ranges.map(([start, end]) => range(key(start), key(end))) : undefined;
    const prefixes = { read: read.prefixes.map(key), write: write.prefixes.map(key) };
    return { ...prefixes, cluster, read_ranges: listed(read), write_ranges: listed(write) };
  };
  const body = members(toWire, (start, end) => ({ start, end }));
  const options = members(keyCode, (start, end) => [start, end]);
  return {
    ...withJson("PUT", named("/v1/roles", name), body),
    ...calls("put_role", "access.putRole", argumentsOf([name], options)),
  };
}

export const createToken = (user: string, name: string, ttl: string): Action => ({
  ...withJson("POST", "/v1/tokens", { user, name, ttl }),
  ...calls("create_token", "access.createToken", argumentsOf([user], { name, ttl }), true),
});

export const signingKeys = (): Action => ({
  ...get("/v1/signing-keys"),
  ...calls("signing_keys", "access.signingKeys", argumentsOf([]), true),
});

const signingKeyPath = (user: string, id: string) => named(named("/v1/signing-keys", user), id);

export const putSigningKey = (user: string, id: string, pem: string): Action => ({
  ...withJson("PUT", signingKeyPath(user, id), { public_key: pem }),
  ...calls("put_signing_key", "access.putSigningKey", argumentsOf([user, id, pem])),
});

export const removeSigningKey = (user: string, id: string): Action => ({
  method: "DELETE",
  target: signingKeyPath(user, id),
  ...calls("remove_signing_key", "access.removeSigningKey", argumentsOf([user, id])),
});

export const removeUser = removal("/v1/users", "remove_user", "access.removeUser");
export const removeRole = removal("/v1/roles", "remove_role", "access.removeRole");
export const revokeToken = removal("/v1/tokens", "revoke_token", "access.revokeToken");
