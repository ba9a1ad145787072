"""narrow_race.py DIRECTORY ROUNDS APPLICATION SIZE...: compares narrow queries, and writes DIRECTORY/rows.json.

Both servers return the 20 newest matches and their exact number. PostgreSQL gets only the largest size.
"""

# mypy: allow-untyped-calls

import contextlib
import dataclasses
import json
import sys
import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

from against_lib import processor
from compare_lib import turns
from compare_lib.systems import TEXT_INDEX, KeptConnection, TroupeWithUsers, wait_indexed
from figures import Row
from support.access import new_user  # type: ignore[import]

import troupe

from . import postgres
from .peers import Searcher
from .tenant_data import APPLICATIONS, Application, Query, Record, tenant_of

QUERIES, USERS, SECONDS = 200, 400, 0.25
SETTINGS: dict[str, object] = {**TEXT_INDEX, "limits": {"idle_timeout": "1h"}}
Call = Callable[[], object]


def each_us(clock: Callable[[], float], calls: Sequence[Call]) -> float:
    count, before, end = 0, clock(), time.monotonic() + SECONDS
    while time.monotonic() < end:
        calls[count % len(calls)]()
        count += 1
    return (clock() - before) * 1e6 / count


def queries_of(app: Application, records: list[tuple[str, Record]]) -> dict[str, list[Query]]:
    made = [app.queries(key, one) for key, one in records[:QUERIES]]
    return {kind: [one[kind] for one in made] for kind in made[0]}


class Node:
    def __init__(self, system: TroupeWithUsers, app: Application, records: list[tuple[str, Record]]) -> None:
        system.put(records)
        system.compact()  # or a snapshot would be written during the measurement
        wait_indexed(system.leader)
        self.app, self.queries, self.pid = app, queries_of(app, records), system.pids()[0]
        self._connection = KeptConnection(system.port, headers=system.cluster.headers)
        self.client = troupe.DatabaseClient("127.0.0.1", system.port, token=system.cluster.token)
        self.typing: list[Call] = []
        for prefix, one in {tenant_of(key): one for key, one in records[:USERS]}.items():
            headers = {"Authorization": f"Bearer {new_user(system.cluster, read=[prefix])['token']}"}
            body = {"q": one[app.text][:3], "as_you_type": True, "limit": 20}
            self.typing.append(partial(KeptConnection(system.port, headers=headers).post, "/v1/search", body))
        # The node builds its ordered indexes after the first queries.
        for calls in [*map(self.calls, self.queries), self.typing]:
            each_us(self.cpu_seconds, calls)
        Searcher(system.port, "/v1/search", self.pid).wait_for_rest()

    def cpu_seconds(self) -> float:
        return float(processor.seconds(self.pid))

    def page(self, query: Query) -> Record:
        return {**query.search, "sort": f"{self.app.newest}:desc", "limit": 20}

    def answer(self, query: Query) -> tuple[list[str], int]:
        found = self._connection.post("/v1/search", self.page(query))
        return [hit["key"] for hit in found["hits"]], found["total"]

    def calls(self, kind: str) -> list[Call]:
        return [partial(self.answer, one) for one in self.queries[kind]]


class Table:
    def __init__(self, server: postgres.Postgres, app: Application, records: list[tuple[str, Record]]) -> None:
        self._db, self._newest = server.db, app.newest
        columns = ", ".join(f"{name} {kind}" for name, kind in app.columns.items())
        self._db.execute(f'CREATE TABLE records (key text COLLATE "C", {columns})')
        with self._db.cursor().copy("COPY records FROM STDIN") as copy:
            for key, one in records:
                copy.write_row((key, *one.values()))
        for fields in ("key", *app.indexes):
            self._db.execute(f"CREATE INDEX ON records ({fields})")
        self._db.execute("VACUUM ANALYZE records")
        self._db.execute("CHECKPOINT")

    def answer(self, query: Query) -> tuple[list[str], int]:
        rows: list[Any] = self._db.execute(
            f"SELECT (SELECT count(*) FROM records WHERE {query.where}), * FROM records WHERE {query.where} "
            f"ORDER BY {self._newest} DESC LIMIT 20", prepare=False).fetchall()
        return [row[1] for row in rows], rows[0][0] if rows else 0


def rows(folder: Path, rounds: int, name: str, sizes: list[int]) -> list[Row]:
    app, nodes, found = APPLICATIONS[name], [], []
    with contextlib.ExitStack() as stack:
        for size in sorted(sizes):
            records = app.records(size)
            system = stack.enter_context(TroupeWithUsers(folder / f"narrow-{size}", SETTINGS, size=1))
            nodes.append(Node(system, app, records))
        server = stack.enter_context(postgres.running())
        table, smallest, node = Table(server, app, records), nodes[0], nodes[-1]
        del records

        def measure(title: str, small: list[Call], large: list[Call], **more: Callable[[], float]) -> dict[str, float]:
            return {name: median(each) for name, each in turns.take(title, rounds, {
                "small": partial(each_us, smallest.cpu_seconds, small),
                "large": partial(each_us, node.cpu_seconds, large), **more}).items()}

        def growth(took: dict[str, float]) -> list[str]:
            return [f"times that of {min(sizes):,} records", f"{took['large'] / took['small']:.1f}"]

        for kind, queries in node.queries.items():
            if any(node.answer(one) != table.answer(one) for one in queries[:20]):
                raise RuntimeError(f"{kind}: troupe and PostgreSQL give different answers")
            theirs = [partial(table.answer, one) for one in queries]
            by_client = [partial(node.client.search, **node.page(one)) for one in queries]
            took = measure(kind, smallest.calls(kind), node.calls(kind),
                           theirs=partial(each_us, server.cpu_seconds, theirs),
                           client=partial(each_us, time.monotonic, by_client),
                           psycopg=partial(each_us, time.monotonic, theirs))
            in_python = ["in Python, of psycopg's time", f"{took['client'] / took['psycopg']:.1f}"]
            found.append(Row(f"{name}: {kind}, CPU µs", took["large"], "PostgreSQL", took["theirs"],
                             further=[growth(took), in_python]))
        took = measure("typing", smallest.typing, node.typing)
        found.append(Row(f"{name}: three letters, by users who each read one tenant, CPU µs", took["large"],
                         further=[growth(took), [in_python[0], ""]]))
    return found


if __name__ == "__main__":
    measured = rows(Path(sys.argv[1]), int(sys.argv[2]), sys.argv[3], [int(size) for size in sys.argv[4:]])
    Path(sys.argv[1], "rows.json").write_text(json.dumps([dataclasses.asdict(row) for row in measured]))
