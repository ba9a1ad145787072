"""One Python caller of a single node, beside redis-py and a server that syncs every write too."""

# mypy: allow-untyped-calls

import argparse
import importlib
import itertools
import random
import sys
import time
from collections.abc import Callable
from functools import partial

from figures import CHECKOUT, Row, times

from . import turns
from .single import Redis, TroupeNode
from .systems import key_of, value_of

BULK_ITEMS = 1_000


def _microseconds(call: Callable[[], object], seconds: float, cpu_times: list[float]) -> float:
    """Returns the elapsed time of a call, and appends the CPU time that this process took for it."""
    count, began, cpu_before = 0, time.monotonic(), time.process_time()
    while time.monotonic() < began + seconds:
        for _ in range(10):
            call()
        count += 10
    cpu_times.append((time.process_time() - cpu_before) * 1e6 / count)
    return (time.monotonic() - began) * 1e6 / count


def rows(options: argparse.Namespace) -> list[Row]:
    sys.path.append(str(CHECKOUT / "client" / "python"))
    import redis  # type: ignore[import]
    troupe = importlib.import_module("troupe")

    items = [(key_of(number), value_of(number)) for number in range(options.keys)]
    random.Random(1).shuffle(items)
    bulks = [dict(items[first:first + BULK_ITEMS]) for first in range(0, len(items), BULK_ITEMS)]
    item, bulk = itertools.cycle(items).__next__, itertools.cycle(bulks).__next__
    found = []
    with Redis(options.folder / "redis", options.redis) as server, TroupeNode(options.folder / "troupe") as node:
        ours, theirs = troupe.DatabaseClient("127.0.0.1", node.port), redis.Redis("127.0.0.1", server.port)
        for one in bulks:
            ours.bulk_set(one)
            theirs.mset(one)
        calls = {
            "`get`": (lambda: ours.get(item()[0]), lambda: theirs.get(item()[0])),
            "`set`": (lambda: ours.set(*item()), lambda: theirs.set(*item())),
            f"`bulk_set` of {BULK_ITEMS:,}": (lambda: ours.bulk_set(bulk()), lambda: theirs.mset(bulk())),
        }
        for title, both in calls.items():
            node.settle()
            cpu: dict[str, list[float]] = {"troupe": [], "redis-py": []}
            elapsed = turns.take(title, options.rounds, {
                name: partial(_microseconds, call, options.seconds, cpu[name]) for name, call in zip(cpu, both)})
            for what, took in (("CPU µs of the client", cpu), ("elapsed µs", elapsed)):
                found.append(times(f"{title}, {what}", took["troupe"], "redis-py", took["redis-py"]))
    return found
