"""Leases that renew themselves for asyncio. lease.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

from typing import Optional

from .async_grant import AsyncGrant
from .async_transport import AsyncTransport
from .deadline import Deadline
from .ends import Duration
from .errors import InvalidRequest
from .gate import AsyncGate
from .leasing import Origins


class AsyncLease:
    """A lease that exists while it is used as a context manager, and is renewed beside the program.

    Its keys are deleted at the end of the context, and when the program ends or is cut off from the cluster for as long as
    the lease lives. So ``lost`` may become true at any time. Made by ``lease`` of the client.
    """

    def __init__(self, transport: AsyncTransport, ttl: Duration, origins: Origins):
        self._transport = transport
        self._ttl = ttl
        self._origins = origins
        self._gate = AsyncGate()
        self._grant: Optional[AsyncGrant] = None

    @property
    def id(self) -> int:
        """The number of the lease, for other programs. ``lease=`` takes the object as well."""
        return self._held().hold.id

    @property
    def cluster_id(self) -> Optional[str]:
        """The cluster in which ``id`` means this lease. None if a proxy drops the id."""
        return self._held().hold.cluster

    @property
    def ttl(self) -> float:
        """Seconds that it lives without a renewal."""
        return self._held().hold.ttl

    @property
    def left(self) -> float:
        """Seconds for which its keys certainly exist, if nobody deletes them. 0: the lease is lost, and stays so."""
        return self._held().left

    @property
    def lost(self) -> bool:
        """Whether the keys may be gone, because no renewal has been confirmed for too long, or the cluster was replaced."""
        return self.left == 0

    def _held(self) -> AsyncGrant:
        if self._grant is None:
            raise InvalidRequest("a lease is granted at the beginning of its context: use it in a with statement")
        return self._grant

    async def __aenter__(self) -> AsyncLease:
        if not await self._gate.enter(Deadline(0)):
            raise InvalidRequest("this lease is in use; make another one")
        try:
            self._grant = await AsyncGrant.ask(self._transport, self._ttl)
        except BaseException:
            self._gate.leave()
            raise
        self._origins.record(self.id, self.cluster_id)
        return self

    async def __aexit__(self, *_: object) -> None:
        grant = self._held()
        if grant.released:
            return
        try:
            await grant.release()
        finally:
            self._gate.leave()
