"""Combines the rounds of a load, and compares them with the goals."""

import math
from collections.abc import Callable, Iterable, Sequence
from statistics import median

from .small_clients import Get, Handover, Put, Renewal, Search, StaleSearch
from .trial import Result

RENEWAL_MS = 50
SMALL_MS = 100  # or the time of one entry, if that is longer
WORK_RATIO = 1.15
WITH_SMALL_GOAL = tuple(kind.name for kind in (Get, Put, Handover, Search, StaleSearch))


def _combined(how: Callable[[list[float]], float], values: Iterable[float]) -> float:
    """It is NaN if a round lacks its value."""
    known = list(values)
    return math.nan if not known or any(map(math.isnan, known)) else how(known)


class Figures:
    """Of one load on one system. Counts are sums over the rounds, and times other than maxima are medians."""

    def __init__(self, rounds: Sequence[Result]) -> None:
        self.rounds = rounds
        self.elections = _combined(sum, (one.elections for one in rounds))
        self.discarded_indexes = _combined(sum, (one.discarded_indexes for one in rounds))
        self.entry_ms = _combined(median, (one.entry_ms for one in rounds))
        self.work_seconds = _combined(median, (one.work_seconds for one in rounds))
        self.repeated = sum(one.repeated for one in rounds)
        summaries = [summary for one in rounds for summary in one.clients.values()]
        self.lost_leases = _combined(sum, (one.lost_leases for one in summaries))
        self.failed = _combined(sum, (one.failed for one in summaries))
        by_client = {name: [one.clients[name] for one in rounds if name in one.clients]
                     for result in rounds for name in result.clients}
        self.p99_ms = {name: _combined(median, (one.p99_ms for one in of)) for name, of in by_client.items()}
        self.max_ms = {name: _combined(max, (one.max_ms for one in of)) for name, of in by_client.items()}
        self.renewal_ms = self.p99_ms.get(Renewal.name, math.nan)
        self.slowest_ms = _combined(max, (ms for name, ms in self.p99_ms.items() if name in WITH_SMALL_GOAL))


def of(ours: Figures, other: Figures | None, alone: bool) -> list[tuple[str, float, float]]:
    """Returns the name, the value and the highest allowed value of each goal. NaN meets no goal."""
    goals: list[tuple[str, float, float]] = [
        ("elections", ours.elections, 0), ("lost leases", ours.lost_leases, 0), ("failed requests", ours.failed, 0),
        ("discarded indexes", ours.discarded_indexes, 0),
        ("unfinished runs", sum(bool(one.problems) for one in ours.rounds), 0)]
    if alone:
        small_ms = ours.entry_ms if ours.entry_ms > SMALL_MS else SMALL_MS
        goals.append((f"{Renewal.name} p99", ours.renewal_ms, RENEWAL_MS))
        goals += [(f"{name} p99", ours.p99_ms.get(name, math.nan), small_ms) for name in WITH_SMALL_GOAL]
        if other and not math.isnan(other.work_seconds):
            goals.append(("work against the other commit", ours.work_seconds / other.work_seconds, WORK_RATIO))
    return goals
