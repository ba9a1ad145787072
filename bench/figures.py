"""Keeps the latest figures of each benchmark in figures.json, and makes the pages that show them.

A page has `<!-- figures GROUP... -->` and `<!-- end -->` around each table. Run this file to rewrite them all.
"""

# mypy: allow-untyped-calls

import dataclasses
import datetime
import itertools
import json
import math
import os
import re
import shlex
import sys
import traceback
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from statistics import median
from typing import Any

import chart
import sections

CHECKOUT = Path(__file__).resolve().parents[1]
DATA, PAGE, CHART = "bench/figures.json", "docs/reference/benchmarks.md", "docs/reference/benchmarks.svg"
FURTHER_PAGE = "bench/further-figures.md"
BLOCK = re.compile(r"(<!-- (machine|figures [^>]+) -->\n).*?(<!-- end -->)", re.DOTALL)
# Their values are paths of one machine. The page names the peers' versions instead.
LOCAL_OPTIONS = ("--etcd", "--valkey", "--meilisearch", "--programs", "--onnx", "--folder", "--beside",
                 "--release-build")
# Rounds on a shared machine differ by a tenth and more, so a third digit would say nothing.
DIGITS = 2
# Where no range was recorded, a ratio within this factor of 1 is taken for noise. Recorded ranges are about as wide.
NOISE = 1.3
UNCLEAR = "no clear difference"

Groups = dict[str, dict[str, Any]]  # the content of DATA


@dataclasses.dataclass(frozen=True)
class Row:
    title: str  # with the unit
    ours: float | str
    other: str = ""  # what it is compared with
    theirs: float | str = ""
    spread: Sequence[float] = ()  # the lowest and the highest ratio of a round; such rates are charted
    is_time: bool = False  # a lower ratio is better, so it does not belong among the rates of the chart
    exact: bool = False  # a count, which another run would give again
    column: str = ""  # for rows that compare no systems: the heading of `ours`; `other` is then that of `theirs`
    further: Sequence[Sequence[str]] = ()  # heading and text of more cells, with the same headings in a table's rows

    @property
    def ratio(self) -> float | None:
        if isinstance(self.ours, str) or isinstance(self.theirs, str) or not self.theirs:
            return None
        return self.ours / self.theirs


def rates(title: str, ours: list[float], other: str, theirs: list[float]) -> Row:
    """From the rate of each round."""
    ratios = [round(a / b, 3) for a, b in zip(ours, theirs, strict=True)]
    return Row(title, median(ours), other, median(theirs), (min(ratios), max(ratios)))


def times(title: str, ours: list[float], other: str, theirs: list[float]) -> Row:
    """From the time of each round."""
    return dataclasses.replace(rates(title, ours, other, theirs), is_time=True)


def rounded(value: float) -> str:
    if value == 0:
        return "0"
    value = float(f"{value:.{DIGITS}g}")
    return f"{value:,.{max(0, DIGITS - 1 - math.floor(math.log10(abs(value))))}f}"


def _shown(row: Row, value: float | str) -> str:
    return value if isinstance(value, str) else f"{value:,.0f}" if row.exact else rounded(value)


def _is_noise(row: Row) -> bool:
    if row.ratio is None or row.exact:
        return False
    return row.spread[0] <= 1 <= row.spread[1] if row.spread else 1 / NOISE < row.ratio < NOISE


def _ratio(row: Row) -> str:
    return "" if row.ratio is None else UNCLEAR if _is_noise(row) else rounded(row.ratio)


def _markdown(columns: dict[str, list[str]]) -> str:
    lines = [f"| {' | '.join(cells)} |" for cells in (columns, *zip(*columns.values()))]
    return "\n".join([lines[0], "|---|" + "--:|" * (len(columns) - 1), *lines[1:]])


def _one_table(rows: list[Row]) -> str:
    ours, theirs = ([_shown(row, getattr(row, side)) for row in rows] for side in ("ours", "theirs"))
    columns, ratios = {"Measurement": [row.title for row in rows]}, [_ratio(row) for row in rows]
    if not rows[0].column:
        others = [f"{row.other}: {shown}" if row.other else "" for row, shown in zip(rows, theirs)]
        columns |= {"troupe": ours, "Compared with": others, "Ratio": ratios}
    elif rows[0].other:
        columns |= {rows[0].other: theirs, rows[0].column: ours, "Ratio": ratios}
    else:
        columns[rows[0].column] = ours
    for number, (heading, _) in enumerate(rows[0].further):
        columns[heading] = [row.further[number][1] for row in rows]
    if any(row.spread for row in rows):
        columns["Range"] = [" to ".join(map(rounded, row.spread)) for row in rows]
    return _markdown(columns)


def table(rows: Iterable[Row]) -> str:
    """One table for each run of rows with the same `column`."""
    return "\n\n".join(_one_table(list(alike)) for _, alike in itertools.groupby(rows, lambda row: row.column))


def _rows(groups: Iterable[dict[str, Any]]) -> list[Row]:
    return [Row(**row) for group in groups for row in group["rows"]]


def _runs(groups: list[dict[str, Any]], usual_machine: str) -> str:
    peers: dict[str, list[str]] = {}
    for group in groups:
        where = "" if group["machine"] == usual_machine else f" on {group['machine']}"
        peers.setdefault(f"`{group['command']}` at commit {group['commit']}{where}", []).extend(group["peers"])
    return "\n\n".join(f"Measured by {', '.join([run, *dict.fromkeys(versions)])}." for run, versions in peers.items())


def page(text: str, groups: Groups) -> str:
    """The text with its blocks filled in. A group that was never measured is left out."""
    machines = [group["machine"] for group in groups.values()]
    usual_machine = max(machines, key=machines.count)

    def filled(block: re.Match[str]) -> str:
        shown = [groups[name] for name in block[2].split()[1:] if name in groups]
        content = f"{table(_rows(shown))}\n\n{_runs(shown, usual_machine)}" if shown else ""
        return f"{block[1]}\n{usual_machine + '.' if block[2] == 'machine' else content}\n\n{block[3]}"

    return BLOCK.sub(filled, text)


def _on_page(text: str) -> list[str]:
    return [name for block in BLOCK.finditer(text) for name in block[2].split()[1:]]


def picture(text: str, groups: Groups) -> str:
    """The rates, in the order of the page."""
    rows = _rows(groups[name] for name in _on_page(text) if name in groups)
    return chart.svg([chart.Bar(row.title, row.other, 1 if _is_noise(row) else row.ratio, row.spread[0], row.spread[1],
                                _ratio(row)) for row in rows if row.spread and row.ratio and not row.is_time])


def rewrite(root: Path, changed: Groups) -> None:
    """Replaces these groups, and makes the pages and the chart again."""
    texts = {name: (root / name).read_text(encoding="utf-8") for name in (PAGE, FURTHER_PAGE)}
    if missing := changed.keys() - _on_page("".join(texts.values())):
        raise ValueError(f"no table of {PAGE} or {FURTHER_PAGE} shows {', '.join(missing)}")
    groups = json.loads((root / DATA).read_text(encoding="utf-8")) | changed
    # One line for each row, and one for each run.
    entries = (f'"{name}": ' + re.sub(r'(?=\{"title":)', "\n  ", json.dumps(group, ensure_ascii=False))
               for name, group in groups.items())
    (root / DATA).write_text("{\n" + ",\n".join(entries).replace(" \n", "\n") + "\n}\n", encoding="utf-8")
    for name, text in texts.items():
        (root / name).write_text(page(text, groups), encoding="utf-8")
    (root / CHART).write_text(picture(texts[PAGE], groups), encoding="utf-8")


def command_line(program: str, words: Sequence[str]) -> str:
    """Without what only concerns this machine."""
    kept = [Path(word).name if os.sep in word else word for before, word in zip(["", *words], words)
            if word.split("=")[0] not in (*LOCAL_OPTIONS, "--no-install") and before not in LOCAL_OPTIONS]
    return shlex.join([f"bench/{Path(program).name}", *kept])


def _stored(row: Row) -> dict[str, object]:
    fields = {name: value for name, value in dataclasses.asdict(row).items()
              if value not in ("", ()) and value is not False}
    return {name: float(f"{value:.6g}") if isinstance(value, float) else value for name, value in fields.items()}


class Run:
    """One run of a command. Make it before any work, since it notes the machine's load."""

    def __init__(self, write: bool) -> None:
        self._write = write
        self._about = {
            "command": command_line(sys.argv[0], sys.argv[1:]),
            "commit": sections.first_line("git", "-C", str(CHECKOUT), "rev-parse", "--short", "HEAD"),
            "date": datetime.date.today().isoformat(),
            "machine": sections.machine(),
            "load_before": round(os.getloadavg()[0], 2),
        }

    def publish(self, group: str, rows: Sequence[Row], *peers: str) -> None:
        """Prints the rows, and replaces the group's figures by them. `peers`: names and versions."""
        print(f"\n{table(rows)}\n", flush=True)
        if self._write:
            rewrite(CHECKOUT, {group: {**self._about, "peers": peers, "rows": [_stored(row) for row in rows]}})
            print(f"written to {DATA} and its page", flush=True)

    def publish_each(self, parts: dict[str, Callable[[], tuple[list[Row], list[str]]]]) -> int:
        """Each part returns rows and peers. One that fails does not cost the others. Returns the exit code."""
        failed = []
        for group, measure in parts.items():
            try:
                rows, peers = measure()
                self.publish(group, rows, *peers)
            except Exception:
                traceback.print_exc()
                failed.append(group)
        if failed:
            print(f"failed, and left as it was: {', '.join(failed)}", file=sys.stderr)
        return 1 if failed else 0


if __name__ == "__main__":
    rewrite(CHECKOUT, {})
