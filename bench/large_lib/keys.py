"""Three nodes with many small values."""

# mypy: allow-untyped-calls

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from compare_lib.systems import KeptConnection, Troupe
from support.cluster import Node  # type: ignore[import]

from . import nodes

STATES = ("pending", "running", "stopped", "failed", "unknown")
AWAY_SECONDS = 11  # a leader keeps the log for a follower that was there ten seconds ago


def item(number: int) -> tuple[str, object]:
    """Successive keys are far apart in the order of all keys."""
    return f"z{number % 997:03d}/job-{number:09d}", f"{STATES[number % 5]} on host {number % 10_007}"


def _snapshot(node: Node) -> int:
    answer = node.request("POST", "/v1/snapshot", timeout=120)
    if answer.status != 200:
        raise RuntimeError(f"POST /v1/snapshot on {node.id}: {answer}")
    return int(answer.json()["bytes"])


def _snapshot_under_writes(leader: Node) -> nodes.Figures:
    """One caller overwrites a key without a pause while the leader writes a snapshot."""
    connection, longest, began = KeptConnection(leader.http_port), 0.0, time.monotonic()
    with ThreadPoolExecutor(1) as pool:
        written = pool.submit(_snapshot, leader)
        while longest == 0 or not written.done():
            before = time.monotonic()
            connection.post("/v1/bulk", {"items": [{"key": "pulse", "value": "beat"}]})
            longest = max(longest, time.monotonic() - before)
        return {
            "snapshot, MB": (written.result() / 1e6,),
            "writing it, s": (time.monotonic() - began,),
            "the longest put meanwhile, ms": (longest * 1000,),
        }


def _far_behind(system: Troupe) -> nodes.Figures:
    """A follower returns after the leader has dropped the entries that it lacks."""
    leader, follower = system.cluster.leader(), system.cluster.follower()
    installed = nodes.times_logged(follower, "snapshot: installed")
    follower.kill()
    away = time.monotonic() + AWAY_SECONDS
    system.cluster.write("pulse", "first")
    _snapshot(leader)
    time.sleep(max(0.0, away - time.monotonic()))
    system.cluster.write("pulse", "second")
    _snapshot(leader)
    figures = nodes.start(follower, "a follower that needs a snapshot")
    if nodes.times_logged(follower, "snapshot: installed") != installed + 1:
        raise RuntimeError(f"{follower.id} was to install one snapshot; its log:\n{follower.process.log()}")
    return figures


def measure(folder: Path, counts: list[int]) -> Iterator[tuple[int, nodes.Figures]]:
    loaded = 0
    # With the default, a follower would have to miss 10,000 entries before it needs a snapshot.
    with Troupe(folder, {**nodes.SETTINGS, "storage": {"snapshot_keep_entries": 0}}) as system:
        for count in sorted(set(counts)):
            term = system.cluster.leader().status()["term"]
            figures = nodes.load(system, map(item, range(loaded, count)), count - loaded)
            figures |= nodes.sizes(system, count)
            figures |= _snapshot_under_writes(system.cluster.leader())
            follower = system.cluster.follower()
            _snapshot(follower)
            figures |= nodes.restart(follower) | _far_behind(system)
            figures["elections in all this"] = (system.cluster.leader().status()["term"] - term,)
            loaded = count
            yield count, figures
