"""tests/compat: programs that were written for the last release work with this checkout."""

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
from support.other_commit import build_commit, last_release, releases, run, short_name
from support.programs import CHECKOUT, build_folder

from .record import record
from .suites import LIMIT_SECONDS, SUITES, Run

TARGETS = ("trouped", "troupe", "troupe-recover", "troupe_client_package")
FOLDER = CHECKOUT / "build" / "compat"  # always the same, because the compiler cache knows paths


def release_named(name):
    """The version, as CHANGELOG.md has it: 0.3.0 prints another one."""
    for version, commit in releases().items():
        if name == version or name.startswith(commit):
            return version
    raise argparse.ArgumentTypeError(f"{name} is none of the releases in CHANGELOG.md: {', '.join(releases())}")


def parse(arguments):
    parser = argparse.ArgumentParser(
        prog="tests/compat",
        description="Builds the last release. Runs its command line, its clients in three languages, example "
                    "programs and tests of etcd's protocol against the server of this checkout; and its examples and "
                    "tests against the clients of this checkout. Needs the history of git. "
                    "Exit codes: 0 fine, 1 something broke, 2 cannot run.",
        epilog="TROUPE_BUILD_DIR: test this build, and not build/release. TROUPE_COMMITS_DIR: build earlier commits "
               "there, and not in build/commits.")
    parser.add_argument("--only", action="append", choices=[suite.name for suite in SUITES], metavar="SUITE",
                        help="run this suite alone; may be repeated: %(choices)s")
    parser.add_argument("--jobs", type=int, default=2, help="suites that run at the same time (default: %(default)s)")
    parser.add_argument("--record", metavar="RELEASE", type=release_named,
                        help="test nothing; record the data sets that this release lacks, by its version or commit, "
                             "for tests/process/test_releases.py")
    options = parser.parse_args(arguments)
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    return options


def build_earlier(commit, targets):
    print(f"building {commit} (the first time takes some minutes)", flush=True)
    return build_commit(short_name(commit), targets)


def build_this():
    if "TROUPE_BUILD_DIR" not in os.environ:
        print("building this checkout", flush=True)
        run([CHECKOUT / "deploy" / "install-dependencies", "--tests"], CHECKOUT)
        run([CHECKOUT / "deploy" / "fetch-model"], CHECKOUT)
        run(["cmake", "--preset", "release"], CHECKOUT)
        run(["cmake", "--build", "--preset", "release", "--target", *TARGETS], CHECKOUT)
    if not (build_folder() / "bin" / "trouped").exists():
        raise ValueError(f"TROUPE_BUILD_DIR: there is no {build_folder() / 'bin' / 'trouped'}")
    return build_folder()


def run_suites(suites, jobs, folder, earlier, new):
    """Prints the outcome of each suite when it ends; returns name -> outcome."""
    waiting, running, outcomes = list(suites), [], {}
    try:
        while waiting or running:
            while waiting and len(running) < jobs:
                suite = waiting.pop(0)
                running.append(Run(suite, folder / suite.name, earlier, new))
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


def try_last_release(suites, jobs):
    """Returns name -> outcome."""
    new = build_this()
    earlier = build_earlier(last_release(), TARGETS)
    source = earlier.parents[1]
    if lacking := [suite.name for suite in suites if not suite.files(source)]:
        raise ValueError(f"the release has no tests for {', '.join(lacking)}")
    if any(suite.with_npm for suite in suites):
        run([source / "deploy" / "install-dependencies", "--tests"], source)
    started = time.monotonic()
    outcomes = run_suites(suites, jobs, FOLDER / source.name, earlier, new)
    print(f"the suites took {time.monotonic() - started:.0f} s\n", flush=True)
    return outcomes


def main(arguments):
    options = parse(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # the suites end first
    chosen = [suite for suite in SUITES if not options.only or suite.name in options.only]
    try:
        if options.record:
            build = build_earlier(releases()[options.record], ("trouped", "troupe"))
            with tempfile.TemporaryDirectory(prefix="troupe-record-") as folder:
                for recorded in record(options.record, build, pathlib.Path(folder)):
                    print(f"recorded {recorded}")
            return 0
        outcomes = try_last_release(chosen, options.jobs)
    except (ValueError, RuntimeError, OSError, subprocess.CalledProcessError) as error:
        print(f"tests/compat: cannot run: {error}", file=sys.stderr)
        return 2
    for name, outcome in outcomes.items():
        if outcome.failed:
            print(f"FAILED {name}")
    passed, failed, skipped = (sum(getattr(outcome, count) for outcome in outcomes.values())
                               for count in ("passed", "failed", "skipped"))
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0
