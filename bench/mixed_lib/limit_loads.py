"""The loads that come close to a stated limit: of roles, of streams, of unread answers and of the keys of leases."""

import abc
import asyncio
import contextlib
import json
from collections.abc import AsyncIterator

from .load import Load, records, timed, together
from .stores import Nodes
from .wire import HOST, Connection, Failure, Peer


@contextlib.asynccontextmanager
async def sent(node: Peer, targets: list[str]) -> AsyncIterator[Connection]:
    """A connection on which these GET requests have been sent, and nothing has been read."""
    reader, writer = await asyncio.open_connection(HOST, node.port, limit=1 << 20)
    try:
        writer.write("".join(f"GET {target} HTTP/1.1\r\nHost: {HOST}\r\n\r\n" for target in targets).encode())
        yield reader, writer
    finally:
        writer.transport.abort()


async def read_until(reader: asyncio.StreamReader, mark: bytes) -> None:
    tail = b""
    while mark not in tail:
        received = await reader.read(1 << 20)
        if not received:
            raise Failure("a stream has ended")
        tail = tail[-len(mark):] + received


class ChangeOfRole(Load):
    name, title = "roles", "change of a role that 999 users have"
    settings = {"index": False}
    USERS, ROLES, PREFIXES, CHANGES = 999, 16, 64, 10

    async def _put_role(self, nodes: Nodes, role: int, version: int) -> None:
        prefixes = [f"{self.prefix}{role}/{version}/{number}/".ljust(200, "x") for number in range(self.PREFIXES)]
        await nodes.leader.insist("PUT", f"/v1/roles/r{role}", {"read": prefixes, "write": prefixes})

    async def prepare(self, nodes: Nodes) -> None:
        for role in range(self.ROLES):
            await self._put_role(nodes, role, 0)
        roles = [f"r{role}" for role in range(self.ROLES)]
        for user in range(self.scaled(self.USERS)):
            await nodes.leader.insist("PUT", f"/v1/users/u{user}", {"roles": roles})

    async def work(self, nodes: Nodes) -> None:
        for version in range(1, self.CHANGES + 1):
            await self._put_role(nodes, 0, version)


class Streams(Load):
    """Each stream ends when it has seen the last write."""

    settings = {"index": False}
    LAST = "the-last-value"

    @abc.abstractmethod
    def watched_prefixes(self) -> list[str]:
        """One for each stream."""

    @abc.abstractmethod
    async def write(self, nodes: Nodes) -> None:
        """Writes what the streams see."""

    async def work(self, nodes: Nodes) -> None:
        async with contextlib.AsyncExitStack() as stack:
            readers = []
            for prefix in self.watched_prefixes():
                reader, _ = await stack.enter_async_context(sent(nodes.leader, [f"/v1/watch?prefix={prefix}"]))
                await reader.readuntil(b"\r\n\r\n")
                readers.append(reader)

            async def write_or_read(number: int) -> None:
                if number < len(readers):
                    return await read_until(readers[number], self.LAST.encode())
                await self.write(nodes)
                await nodes.leader.insist("PUT", f"/v1/kv/{self.prefix}last", [self.LAST])

            await together(len(readers) + 1, write_or_read)


class StreamsOfBulks(Streams):
    name, title = "streams-of-bulks", "8 streams see bulks of 60,000"
    STREAMS, RECORDS, BULKS = 8, 60_000, 3

    def generate(self) -> None:
        size = self.scaled(self.RECORDS)
        self._alone, *self._bodies = self.bulks(records(size * (self.BULKS + 1)), size)

    def watched_prefixes(self) -> list[str]:
        return [self.prefix[:-shorter] for shorter in range(1, self.STREAMS + 1)]

    async def one_entry(self, nodes: Nodes) -> float:
        return await timed(self.store(nodes, [self._alone]))

    async def write(self, nodes: Nodes) -> None:
        await self.store(nodes, self._bodies)


class ManyStreams(Streams):
    name, title = "many-streams", "1,500 streams get values of 600 KB"
    STREAMS, BYTES, VALUES = 1_500, 600_000, 3

    def watched_prefixes(self) -> list[str]:
        return [self.prefix] * self.scaled(self.STREAMS)

    async def write(self, nodes: Nodes) -> None:
        for number in range(self.VALUES):
            await nodes.leader.insist("PUT", f"/v1/kv/{self.prefix}{number}", ["x" * self.BYTES])


class UnreadAnswers(Load):
    """Beside the connection that reads nothing, another gets the same value without being refused."""

    name, title = "unread", "64 gets of 8 MB that are never read"
    settings = {"index": False}
    GETS, BYTES = 64, 8_000_000

    async def prepare(self, nodes: Nodes) -> None:
        await nodes.leader.insist("PUT", f"/v1/kv/{self.prefix}large", ["x" * self.scaled(self.BYTES)])

    async def work(self, nodes: Nodes) -> None:
        target = f"/v1/kv/{self.prefix}large"
        async with sent(nodes.leader, [target] * self.GETS):
            for _ in range(self.GETS):
                await nodes.leader.send("GET", target)


class RevokedLeases(Load):
    name, title = "revoke", "revoking leases with 720,000 keys, not indexed"
    settings = {"index": False}
    LEASES, KEYS, BATCH = 8, 90_000, 10_000

    async def _lease_with_keys(self, nodes: Nodes, number: int) -> int:
        lease = int(json.loads(await nodes.leader.insist("POST", "/v1/leases", {"ttl": "1h"}))["lease"])
        keys = range(self.scaled(self.KEYS))
        for first in keys[::self.BATCH]:
            items = [{"key": f"{self.prefix}{number}/{key}", "value": 1, "lease": lease}
                     for key in keys[first:first + self.BATCH]]
            await nodes.leader.insist("POST", "/v1/bulk", {"items": items})
        return lease

    async def prepare(self, nodes: Nodes) -> None:
        self._leases = [await self._lease_with_keys(nodes, number) for number in range(self.LEASES + 1)]

    async def _revoke(self, nodes: Nodes, number: int) -> None:
        repeated = nodes.leader.repeated
        try:
            await nodes.leader.insist("DELETE", f"/v1/leases/{self._leases[number]}")
        except Failure as failure:
            # An attempt that has timed out may have revoked it.
            if nodes.leader.repeated == repeated or "lease-not-found" not in str(failure):
                raise

    async def one_entry(self, nodes: Nodes) -> float:
        return await timed(self._revoke(nodes, self.LEASES))

    async def work(self, nodes: Nodes) -> None:
        await together(self.LEASES, lambda number: self._revoke(nodes, number))
