"""Tests the features together: plays seeded sequences of writes, changes of collections, restores and restarts on real
nodes, and compares every way of reading, and what mock embedding endpoints receive, with a plain model.

Each seed starts one or three voters, a read replica and two mock endpoints, and plays its steps one at a time. They are
writes of every kind, syncs, dumps, restores, changes of collections and models, restarts, kills, and changes of
[storage] values. After each step, the model is compared with the answer, a watch with a filter, and the texts that the
endpoints have received. At random, and on every node at the end, it is compared with gets, scans, counts, collections,
etcd's range, MCP, searches by words, filters and vectors, the buckets and statistics of facets, and pages without a
snapshot. One search turns its pages between the other steps, on any node.

The readers are an administrator, a user with one prefix, and a tenant whose signed token has a filter. After a restore
the model takes the collections from the cluster, and demands that no key has lost its client vector or its protection
from indexing and embedding. The endpoints never fail, and the quota is never full.

A failure is shrunk, and printed as lines that --replay takes. The logs of its first occurrence are kept.

Exit codes: 0 fine, 1 a check failed, 2 cannot run here.
"""

import argparse
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from support.programs import build_missing, program

from .run import play
from .sequences import draw, shrink

STEPS = 80


def parse(arguments):
    parser = argparse.ArgumentParser(prog="tests/long/crossing/run", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=os.environ.get("TROUPE_SEED"),
                        help="the first seed; by default TROUPE_SEED, or a random one")
    parser.add_argument("--seeds", type=int, help="how many consecutive seeds; by default 10, or 1 if a seed is given")
    parser.add_argument("--steps", type=int, default=STEPS, help="the length of a sequence (%(default)s)")
    parser.add_argument("--build", type=Path, metavar="DIRECTORY", help="by default TROUPE_BUILD_DIR, or build/release")
    parser.add_argument("--replay", type=argparse.FileType(), metavar="FILE", help="play the steps of this file")
    parser.add_argument("--shrink-seconds", type=float, default=180, metavar="SECONDS",
                        help="the time for shrinking one failure (%(default)s)")
    parser.add_argument("--keep-going", action="store_true",
                        help="go on after a failure, and shrink only the first one of each check")
    return parser.parse_args(arguments)


def shrunk(failure, seconds):
    deadline = time.monotonic() + seconds

    def fails(steps):
        nonlocal failure
        if time.monotonic() >= deadline:
            return False
        with tempfile.TemporaryDirectory(prefix="troupe-crossing-") as folder:
            other = play(steps, Path(folder))
        if other and other.check == failure.check:
            failure = other
        return failure is other

    shrink(failure.steps, fails)
    return failure


def sequences(options):
    if options.replay:
        return {options.replay.name: [json.loads(line) for line in options.replay if line.strip()]}
    first, count = (random.randrange(10**9), 10) if options.seed is None else (options.seed, 1)
    return {f"seed {seed}": draw(seed, options.steps) for seed in range(first, first + (options.seeds or count))}


def main(arguments):
    options = parse(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    if options.build:
        os.environ["TROUPE_BUILD_DIR"] = str(options.build.resolve())
    try:
        build_missing("bin/trouped", "bin/troupe", "bin/troupe-recover")
        program("trouped")
    except (FileNotFoundError, subprocess.CalledProcessError) as error:
        print(f"tests/long/crossing/run cannot run here: {error}", file=sys.stderr)
        return 2
    passed, failed = 0, []
    for name, steps in sequences(options).items():
        print(f"{name}: ", end="", flush=True)
        folder, began = Path(tempfile.mkdtemp(prefix="troupe-crossing-")), time.monotonic()
        failure = play(steps, folder)
        if not failure:
            print(f"passed in {time.monotonic() - began:.1f} s", flush=True)
            shutil.rmtree(folder)
            passed += 1
            continue
        print(f"FAILED after {len(failure.steps)} steps {failure.message}\nThe logs are in {folder}.", flush=True)
        if failure.check not in failed:
            short = shrunk(failure, options.shrink_seconds)
            print(f"These lines, as a file for --replay, fail {short.message}",
                  *(json.dumps(step, ensure_ascii=False) for step in short.steps), sep="\n  ", flush=True)
        failed.append(failure.check)
        if not options.keep_going:
            break
    print(f"{passed} passed, {len(failed)} failed")
    return 1 if failed else 0
