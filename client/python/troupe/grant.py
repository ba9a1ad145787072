"""One granted lease. Made of async_grant.py by make_sync.py: change that file instead."""

from __future__ import annotations

import contextlib
from typing import Optional, Tuple

from . import leasing, protocol
from .transport import Transport
from .background import Repeater
from .deadline import Deadline
from .ends import Duration
from .errors import OtherCluster, OutcomeUnknown, Unavailable
from .process import this_process
from .values import Key

# Seconds that a release may take although the lease is lost. Few, because its holder has to stop working.
_RELEASE_MIN = 1.0
# Seconds for which a release that got no answer is repeated in the background, and between two calls.
_RELEASE_MAX = 300.0
_RELEASE_PAUSE = 0.2


class Grant:
    """Renews a lease in the background until it is released or lost. Only the process that got it does either."""

    def __init__(self, transport: Transport, hold: leasing.Hold) -> None:
        self.hold = hold
        #: A key and its create_revision. Each renewal checks it, and without that key the lease counts as lost.
        self.guarded: Optional[Tuple[Key, int]] = None
        self.released = False
        self._transport = transport
        self._process = this_process()
        self._renewals = Repeater(hold.pause(leasing.now()), self._renew)

    @classmethod
    def ask(cls, transport: Transport, ttl: Duration, within: Optional[float] = None) -> Grant:
        sent = leasing.now()
        return cls(transport, leasing.Hold(transport.call(leasing.grant(ttl, None), within=within), sent))

    @property
    def left(self) -> float:
        """0 in a forked child, which does not learn when its parent releases the lease."""
        return self.hold.left(leasing.now()) if self._process == this_process() else 0.0

    @property
    def lost(self) -> bool:
        return self.left == 0

    def release(self, within: Optional[float] = None) -> None:
        """Revokes the lease, also a lost one: after an outage the cluster gives every lease its full TTL again."""
        if self.released:
            return
        self.released = True
        within = max(self.left, _RELEASE_MIN) if within is None else within
        self.hold.give_up()
        if self._process != this_process():
            return
        self._renewals.stop()
        settled = self.hold.gone
        try:
            settled = settled or self._revoke(within)
        finally:
            # Without the cluster's id, a late request could revoke a lease of a cluster that has replaced this one.
            if not settled and self.hold.cluster is not None:
                self._keep_revoking()

    def _revoke(self, within: Optional[float]) -> bool:
        """False: another attempt may succeed."""
        try:
            self._transport.call(leasing.revoke(self.hold.id).only_in(self.hold.cluster), within=within)
        except (Unavailable, OutcomeUnknown):
            return False
        return True

    def _keep_revoking(self) -> None:
        deadline = Deadline(_RELEASE_MAX)

        def step() -> Optional[float]:
            with contextlib.suppress(Exception):  # No caller could take the error of a token function.
                if deadline.over or self._process != this_process() or self._revoke(deadline.left):
                    return None
            return _RELEASE_PAUSE

        self._transport.until_closed(Repeater(0, step))

    def _renew(self) -> Optional[float]:
        """Returns the seconds until the next renewal."""
        if self._process != this_process():  # a child that goes on with the event loop of its parent
            return None
        hold, sent = self.hold, leasing.now()
        try:
            answer = self._transport.call(leasing.renew([hold.id]).only_in(hold.cluster), timeout=hold.ttl / 3)
            if hold.exists(answer) and self._has_its_key():
                hold.renewed(answer, sent, leasing.now())
            else:
                hold.give_up()
            pause = hold.pause(leasing.now())
        except OtherCluster:
            hold.give_up()
            return None
        except Exception:  # A token function may raise anything, and may work again in time.
            pause = min(1.0, hold.ttl / 20)
        return None if self.lost else pause

    def _has_its_key(self) -> bool:
        if self.guarded is None:
            return True
        key, created = self.guarded
        request = protocol.get(key, None, False, with_revisions=True).only_in(self.hold.cluster)
        item = protocol.item_in(self._transport.call(request, timeout=self.hold.ttl / 3))
        return item is not None and item.create_revision == created
