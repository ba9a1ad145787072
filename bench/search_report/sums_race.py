"""sums_race.py DIRECTORY ROUNDS SIZE: compares sums, element conditions and pages, and writes DIRECTORY/rows.json."""

# mypy: allow-untyped-calls

import dataclasses
import datetime
import itertools
import json
import sys
from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from against_lib import processor
from compare_lib import turns
from compare_lib.systems import Troupe, wait_indexed
from figures import Row, times

from . import help_desk, postgres
from .narrow_race import SETTINGS, Call, each_us
from .peers import Searcher
from .tenant_data import Query, Record

CHECKED, PAGE, LARGEST_PAGE = 20, 100, 1_000
# Each has the parameters of a search, and the columns that order its matches.
ORDERS: dict[str, tuple[Record, str]] = {"a sorted search": ({"sort": "created"}, "opened, key"),
                                         "a plain filter": ({}, "key")}


class Race:
    """Both servers have the same tickets."""

    def __init__(self, system: Troupe, server: postgres.Postgres, size: int, rounds: int) -> None:
        self._server, self._pid, self._rounds = server, system.pids()[0], rounds
        server.db.execute(help_desk.TABLE)
        tickets = help_desk.tickets(size)
        with server.db.cursor().copy("COPY tickets FROM STDIN") as copy:
            while batch := list(itertools.islice(tickets, 50_000)):
                system.put(batch)
                for key, one in batch:
                    copy.write_row(help_desk.row_of(key, one))
        for statement in help_desk.TUNING:
            server.db.execute(statement)
        system.compact()  # A snapshot would otherwise be written during the measurement.
        wait_indexed(system.leader)
        self._node = Searcher(system.port, "/v1/search", self._pid)

    def search(self, body: Record) -> Record:
        return self._node.ask({**body, "timeout": "60s"})

    def select(self, statement: str, *parameters: object) -> list[Any]:
        return list(self._server.db.execute(statement, parameters or None, prepare=False).fetchall())

    def measure(self, cases: dict[str, tuple[Sequence[Call], Sequence[Call]]]) -> Iterator[Row]:
        """Each case has the calls of troupe and those of PostgreSQL, which must return the same."""
        clock = partial(processor.seconds, self._pid)
        for title, (ours, theirs) in cases.items():
            for our_call, their_call in zip(ours[:CHECKED], theirs):
                if (got := our_call()) != (wanted := their_call()):
                    raise RuntimeError(f"{title}: troupe answers {got!r:.500}, and PostgreSQL {wanted!r:.500}")
        self._node.wait_for_rest()  # The node builds its ordered indexes after the first queries.
        for title, (ours, theirs) in cases.items():
            took = turns.take(title, self._rounds, {"troupe": partial(each_us, clock, ours),
                                                    "PostgreSQL": partial(each_us, self._server.cpu_seconds, theirs)})
            our_ms, their_ms = ([us / 1_000 for us in each] for each in took.values())
            yield times(f"{title}, CPU ms", our_ms, "PostgreSQL", their_ms)


def sums(race: Race, size: int) -> Iterator[Row]:
    def ours(scope: Query, facet: Record) -> list[Any]:
        found = race.search({**scope.search, "limit": 0, "facets": [{**facet, "stats": ["cents"]}]})
        return sorted((datetime.datetime.fromisoformat(one["value"]).timestamp() if "by" in facet else one["value"],
                       one["count"], one["stats"]["cents"]["sum"]) for one in found["facets"][facet["field"]])

    def theirs(scope: Query, group: str) -> list[Any]:
        found = race.select(f"SELECT {group}, count(*), sum(cents) FROM tickets WHERE {scope.where} GROUP BY 1")
        return sorted((value if isinstance(value, int) else value.timestamp(), *rest) for value, *rest in found)

    return race.measure({
        f"sums by {name}, {part}": ([partial(ours, one, facet) for one in scopes],
                                    [partial(theirs, one, group) for one in scopes])
        for part, scopes in help_desk.scopes(size).items() for name, (facet, group) in help_desk.GROUPS.items()})


def elements(race: Race) -> Iterator[Row]:
    def ours(query: Query) -> tuple[list[str], int]:
        found = race.search({**query.search, "sort": "created:desc", "limit": 20})
        return [hit["key"] for hit in found["hits"]], found["total"]

    def theirs(query: Query) -> tuple[list[str], int]:
        found = race.select(f"SELECT (SELECT count(*) FROM tickets WHERE {query.where}), * FROM tickets "
                            f"WHERE {query.where} ORDER BY opened DESC, key LIMIT 20")
        return [row[1] for row in found], found[0][0] if found else 0

    return race.measure({title: ([partial(ours, one) for one in queries], [partial(theirs, one) for one in queries])
                         for title, queries in help_desk.ELEMENTS.items()})


def pages(race: Race, title: str, search: Record, order: str) -> Iterator[Row]:
    """Turns all pages once, to check them and to get their cursors."""
    matches = race.select(f"SELECT {order} FROM tickets WHERE status = 'open' ORDER BY {order}")
    page = race.search({**search, "filter": "status=open", "paged": True, "snapshot": False, "limit": PAGE})
    keys, cursors = [hit["key"] for hit in page["hits"]], []
    while page.get("cursor"):
        cursors.append((page["cursor"], len(keys)))
        page = race.search({"cursor": page["cursor"], "limit": LARGEST_PAGE})
        keys += [hit["key"] for hit in page["hits"]]
    if keys != [row[-1] for row in matches]:
        raise RuntimeError(f"the pages of {title} have other keys than PostgreSQL finds, or another order")

    def ours(cursor: str) -> list[str]:
        return [hit["key"] for hit in race.search({"cursor": cursor, "limit": PAGE})["hits"]]

    def theirs(last: Sequence[object]) -> list[str]:
        after = f"({order}) > ({', '.join(['%s'] * len(last))})"
        return [row[0] for row in race.select(
            f"SELECT * FROM tickets WHERE status = 'open' AND {after} ORDER BY {order} LIMIT {PAGE}", *last)]

    full = [(cursor, before) for cursor, before in cursors if before + PAGE <= len(keys)]
    places = {"start": full[0], "middle": full[len(full) // 2], "end": full[-1]}
    return race.measure({
        f"a page of {title}, near the {place}": ([partial(ours, cursor)], [partial(theirs, matches[before - 1])])
        for place, (cursor, before) in places.items()})


def rows(folder: Path, rounds: int, size: int) -> list[Row]:
    with Troupe(folder / "sums", SETTINGS, size=1) as system, postgres.running() as server:
        race = Race(system, server, size, rounds)
        return [*sums(race, size), *elements(race),
                *(row for title, (search, order) in ORDERS.items() for row in pages(race, title, search, order))]


if __name__ == "__main__":
    measured = rows(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
    Path(sys.argv[1], "rows.json").write_text(json.dumps([dataclasses.asdict(row) for row in measured]))
