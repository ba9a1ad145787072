"""Watches for asyncio. watch.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

import time
from typing import Optional

from .async_transport import AsyncTransport
from .changes import Changes, Event
from .errors import Unavailable
from .retries import Memory
from .settings import Settings

# Seconds that a node waits for a change before it is asked again.
_WAIT = 5.0
# Seconds before the next attempt when no node can be reached.
_PAUSE = 0.5


class AsyncWatch:
    """The events of the watched keys, in order and without gaps. Made by ``watch`` of the client.

    The iteration goes on at any other node when one is lost, and waits while none can be reached. Only the first request
    raises Unavailable, because then the addresses may be wrong. It raises Compacted when the next changes are no longer in
    the history.
    """

    def __init__(self, transport: AsyncTransport, settings: Settings, changes: Changes, timeout: Optional[float]):
        self._transport = transport
        self._changes = changes
        self._timeout = timeout
        self._wait = min(_WAIT, settings.timeout / 3)  # a second node can be asked within the timeout
        self._memory = Memory()
        self._connected = False
        self._closed = False

    @property
    def revision(self) -> Optional[int]:
        """All events up to this revision have been returned: another watch goes on with ``from_revision=revision + 1``."""
        return self._changes.revision

    def close(self) -> None:
        """Ends the iteration, also one that waits in another thread, which takes up to five seconds."""
        self._closed = True

    def __aiter__(self) -> AsyncWatch:
        return self

    async def __anext__(self) -> Event:
        deadline = None if self._timeout is None else time.monotonic() + self._timeout
        while not self._closed:
            event = self._changes.take()
            if event is not None:
                return event
            left = self._wait if deadline is None else max(0.0, min(self._wait, deadline - time.monotonic()))
            if not await self._ask(left) and deadline is not None and time.monotonic() >= deadline:
                break
        raise StopAsyncIteration

    async def _ask(self, wait: float) -> bool:
        """Whether there are new events."""
        try:
            answer = await self._transport.call(self._changes.request(wait), self._memory)
        except Unavailable:
            if not self._connected:
                raise
            await self._transport.pause(_PAUSE)
            return False
        found = self._changes.receive(answer)
        self._connected = True
        return found
