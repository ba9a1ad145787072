"""Plays a sequence on a new cluster and on the model, up to their first difference."""

import dataclasses
import functools
import http.client
import itertools
import subprocess

from support.deadline import wait_until

from .model import RESTRICTED_PREFIX, Model, marks_in
from .nodes import DEADLINE, Difference, Nodes, expect
from .operations import OPERATIONS, dump
from .pages import turn_page
from .reads import READERS, READS, watch
from .writes import WRITES


@dataclasses.dataclass
class Failure:
    check: str
    message: str
    steps: list  # The steps after the failure are left out.


class Run:
    def __init__(self, nodes, provider, watched):
        self.nodes = nodes
        self.node = nodes.all[0]  # The present step sends its HTTP requests to this node.
        self.model = Model(3 if provider == "client" else "near")
        self.watched = watched
        self.lease, self.backup, self.dump = None, None, []
        self.unfinished = None  # This is the reader and the Pages of a search that has more of them.
        self.revision = 0
        self.queries = itertools.count()
        self.sendable = set()
        self.audited = dict.fromkeys(nodes.endpoints, 0)

    def ask(self, *arguments, **options):
        return self.nodes.ask(self.node, *arguments, **options)

    def view_of(self, reader):
        """Returns a function that asks as this reader, the prefix that it may read, and the model that it sees."""
        if reader == "restricted":
            return functools.partial(self.ask, token=self.nodes.restricted), RESTRICTED_PREFIX, self.model
        if reader == "tenant":
            return functools.partial(self.ask, token=self.nodes.tenant), "", self.model.of_tenant()
        return self.ask, "", self.model

    def received(self):
        return {(name, mark) for name, endpoint in self.nodes.endpoints.items()
                for request in endpoint.requests for mark in marks_in(" ".join(request.inputs))}

    def audit(self):
        """A text may be on its way when its key changes, so it stays sendable until all vectors have been awaited."""
        self.sendable |= self.model.sendable()
        for name, endpoint in self.nodes.endpoints.items():
            requests = endpoint.requests[self.audited[name]:]
            self.audited[name] += len(requests)
            texts = [text for request in requests for text in request.inputs for mark in marks_in(text)
                     if mark.startswith("m") and (name, mark) not in self.sendable]
            expect("texts that an endpoint must not see", texts, [], name)

    def await_indexes(self):
        """The previous index answers while a new one is built."""
        wait_until(lambda: all(each["ready"] for each in self.ask("GET /v1/collections")["collections"]),
                   DEADLINE, "the indexes have their current settings")

    def read(self, way, reader="administrator"):
        self.await_indexes()
        READS[way](self, *self.view_of(reader))
        self.audit()
        if way == "vectors" and reader == "administrator":
            self.sendable = self.sendable - self.received() | self.model.sendable()

    def step(self, do, node=0, **arguments):
        self.node = self.nodes.all[node]
        before, first = self.model.copy(), self.revision + 1
        ACTIONS[do](self, **arguments)
        self.audit()
        self.revision = self.ask("GET /v1/kv?count=true")["revision"]
        if self.revision >= first:
            for reader in READERS:
                seen_before = before.of_tenant() if reader == "tenant" else before
                watch(self, *self.view_of(reader), seen_before, first, self.revision)

    def read_everything(self):
        for self.node, reader in itertools.product(self.nodes.all, READERS):
            for way in READERS[reader]:
                self.read(way, reader)
        dump(self, vectors=True)


ACTIONS = {**WRITES, **OPERATIONS, "read": Run.read, "turn_page": turn_page}


def play(steps, folder):
    """Returns a Failure or None. The logs and the data of the nodes stay in `folder`."""
    start, begun = steps[0], 1
    with Nodes() as nodes:
        nodes.start(folder, start["provider"], start["voters"])
        run = Run(nodes, start["provider"], start["watched"])
        try:
            for begun, step in enumerate(steps[1:], 2):
                run.step(**step)
            run.read_everything()
        except Difference as difference:
            return Failure(difference.check, f"at {run.node.id}, {difference}", steps[:begun])
        except (AssertionError, OSError, http.client.HTTPException, subprocess.TimeoutExpired) as error:
            return Failure("no answer", f"at {run.node.id}, no answer: {error}", steps[:begun])
    return None
