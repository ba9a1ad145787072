"""Runs a small client at its pace, and sums up its samples.

A step begins on time even if earlier ones still wait. So a stall of a second shows in fifty samples and not in one.
"""

import asyncio
import dataclasses
import itertools
import math
import time
from multiprocessing.connection import Connection

from .small_clients import Client, Span
from .stores import Store, connected
from .wire import Failure


@dataclasses.dataclass(frozen=True)
class Sample:
    span: Span
    failure: str = ""


@dataclasses.dataclass(frozen=True)
class Summary:
    """A step that has failed counts with the time that it took. The times are NaN without a sample."""

    p99_ms: float
    max_ms: float
    failed: int
    first_failure: str
    lost_leases: int


def _summary(samples: list[Sample], losses: list[float], window: Span) -> Summary:
    began, ended = window
    inside = [one for one in samples if one.span[1] >= began and one.span[0] <= ended]
    times = sorted((one.span[1] - one.span[0]) * 1000 for one in inside) or [math.nan]
    failures = [one.failure for one in inside if one.failure]
    return Summary(times[math.ceil(len(times) * 0.99) - 1], times[-1], len(failures), failures[0] if failures else "",
                   sum(missed >= began for missed in losses))


async def _sample(client: Client, number: int, samples: list[Sample]) -> None:
    began = time.monotonic()
    try:
        span = await client.step(number)
    except Failure as failure:
        samples.append(Sample((began, time.monotonic()), str(failure)))
    else:
        samples.append(Sample(span or (began, time.monotonic())))


def _readable(pipe: Connection) -> asyncio.Event:
    event, loop = asyncio.Event(), asyncio.get_running_loop()

    def note() -> None:
        loop.remove_reader(pipe.fileno())
        event.set()

    loop.add_reader(pipe.fileno(), note)
    return event


async def _run(kind: type[Client], store: Store, parent: Connection) -> None:
    samples: list[Sample] = []
    async with connected(store) as nodes:
        client = kind(nodes)
        await client.start()
        parent.send("started")
        stop = _readable(parent)
        start = time.monotonic()
        async with asyncio.TaskGroup() as steps:
            for number in itertools.count():
                await asyncio.sleep(start + number / client.steps_a_second - time.monotonic())
                if stop.is_set():
                    break
                steps.create_task(_sample(client, number, samples))
    parent.send(_summary(samples, list(client.losses.values()), parent.recv()))


def run(kind: type[Client], store: Store, parent: Connection) -> None:
    """Reports that it has started, and runs until it is sent a Span. Then it reports the Summary of that time."""
    asyncio.run(_run(kind, store, parent))
