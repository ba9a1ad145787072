// Asks the node how it is, while the page can be seen.

import { link } from "../lib/route";
import * as actions from "./actions";
import type { Identity, Status } from "./documents";
import { ask, Failure, failureOf } from "./send";
import { may, type Reach, type Session, session, setToken } from "./session";

const PERIOD_MS = 2000;
const TIMEOUT_MS = 4000;

/** The last viewer whose data the page has shown. */
let viewer: string | null = null;

/** A viewer is a user, or one subject of a user's signed tokens. A user's name has no space. */
const viewerOf = (user: string, signed: Identity["signed_token"]) => (signed ? `${user} ${signed.subject}` : user);

/** Loads the console anew, so that nothing that was read stays on the page or in its address. */
function startAnew(page: string): void {
  history.replaceState(null, "", link(page));
  location.reload();
}

/** Returns whether the token is no longer valid. */
async function revoke({ secret, login = "" }: NonNullable<Session["unrevoked"]>): Promise<boolean> {
  const action = { ...actions.revokeToken(login), write: false }; // a repetition does no harm
  return ask(action, { token: secret, timeout: TIMEOUT_MS }).then(
    () => true,
    (error: unknown) => failureOf(error).kind === "signed-out",
  );
}

async function identify(): Promise<void> {
  const { token } = session.state;
  const identity = await ask<Identity>(actions.whoami(), { timeout: TIMEOUT_MS });
  const changed = JSON.stringify(identity) !== JSON.stringify(session.state.identity);
  if (changed && token === session.state.token) session.update({ identity });
}

function endLocalLogin(): void {
  if (!session.state.token?.local) return;
  setToken(null);
  session.update({ signIn: "needed" });
}

/** Null without the permission. */
async function readStatus(): Promise<Status | null> {
  if (!may(session.state.identity, "monitor")) return null;
  return ask<Status>(actions.status(), { timeout: TIMEOUT_MS }).catch((error: unknown) => {
    if (reachAfter(error) === "no-quorum") endLocalLogin(); // the node has restarted, and does not know it
    if (!(error instanceof Failure && error.kind === "forbidden")) throw error;
    return identify().then(() => null);
  });
}

/** The status comes first, because it alone needs no quorum. */
async function probe(): Promise<Reach> {
  const status = await readStatus();
  session.update({ status });
  if (status?.health.status === "unavailable") return "no-quorum";
  endLocalLogin(); // a full one works again
  if (!status || !session.state.identity) await identify();
  return "ok";
}

/** A cluster that was created anew refuses the old token, but may need none. */
async function goOnIfOpen(): Promise<void> {
  const identity = await ask<Identity>(actions.whoami(), { token: null });
  session.update({ identity, signIn: null, epoch: session.state.epoch + 1 });
}

function reachAfter(error: unknown): Reach {
  if (!(error instanceof Failure)) throw error;
  if (error.kind === "busy") return "no-quorum"; // it has no cluster yet, or cannot confirm a read
  return error.kind === "down" || error.kind === "silent" || error.kind === "no-quorum" ? error.kind : "ok";
}

export function startMonitor(): void {
  let busy = false;
  const check = async () => {
    const { unrevoked } = session.state;
    if (unrevoked && !busy) {
      busy = true;
      if (await revoke(unrevoked).finally(() => (busy = false))) startAnew("access");
      return;
    }
    if (busy || (session.state.reach && document.hidden) || session.state.signIn) return;
    busy = true;
    const reach = await probe()
      .catch(reachAfter)
      .finally(() => (busy = false));
    const before = session.state;
    // Without a quorum views read this node's copy, so they load again then too.
    const again = before.reach !== null && reach !== before.reach && (reach === "ok" || reach === "no-quorum");
    session.update({ reach, epoch: before.epoch + Number(again) });
  };
  let asking = session.state.signIn;
  session.subscribe(() => {
    const { identity } = session.state;
    if (identity?.user) viewer = viewerOf(identity.user, identity.signed_token);
    if (asking === session.state.signIn) return;
    asking = session.state.signIn;
    if (asking === "expired") goOnIfOpen().catch(reachAfter);
  });
  void check();
  setInterval(() => void check(), PERIOD_MS);
  document.addEventListener("visibilitychange", () => void check());
}

/** The page stays only for the viewer whose token has expired. For another one, this does not return. */
async function takeOver(next: string, token: Session["token"]): Promise<void> {
  const { unrevoked } = session.state;
  if (unrevoked) await revoke(unrevoked);
  setToken(token);
  if (!unrevoked && (viewer ?? next) === next) return;
  startAnew("search");
  await new Promise(() => undefined);
}

/** Throws, and changes nothing, unless the node accepts the token. */
export async function signInWithToken(secret: string, login?: string): Promise<void> {
  const identity = await ask<Identity>(actions.whoami(), { token: secret });
  if (identity.user === null) throw new Failure("refused", "The token is not known.");
  await takeOver(viewerOf(identity.user, identity.signed_token), { secret, login });
  session.update({ identity, signIn: null, epoch: session.state.epoch + 1 });
}

/** Without a quorum, this node alone lets the user see the status. */
async function signInLocally(user: string, password: string): Promise<void> {
  const { token } = await ask<{ token: string }>(actions.login(user, password, true), { token: null });
  const status = await ask<Status>(actions.status(), { token });
  await takeOver(user, { secret: token, local: true });
  session.update({ status, identity: null, reach: "no-quorum", signIn: null, epoch: session.state.epoch + 1 });
}

export async function signIn(user: string, password: string): Promise<void> {
  await ask<{ token: string; id: string }>(actions.login(user, password), { token: null }).then(
    ({ token, id }) => signInWithToken(token, id),
    (error: unknown) => {
      if (reachAfter(error) !== "no-quorum") throw error;
      return signInLocally(user, password);
    },
  );
}

/** Forgets the token. If the node does not revoke it, the monitor keeps trying. */
export async function signOut(): Promise<void> {
  const { token } = session.state;
  setToken(null);
  if (!token?.login || (await revoke(token))) return startAnew("access");
  history.replaceState(null, "", link("access"));
  session.update({ unrevoked: token, identity: null, status: null, signIn: "needed" });
}

/** After a change of users, roles or tokens. */
export function identifyAgain(): void {
  identify().catch(reachAfter);
}
