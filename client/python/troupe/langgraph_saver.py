"""LangGraph's checkpoints, in the keys of langgraph_threads.py and the records of langgraph_records.py."""

# The linters run without LangGraph.
# mypy: disable-error-code="import", allow-subclassing-any

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator, Mapping, Sequence
from typing import Any, TypeVar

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
from .errors import InvalidRequest, ServerError
from .langchain_index import blocking
from .langgraph_records import CHUNKED_BYTES_MAX, LARGE_BYTES_MIN, Large, Record, cut, joined
from .langgraph_threads import Step, Threads

_Read = TypeVar("_Read")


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
        self._threads = Threads(db, prefix, None if ttl is None else duration(ttl))

    def get_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        return self._read(*_place(config), get_checkpoint_id(config))

    def list(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> Iterator[CheckpointTuple]:
        asked = (config or {}).get("configurable", {})
        prefix = self._threads.key(asked["thread_id"], "checkpoints", "") if "thread_id" in asked else self._prefix
        end = get_checkpoint_id(before) if before else None
        found = []
        for key in self._db.scan(prefix, keys_only=True):
            thread, kind, *rest = self._threads.parts(key)
            if kind == "checkpoints" and asked.get("checkpoint_ns") in (None, rest[0]):
                if asked.get("checkpoint_id") in (None, "", rest[1]) and (not end or rest[1] < end):
                    found.append((rest[1], thread, rest[0]))
        count = 0
        for name, thread, namespace in sorted(found, reverse=True):
            if limit is not None and count >= limit:
                return
            saved = self._read(thread, namespace, name)
            if saved and all(saved.metadata.get(name) == value for name, value in (filter or {}).items()):
                count += 1
                yield saved

    def put(
        self, config: RunnableConfig, checkpoint: Checkpoint, metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        thread, namespace = _place(config)
        key = self._threads.key(thread, "checkpoints", namespace, checkpoint["id"])
        parent, metadata = get_checkpoint_id(config), get_checkpoint_metadata(config, metadata)
        values = checkpoint.get("channel_values") or {}
        large = _large({name: self.serde.dumps_typed(value) for name, value in values.items()})

        def step_of(base: Record | None) -> Step:
            step, table = Step(), {}
            for name, (kind, data) in large.items():
                version = checkpoint.get("channel_versions", {}).get(name)
                former = base.large.get(name) if base else None
                # An encrypted value has other bytes each time, so only its version shows that it has not changed.
                if former and "+" in kind and name not in new_versions and former[:2] == (kind, version):
                    table[name] = former
                else:
                    table[name] = Large(kind, version, cut(data, step.chunks))
            small = {name: None if name in table else value for name, value in values.items()}
            rest = {**checkpoint, "channel_values": small} if table else checkpoint
            kind, data = self.serde.dumps_typed([rest, metadata])
            step.records[key] = Record(kind, data, [parent], table)
            return step

        self._write(config, step_of, bool(large))
        return _config(thread, namespace, checkpoint["id"])

    def put_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str = ""
    ) -> None:
        thread, namespace = _place(config)
        numbered = {WRITES_IDX_MAP.get(channel, at): (channel, value) for at, (channel, value) in enumerate(writes)}
        dumped = {number: self.serde.dumps_typed(value) for number, (_, value) in numbered.items()}
        large = _large(dumped)

        def step_of(_: Record | None) -> Step:
            step = Step()
            for number, (kind, data) in dumped.items():
                key = self._threads.key(thread, "writes", namespace, get_checkpoint_id(config), task_id, number)
                channel = numbered[number][0]
                record = step.records[key] = Record(kind, data, [task_path, task_id, number, channel])
                if number in large:
                    record.data, record.large = b"", {channel: Large(kind, None, cut(data, step.chunks))}
                # Errors and interrupts, whose numbers are negative, are replaced. Of a result the first one counts.
                if number >= 0:
                    step.first_counts.add(key)
            return step

        self._write(config, step_of, bool(large))

    def get_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, dict[str, Any]]:
        """As that of LangGraph 1.2, which would read the earlier checkpoints one by one."""
        return _until_complete(config, lambda: self._history(config, channels)) if channels else {}

    def delete_thread(self, thread_id: str) -> None:
        self._threads.delete(str(thread_id))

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

    async def aget_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, dict[str, Any]]:
        return await asyncio.to_thread(self.get_delta_channel_history, config=config, channels=channels)

    async def adelete_thread(self, thread_id: str) -> None:
        await asyncio.to_thread(self.delete_thread, thread_id)

    async def aprune(self, thread_ids: Sequence[str], *, strategy: str = "keep_latest") -> None:
        await asyncio.to_thread(self.prune, thread_ids, strategy=strategy)

    def _keep_latest(self, thread: str) -> None:
        listed = self._db.scan(self._threads.key(thread, ""), keys_only=True)
        keys = {key: parts for key in listed if (parts := self._threads.parts(key)[1:])[0] in ("checkpoints", "writes")}
        latest = {parts[1]: parts[2] for parts in keys.values() if parts[0] == "checkpoints"}
        if any(self._needs_ancestors(thread, namespace, name) for namespace, name in latest.items()):
            raise InvalidRequest(f"the thread {thread!r} has a DeltaChannel, which needs its earlier checkpoints")
        if old := [key for key, parts in keys.items() if parts[2] < latest.get(parts[1], "")]:
            self._db.bulk_delete(old, batch=1000)
        self._threads.delete_unused_chunks(thread)

    def _needs_ancestors(self, thread: str, namespace: str, name: str) -> bool:
        """Whether a checkpoint lacks the value of a DeltaChannel. Only some checkpoints name those channels."""
        present = None
        for _, record in self._threads.lineage(thread, namespace, name):
            checkpoint, metadata = self.serde.loads_typed((record.kind, record.data))
            present = set(checkpoint.get("channel_values", ())) if present is None else present
            if set(metadata.get("counters_since_delta_snapshot") or ()) - present:
                return True
        return False

    def _write(self, config: RunnableConfig, step_of: Callable[[Record | None], Step], is_large: bool) -> None:
        (thread, namespace), name = _place(config), get_checkpoint_id(config)
        base_key = self._threads.key(thread, "checkpoints", namespace, name) if is_large and name else None
        self._threads.write(thread, step_of, base_key)

    def _read(self, thread: str, namespace: str, name: str | None) -> CheckpointTuple | None:
        found = _until_complete(_config(thread, namespace, name or ""), lambda: self._tuples(thread, namespace, name))
        return found[0] if found else None

    def _tuples(self, thread: str, namespace: str, name: str | None) -> Sequence[CheckpointTuple] | None:
        """Returns the checkpoint if it exists, or None if a chunk is missing."""
        found = self._threads.checkpoint(thread, namespace, name)
        if found is None:
            return []
        item, writes = found
        record = Record.of(item.value)
        chunks = self._threads.chunks(thread, record.hashes().union(*(one.hashes() for one in writes)))
        if chunks is None:
            return None
        checkpoint, metadata = self.serde.loads_typed((record.kind, record.data))
        for channel, value in record.large.items():
            checkpoint["channel_values"][channel] = self.serde.loads_typed(joined(value, chunks))
        (parent,) = record.labels
        return [CheckpointTuple(
            config=_config(thread, namespace, self._threads.parts(item.key)[3]),
            checkpoint=checkpoint,
            metadata=metadata,
            parent_config=_config(thread, namespace, parent) if parent else None,
            pending_writes=[self._pending_write(one, chunks) for one in _in_order(writes)],
        )]

    def _pending_write(self, record: Record, chunks: Mapping[str, bytes]) -> tuple[str, str, Any]:
        _, task, _, channel = record.labels
        dumped = joined(record.large[channel], chunks) if record.large else (record.kind, record.data)
        return task, channel, self.serde.loads_typed(dumped)

    def _history(self, config: RunnableConfig, channels: Sequence[str]) -> dict[str, dict[str, Any]] | None:
        """For each channel, finds the nearest ancestor with its value, and the results from there on."""
        thread, namespace = _place(config)
        history: dict[str, dict[str, Any]] = {channel: {"writes": []} for channel in channels}
        name = get_checkpoint_id(config)
        if not name and (latest := self._threads.checkpoint(thread, namespace, None)):
            name = self._threads.parts(latest[0].key)[3]
        lineage = self._threads.lineage(thread, namespace, name or "")
        next(lineage, None)  # The results of the checkpoint itself belong to the next step.
        lacking, large_seeds = set(channels), {}
        wanted: dict[str, set[str]] = {}  # the channels whose results count, for each ancestor
        for name, record in lineage:
            wanted[name] = set(lacking)
            values = self.serde.loads_typed((record.kind, record.data))[0]["channel_values"]
            for channel in lacking & values.keys():
                history[channel]["seed"] = values[channel]
                if channel in record.large:
                    large_seeds[channel] = record.large[channel]
            lacking -= values.keys()
            if not lacking:
                break
        by_ancestor = self._threads.writes(thread, namespace, [*reversed(wanted)])
        writes = [one for name, own in by_ancestor.items() for one in _in_order(own) if one.labels[3] in wanted[name]]
        needed = [*large_seeds.values(), *(value for one in writes for value in one.large.values())]
        chunks = self._threads.chunks(thread, (name for value in needed for name in value.hashes))
        if chunks is None:
            return None
        for channel, value in large_seeds.items():
            history[channel]["seed"] = self.serde.loads_typed(joined(value, chunks))
        for one in writes:
            history[one.labels[3]]["writes"].append(self._pending_write(one, chunks))
        return history


def _large(dumped: Mapping[Any, tuple[str, bytes]]) -> dict[Any, tuple[str, bytes]]:
    """Returns those of a step's serialised values that are worth storing in chunks."""
    if sum(len(data) for _, data in dumped.values()) > CHUNKED_BYTES_MAX:
        return {}
    return {name: one for name, one in dumped.items() if len(one[1]) >= LARGE_BYTES_MIN}


def _in_order(writes: Sequence[Record]) -> Sequence[Record]:
    return sorted(writes, key=lambda one: one.labels[:3])


def _until_complete(config: RunnableConfig, read: Callable[[], _Read | None]) -> _Read:
    """Repeats a read that has missed a chunk, since the thread may have been pruned between its requests."""
    for _ in range(5):
        if (found := read()) is not None:
            return found
    raise ServerError(f"the thread {_place(config)[0][:100]!r} lacks a chunk that its checkpoint needs")


def _place(config: RunnableConfig) -> tuple[str, str]:
    given = config.get("configurable", {})
    if given.get("thread_id") is None:
        raise InvalidRequest('a checkpoint needs a thread: {"configurable": {"thread_id": ...}}')
    return str(given["thread_id"]), given.get("checkpoint_ns") or ""


def _config(thread: str, namespace: str, name: str) -> RunnableConfig:
    return {"configurable": {"thread_id": thread, "checkpoint_ns": namespace, "checkpoint_id": name}}
