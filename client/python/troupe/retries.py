"""Decides to which node a request is sent, how often, and what the answers mean for it. No input or output, and no clock:
the blocking and the asyncio transport both follow it."""

from __future__ import annotations

import math
import os
import random
from dataclasses import dataclass, field, replace
from typing import Dict, Mapping, Optional, Set

from .errors import OutcomeUnknown, TroupeError, Unavailable, error_from_answer
from .http1 import Answer
from .settings import Address, Settings

# Seconds to pause before trying all nodes again: the limit for a node's Retry-After, and the default without it.
_PAUSE_MAX = 1.0
_PAUSE_DEFAULT = 0.1
# Seconds for a connection while other nodes have not been tried; each further round allows four times as much.
_FIRST_CONNECT = 0.5
# Seconds without an answer after which a node is asked whether it is alive, if there are others to turn to.
SILENCE = 0.3
# Seconds that a write needs: with less left, it is not sent again, because a refusal is certain and a lost answer is not.
_WRITE_MIN = 0.1
# Seconds without idempotency keys after the cluster has refused one for lack of space.
_KEYLESS = 10.0

# SystemRandom has no state that a child process could inherit, so the processes of one server do not pause
# equally long.
_random = random.SystemRandom()


# Request and Attempt are never changed. They are not frozen, because that makes them four times as slow to create.
@dataclass
class Request:
    """``write``: whether it changes anything. ``repeatable``: a write that may be applied twice without harm."""

    method: str
    target: str
    body: Optional[bytes] = None
    headers: Mapping[str, str] = field(default_factory=dict)
    write: bool = False
    repeatable: bool = False
    waits: float = 0  #: seconds that the node has been asked to wait; the client waits a little longer for the node's own error
    quiet: bool = False  #: the node is expected to answer nothing for that time
    keyless: bool = False  #: a write that takes no idempotency key, so that it is not sent again after a lost answer
    is_login: bool = False  #: It needs no token, and its 401 is about a password.

    def only_in(self, cluster: Optional[str]) -> Request:
        """The same request, which the nodes of any other cluster refuse. None: of any cluster."""
        return self if cluster is None else replace(self, headers={**self.headers, "Troupe-Cluster-Id": cluster})


@dataclass
class Memory:
    """What one call learns for the next ones. Threads may change it at the same time: any value is a valid one."""

    preferred: int = 0  # index of the node that answered last
    keyless_until: float = 0.0
    reached: bool = False  # a node has answered, if only with a refusal: the addresses are right
    cluster: Optional[str] = None  # the id in the last answer that had one

    def heard(self, answer: Answer) -> None:
        self.reached = self.reached or answer.status < 500 or error_from_answer(answer).problem is not None
        if answer.headers.get("troupe-cluster-id") != self.cluster:
            self.cluster = answer.cluster or self.cluster


@dataclass
class Attempt:
    node: int
    headers: Dict[str, str]
    connect_timeout: float
    timeout: float
    may_turn_away: bool  # whether to leave a node that seems dead before the timeout
    silence: float = SILENCE  # seconds after which it may seem so
    remaining: float = math.inf  # seconds for connecting and waiting together
    overtime: float = 0.0  # further seconds for an answer that has begun to arrive


def probe(remaining: float) -> Attempt:
    """For asking a silent node whether it is alive."""
    return Attempt(0, {}, min(SILENCE, remaining), SILENCE, may_turn_away=False, remaining=remaining)


class Attempts:
    """The attempts of one call. A write is applied at most once: it is sent again after a lost answer only with the same
    idempotency key, which makes the cluster answer the repetition with the result of the first one. A key that came only
    with the repetition would not do that, so the first attempt must have it already.

    Times are seconds of any monotonic clock.
    """

    def __init__(self, request: Request, settings: Settings, memory: Memory, now: float, within: Optional[float] = None):
        self._request = request
        self._memory = memory
        self._nodes = len(settings.addresses)
        self._first = memory.preferred
        self._tried = 0
        allowed = settings.timeout if within is None else min(within, settings.timeout)
        self._deadline = now + allowed
        # A watch with a short timeout would otherwise never get past a large page of events.
        self._overtime = settings.timeout - allowed if request.quiet else 0.0
        # A node that hangs leaves time for the others.
        self._limit = max(attempt_limit(settings), request.waits + 1 if request.waits else 0)
        needs_key = request.write and not request.repeatable
        may_have_key = settings.idempotency_keys and not request.keyless and now >= memory.keyless_until
        self._key = os.urandom(16).hex() if needs_key and may_have_key else None
        self._once = needs_key and self._key is None  # a lost answer is final
        self._in_doubt = False  # an earlier attempt may have been applied
        self._over = False
        self._pause = 0.0
        self._had_stale_connection = False
        self._hopeless: Set[Address] = set()
        self._last: Optional[TroupeError] = None

    @property
    def in_doubt(self) -> bool:
        """Whether an earlier attempt may have been applied."""
        return self._in_doubt

    def left(self, now: float) -> float:
        """Seconds until the call has to end."""
        return max(0.0, self._deadline - now)

    def next(self, now: float) -> Optional[Attempt]:
        """The next attempt. None: there is none, raise failure()."""
        remaining = self._deadline - now
        certain = self._tried > 0 and self._request.write and not self._in_doubt
        if self._over or remaining <= (_WRITE_MIN if certain else 0):
            return None
        round_, place = divmod(self._tried, self._nodes)
        limit = remaining if self._once else min(remaining, self._limit)
        headers = dict(self._request.headers)
        if self._key is not None:
            headers["Idempotency-Key"] = self._key
        node = (self._first + place) % self._nodes
        connect_timeout = limit if self._nodes == 1 else min(limit, _FIRST_CONNECT * 4 ** min(round_, 9))
        may_turn_away = self._nodes > 1 and not self._once
        silence = SILENCE + (self._request.waits if self._request.quiet else 0)
        return Attempt(node, headers, connect_timeout, limit, may_turn_away, silence, remaining, self._overtime)

    def pause(self, now: float) -> float:
        """Seconds to wait before the next attempt: not 0 if all nodes have been tried, to leave time for an election."""
        if self._over or self._pause == 0 or self._tried % self._nodes:
            return 0.0
        # The jitter keeps many clients from returning at the same moment.
        return max(0.0, min(self._pause * _random.uniform(0.75, 1.25), self._deadline - now))

    def not_sent(self, address: Address, error: Exception, hopeless: bool = False) -> None:
        """No connection could be opened, so the node has certainly not received the request.

        ``hopeless``: it will not be otherwise in a moment, like a wrong certificate.
        """
        self._unanswered(address, error)
        if hopeless:
            self._hopeless.add(address)
        self._over = len(self._hopeless) == self._nodes

    def lost(self, address: Address, error: Exception, stale: bool) -> None:
        """The request was sent, at least in part, and no answer came.

        ``stale``: the connection had been idle, and its end was noticed only now; the node itself may be well.
        """
        self._in_doubt = self._request.write
        self._over = self._once
        again_at_once = stale and not self._had_stale_connection
        self._had_stale_connection = stale
        self._unanswered(address, error)
        if again_at_once:
            self._tried -= 1
            self._pause = 0.0

    def answered(self, answer: Answer, now: float) -> bool:
        """Whether this is the answer to the call. If not, go on with next()."""
        self._memory.heard(answer)
        if answer.status not in (502, 503, 504):
            self._memory.preferred = (self._first + self._tried) % self._nodes
            if self._in_doubt and self._concerns_one_attempt(answer):
                self._last = error_from_answer(answer)
                self._over = True
                return False
            return True
        error = error_from_answer(answer)
        if self._key is not None and not self._in_doubt and error.problem == "idempotency-full":
            # A write without a key needs no space, and is still applied at most once, because it is sent at most once.
            self._memory.keyless_until = now + _KEYLESS
            self._key = None
            self._once = True
            return False
        # A proxy does not know whether the node has received the request. Only the node itself says "not applied".
        if self._request.write and (isinstance(error, OutcomeUnknown) or error.problem is None):
            self._in_doubt = True
            self._over = self._once
        self._last = error
        self._tried += 1
        self._pause = _retry_after(answer)
        return False

    def failure(self) -> TroupeError:
        """The error of the call."""
        # Short calls would otherwise all spend their time on the same dead node.
        self._memory.preferred = (self._first + self._tried) % self._nodes
        last = self._last or Unavailable("no node answered")
        if self._in_doubt:
            return OutcomeUnknown(f"the write may or may not have been applied; last: {last}", last.status, last.type)
        return last if isinstance(last, Unavailable) else Unavailable(str(last), last.status, last.type)

    def _unanswered(self, address: Address, error: Exception) -> None:
        # A node's refusal tells the user more than that a node did not answer in time.
        if self._last is None or self._last.problem is None:
            self._last = Unavailable(f"{address}: {error or type(error).__name__}")
        self._tried += 1
        self._pause = _PAUSE_DEFAULT

    def _concerns_one_attempt(self, answer: Answer) -> bool:
        """Whether the answer leaves open what became of an earlier attempt whose answer was lost.

        Results and failed conditions are remembered under the idempotency key, and an invalid request was invalid before.
        Other refusals depend on the node or the proxy: full memory, a feature level that it has not reached, a token.
        """
        if answer.status < 300 or answer.status in (400, 412, 413, 414, 415, 422):
            return False
        if answer.status == 409:
            # Changes of members have no idempotency key: for them not-possible is an answer about the cluster.
            return not self._request.repeatable and error_from_answer(answer).problem in ("not-possible", "other-cluster")
        return True


def attempt_limit(settings: Settings) -> float:
    """Seconds that one node has to answer."""
    return settings.timeout / len(settings.addresses)


def _retry_after(answer: Answer) -> float:
    try:
        return min(_PAUSE_MAX, max(0.0, float(answer.headers.get("retry-after", ""))))
    except ValueError:
        return _PAUSE_DEFAULT
