import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { fromWire, shown, type WireKey } from "../lib/bytes";
import { counted, dateAndTime } from "../lib/format";
import * as actions from "../node/actions";
import type { Identity, Role, RoleRange, SigningKey, Token, User } from "../node/documents";
import { useLoad, useTask } from "../node/hooks";
import { identifyAgain, signOut } from "../node/monitor";
import { ask } from "../node/send";
import { may, session, useSession } from "../node/session";
import { ActionDialog } from "../ui/action_dialog";
import { Button } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Badge, Failed, Notice, WhenLoaded } from "../ui/feedback";
import { Table } from "../ui/table";
import { type Ends, RoleForm, SigningKeyForm, TokenForm, UserForm } from "./forms";
import { rangeShown } from "./ranges";

const ADMIN_ROLE = "admin";
const PAGE = 50;

interface Everything {
  identity: Identity;
  /** Null: the user sees only their own roles and tokens. */
  users: User[] | null;
  roles: Role[];
  tokens: Token[];
  signingKeys: SigningKey[];
}

type OpenDialog = (ends: Ends) => ComponentChildren;

interface Props extends Everything {
  open: (dialog: OpenDialog) => void;
}

async function loadEverything(signal: AbortSignal): Promise<Everything> {
  const identity = await ask<Identity>(actions.whoami(), { signal });
  if (!may(identity, "users"))
    return { identity, users: null, roles: identity.roles, tokens: identity.tokens, signingKeys: [] };
  const list = async <T extends { name: string }>(what: "users" | "roles" | "tokens"): Promise<T[]> => {
    type Listed = Record<typeof what, T[]> & { etags?: Record<string, string> };
    const listed = await ask<Listed>(actions.list(what), { signal });
    const tags = new Map(Object.entries(listed.etags ?? {}));
    return listed[what].map((one) => ({ ...one, etag: tags.get(one.name) }));
  };
  const [users, roles, tokens, keys] = await Promise.all([
    list<User>("users"),
    list<Role>("roles"),
    list<Token>("tokens"),
    ask<{ signing_keys: SigningKey[] }>(actions.signingKeys(), { signal }),
  ]);
  return { identity, users, roles, tokens, signingKeys: keys.signing_keys };
}

const removal =
  (verb: string, what: string, effect: string, action: actions.Action): OpenDialog =>
  (ends) => (
    <ActionDialog title={`${verb} ${what}?`} verb={verb} danger action={action} {...ends}>
      <p>{effect}</p>
    </ActionDialog>
  );

function RowButtons({ name, buttons }: { name: string; buttons: Record<string, () => void> }) {
  return (
    <div class="row end">
      {Object.entries(buttons).map(([verb, onClick]) => (
        <Button key={verb} label={`${verb} ${name}`} onClick={onClick}>
          {verb}
        </Button>
      ))}
    </div>
  );
}

interface ListProps {
  title: string;
  what: "user" | "role" | "token" | "signing key";
  /** The request behind it. */
  action: actions.Action;
  onNew: (() => void) | undefined;
  columns: string[];
  rows: { id: string; cells: ComponentChildren[] }[];
}

function List({ title, what, action, onNew, columns, rows }: ListProps) {
  const [chosen, setPage] = useState(0);
  const page = Math.min(chosen, Math.max(0, Math.ceil(rows.length / PAGE) - 1));
  return (
    <section class="card" aria-label={title}>
      <div class="row">
        <h2 class="grow">{title}</h2>
        <CopyAsCode action={() => action} />
        {onNew && (
          <Button icon="plus" onClick={onNew}>
            New {what}
          </Button>
        )}
      </div>
      {rows.length > 0 ? (
        <Table label={title} columns={columns} rows={rows.slice(page * PAGE, (page + 1) * PAGE)} />
      ) : (
        <p class="muted">No {what}s yet.</p>
      )}
      {rows.length > PAGE && (
        <div class="row centred">
          <Button disabled={page === 0} onClick={() => setPage(page - 1)}>
            Previous
          </Button>
          <span class="muted">{counted(rows.length, what)}</span>
          <Button disabled={(page + 1) * PAGE >= rows.length} onClick={() => setPage(page + 1)}>
            Next
          </Button>
        </div>
      )}
    </section>
  );
}

function Users({ users, roles, open }: Props) {
  if (!users) return null;
  const edit = (old?: User) => open((ends) => <UserForm old={old} users={users} roles={roles} {...ends} />);
  const remove = (user: User) => {
    const action = actions.ifStill(user, actions.removeUser(user.name));
    const effect = "Its tokens are revoked immediately, and its signing keys are removed.";
    open(removal("Delete", `the user ${user.name}`, effect, action));
  };
  const rows = users.map((user) => ({
    id: user.name,
    cells: [
      user.name,
      user.roles.join(", ") || "–",
      user.has_password ? "Yes" : "No",
      <RowButtons name={`user ${user.name}`} buttons={{ Edit: () => edit(user), Delete: () => remove(user) }} />,
    ],
  }));
  return (
    <List
      title="Users"
      what="user"
      action={actions.list("users")}
      onNew={() => edit()}
      columns={["Name", "Roles", "Password", ""]}
      rows={rows}
    />
  );
}

function keysShown(prefixes: WireKey[], ranges: RoleRange[] = []) {
  if (prefixes.includes("")) return "All keys";
  const parts = [...prefixes.map((prefix) => shown(fromWire(prefix))), ...ranges.map(rangeShown)];
  return parts.length === 0 ? (
    "–"
  ) : (
    <span class="key">{parts.join(", ")}</span>
  );
}

function Roles({ users, roles, open }: Props) {
  const edit = (old?: Role) => open((ends) => <RoleForm old={old} roles={roles} {...ends} />);
  const remove = (role: Role) => {
    const action = actions.ifStill(role, actions.removeRole(role.name));
    open(removal("Delete", `the role ${role.name}`, "This is refused while a user has it.", action));
  };
  const rows = roles.map((role) => ({
    id: role.name,
    cells: [
      role.name,
      keysShown(role.read, role.read_ranges),
      keysShown(role.write, role.write_ranges),
      role.cluster.join(", ") || "–",
      role.name === ADMIN_ROLE ? (
        <div class="row end muted">Built in</div>
      ) : (
        users && (
          <RowButtons name={`role ${role.name}`} buttons={{ Edit: () => edit(role), Delete: () => remove(role) }} />
        )
      ),
    ],
  }));
  return (
    <List
      title={users ? "Roles" : "Your roles"}
      what="role"
      action={users ? actions.list("roles") : actions.whoami()}
      onNew={users ? () => edit() : undefined}
      columns={["Name", "Reads", "Writes", "Permissions", ""]}
      rows={rows}
    />
  );
}

function Tokens({ identity, users, tokens, open }: Props) {
  if (identity.signed_token) return null;
  const revoke = ({ id, name, user }: Token) =>
    open(
      removal(
        "Revoke",
        `the token ${name} of ${user}`,
        "Whoever uses it is refused from then on.",
        actions.revokeToken(id),
      ),
    );
  const rows = tokens.map((token) => ({
    id: token.id,
    cells: [
      <>
        {token.name}
        <small>{token.id}</small>
      </>,
      token.user,
      dateAndTime(token.created),
      Date.parse(token.expires) < Date.now() ? <Badge tone="bad">Expired</Badge> : dateAndTime(token.expires),
      <RowButtons name={`token ${token.name}`} buttons={{ Revoke: () => revoke(token) }} />,
    ],
  }));
  return (
    <List
      title={users ? "Tokens" : "Your tokens"}
      what="token"
      action={users ? actions.list("tokens") : actions.whoami()}
      onNew={users?.length ? () => open((ends) => <TokenForm users={users} {...ends} />) : undefined}
      columns={["Name", "User", "Created", "Expires", ""]}
      rows={rows}
    />
  );
}

function SigningKeys({ users, signingKeys, open }: Props) {
  if (!users) return null;
  const remove = ({ user, id }: SigningKey) =>
    open(
      removal(
        "Remove",
        `the signing key ${id} of ${user}`,
        "This ends all tokens that were signed with it, and their watches.",
        actions.removeSigningKey(user, id),
      ),
    );
  const rows = signingKeys.map((key) => ({
    id: `${key.user}/${key.id}`,
    cells: [
      key.id,
      key.user,
      key.algorithm,
      <RowButtons name={`signing key ${key.id} of ${key.user}`} buttons={{ Remove: () => remove(key) }} />,
    ],
  }));
  return (
    <List
      title="Signing keys"
      what="signing key"
      action={actions.signingKeys()}
      onNew={users.length > 0 ? () => open((ends) => <SigningKeyForm users={users} {...ends} />) : undefined}
      columns={["Id", "User", "Algorithm", ""]}
      rows={rows}
    />
  );
}

function OwnSignedToken({ identity: { signed_token: token } }: Props) {
  if (!token) return null;
  const filter = token.filter === "*" ? "–" : <span class="key">{token.filter}</span>;
  const cells = [token.subject || "–", token.key_id, filter, dateAndTime(token.expires)];
  const title = "Your signed token";
  return (
    <section class="card" aria-label={title}>
      <h2>{title}</h2>
      <Table label={title} columns={["Subject", "Signing key", "Filter", "Expires"]} rows={[{ id: "own", cells }]} />
    </section>
  );
}

function OpenCluster({ identity, users, roles, open }: Props) {
  if (identity.access_control) return null;
  return (
    <Notice tone="warn" title="This cluster is open: everybody who reaches it may do everything.">
      <p>Access control begins with the first administrator. Create roles, users and tokens for your programs first.</p>
      <div class="row">
        {users && (
          <Button
            onClick={() => open((ends) => <UserForm users={users} roles={roles} preset={[ADMIN_ROLE]} {...ends} />)}
          >
            Create an administrator
          </Button>
        )}
        {identity.user === null && <Button onClick={() => session.update({ signIn: "asked" })}>Sign in</Button>}
      </div>
    </Notice>
  );
}

export function AccessPage() {
  const loaded = useLoad(loadEverything, []);
  const user = useSession((now) => now.identity?.user);
  const [dialog, setDialog] = useState<OpenDialog | null>(null);
  const hasOwnToken = useSession((now) => Boolean(now.token && !now.token.login));
  const leaving = useTask();
  // A refused change has shown that the lists are out of date.
  const onClose = () => {
    setDialog(null);
    loaded.reload();
  };
  const onDone = () => {
    onClose();
    identifyAgain();
  };
  return (
    <>
      {user && (
        <div class="card">
          <div class="row">
            <p class="grow">
              Signed in as <b>{user}</b>
              {hasOwnToken && <span class="muted"> with a token, which stays valid when you sign out</span>}
            </p>
            <Button onClick={() => leaving.run(signOut)}>Sign out</Button>
          </div>
          <Failed failure={leaving.failure} />
        </div>
      )}
      <WhenLoaded loaded={loaded}>
        {(everything) =>
          [OpenCluster, Users, Roles, Tokens, SigningKeys, OwnSignedToken].map((Part, at) => (
            <Part key={at} {...everything} open={(next) => setDialog(() => next)} />
          ))
        }
      </WhenLoaded>
      {dialog?.({ onDone, onClose })}
    </>
  );
}
