"""The first request of a watch: the call sends it, and the iteration takes its outcome."""

from __future__ import annotations

import asyncio
import contextlib
from typing import Awaitable, Callable, Dict, List, Set, Tuple, Union

from .errors import Unavailable
from .http1 import Answer
from .process import Process, this_process

# Seconds that a write waits for starts, at most.
_HOLD_MAX = 5.0


class Start:
    """Has its outcome when it has been made."""

    def __init__(self, ask: Callable[[], Answer]):
        try:
            self._outcome: Union[Answer, Exception] = ask()
        except Exception as error:  # answer() raises it
            self._outcome = error

    def wait(self) -> None:
        """Returns at once."""

    def cancel(self) -> None:
        """Does nothing, since no request is under way."""

    def answer(self) -> Answer:
        """Raises the error of the request."""
        if isinstance(self._outcome, Exception):
            raise self._outcome
        return self._outcome


class AsyncStart:
    """Runs in a task. Each event loop that needs the outcome sends the request, and the first outcome counts.

    So a start may be made outside of an event loop, and may outlive one.
    """

    def __init__(self, ask: Callable[[], Awaitable[Answer]]):
        self._ask = ask
        self._outcomes: List[Union[Answer, Exception]] = []
        self._tasks: Dict[Tuple[Process, asyncio.AbstractEventLoop], asyncio.Task[None]] = {}
        self.pending = True  #: it has no outcome, and was not cancelled
        self.overtaken = False  #: a write was sent while it was pending
        with contextlib.suppress(RuntimeError):  # No event loop is running.
            self.task()

    def task(self) -> asyncio.Task[None]:
        """The task that sends the request in the running event loop."""
        loop = asyncio.get_running_loop()
        owner = (this_process(), loop)
        if owner not in self._tasks or self._tasks[owner].cancelled():
            self._tasks[owner] = loop.create_task(self._run())
        return self._tasks[owner]

    def running(self) -> List[asyncio.Task[None]]:
        """The unfinished tasks of this process."""
        own = this_process()
        return [task for (process, _), task in list(self._tasks.items()) if process == own and not task.done()]

    async def _run(self) -> None:
        try:
            answer = await self._ask()
            if self.overtaken:
                raise Unavailable("the watch began too late, and may have missed a write of this client")
            self._outcomes.append(answer)
        except Exception as error:  # answer() raises it
            self._outcomes.append(error)
        self.pending = False

    async def wait(self) -> None:
        """Returns when there is an outcome, or after cancel()."""
        while self.pending:
            await asyncio.wait({self.task()})

    def interrupt(self) -> None:
        """Ends the tasks, from any thread. Whoever needs the outcome sends the request again."""
        for task in self.running():
            with contextlib.suppress(RuntimeError):  # That loop has been closed.
                task.get_loop().call_soon_threadsafe(task.cancel)

    def cancel(self) -> None:
        self.pending = False
        self.interrupt()

    def answer(self) -> Answer:
        """Raises the error of the request."""
        if isinstance(self._outcomes[0], Exception):
            raise self._outcomes[0]
        return self._outcomes[0]


class AsyncStarts:
    """The unfinished starts of one client."""

    def __init__(self) -> None:
        self._starts: Set[AsyncStart] = set()

    def add(self, ask: Callable[[], Awaitable[Answer]]) -> AsyncStart:
        self._forget_finished()
        start = AsyncStart(ask)
        self._starts.add(start)
        return start

    def _forget_finished(self) -> None:
        self._starts.difference_update([one for one in list(self._starts) if not (one.pending or one.running())])

    async def hold_write(self, allowed: float) -> None:
        """Waits for the starts, for at most half of the seconds that the write is allowed."""
        self._forget_finished()
        starts = [start for start in list(self._starts) if start.pending and not start.overtaken]
        if starts:
            await asyncio.wait({start.task() for start in starts}, timeout=min(allowed / 2, _HOLD_MAX))
        for start in starts:
            start.overtaken = start.pending

    async def interrupt(self) -> None:
        """Ends all tasks, and waits for those of the running event loop."""
        own: Set[asyncio.Task[None]] = set()
        for start in list(self._starts):
            own.update(task for task in start.running() if task.get_loop() is asyncio.get_running_loop())
            start.interrupt()
        if own:
            await asyncio.wait(own)
