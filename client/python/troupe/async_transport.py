"""Persistent connections to several nodes, for asyncio."""

from __future__ import annotations

import asyncio
import contextlib
import time
from dataclasses import dataclass, field
from typing import Any, AsyncIterable, AsyncIterator, Awaitable, Callable, Dict, Iterable, List, Optional, Tuple, Union, cast

from .background import AsyncRepeater
from .http1 import Answer, NotHttp, ResponseReader, request_head
from .process import Process, this_process
from .retries import Attempt, Attempts, Memory, Request, probe
from .settings import Address, Settings
from .start import AsyncStart, AsyncStarts
from .token_source import AsyncTokenFunction, AsyncTokenSource
from .transport import Lost, NotSent, failure_of, readable

_IDLE_CONNECTIONS_MAX = 16


async def each(items: Union[Iterable[Any], AsyncIterable[Any]]) -> AsyncIterator[Any]:
    """Iterates over what can be iterated over in either way."""
    if isinstance(items, AsyncIterable):
        async for item in items:
            yield item
    else:
        for item in items:
            yield item


class _Connection(asyncio.Protocol):
    """One connection, with at most one request at a time."""

    def __init__(self) -> None:
        self._transport: Optional[asyncio.Transport] = None
        self._reader: Optional[ResponseReader] = None
        self._arrived: Optional[asyncio.Future[None]] = None  # done when the answer is complete, or the connection lost
        self.answering = False  # the answer has begun to arrive
        self.closed = False
        self.error: Exception = NotHttp("the connection was closed")

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)  # those of uvloop have its methods, but are no subclass

    def data_received(self, data: bytes) -> None:
        if self._reader is None:
            self.close()  # nothing was asked
            return
        self.answering = True
        self._feed(lambda reader: reader.feed(data))

    def eof_received(self) -> None:
        self._feed(ResponseReader.end)
        self.closed = True

    def connection_lost(self, error: Optional[Exception]) -> None:
        self.closed = True
        self._transport = None  # asyncio fails if it is closed again
        self.error = error or self.error
        self._finish(self.error)

    def _feed(self, step: Callable[[ResponseReader], None]) -> None:
        if self._reader is None:
            return
        try:
            step(self._reader)
        except NotHttp as error:
            self._finish(error)
        else:
            if self._reader.answer is not None:
                self._finish(None)

    def _finish(self, error: Optional[Exception]) -> None:
        if self._arrived is not None and not self._arrived.done():
            if error is None:
                self._arrived.set_result(None)
            else:
                self._arrived.set_exception(error)

    def usable(self) -> bool:
        """Whether the node has not closed the connection. The event loop may not have had time to notice."""
        if self.closed or self._transport is None or self._transport.is_closing():
            return False
        return not readable(self._transport.get_extra_info("socket"), 0)

    def begin(self, head: bytes, body: Optional[bytes]) -> asyncio.Future[None]:
        """Sends a request. When the result is there, end() returns the answer."""
        # The node may have closed it right after the handshake, for example because it refuses the certificate.
        if self.closed or self._transport is None or self._transport.is_closing():
            raise NotSent(self.error)
        self._reader, self.answering = ResponseReader(), False
        self._arrived = asyncio.get_running_loop().create_future()
        self._transport.write(head)
        if body and not self._transport.is_closing():  # uvloop raises RuntimeError otherwise
            self._transport.write(body)
        return self._arrived

    def end(self) -> Tuple[Answer, bool]:
        """The answer, and whether the connection may carry another request."""
        reader, self._reader, self._arrived = self._reader, None, None
        assert reader is not None and reader.answer is not None
        return reader.answer, reader.reusable and not self.closed

    def close(self) -> None:
        self.closed = True
        if self._arrived is not None and not self._arrived.cancel() and not self._arrived.cancelled():
            self._arrived.exception()  # nobody waits for it any more, and asyncio would report that as a mistake
        if self._transport is not None:
            self._transport.abort()


def _discard(opening: asyncio.Future[Tuple[Any, _Connection]]) -> None:
    """Closes a connection that was opened although nobody waits for it."""
    if not opening.cancelled() and opening.exception() is None:
        opening.result()[1].close()


class _Node:
    """One address and its idle connections."""

    def __init__(self, address: Address, settings: Settings):
        self.address = address
        self._settings = settings  # a login changes their headers
        self._ssl_context = settings.ssl_context if address.tls else None
        self._idle: List[_Connection] = []

    async def send(self, request: Request, attempt: Attempt) -> Answer:
        """Raises NotSent or Lost if there is no answer."""
        began = time.monotonic()
        connection, reused = self._take(), True
        if connection is None:
            connection, reused = await self._connect(attempt.connect_timeout), False
        try:
            target, headers = self.address.target(request.target), {**self._settings.headers_for(self.address), **attempt.headers}
            arrived = connection.begin(request_head(request.method, target, headers, request.body), request.body)
            deadline = min(time.monotonic() + attempt.timeout, began + attempt.remaining)
            await self._wait(connection, arrived, attempt, deadline)
            answer, reusable = connection.end()
        except (OSError, NotHttp) as error:
            connection.close()
            self.close()  # the other idle connections are probably closed as well
            raise failure_of(error, reused) from error
        except BaseException:  # cancellation, too
            connection.close()
            raise
        if reusable and len(self._idle) < _IDLE_CONNECTIONS_MAX:
            self._idle.append(connection)
        else:
            connection.close()
        return answer

    async def _wait(self, connection: _Connection, arrived: asyncio.Future[None], attempt: Attempt, deadline: float) -> None:
        """Waits for the answer. Raises Lost early if the node does not answer anything else either."""
        silence = attempt.silence if attempt.may_turn_away else attempt.timeout
        while not arrived.done():
            await asyncio.wait({arrived}, timeout=max(0.0, min(silence, deadline - time.monotonic())))
            if arrived.done():
                break
            if connection.answering:
                await asyncio.wait({arrived}, timeout=max(0.0, deadline + attempt.overtime - time.monotonic()))
                if arrived.done():
                    break
            if time.monotonic() >= deadline:
                raise Lost("the request timed out")
            if attempt.may_turn_away and not await self._alive(deadline) and not connection.answering and not arrived.done():
                raise Lost("the node does not answer")
            silence *= 2
        arrived.result()

    async def _alive(self, deadline: float) -> bool:
        try:
            await self.send(Request("GET", "/healthz"), probe(deadline - time.monotonic()))
        except (NotSent, Lost):
            return False
        return True  # whatever the answer is

    async def _connect(self, timeout: float) -> _Connection:
        name = self.address.host if self._ssl_context else None
        loop = asyncio.get_running_loop()
        opening = loop.create_task(
            loop.create_connection(_Connection, self.address.host, self.address.port, ssl=self._ssl_context, server_hostname=name)
        )
        try:
            # Not wait_for: before Python 3.12 it loses a cancellation that comes together with the result.
            await asyncio.wait({opening}, timeout=timeout)
            if not opening.done():
                raise TimeoutError("timed out")
            return opening.result()[1]
        except BaseException as error:
            opening.cancel()
            opening.add_done_callback(_discard)
            if isinstance(error, (OSError, ValueError)):  # ValueError: a host name that cannot be encoded
                raise NotSent(error) from error
            raise

    def _take(self) -> Optional[_Connection]:
        """An idle connection that the node has not closed."""
        while self._idle:
            connection = self._idle.pop()
            if connection.usable():
                return connection
            connection.close()
        return None

    def close(self) -> None:
        idle, self._idle = self._idle, []
        for connection in idle:
            connection.close()


@dataclass
class _OfLoop:
    """What belongs to one event loop, and may be used only in its thread."""

    nodes: List[_Node]
    repeaters: List[AsyncRepeater] = field(default_factory=list)

    def close(self) -> None:
        for node in self.nodes:
            node.close()
        for repeater in self.repeaters:
            repeater.stop()


class AsyncTransport:
    """As Transport, for coroutines. Each event loop and each process has its own connections."""

    def __init__(self, settings: Settings, token: Optional[AsyncTokenFunction] = None):
        self._settings = settings
        self.tokens = None if token is None else AsyncTokenSource(token, settings.timeout / 2)
        self.memory = Memory()
        self._loops: Dict[Tuple[Process, asyncio.AbstractEventLoop], _OfLoop] = {}
        self._starts = AsyncStarts()

    def _own(self) -> _OfLoop:
        owner = (this_process(), asyncio.get_running_loop())
        if owner not in self._loops:
            # Python closes the sockets of a loop that has ended when nothing refers to them any more.
            for process, loop in list(self._loops):
                if process != owner[0] or loop.is_closed():
                    self._loops.pop((process, loop), None)
            self._loops[owner] = _OfLoop([_Node(address, self._settings) for address in self._settings.addresses])
        return self._loops[owner]

    async def close(self) -> None:
        await self._starts.interrupt()
        own = self._own()
        own.close()
        for (process, loop), other in list(self._loops.items()):
            if other is not own and process == this_process():
                with contextlib.suppress(RuntimeError):  # That loop has been closed.
                    loop.call_soon_threadsafe(other.close)
        await asyncio.sleep(0)  # the event loop closes the sockets in its next turn

    def until_closed(self, repeater: AsyncRepeater) -> None:
        """Makes close() stop it."""
        own = self._own()
        own.repeaters = [one for one in own.repeaters if one.running] + [repeater]

    def start(self, ask: Callable[[], Awaitable[Answer]]) -> AsyncStart:
        """Begins a request that later writes wait for."""
        return self._starts.add(ask)

    async def run(self, work: Callable[[], Request]) -> Request:
        """Makes a request that reads a file, without holding up the event loop."""
        return await asyncio.to_thread(work)

    async def pause(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def call(
        self, request: Request, memory: Optional[Memory] = None, timeout: Optional[float] = None, within: Optional[float] = None
    ) -> Answer:
        """As Transport.call()."""
        settings = self._settings.within(timeout)
        if request.write and not request.repeatable:  # Repeatable writes change no key, and renewals of leases are urgent.
            await self._starts.hold_write(settings.timeout if within is None else min(within, settings.timeout))
        attempts = Attempts(request, settings, memory or self.memory, time.monotonic(), within)
        tokens = None if request.is_login else self.tokens
        token, may_renew = None, True
        while True:
            # An error of the function must not hide that a write may have been applied.
            if tokens is not None and not attempts.in_doubt:
                token = await tokens.get(attempts.left(time.monotonic()))
            attempt = attempts.next(time.monotonic())
            if attempt is None:
                raise attempts.failure()
            if token is not None:
                attempt.headers["Authorization"] = token.authorization
            node = self._own().nodes[attempt.node]
            try:
                answer = await node.send(request, attempt)
            except NotSent as error:
                attempts.not_sent(node.address, error, error.hopeless)
            except Lost as error:
                attempts.lost(node.address, error, error.stale)
            else:
                if memory is not None:
                    self.memory.heard(answer)
                if attempts.answered(answer, time.monotonic()):
                    if answer.status != 401 or token is None or not may_renew:
                        return answer
                    token.discard()
                    may_renew = False
                    continue
            pause = attempts.pause(time.monotonic())
            if pause > 0:
                await asyncio.sleep(pause)
