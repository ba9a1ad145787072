"""The tables that are printed, and the rows for the page."""

import math
from collections.abc import Callable, Mapping, Sequence

from figures import Row, rounded

from . import goals
from .goals import Figures
from .small_clients import CLIENTS, SearchedWrite
from .stores import OTHER, OURS
from .trial import Result

BySystem = Mapping[str, Figures]

UNKNOWN = "–"
LOG_LINES_SHOWN = 12
TURNS_SHOWN = 5


def _count(value: float) -> str:
    return UNKNOWN if math.isnan(value) else f"{value:,.0f}"


def _time(value: float) -> str:
    return UNKNOWN if math.isnan(value) else rounded(value)


def _exact(value: float) -> str:
    """With enough digits to show on which side of a goal the value is."""
    return UNKNOWN if math.isnan(value) else f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def _aligned(lines: Sequence[Sequence[str]]) -> str:
    widths = [max(map(len, column)) for column in zip(*lines)]
    return "\n".join("  ".join([line[0].ljust(widths[0]), *map(str.rjust, line[1:], widths[1:])]) for line in lines)


def notes(result: Result) -> list[str]:
    """What went wrong in one measurement, and its longest turns."""
    lines = [*result.problems, *(f"{name}: {one.failed} failed, the first with {one.first_failure}"
                                 for name, one in result.clients.items() if one.failed)]
    lines += result.leadership[:LOG_LINES_SHOWN]
    if longest := sorted(result.turns, key=lambda actor: -result.turns[actor])[:TURNS_SHOWN]:
        lines.append("longest turns, ms (before the load): " + ", ".join(
            f"{actor} {_exact(result.turns[actor] * 1000)} ({_exact(result.turns_before.get(actor, 0) * 1000)})"
            for actor in longest))
    return lines


def of_load(title: str, systems: BySystem) -> str:
    def line(name: str, cell: Callable[[Figures], str]) -> list[str]:
        return [name, *map(cell, systems.values())]

    def times(name: str) -> list[str]:
        return line(f"{name}, p99 (max) ms", lambda one: f"{_exact(one.p99_ms[name])} ({_exact(one.max_ms[name])})"
                    if name in one.p99_ms else UNKNOWN)

    return _aligned([
        [title, *systems],
        line("elections", lambda one: _count(one.elections)),
        line("lost leases", lambda one: _count(one.lost_leases)),
        line("failed small requests", lambda one: _count(one.failed)),
        line("discarded indexes", lambda one: _count(one.discarded_indexes)),
        *(times(kind.name) for kind in CLIENTS if kind is not SearchedWrite),
        line("one entry, ms", lambda one: _exact(one.entry_ms)),
        line("the work until it is searchable, s", lambda one: _exact(one.work_seconds)),
        line("heavy requests sent again", lambda one: _count(one.repeated)),
    ])


def verdicts(loads: Mapping[str, BySystem], together: str) -> tuple[str, bool]:
    """Returns a table of troupe's values and goals, and whether it meets all. `together` names all loads at once."""
    cells: dict[str, dict[str, str]] = {}
    all_met = True
    for load, systems in loads.items():
        for name, value, most in goals.of(systems[OURS], systems.get(OTHER), load != together):
            all_met &= value <= most
            shown = f"{_exact(value)} <= {_exact(most)}" if value <= most else f"{_exact(value)} > {_exact(most)} !"
            cells.setdefault(load, {})[name] = shown
    names = list(dict.fromkeys(name for of_one in cells.values() for name in of_one))
    lines = [[load, *(of_one.get(name, "") for name in names)] for load, of_one in cells.items()]
    verdict = "All goals are met." if all_met else "The goals with ! are missed."
    return f"{_aligned([['goals', *names], *lines])}\n{verdict}", all_met


def row(title: str, systems: BySystem) -> Row:
    """A cell has the figures of this tree, and of etcd if it has the load."""
    def each(cell: Callable[[Figures], str]) -> str:
        return " / ".join(map(cell, systems.values()))

    return Row(title, each(lambda one: _count(one.elections)), column="Elections", further=[
        ("Lost leases", each(lambda one: _count(one.lost_leases))),
        ("Failed requests", each(lambda one: _count(one.failed))),
        ("Renewal, p99 ms", each(lambda one: _time(one.renewal_ms))),
        ("Slowest other, p99 ms", each(lambda one: _time(one.slowest_ms))),
        ("One entry, ms", _time(systems[OURS].entry_ms)),
        ("The work, s", each(lambda one: _time(one.work_seconds))),
    ])
