// Users, roles, tokens and signing keys.

import { InvalidRequest } from "./errors.js";
import { type CallOptions, checkNames, type Duration, durationText, listOf } from "./options.js";
import { type Request, segment, withJson } from "./protocol.js";
import type { Transport } from "./transport.js";
import { boundInJson, bytesFromJson, type Key, type WireBytes } from "./values.js";

export type Permission = "monitor" | "members" | "snapshots" | "users" | "collections";

/** The first key, and the key behind the last one, or "" for no bound. */
export type KeyRange = [start: Key, end: Key];

export interface Role {
  name: string;
  /** Prefixes of keys. "" is that of all. */
  read: Key[];
  write: Key[];
  cluster: Permission[];
  /** Keys beside those of the prefixes. Absent if there are none. */
  readRanges?: KeyRange[];
  writeRanges?: KeyRange[];
}

export interface User {
  name: string;
  roles: string[];
  hasPassword: boolean;
}

export interface TokenInfo {
  id: string;
  user: string;
  name: string;
  created: Date;
  expires: Date;
}

export interface Token extends TokenInfo {
  /** For the option `token` of a client. The cluster keeps only its hash. */
  secret: string;
}

export interface TokenOptions extends CallOptions {
  name?: string | undefined;
  ttl?: Duration | undefined;
}

/** A public key whose signed tokens the cluster accepts. */
export interface SigningKey {
  /** The `iss` of its tokens. */
  user: string;
  /** The `kid` of its tokens. */
  id: string;
  algorithm: "EdDSA" | "ES256" | "RS256";
  /** In PEM. */
  publicKey: string;
}

export interface SignedTokenInfo {
  /** Empty if the token has no `sub`. */
  subject: string;
  keyId: string;
  expires: Date;
  /** "*" stands for none. */
  filter: string;
}

export interface Identity {
  accessControl: boolean;
  /** Undefined without a token, in an open cluster. */
  user: string | undefined;
  roles: Role[];
  tokens: TokenInfo[];
  /** Only for a signed token. Its prefixes are those of the only role. */
  signedToken?: SignedTokenInfo;
}

type WireRange = Record<"start" | "end", WireBytes>;
type WireRole = Pick<Role, "name" | "cluster"> &
  Record<"read" | "write", WireBytes[]> &
  Partial<Record<"read_ranges" | "write_ranges", WireRange[]>>;
type WireToken = Record<keyof TokenInfo, string>;

interface Listing {
  access_control: boolean;
  user: string | null;
  users: { name: string; roles: string[]; has_password: boolean }[];
  roles: WireRole[];
  tokens: WireToken[];
  signing_keys: (Omit<SigningKey, "publicKey"> & { public_key: string })[];
  signed_token?: Record<"subject" | "key_id" | "expires" | "filter", string>;
}

function roleOf({ read_ranges, write_ranges, ...role }: WireRole): Role {
  const rangeOf = ({ start, end }: WireRange): KeyRange => [bytesFromJson(start), bytesFromJson(end)];
  return {
    ...role,
    read: role.read.map(bytesFromJson),
    write: role.write.map(bytesFromJson),
    ...(read_ranges && { readRanges: read_ranges.map(rangeOf) }),
    ...(write_ranges && { writeRanges: write_ranges.map(rangeOf) }),
  };
}

function rangesInJson(name: string, given: KeyRange[] = []): WireRange[] | undefined {
  const ranges = listOf(name, given).map((pair) => {
    if (!Array.isArray(pair) || (pair as unknown[]).length !== 2)
      throw new InvalidRequest(`${name} must be an array of pairs like [["a", "n"]]`);
    return { start: boundInJson(pair[0]), end: boundInJson(pair[1]) };
  });
  return ranges.length > 0 ? ranges : undefined;
}

function tokenOf({ id, user, name, created, expires }: WireToken): TokenInfo {
  return { id, user, name, created: new Date(created), expires: new Date(expires) };
}

function signedTokenOf({ subject, key_id, expires, filter }: Required<Listing>["signed_token"]): SignedTokenInfo {
  return { subject, keyId: key_id, expires: new Date(expires), filter };
}

/** It may be sent twice: it describes the desired state, or makes a token that nobody learns. */
function change(request: Request): Request {
  return { ...request, write: true, repeatable: true };
}

export async function newToken(
  transport: Transport,
  target: string,
  who: object,
  options: TokenOptions,
): Promise<Token> {
  checkNames(options, "name", "ttl");
  const body = {
    ...who,
    name: options.name,
    ttl: options.ttl === undefined ? undefined : durationText("ttl", options.ttl),
  };
  const shown = await transport.json<WireToken & { token: string }>(
    change(withJson("POST", target, body)),
    options,
    "token",
  );
  return { ...tokenOf(shown), secret: shown.token };
}

export async function whoami(transport: Transport, options: CallOptions): Promise<Identity> {
  const own = await transport.json<Listing>({ method: "GET", target: "/v1/whoami" }, options, "roles", "tokens");
  return {
    accessControl: own.access_control,
    user: own.user ?? undefined,
    roles: own.roles.map(roleOf),
    tokens: own.tokens.map(tokenOf),
    ...(own.signed_token && { signedToken: signedTokenOf(own.signed_token) }),
  };
}

/** For administrators. */
export class Access {
  /** @internal */
  constructor(private readonly transport: Transport) {}

  async roles(options: CallOptions = {}): Promise<Role[]> {
    return (await this.list("roles", options)).roles.map(roleOf);
  }

  async users(options: CallOptions = {}): Promise<User[]> {
    return (await this.list("users", options)).users.map(({ name, roles, has_password }) => ({
      name,
      roles,
      hasPassword: has_password,
    }));
  }

  async tokens(options: CallOptions = {}): Promise<TokenInfo[]> {
    return (await this.list("tokens", options)).tokens.map(tokenOf);
  }

  async signingKeys(options: CallOptions = {}): Promise<SigningKey[]> {
    const listed = (await this.list("signing_keys", options)).signing_keys;
    return listed.map(({ user, id, algorithm, public_key }) => ({ user, id, algorithm, publicKey: public_key }));
  }

  /** Creates or replaces a role. */
  async putRole(name: string, role: Partial<Omit<Role, "name">> & CallOptions): Promise<void> {
    checkNames(role, "read", "write", "cluster", "readRanges", "writeRanges");
    const prefixes = (list: "read" | "write") => listOf(list, role[list] ?? []).map(boundInJson);
    const body = {
      read: prefixes("read"),
      write: prefixes("write"),
      cluster: role.cluster,
      read_ranges: rangesInJson("readRanges", role.readRanges),
      write_ranges: rangesInJson("writeRanges", role.writeRanges),
    };
    await this.transport.json(change(withJson("PUT", `/v1/roles/${segment(name)}`, body)), role);
  }

  /** Creates a user, or changes what is given. The first administrator turns access control on. */
  async putUser(
    name: string,
    user: { roles?: string[] | undefined; password?: string | undefined } & CallOptions = {},
  ): Promise<void> {
    checkNames(user, "roles", "password");
    await this.transport.json(
      change(withJson("PUT", `/v1/users/${segment(name)}`, { roles: user.roles, password: user.password })),
      user,
    );
  }

  /** Valid for 30 days unless `ttl` says otherwise. */
  createToken(user: string, options: TokenOptions = {}): Promise<Token> {
    return newToken(this.transport, "/v1/tokens", { user }, options);
  }

  /**
   * Lets the tokens that are signed with this key read what the user may read, or a part of it. `publicKey` is in PEM.
   * Throws `NotFound` for an unknown user, and `Conflict` if another key has this id.
   */
  async putSigningKey(user: string, id: string, publicKey: string, options: CallOptions = {}): Promise<void> {
    const target = `/v1/signing-keys/${segment(user)}/${segment(id)}`;
    await this.transport.json(change(withJson("PUT", target, { public_key: publicKey })), options);
  }

  /** Ends its tokens, with their watches and cursors. Throws `NotFound`. */
  async removeSigningKey(user: string, id: string, options: CallOptions = {}): Promise<void> {
    await this.remove(`signing-keys/${segment(user)}`, id, options);
  }

  /** Throws `NotFound`, or `Conflict` while a user has the role. */
  removeRole(name: string, options: CallOptions = {}): Promise<void> {
    return this.remove("roles", name, options);
  }

  /** Removes its tokens and signing keys too. Throws `NotFound`, or `Conflict` for the last administrator. */
  removeUser(name: string, options: CallOptions = {}): Promise<void> {
    return this.remove("users", name, options);
  }

  /** All users may revoke their own. */
  revokeToken(id: string, options: CallOptions = {}): Promise<void> {
    return this.remove("tokens", id, options);
  }

  private list(kind: "roles" | "users" | "tokens" | "signing_keys", options: CallOptions): Promise<Listing> {
    return this.transport.json<Listing>({ method: "GET", target: `/v1/${kind.replace("_", "-")}` }, options, kind);
  }

  private async remove(kind: string, name: string, options: CallOptions): Promise<void> {
    await this.transport.json(change({ method: "DELETE", target: `/v1/${kind}/${segment(name)}` }), options);
  }
}
