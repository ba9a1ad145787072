"""tests/upgrade: replaces nodes of an earlier commit by nodes of this one under load, and checks the history of the clients."""

import argparse
import os
import pathlib
import random
import shutil
import subprocess
import tempfile
import time

from support.deadline import wait_until
from support.other_commit import build_commit, short_name
from support.programs import CHECKOUT, build_missing, program

from .main import PROGRAMS, Run, run_and_judge
from .network import CannotIsolate, Network

LEVELS_CAME_WITH = "base/feature_level.hpp"


def parse(arguments):
    parser = argparse.ArgumentParser(prog="tests/upgrade", description="Replaces the nodes of an earlier commit by those of this checkout while clients work, goes back, and "
                                     "forward again; then from the last commit without feature levels, with all nodes stopped. Needs root and the history of git. "
                                     "Exit codes: 0 fine, 1 anomaly, 2 cannot run here.")
    parser.add_argument("--from", dest="earlier", metavar="COMMIT", help="the earlier commit (default: the oldest from which a running cluster can be upgraded)")
    parser.add_argument("--pause-s", type=float, default=3.0, help="how long clients work after each step")
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1 << 32))
    options = parser.parse_args(arguments)
    # Options that nemesis_lib.main.Run reads.
    options.nodes, options.clients, options.pause_ms, options.stale_reads, options.minutes, options.faults = 3, 6, 5.0, False, 0, []
    return options


def commit_that_added(path):
    found = subprocess.run(["git", "-C", CHECKOUT, "log", "--diff-filter=A", "--format=%H", "--", path], capture_output=True, text=True, check=True).stdout.split()
    if not found:
        raise ValueError(f"git does not know when {path} came; this needs a clone with its history")
    return found[-1]


def trouped_of(commit):
    print(f"building {commit}", flush=True)
    return str(build_commit(short_name(commit)) / "bin" / "trouped")


class Upgrade(Run):
    """Runs clients while steps() replaces nodes."""

    def __init__(self, options, folder, network, earlier):
        super().__init__(options, folder, network)
        self.earlier = earlier
        self.this = program("trouped")
        for node in self.cluster.nodes:
            node.program = earlier

    def say(self, what):
        print(f"{time.strftime('%H:%M:%S')} {what}", flush=True)

    def replace(self, node, by):
        code = node.terminate()
        assert code == 0, f"{node.id} ended with code {code}; its log:\n{node.process.log()}"
        node.program = by
        node.start()
        self.cluster.wait_caught_up(60)
        time.sleep(self.options.pause_s)

    def replace_all(self, by, what):
        leader = self.cluster.leader()
        for node in sorted(self.cluster.nodes, key=lambda node: node is leader):
            self.replace(node, by)
            self.say(f"{node.id} runs {what}")

    def level(self):
        levels = {(node.status() or {}).get("feature_level") for node in self.cluster.nodes}
        return levels.pop() if len(levels) == 1 else None

    def command(self, *words):
        files = [f"{self.cluster.certificates}/{name}" for name in ("client.pem", "client-key.pem", "ca.pem")]
        tls = [word for pair in zip(("--certificate", "--key", "--ca"), files) for word in pair]
        endpoints = ["--endpoints", ",".join(self.cluster.peers())]
        done = subprocess.run([program("troupe"), *words, *endpoints, *tls], capture_output=True, text=True, timeout=60, check=False)
        assert done.returncode == 0, f"troupe {' '.join(words)}: {done.returncode} {done.stdout}{done.stderr}"
        return done.stdout


class WhileItWorks(Upgrade):
    """Replaces one node after the other, then back, then forward again. After the feature level has risen the earlier version refuses the folder."""

    def _break_things(self):
        before = self.level()
        assert before is not None, "the nodes do not agree on a feature level"
        self.command("upgrade", "--hold")
        self.replace_all(self.this, "this version, the level is held")
        assert self.level() == before, f"the level rose to {self.level()} though it is held"
        self.replace_all(self.earlier, "the earlier version again")
        self.replace_all(self.this, "this version")
        print(self.command("upgrade", "--release"), end="")
        newest = min(member["known_feature_level"] for member in self.cluster.leader().status()["members"])
        wait_until(lambda: self.level() == newest, 30, f"feature level {newest} is in force")
        self.say(f"feature level {before} -> {newest}")
        time.sleep(self.options.pause_s)
        if newest > before:
            self._cannot_go_back(self.cluster.nodes[0])

    def _cannot_go_back(self, node):
        node.terminate()
        node.program = self.earlier
        node.start()
        code = node.process.wait(30)
        assert code == 2, f"the earlier version ended with code {code} on a folder of a later one; its log:\n{node.process.log()}"
        self.say(f"{node.id}: the earlier version refuses the folder: {node.process.log().strip().splitlines()[-1]}")
        node.program = self.this
        node.start()
        self.cluster.wait_caught_up(60)


class WithAStop(Upgrade):
    """Stops all nodes, replaces them and starts them."""

    def _break_things(self):
        time.sleep(self.options.pause_s)
        for node in self.cluster.nodes:
            node.terminate()
        for node in self.cluster.nodes:
            node.program = self.this
            node.start()
        self.cluster.wait_caught_up(60)
        self.say("all nodes were stopped and run this version")
        time.sleep(self.options.pause_s)


def judged(kind, options, network, earlier):
    """Runs one kind of upgrade; True when nothing was lost and nothing went wrong."""
    folder = pathlib.Path(tempfile.mkdtemp(prefix=f"troupe-upgrade-{network.tag}-"))
    run, keep = None, True
    try:
        run = kind(options, folder, network, earlier)
        run_and_judge(run)
        keep = bool(run.problems)
        return not run.problems
    finally:
        if run is not None:
            run.close()
        if keep:
            print(f"logs and history: {folder}")
        else:
            shutil.rmtree(folder, ignore_errors=True)


def main(arguments):
    options = parse(arguments)
    if os.geteuid() != 0:
        print("tests/upgrade: network namespaces need root")
        return 2
    build_missing(*PROGRAMS, "bin/troupe")
    try:
        first = commit_that_added(LEVELS_CAME_WITH)
        steps = [(WhileItWorks, trouped_of(options.earlier or first)), (WithAStop, trouped_of(f"{first}^"))]
    except ValueError as error:
        print(f"tests/upgrade: {error}")
        return 2
    fine = True
    for kind, earlier in steps:
        print(f"\n== {kind.__doc__}", flush=True)
        options.caf_clients = kind is WhileItWorks
        options.access = False
        options.lock_clients = 0  # the earlier version may know no leases
        tag = f"{random.SystemRandom().randrange(1 << 20):05x}"
        try:
            network = Network(tag, [f"n{number + 1}" for number in range(options.nodes)])
        except (CannotIsolate, FileNotFoundError) as error:
            print(f"tests/upgrade: cannot make network namespaces here: {error}")
            return 2
        try:
            fine = judged(kind, options, network, earlier) and fine
        finally:
            network.close()
    return 0 if fine else 1
