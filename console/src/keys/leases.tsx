// The leases with their keys, and the locks and elections that are made of them.

import { useEffect } from "preact/hooks";
import { type Bytes, fromWire, shown, type WireKey } from "../lib/bytes";
import { duration, number } from "../lib/format";
import { link } from "../lib/route";
import { preview, valueIn } from "../lib/value";
import * as actions from "../node/actions";
import type { Item, Lease, Page } from "../node/documents";
import { useLoad, useVisible } from "../node/hooks";
import { ask, failureOf } from "../node/send";
import { Empty, WhenLoaded } from "../ui/feedback";
import { Table } from "../ui/table";
import { SectionTabs } from "../ui/tabs";

const LEASES_MAX = 100;
const KEYS_SHOWN = 10;
const REFRESH_MS = 3000;

interface Held extends Lease {
  names: Bytes[];
}

/** Each client that wants a lock has a key: the prefix of the lock, and the id of its lease in hexadecimal. */
function lockOf(key: Bytes, lease: string): Bytes | undefined {
  const prefix = key.slice(0, key.lastIndexOf("/") + 1);
  return prefix && key.slice(prefix.length).replace(/^0+/, "") === BigInt(lease).toString(16) ? prefix : undefined;
}

/** A lease may expire meanwhile, and its keys may be somebody else's. */
function orNothing(error: unknown): undefined {
  const failure = failureOf(error);
  if (failure.problem !== "lease-not-found" && failure.kind !== "forbidden") throw failure;
  return undefined;
}

async function load(signal: AbortSignal) {
  const listed = await ask<{ leases: Lease[]; more: boolean }>(actions.leases(), { signal });
  const leases: Held[] = [];
  for (const one of listed.leases.slice(0, LEASES_MAX)) {
    const read = () =>
      ask<{ keys: WireKey[] }>(actions.keysOfLease(one.lease, KEYS_SHOWN), { signal }).catch(orNothing);
    leases.push({ ...one, names: one.keys > 0 ? ((await read())?.keys.map(fromWire) ?? []) : [] });
  }
  const locks = new Map<Bytes, Item[]>();
  for (const prefix of new Set(
    leases.flatMap(({ lease, names }) => names.flatMap((key) => lockOf(key, lease) ?? [])),
  )) {
    const page = await ask<Page>(actions.readPage(prefix, {}), { signal }).catch(orNothing);
    const queue = page?.items.filter(({ key, lease }) => lease && lockOf(fromWire(key), lease) === prefix) ?? [];
    locks.set(
      prefix,
      queue.sort((a, b) => a.create_revision - b.create_revision),
    );
  }
  return { leases, locks, more: listed.more || listed.leases.length > LEASES_MAX };
}

const KeyLink = ({ name }: { name: Bytes }) => (
  <a class="key" href={link("keys", { key: name })}>
    {shown(name)}
  </a>
);

function Locks({ locks }: { locks: Map<Bytes, Item[]> }) {
  const rows = [...locks].flatMap(([prefix, [holder, ...waiting]]) => {
    if (!holder) return [];
    const held = [<KeyLink name={fromWire(holder.key)} />, preview(valueIn(holder), 80)];
    return { id: prefix, cells: [<span class="key">{shown(prefix)}</span>, ...held, number(waiting.length)] };
  });
  return (
    <section class="card" aria-label="Locks and elections">
      <h2>Locks and elections</h2>
      {rows.length > 0 ? (
        <Table label="Locks" columns={["Name", "Held by", "Value", "Waiting"]} rows={rows} />
      ) : (
        <p class="muted">None of these leases holds one.</p>
      )}
    </section>
  );
}

function cellsOfLease({ lease, ttl_ms, remaining_ms, keys, names }: Held) {
  return [
    lease,
    duration(ttl_ms),
    remaining_ms === undefined ? "Not known" : duration(remaining_ms),
    <div class="row">
      {names.map((name) => (
        <KeyLink key={name} name={name} />
      ))}
      {(keys > names.length || keys === 0) && <span class="muted">{number(keys)} in all</span>}
    </div>,
  ];
}

export function LeasesPage() {
  const loaded = useLoad(load, []);
  const visible = useVisible();
  useEffect(() => {
    const timer = visible && !loaded.loading && !loaded.failure ? setTimeout(loaded.reload, REFRESH_MS) : undefined;
    return () => clearTimeout(timer);
  }, [visible, loaded.loading]);
  return (
    <>
      <SectionTabs of="Keys" page="leases" />
      <WhenLoaded loaded={loaded}>
        {({ leases, locks, more }) =>
          leases.length === 0 ? (
            <Empty icon="keys" title="No leases">
              <p>A program gets a lease to hold a lock, or for keys that expire when it stops.</p>
            </Empty>
          ) : (
            <>
              <Locks locks={locks} />
              <section class="card" aria-label="Leases">
                <h2>Leases</h2>
                <Table
                  label="Leases"
                  columns={["Lease", "TTL", "Expires in", "Keys"]}
                  rows={leases.map((one) => ({ id: one.lease, cells: cellsOfLease(one) }))}
                />
                {more && <p class="muted">This page shows only the first {LEASES_MAX} leases, and their locks.</p>}
              </section>
            </>
          )
        }
      </WhenLoaded>
    </>
  );
}
