"""One node with its values on disk, for five shapes of data."""

# mypy: allow-untyped-calls

import base64
import dataclasses
import itertools
import os
import random
import statistics
import time
import uuid
from collections.abc import Callable
from pathlib import Path

from against_lib import processor
from compare_lib.systems import Troupe
from search_report import pages
from support.cluster import Node, http_connection  # type: ignore[import]

from . import nodes
from .shapes import ask

GETS, SEARCHES, DIMENSION = 200, 50, 768
LOGICAL, MEMORY, FILES = "logical bytes, MB", "anonymous memory, MB", "files of the values, MB"


class Source:
    """Members of the items of a bulk write. Words follow Zipf's law, and vectors lie in clusters."""

    def __init__(self) -> None:
        self.dice, words = random.Random(6), pages.vocabulary()
        self.words = self.dice.choices(words, [1 / rank for rank in range(1, len(words) + 1)], k=2_000_000)

    def text(self, size: int) -> str:
        first = self.dice.randrange(len(self.words) - size)
        return " ".join(self.words[first:first + size // 3])[:size].rpartition(" ")[0]

    def vector(self) -> list[int]:
        centre = random.Random(self.dice.randrange(1_000)).randbytes(DIMENSION)
        return [a + b - 255 for a, b in zip(centre, self.dice.randbytes(DIMENSION))]

    def record(self) -> dict[str, object]:
        number = self.dice.randrange
        return {"value": {"name": self.text(40), "description": self.text(320), "brand": f"brand{number(500)}",
                          "category": f"group{number(40)}", "sku": f"S{number(10**9)}", "price": number(10**5) / 100,
                          "rating": number(50) / 10, "stock": number(300), "year": 2000 + number(26),
                          "sale": not number(5)}}

    def order(self) -> dict[str, object]:
        """Returns about 480 bytes with six UUIDs, of which those of the customer and the products repeat."""
        number = self.dice.randrange

        def one_of(count: int) -> str:
            return str(uuid.UUID(bytes=random.Random(number(count)).randbytes(16), version=4))

        created = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(1_700_000_000 + number(10**8)))
        lines = [{"product": one_of(5_000), "quantity": 1 + number(5), "price": number(10**4) / 100} for _ in range(2)]
        return {"value": {"id": one_of(10**18), "customer": one_of(10**5), "payment": one_of(10**18),
                          "shipment": one_of(10**18), "lines": lines, "created": created,
                          "status": self.dice.choice(["open", "paid", "shipped"]), "city": self.text(20),
                          "total": number(10**5) / 100}}


@dataclasses.dataclass(frozen=True)
class Shape:
    title: str  # follows the count
    count: int
    size: int  # logical bytes of one
    goal: float  # logical bytes for each byte of memory; the memory limit is twice that memory
    item: Callable[[Source], dict[str, object]]


SHAPES = {
    "records": Shape("JSON records of 500 bytes", 2_000_000, 600, 0.65, Source.record),
    "orders": Shape("orders of 480 bytes, with six UUIDs each", 1_000_000, 550, 0.44, Source.order),
    "articles": Shape("articles of 5 KB", 400_000, 5_100, 1.2, lambda source: {"value": source.text(5_000)}),
    "chunks": Shape("texts of 1 KB, with vectors of 768 dimensions", 300_000, 4_250, 1.4,
                    lambda source: {"value": source.text(1_000), "vector": source.vector()}),
    "binaries": Shape("random values of 16 KB, not indexed", 200_000, 16_450, 25,
                      lambda source: {"value": {"base64": base64.b64encode(source.dice.randbytes(16_384)).decode()}}),
}


def _counter(node: Node, file: str, name: str) -> int:
    return int(Path(f"/proc/{node.process.pid}/{file}").read_text(encoding="ascii").split(name + ":")[1].split()[0])


def _rest(node: Node) -> None:
    """Until the indexes are built and saved, and freed memory is returned."""
    nodes.wait_searches(node)
    before = -float("inf")
    while (now := processor.seconds(node.process.pid)) - before > nodes.REST_SECONDS / 10:
        before = now
        time.sleep(nodes.REST_SECONDS)


def _restart(node: Node) -> float:
    """CPU seconds until it searches, without its files in the page cache."""
    node.terminate(nodes.PATIENCE_SECONDS)
    for path in filter(Path.is_file, node.data_dir.rglob("*")):
        with open(path, "rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    return nodes.start(node, "")[": until searches"][1]


def _gets(node: Node, numbers: list[int]) -> tuple[float, int]:
    """CPU seconds, and calls that read files."""
    connection = http_connection(node.http_port, 60)
    cpu, reads = processor.seconds(node.process.pid), _counter(node, "io", "syscr")
    for number in numbers:
        connection.request("GET", f"/v1/kv/k/{number:09d}")
        if (answer := connection.getresponse()).status != 200 or not answer.read():
            raise RuntimeError(f"a get has the status {answer.status}")
    connection.close()
    return processor.seconds(node.process.pid) - cpu, _counter(node, "io", "syscr") - reads


def _cold_gets(node: Node, count: int) -> nodes.Figures:
    """Each batch is read twice, the second time from the cache. The median leaves out the background check."""
    step = max(2, count // 2_000)
    _gets(node, list(range(0, count, step)))  # the first read of a table opens it
    numbers = [number for number in random.Random(7).sample(range(count), min(count, 20 * GETS)) if number % step]
    pairs = [(_gets(node, some := numbers[first:first + GETS]), _gets(node, some))
             for first in range(0, len(numbers), GETS)]
    cpu, reads = (statistics.median(cold[part] - warm[part] for cold, warm in pairs) / min(GETS, len(numbers))
                  for part in (0, 1))
    return {"a cold get: more CPU, µs (more reads)": (cpu * 1e6, reads)}


def _vector_reads(node: Node, source: Source) -> nodes.Figures:
    def reads() -> float:
        time.sleep(2)  # metrics are a second old
        return float(sum(number for name, number in node.metrics().items() if name.startswith("troupe_values_reads")))

    before = reads()
    for _ in range(SEARCHES):
        ask(node, "POST", "/v1/search",
            {"mode": "semantic", "vector": source.vector(), "values": False, "highlights": False})
    return {"vectors that a semantic search reads": ((reads() - before) / SEARCHES,)}


def measure(folder: Path, name: str, share: float) -> nodes.Figures:
    """With this share of the shape's count. A refused write ends it."""
    shape, source = SHAPES[name], Source()
    count = max(1, int(shape.count * share))
    limit = max(250, int(2 * count * shape.size / shape.goal) >> 20)
    settings: dict[str, object] = {"storage": {"values": "disk"}, "limits": {"memory_limit_bytes": f"{limit}MiB"}}
    if name == "chunks":
        settings["embedding"] = {"provider": "client", "name": "bench", "dimension": DIMENSION}
    if name == "binaries":
        settings["search"] = {"prefixes": ["none/"]}
    with Troupe(folder, settings, size=1) as system:
        node = system.leader
        nodes.wait_searches(node)
        items = (dict(shape.item(source), key=f"k/{number:09d}") for number in range(count))
        while batch := list(itertools.islice(items, 500_000 // shape.size)):
            ask(node, "POST", "/v1/bulk", {"items": batch})
        system.compact()
        _rest(node)
        logical, memory = node.metrics()["troupe_memory_logical_bytes"], _counter(node, "status", "RssAnon") << 10
        figures: nodes.Figures = {
            LOGICAL: (logical / 1e6,),
            MEMORY: (memory / 1e6,),
            "logical bytes for each byte of that memory (goal)": (logical / memory, shape.goal),
            "peak of resident memory, MB (limit)": (nodes.peak_bytes(node.process.pid) / 1e6, (limit << 20) / 1e6),
            FILES: (node.metrics()["troupe_values_disk_bytes"] / 1e6,),
            "bytes written for each logical byte": (_counter(node, "io", "wchar") / logical,),
            "restart, CPU s": (_restart(node),),
        }
        figures |= _cold_gets(node, count)
        if name == "chunks":
            figures |= _vector_reads(node, source)
        if name == "binaries":
            text = node.config_path.read_text()
            node.config_path.write_text(text.replace('"disk"', '"memory"').replace("memory_limit_bytes", "#"))
            _restart(node)  # moves the values
            figures["restart with values in memory, CPU s"] = (_restart(node),)
        return figures
