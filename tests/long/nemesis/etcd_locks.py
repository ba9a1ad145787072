"""Clients of etcd's Lock service that give up calls and repeat them elsewhere. etcd_lock_history.py judges them."""

import contextlib
import random
import threading
import time

import grpc
from support.deadline import wait_until
from support.etcd_clients import put

from .backends import UnexpectedAnswer
from .etcd_backend import connect, is_outage
from .etcd_lock_history import CANCELLED, DEQUEUED, FAILED, TAKEN, TIMED_OUT, Call, EtcdTenure

LOCK = b"etcd-lock"
GUARDED = b"etcd-lock-guarded"
LEASE_SECONDS = 4
REQUEST_SECONDS = 0.5
# A Lock call is given up before its key is written, soon after that, or while it waits in the queue.
PATIENCE_SECONDS = (0.005, 0.1, 1.5, 1.5)
FAULT_SECONDS = 10  # longer than most faults last
LEASE_GONE = "etcdserver: requested lease not found"
KEY_GONE = "mutex: session is expired"


class EtcdLockClient(threading.Thread):
    """`ignore_lost` is the control: the holder's key is deleted, as a stale call might do, and the holder goes on."""

    def __init__(self, nodes, shared, history, seed, ignore_lost):
        super().__init__(daemon=True)
        self._nodes = list(nodes)  # in the order in which _ask() tries them
        self._shared = shared
        self._history = history
        self._random = random.Random(seed)
        self._ignore_lost = ignore_lost
        self._clients = {}  # by node; they stay connected, so that calls reach a node while it is halted
        self._lease = self._key = None

    def run(self):
        try:
            while not self._shared.stop.wait(0.05):
                self._turn()
        except Exception as error:  # any exception has to be reported and fail the run
            self._shared.errors.append(f"client of etcd's Lock service: {type(error).__name__}: {error}")
        finally:
            for client in filter(None, self._clients.values()):
                client.close()

    def _turn(self):
        """Each has a new lease, and so a new key: a late Unlock would rightly delete a key that is used again."""
        granted = self._ask("LeaseGrant", TTL=LEASE_SECONDS)
        if granted is None:
            return
        self._lease = granted.ID
        tenure, given_up_at = self._take()
        if tenure:
            self._history.tenures.append(tenure)
            self._hold(tenure, given_up_at)
            self._release(tenure)
        self._ask("LeaseRevoke", ID=self._lease)

    def _take(self):
        """The tenure or None, and the nodes of the calls that did not take the lock."""
        node, given_up_at = None, set()
        while not self._shared.stop.is_set():
            other = self._random.choice([one for one in self._nodes if one is not node])
            if self._client(other):
                node, asked = other, time.monotonic()
                outcome, answer = self._lock(node)
                self._history.calls.append(Call(outcome, repeated=bool(given_up_at)))
                if outcome == TAKEN:
                    self._key = answer.key
                    return EtcdTenure("gRPC", answer.header.revision, time.monotonic(), asked=asked), given_up_at
                given_up_at.add(node)
                self._avoid(node)
            if self._renew() is False or self._random.random() < 0.05:
                break
        return None, given_up_at

    def _lock(self, node):
        """The outcome of one call, and its answer."""
        client, patience = self._client(node), self._random.uniform(0, self._random.choice(PATIENCE_SECONDS))
        try:
            if self._random.random() < 0.5:
                return TAKEN, client.Lock(name=LOCK, lease=self._lease, timeout=patience)
            call = client.start("Lock", name=LOCK, lease=self._lease)
            return TAKEN, call.result(patience)
        except grpc.FutureTimeoutError:
            return CANCELLED if call.cancel() else FAILED, None
        except grpc.RpcError as error:
            self._expect(error, node, "Lock")
            if error.details() == KEY_GONE and self._renew():
                return DEQUEUED, None
            return TIMED_OUT if error.code() == grpc.StatusCode.DEADLINE_EXCEEDED else FAILED, None

    def _hold(self, tenure, given_up_at):
        """Outlasts the faults of the nodes with calls that were given up: only afterwards can those do harm."""
        silent = set(given_up_at)

        def all_have_answered():
            silent.difference_update([node for node in silent if self._ask("Range", node, key=LOCK)])
            return not silent

        self._work(tenure, FAULT_SECONDS, all_have_answered)
        self._work(tenure, self._random.uniform(0.05, 0.4))
        if self._ignore_lost:
            self._ask("DeleteRange", key=self._key)
            self._work(tenure, FAULT_SECONDS, lambda: self._history.tenures[-1] is not tenure)

    def _work(self, tenure, seconds, is_done=lambda: False):
        """Writes under the lock. Each renewal follows a write, to show whether a missing key went with its lease."""
        end = time.monotonic() + seconds
        while tenure.end != "lost":
            is_last = is_done() or time.monotonic() >= end or self._shared.stop.wait(0.02)
            self._write(tenure)
            asked, renewed = time.monotonic(), self._renew()
            if renewed:
                tenure.confirmed = asked
            elif renewed is False:
                tenure.end = "lost"
            if is_last and (renewed or self._shared.stop.is_set()):
                return

    def _release(self, tenure):
        if tenure.end == "lost":
            return
        fate = self._random.random()
        if fate < 0.03:
            tenure.end = "expired"
            while self._write(tenure) is not False and not self._shared.stop.wait(0.1):
                pass
        elif fate < 0.2:
            tenure.end = "revoked"
        elif unlocked := self._ask("Unlock", key=self._key):
            tenure.unlocked = unlocked.header.revision
            self._write(tenure)  # has to be refused

    def _write(self, tenure):
        """Whether the key still existed; None without an answer. One that a late call made anew does not count."""
        created = {"key": self._key, "target": "CREATE"}
        held = [{**created, "result": "GREATER"}, {**created, "result": "LESS", "create_revision": tenure.token + 1}]
        answer = self._ask("Txn", compare=held, success=[put(GUARDED)])
        if answer is None:
            return None
        if answer.succeeded:
            tenure.revisions.append(answer.header.revision)
        else:
            tenure.refused = min(tenure.refused, time.monotonic())
        return answer.succeeded

    def _renew(self):
        """Whether the lease still existed; None without an answer."""
        answer = self._ask("LeaseKeepAlive", ID=self._lease)
        return None if answer is None else answer.TTL > 0

    def _ask(self, method, node=None, **fields):
        """The answer of this node, or else of the first that gives one; None without one."""
        for one in [node] if node else list(self._nodes):
            try:
                if client := self._client(one):
                    return getattr(client, method)(timeout=REQUEST_SECONDS, **fields)
            except grpc.RpcError as error:
                self._expect(error, one, method)
                if not is_outage(error):
                    return None
            self._avoid(one)
        self._shared.stop.wait(0.05)
        return None

    def _avoid(self, node):
        """The lock has to change hands while a node is halted, so other requests must not wait for that one."""
        self._nodes.remove(node)
        self._nodes.append(node)

    def _client(self, node):
        self._clients[node] = self._clients.get(node) or connect(node)
        return self._clients[node]

    @staticmethod
    def _expect(error, node, method):
        if not is_outage(error) and error.details() not in (LEASE_GONE, KEY_GONE):
            raise UnexpectedAnswer(f"{node.id}: {error.code()} {error.details()} to {method}") from None


def wait_until_tested(history, shared):
    """After a short run on a busy machine, the clients may need more time."""
    with contextlib.suppress(AssertionError):  # the run reports what is missing
        wait_until(lambda: shared.errors or not history.untested(), 60, "every kind of call")
