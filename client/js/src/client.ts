import { Access, type Identity, newToken, type Token, type TokenOptions, whoami } from "./access.js";
import { Memory } from "./attempts.js";
import { backupIn, type BackupStatus, type ClusterStatus, Members } from "./cluster.js";
import { Collections } from "./collections.js";
import { InvalidRequest } from "./errors.js";
import { refuseCallback, refuseGuessedMethods } from "./guesses.js";
import { camelCased } from "./json.js";
import { Holdings, type Lease } from "./lease.js";
import * as leases from "./leases.js";
import { acquire, type Lock, type LockOptions, prefixOf, queueOf } from "./lock.js";
import { type CallOptions, checkNames, type Duration, leaseId, type LeaseRef } from "./options.js";
import { type Answer, errorOf, hasProblem, jsonIn, type Query, type Request, targetOf, withJson } from "./protocol.js";
import {
  type Freshness,
  type PageOptions,
  searchInJson,
  type SearchOptions,
  type SearchParameters,
  searchRequest,
  type SearchResult,
  searchResultOf,
  type WireResult,
} from "./search.js";
import { checkedHeader, type ClientOptions, settingsOf, tokenSetting } from "./settings.js";
import { Store } from "./store.js";
import { Deadline } from "./time.js";
import { type TokenFunction, TokenSource } from "./token_source.js";
import { branchResult, type Txn, txnRequest, type WireBranch } from "./transactions.js";
import { Transport } from "./transport.js";
import { bytesOf, type Int64, type Key } from "./values.js";
import { Watch, type WatchOptions } from "./watch.js";

export interface RequestOptions extends CallOptions {
  query?: Query | undefined;
  /** A string or Uint8Array is sent as it is, all else as JSON. */
  body?: unknown;
  headers?: Record<string, string> | undefined;
  /** By default all methods but GET and HEAD count as writes. */
  write?: boolean | undefined;
}

/**
 * Talks to one node, or to several and turns to the next when one fails. Every method may throw `InvalidRequest`,
 * `Unavailable` or `ServerError`, and a write also `OutcomeUnknown`.
 */
export class Client extends Store {
  readonly access: Access;
  readonly collections: Collections;
  readonly members: Members;
  private readonly holdings: Holdings;

  /** @param nodes each "host", "host:port" or a URL; in an array, or in one string with commas */
  constructor(nodes: string | readonly string[] = "localhost:8000", options: ClientOptions = {}) {
    super(new Transport(settingsOf(nodes, options)));
    this.access = new Access(this.transport);
    this.collections = new Collections(this.transport);
    this.members = new Members(this.transport);
    this.holdings = new Holdings(this.transport);
  }

  /** The token of all further requests. With a function, it is the last one that the function has supplied. */
  get token(): string | undefined {
    const { token } = this.transport.settings;
    return token instanceof TokenSource ? token.last?.token : token;
  }

  /** Assigning a function, even the same one, discards the token that the client has. */
  set token(token: string | TokenFunction | undefined) {
    this.transport.settings.token = tokenSetting(token, this.transport.settings.timeout);
  }

  /** Releases the leases and locks of this client. It stays usable. */
  close(): Promise<void> {
    return this.holdings.close();
  }

  /** What happens to the keys that begin with `prefix`, for `for await`. */
  watch<T = unknown>(prefix?: Key, options?: WatchOptions): Watch<T>;
  watch<T = unknown>(prefix: Key = "", options: WatchOptions = {}, surplus?: unknown): Watch<T> {
    refuseCallback("watch", prefix, options, surplus);
    return new Watch<T>(this.transport, prefix, options);
  }

  /** Finds values by words, meaning or both. May also throw `BadSearch`, `IndexBehind` and `CursorGone`. */
  async search<T = unknown>(q?: string, options: SearchOptions = {}): Promise<SearchResult<T>> {
    const { signal, consistency, minRevision, waitVectors, timeout, ...parameters } = options;
    const freshness = { consistency, minRevision, waitVectors, timeout };
    const request = searchRequest("/v1/search", searchInJson(q, parameters), freshness, this.transport.settings);
    return searchResultOf(await this.transport.json<WireResult>(request, { signal }, "hits", "total"));
  }

  /**
   * The pages of a search, with up to `limit` hits each. The first 10,000 hits are those of the first request,
   * and throw `CursorGone` if the node that has them is lost, or was not asked for a minute.
   *
   * A text search without `distinct` that has no words or is sorted by fields goes on to its last match, and throws
   * `CursorGone` where writes could make a key come twice or never. With `snapshot: false`, only a new reading of its
   * words does.
   */
  async *searchPages<T = unknown>(
    q?: string,
    options: PageOptions = {},
  ): AsyncGenerator<SearchResult<T>, void, undefined> {
    const { signal, consistency, minRevision, waitVectors, timeout, ...parameters } = options;
    if (parameters.limit === 0 || "paged" in parameters || "cursor" in parameters)
      throw new InvalidRequest("searchPages needs a limit above 0, and sets paged and cursor itself");
    const body = { ...searchInJson(q, parameters), paged: true };
    const freshness = { consistency, minRevision, waitVectors, timeout };
    // Only one node keeps the snapshot, and other calls may turn the client to another.
    const memory = new Memory(this.transport.memory.preferred);
    let cursor: string | undefined;
    do {
      const request = searchRequest("/v1/search", { ...body, cursor }, freshness, this.transport.settings);
      const answer = await this.transport.call(request, { signal, memory });
      const page = searchResultOf<T>(jsonIn<WireResult>(answer, "hits", "total"));
      cursor = page.cursor;
      yield page;
    } while (cursor);
  }

  /** Up to 32 searches in one request, all at one revision. */
  async searchMany<T = unknown>(
    searches: readonly (SearchParameters & { q?: string | undefined })[],
    options: Freshness = {},
  ): Promise<SearchResult<T>[]> {
    checkNames(options, "consistency", "minRevision", "waitVectors", "timeout");
    const body = { searches: searches.map(({ q, ...parameters }) => searchInJson(q, parameters)) };
    const request = searchRequest("/v1/searches", body, options, this.transport.settings);
    return (await this.transport.json<{ results: WireResult[] }>(request, options, "results")).results.map(
      searchResultOf<T>,
    );
  }

  /** A lease that renews itself until `release()`. Its keys are deleted then, or `ttl` after this program is cut off. */
  async lease(ttl: Duration = "10s", options: CallOptions = {}): Promise<Lease> {
    refuseCallback("lease", ttl, options);
    const lease = await this.holdings.grant(ttl, { signal: options.signal });
    this.origins.record(lease.id, lease.clusterId);
    return lease;
  }

  /** Grants a lease that the caller renews, and returns its id. */
  async grantLease(ttl: Duration, options: CallOptions & { id?: Int64 | undefined } = {}): Promise<Int64> {
    checkNames(options, "id");
    const answer = await this.transport.call(leases.grant(ttl, options.id), options);
    const { lease } = jsonIn<leases.WireLease>(answer, "lease");
    this.origins.record(lease, answer.cluster);
    return lease;
  }

  /** Gives up to 10,000 leases their full TTL again. Returns those that do not exist. */
  async renewLeases(all: Iterable<LeaseRef>, { signal }: CallOptions = {}): Promise<Int64[]> {
    const byCluster = new Map<string | undefined, Int64[]>();
    for (const lease of all) {
      const cluster = this.origins.of(lease);
      const ids = byCluster.get(cluster) ?? [];
      ids.push(leaseId(lease));
      byCluster.set(cluster, ids);
    }
    const deadline = new Deadline(this.transport.settings.timeout);
    const gone: Int64[] = [];
    for (const [cluster, ids] of byCluster) {
      const answer = await this.transport.call(leases.renew(ids, cluster), { signal, within: deadline.left });
      gone.push(...leases.goneIn(answer, ids, cluster));
    }
    return gone;
  }

  /** Returns how many keys were deleted with it: 0 also if it does not exist. */
  async revokeLease(lease: LeaseRef, { signal }: CallOptions = {}): Promise<number> {
    const answer = await this.transport.call(leases.revoke(lease, this.origins.of(lease)), { signal });
    return hasProblem(answer, "lease-not-found", "other-cluster")
      ? 0
      : (jsonIn<{ deleted: number | null }>(answer, "deleted").deleted ?? 0);
  }

  /** All leases, ascending by id. */
  async leases(options: CallOptions = {}): Promise<leases.LeaseStatus[]> {
    const found: leases.LeaseStatus[] = [];
    for (;;) {
      const target = targetOf("/v1/leases", { after: found.at(-1)?.id });
      const page = await this.transport.json<{ leases: leases.WireLease[]; more?: boolean }>(
        { method: "GET", target },
        options,
        "leases",
      );
      for (const one of page.leases)
        found.push({ id: one.lease, ttl: one.ttl_ms, remaining: one.remaining_ms, keys: one.keys });
      if (!page.more) return found;
    }
  }

  /** Waits until nobody who asked before has the lock. At the `timeout` it throws `NotAcquired` or `Unavailable`. */
  lock(name: string, options?: LockOptions): Promise<Lock>;
  async lock(name: string, options: LockOptions = {}, ...surplus: unknown[]): Promise<Lock> {
    refuseCallback("lock", options, ...surplus);
    return acquire(this.holdings, prefixOf("lock", name), options);
  }

  /** Runs `work` with the lock, and releases it however that ends. */
  async withLock<T>(name: string, work: (lock: Lock) => T | Promise<T>, options: LockOptions = {}): Promise<T> {
    const lock = await this.lock(name, options);
    try {
      return await work(lock);
    } finally {
      await lock.release();
    }
  }

  /** A lock whose holder leads. `leader` returns its `value`, such as the address of this program. */
  async election(name: string, value: unknown, options: Omit<LockOptions, "value"> = {}): Promise<Lock> {
    refuseCallback("election", value, options);
    return acquire(this.holdings, prefixOf("election", name), { ...options, value });
  }

  async leader<T = unknown>(name: string, options: CallOptions = {}): Promise<T | undefined> {
    const prefix = prefixOf("election", name);
    return (await queueOf(prefix, this.scan<T>(prefix, options)))[0]?.value;
  }

  /** Whether this is one of the first `limit` calls for `name` within the time `per`, which the first one begins. */
  async rateLimit(name: Key, limit: number, per: Duration, { signal }: CallOptions = {}): Promise<boolean> {
    const key = name instanceof Uint8Array ? Uint8Array.from([...bytesOf("rate/"), ...name]) : `rate/${name}`;
    const deadline = new Deadline(this.transport.settings.timeout);
    // A transaction can neither compare nor read a TTL, and somebody may have written the counter without one.
    const counter = await this.getItem(key, { signal });
    const endless = counter && counter.ttl === undefined && counter.lease === undefined;
    const begin = { incr: { key, ttl: per } };
    const count: Txn = {
      compare: [{ key, target: "exists", op: "==", value: false }],
      success: [begin],
      failure: [endless ? begin : { incr: { key } }],
    };
    const answer = await this.transport.call(txnRequest(count), { signal, within: deadline.left });
    return (branchResult(jsonIn<WireBranch>(answer, "results"), count).results[0] as Int64) <= limit;
  }

  /** Exchanges a password for a token, which this client uses from now on: for 12 hours unless `ttl` says otherwise. */
  async login(user: string, password: string, options: TokenOptions = {}): Promise<Token> {
    const token = await newToken(this.transport, "/v1/login", { user, password }, options);
    this.token = token.secret;
    return token;
  }

  whoami(options: CallOptions = {}): Promise<Identity> {
    return whoami(this.transport, options);
  }

  async cluster(options: CallOptions = {}): Promise<ClusterStatus> {
    return camelCased(await this.transport.json({ method: "GET", target: "/v1/cluster" }, options)) as ClusterStatus;
  }

  /** How far the continuous backup reaches. Undefined if the node knows of none. */
  async backupStatus(options: CallOptions = {}): Promise<BackupStatus | undefined> {
    return backupIn(await this.cluster(options));
  }

  /** Has the values embedded again that the embedding endpoint refused. */
  async retryEmbeddings(options: CallOptions = {}): Promise<void> {
    await this.transport.json({ method: "POST", target: "/v1/embeddings/retry", write: true }, options);
  }

  /** Calls any route, with the same failover, retries and errors, and returns the successful answer as it came. */
  async request(method: string, path: string, options: RequestOptions = {}): Promise<Answer> {
    checkNames(options, "query", "body", "headers", "write");
    if (!path.startsWith("/")) throw new InvalidRequest(`a path must begin with a slash, unlike "${path}"`);
    const { query = {}, body, write = !/^(?:GET|HEAD)$/i.test(method), signal } = options;
    const target = targetOf(path, query);
    const asItIs = body === undefined || typeof body === "string" || body instanceof Uint8Array;
    const request: Request = asItIs ? { method, target, body } : withJson(method, target, body);
    const headers = {
      ...request.headers,
      ...Object.fromEntries(Object.entries(options.headers ?? {}).map(checkedHeader)),
    };
    const answer = await this.transport.call({ ...request, headers, write }, { signal });
    if (answer.status < 200 || answer.status >= 300) throw errorOf(answer);
    return answer;
  }
}

refuseGuessedMethods(Client.prototype);
