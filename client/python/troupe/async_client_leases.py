"""Leases and locks for asyncio. client_leases.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

from typing import Any, Dict, Iterable, List, Optional

from . import leasing, protocol
from .async_client_listing import AsyncListingMethods
from .async_lease import AsyncLease
from .async_lock import AsyncLock
from .deadline import Deadline
from .ends import Duration, lease_id
from .errors import is_from_other_cluster
from .guesses import with_keyword_hints
from .leasing import LeaseStatus
from .values import Key, named_key


class AsyncLeaseMethods(AsyncListingMethods):
    def lease(self, ttl: Duration = 10) -> AsyncLease:
        """A lease for ``async with``: it renews itself, and the keys that were set with it are deleted at the end.

        They also are when the program crashes or is cut off from the cluster, after ``ttl``.
        """
        return AsyncLease(self._transport, ttl, self._origins)

    async def grant_lease(self, ttl: Duration, id: Optional[int] = None) -> int:
        """Grants a lease that the caller renews. Returns its number, which the cluster chooses unless ``id`` is given.
        """
        return self._origins.granted(await self._transport.call(leasing.grant(ttl, id)))

    async def renew_leases(self, leases: Iterable[int]) -> List[int]:
        """Gives up to 10,000 leases their full time again. Returns those that do not exist, or no longer."""
        by_cluster: Dict[Optional[str], List[int]] = {}
        for lease in leases:
            by_cluster.setdefault(self._origins.of(lease), []).append(lease_id(lease))
        gone: List[int] = []
        deadline = Deadline(self._settings.timeout)
        for cluster, numbers in by_cluster.items() or [(None, [])]:  # the node says what is wrong with an empty list
            answer = await self._transport.call(leasing.renew(numbers).only_in(cluster), within=deadline.left)
            if is_from_other_cluster(answer, cluster):
                gone += numbers
            else:
                gone += protocol.field(protocol.json_in(answer), "gone")
        return sorted(set(gone))

    async def revoke_lease(self, lease: int) -> int:
        """Ends a lease. Returns how many keys were deleted with it; 0 also if it does not exist."""
        answer = await self._call_with(lease, leasing.revoke(lease))
        return 0 if leasing.is_gone(answer) else int(protocol.field(protocol.json_in(answer), "deleted") or 0)

    async def leases(self) -> List[LeaseStatus]:
        """Returns all leases, ascending by number."""
        found: List[LeaseStatus] = []
        more = True
        while more:
            page = protocol.json_in(await self._transport.call(leasing.leases_after(found[-1].id if found else None)))
            found += leasing.statuses_in(protocol.field(page, "leases"))
            more = bool(page.get("more"))
        return found

    @with_keyword_hints
    def lock(
        self, name: Key, *, ttl: Duration = 10, timeout: Optional[Duration] = None, value: Any = None
    ) -> AsyncLock:
        """A lock for ``async with``, which waits until nobody who asked before has it, or raises NotAcquired after
        ``timeout``.

        If this program crashes or is cut off from the cluster, others get the lock after ``ttl``. The lock's ``lost``
        says so, and its ``token`` and ``held`` protect data from a program that has not noticed. ``value`` is shown to
        others under "lock/NAME/"; by default it is the host and the process.
        """
        return AsyncLock(self._transport, self._settings, named_key("lock/", name, "/"), value, ttl, timeout)

    def election(
        self, name: Key, value: Any = None, *, ttl: Duration = 10, timeout: Optional[Duration] = None
    ) -> AsyncLock:
        """A lock whose holder leads: ``leader`` returns its ``value``, such as the address of this program."""
        return AsyncLock(self._transport, self._settings, named_key("election/", name, "/"), value, ttl, timeout)

    async def leader(self, name: Key) -> Any:
        """Returns the ``value`` with which the present leader of an election stood for it, or None."""
        folder = named_key("election/", name, "/")
        candidates = leasing.queue_of(folder, [item async for item in self.scan(folder, items=True)])
        return candidates[0].value if candidates else None
