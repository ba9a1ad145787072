import { useEffect, useMemo, useState } from "preact/hooks";
import { rangeShown } from "../access/ranges";
import { type Bytes, fromText, fromWire, shown, toText } from "../lib/bytes";
import { unescaped } from "../lib/lists";
import { allowLeaving, go, link, type Route } from "../lib/route";
import * as actions from "../node/actions";
import type { Watched } from "../node/documents";
import { follow } from "../node/follow";
import { useVisible } from "../node/hooks";
import { prefixes, ranges, useSession } from "../node/session";
import { Button } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { SectionTabs } from "../ui/tabs";
import { Detail } from "./detail";
import { Editor } from "./editor";
import { Matches } from "./matches";
import { PrefixActions } from "./prefix_actions";
import { TreeView } from "./tree";
import { Tree } from "./tree_model";

/** Between two readings of a tree that changes all the time. */
const FOLLOW_PAUSE_MS = 1000;

function useFollowing(tree: Tree, epoch: number): void {
  const visible = useVisible();
  useEffect(() => {
    if (!visible) return;
    const request = new AbortController();
    let first = true;
    const onAnswer = ({ events }: Watched) => {
      const changes = events.flatMap((one) => one.changes).filter((one) => one.kind !== "put" || one.version === 1);
      // What has changed before the watch began is not among its events.
      tree.follow(first ? [...tree.state.levels.keys()] : changes.map((one) => fromWire(one.key)));
      first = false;
    };
    const watch = (from: number) => actions.watchKeys(tree.root, from);
    const refresh = () => tree.refresh();
    // Listing the keys again shows the same failure, if it lasts.
    follow({ watch, pauseMs: FOLLOW_PAUSE_MS, onAnswer, onGap: refresh }, request.signal).catch(refresh);
    return () => request.abort();
  }, [tree, visible, epoch]);
}

export function KeysPage({ parameters: { key, create, tab, prefix } }: Route) {
  const identity = useSession((now) => now.identity);
  const epoch = useSession((now) => now.epoch);
  const readable = prefixes(identity, "read");
  const readableRanges = [...new Set(ranges(identity, "read").map(rangeShown))];
  const [chosenRoot, setRoot] = useState<Bytes>();
  // The default follows the user, who is not known during an outage.
  const usualRoot = useMemo(() => readable.find((one) => key?.startsWith(one)) ?? readable[0] ?? "", [readable.join()]);
  const root = chosenRoot ?? usualRoot;
  const tree = useMemo(() => new Tree(root), [root]);
  useEffect(() => () => tree.cancel(), [tree]);
  useEffect(() => tree.refresh(), [epoch]);
  useEffect(() => tree.reveal(key ?? ""), [key]);
  useFollowing(tree, epoch);
  const [part, setPart] = useState("");
  const [directory, setDirectory] = useState<Bytes>("");
  const chosenPrefix = prefix ?? (directory.startsWith(root) && directory ? directory : root);
  const moved = (to: Bytes) => {
    setDirectory(to);
    go("keys");
  };
  const created = (made: Bytes) => {
    allowLeaving();
    tree.refresh();
    go("keys", { key: made });
  };
  return (
    <div class={key || create || prefix ? "keys has-detail" : "keys"}>
      <SectionTabs of="Keys" page="keys" />
      <section class="card browser" aria-label="All keys">
        <div class="row tools">
          <input
            class="grow"
            type="search"
            aria-label="Prefix"
            placeholder="Go to a prefix"
            autocapitalize="off"
            spellcheck={false}
            value={toText(root) ?? shown(root)}
            onInput={(event) => setRoot(fromText(event.currentTarget.value))}
          />
          <Button look="quiet" icon="refresh" label="Refresh" onClick={() => tree.refresh()} />
        </div>
        <div class="row tools">
          <input
            class="grow"
            type="search"
            aria-label="Find keys"
            placeholder="Find by a part of the name"
            autocapitalize="off"
            spellcheck={false}
            value={part}
            onInput={(event) => setPart(event.currentTarget.value)}
          />
          {chosenPrefix && (
            <Button
              look="quiet"
              icon="more"
              label={`Work on ${shown(chosenPrefix)}`}
              onClick={() => go("keys", { prefix: chosenPrefix })}
            />
          )}
        </div>
        {readable[0] !== "" && (
          <div class="row tools">
            <span class="muted">
              {readable.length + readableRanges.length > 0 ? "You may read" : "You may read no key."}
            </span>
            {readable.map((prefix) => (
              <Button key={prefix} onClick={() => setRoot(prefix)}>
                {shown(prefix)}
              </Button>
            ))}
            {readableRanges.length > 0 && <span class="key">{readableRanges.join(", ")}</span>}
          </div>
        )}
        {part ? (
          <Matches prefix={root} part={unescaped(part)} />
        ) : (
          <TreeView
            key={root}
            tree={tree}
            selected={key}
            onSelect={(chosen) => go("keys", { key: chosen })}
            onDirectory={(chosen) => (setDirectory(chosen), prefix && go("keys"))}
          />
        )}
        <div class="row tools foot">
          {prefixes(identity, "write").length + ranges(identity, "write").length > 0 && (
            <Button icon="plus" onClick={() => go("keys", { create: "1" })}>
              New key
            </Button>
          )}
          <span class="grow" />
          <CopyAsCode action={() => actions.listDirectory(root)} />
        </div>
      </section>
      <section class="card detail" aria-label="Key">
        <a class="back" href={link("keys")}>
          ‹ All keys
        </a>
        {create ? (
          <>
            <h2>New key</h2>
            <Editor
              name={null}
              prefix={root}
              base={null}
              onSaved={created}
              onCancel={() => (allowLeaving(), go("keys"))}
            />
          </>
        ) : key ? (
          <Detail key={key} name={key} tab={tab === "versions" ? tab : "value"} onExistence={() => tree.refresh()} />
        ) : (
          <PrefixActions key={chosenPrefix} prefix={chosenPrefix} onChanged={moved} />
        )}
      </section>
    </div>
  );
}
