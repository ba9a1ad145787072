// The list of collections.

import { useEffect, useState } from "preact/hooks";
import { fromText, fromWire, shown } from "../lib/bytes";
import { number, size } from "../lib/format";
import { link } from "../lib/route";
import * as actions from "../node/actions";
import type { Collection } from "../node/documents";
import { useLoad } from "../node/hooks";
import { ask } from "../node/send";
import { may, useSession } from "../node/session";
import { Button } from "../ui/controls";
import { CopyAsCode } from "../ui/copy";
import { Badge, Empty, Notice, toast, WhenLoaded } from "../ui/feedback";
import { Table } from "../ui/table";
import { SectionTabs } from "../ui/tabs";
import { CollectionDialog } from "./collection_dialog";
import { Settings } from "./settings";

const REBUILD_POLL_MS = 1000;

function State({ collection: { index, ready, progress } }: { collection: Collection }) {
  if (!ready) return <Badge tone="warn">Rebuilding, {Math.floor(progress * 100)} %</Badge>;
  return index ? <Badge tone="ok">Ready</Badge> : <Badge>Not indexed</Badge>;
}

const sourceOf = ({ model, client_vectors }: Collection) =>
  client_vectors ? " from clients" : model ? ` from ${model}` : "";

export function CollectionsPage() {
  const loaded = useLoad((signal) => ask<{ collections: Collection[] }>(actions.collections(), { signal }), []);
  const manages = useSession((now) => may(now.identity, "collections"));
  const [editing, setEditing] = useState<{ old?: Collection } | null>(null);
  const [deleting, setDeleting] = useState<Collection | null>(null);
  useEffect(() => {
    const rebuilding = loaded.data?.collections.some(({ ready }) => !ready);
    const timer = rebuilding ? setTimeout(loaded.reload, REBUILD_POLL_MS) : undefined;
    return () => clearTimeout(timer);
  }, [loaded.data]);
  const close = () => {
    setEditing(null);
    setDeleting(null);
    loaded.reload();
  };
  const done = (text: string) => () => {
    close();
    toast(text);
  };
  const cells = (one: Collection) => [
    <a href={link("search", { collection: fromText(one.name) })}>{one.name}</a>,
    <span class="key">{shown(fromWire(one.prefix))}</span>,
    one.fields.join(", ") || "All",
    number(one.documents),
    one.embed === false ? "Off" : number(one.vectors) + sourceOf(one),
    size(one.memory_bytes),
    <State collection={one} />,
    manages && (
      <div class="row end">
        <Button label={`Settings of ${one.name}`} onClick={() => setEditing({ old: one })}>
          Settings
        </Button>
        <Button label={`Delete ${one.name}`} onClick={() => setDeleting(one)}>
          Delete
        </Button>
      </div>
    ),
  ];
  return (
    <>
      <SectionTabs of="Search" page="collections" />
      <section class="card" aria-label="Collections">
        <div class="row">
          <h2 class="grow">Collections</h2>
          <CopyAsCode action={actions.collections} />
          {manages && (
            <Button icon="plus" onClick={() => setEditing({})}>
              New collection
            </Button>
          )}
        </div>
        <WhenLoaded loaded={loaded}>
          {({ collections }) =>
            collections.length === 0 ? (
              <Empty icon="search" title="No collections">
                <p>
                  A collection gives the values under a prefix their own fields, language and synonyms. Search works
                  without one.
                </p>
              </Empty>
            ) : (
              <>
                <Table
                  label="Collections"
                  columns={["Name", "Prefix", "Fields", "Values", "Vectors", "Memory", "State", ""]}
                  rows={collections.map((one) => ({ id: one.name, cells: cells(one) }))}
                />
                {collections.flatMap(({ name, warnings = [] }) =>
                  warnings.map((text) => <Notice tone="warn" title={`${name}: ${text}`} />),
                )}
              </>
            )
          }
        </WhenLoaded>
      </section>
      {editing && (
        <Settings
          old={editing.old}
          all={loaded.data?.collections ?? []}
          onDone={done("The collection was saved.")}
          onClose={close}
        />
      )}
      {deleting !== null && (
        <CollectionDialog
          title={`Delete the collection ${deleting.name}?`}
          verb="Delete"
          danger
          known={{
            drop_vectors: Boolean(deleting.client_vectors) && deleting.vectors > 0,
            expose_keys: !deleting.index,
          }}
          action={(confirmed) => actions.ifStill(deleting, actions.removeCollection(deleting.name, confirmed))}
          onDone={done("The collection was deleted.")}
          onClose={close}
        >
          <p>Its settings are lost. Its keys and values stay.</p>
        </CollectionDialog>
      )}
    </>
  );
}
