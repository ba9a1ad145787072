"""The keys of LangGraph's threads. Behind the prefix, a thread has these:

    THREAD/checkpoints/NAMESPACE/ID          the record of a state
    THREAD/writes/NAMESPACE/ID/TASK/NUMBER   the record of a result of a task that began at this checkpoint
    THREAD/chunks/HASH                       a part of the large values of those records
    THREAD/chunked                           a mark, which shows whether the thread was deleted or got another TTL
    THREAD/ttl                               the TTL, if there is one; all keys of the thread have this key's lease

A record and its new chunks are written in one transaction. A write leaves out only the chunks of one earlier
checkpoint, and fails if that has changed. It writes all others, even those that exist. So a chunk can be deleted if no
record named it at some revision, and it has not been written since.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from .batches import OPERATIONS_MAX, read_all
from .client import DatabaseClient
from .errors import TooLarge
from .langgraph_keys import parts_of, path_of
from .langgraph_records import Record, stored_chunk
from .protocol import Item
from .transactions import Compare, Delete, Get, Operation, Put, Range, Touch, Txn
from .values import Key, key_text

_REMEMBERED_THREADS_MAX = 10_000


@dataclass
class Step:
    """What one call of the saver writes."""

    records: dict[str, Record] = field(default_factory=dict)  #: by their keys
    chunks: dict[str, bytes] = field(default_factory=dict)  #: by their hashes
    first_counts: set[str] = field(default_factory=set)  #: the keys of the records that replace no other


@dataclass(frozen=True)
class _Settings:
    """What a write has to know of its thread. Each write checks that it is still so."""

    is_marked: bool  #: it has the key "chunked"
    ttl: str | None
    lease: int | None
    ttl_revision: int


class Threads:
    def __init__(self, db: DatabaseClient, prefix: str, ttl: str | None):
        self._db = db
        self._prefix = prefix
        self._ttl = ttl
        self._remembered: dict[str, _Settings] = {}  # saves a request for each write without chunks

    def key(self, *parts: object) -> str:
        return self._prefix + path_of(*parts)

    def parts(self, key: Key) -> list[str]:
        return parts_of(key_text(key), self._prefix)

    def write(self, thread: str, step_of: Callable[[Record | None], Step], base_key: str | None) -> None:
        """Writes ``step_of(base)``. The chunks of the checkpoint at ``base_key`` are left out."""
        settings, base = None if base_key else self._remembered.get(thread), None
        while True:  # once more only if the thread has expired, or another write has changed its settings or the base
            if settings is None:
                settings, base = self._look(thread, base_key)
            try:
                if self._try_write(thread, step_of, settings, base):
                    return
            except TooLarge as error:
                raise TooLarge(
                    f"a step of the thread {thread[:100]!r} was not saved: {error}. Trim its messages, keep large data "
                    "under keys of their own, or raise the nodes' value_bytes in [limits], up to 16 MiB",
                    error.status, error.type,
                ) from error
            settings = None

    def _look(self, thread: str, base_key: str | None) -> tuple[_Settings, Item | None]:
        ttl_key, mark_key = self.key(thread, "ttl"), self.key(thread, "chunked")
        read = self._db.txn(
            [Compare(mark_key, "exists", "==", True)],
            [Get(ttl_key), Get(mark_key), *([Get(base_key)] if base_key else [])],
            [Get(ttl_key)],
        )
        ttl, remembered = read.results[0], self._remembered.get(thread)
        lease = None
        if ttl and remembered and remembered.ttl_revision == ttl.mod_revision:
            lease = remembered.lease
        elif ttl and (ttl := self._db.get_item(ttl_key)):  # The results of a transaction name no leases.
            lease = ttl.lease
        settings = _Settings(
            is_marked=read.succeeded,
            ttl=ttl.value.decode() if ttl else None,
            lease=lease,
            ttl_revision=ttl.mod_revision if ttl else 0,
        )
        base = read.results[2] if read.succeeded and base_key else None
        # A change of the TTL rewrites the mark. A checkpoint that it has missed has the former lease, as its chunks do.
        return settings, base if base and base.mod_revision >= read.results[1].mod_revision else None

    def _try_write(
        self, thread: str, step_of: Callable[[Record | None], Step], settings: _Settings, base: Item | None
    ) -> bool:
        """Writes with the thread's lease. If the thread had another TTL, all its keys get this one."""
        ttl_key, mark_key = self.key(thread, "ttl"), self.key(thread, "chunked")
        conditions = [
            Compare(ttl_key, "mod_revision", "==", settings.ttl_revision),
            Compare(mark_key, "exists", "==", settings.is_marked),
            *([Compare(base.key, "mod_revision", "==", base.mod_revision)] if base else []),
        ]
        record = Record.of(base.value) if base else None
        step = step_of(record)
        lease = settings.lease
        operations: list[Operation] = []
        moves = settings.ttl != self._ttl or bool(self._ttl and (not lease or self._db.renew_leases([lease])))
        if moves:
            lease = self._db.grant_lease(self._ttl) if self._ttl else None
            keys = self._db.scan(self.key(thread, ""), keys_only=True)
            operations += [Touch(one, None if lease else "never", lease) for one in keys]
            operations.append(Put(ttl_key, self._ttl.encode(), lease=lease) if self._ttl else Delete(ttl_key))
        if moves or not settings.is_marked:
            operations.append(Put(mark_key, b"\0", lease=lease))
        for name in step.chunks.keys() - (record.hashes() if record else set()):
            operations.append(Put(self.key(thread, "chunks", name), stored_chunk(step.chunks[name]), lease=lease))
        for key, one in step.records.items():
            put = Put(key, one.stored(), lease=lease)
            operations.append(Txn([Compare(key, "exists", "==", False)], [put]) if key in step.first_counts else put)
        written = self._db.txn(conditions, operations)
        if not written:
            if moves and lease:
                self._db.revoke_lease(lease)
            return False
        if len(self._remembered) >= _REMEMBERED_THREADS_MAX:
            self._remembered.clear()
        revision = settings.ttl_revision if not moves else written.revision if self._ttl else 0
        self._remembered[thread] = _Settings(True, self._ttl, lease, revision)
        return True

    def checkpoint(self, thread: str, namespace: str, name: str | None) -> tuple[Item, list[Record]] | None:
        """Reads a checkpoint, or else the latest, with its results at the same revision."""
        key, writes = (self.key(thread, kind, namespace, name or "") for kind in ("checkpoints", "writes"))
        last_write = Range(writes + "/" if name else writes, limit=1, reverse=True, keys_only=True)
        read = self._db.txn(success=[_only(key) if name else Range(key, limit=1, reverse=True), last_write])
        if not read.results[0].items:
            return None
        (item,) = read.results[0].items
        own_writes = self.key(thread, "writes", *self.parts(item.key)[2:], "")
        if all(one.key < own_writes for one in read.results[1].items):
            return item, []
        return item, [Record.of(value) for _, value in self._db.scan(own_writes, revision=read.revision)]

    def lineage(self, thread: str, namespace: str, name: str) -> Iterator[tuple[str, Record]]:
        """Yields the ids and records of this checkpoint, its parent, and so on, for as long as they exist."""
        prefix, seen = self.key(thread, "checkpoints", namespace, ""), set()
        listed: Iterator[tuple[str, bytes]] = iter(())
        last = ""
        while name and name not in seen:
            seen.add(name)
            wanted = prefix + path_of(name)
            # Ids ascend with time, so one listing usually has all ancestors.
            if wanted >= last:
                listed = self._db.scan(prefix, end=wanted + "\0", reverse=True)
            last, stored = next((one for one in listed if one[0] <= wanted), ("", b""))
            if last != wanted:
                return
            yield name, (record := Record.of(stored))
            name = record.labels[0]

    def writes(self, thread: str, namespace: str, names: Sequence[str]) -> dict[str, list[Record]]:
        """Returns the results of these checkpoints, by their ids."""
        found: dict[str, list[Record]] = {name: [] for name in names}
        if prefixes := [self.key(thread, "writes", namespace, name, "") for name in names]:
            # The digit 0 follows the slash.
            for key, stored in self._db.scan(start=min(prefixes), end=max(prefixes)[:-1] + "0"):
                found.get(self.parts(key)[3], []).append(Record.of(stored))
        return found

    def chunks(self, thread: str, hashes: Iterable[str]) -> Mapping[str, bytes] | None:
        """Returns the stored chunks by their hashes, or None if one is missing."""
        keys = {name: self.key(thread, "chunks", name) for name in hashes}
        found = read_all(self._db, keys.values())
        return {name: found[key].value for name, key in keys.items()} if len(found) == len(keys) else None

    def delete(self, thread: str) -> None:
        ttl = self._db.get_item(self.key(thread, "ttl"))
        self._db.delete_range(self.key(thread, ""))
        self._remembered.pop(thread, None)
        if ttl and ttl.lease:
            self._db.revoke_lease(ttl.lease)

    def delete_unused_chunks(self, thread: str) -> None:
        revision, used = self._db.revision(), set()
        chunks = list(self._db.scan(self.key(thread, "chunks", ""), keys_only=True, revision=revision))
        for kind in ("checkpoints", "writes") if chunks else ():
            for _, stored in self._db.scan(self.key(thread, kind, ""), revision=revision):
                used |= Record.of(stored).hashes()
        unused = [key for key in chunks if self.parts(key)[2] not in used]
        for first in range(0, len(unused), OPERATIONS_MAX):
            self._db.txn(success=[
                Txn([Compare(key, "mod_revision", "<", revision + 1)], [Delete(key)])
                for key in unused[first:first + OPERATIONS_MAX]
            ])


def _only(key: str) -> Range:
    return Range(start=key, end=key + "\0")
