"""Clients that mix registers, transactions, patches, transfers, counters, ranges, counts, lists, unique puts and searches, and record each answer."""

import json
import random
import threading
import time

from .records import ABSENT, ANYTHING, Operation, now

ACCOUNTS = [f"acct/{number}" for number in range(6)]
OPENING = 100
REGISTERS = [f"reg/{number}" for number in range(8)]
GROUP = [f"group/{number}" for number in range(3)]  # written and deleted together
SLOTS = [f"slot/{number}" for number in range(4)]  # for previous values, range reads and nesting
DOCUMENTS = [f"doc/{number}" for number in range(2)]
MEMBERS = ("a", "b", "c")
COUNTERS = [f"count/{number}" for number in range(4)]
LISTS = 3
LIST_LENGTH = 60  # a new list begins at this length, so that values stay small
WORDS = 20  # this many unique puts share a word that is searched for
FINAL_PREFIXES = ("reg/", "acct/", "count/", "doc/", "group/", "slot/", "uniq/")


class Shared:
    """State shared by the clients: the words that may be searched, and the lists that are being written."""

    def __init__(self, recorder):
        self.recorder = recorder
        self.stop = threading.Event()
        self.words = []
        self.lists = [0] * LISTS
        self.errors = []

    def list_keys(self):
        return [f"list/{number}.{epoch}" for number, last in enumerate(self.lists) for epoch in range(last + 1)]


def opening():
    return Operation("txn", writes=[(key, f"{OPENING} opening") for key in ACCOUNTS])


def cells_of(key, value, revision):
    """A value as the history has it. Each member of a document is a cell, so that a patch writes only some."""
    if key not in DOCUMENTS:
        return [(key, value, revision)]
    found = {name: str(member) for name, member in json.loads(value or "{}").items()}  # a null that stayed is not absent
    return [(f"{key}/{name}", found.get(name, ABSENT), 0) for name in sorted({*MEMBERS, *found})]


class Client(threading.Thread):
    def __init__(self, shared, backend, seed, pause):
        super().__init__(daemon=True)
        self._shared = shared
        self._backend = backend
        self._random = random.Random(seed)
        self._pause = pause
        self._id = shared.recorder.new_client()
        self._number = 0
        self._puts = 0
        self._counted_at = 0

    def run(self):
        steps = [(self._register, 35), (self._transfer, 15), (self._append, 20), (self._unique, 15), (self._search, 10), (self._snapshot, 5),
                 (self._count, 10), (self._group, 10), (self._count_keys, 4), (self._exchange, 8), (self._range, 6), (self._nested, 6),
                 (self._patch, 8)]
        kinds, weights = zip(*steps)
        try:
            while not self._shared.stop.is_set():
                self._random.choices(kinds, weights)[0]()
                time.sleep(self._random.uniform(0, 2 * self._pause))
        except Exception as error:  # any exception has to be reported and fail the run
            self._shared.errors.append(f"client {self._id}: {type(error).__name__}: {error}")

    def close(self):
        self._backend.close()

    def perform(self, operation, record=True):
        called = now()
        self._backend.execute(operation)
        returned = now()
        if operation.outcome == "unknown":
            operation.reads = []  # the keys that it would have read
        if record:
            self._shared.recorder.record(self._id, operation, called, returned)
        return called, returned

    def _value(self):
        self._number += 1
        return f"v{self._id}.{self._number}"

    def _register(self):
        key = self._random.choice(REGISTERS)
        what = self._random.random()
        if what < 0.3:
            self.perform(Operation("put", writes=[(key, self._value())]))
        elif what < 0.4:
            self.perform(Operation("erase", expected=[(key, ANYTHING)], writes=[(key, ABSENT)]))
        else:
            read = Operation("get", reads=[(key, ABSENT, 0)])
            self.perform(read)
            if what < 0.7 or read.outcome != "ok":
                return
            _, value, revision = read.reads[0]
            self.perform(Operation("cas", expected=[(key, value)], writes=[(key, self._value())], revision=self._random.choice((0, revision))))

    def _snapshot(self, keys=ACCOUNTS):
        prefix = keys[0].partition("/")[0] + "/"
        snapshot = Operation("snapshot", reads=[(key, ABSENT, 0) for key in keys], word=prefix)
        called, returned = self.perform(snapshot, record=False)
        if snapshot.outcome != "ok":
            snapshot.reads = []
        snapshot.word = ""
        self._shared.recorder.record(self._id, snapshot, called, returned)
        return snapshot

    def _transfer(self):
        snapshot = self._snapshot()
        if snapshot.outcome != "ok":
            return
        (source, had, _), (target, has, _) = self._random.sample(snapshot.reads, 2)
        amount = self._random.randrange(1, 20)
        tag = self._value()
        self.perform(Operation("transfer", expected=[(source, had), (target, has)],
                               writes=[(source, f"{int(had.split()[0]) - amount} {tag}"), (target, f"{int(has.split()[0]) + amount} {tag}")]))

    def _count(self):
        key = self._random.choice(COUNTERS)
        if self._random.random() < 0.2:
            self.perform(Operation("get", reads=[(key, ABSENT, 0)]))
        else:
            self.perform(Operation("increment", key=key))

    def _group(self):
        what = self._random.random()
        if what < 0.4:
            self._snapshot(GROUP)
        elif what < 0.7:
            value = self._value()
            self.perform(Operation("txn", writes=[(key, value) for key in GROUP]))
        else:
            kind = self._random.choice(("erase_range", "take_range"))
            self.perform(Operation(kind, expected=[(key, ANYTHING) for key in GROUP], writes=[(key, ABSENT) for key in GROUP], word="group/"))

    def _exchange(self):
        key = self._random.choice(SLOTS)
        if self._random.random() < 0.6:
            self.perform(Operation("exchange", writes=[(key, self._value())]))
        else:
            self.perform(Operation("take", expected=[(key, ANYTHING)], writes=[(key, ABSENT)]))

    def _range(self):
        writes = [(self._random.choice(SLOTS), self._value())] if self._random.random() < 0.3 else []
        self.perform(Operation("range", word="slot/", writes=writes, limit=self._random.randrange(len(SLOTS)),
                               reverse=self._random.random() < 0.5, keys_only=self._random.random() < 0.3))

    def _nested(self):
        """Reads two keys in a transaction, and replaces both unless one has changed."""
        keys = self._random.sample(SLOTS, 2)
        read = Operation("read_txn", expected=[(keys[0], ANYTHING)], reads=[(key, ABSENT, 0) for key in keys])
        self.perform(read)
        if read.outcome == "ok":
            self.perform(Operation("nested", expected=[(key, value) for key, value, _ in read.reads],
                                   writes=[(key, self._value()) for key in keys], reads=[(key, ABSENT, 0) for key in keys]))

    def _patch(self):
        """Sets one member and may remove another. No two states of a document are equal, so its members stand for its revision."""
        key = self._random.choice(DOCUMENTS)
        names = self._random.sample(MEMBERS, self._random.choice((1, 2)))
        members = dict(zip(names, (self._value(), ABSENT)))
        patch = Operation("patch", key=key, word=json.dumps(members), in_txn=self._random.random() < 0.3,
                          writes=[(f"{key}/{name}", value) for name, value in members.items()])
        if self._random.random() < 0.5:
            read = Operation("get", reads=[(key, ABSENT, 0)])
            called, returned = self.perform(read, record=False)
            if read.outcome != "ok":
                return
            cells = cells_of(*read.reads[0])
            self._shared.recorder.record(self._id, Operation("snapshot", reads=cells, revision=read.revision, node=read.node), called, returned)
            patch.expected, patch.revision = [(member, value) for member, value, _ in cells], read.reads[0][2]
        self.perform(patch)

    def _count_keys(self):
        """Now, and then at the revision of the count before."""
        prefix = self._random.choice(("reg/", "group/", f"uniq/{self._id}/"))
        newest = Operation("count", word=prefix)
        self.perform(newest)
        if self._counted_at:
            self.perform(Operation("past_count", word=prefix, revision=self._counted_at))
        self._counted_at = newest.revision

    def _append(self):
        number = self._random.randrange(LISTS)
        epoch = self._shared.lists[number]
        key = f"list/{number}.{epoch}"
        value = self.read_list(key)
        if value is None:
            return
        if len(value.split()) >= LIST_LENGTH:
            if self._shared.lists[number] == epoch:  # of two clients that begin a new list at once, the second uses the list of the first
                self._shared.lists[number] = epoch + 1
            return
        element = self._value()
        swap = Operation("cas", expected=[(key, value or ABSENT)], writes=[(key, f"{value} {element}".strip())])
        called, returned = self.perform(swap, record=False)
        outcome = swap.outcome if swap.matched else "failed"
        append = Operation("append", key=key, word=element, outcome=outcome, node=swap.node, revision=swap.revision if outcome == "ok" else 0)
        self._shared.recorder.record(self._id, append, called, returned)

    def read_list(self, key):
        """The text of the list, or None when there was no answer."""
        read = Operation("list", key=key)
        called, returned = self.perform(read, record=False)
        value = (read.reads[0][1] or "") if read.outcome == "ok" else None
        read.elements, read.reads = (value or "").split(), []
        self._shared.recorder.record(self._id, read, called, returned)
        return value

    def _unique(self):
        word = f"w{self._id}x{self._puts // WORDS}"
        self._puts += 1
        if self._puts % WORDS == 1:
            self._shared.words.append(word)
        self.perform(Operation("put", writes=[(f"uniq/{self._id}/{self._puts}", f"{word} {self._value()}")]))

    def _search(self):
        words = self._shared.words[-30:]
        if words:
            self.perform(Operation("search", word=self._random.choice(words)))
