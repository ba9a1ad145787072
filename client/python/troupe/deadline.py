"""The time that a caller gives to something that waits and takes many requests: a lock, or a step of a watch."""

from __future__ import annotations

import math
import time
from typing import Optional

#: Seconds for a request whose answer is due at the deadline or later: the last long poll, or leaving a queue.
GRACE = 0.5
# Seconds for the first requests however short the timeout is. So timeout=0 still asks, also past a dead node.
_FIRST_REQUESTS = 1.0


class Deadline:
    """``timeout`` seconds after it was made. None: never."""

    def __init__(self, timeout: Optional[float]) -> None:
        self._began = time.monotonic()
        self._at = math.inf if timeout is None else self._began + timeout

    @property
    def left(self) -> float:
        return max(0.0, self._at - time.monotonic())

    @property
    def over(self) -> bool:
        return self.left == 0

    def for_request(self, waits: float = 0) -> float:
        """Seconds for a request that is sent now, and that asks the node to wait for ``waits`` seconds."""
        return max(self.left, waits + GRACE, self._began + _FIRST_REQUESTS - time.monotonic())
