"""Runs the same cases under the same faults on three nodes of Debian's etcd and of troupe. The outcomes are equal.

TROUPE_SEED chooses the order of the faults and the nodes, and TROUPE_ETCD_ROUNDS how often each fault comes.
"""

import concurrent.futures
import contextlib
import dataclasses
import itertools
import os
import random
import signal
import time

import grpc
import pytest
from support.deadline import wait_until
from support.etcd_caller import Caller
from support.etcd_clients import TIMEOUT, GrpcClient
from support.etcd_fault_cases import CASES, Scene, a_put
from support.etcd_server import EtcdCluster

SEED = int(os.environ.get("TROUPE_SEED", 1))
ROUNDS = int(os.environ.get("TROUPE_ETCD_ROUNDS", 1))
STAGES = ("before", "during", "after")
# Of the calls during a fault that keeps the node from serving some of them.
OUTAGE_TIMEOUT = 5
# Without a leader, before those calls. With them, the outage lasts longer than any timeout within a node.
LEADERLESS_SECONDS = 8


@dataclasses.dataclass(frozen=True)
class Fault:
    victims: tuple  # places in the order of the round, where 0 is the node that is called
    killed: bool  # or else halted
    called_leads: bool = False

    @property
    def is_outage(self):
        return self.victims != (1,)


def faults_of(choose):
    def coin():
        return choose.random() < 0.5

    return [Fault((1, 2), coin(), coin()), Fault((0,), False, coin()), Fault((0,), True, coin()), Fault((1,), coin())]


def leader_of(node):
    """Returns the member id of the node and that of its leader."""
    with GrpcClient(node.etcd_address) as client:
        status = client.Status(timeout=2)
        return status.header.member_id, status.leader


def serves(node):
    with GrpcClient(node.etcd_address) as client, contextlib.suppress(grpc.RpcError):
        return client.Range(key=b"ready", timeout=1)
    return None


def outcome_of(case):
    """A failure within a case is an outcome that equals no other, so that the report names its side."""
    try:
        return next(case, None)
    except (AssertionError, grpc.RpcError) as error:
        return error


class Round:
    """One fault in one of the two clusters."""

    def __init__(self, nodes, fault, number, cases):
        self.fault, self.number, self.cases = fault, number, cases
        self._wait_until_served(nodes)
        # A single victim among the other nodes is the leader.
        self.nodes = sorted(nodes, key=lambda node: len(set(leader_of(node))) == 2)
        if not fault.called_leads:
            self.nodes[:2] = self.nodes[1::-1]
        self.victims = [self.nodes[place] for place in fault.victims]

    @staticmethod
    def _wait_until_served(nodes):
        for node in nodes:
            wait_until(lambda: serves(node), 2 * TIMEOUT, lambda: f"{node.id} serves:\n{node.process.log()}")

    def _begin_fault(self):
        for node in self.victims:
            if self.fault.killed:
                node.process.kill()
            else:
                node.process.halt()
        if len(self.victims) == 2:
            wait_until(lambda: leader_of(self.nodes[0])[1] == 0, TIMEOUT, "no leader")
            time.sleep(LEADERLESS_SECONDS)
        elif not self.fault.is_outage:
            self._wait_until_served(self.nodes[::2])

    def _end_fault(self):
        for node in self.victims:
            if self.fault.killed:
                node.start()
            else:
                os.kill(node.process.pid, signal.SIGCONT)
        self._wait_until_served(self.nodes)

    def _compact(self, client):
        revisions = [client.Put(key=b"history", value=b"%d" % value).header.revision for value in range(3)]
        client.Compact(revision=revisions[-1], physical=True)
        self._wait_until_served(self.nodes)
        return revisions[-1]

    def run(self):
        """{(case, over_json, needs_leader, stage): outcome}"""
        ways = list(itertools.product(self.cases, (False, True), (False, True)))
        with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(len(ways)) as pool:
            other = stack.enter_context(GrpcClient(self.nodes[2].etcd_address))
            compacted = self._compact(other)
            callers = [stack.enter_context(Caller(self.nodes[0], *way[1:])) for way in ways]
            numbers = range(1_000 * self.number, 1_000 * self.number + 2 * len(ways), 2)
            running = [way[0](Scene(caller, other, b"case-%d" % number, number, compacted))
                       for way, caller, number in zip(ways, callers, numbers)]
            outcomes = {}
            for stage, change in zip(STAGES, (lambda: None, self._begin_fault, self._end_fault)):
                change()
                for caller in callers:
                    caller.timeout = OUTAGE_TIMEOUT if stage == "during" and self.fault.is_outage else TIMEOUT
                if stage == "after":
                    for client in (other, *(caller.client for caller in callers)):
                        grpc.channel_ready_future(client.channel).result(TIMEOUT)
                for (case, *way), outcome in zip(ways, pool.map(outcome_of, running)):
                    outcomes[(case.__name__, *way, stage)] = outcome
            return outcomes


def differences(etcd, troupe, fault, number, cases):
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        of_etcd, of_troupe = pool.map(lambda side: Round(side.nodes, fault, number, cases).run(), (etcd, troupe))
    assert any(of_etcd.values())
    return [f"{fault}: {case}, {over_json=}, {needs_leader=}, {stage}\n  etcd:   {expected}\n  troupe: {seen}"
            for ((case, over_json, needs_leader, stage), expected), seen in zip(of_etcd.items(), of_troupe.values())
            if seen != expected]


@pytest.fixture
def sides(tmp_path, make_cluster):
    with EtcdCluster(tmp_path / "etcd") as etcd:
        yield etcd, make_cluster(etcd=True).start()


@pytest.mark.extended
def test_calls_and_streams_end_as_in_etcd(sides):
    choose = random.Random(SEED)
    faults = [fault for _ in range(ROUNDS) for fault in choose.sample(faults_of(choose), 4)]
    found = [text for number, fault in enumerate(faults, 1) for text in differences(*sides, fault, number, CASES)]
    assert not found, f"TROUPE_SEED={SEED}\n" + "\n".join(found)


def test_control_an_outcome_that_differs_from_etcd_is_detected(sides):
    """Shows that the comparison with etcd can fail."""
    def a_value(s):
        yield s.at.call("Range", key=b"differs")

    for side, value in zip(sides, (b"same", b"other")):
        wait_until(lambda: serves(side.nodes[0]), TIMEOUT, "a leader")
        with GrpcClient(side.nodes[0].etcd_address) as client:
            client.Put(key=b"differs", value=value)
    found = differences(*sides, Fault((), False), 1, [a_put, a_value])
    assert len(found) == 4 and all("a_value" in text for text in found), found
