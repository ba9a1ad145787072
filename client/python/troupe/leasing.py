"""The requests for leases, and how long the holder of one may rely on it."""

from __future__ import annotations

import dataclasses
import time
from collections import OrderedDict
from dataclasses import dataclass
from typing import Any, Dict, Iterable, List, Optional, Sequence

from .ends import Duration, duration, lease_id
from .errors import OtherCluster, error_from_answer, is_from_other_cluster
from .http1 import Answer
from .protocol import Item, field, json_in, post
from .retries import Request
from .values import Key, whole_number

# Leases from grant_lease and lease whose cluster a client remembers; the oldest are forgotten first.
_ORIGINS_MAX = 100_000


@dataclass(frozen=True)
class LeaseStatus:
    """A lease that exists."""

    id: int
    ttl: float  #: seconds that it lives without a renewal
    keys: int  #: that end with it
    #: Seconds until it expires without a renewal. None if the node does not say.
    remaining: Optional[float] = dataclasses.field(default=None, compare=False)


def grant(ttl: Duration, id: Optional[int]) -> Request:
    return post("/v1/leases", {"ttl": duration(ttl), **({} if id is None else {"id": whole_number("id", id)})})


def renew(leases: Sequence[Any]) -> Request:
    # To renew twice does no harm, so this needs no idempotency key.
    body = post("/v1/leases/renew", {"leases": [lease_id(one) for one in leases]})
    return Request(body.method, body.target, body.body, body.headers, write=True, repeatable=True)


def revoke(lease: Any) -> Request:
    return Request("DELETE", f"/v1/leases/{lease_id(lease)}", write=True)


def leases_after(after: Optional[int]) -> Request:
    return Request("GET", "/v1/leases" + ("" if after is None else f"?after={after}"))


def statuses_in(shown: List[Dict[str, Any]]) -> List[LeaseStatus]:
    return [_status_of(one) for one in shown]


def _status_of(shown: Dict[str, Any]) -> LeaseStatus:
    left = shown.get("remaining_ms")
    remaining = None if left is None else left / 1000
    return LeaseStatus(int(field(shown, "lease")), field(shown, "ttl_ms") / 1000, int(field(shown, "keys")), remaining)


def is_gone(answer: Answer) -> bool:
    """Whether a node says that a lease does not exist, or no longer, or that it belongs to another cluster."""
    return answer.status in (404, 409) and error_from_answer(answer).problem in ("lease-not-found", "other-cluster")


class Origins:
    """Which cluster granted a lease. A cluster that is created anew uses the same numbers again."""

    def __init__(self) -> None:
        self._clusters: OrderedDict[int, Optional[str]] = OrderedDict()

    def granted(self, answer: Answer) -> int:
        """Returns the number of the new lease."""
        number = int(field(json_in(answer), "lease"))
        self.record(number, answer.cluster)
        return number

    def record(self, number: int, cluster: Optional[str]) -> None:
        self._clusters.pop(number, None)
        self._clusters[number] = cluster
        if len(self._clusters) > _ORIGINS_MAX:
            self._clusters.popitem(last=False)

    def of(self, lease: Any) -> Optional[str]:
        """For a Lease, a number or None. None: unknown."""
        if lease is None:
            return None
        return lease.cluster_id if hasattr(lease, "cluster_id") else self._clusters.get(lease_id(lease))

    def of_all(self, leases: Iterable[Any], others: Iterable[Optional[str]] = ()) -> Optional[str]:
        """The one cluster of these leases and of ``others``."""
        clusters = {*map(self.of, leases), *others} - {None}
        if len(clusters) > 1:
            raise OtherCluster("the leases and locks of this request belong to different clusters")
        return clusters.pop() if clusters else None


def queue_of(folder: Key, items: Iterable[Item]) -> List[Item]:
    """Those who want a lock or stand for an election, in the order in which they came. The first one has it."""
    # Longer keys belong to the lock "a/b", whose folder is in that of the lock "a".
    return sorted((one for one in items if len(one.key) == len(place_in(folder, 0))), key=lambda one: one.create_revision)


def place_in(folder: Key, lease: int) -> Key:
    """The key of the one who waits with this lease."""
    return f"{folder}{lease:016x}" if isinstance(folder, str) else b"%s%016x" % (folder, lease)


def now() -> float:
    """Seconds of a clock that goes on while the machine is suspended, as the clocks of the nodes do."""
    clock = getattr(time, "CLOCK_BOOTTIME", None)  # missing on platforms other than Linux
    return time.monotonic() if clock is None else time.clock_gettime(clock)


class Hold:
    """How long the holder of a lease may rely on it: until its length has passed since the last renewal that was answered
    left here. The cluster counts from a later moment, so nobody else has what hangs on the lease before.

    Times are those of now().
    """

    def __init__(self, answer: Answer, sent: float):
        granted = json_in(answer)
        self.id = int(field(granted, "lease"))
        self.ttl = field(granted, "ttl_ms") / 1000
        self.cluster = answer.cluster  #: the number means this lease only there
        self.gone = False  #: a node has said that it does not exist
        self._until = sent + self.ttl
        self._lost = False  # only ever set, so that a renewal in another thread cannot undo it

    def left(self, at: float) -> float:
        """Seconds; 0 if the lease is lost. What is lost once stays lost."""
        left = self._until - at
        if left <= 0:
            self._lost = True
        return 0.0 if self._lost else left

    def pause(self, at: float) -> float:
        """Seconds until the next renewal: when a third of the lease is over."""
        return max(0.0, self.left(at) - self.ttl * 2 / 3)

    def exists(self, answer: Answer) -> bool:
        """What the answer to a renewal says. Raises the error of one that says nothing."""
        if is_from_other_cluster(answer, self.cluster) or field(json_in(answer), "gone"):
            self.gone = True
        return not self.gone

    def renewed(self, answer: Answer, sent: float, at: float) -> None:
        if not self.exists(answer):
            self.give_up()
        elif self.left(at) > 0:
            self._until = max(self._until, sent + self.ttl)
            self.cluster = self.cluster or answer.cluster  # the node was upgraded since the grant

    def give_up(self) -> None:
        self._lost = True
