"""A node beside pgvector and faiss. The comparison itself, `vector_race.py`, runs in the Python that has them."""

import argparse
import json
import os
import subprocess
from pathlib import Path

from figures import CHECKOUT, Row
from support import conda  # type: ignore[import]

PACKAGES = ("pgvector=0.8", "postgresql=18", "faiss-cpu=1.10", "psycopg", "numpy", "python=3.12")
PEERS = ["pgvector 0.8", "PostgreSQL 18", "faiss 1.10"]
SHAPES = ((10_000, 1_536), (50_000, 768), (10_000, 0))


def rows(options: argparse.Namespace) -> list[Row]:
    python = conda.find(options.programs, ["python", "pg_ctl"], *PACKAGES) / "python"
    # Idle threads of numpy and faiss would spin, at the expense of faiss' CPU time.
    environment = {**os.environ, "PYTHONPATH": f"{CHECKOUT}/bench:{CHECKOUT}/tests/process",
                   "OMP_WAIT_POLICY": "passive", "OPENBLAS_NUM_THREADS": "1"}
    found = []
    for shape in [(5_000, 768)] if options.quick else SHAPES:
        arguments = map(str, (options.folder, options.rounds, *shape))
        subprocess.run([python, "-Bm", "search_report.vector_race", *arguments], env=environment, check=True)
        found += [Row(**row | {"spread": ()}) for row in json.loads(Path(options.folder, "rows.json").read_text())]
    return found
