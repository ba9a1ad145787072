"""Locks. Made of async_lock.py by make_sync.py: change that file instead.

The C++ client (client/recipes.hpp) uses the same keys, so programs of both share locks.
"""

from __future__ import annotations

import os
import socket
from typing import Any, List, Optional

from . import leasing, protocol
from .grant import Grant
from .transport import Transport
from .watch import longest_poll
from .changes import Changes
from .deadline import GRACE, Deadline
from .ends import Duration, seconds
from .errors import (
    Compacted,
    Conflict,
    InvalidRequest,
    MemoryFull,
    NotAcquired,
    OtherCluster,
    OutcomeUnknown,
    Unavailable,
    is_from_other_cluster,
)
from .gate import Gate
from .http1 import Answer
from .protocol import Item
from .retries import Request
from .settings import Settings
from .transactions import Compare
from .values import Key

# Seconds before the next attempt when the cluster does not serve.
_PAUSE = 0.2


class Lock:
    """A lock that one program at a time holds: whoever asked first. Made by ``lock`` and ``election`` of the client.

    Everybody who wants the lock has a key in its folder, which ends with a lease. The oldest key has the lock, and the others
    wait each for the key before their own, so that the end of one wakes only the next.

    The object may be shared between threads. They queue in the cluster one after another, each when the one before has left
    its block, so that ``lost`` and ``token`` are about the only one that is inside.
    """

    def __init__(
        self, transport: Transport, settings: Settings, folder: Key, value: Any, ttl: Duration, timeout: Optional[Duration]
    ):
        self._transport = transport
        self._settings = settings
        self._folder = folder
        self._value = value
        self._ttl = ttl
        self._timeout = None if timeout is None else seconds("timeout", timeout)
        self._gate = Gate()
        self._holder: Optional[_Candidate] = None

    @property
    def token(self) -> int:
        """The fencing number: later holders have larger ones, so a resource can refuse what an earlier holder still sends.

        Those of different clusters are unrelated: see ``cluster_id``.
        """
        return self._held().token

    @property
    def cluster_id(self) -> Optional[str]:
        """The cluster that gave the lock. None if a proxy drops the id."""
        return self._held().grant.hold.cluster

    @property
    def lost(self) -> bool:
        """Whether somebody else may have the lock by now.

        No renewal of the lease has been confirmed for too long, or one found the key deleted or the cluster replaced.
        """
        holder = self._holder
        return holder is None or holder.grant.lost

    @property
    def held(self) -> Compare:
        """For ``compare`` of a transaction, which is then applied only while this program has the lock."""
        holder = self._held()
        return Compare(holder.key, "create_revision", "==", holder.token, holder.grant.hold.cluster)

    def _held(self) -> _Candidate:
        holder = self._holder
        if holder is None:
            raise InvalidRequest("the lock is not held")
        return holder

    def __enter__(self) -> Lock:
        """Waits for the lock, also through outages.

        When the time is over it raises NotAcquired if others were ahead, otherwise Unavailable. A client that no node has ever
        answered raises Unavailable after its own timeout, because its addresses may be wrong.
        """
        if self._gate.has_caller():
            raise InvalidRequest("the lock is held already")
        deadline = Deadline(self._timeout)
        if not self._gate.enter(deadline):
            raise NotAcquired("another user of this lock object has the lock, or waits for it")
        try:
            self._holder = None  # a forked child has inherited that of its parent
            self._holder = self._acquire(deadline)
        except BaseException:
            self._gate.leave()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        holder, self._holder = self._holder, None
        if holder is None:
            return
        try:
            holder.grant.release()
        finally:
            self._gate.leave()

    def _acquire(self, deadline: Deadline) -> _Candidate:
        value = f"{socket.gethostname()}:{os.getpid()}" if self._value is None else self._value
        candidate: Optional[_Candidate] = None
        try:
            while True:
                outage: Optional[Unavailable] = None
                try:
                    if candidate is None or candidate.grant.lost:
                        candidate = self._start_over(candidate, deadline)
                    if candidate.reach_front(value):
                        return candidate
                except MemoryFull:
                    raise
                except (Unavailable, OutcomeUnknown) as error:
                    # Whatever became of a write, the lock is not held.
                    not_held = f"the cluster is unavailable, so the lock is not held ({error})"
                    outage = error if isinstance(error, Unavailable) else Unavailable(not_held, error.status, error.type)
                    if not self._transport.memory.reached:
                        raise outage from None
                except Conflict as error:
                    # A cluster that has replaced the first one grants no leases until it has raised its feature level.
                    if candidate is None or error.problem != "not-possible":
                        raise
                    outage = Unavailable(str(error), error.status, error.type)
                if outage is not None:
                    self._transport.pause(min(_PAUSE, deadline.left))
                if deadline.over:
                    if candidate is not None and candidate.ahead is not None:
                        raise NotAcquired(f"{candidate.ahead.value} has the lock, or waits before this program")
                    raise outage or NotAcquired("the lease expired or was revoked before the lock was acquired")
        except BaseException:
            if candidate is not None:
                candidate.grant.release(GRACE)
            raise

    def _start_over(self, former: Optional[_Candidate], deadline: Deadline) -> _Candidate:
        if former is not None:
            former.grant.release(GRACE)  # its key may still be in the queue
        grant = Grant.ask(self._transport, self._ttl, deadline.for_request())
        return _Candidate(self._transport, grant, self._folder, deadline, longest_poll(self._settings))


class _Candidate:
    """One place in the queue, which lasts as long as its lease."""

    def __init__(self, transport: Transport, grant: Grant, folder: Key, deadline: Deadline, poll: float):
        self.grant = grant
        self.key = leasing.place_in(folder, grant.hold.id)
        self.token = 0  # the revision that created the key, once that was read
        self.ahead: Optional[Item] = None  # the key before this one, as last read
        self._transport = transport
        self._folder = folder
        self._deadline = deadline
        self._poll = min(poll, grant.hold.ttl)
        self._written = False

    def reach_front(self, value: Any) -> bool:
        """Waits until no older key is left. False: the place is lost, or the time over. May be called again after an error."""
        try:
            if not self._written:
                protocol.json_in(self._call(protocol.put(self.key, value, None, False, False, None, self.grant.hold.id)))
                self._written = True
            while not self.grant.lost:
                revision = self._look()
                if self.ahead is None:
                    return not self.grant.lost
                if not self._wait_for_end(self.ahead, revision):
                    break
        except Compacted:
            pass  # the caller looks again
        except Conflict as error:
            if not isinstance(error, OtherCluster) and error.problem != "lease-not-found":
                raise
            self.grant.hold.give_up()
        return False

    def _look(self) -> int:
        """Reads the queue, and returns the revision at which it did."""
        pages = protocol.Pages(self._folder, None, None, None, False, False, None, False, items=True)
        items: List[Item] = []
        while pages.next is not None:
            items += pages.items(self._call(pages.next))
        queue = leasing.queue_of(self._folder, items)
        place = next((at for at, item in enumerate(queue) if item.key == self.key), None)
        self.ahead = queue[place - 1] if place else None
        if place is None:
            self.grant.hold.give_up()
        else:
            # Not the revision of the write, which may have been applied twice.
            self.token = queue[place].create_revision
            self.grant.guarded = (self.key, self.token)
        return pages.revision

    def _wait_for_end(self, of: Item, since: int) -> bool:
        """Whether that key was deleted in time."""
        changes = Changes("", of.key, since + 1, None, False, False)
        changes.cluster = self.grant.hold.cluster
        while not self.grant.lost and not self._deadline.over:
            changes.receive(self._call(changes.request(min(self._poll, self._deadline.left))))
            if any(event.kind != "put" for event in iter(changes.take, None)):
                return True
        return False

    def _call(self, request: Request) -> Answer:
        """Raises OtherCluster, which the pages of a scan would report as Compacted."""
        cluster = self.grant.hold.cluster
        answer = self._transport.call(request.only_in(cluster), within=self._deadline.for_request(request.waits))
        if is_from_other_cluster(answer, cluster):
            raise OtherCluster("another cluster has replaced the one that granted the lease")
        return answer
