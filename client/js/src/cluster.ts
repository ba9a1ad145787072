// The status of the cluster, and changes of its members.

import type { CallOptions } from "./options.js";
import { type Request, segment, withJson } from "./protocol.js";
import type { Transport } from "./transport.js";

/** What takes the resident memory of a node. */
export interface ResidentMemory {
  limitBytes: number;
  dataBytes: number;
  textIndexBytes: number;
  vectorIndexBytes: number;
  requestBytes: number;
  otherBytes: number;
  /** So close to the limit that writes which may grow the state throw `MemoryFull`. */
  full: boolean;
  /** The search indexes do not fit, so the node does not search. */
  indexMissing: boolean;
}

/** As the member reported it in the last three seconds. */
export interface Usage {
  diskFreeBytes: number;
  diskSizeBytes: number;
  logBytes: number;
  residentBytes: number;
  diskSlow?: boolean;
  memory?: ResidentMemory;
}

export interface Member {
  id: string;
  peerAddress: string;
  httpAddress: string;
  voter: boolean;
  role?: string;
  matchIndex?: number;
  lastContactMs?: number;
  keepsUp?: boolean;
  diskFull?: boolean;
  lostLog?: boolean;
  readReplica?: boolean;
  version?: string;
  knownFeatureLevel?: number;
  usage?: Usage;
}

export interface Health {
  status: "healthy" | "degraded" | "unavailable" | "unknown";
  summary: string;
  voters: number;
  votersOk?: number;
  tolerates?: number;
  indexLag?: number;
  problems: string[];
  members: { id: string; state: string; lag?: number }[];
}

export interface SearchStatus {
  textOn: boolean;
  vectorsOn: boolean;
  ready: boolean;
  indexedRevision: number;
  vectorRevision: number;
  documents: number;
  vectors: number;
  /** Those of them that are not yet in the graph. */
  vectorsWaiting: number;
  pending: number;
  /** Values that the embedding endpoint refused. */
  failed: number;
  model?: string;
}

/** As one node sees it. */
export interface ClusterStatus {
  clusterId: string;
  nodeId: string;
  role: "forming" | "follower" | "candidate" | "leader" | "learner";
  leader?: string | null;
  term: number;
  commitIndex: number;
  appliedIndex: number;
  firstIndex: number;
  lastIndex: number;
  snapshotIndex: number;
  revision: number;
  compactedRevision: number;
  keys: number;
  logBytes: number;
  memory: { logicalBytes: number; quotaBytes: number; alarm: boolean };
  diskFull: boolean;
  version: string;
  featureLevel: number;
  featureLevelHeld: boolean;
  members: Member[];
  waiting: Pick<Member, "id" | "peerAddress" | "httpAddress">[];
  search: SearchStatus;
  health: Health;
  /** On a follower: with the members as the leader reported them in the last three seconds. */
  leaderHealth?: Health;
}

/** Of the continuous backup, as the leader last reported it. A time is undefined while none is known. */
export interface BackupStatus {
  target: string;
  /** The newest moment that can be restored. */
  restorableTime: Date | undefined;
  restorableRevision: number;
  fullBackupTime: Date | undefined;
  /** Why the last upload failed. */
  problem: string | undefined;
}

type WireBackup = Pick<BackupStatus, "target" | "restorableRevision"> &
  Record<"restorableTime" | "fullBackupTime" | "problem", string | null>;

export function backupIn({ backup }: ClusterStatus & { backup?: WireBackup }): BackupStatus | undefined {
  const dateOf = (shown: string | null) => (shown ? new Date(shown) : undefined);
  return (
    backup && {
      ...backup,
      restorableTime: dateOf(backup.restorableTime),
      fullBackupTime: dateOf(backup.fullBackupTime),
      problem: backup.problem ?? undefined,
    }
  );
}

export interface MemberOptions extends CallOptions {
  /** The peer address, if the node has not announced it. */
  peer?: string | undefined;
}

/**
 * Each method returns whether the membership changed, and throws `Conflict` with the reason if the change is not
 * possible now. After `OutcomeUnknown` it is safe to call it again.
 */
export class Members {
  /** @internal */
  constructor(private readonly transport: Transport) {}

  /** Adds a node that was started with --join, as a learner. */
  async add(id: string, options: MemberOptions = {}): Promise<boolean> {
    return this.change(withJson("POST", "/v1/cluster/members", { id, peer: options.peer }), options);
  }

  /** Makes a learner that has caught up a voter. */
  async promote(id: string, options: CallOptions = {}): Promise<boolean> {
    return this.change({ method: "POST", target: `/v1/cluster/members/${segment(id)}/promote` }, options);
  }

  async remove(id: string, options: CallOptions = {}): Promise<boolean> {
    return this.change({ method: "DELETE", target: `/v1/cluster/members/${segment(id)}` }, options);
  }

  /** Replaces a member by a node with the same id that was started with --join, and becomes a learner. */
  async replace(id: string, options: MemberOptions = {}): Promise<boolean> {
    return this.change(withJson("POST", `/v1/cluster/members/${segment(id)}/replace`, { peer: options.peer }), options);
  }

  private async change(request: Request, options: CallOptions): Promise<boolean> {
    return (
      await this.transport.json<{ changed: boolean }>({ ...request, write: true, repeatable: true }, options, "changed")
    ).changed;
  }
}
