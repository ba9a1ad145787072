// What is wrong with a cluster, most urgent first, and what mends it (docs/operate/monitoring.md, docs/operate/recovery.md).

import { counted } from "../lib/format";
import type { Health, Status } from "../node/documents";
import { shellWord } from "../node/quoting";
import type { Tone } from "../ui/feedback";

export interface Verdict {
  tone: Tone;
  word: string;
  sentence: string;
  /** Leads to the command. */
  advice?: string;
  command?: string;
}

const MEMORY_WARNING = 0.8;

export const healthOf = (status: Status): Health => status.leader_health ?? status.health;

// An id may be a number, which by itself reads like a count.
const listed = (names: string[], word = "node") =>
  `${word}${names.length > 1 ? "s" : ""} ${new Intl.ListFormat("en-GB").format(names)}`;
const replacement = (name: string) => ({
  advice: "Give the node an empty data directory, start it with --join, and replace the member:",
  command: `troupe member replace ${shellWord(name)}`,
});

const waitsToBeAdded = (status: Status): boolean => !status.cluster_id && status.members.length === 0;

const hasSuccessor = (status: Status, member: string) => status.waiting.some(({ id }) => id === member);

function withoutQuorum(status: Status): Verdict {
  if (waitsToBeAdded(status)) {
    return {
      tone: "bad",
      word: "no leader",
      sentence: `Node ${status.node_id} is not a member of a cluster yet.`,
      advice: "Ask a member whether it waits to be added, or to replace a member:",
      command: "troupe member list",
    };
  }
  const emptied = status.members.map(({ id }) => id).filter((name) => hasSuccessor(status, name));
  if (emptied.length > 0) {
    return {
      tone: "bad",
      word: "no leader",
      sentence: `The cluster has no quorum and refuses writes: the data directory is empty on ${listed(emptied)}.`,
      advice: "Keep the other data directories. This shows whether they are enough, or troupe recover is needed:",
      command: "troupe status",
    };
  }
  if (!status.cluster_id) {
    return {
      tone: "bad",
      word: "no leader",
      sentence: status.health.summary.replace(/^UNAVAILABLE: the/, "The") + ".",
      advice: "A new cluster forms when all of its nodes have started, and can reach each other.",
    };
  }
  const absent = status.members.filter(({ id, usage }) => id !== status.node_id && !usage).map(({ id }) => id);
  const why = absent.length > 0 ? `node ${status.node_id} cannot reach ${listed(absent)}` : "no leader is elected";
  return {
    tone: "bad",
    word: "no leader",
    sentence: `The cluster has no quorum and refuses writes: ${why}.`,
    ...(absent.length > 0
      ? { advice: "Start the missing nodes, or repair the network. If their disks are lost, see troupe recover." }
      : { advice: "If this lasts, compare what the nodes see:", command: "troupe status" }),
  };
}

function troubleOf(status: Status): Pick<Verdict, "sentence" | "advice" | "command"> | undefined {
  const health = healthOf(status);
  const matters = (name: string) => !status.members.some(({ id, read_replica }) => id === name && read_replica);
  const inState = (...states: string[]) =>
    health.members.filter(({ id, state }) => matters(id) && states.includes(state)).map(({ id }) => id);
  const verb = (names: string[], one: string, many: string) =>
    `${listed(names, "Node")} ${names.length > 1 ? many : one}`;
  const [lost, absent, full, behind] = [
    inState("log lost"),
    inState("unreachable"),
    inState("disk full"),
    inState("behind", "catching up"),
  ];
  const { logical_bytes: used, quota_bytes: quota, alarm } = status.memory;
  const shrink = {
    advice: "Raise [limits] memory_quota_bytes on all nodes, or delete keys:",
    command: "troupe del --prefix PREFIX",
  };
  const flagged = (flag: "full" | "index_missing") =>
    status.members.filter(({ id, usage }) => matters(id) && usage?.memory?.[flag]).map(({ id }) => id);
  const [atLimit, unindexed] = [flagged("full"), flagged("index_missing")];
  const makeRoom = { ...shrink, advice: "Give the node more memory ([limits] memory_limit_bytes), or delete keys:" };
  const damaged = status.members.filter(({ usage }) => usage?.values?.failed_reads).map(({ id }) => id);
  if (damaged.length > 0) {
    return {
      sentence: `Values on the disk of ${listed(damaged)} cannot be read. Replace such a node, or restore a backup.`,
    };
  }
  const odd = status.members.find(({ replica }) => replica === "quarantined")?.id;
  if (odd !== undefined) {
    return {
      sentence: `The data of node ${odd} differs from that of the majority, so it has stopped serving.`,
      ...replacement(odd),
    };
  }
  const differing = status.members.filter(({ replica }) => replica).map(({ id }) => id);
  if (differing.length > 0) {
    return {
      sentence: `The data of ${listed(differing)} differs from that of other nodes.`,
      advice: "Bring all voters up, and compare them again:",
      command: "troupe verify",
    };
  }
  if (atLimit.length > 0) {
    const sentence = `${verb(atLimit, "is", "are")} at the memory limit, so only deletes are accepted.`;
    return { sentence, ...makeRoom };
  }
  if (alarm) return { sentence: "The memory quota is used up, so only deletes are accepted.", ...shrink };
  if (lost[0] !== undefined) {
    return { sentence: `The disk of node ${lost[0]} has lost acknowledged writes.`, ...replacement(lost[0]) };
  }
  const emptied = absent.find((name) => hasSuccessor(status, name));
  if (emptied !== undefined) {
    return {
      sentence: `Node ${emptied} waits with an empty data directory.`,
      advice: "Replace the member:",
      command: `troupe member replace ${shellWord(emptied)}`,
    };
  }
  if (absent.length > 0) {
    const margin =
      health.tolerates === 0
        ? "one more failure stops the cluster"
        : `the cluster tolerates ${counted(health.tolerates, "more failure")}`;
    return {
      sentence: `${verb(absent, "is", "are")} unreachable, and ${margin}.`,
      advice: "Start each stopped node again as it was started before, or repair the network.",
    };
  }
  if (full.length > 0) {
    return {
      sentence: `${verb(full, "has", "have")} a full disk.`,
      advice: "Add space, or delete keys. No restart is needed.",
      command: shrink.command,
    };
  }
  if (unindexed.length > 0) {
    const sentence = `${verb(unindexed, "does", "do")} not search, because the indexes do not fit into the memory.`;
    return { sentence, ...makeRoom };
  }
  if (behind.length > 0) {
    return {
      sentence: `${verb(behind, "is", "are")} behind the leader.`,
      advice: "It will catch up unless its disk or network is too slow. Follow it with:",
      command: "watch troupe status",
    };
  }
  if (used > MEMORY_WARNING * quota)
    return { sentence: `${Math.floor((100 * used) / quota)} % of the memory quota is used.`, ...shrink };
  if (status.search.failed > 0) {
    return {
      sentence: `${counted(status.search.failed, "value")} could not be embedded for search by meaning.`,
      advice: "The leader's log says why. Then try again:",
      command: "troupe embeddings retry",
    };
  }
  return health.problems[0] === undefined
    ? undefined
    : { sentence: `${health.problems[0]}.`, command: "troupe status" };
}

export function verdictOf(status: Status): Verdict {
  const health = healthOf(status);
  if (health.status === "unavailable") return withoutQuorum(status);
  const trouble = troubleOf(status);
  if (trouble) return { tone: "warn", word: "degraded", ...trouble };
  if (health.status === "unknown") {
    const leader = status.leader === null ? "Another node" : `Node ${status.leader}`;
    return { tone: "info", word: "connected", sentence: `${leader} leads, and has not reported on the others yet.` };
  }
  const margin =
    health.tolerates === 0 ? "it cannot tolerate a failure" : `it tolerates ${counted(health.tolerates, "failure")}`;
  return {
    tone: "ok",
    word: "healthy",
    sentence: `The cluster is healthy: ${health.voters_ok} of ${health.voters} voters are up, and ${margin}.`,
  };
}

function isNodeDegraded(status: Status): boolean {
  const isSelf = ({ id }: { id: string }) => id === status.node_id;
  const { replica, usage } = status.members.find(isSelf) ?? {};
  const state = healthOf(status).members.find(isSelf)?.state ?? "unknown";
  const { disk_slow, values, memory } = usage ?? {};
  const faults = [replica, disk_slow, values?.failed_reads, memory?.full, memory?.index_missing];
  return !["ok", "unknown"].includes(state) || faults.some(Boolean);
}

/** The node that serves the page is called degraded only for trouble of its own. */
export function badgeOf(status: Status): { tone: Tone; subject: string; word: string } {
  const { tone, word } = verdictOf(status);
  const node = `Node ${status.node_id}`;
  if (tone !== "bad" && isNodeDegraded(status)) return { tone: "warn", subject: node, word: "degraded" };
  return { tone, subject: tone === "warn" ? "Cluster" : node, word };
}
