"""Watches over gRPC that go from node to node, and the check that each saw exactly the history."""

import collections
import itertools
import random
import threading
import time

from support.deadline import wait_until
from support.etcd_clients import prefix

from .etcd_backend import connect
from .records import ABSENT, ANYTHING
from .workload import DOCUMENTS, FINAL_PREFIXES

PREFIXES = (*FINAL_PREFIXES, "list/")
SILENCE_SECONDS = 3
# `previous`: the value and its revision. Revisions are troupe's.
Event = collections.namedtuple("Event", "revision key value previous")


class Watcher(threading.Thread):
    """A watch for each prefix, on one stream. Like etcd's clients, it resumes after the last revision that it heard."""

    def __init__(self, nodes, shared, seed):
        super().__init__(daemon=True)
        self._nodes = nodes
        self._shared = shared
        self._random = random.Random(seed)
        self._heard = [0] * len(PREFIXES)  # etcd's revisions
        self.stop = threading.Event()
        self.events = []
        self.streams = 0

    def run(self):
        try:
            while not self.stop.wait(0.05):
                client = connect(self._random.choice(self._nodes), *[("hasleader", "true")] * self._random.randrange(2))
                if client is not None:
                    with client, client.stream("Watch") as stream:
                        self._follow(stream, time.monotonic() + self._random.uniform(1, 30))
        except Exception as error:  # any exception has to be reported and fail the run
            self._shared.errors.append(f"watcher: {type(error).__name__}: {error}")

    def finish(self, revision):
        wait_until(lambda: not self.is_alive() or min(self._heard) > revision, 60,
                   lambda: f"a watcher reaches revision {revision}, from {self._heard}")
        self.stop.set()
        self.join()

    def _follow(self, stream, until):
        self.streams += 1
        for watched, heard in zip(PREFIXES, self._heard):
            stream.send(create_request={**prefix(watched.encode()), "start_revision": heard + 1, "prev_kv": True})
        created, taken, last = [], 0, time.monotonic()
        while not stream.ended and not self.stop.wait(0.1) and time.monotonic() < min(until, last + SILENCE_SECONDS):
            stream.send(progress_request={})
            for message in stream.messages[taken:]:
                taken, last = taken + 1, time.monotonic()
                assert not message.canceled, f"a watch was cancelled: {message}"
                if message.created:
                    created.append(message.watch_id)
                elif message.watch_id == -1:
                    for number in range(len(created)):
                        self._heard[number] = max(self._heard[number], message.header.revision)
                else:
                    self._take(created.index(message.watch_id), message)

    def _take(self, number, message):
        for event in message.events:
            assert event.kv.mod_revision > self._heard[number], f"after revision {self._heard[number]}: {event}"
            had = event.HasField("prev_kv")
            self.events.append(Event(event.kv.mod_revision - 1, event.kv.key.decode(),
                                     ABSENT if event.type == event.DELETE else event.kv.value.decode(),
                                     (event.prev_kv.value.decode(), event.prev_kv.mod_revision - 1) if had else None))
        self._heard[number] = max(self._heard[number], message.header.revision)


class Claims:
    """What the answers to the clients say about the events. Give it every operation, one at a time."""

    def __init__(self):
        self.written = {}  # (key, revision) -> value
        self.not_written = set()  # (key, value)

    def add(self, operation):
        applied = operation.outcome == "ok" and operation.matched
        if operation.kind in ("append", "patch"):
            if applied:
                self.written[operation.key, operation.revision] = ANYTHING
        elif applied:
            self.written.update(((key, operation.revision), value) for key, value in operation.writes)
        elif operation.outcome != "unknown":
            self.not_written.update(cell for cell in operation.writes if cell[1] is not ABSENT)
        if operation.outcome == "ok":
            for key, value, revision in operation.reads:
                if revision and value is not ANYTHING and key.rpartition("/")[0] not in DOCUMENTS:
                    self.written.setdefault((key, revision), value)


def judge(seen, claims, final):
    """Problems. `seen`: the events of each watcher; `final`: key -> mod revision."""
    first, *others = (sorted(events, key=lambda event: event[:2]) for events in seen)
    problems = [f"two watchers differ: {next((a, b) for a, b in itertools.zip_longest(first, other) if a != b)}"
                for other in others if other != first]
    state, values = {}, {}
    # The opening of the accounts is repeated with the same values.
    refused = claims.not_written - {(key, value) for (key, _), value in claims.written.items()}
    for event in first:
        if event.previous != state.pop(event.key, None):
            problems.append(f"a watch missed or repeated the event before {event}")
        if event.value is not ABSENT:
            state[event.key] = event.value, event.revision
        if (event.key, event.value) in refused:
            problems.append(f"a watch saw a write that was refused: {event}")
        values[event.key, event.revision] = event.value
    problems += [f"no watch saw {value!r} at {place}" for place, value in claims.written.items()
                 if place not in values or value not in (ANYTHING, values[place])]
    differing = {(key, revision) for key, (_, revision) in state.items()} ^ {
        (key, revision) for key, revision in final.items() if key.startswith(PREFIXES)}
    if differing:
        problems.append(f"the events do not lead to the final state: {sorted(differing)[:10]}")
    return problems[:20]
