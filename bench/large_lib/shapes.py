"""One node with data that is costly to index: its memory against the logical bytes, and after all is deleted."""

# mypy: allow-untyped-calls

import dataclasses
import itertools
import json
import random
import time
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path

from compare_lib.systems import Troupe, resident_bytes
from search_report import pages
from support.cluster import Node  # type: ignore[import]

from . import nodes

Items = Iterator[tuple[str, object]]

COLLECTIONS = 1_000
SYNONYM_COLLECTIONS, RULES = 21, 10_000  # about the most that a cluster takes
DELETED_AT_ONCE = 10_000
FREED_SECONDS = 60
# Deleted values would stay in the history for five minutes.
SETTINGS = {**nodes.SETTINGS, "storage": {"history_keep_time": "1s"}}

LOGICAL, RATIO, LEFT = "logical bytes, MB", "resident memory, MB (times that)", "a minute after deleting all, MB"


def _uuid(dice: random.Random) -> str:
    return str(uuid.UUID(int=dice.getrandbits(128), version=4))


def log_lines(dice: random.Random) -> Items:
    paths = ("/api/orders", "/api/users", "/api/cart/items", "/login", "/static/app.js")
    for number in itertools.count():
        moment = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(1_750_000_000 + number // 20))
        yield f"log/{number:09d}", (
            f"{moment}.{dice.randrange(1000):03d}Z INFO request_id={_uuid(dice)} GET {dice.choice(paths)} "
            f"status={dice.choice((200, 200, 200, 304, 404))} took {dice.randrange(900)} ms")


def uuid_lists(dice: random.Random) -> Items:
    for number in itertools.count():
        yield f"group/{number:09d}", {"members": [_uuid(dice) for _ in range(50)]}


def tenants_words(dice: random.Random) -> Items:
    """The words follow Zipf's law."""
    words = pages.vocabulary()
    weights = list(itertools.accumulate(1 / rank for rank in range(1, len(words) + 1)))
    for number in itertools.count():
        yield f"t{number % COLLECTIONS}/{number:09d}", " ".join(dice.choices(words, cum_weights=weights, k=30))


def maps(dice: random.Random) -> Items:
    for number in itertools.count():
        yield f"map/{number:09d}", {f"user_{dice.getrandbits(32):08x}": dice.randrange(1000) for _ in range(20)}


def _tenants(_: random.Random) -> Items:
    return ((f"t{number}", {}) for number in range(COLLECTIONS))


def _synonyms(dice: random.Random) -> Items:
    words = pages.vocabulary()
    for number in range(SYNONYM_COLLECTIONS):
        yield f"s{number}", {"synonyms": [", ".join(dice.sample(words, 4)) for _ in range(RULES)]}


def _nothing(_: random.Random) -> Items:
    return iter(())


@dataclasses.dataclass(frozen=True)
class Shape:
    title: str
    values: Callable[[random.Random], Items] = _nothing
    collections: Callable[[random.Random], Items] = _nothing  # names and settings


SHAPES = {
    "logs": Shape("log lines with request ids", log_lines),
    "uuids": Shape("lists of 50 UUIDs", uuid_lists),
    "collections": Shape(f"words in {COLLECTIONS:,} collections", tenants_words, _tenants),
    "maps": Shape("maps with 20 new field names", maps),
    "synonyms": Shape(f"{SYNONYM_COLLECTIONS} times {RULES:,} synonym rules", collections=_synonyms),
}


def _compact_json(value: object) -> str:
    return json.dumps(value, separators=(",", ":"))


def ask(node: Node, method: str, target: str, body: object = None) -> None:
    content = None if body is None else _compact_json(body).encode()
    answer = node.request(method, target, content, {"Content-Type": "application/json"}, timeout=120)
    if answer.status not in (200, 201):
        raise RuntimeError(f"{method} {target}: {answer}")


def _load(node: Node, items: Items, size: int) -> list[str]:
    """Returns the keys. Waits for the index after each request, so that no backlog is measured."""
    keys: list[str] = []
    loaded = 0
    while loaded < size and (batch := list(itertools.islice(items, 500))):
        ask(node, "POST", "/v1/bulk", {"items": [{"key": key, "value": value} for key, value in batch]})
        nodes.wait_served(node, f"/v1/search?q=anything&prefix={batch[0][0]}&timeout=60s")
        keys += (key for key, _ in batch)
        loaded += sum(len(key) + len(_compact_json(value)) + nodes.VERSION_CHARGE for key, value in batch)
    return keys


def _delete(node: Node, keys: list[str], collections: list[str]) -> None:
    for first in range(0, len(keys), DELETED_AT_ONCE):
        ask(node, "POST", "/v1/bulk", {"delete": keys[first:first + DELETED_AT_ONCE]})
    for name in collections:
        ask(node, "DELETE", f"/v1/collections/{name}")


def measure(folder: Path, shape: Shape, size: int) -> nodes.Figures:
    """Resident memory is what the node has more than when it was empty."""
    dice = random.Random(5)
    with Troupe(folder, SETTINGS, size=1) as system:
        node = system.leader
        nodes.wait_searches(node)
        empty = resident_bytes(node.process.pid)
        collections = dict(shape.collections(dice))
        for name, settings in collections.items():
            ask(node, "PUT", f"/v1/collections/{name}", settings)
        keys = _load(node, shape.values(dice), size)
        nodes.wait_searches(node)
        system.compact()
        time.sleep(nodes.REST_SECONDS)
        metrics = node.metrics()
        # Settings of collections are no logical bytes, so they count by their size as JSON.
        logical = int(metrics["troupe_memory_logical_bytes"]) if keys else len(_compact_json(collections))
        figures: nodes.Figures = {
            "the empty node, MB": (empty / 1e6,),
            LOGICAL: (logical / 1e6,),
            RATIO: nodes.beside(resident_bytes(node.process.pid) - empty, logical),
            "resident memory at its peak": nodes.beside(nodes.peak_bytes(node.process.pid) - empty, logical),
            "the text index, by its own count": nodes.beside(int(metrics["troupe_search_text_bytes"]), logical),
        }
        _delete(node, keys, [] if keys else list(collections))
        time.sleep(FREED_SECONDS)
        figures[LEFT] = ((resident_bytes(node.process.pid) - empty) / 1e6,)
        figures["of that the text index, by its own count"] = (node.metrics()["troupe_search_text_bytes"] / 1e6,)
        return figures
