"""A node beside PostgreSQL, pgvector and faiss. The comparisons themselves run in the Python that has those."""

import argparse
import json
import os
import subprocess
from pathlib import Path

from figures import CHECKOUT, Row
from support import conda  # type: ignore[import]

from .tenant_data import APPLICATIONS

PACKAGES = ("pgvector=0.8", "postgresql=18", "faiss-cpu=1.10", "psycopg", "numpy", "python=3.12")
PEERS = ["pgvector 0.8", "PostgreSQL 18", "faiss 1.10"]
SHAPES = ((10_000, 1_536), (50_000, 768), (10_000, 0))


def _race(options: argparse.Namespace, module: str, *arguments: object) -> list[Row]:
    python = conda.find(options.programs, ["python", "pg_ctl"], *PACKAGES) / "python"
    # Idle threads of numpy and faiss would spin, at the expense of faiss' CPU time.
    environment = {**os.environ, "PYTHONPATH": f"{CHECKOUT}/bench:{CHECKOUT}/tests/process:{CHECKOUT}/client/python",
                   "OMP_WAIT_POLICY": "passive", "OPENBLAS_NUM_THREADS": "1"}
    words = map(str, (options.folder, options.rounds, *arguments))
    subprocess.run([python, "-Bm", f"search_report.{module}", *words], env=environment, check=True)
    found = json.loads(Path(options.folder, "rows.json").read_text())
    return [Row(**row | {"spread": tuple(row["spread"])}) for row in found]


def rows(options: argparse.Namespace) -> list[Row]:
    shapes = [(5_000, 768)] if options.quick else SHAPES
    return [row for shape in shapes for row in _race(options, "vector_race", *shape)]


def narrow_rows(options: argparse.Namespace) -> list[Row]:
    return [row for name in APPLICATIONS for row in _race(options, "narrow_race", name, *options.records)]


def sums_rows(options: argparse.Namespace) -> list[Row]:
    return _race(options, "sums_race", max(options.records))
