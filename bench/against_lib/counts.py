"""Wake-ups, system calls and allocations of one request, with default settings, and what an idle node costs."""

# mypy: allow-untyped-calls

import argparse
import contextlib
import subprocess
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from compare_lib import grpcload, http_load
from compare_lib.systems import Troupe
from support.watchers import idle_watchers  # type: ignore[import]

from . import threads
from .builds import Build

KEYS = 2_000
LOADS = (("put", 1), ("get", 1), ("put", 64), ("get", 64))
LEAST_SHOWN = 0.05  # of a part of a count, as a share of the largest part

# Name of a count -> its parts (threads, system calls) -> number. The part "" is the sum.
Counts = dict[str, dict[str, float]]


@dataclass
class Window:
    """What all nodes did while a block ran. The keys are a node's role and a thread's name."""

    seconds: float = 0.0
    wake_ups: Counter[str] = field(default_factory=Counter)
    cpu_ns: Counter[str] = field(default_factory=Counter)
    calls: Counter[str] = field(default_factory=Counter)
    allocations: Counter[str] = field(default_factory=Counter)


def _allocations_file(node: Any) -> Path:
    return Path(f"{node.data_dir}.allocations")


def _allocations(node: Any) -> int:
    return int.from_bytes(_allocations_file(node).read_bytes(), sys.byteorder)


def _role(system: Troupe, node: Any) -> str:
    return "leader" if node is system.leader else "followers"


@contextlib.contextmanager
def _window(system: Troupe, options: argparse.Namespace) -> Iterator[Window]:
    window, nodes, names = Window(), system.cluster.nodes, {}
    tracing = threads.system_calls(system.pids(), system.cluster.folder / "perf.data", options.calls)
    with tracing if options.with_perf else contextlib.nullcontext(Counter[tuple[int, str]]()) as calls:
        before, began = [(threads.of(node.process.pid), _allocations(node)) for node in nodes], time.monotonic()
        yield window
        window.seconds = time.monotonic() - began
        for node, (earlier, allocated) in zip(nodes, before):
            window.allocations[_role(system, node)] += _allocations(node) - allocated
            for tid, thread in threads.since(earlier, threads.of(node.process.pid)).items():
                names[tid] = f"{_role(system, node)}, {thread.name}"
                window.wake_ups[names[tid]] += thread.wake_ups
                window.cpu_ns[names[tid]] += round(thread.seconds * 1e9)
    for (tid, call), count in calls.items():
        window.calls[f"{names.get(tid, 'exited thread')} {call}".strip()] += count


def _each(parts: Counter[str], divisor: float) -> dict[str, float]:
    return {"": sum(parts.values()) / divisor, **{name: count / divisor for name, count in sorted(parts.items())}}


def _over_http(system: Troupe, operation: str, callers: int, options: argparse.Namespace) -> tuple[Window, float]:
    with http_load.running(system, operation, callers, KEYS, options.watchers), _window(system, options) as window:
        first = http_load.answered(system)
        time.sleep(options.seconds)
        requests = http_load.answered(system) - first
    return window, requests


def _over_grpc(system: Troupe, operation: str, callers: int, options: argparse.Namespace) -> tuple[Window, float]:
    load = grpcload.Load("", operation, callers, min(callers, options.grpc))
    with _window(system, options) as window:
        requests = grpcload.run(system.grpc_addresses()[0], load, KEYS, options.seconds, warm_up=0).requests
    return window, requests


def _request(system: Troupe, operation: str, callers: int, options: argparse.Namespace) -> Counts:
    window, requests = (_over_grpc if options.grpc else _over_http)(system, operation, callers, options)
    name = f"{operation}, {callers} caller{'s' if callers > 1 else ''}"
    return {
        f"{name}: wake-ups": _each(window.wake_ups, requests),
        **({f"{name}: system calls": _each(window.calls, requests)} if options.with_perf else {}),
        f"{name}: allocations": _each(window.allocations, requests),
        f"{name}: CPU µs": _each(window.cpu_ns, requests * 1e3),
        f"{name}: requests counted": {"": requests},
    }


def _idle(system: Troupe, options: argparse.Namespace) -> Counts:
    with _window(system, argparse.Namespace(calls=False, with_perf=False)) as window:
        time.sleep(options.idle_seconds)
    node_seconds = window.seconds * len(system.cluster.nodes)
    return {
        "idle node: wake-ups a second": _each(window.wake_ups, node_seconds),
        "idle node: % of a core": _each(window.cpu_ns, node_seconds * 1e7),
    }


def measure(build: Build, counter: Path, options: argparse.Namespace) -> Counts:
    settings = {"limits": {"connections": options.watchers + 1_000}} if options.watchers else {}
    system = build.cluster(settings, size=options.nodes, etcd=bool(options.grpc))
    for node in system.cluster.nodes:
        _allocations_file(node).write_bytes(bytes(8))
        node.before = ["env", f"LD_PRELOAD={counter}", f"ALLOCATIONS_FILE={_allocations_file(node)}"]
    with system:
        if options.grpc:
            grpcload.fill(system.grpc_addresses()[0], KEYS)
        else:
            system.load(KEYS)
        system.settle()
        term = system.leader.status()["term"]
        counts: Counts = {}
        with idle_watchers(system.port, (f"key=idle-{number}" for number in range(options.watchers))):
            time.sleep(1)  # the work that follows a start and a load is not idleness
            idle = _idle(system, options)
            for operation, callers in options.loads:
                counts |= _request(system, operation, callers, options)
                system.settle()
        if system.leader.status()["term"] != term:
            raise RuntimeError("the leader has changed; the machine is too busy to count anything")
    return counts | idle


def _table(columns: list[tuple[str, Counts]], options: argparse.Namespace) -> str:
    rows: dict[str, dict[str, list[float]]] = defaultdict(lambda: defaultdict(lambda: [0.0] * len(columns)))
    for column, (_, counts) in enumerate(columns):
        for name, parts in counts.items():
            for part, number in parts.items():
                rows[name][part][column] = number
    lines = [f"{'Each request, all nodes together':56}" + "".join(f"{name[-22:]:>24}" for name, _ in columns)]
    for name, by_part in rows.items():
        lines.append(f"{name:56}" + "".join(f"{number:24,.2f}" for number in by_part.pop("")))
        if options.threads or (options.calls and name.endswith("system calls")):
            least = LEAST_SHOWN * max((max(numbers) for numbers in by_part.values()), default=0)
            lines += [f"    {part:52}" + "".join(f"{number:24,.2f}" for number in numbers)
                      for part, numbers in sorted(by_part.items()) if max(numbers) > least]
    return "\n".join(lines)


def allocation_counter(directory: Path) -> Path:
    """Builds the library that nodes preload."""
    counter, source = directory.resolve() / "count_allocations.so", Path(__file__).with_name("count_allocations.cpp")
    subprocess.run(["c++", "-O2", "-shared", "-fPIC", "-o", counter, source], check=True)
    return counter


def report(builds: list[Build], data: Path, options: argparse.Namespace) -> str:
    """Counts for one build after the other, and returns a table with a column for each."""
    counter = allocation_counter(data)
    if options.grpc:
        grpcload.build()
    options.with_perf, options.loads, options.idle_seconds = threads.can_count_calls(), LOADS, options.seconds
    table = _table([(build.name, measure(build, counter, options)) for build in builds], options)
    return table + ("" if options.with_perf else "\nSystem calls are not counted: that needs perf, and root.")
