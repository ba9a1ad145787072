"""One measurement: some loads at once on a new cluster, with the small clients beside them."""

import asyncio
import contextlib
import dataclasses
import functools
import math
import time
from collections.abc import Sequence
from pathlib import Path

from . import pacing, small_clients, stores
from .child import Child
from .load import Load
from .stores import Nodes, Store, System, connected
from .wire import Failure

PREPARATION_SECONDS = 1_200
WORK_SECONDS, WORK_SECONDS_FOR_SEVERAL = 300, 600  # After these, the work counts as unfinished.
RECOVERY_SECONDS = 120
WARM_UP_SECONDS = 1
WINDOW_SECONDS_MIN = 2  # The small clients are measured for so long even if the work ends earlier.
# By then the small clients have renewed every lease again, and so know which are lost.
AFTERMATH_SECONDS = 1


@dataclasses.dataclass
class Result:
    """A number that could not be measured is NaN, and `problems` says why."""

    clients: dict[str, pacing.Summary] = dataclasses.field(default_factory=dict)
    elections: float = math.nan
    discarded_indexes: float = math.nan
    entry_ms: float = math.nan  # It is NaN too if the loads have no heavy entry.
    work_seconds: float = math.nan
    repeated: int = 0  # heavy requests that had to be sent again
    turns_before: dict[str, float] = dataclasses.field(default_factory=dict)
    turns: dict[str, float] = dataclasses.field(default_factory=dict)
    problems: list[str] = dataclasses.field(default_factory=list)
    leadership: list[str] = dataclasses.field(default_factory=list)  # what the nodes logged about it meanwhile

    def note_entry(self, seconds: float | None) -> None:
        if seconds is not None and not self.entry_ms >= seconds * 1000:
            self.entry_ms = seconds * 1000


async def _settle(nodes: Nodes, load: Load) -> None:
    await load.wait_searchable(nodes)
    await nodes.find_leader()


async def _prepare(store: Store, loads: Sequence[Load], result: Result) -> None:
    async with connected(store) as nodes, asyncio.timeout(PREPARATION_SECONDS):
        await nodes.find_leader()
        await small_clients.prepare(nodes)
        for load in loads:
            if not nodes.is_etcd:
                await nodes.leader.insist("PUT", f"/v1/collections/{load.name}", load.settings)
            await load.prepare(nodes)
            await _settle(nodes, load)
            result.note_entry(await load.one_entry(nodes))
            await _settle(nodes, load)
        # Otherwise the preparation could cause a snapshot during the measurement.
        for node in [] if nodes.is_etcd else nodes.all:
            await node.insist("POST", "/v1/snapshot")
            await node.insist("GET", "/readyz")


async def _finish(load: Load, nodes: Nodes, seconds: float, result: Result) -> None:
    try:
        async with asyncio.timeout(seconds):
            result.note_entry(await load.work(nodes))
            await load.wait_searchable(nodes)
    except TimeoutError:
        result.problems.append(f"{load.name} was not finished after {seconds} s")
    except Failure as failure:
        result.problems.append(f"{load.name} failed: {failure}")


async def _work(store: Store, loads: Sequence[Load], clients: dict[str, Child], result: Result) -> None:
    async with connected(store) as nodes:
        async with asyncio.timeout(RECOVERY_SECONDS):
            term, result.turns_before = await nodes.find_leader(), await nodes.longest_turns()
        discarded, logged, began = store.discarded_indexes(), store.leadership_lines(), time.monotonic()
        seconds = WORK_SECONDS if len(loads) == 1 else WORK_SECONDS_FOR_SEVERAL
        await asyncio.gather(*(_finish(load, nodes, seconds, result) for load in loads))
        ended = time.monotonic()
        result.work_seconds = math.nan if result.problems else ended - began
        result.repeated = sum(node.repeated for node in nodes.all)
        ended = max(ended, began + WINDOW_SECONDS_MIN)
        await asyncio.sleep(ended + AFTERMATH_SECONDS - time.monotonic())
        for client in clients.values():
            client.send((began, ended))
        result.clients = {name: client.receive() for name, client in clients.items()}
        result.discarded_indexes = store.discarded_indexes() - discarded
        async with asyncio.timeout(RECOVERY_SECONDS):
            result.elections, result.turns = await nodes.find_leader() - term, await nodes.longest_turns()
        result.leadership = sorted(store.leadership_lines() - logged)


def measure(system: System, loads: Sequence[Load], folder: Path) -> Result:
    """What the store fails to do becomes a part of the result."""
    result, stage = Result(), "the preparation"
    with stores.started(system, folder, any(load.needs_model for load in loads)) as store:
        try:
            asyncio.run(_prepare(store, loads, result))
            with contextlib.ExitStack() as stack:
                stage = "the start of the small clients"
                clients = {kind.name: stack.enter_context(Child(kind.name, functools.partial(pacing.run, kind, store)))
                           for kind in small_clients.CLIENTS if kind.suits_etcd or not system.is_etcd}
                for client in clients.values():
                    client.receive()
                time.sleep(WARM_UP_SECONDS)
                stage = "the measurement"
                asyncio.run(_work(store, loads, clients, result))
        except (Failure, TimeoutError, ChildProcessError) as error:
            result.problems.append(f"{stage} failed: {str(error) or 'the nodes did not answer in time'}")
    return result
