"""The loads whose reads are costly."""

import asyncio
import itertools

from search_report import pages

from .load import Load, records, together, words
from .stores import Nodes
from .wire import Failure, b64, encoded, etcd_prefix


class SlowSearch(Load):
    """The slowest search of bench/search goes to the nodes in turn. A put to its collection follows each one."""

    name, title = "slow-search", "slow searches, each with a put"
    RECORDS, SEARCHES = 300_000, 12
    PUT_AFTER_SECONDS = 0.05

    def generate(self) -> None:
        self._bodies = self.bulks(records(self.scaled(self.RECORDS)))
        self._search = encoded({**pages.heaviest(words()), "collection": self.name})

    async def prepare(self, nodes: Nodes) -> None:
        await self.store(nodes, self._bodies)

    async def _put(self, nodes: Nodes, number: int) -> None:
        await asyncio.sleep(self.PUT_AFTER_SECONDS)
        await nodes.leader.insist("PUT", f"/v1/kv/{self.prefix}new", {"model": number})

    async def work(self, nodes: Nodes) -> None:
        for number in range(self.SEARCHES):
            await asyncio.gather(nodes.in_turn(number).insist("POST", "/v1/search", self._search),
                                 self._put(nodes, number))


class KeyLoad(Load):
    """Workers repeat one read of many small keys at the leader. The keys are not indexed, as those of etcd are not."""

    settings = {"index": False}
    suits_etcd = True
    KEYS = 500_000
    ETCD_OPERATIONS, ETCD_WRITERS = 128, 8
    WORKERS: int
    READS: int  # of each worker

    def generate(self) -> None:
        self.count = self.scaled(self.KEYS)
        self._bodies = self.bulks((f"{number:07d}", "waiting") for number in range(self.count + 1))

    def key(self, number: int) -> str:
        return f"{self.prefix}{number:07d}"

    async def prepare(self, nodes: Nodes) -> None:
        """Writes the keys from 0 to `count`."""
        if not nodes.is_etcd:
            return await self.store(nodes, self._bodies)
        puts = ({"request_put": {"key": b64(self.key(number)), "value": b64("waiting")}}
                for number in range(self.count + 1))

        async def write(_: int) -> None:
            while batch := list(itertools.islice(puts, self.ETCD_OPERATIONS)):
                await nodes.leader.insist("POST", "/v3/kv/txn", {"success": batch})

        await together(self.ETCD_WRITERS, write)

    async def repeat(self, nodes: Nodes, method: str, target: str, body: object, expected: str) -> None:
        """Each answer must have the expected text near its end. It is not parsed, which would take too long."""
        async def worker(_: int) -> None:
            for _ in range(self.READS):
                if expected.encode() not in (end := (await nodes.leader.insist(method, target, body))[-1_000:]):
                    raise Failure(f"{method} {target}: {expected} is not in {end[-240:]!r}")

        await together(self.WORKERS, worker)


class QueueHead(KeyLoad):
    name, title = "queue-head", "100 workers read a queue's head after 500,000 deletions"
    WORKERS, READS = 100, 20
    DELETED_AT_ONCE = 20_000

    async def prepare(self, nodes: Nodes) -> None:
        await super().prepare(nodes)
        for first in range(0, self.count, self.DELETED_AT_ONCE):
            end = min(first + self.DELETED_AT_ONCE, self.count)
            await nodes.leader.insist("POST", "/v3/kv/deleterange",
                                      {"key": b64(self.key(first)), "range_end": b64(self.key(end))})

    async def work(self, nodes: Nodes) -> None:
        head = self.key(self.count)
        if nodes.is_etcd:
            await self.repeat(nodes, "POST", "/v3/kv/range", {**etcd_prefix(self.prefix), "limit": 1}, b64(head))
        else:
            await self.repeat(nodes, "GET", f"/v1/kv?prefix={self.prefix}&limit=1", b"", head)


class OldestKey(KeyLoad):
    name, title = "oldest-key", "30 workers ask for the oldest of 500,000 keys"
    WORKERS, READS = 30, 8

    async def work(self, nodes: Nodes) -> None:
        body = {**etcd_prefix(self.prefix), "limit": 1, "sort_target": "CREATE", "sort_order": "ASCEND"}
        await self.repeat(nodes, "POST", "/v3/kv/range", body, '"kvs"')


class RangeAsJson(KeyLoad):
    name, title = "etcd-json", "500,000 keys as etcd's JSON"
    WORKERS, READS = 1, 10

    async def work(self, nodes: Nodes) -> None:
        await self.repeat(nodes, "POST", "/v3/kv/range", etcd_prefix(self.prefix), b64(self.key(self.count)))
