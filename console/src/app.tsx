// The frame around all pages.

import type { FunctionComponent } from "preact";
import { useEffect, useErrorBoundary, useRef } from "preact/hooks";
import { AccessPage } from "./access/page";
import { SignIn } from "./access/sign_in";
import { ClusterPage } from "./cluster/page";
import { badgeOf, verdictOf } from "./cluster/verdict";
import { FileDrop } from "./import/drop";
import { ImportPage } from "./import/page";
import { LeasesPage } from "./keys/leases";
import { KeysPage } from "./keys/page";
import { link, linkToNode, type Route, useRoute } from "./lib/route";
import { useStore } from "./lib/store";
import { LivePage } from "./live/page";
import { useLasting } from "./node/hooks";
import { type Reach, useSession } from "./node/session";
import { CollectionsPage } from "./search/collections";
import { SearchPage } from "./search/page";
import { Button } from "./ui/controls";
import { Notice, Skeleton, Slow, Toast } from "./ui/feedback";
import { Icon } from "./ui/icon";
import { theme, toggleTheme } from "./ui/theme";

const PAGES = {
  search: ["Search", SearchPage],
  collections: ["Collections", CollectionsPage],
  import: ["Import", ImportPage],
  keys: ["Keys", KeysPage],
  leases: ["Leases and locks", LeasesPage],
  live: ["Live", LivePage],
  cluster: ["Cluster", ClusterPage],
  access: ["Access", AccessPage],
} satisfies Record<string, [string, FunctionComponent<Route>]>;
type PageName = keyof typeof PAGES;

const SECTIONS = ["search", "keys", "live", "cluster", "access"] as const;
const SECTION_OF: Partial<Record<PageName, PageName>> = { collections: "search", import: "search", leases: "keys" };
const TROUBLES: Record<Exclude<Reach, "ok">, string> = {
  down: "unreachable",
  silent: "not responding",
  "no-quorum": "no leader",
};
/** An election takes less. */
const QUORUM_LOST_MS = 1500;

function HealthLink() {
  const reach = useSession((now) => now.reach);
  const status = useSession((now) => now.status);
  const signedOut = useSession((now) => now.signIn === "needed" || now.signIn === "expired");
  if (!reach || signedOut) return null; // without a user, nothing is known of the cluster
  const node = status ? `Node ${status.node_id}` : "Node";
  const { tone, subject, word } =
    reach === "ok"
      ? status
        ? badgeOf(status)
        : { tone: "ok", subject: node, word: "connected" }
      : { tone: "bad", subject: node, word: TROUBLES[reach] };
  return (
    <a class={`health ${tone}`} href={link("cluster")}>
      <span class="dot" />
      <b>{subject}</b> {word}
    </a>
  );
}

function Header({ page }: { page: PageName }) {
  const dark = useStore(theme, (now) => now.dark);
  const identity = useSession((now) => now.identity);
  const section = SECTION_OF[page] ?? page;
  return (
    <header class="top">
      <a class="brand" href={link("search")}>
        <img src="icon.svg" alt="" width={24} height={24} />
        troupe
      </a>
      <nav aria-label="Pages">
        {SECTIONS.map((name) => (
          <a key={name} href={link(name)} aria-current={name === section ? "page" : undefined}>
            <Icon name={name} />
            {PAGES[name][0]}
          </a>
        ))}
      </nav>
      <span class="grow" />
      {identity && (
        <a class="who" href={link("access")}>
          {identity.user ?? "Open to everybody"}
        </a>
      )}
      <HealthLink />
      <Button look="quiet" icon="theme" label={dark ? "Light theme" : "Dark theme"} onClick={toggleTheme} />
    </header>
  );
}

function Outage({ page }: { page: PageName }) {
  const reach = useSession((now) => now.reach);
  const status = useSession((now) => now.status);
  const quorumLost = useLasting(reach === "no-quorum", QUORUM_LOST_MS);
  if (quorumLost && page !== "cluster") {
    if (status && !status.cluster_id) {
      return (
        <Notice tone="bad" title={verdictOf(status).sentence}>
          <p>
            <a href={link("cluster")}>See what to do</a>
          </p>
        </Notice>
      );
    }
    return (
      <Notice tone="bad" title="The cluster has lost its quorum, or this node is cut off.">
        <p>
          You see this node's copy, which may be out of date. Changes are refused.{" "}
          <a href={link("cluster")}>See what to do</a>
        </p>
      </Notice>
    );
  }
  if (reach !== "down" && reach !== "silent") return null;
  const name = status ? `Node ${status.node_id}` : "This node";
  const others = status?.members.filter((member) => member.id !== status.node_id) ?? [];
  return (
    <Notice
      tone="bad"
      title={reach === "down" ? `${name} is stopped, or cannot be reached.` : `${name} does not respond.`}
    >
      <p class="row">
        What you see may be out of date. The page resumes when the node is back.
        {others.map(({ id, http_address }) => (
          <a key={id} href={linkToNode(http_address, location.hash)}>
            Continue on {id}
          </a>
        ))}
      </p>
    </Notice>
  );
}

function Page({ name, route }: { name: PageName; route: Route }) {
  const [error] = useErrorBoundary(reportError) as [unknown, () => void];
  const View: FunctionComponent<Route> = PAGES[name][1];
  if (error === undefined) return <View {...route} />;
  return (
    <Notice tone="bad" title="This page has failed.">
      <p>{error instanceof Error ? error.message : "Reload it."}</p>
    </Notice>
  );
}

export function App() {
  const route = useRoute();
  const local = useSession((now) => now.token?.local);
  const name = Object.hasOwn(PAGES, route.page) ? (route.page as PageName) : local ? "cluster" : "search";
  const signIn = useSession((now) => (now.submitting ? null : now.signIn));
  const node = useSession((now) => now.status?.node_id);
  // Once shown, a page stays while the token is renewed, so that no edit is lost.
  const known = useSession((now) => now.identity !== null || (now.reach !== null && now.reach !== "ok"));
  const hasSignedOut = useSession((now) => now.unrevoked !== null);
  const begun = useRef(false);
  begun.current = !hasSignedOut && (begun.current || known);
  useEffect(() => {
    document.title = [PAGES[name][0], node, "troupe"].filter(Boolean).join(" · ");
  }, [name, node]);
  return (
    <>
      <Header page={name} />
      <main class={`page-${name}`}>
        <h1 class="unseen">{PAGES[name][0]}</h1>
        {local ? (
          <Notice tone="warn" title="Until the cluster has a quorum, you are signed in at this node only.">
            <p>
              You can see only <a href={link("cluster")}>its status</a>.
            </p>
          </Notice>
        ) : (
          <Outage page={name} />
        )}
        <Slow waiting={!begun.current && !signIn} />
        {begun.current ? <Page key={name} name={name} route={route} /> : !signIn && <Skeleton />}
        <Toast />
        <FileDrop />
      </main>
      {signIn && <SignIn reason={signIn} />}
    </>
  );
}
