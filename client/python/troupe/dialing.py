"""Opens a blocking socket within one timeout. socket.create_connection has none for the name, and one per address."""

from __future__ import annotations

import ipaddress
import socket
import threading
import time
from concurrent.futures import Future, wait
from typing import Any, List, Tuple

_Found = List[Tuple[Any, ...]]


def dial(host: str, port: int, timeout: float) -> socket.socket:
    """The socket's timeout is what is left. Raises OSError, or ValueError for a name that cannot be encoded."""
    deadline = time.monotonic() + timeout
    found = _resolve(host, port, timeout)
    failure = OSError(f"{host} has no address")
    for tried, (family, kind, protocol, _, address) in enumerate(found):
        try:
            connection = socket.socket(family, kind, protocol)
        except OSError as error:  # a machine without IPv6
            failure = error
            continue
        try:
            # An address that does not answer leaves time for the others.
            connection.settimeout(_left(deadline) / min(2, len(found) - tried))
            connection.connect(address)
            connection.settimeout(_left(deadline))
            return connection
        except BaseException as error:
            connection.close()
            if not isinstance(error, OSError):
                raise
            failure = error
    raise failure


def _left(deadline: float) -> float:
    return max(0.001, deadline - time.monotonic())


def _resolve(host: str, port: int, timeout: float) -> _Found:
    """The resolver of the system cannot be interrupted, so a name is looked up in a thread."""
    found: Future[_Found] = Future()

    def look_up() -> None:
        try:
            found.set_result(list(socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)))
        except Exception as error:
            found.set_exception(error)

    if _is_numeric(host):
        look_up()
    else:
        try:
            threading.Thread(target=look_up, name="troupe", daemon=True).start()
        except RuntimeError:  # the interpreter is shutting down, or may have no more threads
            look_up()
    if not wait([found], timeout).done:
        raise TimeoutError(f"the name {host} was not resolved in time")
    return found.result()


def _is_numeric(host: str) -> bool:
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True
