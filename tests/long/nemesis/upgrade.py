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
from support.other_commit import build_commit, last_release, releases, short_name
from support.programs import CHECKOUT, build_missing, program

from . import js_client
from .main import PROGRAMS, Run, run_and_judge
from .network import CannotIsolate, Network


def parse(arguments):
    parser = argparse.ArgumentParser(prog="tests/upgrade", description="Replaces the nodes of an earlier commit by those of this checkout while clients work, goes back, and "
                                     "forward again; then once more with all nodes stopped. Needs root and the history of git. "
                                     "Exit codes: 0 fine, 1 anomaly, 2 cannot run here.",
                                     epilog="The clients are those of tests/long/nemesis/run, with etcd's protocol if the earlier build serves it. "
                                     "The JavaScript client meanwhile counts, watches, and searches a collection by words and vectors. "
                                     "The feature level is held while the nodes are replaced, and each time one node is killed instead "
                                     "of stopped. Then the test raises the level, compares the replicas, and checks that the earlier "
                                     "build refuses the directory.")
    parser.add_argument("--from", dest="earlier", metavar="COMMIT", help="the earlier commit (default: each release); "
                        "one before the last release is upgraded only with all nodes stopped")
    parser.add_argument("--from-build", metavar="FOLDER", help="a build folder with the earlier bin/trouped, in place of --from")
    parser.add_argument("--pause-s", type=float, default=3.0, help="how long clients work after each step")
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1 << 32))
    options = parser.parse_args(arguments)
    # Options that long.nemesis.main.Run reads.
    options.nodes, options.clients, options.pause_ms, options.stale_reads, options.minutes, options.faults = 3, 6, 5.0, False, 0, []
    options.access = options.ignore_lost = False
    options.etcd_locks = False  # in 0.3.0, a Lock call that is given up may delete the key of its repetition
    if options.earlier and options.from_build:
        parser.error("--from and --from-build exclude each other")
    return options


def kinds_from(commit):
    """A running cluster is upgraded from the last release, and a stopped one from any."""
    is_recent = subprocess.run(["git", "-C", CHECKOUT, "merge-base", "--is-ancestor", last_release(), commit], check=False).returncode == 0
    return (WhileItWorks, WithAStop) if is_recent else (WithAStopAfterAMistake,)


def trouped_of(commit):
    print(f"building {commit}", flush=True)
    return str(build_commit(short_name(commit)) / "bin" / "trouped")


def upgrades(options):
    """Each kind of upgrade with the server that it begins with."""
    if options.from_build:
        earlier = program("trouped", build=pathlib.Path(options.from_build).resolve())
        return [(WhileItWorks, earlier), (WithAStop, earlier)]
    servers = {commit: trouped_of(commit) for commit in ([options.earlier] if options.earlier else releases().values())}
    return [(kind, server) for commit, server in servers.items() for kind in kinds_from(commit)]


def accepts(trouped, lines):
    """Whether a server knows these lines, which follow the table of a node in its cluster file."""
    with tempfile.TemporaryDirectory() as folder:
        config = pathlib.Path(folder, "cluster.toml")
        config.write_text(f'[cluster]\nname = "c"\n[[node]]\nid = "n"\npeer = "127.0.0.1:7000"\nhttp = "127.0.0.1:8000"\ndata_dir = "{folder}/n"\n{lines}\n')
        return subprocess.run([trouped, "--config", config, "--node", "n", "--check-config"], capture_output=True, timeout=60, check=False).returncode == 0


class Upgrade(Run):
    """Runs clients while _break_things() replaces nodes."""

    def __init__(self, options, folder, network, earlier):
        options.etcd_clients = accepts(earlier, 'etcd = "127.0.0.1:2379"')
        super().__init__(options, folder, network)
        self.earlier = earlier
        self.this = program("trouped")
        for node in self.cluster.nodes:
            node.program = earlier

    def say(self, what):
        print(f"{time.strftime('%H:%M:%S')} {what}", flush=True)

    def replace(self, node, by, killed):
        if killed:
            node.kill()
        else:
            code = node.terminate()
            assert code == 0, f"{node.id} ended with code {code}; its log:\n{node.process.log()}"
        node.program = by
        node.start()
        self.cluster.wait_caught_up(60)
        self.work()

    def work(self):
        """Lets the clients work. Large values are among the writes, because the versions may differ in how they send them."""
        with self.world.large_values.being_written():
            time.sleep(self.options.pause_s)
        self.world.large_values.check_and_delete()

    def compare(self):
        """Nodes that have applied the log with two versions must hold the same state."""
        self.say(self.cluster.command("verify").splitlines()[0])

    def replace_all(self, by, what):
        """One node is killed, since a version finds other files after a crash than after a clean stop."""
        leader, killed = self.cluster.leader(), self.random.choice(self.cluster.nodes)
        for node in sorted(self.cluster.nodes, key=lambda node: node is leader):
            self.replace(node, by, node is killed)
            self.say(f"{node.id} {'was killed and ' if node is killed else ''}runs {what}")


class WhileItWorks(Upgrade):
    """Replaces one node after the other, then back, then forward again. After the feature level has risen the earlier version refuses the folder."""

    def __init__(self, options, folder, network, earlier):
        super().__init__(options, folder, network, earlier)
        with open(self.cluster.config_path, "a", encoding="utf-8") as config:
            config.write(js_client.SETTINGS)

    def _break_things(self):
        with js_client.working(self.cluster):
            self._there_and_back()

    def _there_and_back(self):
        self.work()
        before = self.cluster.level()
        assert before is not None, "the nodes do not agree on a feature level"
        self.cluster.command("upgrade", "--hold")
        self.replace_all(self.this, "this version, the level is held")
        assert self.cluster.level() == before, f"the level rose to {self.cluster.level()} though it is held"
        self.compare()
        self.replace_all(self.earlier, "the earlier version again")
        self.replace_all(self.this, "this version")
        print(self.cluster.command("upgrade", "--release"), end="")
        newest = self.cluster.wait_newest_level()
        self.say(f"feature level {before} -> {newest}")
        self.work()
        self.compare()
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
        self.compare()


class WithAStopAfterAMistake(WithAStop):
    """First replaces one node of a running cluster that is too old for that. The others have to go on."""

    def _break_things(self):
        node, *others = self.cluster.nodes
        self.work()
        node.terminate()
        node.program = self.this
        node.start()
        wait_until(lambda: "stop all nodes and upgrade them together" in node.process.log(), 30, "the advice")
        time.sleep(self.options.pause_s)  # The clients go on.
        assert all(other.alive_or_fail() for other in others)
        assert b"before 0.7.0" in node.request("GET", "/readyz")[1]
        self.say(f"{node.id} runs this version alone, and says what to do")
        super()._break_things()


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
        steps = upgrades(options)
        js_client.build()
    except (ValueError, RuntimeError, FileNotFoundError) as error:
        print(f"tests/upgrade: {error}")
        return 2
    fine = True
    for kind, earlier in steps:
        print(f"\n== From {earlier}\n{kind.__doc__}", flush=True)
        options.caf_clients = kind is WhileItWorks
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
