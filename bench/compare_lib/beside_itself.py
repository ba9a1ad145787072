"""What idle watchers, tokens and HTTPS cost three nodes of troupe, and what one caller's request and idleness cost."""

# mypy: allow-untyped-calls

import argparse
import contextlib
import tempfile
from functools import partial
from pathlib import Path

from against_lib import counts
from against_lib.builds import Build
from figures import Row, rates
from support.deadline import wait_until  # type: ignore[import]
from support.programs import build_folder  # type: ignore[import]
from support.watchers import idle_watchers  # type: ignore[import]

from . import http_load, turns
from .systems import Troupe

CALLERS = 64


def _build(name: str, options: argparse.Namespace) -> Build:
    return Build(name, build_folder(), options.folder / name)


def _watchers(options: argparse.Namespace) -> Row:
    count = options.watchers
    title = f"puts/s beside {count:,} idle watchers"
    # Watches may take seven eighths of the connections.
    system = Troupe(options.folder / "watched", {"limits": {"connections": count * 8 // 7 + 1_000}})
    with system, contextlib.ExitStack() as watching:
        system.load(options.keys)

        def rate(watchers: int) -> float:
            if not watchers:
                watching.close()
                wait_until(lambda: http_load.connections(system) < CALLERS, 60, "the watchers are gone")
            elif http_load.connections(system) < watchers:
                watching.enter_context(idle_watchers(system.port, (f"key=idle-{number}" for number in range(count))))
            return http_load.rate(system, "put", CALLERS, options.keys, options.seconds, watchers)

        results = turns.take(title, options.rounds, {"without": partial(rate, 0), "with": partial(rate, count)})
    return rates(title, results["with"], "without", results["without"])


def _protected(options: argparse.Namespace) -> list[Row]:
    builds = {"plain": _build("plain", options), "with a token": _build("token", options),
              "over HTTPS": _build("https", options)}
    builds["with a token"].use_access_control()
    with contextlib.ExitStack() as stack:
        certificates = stack.enter_context(tempfile.TemporaryDirectory(dir=options.folder))
        builds["over HTTPS"].use_https(Path(certificates, "made"))
        systems = {name: stack.enter_context(build.cluster({})) for name, build in builds.items()}
        for system in systems.values():
            system.load(options.keys)
            system.settle()
        results = {}
        for operation in ("put", "get"):
            load = partial(http_load.rate, operation=operation, callers=CALLERS, keys=options.keys,
                           seconds=options.seconds)
            measures = {name: partial(load, system) for name, system in systems.items()}
            results[operation] = turns.take(f"{operation}s/s", options.rounds, measures)
    return [rates(f"{operation}s/s {name}", found[name], "plain", found["plain"])
            for name in list(builds)[1:] for operation, found in results.items()]


def _counts(options: argparse.Namespace) -> list[Row]:
    how = argparse.Namespace(seconds=options.seconds, idle_seconds=options.seconds * options.rounds, nodes=3, grpc=0,
                             watchers=0, calls=False, with_perf=False, loads=counts.LOADS[:2])
    found = counts.measure(_build("counts", options), counts.allocation_counter(options.folder), how)
    wake_ups = "; ".join(f"{found[f'{operation}, 1 caller: wake-ups']['']:.0f}" for operation in ("put", "get"))
    return [Row("thread wake-ups for one caller's put; get", wake_ups),
            Row("idle node, % of a core", f"{found['idle node: % of a core']['']:.2f}")]


def rows(options: argparse.Namespace) -> list[Row]:
    # The watchers come last: their closed connections hold ports for a minute.
    protected, counted = _protected(options), _counts(options)
    return [*protected, _watchers(options), *counted]
