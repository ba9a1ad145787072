import { dateAndTime, number, size } from "../lib/format";
import { link, linkToNode } from "../lib/route";
import * as actions from "../node/actions";
import type { Member, Status, Usage } from "../node/documents";
import { may, useSession } from "../node/session";
import { Copyable, CopyAsCode } from "../ui/copy";
import { Badge, Empty, Notice, Skeleton, type Tone } from "../ui/feedback";
import { Table } from "../ui/table";
import { LastHour } from "./last_hour";
import { healthOf, verdictOf } from "./verdict";

const TONES: Partial<Record<string, Tone>> = {
  ok: "ok",
  behind: "warn",
  "catching up": "warn",
  "disk full": "bad",
  "memory full": "bad",
  "log lost": "bad",
  quarantined: "bad",
  unreachable: "bad",
};

function Meter({ used, of, text }: { used: number; of: number; text: string }) {
  const share = Math.min(used / of, 1);
  return (
    <span class="meter">
      {text}
      <span class={share > 0.8 ? "bar high" : "bar"}>
        <span style={{ width: `${100 * share}%` }} />
      </span>
    </span>
  );
}

const MIB = 2 ** 20;

function Resident({ usage: { resident_bytes: used, memory, values } }: { usage: Usage }) {
  if (!memory) return <>{size(used)}</>;
  const parts = Object.entries({
    data: memory.data_bytes,
    "text index": memory.text_index_bytes,
    "vector index": memory.vector_index_bytes,
    requests: memory.request_bytes,
    other: memory.other_bytes,
  }).filter(([, bytes]) => bytes >= MIB);
  return (
    <div>
      <Meter used={used} of={memory.limit_bytes} text={`${size(used)} of ${size(memory.limit_bytes)}`} />
      {parts.map(([name, bytes]) => (
        <small key={name}>{`${name} ${size(bytes)}`}</small>
      ))}
      {values && <small>{`values on disk ${size(values.disk_bytes)}, cached ${size(values.cache_bytes)}`}</small>}
      {values && <small>{`${number(values.cache_hits)} cache hits, ${number(values.cache_misses)} misses`}</small>}
    </div>
  );
}

function cellsOf(status: Status, { id, http_address, role, version, usage, read_replica }: Member) {
  const own = id === status.node_id;
  const judged = healthOf(status).members.find((one) => one.id === id);
  // Without a leader only this node's own connections tell something.
  const reached = own || version !== null || role === "forming"; // a missing founder is judged unreachable
  const state = judged && judged.state !== "unknown" ? judged.state : reached ? "up" : "unreachable";
  const disk = usage?.disk_size_bytes;
  return [
    <>
      {own ? id : <a href={linkToNode(http_address, link("cluster"))}>{id}</a>}
      <small>{own ? `${http_address}, this node` : http_address}</small>
    </>,
    role === "leader" ? <Badge tone="info">leader</Badge> : read_replica ? "read replica" : role,
    <Badge tone={TONES[state]}>{state}</Badge>,
    judged?.state === "unknown" || !status.leader ? "–" : `${number(judged?.lag ?? 0)} entries`,
    disk ? <Meter used={disk - usage.disk_free_bytes} of={disk} text={`${size(usage.disk_free_bytes)} free`} /> : "–",
    usage ? size(usage.log_bytes) : "–",
    usage?.resident_bytes ? <Resident usage={usage} /> : "–",
    version ?? "–",
  ];
}

function Figures({ status: { keys, revision, term, memory, backup } }: { status: Status }) {
  const figures = {
    Keys: number(keys),
    Revision: number(revision),
    Term: number(term),
    "Memory quota": (
      <Meter
        used={memory.logical_bytes}
        of={memory.quota_bytes}
        text={`${size(memory.logical_bytes)} of ${size(memory.quota_bytes)}`}
      />
    ),
    ...(backup && { "Restorable up to": backup.restorable_time ? dateAndTime(backup.restorable_time) : "nothing yet" }),
  };
  return (
    <dl class="figures">
      {Object.entries(figures).map(([name, figure]) => (
        <div key={name} class="card">
          <dt>{name}</dt>
          <dd>{figure}</dd>
        </div>
      ))}
    </dl>
  );
}

export function ClusterPage() {
  const status = useSession((now) => now.status);
  const allowed = useSession((now) => may(now.identity, "monitor"));
  const current = useSession((now) => now.reach !== "down" && now.reach !== "silent");
  if (!allowed) {
    return (
      <Empty icon="access" title="You may not see the cluster">
        <p>
          That needs a role with the permission <code>monitor</code>.
        </p>
      </Empty>
    );
  }
  if (!status) return current ? <Skeleton /> : null;
  const { tone, sentence, advice, command } = verdictOf(status);
  return (
    <>
      {current && (
        <Notice tone={tone} title={sentence}>
          {advice && <p>{advice}</p>}
          {command && <Copyable text={command} />}
        </Notice>
      )}
      {current && status.backup?.problem && (
        <Notice tone="warn" title={`The backup to ${status.backup.target} is failing.`}>
          <p>{status.backup.problem}</p>
        </Notice>
      )}
      <Figures status={status} />
      <section class="card" aria-label="Nodes">
        <div class="row">
          <h2 class="grow">{current ? "Nodes" : "Nodes, as last seen"}</h2>
          <CopyAsCode action={actions.status} />
        </div>
        <Table
          label="Nodes"
          columns={["Node", "Role", "State", "Lag", "Disk", "Log", "Memory", "Version"]}
          rows={status.members.map((member) => ({ id: member.id, cells: cellsOf(status, member) }))}
        />
        {status.waiting.map(({ id }) => {
          const replaces = status.members.some((member) => member.id === id);
          return (
            <p key={id} class="muted">
              {id} waits {replaces ? "to replace the member of its name" : "to be added"}, with{" "}
              <code>troupe member {replaces ? "replace" : "add"}</code>.
            </p>
          );
        })}
      </section>
      <LastHour node={status.node_id} />
    </>
  );
}
