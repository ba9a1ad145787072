"""What all heavy loads have in common."""

import abc
import asyncio
import functools
import itertools
import time
from collections.abc import Awaitable, Callable, Iterable, Iterator
from pathlib import Path

from search_report import pages

from .stores import Nodes
from .wire import encoded

Item = tuple[str, object]  # a key without the load's prefix, and its value

PREPARING_BATCH = 5_000


@functools.cache
def words() -> list[str]:
    return pages.vocabulary()


def records(count: int) -> Iterator[Item]:
    """The products of bench/search."""
    return itertools.islice(pages.products(words()), count)


async def timed(request: Awaitable[object]) -> float:
    began = time.monotonic()
    await request
    return time.monotonic() - began


async def together(workers: int, work: Callable[[int], Awaitable[None]]) -> None:
    """Runs the work for each worker's number. The first error ends all of them."""
    tasks = [asyncio.ensure_future(work(number)) for number in range(workers)]
    try:
        await asyncio.gather(*tasks)
    finally:
        for task in tasks:
            task.cancel()


class Load(abc.ABC):
    """A fixed amount of work on a collection that has the load's name. One object serves all runs of the load."""

    name: str
    title: str  # at full scale
    settings: dict[str, object] = {"embed": False}  # of the collection
    needs_model = False
    suits_etcd = False

    def __init__(self, scale: float, folder: Path) -> None:
        self.scale = scale
        self.folder = folder
        self.prefix = f"{self.name}/"
        self.generate()

    def scaled(self, count: int) -> int:
        return max(1, round(count * self.scale))

    def bulks(self, items: Iterable[Item], size: int = PREPARING_BATCH) -> list[bytes]:
        """The bodies of the bulk writes that store these items."""
        bodies, rest = [], iter(items)
        while batch := [{"key": self.prefix + key, "value": value} for key, value in itertools.islice(rest, size)]:
            bodies.append(encoded({"items": batch}))
        return bodies

    async def store(self, nodes: Nodes, bodies: Iterable[bytes]) -> None:
        for body in bodies:
            await nodes.leader.insist("POST", "/v1/bulk", body)

    async def wait_searchable(self, nodes: Nodes) -> None:
        """Waits until the index of every node has all writes of the collection that were answered."""
        if self.settings.get("index", True):
            for node in nodes.all:
                await node.insist("GET", f"/v1/search?collection={self.name}&q=anything&limit=1&timeout=60s")

    def generate(self) -> None:
        """Makes the files and bodies, so that no measurement pays for that."""

    async def prepare(self, nodes: Nodes) -> None:
        """Writes what the work needs to a new cluster, which has the empty collection."""

    async def one_entry(self, nodes: Nodes) -> float | None:
        """The seconds in which an idle cluster answers one of the heavy writes, if the load has such writes."""
        return None

    @abc.abstractmethod
    async def work(self, nodes: Nodes) -> float | None:
        """Returns the seconds of its one entry if that cannot be measured beforehand."""
