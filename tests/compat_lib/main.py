"""tests/compat: programs that were written for an earlier release work with this checkout."""

import argparse
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time

from support.deadline import wait_until
from support.other_commit import build_commit, run, short_name
from support.programs import CHECKOUT, build_folder

from .record import record
from .suites import LIMIT_SECONDS, SUITES, Run

LAST_RELEASE = "e5aef94"  # 0.2.0
TARGETS = ("trouped", "troupe", "troupe-recover", "troupe_client_package")
FOLDER = CHECKOUT / "build" / "compat"  # always the same, because the compiler cache knows paths


def parse(arguments):
    parser = argparse.ArgumentParser(
        prog="tests/compat",
        description="Builds an earlier commit. Runs its command line, Python client and example programs, with their "
                    "tests, against the server of this checkout; and its examples and tests against the clients of "
                    "this checkout. Needs the history of git. Exit codes: 0 fine, 1 something broke, 2 cannot run.",
        epilog="TROUPE_BUILD_DIR: test this build, and not build/release. TROUPE_COMMITS_DIR: build earlier commits "
               "there, and not in build/commits.")
    parser.add_argument("--from", dest="earlier", metavar="COMMIT", default=LAST_RELEASE,
                        help="the earlier commit (default: %(default)s)")
    parser.add_argument("--only", action="append", choices=[suite.name for suite in SUITES], metavar="SUITE",
                        help="run this suite alone; may be repeated: %(choices)s")
    parser.add_argument("--jobs", type=int, default=2, help="suites that run at the same time (default: %(default)s)")
    parser.add_argument("--record", metavar="COMMIT",
                        help="test nothing; record data and answers of this release for tests/process/test_releases.py")
    options = parser.parse_args(arguments)
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    return options


def build_earlier(commit):
    print(f"building {commit} (the first time takes some minutes)", flush=True)
    return build_commit(short_name(commit), TARGETS)


def build_this():
    if "TROUPE_BUILD_DIR" not in os.environ:
        print("building this checkout", flush=True)
        run([CHECKOUT / "deploy" / "install-dependencies", "--tests"], CHECKOUT)
        run(["cmake", "--preset", "release"], CHECKOUT)
        run(["cmake", "--build", "--preset", "release", "--target", *TARGETS], CHECKOUT)
    if not (build_folder() / "bin" / "trouped").exists():
        raise ValueError(f"TROUPE_BUILD_DIR: there is no {build_folder() / 'bin' / 'trouped'}")
    return build_folder()


def run_suites(suites, jobs, earlier, new):
    """Prints the outcome of each suite when it ends; returns name -> outcome."""
    waiting, running, outcomes = list(suites), [], {}
    try:
        while waiting or running:
            while waiting and len(running) < jobs:
                suite = waiting.pop(0)
                running.append(Run(suite, FOLDER / suite.name, earlier, new))
            ended = wait_until(lambda: next(filter(Run.over, running), None), 2 * LIMIT_SECONDS, "a suite ends")
            running.remove(ended)
            ended.stop()
            outcome = outcomes[ended.suite.name] = ended.outcome()
            print(outcome.report, flush=True)
            if not outcome.failed:
                shutil.rmtree(ended.folder)
    finally:
        for one in running:
            one.stop()
    return outcomes


def main(arguments):
    options = parse(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # the suites end first
    suites = [suite for suite in SUITES if not options.only or suite.name in options.only]
    try:
        if options.record:
            with tempfile.TemporaryDirectory(prefix="troupe-record-") as folder:
                print(f"recorded in {record(build_earlier(options.record), pathlib.Path(folder))}")
            return 0
        earlier, new = build_earlier(options.earlier), build_this()
        started = time.monotonic()
        outcomes = run_suites(suites, options.jobs, earlier, new)
    except (ValueError, RuntimeError, OSError, subprocess.CalledProcessError) as error:
        print(f"tests/compat: cannot run: {error}", file=sys.stderr)
        return 2
    print(f"\nthe suites of {options.earlier} took {time.monotonic() - started:.0f} s")
    for suite in suites:
        if outcomes[suite.name].failed:
            print(f"FAILED {suite.name}: {suite.says}")
    passed, failed, skipped = (sum(getattr(outcome, count) for outcome in outcomes.values())
                               for count in ("passed", "failed", "skipped"))
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0
