"""Three nodes of etcd and of troupe under the same gRPC load."""

# mypy: allow-untyped-calls

import argparse
import contextlib
from collections import defaultdict
from functools import partial
from statistics import median

from figures import Row, rates

from . import grpcload, turns
from .systems import Etcd, Troupe


def _system(name: str, options: argparse.Namespace) -> Etcd | Troupe:
    folder = options.folder / name
    return Etcd(folder, options.etcd) if name == "etcd" else Troupe(folder, etcd=True)


def _row(title: str, results: dict[str, list[float]], is_rate: bool = False) -> Row:
    if len(results) == 1:
        return next(Row(f"{title} ({name})", median(values)) for name, values in results.items())
    if is_rate:
        return rates(title, results["troupe"], "etcd", results["etcd"])
    return Row(title, median(results["troupe"]), "etcd", median(results["etcd"]))


def _requests(names: list[str], options: argparse.Namespace) -> list[Row]:
    p99: dict[grpcload.Load, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))

    def rate(system: Etcd | Troupe, load: grpcload.Load) -> float:
        sample = grpcload.run(system.grpc_addresses()[0], load, options.keys, options.seconds)
        system.settle()
        p99[load][system.name].append(sample.p99_ms)
        return float(sample.rate)

    with contextlib.ExitStack() as stack:
        systems = [_system(name, options) for name in names]
        for system in systems:
            stack.enter_context(system)
            grpcload.fill(system.grpc_addresses()[0], options.keys)
            system.settle()
        rows = []
        for load in grpcload.LOADS:
            measures = {system.name: partial(rate, system, load) for system in systems}
            rows.append(_row(load.title, turns.take(load.title, options.rounds, measures), is_rate=True))
    return [*rows, _row("p99 of puts, 64 connections, ms", p99[grpcload.PUTS_OF_64])]


def _memory_mb(name: str, options: argparse.Namespace) -> float:
    system = _system(name, options)
    with system:
        grpcload.fill(system.grpc_addresses()[0], options.memory_keys)
        system.compact()
        return float(max(system.resident()) / 1e6)


def rows(options: argparse.Namespace) -> list[Row]:
    grpcload.build()
    names = [options.only] if options.only else ["etcd", "troupe"]
    found = _requests(names, options)
    if options.memory_keys:
        memory = {name: [_memory_mb(name, options)] for name in names}
        found.append(_row(f"memory, {options.memory_keys:,} binary values, MB", memory))
    return found
