"""Starts three nodes of a system, and reads what they say about themselves."""

# mypy: allow-untyped-calls

import asyncio
import contextlib
import dataclasses
import json
import re
from collections.abc import AsyncIterator, Iterator
from pathlib import Path

from compare_lib.systems import Etcd, Troupe

from . import model
from .wire import Peer

OURS, OTHER, ETCD = "troupe", "other commit", "etcd"
DISCARDED = re.compile(rb"indexer: .*(rebuilding the index|the indexes do not fit)")
LEADERSHIP = re.compile(r" (raft: |link: down|slow turn: actor=(raft|peer_link))")
LONGEST_TURN = re.compile(r'^troupe_actor_longest_turn_seconds\{actor="([^"]+)"\} (\S+)$', re.MULTILINE)


@dataclasses.dataclass(frozen=True)
class System:
    name: str
    path: Path  # troupe's build folder, or etcd's program

    @property
    def is_etcd(self) -> bool:
        return self.name == ETCD


@dataclasses.dataclass(frozen=True)
class Store:
    """A running cluster."""

    system: System
    ports: list[int]  # of HTTP
    peer_addresses: list[str]  # for troupe's command line
    logs: list[Path]

    def discarded_indexes(self) -> int:
        return sum(len(DISCARDED.findall(log.read_bytes())) for log in self.logs)

    def leadership_lines(self) -> set[str]:
        """The lines of all logs that can explain an election, each followed by the name of its log."""
        return {f"{line} ({log.name})" for log in self.logs for line in log.read_text(errors="replace").splitlines()
                if LEADERSHIP.search(line)}


@contextlib.contextmanager
def started(system: System, folder: Path, with_model: bool) -> Iterator[Store]:
    if system.is_etcd:
        with Etcd(folder, system.path) as etcd:
            yield Store(system, [int(address.rpartition(":")[2]) for address in etcd.grpc_addresses()], [], [])
        return
    with contextlib.ExitStack() as stack:
        settings = stack.enter_context(model.settings()) if with_model else {}
        nodes = stack.enter_context(Troupe(folder, {**settings, "log": {"level": "info"}}, system.path)).cluster.nodes
        yield Store(system, [node.http_port for node in nodes], [f"127.0.0.1:{node.peer_port}" for node in nodes],
                    [node.log_path for node in nodes])


class Nodes:
    """The connections of one event loop to a store. The methods wait for the nodes without a deadline."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self.is_etcd = store.system.is_etcd
        self.all = [Peer(port) for port in store.ports]
        self.leader = self.all[0]  # as `find_leader` has last seen it

    def in_turn(self, number: int) -> Peer:
        return self.all[number % len(self.all)]

    async def find_leader(self) -> int:
        """Returns the term. Both systems tell it in etcd's protocol."""
        while True:
            statuses = [json.loads(await node.insist("POST", "/v3/maintenance/status", {})) for node in self.all]
            for node, status in zip(self.all, statuses):
                if all(other.get("leader") == status["header"]["member_id"] for other in statuses):
                    self.leader = node
                    return int(status["raftTerm"])
            await asyncio.sleep(0.1)

    async def longest_turns(self) -> dict[str, float]:
        """The seconds of each actor, on the node where they are most. It is empty if the nodes lack that metric."""
        longest: dict[str, float] = {}
        for node in [] if self.is_etcd else self.all:
            for actor, seconds in LONGEST_TURN.findall((await node.insist("GET", "/metrics")).decode()):
                longest[actor] = max(longest.get(actor, 0), float(seconds))
        return longest


@contextlib.asynccontextmanager
async def connected(store: Store) -> AsyncIterator[Nodes]:
    nodes = Nodes(store)
    try:
        yield nodes
    finally:
        for node in nodes.all:
            node.close()
