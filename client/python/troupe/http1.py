"""HTTP/1.1 without input or output: the bytes of a request, and an answer from its bytes. Both clients use it."""

from __future__ import annotations

import functools
import re
from typing import Callable, Dict, Mapping, Optional, Tuple

_HEAD_BYTES_MAX = 65536
_CLUSTER_ID = re.compile(r"[!-~]{1,128}")  # it is sent back in a header


class Answer:
    """A complete response. The names of its headers are in lower case."""

    __slots__ = ("status", "headers", "body")

    def __init__(self, status: int, headers: Dict[str, str], body: bytes):
        self.status = status
        self.headers = headers
        self.body = body

    @property
    def cluster(self) -> Optional[str]:
        """The id of the cluster that answered. None from a proxy, or a node that has no cluster yet."""
        shown = self.headers.get("troupe-cluster-id", "")
        return shown if _CLUSTER_ID.fullmatch(shown) else None


class NotHttp(Exception):
    """The other side sent something else than a response, or only a part of one."""


def request_head(method: str, target: str, headers: Mapping[str, str], body: Optional[bytes]) -> bytes:
    """The request line and the headers. Precondition: they contain no line breaks, and are Latin-1."""
    head = f"{method} {target} HTTP/1.1\r\n"
    for name, value in headers.items():
        head += f"{name}: {value}\r\n"
    if body is not None or method in ("POST", "PUT"):
        head += f"Content-Length: {len(body or b'')}\r\n"
    return (head + "\r\n").encode("latin-1")


class ResponseReader:
    """Reads one response to a request other than HEAD."""

    def __init__(self) -> None:
        self._data = bytearray()  # received and not interpreted yet
        self._body = bytearray()  # of a response in chunks
        self._left = 0  # bytes of the body or of the current chunk
        self._next: Callable[[], bool] = self._head  # the reader of the next part; returns whether it was complete
        self._status = 0
        self._headers: Dict[str, str] = {}
        self._persistent = False
        self.answer: Optional[Answer] = None  # set when the response is complete

    @property
    def reusable(self) -> bool:
        """Whether the connection may carry another request, once the response is complete."""
        return self._persistent and not self._data

    def feed(self, data: bytes) -> None:
        """Takes what was received. Raises NotHttp."""
        self._data += data
        while self.answer is None and self._next():
            pass

    def end(self) -> None:
        """The other side has closed the connection. Raises NotHttp unless the response is complete."""
        if self.answer is None and self._next == self._until_end:
            self._finish(bytes(self._data))
        if self.answer is None:
            raise NotHttp(
                "the connection was closed during the response" if self._status or self._data else "the connection was closed"
            )

    def _head(self) -> bool:
        end = self._data.find(b"\r\n\r\n")
        if end < 0:
            if len(self._data) > _HEAD_BYTES_MAX:
                raise NotHttp("the headers of the response are too long")
            if not b"HTTP/1.".startswith(bytes(self._data[:7])):
                raise NotHttp(f"the response is not HTTP: {bytes(self._data[:40])!r}")
            return False
        first, *others = self._data[:end].decode("latin-1").split("\r\n")
        del self._data[: end + 4]
        version, status = _status_line(first)
        if status < 200:
            return True  # an interim response; the final one follows
        self._status = status
        self._headers = dict(map(_header_line, others))
        connection = self._headers.get("connection", "").lower()
        self._persistent = "close" not in connection and (version != "HTTP/1.0" or "keep-alive" in connection)
        self._choose_body()
        return True

    def _choose_body(self) -> None:
        if self._status in (204, 304):
            self._finish(b"")
        elif "chunked" in self._headers.get("transfer-encoding", "").lower():
            self._next = self._chunk_size
        elif "content-length" in self._headers:
            self._left = _size(self._headers["content-length"], 10)
            self._next = self._known_length
        else:
            self._persistent = False
            self._next = self._until_end

    def _known_length(self) -> bool:
        if len(self._data) < self._left:
            return False
        body = bytes(self._data[: self._left])
        del self._data[: self._left]
        self._finish(body)
        return True

    def _until_end(self) -> bool:
        return False

    def _chunk_size(self) -> bool:
        line = self._line()
        if line is None:
            return False
        self._left = _size(line.partition(b";")[0].decode("latin-1"), 16)
        self._next = self._chunk if self._left else self._trailer
        return True

    def _chunk(self) -> bool:
        if len(self._data) < self._left + 2:
            return False
        self._body += self._data[: self._left]
        del self._data[: self._left + 2]
        self._next = self._chunk_size
        return True

    def _trailer(self) -> bool:
        line = self._line()
        if line == b"":
            self._finish(bytes(self._body))
        return line is not None

    def _line(self) -> Optional[bytes]:
        end = self._data.find(b"\r\n")
        if end < 0:
            if len(self._data) > _HEAD_BYTES_MAX:
                raise NotHttp("a line of the response is too long")
            return None
        line = bytes(self._data[:end])
        del self._data[: end + 2]
        return line

    def _finish(self, body: bytes) -> None:
        self.answer = Answer(self._status, self._headers, body)


# Most lines of a response are those of the one before it, and looking them up is faster than parsing them.
@functools.lru_cache(maxsize=16)
def _status_line(line: str) -> Tuple[str, int]:
    version, _, rest = line.partition(" ")
    if not version.startswith("HTTP/1.") or not rest[:3].isdecimal():
        raise NotHttp(f"the response is not HTTP: {line[:40]!r}")
    return version, int(rest[:3])


@functools.lru_cache(maxsize=64)
def _header_line(line: str) -> Tuple[str, str]:
    name, _, value = line.partition(":")
    return name.strip().lower(), value.strip()


def _size(text: str, base: int) -> int:
    try:
        size = int(text.strip(), base)
    except ValueError:
        size = -1
    if size < 0:
        raise NotHttp(f"the response has an invalid length: {text[:40]!r}")
    return size
