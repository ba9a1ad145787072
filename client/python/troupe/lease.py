"""Leases that renew themselves. Made of async_lease.py by make_sync.py: change that file instead."""

from __future__ import annotations

from typing import Optional

from . import leasing
from .transport import Transport
from .background import Repeater
from .ends import Duration
from .errors import InvalidRequest, TroupeError


class Lease:
    """A lease that exists while it is used as a context manager, and is renewed beside the program.

    Its keys are deleted at the end of the context, and when the program ends or is cut off from the cluster for as long as
    the lease lives. So ``lost`` may become true at any time. Made by ``lease`` of the client.
    """

    def __init__(self, transport: Transport, ttl: Duration):
        self._transport = transport
        self._ttl = ttl
        self._hold: Optional[leasing.Hold] = None
        self._repeater: Optional[Repeater] = None

    @property
    def id(self) -> int:
        """The number of the lease, for other programs. ``lease=`` takes the object as well."""
        return self._held().id

    @property
    def ttl(self) -> float:
        """Seconds that it lives without a renewal."""
        return self._held().ttl

    @property
    def left(self) -> float:
        """Seconds for which its keys certainly exist, if nobody deletes them. 0: the lease is lost, and stays so."""
        return self._held().left(leasing.now())

    @property
    def lost(self) -> bool:
        """Whether the keys may be gone, because no renewal has been confirmed for too long."""
        return self.left == 0

    def _held(self) -> leasing.Hold:
        if self._hold is None:
            raise InvalidRequest("a lease is granted at the beginning of its context: use it in a with statement")
        return self._hold

    def __enter__(self) -> Lease:
        if self._repeater is not None:
            raise InvalidRequest("this lease is in use; make another one")
        sent = leasing.now()
        self._hold = leasing.Hold(self._transport.call(leasing.grant(self._ttl, None)), sent)
        self._repeater = Repeater(self._hold.pause(leasing.now()), self._renew)
        return self

    def __exit__(self, *_: object) -> None:
        hold, repeater = self._held(), self._repeater
        if repeater is None:
            return
        repeater.stop()
        self._repeater = None
        try:
            if not self.lost:
                self._transport.call(leasing.revoke(hold.id), timeout=self.left)
        except TroupeError:
            pass  # it ends by itself
        finally:
            hold.give_up()

    def _renew(self) -> Optional[float]:
        """Returns the seconds until the next renewal."""
        hold, sent = self._held(), leasing.now()
        try:
            hold.renewed(self._transport.call(leasing.renew([hold.id]), timeout=hold.ttl / 3), sent, leasing.now())
            pause = hold.pause(leasing.now())
        except TroupeError:
            pause = min(1.0, hold.ttl / 20)
        return None if self.lost else pause
