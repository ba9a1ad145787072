// What a client is told when it is made.

import { InvalidRequest } from "./errors.js";
import { checkNames, type Duration, milliseconds } from "./options.js";
import { inBrowser } from "./runtime.js";
import { checkedToken, type TokenFunction, TokenSource } from "./token_source.js";

/** A cluster remembers an Idempotency-Key for ten minutes. After that a retry would count as a new write. */
const TIMEOUT_MAX = 300_000;
const OWN_HEADERS = /^(?:accept|content-length|content-type|idempotency-key|if-match|if-none-match)$/i;
/** A program that stores such values on purpose would otherwise log a line for each write. */
const WARNINGS_MAX = 10;

export interface ClientOptions {
  /**
   * Names the user, if the cluster has access control. A function is asked for a token when one is first needed, a
   * minute before a JWT expires, and after a 401.
   */
  token?: string | TokenFunction | undefined;
  /** For a call with all its attempts: 10 s by default, at most 5 minutes. */
  timeout?: Duration | undefined;
  /** Sent with every request. */
  headers?: Record<string, string> | undefined;
  /** If false, a write whose answer is lost is not sent again, but throws `OutcomeUnknown`. Not in browsers. */
  idempotencyKeys?: boolean | undefined;
  /** Told why search will not find a written value. By default the first ten go to `console.warn`. */
  onWarning?: ((text: string) => void) | undefined;
  /** In place of the global one, for example with a CA or a client certificate. */
  fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined;
}

export interface Settings {
  /** URLs without a final slash. */
  readonly addresses: readonly string[];
  readonly timeout: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly idempotencyKeys: boolean;
  readonly onWarning: (text: string) => void;
  readonly fetch: (url: string, init: RequestInit) => Promise<Response>;
  token: string | TokenSource | undefined;
}

export function settingsOf(nodes: string | readonly string[], options: ClientOptions): Settings {
  checkNames(options, "token", "timeout", "headers", "idempotencyKeys", "onWarning", "fetch");
  const listed: unknown = typeof nodes === "string" ? nodes.split(",") : nodes;
  if (!Array.isArray(listed) || listed.length === 0)
    throw new InvalidRequest('the first argument is an address like "localhost:8000", or an array of them');
  const timeout = milliseconds("timeout", options.timeout ?? 10_000);
  if (timeout === 0 || timeout > TIMEOUT_MAX) throw new InvalidRequest("timeout must be above 0 and at most 5 min");
  const own = Object.keys(options.headers ?? {}).find((name) => OWN_HEADERS.test(name));
  if (own) throw new InvalidRequest(`the client sets the header ${own} itself`);
  if (options.idempotencyKeys === false && inBrowser())
    throw new InvalidRequest("a browser may send a write twice by itself, so it needs idempotencyKeys");
  let warnings = 0;
  return {
    addresses: listed.map((node) => parseAddress(String(node).trim())),
    timeout,
    headers: Object.fromEntries(Object.entries(options.headers ?? {}).map(checkedHeader)),
    idempotencyKeys: options.idempotencyKeys ?? true,
    onWarning: options.onWarning ?? ((text) => void (warnings++ < WARNINGS_MAX && console.warn(`troupe: ${text}`))),
    fetch: options.fetch ?? ((url, init) => fetch(url, init)),
    token: tokenSetting(options.token, timeout),
  };
}

export function tokenSetting(token: ClientOptions["token"], timeout: number): Settings["token"] {
  return typeof token === "function" ? new TokenSource(token, timeout / 2) : checkedToken(token);
}

export function checkedHeader([name, value]: [string, string]): [string, string] {
  if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name) || !/^[\t\x20-\x7e\xa0-\xff]*$/.test(value))
    throw new InvalidRequest(`the header ${JSON.stringify(name)} has an invalid name or value`);
  return [name.toLowerCase(), value];
}

/** "host", "host:port", a URL, or in a page a path. The default port is 8000, and in a URL that of its scheme. */
function parseAddress(text: string): string {
  const bare = !text.includes("://") && !text.startsWith("/");
  const page = (globalThis as { location?: Location }).location?.href;
  let url: URL | undefined;
  try {
    url = new URL(bare ? `http://${/^[^[]*:.*:/.test(text) ? `[${text}]` : text}` : text, page);
    if (bare && !/:\d+(?:\/|$)/.test(text.replace(/^[^[]*:.*:.*/, ""))) url.port = "8000";
  } catch {
    url = undefined;
  }
  if (url?.username) throw new InvalidRequest("an address has no user and password: give token, or headers");
  if (!url || !/^https?:$/.test(url.protocol) || url.search || url.hash)
    throw new InvalidRequest(`"${text}" is not an address like "localhost:8000" or "https://db.example.com/troupe"`);
  return url.origin + url.pathname.replace(/\/+$/, "");
}
