"""The requests for leases, and how long the holder of one may rely on it."""

from __future__ import annotations

import time
from dataclasses import dataclass
from typing import Any, Dict, Iterable, List, Optional, Sequence

from .ends import Duration, duration, lease_id
from .errors import error_from_answer
from .http1 import Answer
from .protocol import Item, field, json_in, post
from .retries import Request
from .values import whole_number


@dataclass(frozen=True)
class LeaseStatus:
    """A lease that exists."""

    id: int
    ttl: float  #: seconds that it lives without a renewal
    keys: int  #: that end with it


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
    return [LeaseStatus(int(field(one, "lease")), field(one, "ttl_ms") / 1000, int(field(one, "keys"))) for one in shown]


def is_gone(answer: Answer) -> bool:
    """Whether a node says that a lease does not exist, or no longer."""
    return answer.status == 404 and error_from_answer(answer).problem == "lease-not-found"


def queue_of(folder: str, items: Iterable[Item]) -> List[Item]:
    """Those who want a lock or stand for an election, in the order in which they came. The first one has it."""
    # Longer keys belong to the lock "a/b", whose folder is in that of the lock "a".
    return sorted((one for one in items if len(one.key) == len(place_in(folder, 0))), key=lambda one: one.create_revision)


def place_in(folder: str, lease: int) -> str:
    """The key of the one who waits with this lease."""
    return f"{folder}{lease:016x}"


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
        self._until = sent + self.ttl

    def left(self, at: float) -> float:
        """Seconds; 0 if the lease is lost. What is lost once stays lost."""
        return max(0.0, self._until - at)

    def pause(self, at: float) -> float:
        """Seconds until the next renewal: when a third of the lease is over."""
        return max(0.0, self.left(at) - self.ttl * 2 / 3)

    def renewed(self, answer: Answer, sent: float, at: float) -> None:
        if field(json_in(answer), "gone"):
            self.give_up()
        elif self.left(at) > 0:
            self._until = max(self._until, sent + self.ttl)

    def give_up(self) -> None:
        self._until = float("-inf")
