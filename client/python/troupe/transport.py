"""Persistent connections to several nodes, for callers that block."""

from __future__ import annotations

import math
import select
import socket
import ssl
import threading
import time
from typing import Callable, List, Optional, Tuple

from .background import Repeater
from .dialing import dial
from .http1 import Answer, NotHttp, ResponseReader, request_head
from .process import this_process
from .retries import Attempt, Attempts, Memory, Request, probe
from .settings import Address, Settings
from .start import Start
from .token_source import TokenFunction, TokenSource

_IDLE_CONNECTIONS_MAX = 16
_BLOCK_BYTES = 65536


class NotSent(Exception):
    """No connection could be opened, so the node has certainly not received the request."""

    def __init__(self, error: Exception):
        super().__init__(str(error) or type(error).__name__)
        # No later attempt finds another certificate, or TLS where there is none. But a proxy that restarts may end a handshake.
        self.hopeless = isinstance(error, ssl.SSLError) and not isinstance(error, (ssl.SSLEOFError, ssl.SSLZeroReturnError))


class Lost(Exception):
    """The request was sent, at least in part, and no answer came."""

    def __init__(self, error: object, stale: bool = False):
        super().__init__(str(error) or type(error).__name__)
        self.stale = stale


def failure_of(error: Exception, reused: bool) -> Exception:
    """What an error of an open connection means. In TLS 1.3 a client learns only after it has sent its request that its
    certificate was refused; the server has not read the request then."""
    alert = (getattr(error, "reason", None) or "").partition("_ALERT_")[2] if isinstance(error, ssl.SSLError) else ""
    if not reused and ("CERTIFICATE" in alert or alert in ("UNKNOWN_CA", "DECRYPT_ERROR")):
        return NotSent(error)
    return Lost(error, stale=reused)


def readable(connection: socket.socket, timeout: float) -> bool:
    """Whether bytes have arrived within the time, or the other side has closed the connection."""
    if hasattr(select, "poll"):  # missing on some platforms; select() cannot watch a descriptor above 1023
        poll = select.poll()
        poll.register(connection, select.POLLIN)
        return bool(poll.poll(timeout * 1000))
    return bool(select.select([connection], [], [], timeout)[0])


class _Node:
    """One address and its idle connections. Safe to use from many threads."""

    def __init__(self, address: Address, settings: Settings):
        self.address = address
        self._settings = settings  # a login changes their headers
        self._ssl_context = settings.ssl_context
        self._idle: List[socket.socket] = []
        self._lock = threading.Lock()

    def send(self, request: Request, attempt: Attempt) -> Answer:
        """Raises NotSent or Lost if there is no answer."""
        began = time.monotonic()
        connection, reused = self._take(), True
        if connection is None:
            connection, reused = self._connect(attempt.connect_timeout), False
        try:
            deadline = min(time.monotonic() + attempt.timeout, began + attempt.remaining)
            answer, reusable = self._exchange(connection, request, attempt, deadline)
        except (TimeoutError, socket.timeout) as error:
            connection.close()
            raise Lost("the request timed out") from error
        except (OSError, NotHttp) as error:
            connection.close()
            self.close()  # the other idle connections are probably closed as well
            raise failure_of(error, reused) from error
        except BaseException:
            connection.close()
            raise
        if reusable:
            self._give_back(connection)
        else:
            connection.close()
        return answer

    def _exchange(self, connection: socket.socket, request: Request, attempt: Attempt, deadline: float) -> Tuple[Answer, bool]:
        head = request_head(request.method, self.address.target(request.target), {**self._settings.headers_for(self.address), **attempt.headers}, request.body)
        _wait_until(connection, deadline)
        _send(connection, head, request.body or b"")
        if attempt.may_turn_away:
            self._watch(connection, attempt, deadline)
        reader = ResponseReader()
        until = deadline
        while reader.answer is None:
            _wait_until(connection, until)
            data = connection.recv(_BLOCK_BYTES)
            until = deadline + attempt.overtime
            if data:
                reader.feed(data)
            else:
                reader.end()
            if reader.answer is None and time.monotonic() >= until:
                raise TimeoutError  # The socket only times out when nothing arrives.
        return reader.answer, reader.reusable

    def _watch(self, connection: socket.socket, attempt: Attempt, deadline: float) -> None:
        """Waits for the beginning of the answer. Raises Lost early if the node does not answer anything else either."""
        silence = attempt.silence
        while not readable(connection, max(0.0, min(silence, deadline - time.monotonic()))):
            if time.monotonic() >= deadline:
                raise Lost("the request timed out")
            if not self._alive(deadline) and not readable(connection, 0):
                raise Lost("the node does not answer")
            silence *= 2

    def _alive(self, deadline: float) -> bool:
        try:
            self.send(Request("GET", "/healthz"), probe(deadline - time.monotonic()))
        except (NotSent, Lost):
            return False
        return True  # whatever the answer is

    def _connect(self, timeout: float) -> socket.socket:
        try:
            connection = dial(self.address.host, self.address.port, timeout)
            try:
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                if self.address.tls:
                    assert self._ssl_context is not None
                    connection = self._ssl_context.wrap_socket(connection, server_hostname=self.address.host)
            except BaseException:
                connection.close()
                raise
        except (OSError, ValueError) as error:  # ValueError: a host name that cannot be encoded
            raise NotSent(error) from error
        return connection

    def _take(self) -> Optional[socket.socket]:
        """An idle connection that the node has not closed."""
        while True:
            with self._lock:
                if not self._idle:
                    return None
                connection = self._idle.pop()
            if not readable(connection, 0):
                return connection
            connection.close()

    def _give_back(self, connection: socket.socket) -> None:
        with self._lock:
            if len(self._idle) < _IDLE_CONNECTIONS_MAX:
                self._idle.append(connection)
                return
        connection.close()

    def close(self) -> None:
        with self._lock:
            idle, self._idle = self._idle, []
        for connection in idle:
            connection.close()

    def close_inherited(self) -> None:
        """Called in a child process: closes its copies of the idle connections, which does not affect the parent.

        Does not take the lock, because a thread that exists only in the parent may have held it during the fork.
        """
        for connection in self._idle:
            connection.close()


def _wait_until(connection: socket.socket, deadline: float) -> None:
    """Limits the next operation, to the millisecond. A change of the timeout is a system call, and most need none."""
    left = max(0.001, deadline - time.monotonic())
    if not -0.001 < (connection.gettimeout() or math.inf) - left < 0.001:
        connection.settimeout(left)


def _send(connection: socket.socket, head: bytes, body: bytes) -> None:
    try:
        if len(body) <= _BLOCK_BYTES:
            connection.sendall(head + body)
        else:
            connection.sendall(head)
            connection.sendall(body)
    except (BrokenPipeError, ConnectionResetError):
        pass  # the node may have refused the request before its end, and the answer says why


class Transport:
    """Sends a request to one node after another until one gives a final answer or the deadline passes.

    After a fork each process uses its own connections and locks.
    """

    def __init__(self, settings: Settings, token: Optional[TokenFunction] = None):
        self._settings = settings
        self.tokens = None if token is None else TokenSource(token, settings.timeout / 2)
        self.memory = Memory()
        self._repeaters: List[Repeater] = []
        self._owner_and_nodes = (this_process(), self._new_nodes())

    def _new_nodes(self) -> List[_Node]:
        return [_Node(address, self._settings) for address in self._settings.addresses]

    def _nodes(self) -> List[_Node]:
        """Returns the nodes of this process. Call it for each attempt, because the process may fork between two of them."""
        owner, nodes = self._owner_and_nodes
        process = this_process()
        if owner == process:
            return nodes
        # If two threads get here at once, the nodes of one of them are used for a single attempt only.
        for node in nodes:
            node.close_inherited()
        nodes, self._repeaters = self._new_nodes(), []
        self._owner_and_nodes = (process, nodes)
        return nodes

    def close(self) -> None:
        for node in self._nodes():
            node.close()
        for repeater in self._repeaters:
            repeater.stop()

    def until_closed(self, repeater: Repeater) -> None:
        """Makes close() stop it."""
        self._repeaters = [one for one in self._repeaters if one.running] + [repeater]

    def start(self, ask: Callable[[], Answer]) -> Start:
        return Start(ask)

    def run(self, work: Callable[[], Request]) -> Request:
        return work()

    def pause(self, seconds: float) -> None:
        time.sleep(seconds)

    def call(
        self, request: Request, memory: Optional[Memory] = None, timeout: Optional[float] = None, within: Optional[float] = None
    ) -> Answer:
        """Returns the first answer with a status other than 502, 503 and 504.

        ``memory`` is for callers that choose the first node themselves, and ``timeout`` replaces that of the client if it is
        shorter. ``within`` ends the call early as well, but does not shorten the share of each node.

        With a token function, a request that gets 401 is sent once more, with a new token.

        Raises Unavailable when the request was certainly not applied, OutcomeUnknown when a write may have been.
        """
        attempts = Attempts(request, self._settings.within(timeout), memory or self.memory, time.monotonic(), within)
        tokens = None if request.is_login else self.tokens
        token, may_renew = None, True
        while True:
            # An error of the function must not hide that a write may have been applied.
            if tokens is not None and not attempts.in_doubt:
                token = tokens.get(attempts.left(time.monotonic()))
            attempt = attempts.next(time.monotonic())
            if attempt is None:
                raise attempts.failure()
            if token is not None:
                attempt.headers["Authorization"] = token.authorization
            node = self._nodes()[attempt.node]
            try:
                answer = node.send(request, attempt)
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
                time.sleep(pause)
