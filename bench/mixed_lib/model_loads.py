"""The loads on collections whose values the nodes embed."""

import asyncio
import json
import random

from .load import Load, timed, together, words
from .stores import Nodes
from .wire import encoded


def _document(size: int, dice: random.Random) -> dict[str, object]:
    """It has about so many bytes as JSON. A patch of its `count` leaves the embedded text as it is."""
    lines: list[object] = []
    used = 0
    while used < size - 100:
        lines.append({"number": len(lines), "text": " ".join(dice.choices(words()[:2_000], k=6))})
        used += len(encoded(lines[-1])) + 1
    return {"count": 0, "lines": lines}


class PatchOfLargeValue(Load):
    name, title = "patch-large", "32 clients patch a value of 1 MB"
    settings = {"embed": True}
    needs_model = True
    CLIENTS, PATCHES, BYTES = 32, 12, 1_000_000

    def generate(self) -> None:
        self._bodies = self.bulks([("value", _document(self.BYTES, random.Random(1)))])

    async def prepare(self, nodes: Nodes) -> None:
        await self.store(nodes, self._bodies)

    async def _patch(self, nodes: Nodes, count: int) -> None:
        await nodes.leader.insist("PATCH", f"/v1/kv/{self.prefix}value", {"count": count})

    async def one_entry(self, nodes: Nodes) -> float:
        return await timed(self._patch(nodes, -1))

    async def work(self, nodes: Nodes) -> None:
        async def client(number: int) -> None:
            for turn in range(self.scaled(self.PATCHES)):
                await self._patch(nodes, 1 + turn * self.CLIENTS + number)

        await together(self.CLIENTS, client)


class PatchOfManyValues(Load):
    name, title = "patch-many", "transactions patch 1,000 values of 30 KB"
    settings = {"embed": True}
    needs_model = True
    VALUES, TRANSACTIONS, BYTES = 1_000, 6, 30_000

    def generate(self) -> None:
        dice, keys = random.Random(2), [f"{number:04d}" for number in range(self.scaled(self.VALUES))]
        self._bodies = self.bulks(((key, _document(self.BYTES, dice)) for key in keys), 50)
        self._alone, *self._transactions = (
            encoded({"success": [{"patch": {"key": self.prefix + key, "value": {"count": count}}} for key in keys]})
            for count in range(1, self.TRANSACTIONS + 2))

    async def prepare(self, nodes: Nodes) -> None:
        await self.store(nodes, self._bodies)

    async def one_entry(self, nodes: Nodes) -> float:
        return await timed(nodes.leader.insist("POST", "/v1/txn", self._alone))

    async def work(self, nodes: Nodes) -> None:
        for body in self._transactions:
            await nodes.leader.insist("POST", "/v1/txn", body)


class ChangeOfEmbed(Load):
    """The work ends when every node has rebuilt the collection's index. Most values have no vector by then."""

    name, title = "embed-change", "change of `embed` over 2,000,000 keys"
    needs_model = True
    KEYS = 2_000_000

    def generate(self) -> None:
        self._bodies = self.bulks((f"{number:07d}", {"name": words()[number % 1_000]})
                                  for number in range(self.scaled(self.KEYS)))

    async def prepare(self, nodes: Nodes) -> None:
        await self.store(nodes, self._bodies)

    async def work(self, nodes: Nodes) -> float:
        target = f"/v1/collections/{self.name}"
        seconds = await timed(nodes.leader.insist("PUT", target, {"embed": ["name"]}))
        for node in nodes.all:
            while not ((shown := json.loads(await node.insist("GET", target)))["ready"] and shown["embed"]):
                await asyncio.sleep(0.2)
        return seconds
