"""Work that is done again and again beside the program: in a thread, or in a task of asyncio."""

from __future__ import annotations

import asyncio
import threading
from typing import Awaitable, Callable, Optional


class Repeater:
    """Calls ``step`` after ``pause`` seconds, and again after as many as it returns. None ends that."""

    def __init__(self, pause: float, step: Callable[[], Optional[float]]):
        self._stopped = threading.Event()
        # A daemon, so that a program that ends does not wait for it.
        self._thread = threading.Thread(target=self._run, args=(pause, step), name="troupe", daemon=True)
        self._thread.start()

    @property
    def running(self) -> bool:
        return self._thread.is_alive()

    def _run(self, pause: Optional[float], step: Callable[[], Optional[float]]) -> None:
        while pause is not None and not self._stopped.wait(pause):
            pause = step()

    def stop(self) -> None:
        """Does not wait for a step that is running."""
        self._stopped.set()


class AsyncRepeater:
    """The same for a coroutine. A step that is running is cancelled."""

    def __init__(self, pause: float, step: Callable[[], Awaitable[Optional[float]]]):
        self._task = asyncio.get_running_loop().create_task(self._run(pause, step))

    @property
    def running(self) -> bool:
        return not self._task.done()

    async def _run(self, pause: Optional[float], step: Callable[[], Awaitable[Optional[float]]]) -> None:
        while pause is not None:
            await asyncio.sleep(pause)
            pause = await step()

    def stop(self) -> None:
        self._task.cancel()
