import { useState } from "preact/hooks";
import * as actions from "../node/actions";
import { useTask } from "../node/hooks";
import { signIn, signInWithToken } from "../node/monitor";
import { type Session, session, useSession } from "../node/session";
import { Button, Field, Segments, submitting } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Dialog } from "../ui/dialog";
import { Failed, Notice, Slow } from "../ui/feedback";

export function SignIn({ reason }: { reason: Session["signIn"] }) {
  const [way, setWay] = useState<"password" | "token">("password");
  const [user, setUser] = useState(session.state.identity?.user ?? "");
  const [password, setPassword] = useState("");
  const [token, setToken] = useState("");
  const isUnrevoked = useSession((now) => now.unrevoked !== null);
  const task = useTask();
  const submit = () => task.run(() => (way === "token" ? signInWithToken(token.trim()) : signIn(user, password)));
  return (
    <Dialog title="Sign in" onClose={reason === "asked" ? () => session.update({ signIn: null }) : undefined}>
      <form class="stack" onSubmit={submitting(submit)}>
        {reason === "expired" && (
          <Notice tone="warn" title="Your token has expired, or was revoked.">
            <p>Sign in again to continue where you were.</p>
          </Notice>
        )}
        {isUnrevoked && (
          <Notice tone="warn" title="You are signed out here, but your token is still valid.">
            <p>The node could not revoke it. While this tab stays open, it keeps trying.</p>
          </Notice>
        )}
        <Segments
          label="Sign in with"
          value={way}
          options={{ password: "Password", token: "Token" }}
          onChange={setWay}
        />
        {way === "password" ? (
          <>
            <Field label="User" autocomplete="username" required autofocus value={user} onInput={setUser} />
            <Field
              label="Password"
              type="password"
              autocomplete="current-password"
              required
              value={password}
              onInput={setPassword}
            />
          </>
        ) : (
          <Field
            label="Token"
            type="password"
            required
            hint="It is kept in this tab only."
            value={token}
            onInput={setToken}
          />
        )}
        {!isSecureContext && <Notice tone="warn" title="This connection is not encrypted." />}
        <Failed failure={task.failure} />
        <Slow waiting={task.busy} />
        <div class="row">
          {way === "password" && <CopyAsCode action={() => actions.login(user, password)} />}
          <span class="grow" />
          <Button look="primary" disabled={task.busy}>
            Sign in
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
