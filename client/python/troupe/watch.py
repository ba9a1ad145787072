"""Watches. Made of async_watch.py by make_sync.py: change that file instead."""

from __future__ import annotations

from typing import Optional

from . import protocol
from .transport import Transport
from .changes import Changes, Event
from .deadline import Deadline
from .ends import Duration, seconds
from .errors import Compacted, OtherCluster, Unavailable
from .http1 import Answer
from .retries import Memory
from .settings import Settings
from .start import Start

# Seconds that a node waits for a change before it is asked again.
_WAIT = 5.0
# Seconds before the next attempt when no node can be reached.
_PAUSE = 0.5


def longest_poll(settings: Settings) -> float:
    """Seconds. A second node can be asked within the timeout of the client."""
    return min(_WAIT, settings.timeout / 3)


class Watch:
    """The events of the watched keys, in order and without gaps. Made by ``watch`` of the client.

    The iteration goes on at any other node when one is lost, and waits while none can be reached. Only the first request
    raises Unavailable, because then the addresses may be wrong. It raises Compacted when the next changes are no longer in
    the history, or another cluster has replaced the one that was watched.
    """

    def __init__(self, transport: Transport, settings: Settings, changes: Changes, timeout: Optional[Duration]):
        self._transport = transport
        self._changes = changes
        self._timeout = None if timeout is None else seconds("timeout", timeout)
        self._wait = longest_poll(settings)
        self._memory = Memory(preferred=transport.memory.preferred)
        if changes.revision is not None:
            changes.cluster = transport.memory.cluster  # the caller has its revision from there
        self._connected = False
        self._closed = False
        self._start: Optional[Start] = None  # until the iteration has taken its outcome
        if changes.revision is None:
            self._start = transport.start(lambda: self._send(0, Deadline(self._timeout)))

    @property
    def revision(self) -> Optional[int]:
        """All events up to this revision have been returned: another watch goes on with ``from_revision=revision + 1``."""
        return self._changes.revision

    def close(self) -> None:
        """Ends the iteration, also one that waits in another thread, which takes up to five seconds."""
        self._closed = True
        if (start := self._start) is not None:
            start.cancel()

    def __iter__(self) -> Watch:
        return self

    def __next__(self) -> Event:
        deadline = Deadline(self._timeout)
        if self._start is not None:
            self._start.wait()
            start, self._start = self._start, None
            if start is not None and not self._closed:
                self._changes.receive(start.answer())
        while not self._closed:
            event = self._changes.take()
            if event is not None:
                return event
            if not self._ask(deadline) and deadline.over:
                break
        raise StopIteration

    def _ask(self, deadline: Deadline) -> bool:
        """Whether there are new events."""
        # A first request that waited at a dead node would leave no time for the others.
        wait = min(self._wait, deadline.left) if self._connected or self._timeout is None else 0
        try:
            found = self._poll(wait, deadline)
        except Unavailable:
            if not self._connected and not self._may_begin_later():
                raise
            self._transport.pause(min(_PAUSE, deadline.left))
            return False
        self._connected = True
        return found

    def _may_begin_later(self) -> bool:
        """Whether the watch goes on although its first request failed."""
        if self.revision is None or self._timeout == 0:
            return False  # the caller would miss events without noticing
        if self._timeout is None:
            # A node that loses its leader ends a long poll with a refusal, and that may be the first answer.
            return self._memory.reached
        # The timeout may be shorter than an election, so any answer to this client shows that the addresses are right.
        return self._transport.memory.reached

    def _within(self, deadline: Deadline, wait: float = 0) -> Optional[float]:
        # timeout=0 asks for all that has happened so far, so a slow answer must not end the iteration.
        return None if self._timeout == 0 else deadline.for_request(wait)

    def _send(self, wait: float, deadline: Deadline) -> Answer:
        return self._transport.call(self._changes.request(wait), self._memory, within=self._within(deadline, wait))

    def _poll(self, wait: float, deadline: Deadline) -> bool:
        answer = self._send(wait, deadline)
        try:
            return self._changes.receive(answer)
        except OtherCluster as error:
            compacted = Compacted(str(error), answer.status)
        newest = self._transport.call(protocol.newest_revision(), within=self._within(deadline))
        compacted.revision = protocol.revision_in(newest)
        raise compacted
