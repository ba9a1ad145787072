"""The exceptions of this package: one class for each case that callers handle differently."""

from __future__ import annotations

import json
from typing import Any, Dict, Optional, Tuple

from .http1 import Answer

_NODE_PROBLEMS = "urn:troupe:problem:"


class TroupeError(Exception):
    """Base of all errors of this package.

    ``status`` is the HTTP status and ``type`` the problem type (RFC 9457) when a node answered, otherwise None. ``done`` is the
    number of items that a bulk write in batches, an import or a change by filter had written before the error.
    """

    done = 0

    def __init__(self, message: str, status: Optional[int] = None, type: Optional[str] = None):
        super().__init__(message)
        self.status = status
        self.type = type

    @property
    def problem(self) -> Optional[str]:
        """The name of the problem in docs/reference/http.md, like "no-leader". None when no node said this, but a proxy or the client."""
        return self.type[len(_NODE_PROBLEMS) :] if self.type and self.type.startswith(_NODE_PROBLEMS) else None


class InvalidRequest(TroupeError):
    """The request is invalid and would always be refused: bad key or value, wrong address or token, unknown host name."""


class BadSearch(InvalidRequest):
    """The search is invalid. ``part`` names the part ("q", "filter", ...), ``position`` the byte range of the error, if known."""

    part: Optional[str] = None
    position: Optional[Tuple[int, int]] = None


class Unauthenticated(InvalidRequest):
    """The token is missing, unknown, revoked or over, or a login has failed."""


class Forbidden(InvalidRequest):
    """The roles of the user do not allow this."""


class TooLarge(InvalidRequest):
    """The key, value or command exceeds the limits of the cluster."""


class NotFound(TroupeError):
    """The resource does not exist. For an absent key only a JSON Patch raises this; ``get`` returns the default."""


class Conflict(TroupeError):
    """A condition of the write did not hold; nothing was applied."""


class OtherCluster(Conflict):
    """The lease or lock that a write names belongs to a cluster that another one has replaced; nothing was applied."""


class Compacted(TroupeError):
    """The requested revision has been compacted away, or another cluster has replaced its own; start the scan again.

    When watching, ``revision`` is the one to list the keys at. Then watch from the next one.
    """

    revision: Optional[int] = None


class NotAcquired(TroupeError):
    """Others held the lock until the time was over."""


class CursorGone(TroupeError):
    """The node does not have the results of this cursor, and cannot find the same ones again; search again."""


class Unavailable(TroupeError):
    """No node could serve the call before the deadline. A write was certainly not applied."""


class MemoryFull(Unavailable):
    """The memory quota or a memory limit is reached: only deletes are accepted. The write was not applied."""


class IndexBehind(Unavailable):
    """The index did not reach the requested revision in time; the attributes tell which revisions it has reached."""

    indexed_revision: Optional[int] = None
    vector_revision: Optional[int] = None


class OutcomeUnknown(TroupeError):
    """A write was sent but no answer arrived before the deadline: it may or may not have been applied."""


class ResultLost(TroupeError):
    """The write was applied, at ``revision``. Its answer was lost, and the previous value was too large to keep for a retry."""

    revision: Optional[int] = None


class ServerError(TroupeError):
    """A node sent an answer that does not conform to the interface."""


_BY_STATUS = {
    400: InvalidRequest,
    401: Unauthenticated,
    403: Forbidden,
    404: NotFound,
    405: InvalidRequest,
    409: Conflict,
    410: Compacted,
    411: InvalidRequest,
    412: Conflict,
    413: TooLarge,
    414: TooLarge,
    415: InvalidRequest,
    421: InvalidRequest,
    422: InvalidRequest,
    429: Unavailable,
    431: TooLarge,
    502: Unavailable,
    503: Unavailable,
    504: Unavailable,
    507: MemoryFull,
}
_BY_PROBLEM = {
    "bad-search": BadSearch,
    "change-incomplete": OutcomeUnknown,
    "cursor-gone": CursorGone,
    "import-incomplete": OutcomeUnknown,
    "index-behind": IndexBehind,
    "other-cluster": OtherCluster,
    "outcome-unknown": OutcomeUnknown,
}


def is_from_other_cluster(answer: Answer, cluster: Optional[str]) -> bool:
    """Whether this answers a request for ``cluster``, and comes from another one."""
    if cluster is not None and answer.cluster not in (None, cluster):
        return True
    return answer.status == 409 and isinstance(error_from_answer(answer), OtherCluster)


def error_from_answer(answer: Answer) -> TroupeError:
    """Creates the exception for an unsuccessful answer, whose body is application/problem+json if it comes from a node."""
    status = answer.status
    if 300 <= status < 400:
        there = answer.headers.get("location", "another address")
        return InvalidRequest(f"the address redirects to {there}; give the client that address instead", status)
    problem = {}
    try:
        parsed = json.loads(answer.body)
        if isinstance(parsed, dict):
            problem = parsed
    except ValueError:
        pass
    message = str(problem.get("detail") or problem.get("title") or f"HTTP status {status}")
    kind = str(problem.get("type", "")) or None
    name = TroupeError("", type=kind).problem
    error = _BY_PROBLEM.get(name or "", _BY_STATUS.get(status, ServerError))(message, status=status, type=kind)
    _add_members(error, problem)
    return error


def _add_members(error: TroupeError, problem: Dict[str, Any]) -> None:
    """Copies the additional members of some problems."""
    error.done = problem.get("changed", problem.get("written", 0))
    if isinstance(error, Compacted):
        error.revision = problem.get("revision")
    if isinstance(error, BadSearch):
        error.part = problem.get("part")
        position = problem.get("position")
        if isinstance(position, list) and len(position) == 2:
            error.position = (position[0], position[1])
    if isinstance(error, IndexBehind):
        error.indexed_revision = problem.get("indexed_revision")
        error.vector_revision = problem.get("vector_revision")
