"""Follows a table and a joined view of a PostgreSQL server that it starts itself.

Seeded transactions run beside kills of the followers, of troupe's leader and of PostgreSQL. In the end both
collections must be equal to their sources, and no record may have gone back in time. Then the tests of
`troupe follow` run, also those that are too long for tests/run.

Exit codes: 0 fine, 1 a check failed, 2 cannot run here. TROUPE_BUILD_DIR selects another build.
"""

import argparse
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from support import conda
from support.cluster import Cluster
from support.programs import CHECKOUT, build_missing


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/long/postgres/run", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1, metavar="N", help="of the transactions and faults (default 1)")
    parser.add_argument("--faults", type=int, default=24, metavar="N", help="kills and restarts (default 24)")
    parser.add_argument("--newest", action="store_true",
                        help="take PostgreSQL 18 with pgvector from conda-forge, in the place of Debian's")
    return parser.parse_args(arguments)


def run(options: argparse.Namespace, folder: Path) -> str:
    # These need the packages that main() installs.
    from support.followers import Followed
    from support.postgres import Postgres

    from .scenario import Scenario

    with Postgres() as postgres, Cluster(folder) as cluster, Followed(postgres, cluster.start()) as followed:
        print(postgres.sql("SELECT version()")[0][0], flush=True)
        return Scenario(followed, options.seed, rows=30_000).run(options.faults)


def main(arguments: list[str]) -> int:
    options = parse(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    try:
        subprocess.run([CHECKOUT / "deploy" / "install-dependencies", "--postgres"], check=True)
        build_missing("bin/trouped", "bin/troupe")
        if options.newest:
            os.environ["TEST_POSTGRES_PROGRAMS"] = str(conda.find(None, ["postgres"], "pgvector=0.8", "postgresql=18"))
    except (subprocess.CalledProcessError, conda.NoPrograms) as error:
        print(f"tests/long/postgres/run cannot run here: {error}", file=sys.stderr)
        return 2
    folder = Path(tempfile.mkdtemp(prefix="troupe-follow-"))
    try:
        print(run(options, folder), flush=True)
    except AssertionError as error:
        print(f"FAILED: {error}\nlogs in {folder}")
        return 1
    shutil.rmtree(folder)
    tests = [*sorted(CHECKOUT.glob("tests/process/test_follow*.py")), CHECKOUT / "tests/process/long_follow.py"]
    return min(1, subprocess.run([sys.executable, "-B", "-m", "pytest", "-q", "-p", "no:cacheprovider", *tests],
                                 check=False).returncode)
