"""Lets the threads, or tasks, that share a lock or a lease use it one at a time, in the order in which they came.

Unlike the locks of the standard library, a gate is open in a forked child and belongs to no event loop.
"""

from __future__ import annotations

import asyncio
import threading
from typing import Dict, Generic, List, Tuple, TypeVar

from .deadline import Deadline
from .process import Process, this_process

_Event = TypeVar("_Event", threading.Event, "_Wakeup")
# Seconds of one wait: the standard library takes no infinite time.
_WAIT_MAX = 3600.0


class _Wakeup:
    """Like asyncio.Event for one task, with a timeout that loses no cancellation."""

    def __init__(self) -> None:
        self._future: asyncio.Future[None] = asyncio.get_running_loop().create_future()

    def set(self) -> None:
        if not self._future.done():
            self._future.set_result(None)

    async def wait(self, timeout: float) -> None:
        await asyncio.wait({self._future}, timeout=timeout)


class _Line(Generic[_Event]):
    """The callers and what wakes them; the first one is inside.

    Each change is one operation of a list. A mutex could be held by another thread during a fork.
    """

    def __init__(self) -> None:
        self._lines: Dict[Process, List[Tuple[object, _Event]]] = {}

    def _line(self) -> List[Tuple[object, _Event]]:
        return self._lines.setdefault(this_process(), [])

    def _is_first(self, caller: object) -> bool:
        return any(first is caller for first, _ in self._line()[:1])

    def _has_turn(self, place: Tuple[object, _Event]) -> bool:
        return self._line()[0] is place

    def _remove(self, place: Tuple[object, _Event]) -> None:
        self._line().remove(place)
        for _, event in self._line()[:1]:
            event.set()

    def leave(self) -> None:
        """Lets the next one in. Any thread or task may call it for the one that is inside."""
        for place in self._line()[:1]:
            self._remove(place)


class Gate(_Line[threading.Event]):
    def has_caller(self) -> bool:
        """Whether the calling thread is inside."""
        return self._is_first(threading.current_thread())

    def enter(self, deadline: Deadline) -> bool:
        """False: others were inside until the deadline."""
        place = (threading.current_thread(), threading.Event())
        self._line().append(place)
        entered = False
        try:
            while not self._has_turn(place) and not deadline.over:
                place[1].wait(min(deadline.left, _WAIT_MAX))
            entered = self._has_turn(place)
        finally:
            if not entered:
                self._remove(place)
        return entered


class AsyncGate(_Line[_Wakeup]):
    """The same for tasks."""

    def has_caller(self) -> bool:
        return self._is_first(asyncio.current_task())

    async def enter(self, deadline: Deadline) -> bool:
        place = (asyncio.current_task(), _Wakeup())
        self._line().append(place)
        entered = False
        try:
            while not self._has_turn(place) and not deadline.over:
                await place[1].wait(min(deadline.left, _WAIT_MAX))
            entered = self._has_turn(place)
        finally:
            if not entered:
                self._remove(place)
        return entered
