"""The text index beside SQLite's FTS5."""

# mypy: allow-untyped-calls

import argparse
import json
import shlex
import subprocess
from typing import Any

from figures import Row
from support.programs import program  # type: ignore[import]


def read_json(*command: object) -> list[Any]:
    """Runs a program, and shows and returns its output, one JSON object a line."""
    words = [str(word) for word in command]
    print("$", shlex.join(words), flush=True)
    output = subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout
    print(output, end="", flush=True)
    return [json.loads(line) for line in output.splitlines()]


def text_rows(options: argparse.Namespace) -> list[Row]:
    sizes = ["--quick"] if options.quick else []
    lines = read_json(program("text_bench"), "--folder", options.folder, *sizes, "--queries", options.queries)

    def found(field: str, **wanted: str) -> float:
        return next(float(line[field]) for line in lines if wanted.items() <= line.items())

    def row(title: str, field: str, scale: float = 1, **wanted: str) -> Row:
        ours, theirs = (found(field, data="wordnet", system=name, **wanted) * scale for name in ("troupe", "fts5"))
        return Row(title, ours, "FTS5", theirs)

    ratios = "; ".join(f"{found('ratio', data=data, what='memory'):#.2g}" for data in ("wordnet", "manpages"))
    return [
        row("short texts indexed/s", "changes_per_second", what="index"),
        row("two-word query, p99 ms", "p99_us", 1e-3, what="query", kind="two words"),
        Row("index size / text size, short; long texts", ratios),
    ]
