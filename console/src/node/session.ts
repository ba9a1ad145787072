// Who is signed in, and how the node and its cluster are.

import { type Bytes, fromWire } from "../lib/bytes";
import { Store, useStore } from "../lib/store";
import type { Identity, RoleRange, Status } from "./documents";

export type Reach = "ok" | "down" | "silent" | "no-quorum";

export interface Session {
  /** `login`: the id of a token that the console got for a password, and revokes when signing out. */
  token: { secret: string; login?: string; local?: boolean } | null;
  identity: Identity | null;
  /** Why the dialog for signing in is open. */
  signIn: "needed" | "expired" | "asked" | null;
  /** The user has signed out, but the node has not revoked this token yet. No page is shown then. */
  unrevoked: { secret: string; login?: string } | null;
  /** That dialog waits while another one is submitted, which may sign in by itself. */
  submitting: boolean;
  /** Null until the first answer or failure. */
  reach: Reach | null;
  /** The last one; null without the permission `monitor`. */
  status: Status | null;
  /** Rises when what failed may work now, or when the caller changes. Views then load again. */
  epoch: number;
}

// For this tab alone, and gone with it.
const TOKEN_ITEM = "troupe.token";

export const session = new Store<Session>({
  token: JSON.parse(sessionStorage.getItem(TOKEN_ITEM) ?? "null") as Session["token"],
  identity: null,
  signIn: null,
  unrevoked: null,
  submitting: false,
  reach: null,
  status: null,
  epoch: 0,
});

export const useSession = <Part>(select: (state: Session) => Part): Part => useStore(session, select);

export function setToken(token: Session["token"]): void {
  if (token) sessionStorage.setItem(TOKEN_ITEM, JSON.stringify(token));
  else sessionStorage.removeItem(TOKEN_ITEM);
  session.update({ token });
}

/** A node has refused the token, or asks for one. */
export function refused(): void {
  const { token, signIn } = session.state;
  setToken(null);
  if (token || signIn !== "expired") session.update({ signIn: token ? "expired" : "needed" });
}

// The node decides. These only keep the console from offering what it would refuse.

const unrestricted = (identity: Identity | null) => (identity?.user ?? null) === null;

export function prefixes(identity: Identity | null, right: "read" | "write"): Bytes[] {
  if (!identity || unrestricted(identity)) return [""];
  const all = [...new Set(identity.roles.flatMap((role) => role[right].map(fromWire)))].sort();
  return all.filter((one) => !all.some((other) => other !== one && one.startsWith(other)));
}

export const ranges = (identity: Identity | null, right: "read" | "write"): RoleRange[] =>
  identity?.roles.flatMap((role) => role[`${right}_ranges`] ?? []) ?? [];

export const mayWrite = (identity: Identity | null, key: Bytes): boolean =>
  prefixes(identity, "write").some((prefix) => key.startsWith(prefix)) ||
  ranges(identity, "write").some(({ start, end }) => fromWire(start) <= key && (end === "" || key < fromWire(end)));

/** Every permission includes `monitor`, and `users` includes `collections`. */
export function may(identity: Identity | null, permission: string): boolean {
  if (!identity || unrestricted(identity)) return true;
  const includes = (one: string) => permission === "monitor" || (one === "users" && permission === "collections");
  return identity.roles.some((role) => role.cluster.some((one) => one === permission || includes(one)));
}
