"""The loads that write many records."""

import asyncio
import csv
import itertools
import json
import subprocess
from urllib.parse import urlencode

from search_report import pages
from support.programs import program  # type: ignore[import]

from .load import Load, records, timed, together, words
from .stores import Nodes
from .wire import Failure


class Import(Load):
    name, title = "import", "import of 500,000 records"
    RECORDS = 500_000

    def generate(self) -> None:
        self._file = self.folder / f"{self.name}.csv"
        with self._file.open("w", newline="", encoding="utf-8") as file:
            writer = csv.writer(file)
            writer.writerow(("id", *pages.FIELDS))
            products = itertools.islice(pages.products(words()), self.scaled(self.RECORDS))
            writer.writerows((key, *product.values()) for key, product in products)

    async def work(self, nodes: Nodes) -> None:
        command = await asyncio.create_subprocess_exec(
            program("troupe", build=nodes.store.system.path), "--endpoints", ",".join(nodes.store.peer_addresses),
            "import", self._file, "--prefix", self.prefix,
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
        try:
            _, said = await command.communicate()
        finally:
            if command.returncode is None:
                command.kill()
                await command.wait()
        if command.returncode != 0:
            raise Failure(f"troupe import ended with {command.returncode}: {said.decode(errors='replace')[-240:]}")


class LargeImport(Import):
    name, title = "import-large", "import of 1,000,000 records"
    RECORDS = 1_000_000


class Bulk(Load):
    name, title = "bulk", "bulks of 60,000 records"
    RECORDS, BULKS = 60_000, 6

    def generate(self) -> None:
        size = self.scaled(self.RECORDS)
        self._alone, *self._bodies = self.bulks(records(size * (self.BULKS + 1)), size)

    async def one_entry(self, nodes: Nodes) -> float:
        return await timed(self.store(nodes, [self._alone]))

    async def work(self, nodes: Nodes) -> None:
        for body in self._bodies:
            await self.store(nodes, [body])
            await self.wait_searchable(nodes)


class BulkParsing(Bulk):
    """Without an index, parsing and applying the bodies is all the work."""

    name, title = "bulk-parsing", "bulks of 90,000, not indexed"
    settings = {"index": False}
    RECORDS, BULKS = 90_000, 10


class FilteredWatches(Load):
    """Each pass writes the same keys, and then one that all watches match. They end when they see the last pass."""

    name, title = "watches", "100 watches with filters, 10,000 writes"
    WATCHES, WRITES, BATCH, PASSES = 100, 10_000, 1_000, 2

    def generate(self) -> None:
        self._bodies = self.bulks(records(self.scaled(self.WRITES)), self.BATCH)

    async def one_entry(self, nodes: Nodes) -> float:
        return await timed(self.store(nodes, self._bodies[:1]))

    async def _watch(self, nodes: Nodes, number: int, after: int) -> None:
        # These words are rare enough that the answers cost the generator little.
        query = urlencode({"prefix": self.prefix, "filter": f"name:{words()[500 + number]} OR last=true"})
        passes = 0
        while passes < self.PASSES:
            target = f"/v1/watch?{query}&wait=60s&from_revision={after + 1}"
            answer = json.loads(await nodes.leader.insist("GET", target))
            after = answer["revision"]
            for event in answer["events"]:
                passes = max(passes, *(change["value"].get("passes", 0) for change in event["changes"]))

    async def _write(self, nodes: Nodes) -> None:
        for passes in range(1, self.PASSES + 1):
            await self.store(nodes, self._bodies)
            await nodes.leader.insist("PUT", f"/v1/kv/{self.prefix}last", {"last": True, "passes": passes})

    async def work(self, nodes: Nodes) -> None:
        after = json.loads(await nodes.leader.insist("PUT", f"/v1/kv/{self.prefix}first", {}))["revision"]
        await together(self.WATCHES + 1,
                       lambda number: self._watch(nodes, number, after) if number else self._write(nodes))
