"""The part `api-server`: ConfigMaps are created and listed through the real API server."""

# mypy: allow-untyped-calls

import argparse
import random
import tempfile
import time
from pathlib import Path
from statistics import median
from typing import Any, Callable

import sections
from figures import Row
from long.kubernetes.checking import at_once, config_map  # type: ignore[import]
from long.kubernetes.control_plane import ControlPlane  # type: ignore[import]

from . import stores, usage

Results = dict[str, list[dict[str, float]]]  # by store, then by round

MAPS = "/api/v1/namespaces/default/configmaps"
CLIENTS, SETTINGS, PAGE, LISTS = 8, 20, 500, 5
WORDS = "host port user pool cache limit retry queue level region bucket timeout backend replica workers".split()
ROWS = {"create": "create, s", "create cpu": "CPU of the store meanwhile, s", "list": f"list {LISTS} times, s",
        "list cpu": "CPU of the store meanwhile, s", "memory": "resident memory afterwards, MB",
        "pss": "the same with shared pages counted once (PSS), MB"}


def config_maps(count: int) -> list[Any]:
    draw = random.Random(1)

    def setting() -> str:
        return f"{'.'.join(draw.sample(WORDS, 3))} = {draw.choice(WORDS)}-{draw.getrandbits(80):020x}\n"

    return [config_map(f"map-{number:06}", settings="".join(setting() for _ in range(SETTINGS)))
            for number in range(count)]


def list_all(server: Any, count: int) -> None:
    for _ in range(LISTS):
        page = server.ok("GET", MAPS, limit=PAGE)
        found = len(page["items"])
        while token := page["metadata"].get("continue"):
            page = server.ok("GET", MAPS, limit=PAGE, **{"continue": token})
            found += len(page["items"])
        if found != count:
            raise RuntimeError(f"the list has {found} of {count} ConfigMaps")


def measure(store: stores.Store, directory: Path, folder: Path, maps: list[Any]) -> dict[str, float]:
    """The figures of ROWS. CPU time and memory are the sums of the three nodes."""
    figures: dict[str, float] = {}

    def timed(name: str, action: Callable[[], object]) -> None:
        began, used = time.monotonic(), usage.cpu_seconds(store.pids())
        action()
        figures[name] = time.monotonic() - began
        figures[f"{name} cpu"] = usage.cpu_seconds(store.pids()) - used

    with store, tempfile.TemporaryDirectory(dir=folder) as files:
        servers = ",".join(f"http://{address}" for address in store.grpc_addresses())
        with ControlPlane(directory, Path(files), [f"--etcd-servers={servers}"]) as plane:
            # Otherwise the API server answers all pages from its cache, whatever the store is.
            server = plane.server("server", "--feature-gates=ListFromCacheSnapshot=false")
            server.start()
            timed("create", lambda: at_once(lambda item: server.ok("POST", MAPS, item) and None, maps, CLIENTS))
            timed("list", lambda: list_all(server, len(maps)))
            figures["memory"] = sum(store.resident()) / 1e6
            figures["pss"] = usage.proportional_bytes(store.pids()) / 1e6
    print(f"{store.name:7}", ", ".join(f"{name} {value:.2f}" for name, value in figures.items()), flush=True)
    return figures


def measure_all(options: argparse.Namespace, directory: Path, folder: Path) -> Results:
    """`directory` has the programs of Kubernetes."""
    maps = config_maps(options.maps)
    results: Results = {name: [] for name in options.stores}
    for _, store in stores.in_turns(options, folder):
        results[store.name].append(measure(store, directory, folder, maps))
    return results


def _median(results: Results, store: str, name: str) -> float:
    return median(run[name] for run in results[store])


def table(results: Results) -> str:
    headings = [*results, "Ratio"] if len(results) > 1 else list(results)
    lines = [f"| Three nodes together | {' | '.join(headings)} |", "|---|" + "--:|" * len(headings)]
    for name, title in ROWS.items():
        cells = [sections.with_range([run[name] for run in runs]) for runs in results.values()]
        if len(results) > 1:
            cells.append(f"{_median(results, 'troupe', name) / _median(results, 'etcd', name):.2f}")
        lines.append(f"| {title} | {' | '.join(cells)} |")
    return "\n".join(lines)


def published_row(results: Results, maps: int) -> Row:
    return Row(f"Kubernetes creates {maps:,} ConfigMaps, s", _median(results, "troupe", "create"),
               "etcd", _median(results, "etcd", "create"))
