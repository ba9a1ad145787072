"""The part `large`: kubeload's phases on a new cluster for each run."""

# mypy: allow-untyped-calls

import argparse
import dataclasses
from pathlib import Path

from . import kubeload, stores, usage
from .kubeload import Size

SIZES = [Size(50_000, 4 * 1024), Size(12_000, 24 * 1024)]


@dataclasses.dataclass
class Result:
    """Of one run."""

    figures: dict[str, float] = dataclasses.field(default_factory=dict)
    refused: list[str] = dataclasses.field(default_factory=list)  # phases


Results = dict[Size, dict[str, list[Result]]]  # by store, then by round


def measure(store: stores.Store, program: Path, size: Size, profile: Path | None) -> Result:
    """`profile`: how the names of perf's files begin."""
    result, pids = Result(), store.pids()

    def run(phase: str) -> None:
        perf = ["perf", "record", "--quiet", "-g", "--pid", ",".join(map(str, pids)),
                "--output", f"{profile}-{phase}.data", "--"] if profile else []
        said = kubeload.run(program, store.grpc_addresses()[0], phase, size, perf)
        result.figures |= {f"{phase} {name}": value for name, value in said.items()}

    usage.wait_until_quiet(pids)
    for phase in "create", "update":
        cpu, written = usage.cpu_seconds(pids), usage.written_bytes(pids)
        run(phase)
        usage.wait_until_quiet(pids)
        result.figures[f"{phase} cpu"] = usage.cpu_seconds(pids) - cpu
        result.figures[f"{phase} disk"] = (usage.written_bytes(pids) - written) / 1e6
    result.figures["update peak"] = usage.peak_bytes(pids) / 1e6
    for phase in "list", "replay":
        try:
            run(phase)
        except kubeload.Refused as reason:
            print(f"  {phase} refused: {reason}", flush=True)
            result.refused.append(phase)
        else:
            result.figures[f"{phase} peak"] = usage.peak_bytes(pids) / 1e6
    return result


def measure_all(options: argparse.Namespace, folder: Path) -> Results:
    program = folder / "kubeload"
    kubeload.build(program)
    results: Results = {size: {name: [] for name in options.stores} for size in options.sizes}
    for size, by_store in results.items():
        for number, store in stores.in_turns(options, folder):
            name = f"{store.name}-{size.objects}x{size.object_bytes}-{number}"
            with store:
                print(f"{store.name}, {size}, round {number}: processes", *store.pids(), flush=True)
                result = measure(store, program, size, options.profile / name if options.profile else None)
            print(" ", ", ".join(f"{what} {value:.2f}" for what, value in result.figures.items()), flush=True)
            by_store[store.name].append(result)
    return results
