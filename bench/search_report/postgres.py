"""A PostgreSQL server for one measurement. Needs the Python that `stores.py` installs."""

# mypy: allow-untyped-calls

import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import psycopg  # type: ignore[import]
from against_lib import processor


class Postgres:
    def __init__(self, directory: Path) -> None:
        self._server = int((directory / "data/postmaster.pid").read_text().split()[0])
        self.db = psycopg.connect(host=str(directory), user="bench", dbname="postgres", autocommit=True)

    def cpu_seconds(self) -> float:
        """Of all its processes, including the workers that have ended."""
        own = Path(f"/proc/{self._server}")
        ticks = sum(map(int, (own / "stat").read_text().rpartition(") ")[2].split()[13:15]))
        children = (own / f"task/{self._server}/children").read_text().split()
        return float(ticks / os.sysconf("SC_CLK_TCK") + sum(processor.seconds(int(pid)) for pid in children))


@contextlib.contextmanager
def running() -> Iterator[Postgres]:
    """It listens only on a socket in its own directory."""
    user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses root
    with tempfile.TemporaryDirectory() as directory:
        def control(*words: str) -> None:
            subprocess.run([str(Path(sys.executable).with_name("pg_ctl")), "-D", "data", *words], cwd=directory,
                           user=user, check=True, stdout=subprocess.DEVNULL)

        if user:
            shutil.chown(directory, user)
        control("initdb", "-o", "-U bench -A trust")
        control("start", "-l", "log", "-o", f"-h '' -k {directory} -B 2GB --maintenance_work_mem=2GB --autovacuum=off")
        try:
            yield Postgres(Path(directory))
        finally:
            control("stop", "-m", "immediate")
