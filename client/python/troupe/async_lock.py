"""Locks for asyncio. lock.py is made of this file: after a change run make_sync.py.

The C++ client (client/recipes.hpp) uses the same keys, so programs of both share locks.
"""

from __future__ import annotations

import os
import socket
import time
from typing import TYPE_CHECKING, Any, Optional

from . import leasing
from .async_lease import AsyncLease
from .ends import Duration
from .errors import Compacted, InvalidRequest, NotAcquired
from .protocol import Item
from .transactions import Compare

if TYPE_CHECKING:
    from .async_client import AsyncDatabaseClient


class AsyncLock:
    """A lock that one program at a time holds: whoever asked first. Made by ``lock`` and ``election`` of the client.

    Everybody who wants the lock has a key in its folder, which ends with a lease. The oldest key has the lock, and the others
    wait each for the key before their own, so that the end of one wakes only the next.
    """

    def __init__(
        self, client: AsyncDatabaseClient, folder: str, value: Any, ttl: Duration, timeout: Optional[float], lease: AsyncLease
    ):
        self._client = client
        self._folder = folder
        self._value = f"{socket.gethostname()}:{os.getpid()}" if value is None else value
        self._ttl = ttl
        self._timeout = timeout
        self._lease = lease
        self._token: Optional[int] = None
        self._key = ""

    @property
    def token(self) -> int:
        """The fencing number: later holders have larger ones, so a resource can refuse what an earlier holder still sends."""
        if self._token is None:
            raise InvalidRequest("the lock is not held")
        return self._token

    @property
    def lost(self) -> bool:
        """Whether somebody else may have the lock by now, because no renewal of the lease has been confirmed for too long."""
        return self._token is None or self._lease.lost

    @property
    def held(self) -> Compare:
        """For ``compare`` of a transaction, which is then applied only while this program has the lock."""
        return Compare(self._key, "create_revision", "==", self.token)

    async def __aenter__(self) -> AsyncLock:
        """Waits for the lock. Raises NotAcquired when the time is over."""
        if self._token is not None:
            raise InvalidRequest("the lock is held already")
        deadline = None if self._timeout is None else time.monotonic() + self._timeout
        while not await self._queue(deadline):
            # A long disturbance has ended the lease, and with it the place in the queue.
            if deadline is not None and time.monotonic() >= deadline:
                raise NotAcquired("the lease ended before the lock was taken")
        return self

    async def __aexit__(self, *_: object) -> None:
        self._token = None
        await self._lease.__aexit__()

    async def _queue(self, deadline: Optional[float]) -> bool:
        """Whether the lock was acquired; otherwise it has to be asked for once more."""
        await self._lease.__aenter__()
        acquired = False
        try:
            self._key = leasing.place_in(self._folder, self._lease.id)
            place = await self._client.set(self._key, self._value, lease=self._lease)
            acquired = await self._reach_front(place, deadline)
            self._token = place if acquired else None
        finally:
            if not acquired:
                await self._lease.__aexit__()
        return acquired

    async def _reach_front(self, place: int, deadline: Optional[float]) -> bool:
        """Waits until no older key is left. False: the own one is gone."""
        while not self._lease.lost:
            now = await self._client.revision()
            items = [item async for item in self._client.scan(self._folder, items=True, revision=now)]
            queue = [item for item in leasing.queue_of(self._folder, items) if item.create_revision <= place]
            if not queue or queue[-1].create_revision != place:
                return False
            if len(queue) == 1:
                return not self._lease.lost
            await self._wait_for_end(queue[-2], now, deadline)
        return False

    async def _wait_for_end(self, of: Item, since: int, deadline: Optional[float]) -> None:
        while not self._lease.lost:
            left = self._lease.ttl if deadline is None else min(self._lease.ttl, deadline - time.monotonic())
            if left <= 0:
                raise NotAcquired(f"{of.value} has the lock, or waits before this program")
            watch = self._client.watch(key=of.key, values=False, from_revision=since + 1, timeout=left)
            try:
                async for event in watch:
                    if event.kind != "put":
                        return
            except Compacted:
                return  # the caller looks again
            since = watch.revision or since
