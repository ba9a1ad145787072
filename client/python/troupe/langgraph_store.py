"""LangGraph's long-term memory. The key of an item is COLLECTION/LABEL/.../LABEL/KEY.

Its value has the item's "value", the "text" that the node searches, its "ttl", and two times in microseconds.
"""

# The linters run without LangGraph.
# mypy: disable-error-code="import", allow-subclassing-any

from __future__ import annotations

import asyncio
import heapq
import itertools
import time
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta, timezone
from typing import Any, Literal

from langgraph.store.base import (
    BaseStore,
    GetOp,
    IndexConfig,
    Item,
    ListNamespacesOp,
    MatchCondition,
    Op,
    PutOp,
    Result,
    SearchItem,
    SearchOp,
    TTLConfig,
    ensure_embeddings,
    get_text_at_path,
)

from . import protocol
from .batches import OPERATIONS_MAX, groups, read_all
from .client import DatabaseClient
from .ends import duration
from .errors import Forbidden, InvalidRequest
from .langchain_filters import Filter, filter_of
from .langchain_index import RESULTS_MAX, Index, check_page
from .langgraph_keys import parts_of, path_of
from .search import Hit
from .transactions import Compare, Delete, Put, Touch, Txn
from .values import encode, key_text, stored_form

_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_TIMES = ("created_at", "updated_at")
#: The most items and bytes of one write. One that waits for the node's model has to end within its time.
_WRITE_MAX, _EMBEDDED_WRITE_MAX = (OPERATIONS_MAX, 4 << 20), (64, 128 << 10)
_BYTES_OF_A_NUMBER = 24  #: of a vector, at most, in JSON


class TroupeStore(BaseStore):
    """Keeps items in a collection, which its first use creates. The async methods run in threads.

    A query only orders the items: those that it finds come first, and the others follow without a score, newest first.
    It searches by meaning if there is an ``index``: with its "embed" and "dims", or else with the node's model.
    Without an ``index`` it searches by words. With ``index=False`` a search ignores its query, as LangGraph's own
    stores do without an index. TTLs are in minutes, as everywhere in LangGraph.
    """

    supports_ttl = True

    def __init__(
        self,
        db: DatabaseClient,
        collection: str = "memories",
        *,
        index: IndexConfig | Literal[False] | None = None,
        ttl: TTLConfig | None = None,
    ):
        config: Mapping[str, Any] = index or {}
        _check_members("index", config, "embed", "dims", "fields")
        # The nodes delete an item when it expires, so every sweep would find nothing, and no read has one to omit.
        _check_members("ttl", ttl or {}, "default_ttl", "refresh_on_read", "sweep_interval_minutes", "omit_expired")
        if ("embed" in config) != ("dims" in config):
            raise InvalidRequest('index needs both "embed" and "dims", or neither for the model of the node')
        self.index_config = None if index is False else index
        self._takes_queries = index is not False
        self.ttl_config = ttl
        self.embeddings = ensure_embeddings(config["embed"]) if "embed" in config else None
        self._index = Index(db, collection, embed=self.index_config is not None and self.embeddings is None)
        self._db = db
        self._dimension = config.get("dims")
        self._fields = config.get("fields") or ["$"]

    def batch(self, ops: Iterable[Op]) -> list[Result]:
        ops = list(ops)
        if self.embeddings is None:
            return self._run(ops, {}, {})
        texts, queries = self._to_embed(ops)
        vectors = self.embeddings.embed_documents(texts) if texts else []
        asked = {query: self.embeddings.embed_query(query) for query in queries}
        return self._run(ops, dict(zip(texts, vectors, strict=True)), asked)

    async def abatch(self, ops: Iterable[Op]) -> list[Result]:
        ops = list(ops)
        if self.embeddings is None:
            return await asyncio.to_thread(self.batch, ops)
        texts, queries = self._to_embed(ops)
        vectors = await self.embeddings.aembed_documents(texts) if texts else []
        asked = {query: await self.embeddings.aembed_query(query) for query in queries}
        return await asyncio.to_thread(self._run, ops, dict(zip(texts, vectors, strict=True)), asked)

    def _to_embed(self, ops: list[Op]) -> tuple[list[str], set[str]]:
        texts = dict.fromkeys(text for op in ops if isinstance(op, PutOp) for text in self._texts(op))
        return list(texts), {op.query for op in ops if isinstance(op, SearchOp) and op.query}

    def _run(self, ops: list[Op], vectors: Mapping[str, Any], queries: Mapping[str, Any]) -> list[Result]:
        """As in LangGraph's own stores, reads do not see the writes of their batch, and a key's last write counts."""
        self._index.prepare(self._dimension)
        results: list[Result] = []
        puts = {}
        stored = read_all(self._db, (
            self._key(op.namespace, op.key) for op in ops
            if isinstance(op, GetOp) or (isinstance(op, PutOp) and op.value is not None)
        ))
        to_refresh = {}
        for op in ops:
            if isinstance(op, GetOp):
                found = stored.get(self._key(op.namespace, op.key))
                results.append(Item(**self._members(found)) if found else None)
                if found and op.refresh_ttl:
                    to_refresh[found.key] = found
            elif isinstance(op, SearchOp):
                results.append(self._search(op, queries.get(op.query or "")))
            elif isinstance(op, ListNamespacesOp):
                results.append(self._namespaces(op))
            elif isinstance(op, PutOp):
                puts[self._key(op.namespace, op.key)] = op
                results.append(None)
            else:
                raise InvalidRequest(f"{op!r} is no operation of a store")
        # All are checked before the first is applied.
        writes = [self._write(key, op, stored.get(key), vectors) for key, op in puts.items()]
        self._refresh([*to_refresh.values()])
        for group in groups(writes, *(_EMBEDDED_WRITE_MAX if self._index.embed else _WRITE_MAX)):
            self._db.txn(success=group, embed=self._index.embed)
        return results

    def _write(
        self, key: str, op: PutOp, former: protocol.Item | None, vectors: Mapping[str, Any]
    ) -> tuple[Put | Delete, int]:
        """Returns the operation, and about how many bytes it has."""
        if op.value is None:
            return Delete(key), len(key)
        if op.ttl is not None and not (isinstance(op.ttl, (int, float)) and op.ttl > 0):
            raise InvalidRequest(f"the ttl of an item is a positive number of minutes, not {op.ttl!r}")
        ttl = None if op.ttl is None else duration(op.ttl * 60)
        now = time.time_ns() // 1000
        created = former.value["created_at"] if former and _is_item(former.value) else now
        value = {"value": op.value, "ttl": ttl, "created_at": created, "updated_at": now}
        size, texts = len(key) + len(encode(value)[1]), self._texts(op)
        if self.embeddings is None:
            return Put(key, {**value, "text": texts}, ttl=ttl), size + sum(len(text.encode()) for text in texts)
        own = [vectors[text] for text in texts]
        put = Put(key, value, own or None, ttl=ttl, drop_vector=former is not None and not own)
        return put, size + _BYTES_OF_A_NUMBER * sum(map(len, own))

    def _texts(self, op: PutOp) -> list[str]:
        if op.value is None or op.index is False or not self._takes_queries:
            return []
        fields = self._fields if op.index is None else op.index
        if not isinstance(fields, (list, tuple)):
            raise InvalidRequest(f"the fields to index must be a list, not {fields!r}")
        value = stored_form(op.value)
        if self.embeddings is None and list(fields) == ["$"]:
            return [_plain(value)]
        return list(dict.fromkeys(text for field in fields for text in get_text_at_path(value, field) if text))

    def _search(self, op: SearchOp, vector: Any) -> list[SearchItem]:
        prefix, filter = self._key(op.namespace_prefix, ""), filter_of(op.filter or {}, "value")
        check_page(op.limit, op.offset)
        end = op.offset + op.limit
        best = self._best(op, vector, prefix, filter) if op.query and self._takes_queries else []
        scores = {hit.key: hit.score for hit in best}
        if not best:
            found = self._newest(prefix, filter, op.limit, op.offset)
        elif len(best) < end:
            others = [one for one in self._newest(prefix, filter, end, 0) if one.key not in scores]
            found = [*best, *others][op.offset:end]
        else:
            found = best[op.offset:end]
        if op.refresh_ttl:
            self._refresh(found)
        return [SearchItem(**self._members(one), score=scores.get(one.key)) for one in found]

    def _best(self, op: SearchOp, vector: Any, prefix: str, filter: Filter) -> Sequence[Hit]:
        """The hits from the first to the end of the page. Searches for more while some are values of other programs."""
        end = op.offset + op.limit
        depth = min(end, RESULTS_MAX)
        while True:
            hits = self._index.search(
                op.query if vector is None else None, "text" if self.index_config is None else "semantic", depth,
                vector=vector, prefix=prefix, filter=filter if op.filter else None,
            )
            items = [hit for hit in hits if _is_item(hit.value)]
            if len(items) >= end or len(hits) < depth or depth >= RESULTS_MAX:
                return items
            depth = min(2 * depth, RESULTS_MAX)

    def _newest(self, prefix: str, filter: Filter, limit: int, offset: int) -> Sequence[Hit | protocol.Item]:
        """Lets the node sort if it has indexed all keys as items, and otherwise reads all that pass the filter."""
        if self._index.finds_all(prefix, "has:value created_at>0 updated_at>0"):
            order = "updated_at:desc"
            if filter.is_exact and offset + limit <= RESULTS_MAX:
                return self._index.search(None, "text", limit, offset, prefix=prefix, filter=filter, sort=order)
            return [*itertools.islice(self._index.indexed_passing(prefix, filter, order), offset, offset + limit)]
        items = (one for one in self._index.passing(prefix, filter) if _is_item(one.value))
        return heapq.nsmallest(offset + limit, items, lambda one: (-one.value["updated_at"], one.key))[offset:]

    def _refresh(self, found: Sequence[Hit | protocol.Item]) -> None:
        # An item that was written meanwhile has a TTL of its own.
        touches = [
            Txn([Compare(one.key, "mod_revision", "==", one.mod_revision)], [Touch(one.key, one.value["ttl"])])
            for one in found if one.value.get("ttl")
        ]
        try:
            for first in range(0, len(touches), OPERATIONS_MAX):
                self._db.txn(success=touches[first:first + OPERATIONS_MAX])
        except Forbidden as error:
            remedy = 'a read renews TTLs, unless the store has ttl={"refresh_on_read": False}'
            raise Forbidden(f"{error}; {remedy}", error.status, error.type) from error

    def _namespaces(self, op: ListNamespacesOp) -> list[tuple[str, ...]]:
        conditions = op.match_conditions or ()
        begin = next((one.path for one in conditions if one.match_type == "prefix"), ())
        prefix = self._key(tuple(itertools.takewhile(lambda label: label != "*", begin)), "")
        keys = (key for key in self._db.scan(prefix, keys_only=True) if isinstance(key, str))
        found = {tuple(parts_of(key, self._index.prefix)[:-1]) for key in keys}
        matching = {one[:op.max_depth] for one in found if all(_matches(one, condition) for condition in conditions)}
        return sorted(matching)[op.offset:op.offset + op.limit]

    def _key(self, namespace: Sequence[str], key: str) -> str:
        if isinstance(namespace, str):
            raise InvalidRequest(f"a namespace is a tuple of labels, such as ({namespace!r},)")
        return self._index.prefix + path_of(*namespace, key)

    def _members(self, found: Hit | protocol.Item) -> dict[str, Any]:
        if not _is_item(found.value):
            raise InvalidRequest(f"{found.key!r} is no item of a store; another program has written it")
        *namespace, name = parts_of(key_text(found.key), self._index.prefix)
        times = {one: _EPOCH + timedelta(microseconds=found.value[one]) for one in _TIMES}
        return {"namespace": tuple(namespace), "key": name, "value": found.value["value"], **times}


def _is_item(stored: Any) -> bool:
    """Other programs may write keys into the collection."""
    return isinstance(stored, dict) and "value" in stored and all(type(stored.get(one)) is int for one in _TIMES)


def _check_members(name: str, given: Mapping[str, Any], *known: str) -> None:
    if not isinstance(given, Mapping) or not set(given) <= set(known):
        raise InvalidRequest(f"{name} is a dict that may have only {', '.join(known)}; it is {given!r}")


def _plain(value: Any) -> str:
    """A value as text. In JSON, the escape of a line break would become a part of the next word."""
    if isinstance(value, dict):
        return "\n".join(f"{name}: {_plain(member)}" for name, member in value.items())
    return ", ".join(map(_plain, value)) if isinstance(value, list) else str(value)


def _matches(namespace: tuple[str, ...], condition: MatchCondition) -> bool:
    size = len(condition.path)
    labels = {"prefix": namespace[:size], "suffix": namespace[len(namespace) - size:]}[condition.match_type]
    return len(namespace) >= size and all(wanted in ("*", label) for wanted, label in zip(condition.path, labels))
