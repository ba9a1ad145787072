// One class for each case that callers handle differently.

const NODE_PROBLEMS = "urn:troupe:problem:";

export interface ErrorDetails {
  status?: number | undefined;
  type?: string | undefined;
  cause?: unknown;
}

/** Base of all errors of this package. */
export class TroupeError extends Error {
  // Each class spells its name, because bundlers rename classes.
  override name = "TroupeError";
  /** The HTTP status, if there was an answer. */
  readonly status: number | undefined;
  /** The problem type (RFC 9457), if the answer had one. */
  readonly type: string | undefined;
  /** Of a bulk write in batches, an import or a change by filter: the items that were written before the error. */
  done = 0;

  constructor(message: string, { status, type, cause }: ErrorDetails = {}) {
    super(message, cause === undefined ? {} : { cause });
    this.status = status;
    this.type = type;
  }

  /** The name of the problem, such as "no-leader". Undefined if no node said this, but a proxy or the client. */
  get problem(): string | undefined {
    return this.type?.startsWith(NODE_PROBLEMS) ? this.type.slice(NODE_PROBLEMS.length) : undefined;
  }
}

/** The request would always be refused. */
export class InvalidRequest extends TroupeError {
  override name = "InvalidRequest";
}

export class BadSearch extends InvalidRequest {
  override name = "BadSearch";
  /** The parameter with the error, such as "q" or "filter". */
  part: string | undefined;
  /** The range of the error in that parameter, in bytes of UTF-8. */
  position: [number, number] | undefined;
}

/** The token is missing, unknown, revoked or expired, or a login has failed. */
export class Unauthenticated extends InvalidRequest {
  override name = "Unauthenticated";
}

/** The roles of the user do not allow this. */
export class Forbidden extends InvalidRequest {
  override name = "Forbidden";
}

export class TooLarge extends InvalidRequest {
  override name = "TooLarge";
}

/** For a key that is absent, only a JSON Patch throws it. */
export class NotFound extends TroupeError {
  override name = "NotFound";
}

/** A condition did not hold. Nothing was applied. */
export class Conflict extends TroupeError {
  override name = "Conflict";
}

/** The lease or lock belongs to a cluster that another one has replaced. Nothing was applied. */
export class OtherCluster extends Conflict {
  override name = "OtherCluster";
}

/** The revision is no longer in the history, or another cluster has replaced its own. */
export class Compacted extends TroupeError {
  override name = "Compacted";
  /** Of a watch: read the keys at this revision, and watch from the next. */
  revision: number | undefined;
}

/** Others had the lock until the time was over. */
export class NotAcquired extends TroupeError {
  override name = "NotAcquired";
}

/** The reason of the `signal` of a lease or lock. */
export class LeaseLost extends TroupeError {
  override name = "LeaseLost";
}

/** The node does not have the results of this cursor, and cannot find the same ones again. Search again. */
export class CursorGone extends TroupeError {
  override name = "CursorGone";
}

/** No node served the call in time. A write was certainly not applied. */
export class Unavailable extends TroupeError {
  override name = "Unavailable";
}

/** The memory quota or a memory limit is reached, and the cluster accepts only deletes. */
export class MemoryFull extends Unavailable {
  override name = "MemoryFull";
}

/** The indexes did not reach the requested revision in time, but only these. */
export class IndexBehind extends Unavailable {
  override name = "IndexBehind";
  indexedRevision: number | undefined;
  vectorRevision: number | undefined;
}

/** The write may have been applied, or may be later. */
export class OutcomeUnknown extends TroupeError {
  override name = "OutcomeUnknown";
}

/** The write was applied, at `revision`. Its answer was lost, and was too large to keep for a retry. */
export class ResultLost extends TroupeError {
  override name = "ResultLost";
  revision: number | undefined;
}

/** The answer does not conform to the interface. */
export class ServerError extends TroupeError {
  override name = "ServerError";
}
