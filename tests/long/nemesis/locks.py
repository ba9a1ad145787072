"""Clients that take turns with one lock, by the recipes of the Python and the C++ client. lock_history.py judges them.

Each holder is a process, so that it can be paused and killed. It answers these lines:

    lock take NAME TTL_MS WAIT_MS    taken TOKEN, or failed
    lock check                       holds, or lost
    lock write KEY                   written REVISION, refused (the holder's key is gone), or failed
    lock release                     released
"""

import json
import pathlib
import random
import signal
import sys
import threading
import time

from support.deadline import wait_until
from support.programs import CHECKOUT

from .backends import ClientProcess, caf_client
from .lock_history import Tenure
from .nodes import HTTP_PORT

LEASES_LEVEL = 6  # the feature level that has leases
LOCK = "shared"
GUARDED = "lock-guarded"
LEASE_SECONDS = 2.0
WAIT_SECONDS = 4 * LEASE_SECONDS
REQUEST_SECONDS = 2.0
ANSWER_SECONDS = 45  # a holder that takes longer for one step hangs


def python_client(cluster):
    arguments = [sys.executable, "-B", pathlib.Path(__file__).with_name("python_holder.py"), str(REQUEST_SECONDS),
                 *(f"{node.host}:{HTTP_PORT}" for node in cluster.nodes)]
    environment = {"PYTHONPATH": str(CHECKOUT / "client" / "python"), "NEMESIS_TOKEN": cluster.client_token or ""}
    return ClientProcess("the Python client", arguments, cluster.folder / "python-client.log", environment)


class LockClient(threading.Thread):
    """Drives one holder. `ignore_lost` is the control: the holder is always paused, and goes on whatever `lost` says."""

    def __init__(self, language, cluster, shared, history, seed, ignore_lost):
        super().__init__(daemon=True)
        self._language = language
        self._cluster = cluster
        self._shared = shared
        self._history = history
        self._random = random.Random(seed)
        self._ignore_lost = ignore_lost

    def run(self):
        try:
            while not self._shared.stop.is_set():
                self._holder = python_client(self._cluster) if self._language == "Python" else caf_client(self._cluster, int(REQUEST_SECONDS * 1000))
                try:
                    while not self._shared.stop.is_set() and self._turn():
                        pass
                finally:
                    self._holder.close()
        except Exception as error:  # any exception has to be reported and fail the run
            self._shared.errors.append(f"lock client: {type(error).__name__}: {error}")

    def _ask(self, step):
        return self._holder.ask(f"lock {step}\n", ANSWER_SECONDS).split()

    def _turn(self):
        """False: the holder was killed."""
        answer = self._ask(f"take {LOCK} {LEASE_SECONDS * 1000:.0f} {WAIT_SECONDS * 1000:.0f}")
        if answer[0] != "taken":
            self._shared.stop.wait(0.1)
            return True
        tenure = Tenure(self._language, int(answer[1]), time.monotonic())
        self._history.tenures.append(tenure)
        self._work(tenure, self._random.choice((0.1, 0.1, 1.5)) * self._random.uniform(0, LEASE_SECONDS))
        fate = 0 if self._ignore_lost else self._random.random()
        if fate < 0.25:
            self._pause(tenure)
            self._work(tenure, 0.2)
        elif fate < 0.35:
            tenure.end = "killed"
            self._holder.send_signal(signal.SIGKILL)
            return False
        self._ask("release")
        return True

    def _work(self, tenure, seconds):
        """Writes under the lock. One write follows `lost`, like that of a program that was paused right after its check."""
        end = time.monotonic() + seconds
        while True:
            holds = self._check(tenure)
            answer = self._ask(f"write {GUARDED}")
            if answer[0] == "written":
                tenure.revisions.append(int(answer[1]))
            elif answer[0] == "refused":
                tenure.refused = min(tenure.refused, time.monotonic())
            if not holds or time.monotonic() >= end or self._shared.stop.wait(0.02):
                self._check(tenure)
                return

    def _check(self, tenure):
        asked = time.monotonic()
        if self._ask("check") == ["holds"] or self._ignore_lost:
            tenure.confirmed = asked
            return True
        tenure.end = "lost"
        return False

    def _pause(self, tenure):
        """Ends as soon as another client has the lock: that is when a wrong `lost` shows."""
        end = time.monotonic() + LEASE_SECONDS * (4 if self._ignore_lost else self._random.choice((0.5, 1, 2, 2)))
        self._holder.send_signal(signal.SIGSTOP)
        while time.monotonic() < end and self._history.tenures[-1] is tenure and not self._shared.stop.wait(0.005):
            pass
        self._holder.send_signal(signal.SIGCONT)


def wait_without_leases(cluster):
    """At the end the states of the nodes are compared, so nothing may end meanwhile."""

    def none_left():
        status, body = cluster.nodes[0].request("GET", "/v1/leases", timeout=10)
        return status == 200 and not json.loads(body)["leases"]

    wait_until(none_left, 60, "the leases of the lock clients have ended")
