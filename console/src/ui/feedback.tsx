// What a view shows in place of data, or beside it.

import type { ComponentChildren } from "preact";
import { Store, useStore } from "../lib/store";
import { type Loaded, useLasting } from "../node/hooks";
import type { Failure } from "../node/send";
import { Button } from "./controls";
import { Icon, type IconName } from "./icon";

export type Tone = "ok" | "info" | "warn" | "bad";

const SLOW_MS = 1500;
const TOAST_MS = 5000;

export function Notice({ tone, title, children }: { tone: Tone; title: string; children?: ComponentChildren }) {
  return (
    <div class={`notice ${tone}`} role={tone === "bad" ? "alert" : "status"}>
      <Icon name={tone === "ok" || tone === "info" ? tone : "warning"} />
      <div>
        <strong>{title}</strong>
        {children}
      </div>
    </div>
  );
}

export const isTaken = (name: string, taken: { name: string }[]): boolean => taken.some((one) => one.name === name);

/** For a form that makes something new. */
export function Taken({ name, taken }: { name: string; taken: { name: string }[] }) {
  return isTaken(name, taken) ? <Notice tone="warn" title={`${name} exists. Edit it, or choose another name.`} /> : null;
}

const TITLES: Record<Failure["kind"], string> = {
  down: "The node cannot be reached.",
  silent: "The node did not respond in time.",
  "no-quorum": "The cluster has no leader.",
  busy: "The node cannot serve this now.",
  "signed-out": "You are not signed in.",
  forbidden: "You lack the permission for this.",
  unknown: "It is not known whether the change was applied.",
  incomplete: "Only a part was done.",
  refused: "The request was refused.",
};

export function Failed({ failure, retry }: { failure: Failure | undefined; retry?: () => void }) {
  if (!failure) return null;
  return (
    <Notice tone="bad" title={TITLES[failure.kind]}>
      <p>{failure.message}</p>
      {retry && <Button onClick={retry}>Try again</Button>}
    </Notice>
  );
}

/** Nothing at first; says so when an answer takes long. */
export function Slow({ waiting }: { waiting: boolean }) {
  if (!useLasting(waiting, SLOW_MS)) return null;
  return (
    <p class="slow" role="status">
      <span class="spinner" /> The node is slow to respond. Still waiting…
    </p>
  );
}

export function Skeleton() {
  return (
    <div class="skeleton" role="status" aria-label="Loading">
      <span />
      <span />
      <span />
    </div>
  );
}

export function WhenLoaded<T>({ loaded, children }: { loaded: Loaded<T>; children: (data: T) => ComponentChildren }) {
  return (
    <>
      <Failed failure={loaded.failure} retry={loaded.reload} />
      <Slow waiting={loaded.loading} />
      {loaded.data === undefined ? loaded.loading && <Skeleton /> : children(loaded.data)}
    </>
  );
}

export function Empty({ icon, title, children }: { icon: IconName; title: string; children?: ComponentChildren }) {
  return (
    <div class="empty">
      <Icon name={icon} />
      <h2>{title}</h2>
      {children}
    </div>
  );
}

export const Badge = ({ tone, children }: { tone?: Tone; children: ComponentChildren }) => (
  <span class={`badge ${tone ?? ""}`}>{children}</span>
);

const toasts = new Store({ text: "" });
let toastTimer: ReturnType<typeof setTimeout> | undefined;

export function toast(text: string): void {
  toasts.update({ text });
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => toasts.update({ text: "" }), TOAST_MS);
}

export function Toast() {
  const text = useStore(toasts, (now) => now.text);
  return <div role="status">{text && <p class="toast">{text}</p>}</div>;
}
