// The requests for leases, and which cluster granted which.

import { OtherCluster } from "./errors.js";
import { type Duration, durationText, leaseId, type LeaseRef, wholeNumber } from "./options.js";
import { type Answer, isFromOtherCluster, jsonIn, post, type Request } from "./protocol.js";
import type { Int64 } from "./values.js";

/** Leases whose cluster a client remembers. The oldest are forgotten first. */
const ORIGINS_MAX = 100_000;

export interface LeaseStatus {
  id: Int64;
  /** Milliseconds that it lives without a renewal. */
  ttl: number;
  /** Milliseconds until it expires without a renewal. */
  remaining: number | undefined;
  /** The number of its keys. */
  keys: number;
}

export interface WireLease {
  lease: Int64;
  ttl_ms: number;
  keys: number;
  remaining_ms?: number;
}

export function grant(ttl: Duration, id?: Int64): Request {
  return post("/v1/leases", { ttl: durationText("ttl", ttl), id: id === undefined ? id : wholeNumber("id", id) });
}

export function renew(leases: Int64[], cluster: string | undefined): Request {
  return { ...post("/v1/leases/renew", { leases }), repeatable: true, cluster };
}

/** Those of the renewed leases that do not exist. */
export function goneIn(answer: Answer, leases: Int64[], cluster: string | undefined): Int64[] {
  return isFromOtherCluster(answer, cluster) ? leases : jsonIn<{ gone: Int64[] }>(answer, "gone").gone;
}

export function revoke(lease: LeaseRef, cluster: string | undefined): Request {
  return { method: "DELETE", target: `/v1/leases/${leaseId(lease)}`, write: true, cluster };
}

/** A cluster that is created anew may use the same numbers again. */
export class Origins {
  private readonly clusters = new Map<string, string | undefined>();

  record(id: Int64, cluster: string | undefined): void {
    this.clusters.delete(String(id));
    this.clusters.set(String(id), cluster);
    if (this.clusters.size > ORIGINS_MAX) this.clusters.delete(this.clusters.keys().next().value ?? "");
  }

  /** Undefined if unknown. */
  of(lease: LeaseRef | undefined): string | undefined {
    if (lease === undefined) return undefined;
    return typeof lease === "object" ? lease.clusterId : this.clusters.get(String(lease));
  }

  /** The one cluster of these leases and of `others`. */
  ofAll(leases: (LeaseRef | undefined)[], others: (string | undefined)[]): string | undefined {
    const clusters = new Set([...leases.map((lease) => this.of(lease)), ...others]);
    clusters.delete(undefined);
    if (clusters.size > 1) throw new OtherCluster("the leases and locks of this request belong to different clusters");
    return [...clusters][0];
  }
}
