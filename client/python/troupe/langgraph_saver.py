"""LangGraph's checkpoints. Behind the prefix, a thread has these keys:

    THREAD/checkpoints/NAMESPACE/ID          a whole state, so no checkpoint depends on the keys of another
    THREAD/writes/NAMESPACE/ID/TASK/NUMBER   a result of a task that began at this checkpoint
    THREAD/ttl                               the TTL, if there is one; all keys of the thread have this key's lease

Values are bytes, which are neither searched nor embedded: a head in JSON, a zero, and the serialiser's output.
"""

# The linters run without LangGraph.
# mypy: disable-error-code="import", allow-subclassing-any

from __future__ import annotations

import asyncio
import json
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import (
    WRITES_IDX_MAP,
    BaseCheckpointSaver,
    ChannelVersions,
    Checkpoint,
    CheckpointMetadata,
    CheckpointTuple,
    get_checkpoint_id,
    get_checkpoint_metadata,
)
from langgraph.checkpoint.serde.base import SerializerProtocol

from .client import DatabaseClient
from .ends import Duration, duration
from .errors import InvalidRequest, TooLarge
from .langchain_index import blocking
from .langgraph_keys import parts_of, path_of
from .transactions import Compare, Delete, Operation, Put, Range, Touch, Txn


class TroupeSaver(BaseCheckpointSaver[int]):
    """With ``ttl``, a thread is deleted as a whole so long after its last write. The async methods run in threads."""

    def __init__(
        self,
        db: DatabaseClient,
        prefix: str = "threads/",
        *,
        ttl: Duration | None = None,
        serde: SerializerProtocol | None = None,
    ):
        super().__init__(serde=serde)
        if not prefix.endswith("/"):
            raise InvalidRequest(f"the prefix must end in a slash, as {prefix + '/'!r} does")
        self._db = blocking(db)
        self._prefix = prefix
        self._ttl = None if ttl is None else duration(ttl)

    def get_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        thread, namespace = _place(config)
        key = self._key(thread, "checkpoints", namespace, get_checkpoint_id(config) or "")
        return self._read(_only(key) if get_checkpoint_id(config) else Range(key, limit=1, reverse=True))

    def list(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> Iterator[CheckpointTuple]:
        asked = (config or {}).get("configurable", {})
        prefix = self._key(asked["thread_id"], "checkpoints", "") if "thread_id" in asked else self._prefix
        end = get_checkpoint_id(before) if before else None
        found = []
        for key in self._db.scan(prefix, keys_only=True):
            _, kind, *rest = parts_of(key, self._prefix)
            if kind == "checkpoints" and asked.get("checkpoint_ns") in (None, rest[0]):
                if asked.get("checkpoint_id") in (None, "", rest[1]) and (not end or rest[1] < end):
                    found.append((rest[1], key))
        count = 0
        for _, key in sorted(found, reverse=True):
            if limit is not None and count >= limit:
                return
            saved = self._read(_only(key))
            if saved and all(saved.metadata.get(name) == value for name, value in (filter or {}).items()):
                count += 1
                yield saved

    def put(
        self, config: RunnableConfig, checkpoint: Checkpoint, metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        thread, namespace = _place(config)
        key = self._key(thread, "checkpoints", namespace, checkpoint["id"])
        value = self._dump([checkpoint, get_checkpoint_metadata(config, metadata)], get_checkpoint_id(config))
        self._write(thread, lambda lease: [Put(key, value, lease=lease)])
        return _config(thread, namespace, checkpoint["id"])

    def put_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str = ""
    ) -> None:
        thread, namespace = _place(config)
        values = {}
        for position, (channel, value) in enumerate(writes):
            number = WRITES_IDX_MAP.get(channel, position)
            values[number] = self._dump(value, task_path, task_id, number, channel)

        def put(number: int, lease: int | None) -> Operation:
            key = self._key(thread, "writes", namespace, get_checkpoint_id(config), task_id, number)
            # Errors and interrupts, whose numbers are negative, are replaced. Of a result the first one counts.
            conditions = [] if number < 0 else [Compare(key, "exists", "==", False)]
            return Txn(conditions, [Put(key, values[number], lease=lease)])

        self._write(thread, lambda lease: [put(number, lease) for number in values])

    def delete_thread(self, thread_id: str) -> None:
        ttl = self._db.get_item(self._key(thread_id, "ttl"))
        self._db.delete_range(self._key(thread_id, ""))
        if ttl and ttl.lease:
            self._db.revoke_lease(ttl.lease)

    def prune(self, thread_ids: Sequence[str], *, strategy: str = "keep_latest") -> None:
        """Deletes all checkpoints of these threads but the latest of each namespace, or with "delete" all."""
        if isinstance(thread_ids, str):
            raise InvalidRequest("thread_ids must be a list, not one string")
        if strategy not in ("keep_latest", "delete"):
            raise InvalidRequest(f'strategy must be "keep_latest" or "delete", not {strategy!r}')
        for thread in thread_ids:
            (self.delete_thread if strategy == "delete" else self._keep_latest)(thread)

    async def aget_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        return await asyncio.to_thread(self.get_tuple, config)

    async def alist(self, config: RunnableConfig | None, **options: Any) -> AsyncIterator[CheckpointTuple]:
        listed = self.list(config, **options)
        while saved := await asyncio.to_thread(lambda: next(listed, None)):
            yield saved

    async def aput(
        self, config: RunnableConfig, checkpoint: Checkpoint, metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        return await asyncio.to_thread(self.put, config, checkpoint, metadata, new_versions)

    async def aput_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str = ""
    ) -> None:
        await asyncio.to_thread(self.put_writes, config, writes, task_id, task_path)

    async def adelete_thread(self, thread_id: str) -> None:
        await asyncio.to_thread(self.delete_thread, thread_id)

    async def aprune(self, thread_ids: Sequence[str], *, strategy: str = "keep_latest") -> None:
        await asyncio.to_thread(self.prune, thread_ids, strategy=strategy)

    def _keep_latest(self, thread: str) -> None:
        prefix = self._key(thread, "")
        keys = {key: parts_of(key, prefix) for key in self._db.scan(prefix, keys_only=True) if key != prefix + "ttl"}
        latest = {parts[1]: parts[2] for parts in keys.values() if parts[0] == "checkpoints"}
        for namespace, name in latest.items():
            saved = self.get_tuple(_config(thread, namespace, name))
            if saved and saved.metadata.get("counters_since_delta_snapshot"):
                raise InvalidRequest(f"the thread {thread!r} has a DeltaChannel, which needs its earlier checkpoints")
        if old := [key for key, parts in keys.items() if parts[2] < latest.get(parts[1], "")]:
            self._db.bulk_delete(old, batch=1000)

    def _read(self, where: Range) -> CheckpointTuple | None:
        read = self._db.txn(success=[where])
        if not read.results[0].items:
            return None
        (item,) = read.results[0].items
        thread, _, namespace, name = parts_of(item.key, self._prefix)
        parent, (checkpoint, metadata) = self._load(item.value)
        stored = self._db.scan(self._key(thread, "writes", namespace, name, ""), revision=read.revision)
        writes = sorted((self._load(value) for _, value in stored), key=lambda write: write[:3])
        return CheckpointTuple(
            config=_config(thread, namespace, name),
            checkpoint=checkpoint,
            metadata=metadata,
            parent_config=_config(thread, namespace, parent) if parent else None,
            pending_writes=[(task, channel, value) for _, task, _, channel, value in writes],
        )

    def _write(self, thread: str, operations: Callable[[int | None], Sequence[Operation]]) -> None:
        """Applies the operations with the thread's lease. If the thread had another TTL, all its keys get this one."""
        key = self._key(thread, "ttl")
        while True:  # once more only if the thread has expired, or another write has changed its lease
            found = self._db.get_item(key)
            lease = found.lease if found else None
            fits = (found.value.decode() if found else None) == self._ttl
            moves: Sequence[Operation] = []
            if not fits or (found and (not lease or self._db.renew_leases([lease]))):
                lease = self._db.grant_lease(self._ttl) if self._ttl else None
                moves = [
                    *(Touch(one, lease=lease) for one in self._db.scan(self._key(thread, ""), keys_only=True)),
                    Put(key, self._ttl.encode(), lease=lease) if self._ttl else Delete(key),
                ]
            unchanged = Compare(key, "mod_revision", "==", found.mod_revision if found else 0)
            try:
                if self._db.txn([unchanged], [*moves, *operations(lease)]):
                    return
            except TooLarge as error:
                raise TooLarge(
                    f"a step of the thread {thread[:100]!r} was not saved: {error}. Trim its messages, keep large data "
                    "under keys of their own, or raise the nodes' value_bytes in [limits], up to 16 MiB",
                    error.status, error.type,
                ) from error
            if moves and lease:
                self._db.revoke_lease(lease)

    def _key(self, *parts: object) -> str:
        return self._prefix + path_of(*parts)

    def _dump(self, value: Any, *head: Any) -> bytes:
        kind, data = self.serde.dumps_typed(value)
        # Without a zero byte, the node would take this for text in a wrong encoding, and warn.
        return b"\0".join([json.dumps([kind, *head]).encode(), data])

    def _load(self, stored: bytes) -> tuple[Any, ...]:
        """The head that ``_dump`` was given, and then the value."""
        written, _, data = stored.partition(b"\0")
        kind, *head = json.loads(written)
        return (*head, self.serde.loads_typed((kind, data)))


def _only(key: str) -> Range:
    return Range(start=key, end=key + "\0")


def _place(config: RunnableConfig) -> tuple[str, str]:
    given = config.get("configurable", {})
    if given.get("thread_id") is None:
        raise InvalidRequest('a checkpoint needs a thread: {"configurable": {"thread_id": ...}}')
    return str(given["thread_id"]), given.get("checkpoint_ns") or ""


def _config(thread: str, namespace: str, name: str) -> RunnableConfig:
    return {"configurable": {"thread_id": thread, "checkpoint_ns": namespace, "checkpoint_id": name}}
