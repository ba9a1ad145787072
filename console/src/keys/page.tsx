import { useEffect, useMemo, useState } from "preact/hooks";
import { rangeShown } from "../access/ranges";
import { type Bytes, fromText, shown, toText } from "../lib/bytes";
import { allowLeaving, go, link, type Route } from "../lib/route";
import * as actions from "../node/actions";
import { prefixes, ranges, useSession } from "../node/session";
import { Button } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Empty } from "../ui/feedback";
import { Detail } from "./detail";
import { Editor } from "./editor";
import { TreeView } from "./tree";
import { Tree } from "./tree_model";

export function KeysPage({ parameters: { key, create, tab } }: Route) {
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
  const created = (made: Bytes) => {
    allowLeaving();
    tree.refresh();
    go("keys", { key: made });
  };
  return (
    <div class={key || create ? "keys has-detail" : "keys"}>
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
        <TreeView key={root} tree={tree} selected={key} onSelect={(chosen) => go("keys", { key: chosen })} />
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
          <Empty icon="keys" title="Choose a key">
            <p>Its value and its earlier versions appear here. In the tree, the arrow keys move and Enter opens.</p>
          </Empty>
        )}
      </section>
    </div>
  );
}
