"""An HTTP client for asyncio that takes little CPU time, and sends each request at once on a free connection."""

import asyncio
import base64
import json
from typing import Any

HOST = "127.0.0.1"
PATIENCE_SECONDS = 120  # for one attempt of a heavy request
RETRY_PAUSE_SECONDS = 0.1

Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]


class Failure(Exception):
    """The store has refused a request, has not answered it, or has answered it wrongly."""


class Unavailable(Failure):
    """The same request may succeed later."""


def encoded(body: object) -> bytes:
    return json.dumps(body, separators=(",", ":")).encode()


def b64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def etcd_prefix(prefix: str) -> dict[str, Any]:
    """The members of a request in etcd's protocol that select the keys with this prefix."""
    return {"key": b64(prefix), "range_end": b64(prefix[:-1] + chr(ord(prefix[-1]) + 1))}


async def _read_answer(reader: asyncio.StreamReader) -> tuple[int, bytes, bool]:
    """Returns the status, the body, and whether the connection stays open."""
    first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode("latin-1").lower().split("\r\n")[:-2]
    headers = {name: value.strip() for name, _, value in (line.partition(":") for line in lines)}
    if headers.get("transfer-encoding") == "chunked":
        chunks = []
        while size := int(await reader.readline() or b"0", 16):
            chunks.append(await reader.readexactly(size))
            await reader.readexactly(2)
        await reader.readuntil(b"\r\n")
        body = b"".join(chunks)
    else:
        body = await reader.readexactly(int(headers.get("content-length", 0)))
    return int(first.split()[1]), body, headers.get("connection") != "close"


class Peer:
    """The HTTP port of one node. It belongs to the event loop that first uses it; close it before that loop ends."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.repeated = 0  # the attempts of `insist` that have failed
        self._free: list[Connection] = []

    def close(self) -> None:
        while self._free:
            self._free.pop()[1].close()

    async def _connection(self) -> Connection:
        while self._free:
            reader, writer = self._free.pop()
            if not reader.at_eof():
                return reader, writer
            writer.close()
        return await asyncio.open_connection(HOST, self.port, limit=1 << 22)

    async def _exchange(self, method: str, target: str, body: bytes) -> tuple[int, bytes]:
        reader, writer = await self._connection()
        stays_open = False
        try:
            writer.write(f"{method} {target} HTTP/1.1\r\nHost: {HOST}\r\nContent-Type: application/json\r\n"
                         f"Content-Length: {len(body)}\r\n\r\n".encode() + body)
            status, answer, stays_open = await _read_answer(reader)
            return status, answer
        finally:
            if stays_open:
                self._free.append((reader, writer))
            else:
                writer.transport.abort()

    async def send(self, method: str, target: str, body: object = b"", seconds: float = 10) -> bytes:
        """Makes one attempt. A body that is not bytes is sent as JSON. Any status but 2xx is a Failure."""
        what = f"{method} {target.partition('?')[0]}"
        try:
            async with asyncio.timeout(seconds):
                status, answer = await self._exchange(method, target,
                                                      body if isinstance(body, bytes) else encoded(body))
        except (OSError, asyncio.IncompleteReadError) as error:  # A timeout is an OSError too.
            raise Unavailable(f"{what}: no answer ({type(error).__name__})") from error
        if status >= 300:
            # etcd reports a change of its leader with 500.
            kind = Unavailable if status in (429, 503, 504) or b"etcdserver: leader changed" in answer else Failure
            raise kind(f"{what}: {status} {answer[:240].decode(errors='replace').strip()}")
        return answer

    async def ask(self, method: str, target: str, body: object = b"") -> Any:
        """Makes one attempt, and parses the answer."""
        return json.loads(await self.send(method, target, body))

    async def insist(self, method: str, target: str, body: object = b"") -> bytes:
        """Repeats the request while the store is unavailable. The caller sets the deadline."""
        while True:
            try:
                return await self.send(method, target, body, PATIENCE_SECONDS)
            except Unavailable:
                self.repeated += 1
                await asyncio.sleep(RETRY_PAUSE_SECONDS)
