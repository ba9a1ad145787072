"""A shop's category page beside SQLite, and quick searches beside the slowest one."""

# mypy: allow-untyped-calls

import argparse
import contextlib
import itertools
import json
import random
import sqlite3
import string
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from statistics import mean

from compare_lib.systems import TEXT_INDEX, Troupe, wait_indexed
from figures import Row, table
from support.cluster import http_request  # type: ignore[import]

from .peers import JSON_HEADERS, Json, Searcher

FIELDS = ("name", "brand", "colour", "model", "price", "rating")
COLOURS = "black white grey red blue green yellow brown pink orange purple beige".split()
PAGE = {"filter": "price<500", "facets": ["colour"], "sort": "price", "limit": 20}
PAGE_IN_SQL = (
    "SELECT * FROM products WHERE price < 500 ORDER BY price, key LIMIT 20",
    "SELECT colour, count(*) FROM products WHERE price < 500 GROUP BY colour",  # their sum is the total
)


def vocabulary() -> list[str]:
    dice = random.Random(1)
    words = ("".join(dice.choices(string.ascii_lowercase, k=dice.randint(4, 9))) for _ in range(20_000))
    return list(dict.fromkeys(words))


def products(words: list[str]) -> Iterator[tuple[str, Json]]:
    """Without end, and always the same ones. The words of the names follow Zipf's law."""
    dice = random.Random(2)
    weights = list(itertools.accumulate(1 / rank for rank in range(1, len(words) + 1)))
    for number in itertools.count():
        name = " ".join(dice.choices(words, cum_weights=weights, k=dice.randint(2, 6)))
        brand, colour, price = words[dice.randrange(500)], dice.choice(COLOURS), dice.randrange(100_000) / 100
        values = (name, brand, colour, number // 4, price, dice.randint(1, 5))
        yield f"p/{number:08d}", dict(zip(FIELDS, values))


def heaviest(words: list[str]) -> Json:
    """As many prefixes, fuzzy words, frequent phrases, sort keys and hits as are allowed, and all facets."""
    beginnings = [*string.ascii_lowercase, *(word[:2] for word in words[:6])]
    phrases = [f'"{first} {second}"' for first in words[:9] for second in words[:9]][:71]  # 256 terms are allowed
    parts = [*(f"{one}*" for one in beginnings), *(f"{word}~2" for word in words[:8]), *phrases]
    return {
        "q": " OR ".join(parts), "syntax": "query", "sort": "rating,@score,name,price", "distinct": "model",
        "facets": [f"{field}:1000" for field in FIELDS], "offset": 9_000, "limit": 1_000, "timeout": "60s",
    }  # fmt: skip


def _sqlite_ms(database: sqlite3.Connection, page: Json) -> float:
    """Also checks that both have given the same answer."""
    times = []
    for _ in range(3):
        before = time.process_time()
        hits, counts = (database.execute(statement).fetchall() for statement in PAGE_IN_SQL)
        times.append((time.process_time() - before) * 1000)
    ours = {one["value"]: one["count"] for one in page["facets"]["colour"]}
    same_counts = page["total"] == sum(count for _, count in counts) and ours.items() <= dict(counts).items()
    if not same_counts or [hit["key"] for hit in page["hits"]] != [row[0] for row in hits]:
        raise RuntimeError("troupe and SQLite show different pages")
    return min(times)


def _latencies(server: Searcher, words: list[str], seconds: float, more: threading.Event | None = None) -> float:
    """The p99 of searches for one word, one every 20 ms. Those that a late answer delays count from their time."""
    dice, start = random.Random(3), time.monotonic()
    times: list[float] = []
    while (due := start + len(times) * 0.02) < start + seconds or (more and not more.is_set()):
        time.sleep(max(0.0, due - time.monotonic()))
        server.ask({"q": dice.choice(words)})
        times.append((time.monotonic() - due) * 1000)
    times.sort()
    return times[len(times) * 99 // 100]


def beside_heaviest(server: Searcher, port: int, words: list[str], seconds: float) -> tuple[float, float]:
    """Returns that p99, and the seconds of the heaviest search."""
    answered, stop, body = threading.Event(), threading.Event(), json.dumps(heaviest(words)).encode()

    def loop() -> list[float]:
        times = []
        try:
            while not stop.is_set():
                before = time.monotonic()
                answer = http_request(port, "POST", "/v1/search", body, JSON_HEADERS, 70)
                if answer.status != 200:
                    raise RuntimeError(f"the heaviest search: {answer}")
                times.append(time.monotonic() - before)
                answered.set()
        finally:
            answered.set()
        return times

    with ThreadPoolExecutor(1) as pool:
        heavy = pool.submit(loop)
        try:
            latencies = _latencies(server, words, seconds, answered)
        finally:
            stop.set()
        return latencies, mean(heavy.result())


def _measure(system: Troupe, database: sqlite3.Connection, words: list[str], size: int, seconds: float) -> list[Row]:
    server = Searcher(system.port, "/v1/search", system.pids()[0])
    scan_ms = _sqlite_ms(database, server.ask(PAGE))
    page_ms, distinct_ms = server.cpu_ms([PAGE], 1), server.cpu_ms([{**PAGE, "distinct": "model"}], 1)
    alone = _latencies(server, words, seconds / 4)
    beside, heavy = beside_heaviest(server, system.port, words, seconds)
    return [
        Row(f"category page of {size:,} records, CPU ms", page_ms, "SQLite", scan_ms),
        Row("category page with `distinct`, CPU ms", distinct_ms),
        Row(f"one word beside a search of {heavy:.0f} s, p99 ms", beside, "alone", alone),
    ]


def rows(options: argparse.Namespace) -> list[Row]:
    """Those of the largest size."""
    words = vocabulary()
    source, loaded = products(words), 0
    database = sqlite3.connect(":memory:")
    with contextlib.closing(database), Troupe(options.folder / "pages", TEXT_INDEX, size=1) as system:
        database.execute(f"CREATE TABLE products (key, {', '.join(FIELDS)})")
        for size in sorted(set(options.records)):
            while batch := list(itertools.islice(source, min(50_000, size - loaded))):
                system.put(batch)
                records = [(key, *one.values()) for key, one in batch]
                database.executemany(f"INSERT INTO products VALUES (?{', ?' * len(FIELDS)})", records)
                loaded += len(batch)
            system.compact()  # or a snapshot would be written during the measurement
            wait_indexed(system.leader)
            found = _measure(system, database, words, size, options.seconds)
            if size < max(options.records):
                print(table(found), flush=True)
    return found
