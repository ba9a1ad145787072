"""One node with JSON records."""

# mypy: allow-untyped-calls

import itertools
import random
import time
from collections.abc import Iterator
from pathlib import Path

from compare_lib.systems import Troupe, resident_bytes
from search_report import pages

from . import nodes


def described_products() -> Iterator[tuple[str, object]]:
    """The products of bench/search, each with a description of its own: eight fields, and about 17 words."""
    words, dice = pages.vocabulary(), random.Random(4)
    weights = list(itertools.accumulate(1 / rank for rank in range(1, len(words) + 1)))
    for key, product in pages.products(words):
        description = " ".join(dice.choices(words, cum_weights=weights, k=dice.randint(6, 13)))
        yield key, {**product, "in_stock": dice.random() < 0.8, "description": description}


def measure(folder: Path, count: int) -> nodes.Figures:
    with Troupe(folder, nodes.SETTINGS, size=1) as system:
        node = system.leader
        figures = nodes.load(system, itertools.islice(described_products(), count), count)
        figures |= nodes.sizes(system, count)
        node.kill()
        crash = nodes.start(node, "restart after kill -9")
        system.compact()
        figures |= nodes.restart(node) | crash
        time.sleep(nodes.REST_SECONDS)
        memory = nodes.beside(resident_bytes(node.process.pid), nodes.data_bytes(node, count))
        return figures | {"resident memory after a restart": memory}
