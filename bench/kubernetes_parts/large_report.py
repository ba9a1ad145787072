"""The tables of the part `large`."""

# mypy: allow-untyped-calls

from collections.abc import Sequence

import sections

from .kubeload import PAGE
from .large_cluster import SIZES, Result, Results
from .stores import TroupeOnDisk

FIGURES = {
    "create seconds": "create, s",
    "update seconds": "update, s",
    "create cpu": "CPU to create, s",
    "update cpu": "CPU to update, s",
    "create disk": "written to disk to create, MB",
    "update disk": "written to disk to update, MB",
    "update peak": "peak memory by then, MB",
    "list seconds": "four lists at once, s",
    "list put_p99_ms": "p99 of small puts meanwhile, ms",
    "list peak": "peak memory after the lists, MB",
    "replay seconds": "a watch catches up, s",
}
# Title, figures, and troupe's goal for SIZES beside etcd 3.5.30.
SHARES = (
    ("CPU to create", ["create cpu"], "0.2; 0.25"),
    ("CPU to update", ["update cpu"], "0.12; 0.2"),
    ("bytes written to disk: create; update", ["create disk", "update disk"], "0.7"),
    ("peak memory by then", ["update peak"], "0.49; 0.57"),
)
ANSWERS = {"list": f"a list in pages of {PAGE:,} is answered", "replay": "a watch from the first writes is answered"}


def _markdown(rows: Sequence[Sequence[str]]) -> str:
    heading, *lines = (f"| {' | '.join(row)} |" for row in rows)
    return "\n".join([heading, "|---|" + "--:|" * (len(rows[0]) - 1), *lines])


def _figure(runs: list[Result], name: str) -> str:
    values = [run.figures[name] for run in runs if name in run.figures]
    return str(sections.with_range(values)) if values else "refused"


def _answered(runs: list[Result], phase: str) -> str:
    count = sum(phase not in run.refused for run in runs)
    return "yes" if count == len(runs) else f"in {count} of {len(runs)} runs" if count else "no"


def _share(by_store: dict[str, list[Result]], name: str, store: str = "troupe") -> str:
    """The lowest and the highest of the rounds."""
    shares = [ours.figures[name] / theirs.figures[name]
              for ours, theirs in zip(by_store[store], by_store["etcd"], strict=True) if theirs.figures[name]]
    return " to ".join(dict.fromkeys(f"{pick(shares):.2f}" for pick in (min, max))) if shares else "unknown"


def figures_table(results: Results) -> str:
    columns = {f"{store}, {size}": runs for size, by_store in results.items() for store, runs in by_store.items()}
    rows = [["Three nodes together", *columns]]
    rows += [[title, *(_figure(runs, name) for runs in columns.values())] for name, title in FIGURES.items()]
    rows += [[title, *(_answered(runs, phase) for runs in columns.values())] for phase, title in ANSWERS.items()]
    return _markdown(rows)


def shares_table(results: Results, etcd: str, rounds: int) -> str:
    """`etcd`: its name and version."""
    rows = [[f"As a share of {etcd}, three nodes, {rounds} run{'s' * (rounds > 1)}", *map(str, results), "Goal"]]
    for title, names, goal in SHARES:
        cells = ("; ".join(_share(by_store, name) for name in names) for by_store in results.values())
        rows.append([title, *cells, goal])
    on_disk = ("; ".join(_share(by_store, f"{phase} disk", TroupeOnDisk.name) for phase in ("create", "update"))
               for by_store in results.values())
    rows.append(["bytes written with values on disk", *on_disk, "0.7"])
    rows.append([ANSWERS["list"], *(_answered(by_store["troupe"], "list") for by_store in results.values()), "yes"])
    goals_apply = list(results) == SIZES and etcd.startswith("etcd 3.5.")
    return _markdown(rows if goals_apply else [row[:-1] for row in rows])
