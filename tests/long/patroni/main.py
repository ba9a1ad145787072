"""Runs three PostgreSQL servers under Patroni, with three nodes of troupe in the place of etcd.

Replication is synchronous, and the TTL is 7 s. After a bootstrap and a switchover, the primary must outlast a kill of
troupe's leader, and step down while all of troupe is away. Then PostgreSQL's leader and troupe's leader are killed
together. Clients write to every server throughout: no acknowledged transaction may be lost, and samples every 50 ms
must never find two primaries. With access control, Patroni's client must stay the leader when its token expires.

As a control, the last step promotes a second primary, which must be noticed.

Exit codes: 0 fine, 1 a step failed, 2 cannot run here. TROUPE_BUILD_DIR selects another build.
"""

import argparse
import contextlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable

from support.cluster import Cluster
from support.programs import CHECKOUT, build_missing

from . import watches


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/long/patroni/run", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--kills", type=int, default=10, metavar="N", help="of both leaders together (default 10)")
    parser.add_argument("--asynchronous", action="store_true",
                        help="negative control: replication is asynchronous, and the first kill must lose transactions")
    parser.add_argument("--keep", action="store_true", help="keep logs and data also if nothing was wrong")
    options = parser.parse_args(arguments)
    if options.kills < 0:
        parser.error("--kills cannot be negative")
    return options


def step(action: Callable[[], str]) -> None:
    print(f"{action.__name__.replace('_', ' ')}: ", end="", flush=True)
    began = time.monotonic()
    print(f"{action()} ({time.monotonic() - began:.1f} s)", flush=True)


def run(options: argparse.Namespace, folder: Path) -> str:
    # These need the packages that main() installs.
    from . import login
    from .scenario import Scenario

    def watch_as_patroni_does() -> str:
        watches.check(folder / "watched")
        return "from the revision read; a cancelled watch closes"

    def log_in_as_patroni_does() -> str:
        login.check(folder / "closed")
        return "with use_proxies; again when the token has ended"

    step(watch_as_patroni_does)
    step(log_in_as_patroni_does)
    with Cluster(folder / "troupe", etcd=True) as store:
        with contextlib.closing(Scenario(store.start(), folder, not options.asynchronous)) as scenario:
            for action in (scenario.bootstrap, scenario.switchover, scenario.kill_the_leader_of_troupe,
                           scenario.kill_all_of_troupe, *[scenario.kill_both_leaders] * options.kills):
                step(action)
            clients = scenario.clients
            summary = (f"{options.kills} kills: none of {len(clients.acknowledged):,} acknowledged transactions lost, "
                       f"never two primaries in {clients.looks:,} samples")
            step(scenario.as_a_control_promote_a_second_primary)
            return summary


def main(arguments: list[str]) -> int:
    options = parse(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    try:
        subprocess.run([CHECKOUT / "deploy" / "install-dependencies", "--patroni"], check=True)
        build_missing("bin/trouped")
    except subprocess.CalledProcessError as error:
        print(f"tests/long/patroni/run cannot run here: {error}", file=sys.stderr)
        return 2
    folder = Path(tempfile.mkdtemp(prefix="troupe-patroni-")).resolve()
    folder.chmod(0o711)  # the user postgres has directories in it
    print(f"logs in {folder}", flush=True)
    try:
        print(run(options, folder))
    except AssertionError as error:
        print(f"FAILED: {error}")
        return 1
    if not options.keep:
        shutil.rmtree(folder)
    return 0
