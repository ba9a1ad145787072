"""tests/long/nemesis/run: runs real nodes under real faults and checks the recorded history of their clients.

Needs root. Each node has its own network namespace. The faults are:

  kill, kill-leader, power-off   kill -9 of one node or all. The page cache survives; tests/long/durability/run drops unsynced
                                 data
  stop                           SIGSTOP for a few seconds
  partition, isolated-leader, one-way
                                 packets are silently lost, in both directions or one
  slow-disk, full-disk           fdatasync takes 20 to 400 ms longer; a tmpfs of 192 MiB is filled
  clock                          the wall clock jumps by 1 s to 10 min, either way
  throttle, throttle-and-break   large values at 10 or 50 Mbit/s; the second also kills or pauses a node
  rolling-restart, transfer, members
                                 clean restarts; leadership transfer; a node is replaced

Within a minute of each repair, writes must work and all nodes be up to date. Three clients each of HTTP, gRPC and C++
record one history for tests/checkers; an undecided history fails too. Three gRPC watchers move from node to node.
Their events must be equal, chain by their previous values, contain every acknowledged write and no refused one, and
lead to the final state. Four processes compete for a lock while they are paused and killed, and guarded writes must
follow their fencing tokens. Four clients of etcd's Lock service cancel calls or let them time out, and repeat them
with the same lease at another node. While its lease lasts, a holder must be the only one and keep its key until it
unlocks, and the revisions of Lock's answers must rise. With --access, clients are restricted users, and no node may
refuse a new token or accept a revoked one.

Exit codes: 0 fine, 1 anomaly, 2 cannot run here.
"""

import argparse
import collections
import json
import os
import pathlib
import random
import shutil
import signal
import subprocess
import tempfile
import time
from urllib.parse import urlencode

from support.programs import build_missing, program

from . import access, transactions, watches
from .backends import CafBackend, HttpBackend
from .etcd_backend import EtcdBackend
from .etcd_lock_history import EtcdLockHistory
from .etcd_locks import EtcdLockClient, wait_until_tested
from .faults import FAULTS, World
from .lock_history import LockHistory
from .locks import LEASES_LEVEL, LockClient, wait_without_leases
from .network import CannotIsolate, Network
from .nodes import Cluster
from .records import Operation, Recorder, now
from .workload import ACCOUNTS, FINAL_PREFIXES, OPENING, Client, Shared, cells_of, opening

PROGRAMS = ["bin/trouped", "tests/check_history", "tests/nemesis_client", "lib/libslowsync.so", "lib/libshiftedclock.so",
            "lib/libmanycores.so"]


def parse(arguments):
    parser = argparse.ArgumentParser(prog="tests/long/nemesis/run", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--minutes", type=float, default=1.0)
    parser.add_argument("--seed", type=int, default=None, help="chooses faults and operations, but not the timing")
    parser.add_argument("--faults", default=",".join(FAULTS), help="comma-separated; any of: " + ", ".join(FAULTS))
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--clients", type=int, default=9, help="a third each use HTTP, gRPC (etcd's protocol) and CAF")
    parser.add_argument("--pause-ms", type=float, default=5.0, help="average pause of a client between two operations")
    parser.add_argument("--stale-reads", action="store_true", help="negative control: reads over HTTP and gRPC are stale, and the checkers have to find that")
    parser.add_argument("--ignore-lost", action="store_true", help="negative control: holders are paused or their keys deleted, and go on although the lock is lost, "
                        "and the overlap has to be found")
    parser.add_argument("--access", action="store_true", help="with access control; a further client makes and revokes tokens")
    parser.add_argument("--keep", action="store_true", help="keep logs and history also when nothing was wrong")
    options = parser.parse_args(arguments)
    options.caf_clients = options.etcd_clients = options.etcd_locks = True
    options.faults = [name for name in options.faults.split(",") if name]
    unknown = set(options.faults) - set(FAULTS)
    if unknown:
        parser.error(f"no such fault: {', '.join(sorted(unknown))}")
    if not 3 <= options.nodes <= 15 or options.clients < 1 or options.minutes <= 0:
        parser.error("at least three nodes (at most 15), one client and some time")
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(1 << 32)
    return options


class Run:
    def __init__(self, options, folder, network):
        self.options = options
        self.random = random.Random(options.seed)
        self.history_path = folder / "history.txt"
        self.claims = watches.Claims()
        self.recorder = Recorder(self.history_path, [("acct/", OPENING * len(ACCOUNTS))], self.claims.add)
        self.shared = Shared(self.recorder)
        self.cluster = Cluster(network.tag, folder, network, etcd=options.etcd_clients)
        self.world = World(self.cluster, self.shared, self.random)
        self.clients = []
        self.etcd_backends = []
        self.watchers = []
        self.holders = []
        self.locks = LockHistory()
        self.etcd_holders = []
        self.etcd_locks = EtcdLockHistory()
        self.tokens = None
        self.faults = collections.Counter()
        self.problems = []

    def go(self):
        self.cluster.start()
        level = self.cluster.wait_newest_level()
        if self.options.access:
            access.turn_on(self.cluster)
            self.tokens = access.TokenClient(self.cluster, self.shared, self.random.getrandbits(64))
        self._open_accounts()
        for number in range(self.options.clients):
            self.clients.append(Client(self.shared, self._backend(number), self.random.getrandbits(64), self.options.pause_ms / 1000))
        if self.options.etcd_clients:
            self.watchers = [watches.Watcher(self.cluster.nodes, self.shared, self.random.getrandbits(64)) for _ in range(3)]
        if level >= LEASES_LEVEL:
            self.holders = [LockClient(language, self.cluster, self.shared, self.locks, self.random.getrandbits(64), self.options.ignore_lost)
                            for language in ("Python", "C++" if self.options.caf_clients else "Python") * 2]
        if self.options.etcd_locks:
            self.etcd_holders = [EtcdLockClient(self.cluster.nodes, self.shared, self.etcd_locks, self.random.getrandbits(64), self.options.ignore_lost)
                                 for _ in range(4)]
        threads = self.clients + self.holders + self.etcd_holders + ([self.tokens] if self.tokens else [])
        for client in threads + self.watchers:
            client.start()
        try:
            self._break_things()
            if self.etcd_holders:
                wait_until_tested(self.etcd_locks, self.shared)
        finally:
            self.shared.stop.set()
            for client in threads:
                client.join(timeout=60)
        hanging = sum(client.is_alive() for client in threads)
        if hanging:
            self.problems.append(f"{hanging} clients hang")
        self.problems += self.shared.errors + self.locks.judge()
        if self.holders and not self.locks.writes():
            self.problems.append("nothing was written under a lock, so locks were not tested")
        if self.etcd_holders:
            self.problems += self.etcd_locks.judge() + self.etcd_locks.untested()
        if self.etcd_backends and not any(backend.answered for backend in self.etcd_backends):
            self.problems.append("no call over gRPC was answered")
        if level >= transactions.LEVEL:
            # Refusals below a feature level are recorded as failures, which no checker objects to.
            counts = self.recorder.counts
            self.problems += [f"every {kind} failed, so it was not tested" for kind in (*transactions.KINDS, "count", "past_count")
                              if counts[kind, "failed"] >= 20 and not counts[kind, "ok"]]

    def _backend(self, number):
        if self.options.caf_clients and number % 3 == 2:
            return CafBackend(self.cluster)
        if self.options.etcd_clients and number % 3 == 1:
            self.etcd_backends.append(EtcdBackend(self.cluster.nodes, number // 3, stale_reads=self.options.stale_reads))
            return self.etcd_backends[-1]
        return HttpBackend(self.cluster.nodes, number + number // 3, stale_reads=self.options.stale_reads)

    def _open_accounts(self):
        client, backend = self.recorder.new_client(), HttpBackend(self.cluster.nodes, 0)
        for _ in range(20):
            operation, called = opening(), now()
            backend.execute(operation)
            self.recorder.record(client, operation, called, now())
            if operation.outcome != "failed":
                break
        backend.close()
        assert operation.outcome == "ok", f"the accounts could not be opened: {operation.outcome}"

    def _break_things(self):
        end = time.monotonic() + self.options.minutes * 60
        deck = []
        while time.monotonic() < end and not self.shared.errors:
            if not deck:
                deck = [name for name in self.options.faults for _ in range(FAULTS[name][1])]
                self.random.shuffle(deck)
            if not deck:
                time.sleep(0.2)
                continue
            name = deck.pop()
            began = time.monotonic()
            try:
                FAULTS[name][0](self.world)
                self.cluster.check_alive()
                self.world.recover()
            except AssertionError as error:
                raise AssertionError(f"{name}: {error}") from None
            self.faults[name] += 1
            print(f"{time.strftime('%H:%M:%S')} {name}, {time.monotonic() - began:.1f} s", flush=True)
            time.sleep(self.random.uniform(0.2, 1))

    def finish(self):
        """Removes all faults, waits until the nodes are at rest, and records the whole state of each."""
        self.cluster.heal()
        if self.holders or self.etcd_holders:
            wait_without_leases(self.cluster)
        self.cluster.wait_settled(120)
        states = {}
        for node in self.cluster.nodes:
            states[node.id] = content(node)
            for prefix in FINAL_PREFIXES:
                cells, revision, called, returned = states[node.id]
                read = Operation("final", node=node.id, word=prefix, revision=revision,
                                 reads=[cell for key, found in cells.items() if key.startswith(prefix) for cell in cells_of(key, *found)])
                self.recorder.record(self.recorder.new_client(), read, called, returned)
        first = states[self.cluster.nodes[0].id]
        for name, state in states.items():
            if state[:2] != first[:2]:
                differing = sorted(key for key in {**state[0], **first[0]} if state[0].get(key) != first[0].get(key))
                self.problems.append(f"{name} holds another state: {differing[:10]}")
        self._read_lists()
        if self.watchers:
            self._judge_watches(*first[:2])
        if self.tokens:
            self.problems += self.tokens.judge()

    def _judge_watches(self, cells, revision):
        for watcher in self.watchers:
            watcher.finish(revision)
        self.problems += [error for error in self.shared.errors if error not in self.problems]
        final = {key: mod_revision for key, (_, mod_revision) in cells.items()}
        self.problems += watches.judge([watcher.events for watcher in self.watchers], self.claims, final)

    def _read_lists(self):
        reader = Client(self.shared, HttpBackend(self.cluster.nodes, 0), 0, 0)
        for key in self.shared.list_keys():
            if reader.read_list(key) is None:
                self.problems.append(f"{key} cannot be read at the end")
        reader.close()

    def judge(self):
        """Runs check_history; returns the number of acknowledged writes that were lost."""
        self.recorder.close()
        done = subprocess.run([program("check_history", "tests"), self.history_path], capture_output=True, text=True, timeout=600)
        print(done.stdout[done.stdout.index("verdict:"):] if "verdict:" in done.stdout else done.stdout + done.stderr)
        if done.returncode != 0:
            self.problems.append(f"check_history: exit code {done.returncode}")
        return done.stdout.count("\nlost:")

    def close(self):
        self.shared.stop.set()
        for watcher in self.watchers:
            watcher.stop.set()
        for client in self.clients:
            client.close()
        self.cluster.close()


def text_of(value):
    """The bytes of a value as text; counters are JSON numbers."""
    return value if isinstance(value, str) else json.dumps(value)


def content(node):
    """The whole state of one node: key -> (value, mod revision), its revision, and the times of the first request and the last answer."""
    cells, cursor, called = {}, None, now()
    while True:
        parameters = {"limit": 1000, "consistency": "stale", **({"cursor": cursor} if cursor else {})}
        status, body = node.request("GET", "/v1/kv?" + urlencode(parameters), timeout=10)
        assert status == 200, body
        page = json.loads(body)
        cells.update((item["key"], (text_of(item["value"]), item["mod_revision"])) for item in page["items"])
        cursor = page["cursor"]
        if not cursor:
            return cells, page["revision"], called, now()


def percentile(values, share):
    return sorted(values)[min(len(values) - 1, int(len(values) * share))]


def print_result(run, lost, seconds):
    print(f"\nseed {run.options.seed}, {run.options.nodes} nodes, {seconds:.0f} s")
    total = sum(run.recorder.counts.values())
    print(f"operations: {total}")
    for kind in sorted({kind for kind, _ in run.recorder.counts}):
        print(f"  {kind:10}" + "".join(f"{run.recorder.counts[kind, outcome]:9} {outcome}" for outcome in ("ok", "failed", "unknown")))
    if run.watchers:
        print(f"gRPC: {sum(backend.answered for backend in run.etcd_backends)} calls answered; {len(run.watchers)} watchers saw "
              f"{len(run.watchers[0].events)} events each, on {sum(watcher.streams for watcher in run.watchers)} streams")
    if run.holders:
        print(f"locks: {run.locks.summary()}")
    if run.etcd_holders:
        print(f"etcd's Lock service: {run.etcd_locks.summary()}")
    if run.world.large_values.sent:
        print(f"large values: {run.world.large_values.sent} sent, {run.world.large_values.compared} read back from every node")
    if run.faults["throttle"]:
        print(f"elections while slow links were the only fault: {run.world.throttled_elections}")
    if run.tokens:
        print(f"tokens: {len(run.tokens.revoked)} made, used and revoked")
    print("faults: " + ", ".join(f"{name} {run.faults[name]}" for name in FAULTS if run.faults[name]))
    for fault, gaps in sorted(run.world.gaps.items()):
        print(f"without a leader after {fault} ({len(gaps)} times): p50 {percentile(gaps, 0.5):.2f} s, p99 {percentile(gaps, 0.99):.2f} s, "
              f"longest {max(gaps):.2f} s")
    print(f"anomalies: {len(run.problems)}, lost: {lost}")
    for problem in run.problems:
        print(f"  {problem}")


def run_and_judge(run):
    """Runs the clients and faults, checks the history and prints the result. run.problems is empty when nothing was wrong."""
    began = time.monotonic()
    try:
        run.go()
        run.finish()
    except AssertionError as error:
        run.problems.append(str(error))
    lost = run.judge()
    print_result(run, lost, time.monotonic() - began)


def interrupted(*_):
    raise KeyboardInterrupt


def main(arguments):
    options = parse(arguments)
    if os.geteuid() != 0:
        print("tests/long/nemesis/run: network namespaces need root")
        return 2
    build_missing(*PROGRAMS)
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, interrupted)
    tag = f"{random.SystemRandom().randrange(1 << 20):05x}"
    try:
        network = Network(tag, [f"n{number + 1}" for number in range(options.nodes)])
    except (CannotIsolate, FileNotFoundError) as error:
        print(f"tests/long/nemesis/run: cannot make network namespaces here: {error}")
        return 2
    folder = pathlib.Path(tempfile.mkdtemp(prefix=f"troupe-nemesis-{tag}-"))
    keep = True
    run = None
    try:
        print(f"tests/long/nemesis/run --minutes {options.minutes:g} --seed {options.seed} --faults {','.join(options.faults)} --nodes {options.nodes}"
              + " --access" * options.access + " --ignore-lost" * options.ignore_lost, flush=True)
        run = Run(options, folder, network)
        run_and_judge(run)
        keep = options.keep or bool(run.problems)
        return 1 if run.problems else 0
    except KeyboardInterrupt:
        keep = options.keep
        print("interrupted")
        return 130
    finally:
        if run is not None:
            run.close()
        network.close()
        if keep:
            print(f"logs and history: {folder}")
        else:
            shutil.rmtree(folder, ignore_errors=True)
