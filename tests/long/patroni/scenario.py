"""The steps of tests/long/patroni/run. Each raises AssertionError, or returns what it has to say."""

import json
import secrets
import signal
import time
from pathlib import Path
from typing import Any, Callable

import psycopg2
from support.cluster import Cluster
from support.deadline import wait_until

from .clients import Clients
from .members import RETRY_TIMEOUT, SCOPE, Member


def until(what: str, condition: Callable[[], Any]) -> Any:
    """Asks less often than wait_until, because each question costs Patroni or PostgreSQL milliseconds."""

    def slowly() -> Any:
        try:
            return condition() or time.sleep(0.1)
        except psycopg2.OperationalError:
            return time.sleep(0.1)

    return wait_until(slowly, 120, what)


class Scenario:
    primary: Member
    clients: Clients

    def __init__(self, store: Cluster, folder: Path, synchronous: bool) -> None:
        self.store, self.synchronous, self.kills = store, synchronous, 0
        password = secrets.token_hex(16)
        self.members = [Member(f"pg{number}", folder, store.addresses, synchronous, password) for number in (1, 2, 3)]

    def close(self) -> None:
        if hasattr(self, "clients"):
            self.clients.stopping.set()
        for member in self.members:
            member.kill(postgres_by=signal.SIGQUIT)  # which frees its shared memory

    def others(self) -> list[Member]:
        return [member for member in self.members if member is not self.primary]

    def wait_primary(self, among: list[Member]) -> None:
        self.primary = until("a primary", lambda: next((member for member in among if member.is_("primary")), None))

    def wait_replicas(self) -> None:
        streaming = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"
        until("two replicas", lambda: self.primary.query(streaming) == [(2,)])
        if self.synchronous:
            self.standby()

    def standby(self) -> Member:
        """One that may take over."""
        return until("a standby", lambda: next(filter(self.may_take_over, self.others()), None))

    def may_take_over(self, member: Member) -> bool:
        if not self.synchronous:
            return bool(member.is_("replica"))
        # A promotion clears the standby in the store, while that member may still call itself synchronous.
        stored = self.store.leader().request("GET", f"/v1/kv?key=/service/{SCOPE}/sync")
        named = stored.status == 200 and json.loads(stored.body)["sync_standby"] == member.name
        return bool(named and member.is_("synchronous"))

    def wait_writes(self) -> None:
        before = len(self.clients.acknowledged)
        until("acknowledged transactions", lambda: len(self.clients.acknowledged) >= before + 10)

    def judge(self) -> None:
        self.wait_writes()
        assert self.clients.alive(), "a client has failed"
        assert not self.clients.two_primaries, f"two primaries: {sorted(self.clients.two_primaries)}"
        lost = self.clients.lost(self.primary)
        assert not lost, f"{len(lost)} acknowledged transactions are lost"

    def bootstrap(self) -> str:
        for member in self.members:  # all compete for the right to initialise
            member.start()
        self.wait_primary(self.members)
        self.wait_replicas()
        self.primary.query("CREATE TABLE written (number bigint PRIMARY KEY)")
        self.clients = Clients(self.members)
        self.judge()
        return f"{self.primary.name} leads"

    def switchover(self) -> str:
        old, new = self.primary, self.standby()
        answer = old.api("POST", "/switchover", {"leader": old.name, "candidate": new.name})
        assert answer and answer.status == 200, answer
        self.wait_primary([new])
        self.wait_replicas()
        self.judge()
        return f"from {old.name} to {new.name}"

    def kill_the_leader_of_troupe(self) -> str:
        since, node = len(self.primary.log()), self.store.leader()
        node.kill()
        # Patroni says this once a second, after it has renewed its lease. A demotion would come within retry_timeout.
        until("the primary renews its lease or is demoted", lambda: "demot" in self.primary.log()[since:].lower()
              or self.primary.log()[since:].count("the leader with the lock") > RETRY_TIMEOUT + 2)
        assert "demot" not in self.primary.log()[since:].lower(), f"{self.primary.name} was demoted"
        node.start().wait_ready()
        self.judge()
        return f"{self.primary.name} stays primary"

    def kill_all_of_troupe(self) -> str:
        for node in self.store.nodes:
            node.kill()
        until("the primary is demoted", lambda: self.primary.query("SELECT pg_is_in_recovery()") == [(True,)])
        self.store.start()
        self.wait_primary(self.members)
        self.wait_replicas()
        self.judge()
        return f"the primary is demoted, and {self.primary.name} leads when troupe is back"

    def kill_both_leaders(self) -> str:
        old, node = self.primary, self.store.leader()
        self.kills += 1
        if self.kills % 2:
            # Over loopback a replica lacks nothing otherwise, and no way of replicating would lose a transaction.
            old.pause_replication()
            time.sleep(0.3)
        node.kill()
        old.kill()
        began = time.monotonic()
        self.wait_primary(self.others())
        waited = time.monotonic() - began
        old.start()
        node.start().wait_ready()
        self.wait_replicas()
        self.judge()
        return f"{old.name} and {node.id}; {self.primary.name} leads after {waited:.1f} s"

    def as_a_control_promote_a_second_primary(self) -> str:
        self.others()[0].query("SELECT pg_promote(false)")
        until("the clients notice two primaries", lambda: self.clients.two_primaries)
        return "it is noticed"
