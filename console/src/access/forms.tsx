// Dialogs that make or change users, roles, tokens and signing keys.

import { useState } from "preact/hooks";
import { type Bytes, fromWire, type WireKey } from "../lib/bytes";
import { keysAsText, keysIn } from "../lib/lists";
import * as actions from "../node/actions";
import type { Role, RoleRange, User } from "../node/documents";
import { useTask } from "../node/hooks";
import { signIn } from "../node/monitor";
import { Failure } from "../node/send";
import { useSession } from "../node/session";
import { ActionDialog } from "../ui/action_dialog";
import { Check, Field, FileButton, Select, toggled } from "../ui/controls";
import { Copyable } from "../ui/copy";
import { Dialog } from "../ui/dialog";
import { Failed, isTaken, Notice, Taken } from "../ui/feedback";
import { rangeShown } from "./ranges";

export interface Ends {
  onDone: () => void;
  onClose: () => void;
}

const PERMISSIONS = {
  monitor: "status and metrics",
  members: "members and the leader",
  snapshots: "backups, which have all keys",
  collections: "collections and their settings",
  users: "users, roles, tokens and signing keys",
};

interface UserProps extends Ends {
  old?: User;
  users: User[];
  roles: Role[];
  /** The roles that a new user begins with. */
  preset?: string[];
}

export function UserForm({ old, users, roles, preset = [], onDone, onClose }: UserProps) {
  const [name, setName] = useState(old?.name ?? "");
  const [chosen, setChosen] = useState(old?.roles ?? preset);
  const [password, setPassword] = useState("");
  const identity = useSession((now) => now.identity);
  const administers = roles.some((role) => chosen.includes(role.name) && role.cluster.includes("users"));
  const closes = administers && identity?.access_control === false;
  const done = async () => {
    // The request before was the last one without a token; and a new password revokes earlier logins.
    if (password && (closes || name === identity?.user)) await signIn(name, password);
    onDone();
  };
  return (
    <ActionDialog
      title={old ? `User ${old.name}` : "New user"}
      verb="Save"
      action={actions.ifStill(old, actions.putUser(name, chosen, password))}
      disabled={!old && isTaken(name, users)}
      onDone={done}
      onClose={onClose}
    >
      {!old && <Field label="Name" required autofocus value={name} onInput={setName} />}
      {!old && <Taken name={name} taken={users} />}
      {/* Tells a password manager whose password this is. */}
      {old && <input hidden readOnly autocomplete="username" value={name} />}
      <Field
        label="Password"
        type="password"
        autocomplete="new-password"
        required={closes}
        hint={
          closes
            ? undefined
            : old?.has_password
              ? "Leave it empty to keep the current one."
              : "Programs need none: they use tokens."
        }
        value={password}
        onInput={setPassword}
      />
      <fieldset>
        <legend>Roles</legend>
        {roles.map((role) => (
          <Check
            key={role.name}
            checked={chosen.includes(role.name)}
            onChange={(on) => setChosen(toggled(chosen, role.name, on))}
          >
            {role.name}
          </Check>
        ))}
      </fieldset>
      {closes && (
        <Notice tone="warn" title="This turns access control on permanently.">
          <p>From then on every request needs a token. Give your programs theirs first.</p>
        </Notice>
      )}
    </ActionDialog>
  );
}

/** The prefixes of one right: all keys, or one on each line. */
function useRoleKeys(verb: string, old: WireKey[] = [], oldRanges: RoleRange[] = []) {
  const [dropped, setDropped] = useState<string[]>([]);
  const known = old.map(fromWire);
  const [all, setAll] = useState(known.includes(""));
  const [text, setText] = useState(keysAsText(known.filter(Boolean)));
  const prefixes: Bytes[] = all ? [""] : keysIn(text);
  const fields = (
    <div class="stack grow">
      <Check checked={all} onChange={setAll}>
        May {verb} all keys
      </Check>
      {!all && (
        <Field
          label={`Prefixes to ${verb}`}
          rows={3}
          hint="One on each line, such as shop/"
          value={text}
          onInput={setText}
        />
      )}
      {oldRanges.map(rangeShown).map((range) => (
        <Check
          key={range}
          checked={!dropped.includes(range)}
          onChange={(on) => setDropped(toggled(dropped, range, !on))}
        >
          May {verb} {range}
        </Check>
      ))}
    </div>
  );
  const ranges = oldRanges
    .filter((range) => !dropped.includes(rangeShown(range)))
    .map(({ start, end }): [Bytes, Bytes] => [fromWire(start), fromWire(end)]);
  return { prefixes, ranges, fields };
}

export function RoleForm({ old, roles, ...ends }: Ends & { old?: Role; roles: Role[] }) {
  const [name, setName] = useState(old?.name ?? "");
  const [cluster, setCluster] = useState(old?.cluster ?? []);
  const read = useRoleKeys("read", old?.read, old?.read_ranges);
  const write = useRoleKeys("write", old?.write, old?.write_ranges);
  const action = actions.ifStill(old, actions.putRole(name, read, write, cluster));
  const title = old ? `Role ${old.name}` : "New role";
  return (
    <ActionDialog title={title} verb="Save" action={action} disabled={!old && isTaken(name, roles)} {...ends}>
      {!old && <Field label="Name" required autofocus value={name} onInput={setName} />}
      {!old && <Taken name={name} taken={roles} />}
      <div class="sides">
        {read.fields}
        {write.fields}
      </div>
      <fieldset>
        <legend>Permissions</legend>
        {Object.entries(PERMISSIONS).map(([permission, meaning]) => (
          <Check
            key={permission}
            checked={cluster.includes(permission)}
            onChange={(on) => setCluster(toggled(cluster, permission, on))}
          >
            {permission} <span class="muted">{meaning}</span>
          </Check>
        ))}
      </fieldset>
    </ActionDialog>
  );
}

export function TokenForm({ users, onDone, onClose }: Ends & { users: User[] }) {
  const [user, setUser] = useState(users[0]?.name ?? "");
  const [name, setName] = useState("");
  const [ttl, setTtl] = useState("30d");
  const [secret, setSecret] = useState("");
  if (secret) {
    return (
      <Dialog title={`The token for ${user}`} onClose={onDone}>
        <p>Copy it now. The cluster keeps only its hash, and cannot show it again.</p>
        <Copyable text={secret} />
      </Dialog>
    );
  }
  return (
    <ActionDialog
      title="New token"
      verb="Create"
      action={actions.createToken(user, name || "token", ttl.trim())}
      onDone={({ token }: { token: string }) => setSecret(token)}
      onClose={onClose}
    >
      <Select label="User" value={user} options={users.map((one) => [one.name, one.name])} onChange={setUser} />
      <Field label="Name" placeholder="token" hint="What it is for." value={name} onInput={setName} />
      <Field label="Valid for" required hint="Such as 12h or 90d." value={ttl} onInput={setTtl} />
    </ActionDialog>
  );
}

const KEY_FILE_BYTES_MAX = 16_384;

/** Unlike File.text(), a FileReader also decodes UTF-16, in which PowerShell saves the output of a command. */
function textOfKeyFile(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const refuse = (why: string) => reject(new Failure("refused", `${file.name} ${why}.`));
    if (file.size > KEY_FILE_BYTES_MAX) return refuse("is too large for a public key");
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result as string);
    reader.onerror = () => refuse("cannot be read");
    reader.readAsText(file);
  });
}

export function SigningKeyForm({ users, ...ends }: Ends & { users: User[] }) {
  const [user, setUser] = useState(users[0]?.name ?? "");
  const [id, setId] = useState("");
  const [pem, setPem] = useState("");
  const reading = useTask();
  const choose = (file: File | undefined) => file && reading.run(async () => setPem(await textOfKeyFile(file)));
  // The node would refuse a private key too, but only after it has left this machine.
  const isPrivate = pem.includes("PRIVATE KEY");
  const action = actions.putSigningKey(user, id.trim(), pem);
  return (
    <ActionDialog title="New signing key" verb="Add" action={action} disabled={isPrivate} {...ends}>
      <p>Whoever has the private key can sign tokens that read what this user may read, or a part of it.</p>
      <Select label="User" value={user} options={users.map((one) => [one.name, one.name])} onChange={setUser} />
      <Field label="Id" required hint="Its tokens name it in their header, as kid." value={id} onInput={setId} />
      <Field
        label="Public key"
        rows={5}
        required
        placeholder="-----BEGIN PUBLIC KEY-----"
        hint="Ed25519, P-256 or RSA, in PEM."
        value={pem}
        onInput={setPem}
      />
      <div class="row">
        <FileButton onChoose={choose} />
      </div>
      <Failed failure={reading.failure} />
      {isPrivate && (
        <Notice tone="bad" title="This is a private key, which must stay with the signer.">
          <p>
            <code>openssl pkey -in FILE -pubout</code> prints its public key.
          </p>
        </Notice>
      )}
    </ActionDialog>
  );
}
