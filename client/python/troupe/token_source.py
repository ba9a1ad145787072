"""Keeps the token that a function of the program supplies, and asks for the next one in time."""

from __future__ import annotations

import asyncio
import base64
import concurrent.futures
import inspect
import json
import math
import time
from dataclasses import dataclass
from typing import Awaitable, Callable, Dict, Optional, Tuple, Union

from .errors import InvalidRequest, Unauthenticated, Unavailable
from .process import Process, this_process
from .settings import bearer

TokenFunction = Callable[[], str]
AsyncTokenFunction = Callable[[], Union[str, Awaitable[str]]]

# Seconds before its end at which a token is replaced. A node keeps a search cursor for so long, but only while the
# token that read the last page is valid.
_MARGIN = 60.0
# Seconds for which a token with a shorter life is kept, so that not every request calls the function.
_KEPT = 10.0
_LATE = "the token function did not return in time"
_INTERRUPTED = "the call of the token function was interrupted"


def _life_of(token: str, now: float) -> float:
    """Returns the seconds until the ``exp`` of a JWT, and infinity for any other token."""
    try:
        _, payload, _ = token.split(".")
        return float(json.loads(base64.urlsafe_b64decode(payload + "=="))["exp"] - now)
    except (ValueError, TypeError, KeyError, OverflowError):
        return math.inf


@dataclass
class Supplied:
    """One result of the function."""

    authorization: str
    until: float  #: A Unix time, because a monotonic clock stands still while the machine sleeps.

    @classmethod
    def of(cls, token: object) -> Supplied:
        if not isinstance(token, str) or not token.strip("\ufeff \t\r\n"):
            returned = "an empty str" if isinstance(token, str) else type(token).__name__
            raise Unauthenticated(f"the token function must return a token as a str, but returned {returned}")
        now = time.time()
        life = _life_of(token, now)
        # A token that seems to be over already may only show that the clock of this machine is ahead.
        return cls(bearer(token), now + (max(life - _MARGIN, min(life / 2, _KEPT)) if life > 0 else _KEPT))

    @property
    def is_fresh(self) -> bool:
        return time.time() < self.until

    def discard(self) -> None:
        """Makes the next request call the function, unless another one has replaced this token already."""
        self.until = -math.inf


class TokenSource:
    """Calls the function in the thread of a request. Other threads share the outcome of that call.

    A call that has taken more than ``patience`` seconds is not shared further, so one that hangs does not stop the
    client for good. There is no mutex, because another thread could hold it during a fork.
    """

    def __init__(self, function: TokenFunction, patience: float):
        if inspect.iscoroutinefunction(function):
            raise InvalidRequest("an async token function needs AsyncDatabaseClient")
        self._function = function
        self._patience = patience
        self._last: Optional[Supplied] = None
        self._calls: Dict[Process, Tuple[float, concurrent.futures.Future[Supplied]]] = {}

    def get(self, within: float) -> Supplied:
        """Raises what the function raises, or Unavailable after waiting ``within`` seconds for another thread."""
        if (last := self._last) is not None and last.is_fresh:
            return last
        own: concurrent.futures.Future[Supplied] = concurrent.futures.Future()
        process, now = this_process(), time.monotonic()
        began, call = self._calls.setdefault(process, (now, own))
        if call is own or now - began >= self._patience:
            self._calls[process] = (now, own)
            return self._call(own)
        if not concurrent.futures.wait([call], within).done:
            raise Unavailable(_LATE)
        return call.result()

    def _call(self, shared: concurrent.futures.Future[Supplied]) -> Supplied:
        try:
            last = self._last
            if last is None or not last.is_fresh:  # Another thread may have finished its call meanwhile.
                last = self._last = Supplied.of(self._function())
        except BaseException as error:
            self._calls.pop(this_process(), None)
            shared.set_exception(error if isinstance(error, Exception) else Unavailable(_INTERRUPTED))
            raise
        self._calls.pop(this_process(), None)
        shared.set_result(last)
        return last


class AsyncTokenSource:
    """The same for tasks. The function runs in a task of its own, so a cancelled request does not end the others."""

    def __init__(self, function: AsyncTokenFunction, patience: float):
        self._function = function
        self._patience = patience
        self._last: Optional[Supplied] = None
        self._calls: Dict[Tuple[Process, asyncio.AbstractEventLoop], Tuple[float, asyncio.Task[Supplied]]] = {}

    async def get(self, within: float) -> Supplied:
        """Raises what the function raises, or Unavailable after ``within`` seconds."""
        if (last := self._last) is not None and last.is_fresh:
            return last
        call = self._shared_call()
        await asyncio.wait({call}, timeout=within)
        if not call.done() or call.cancelled():
            raise Unavailable(_INTERRUPTED if call.done() else _LATE)
        return call.result()

    def _shared_call(self) -> asyncio.Task[Supplied]:
        loop, now = asyncio.get_running_loop(), time.monotonic()
        for key, (began, call) in list(self._calls.items()):
            if call.done() or now - began >= self._patience:
                self._calls.pop(key, None)
        owner = (this_process(), loop)
        if (running := self._calls.get(owner)) is not None:
            return running[1]
        call = loop.create_task(self._call())
        # If every request has stopped waiting, asyncio would report the error as a mistake.
        call.add_done_callback(lambda ended: ended.cancelled() or ended.exception())
        self._calls[owner] = (now, call)
        return call

    async def _call(self) -> Supplied:
        token = self._function()
        last = self._last = Supplied.of(await token if inspect.isawaitable(token) else token)
        return last
