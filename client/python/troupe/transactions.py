"""Transactions: what they compare and do, and their results."""

from __future__ import annotations

import base64
import dataclasses
from dataclasses import dataclass
from typing import Any, Dict, Iterable, Iterator, List, Optional, Tuple, Union

from . import previous, values
from .ends import Duration, end_of
from .errors import InvalidRequest, ServerError
from .http1 import Answer
from .protocol import Changes, Item, bounds_to_delete, checked_patch, embed_query, field, former_vector, item_of, json_in, post
from .retries import Request
from .values import Key, whole_number
from .vectors import Vectors, vectors_in_json
from .write_warnings import log_warnings


@dataclass(frozen=True)
class Compare:
    """A condition, such as ``Compare("stock", "value", "==", 3)``.

    ``target`` is "value" (compared byte by byte), "mod_revision", "create_revision" or "version" (0 for an absent key), or
    "exists" (True or False). ``op`` is "==", "!=", "<" or ">".
    """

    key: Key
    target: str
    op: str
    value: Any
    #: Set by ``held`` of a lock: the condition is false in every other cluster, whose revisions are unrelated.
    cluster: Optional[str] = dataclasses.field(default=None, compare=False, repr=False)


@dataclass(frozen=True)
class Put:
    """Stores a value. Its result says whether the key was absent before; with ``previous`` it is the Item before, or None."""

    key: Key
    value: Any
    vector: Optional[Vectors] = None
    ttl: Optional[Duration] = None  #: as in ``set``
    lease: Any = None
    previous: bool = False
    keep_vector: bool = False  #: as in ``set``, if there is no new vector
    drop_vector: bool = False  #: likewise


@dataclass(frozen=True)
class Delete:
    """Deletes a key. Its result says whether the key existed; with ``previous`` it is the deleted Item, or None."""

    key: Key
    previous: bool = False


@dataclass(frozen=True)
class DeleteRange:
    """Deletes a range, as ``delete_range`` of the client does. Its result is the number of keys that existed.

    With ``previous`` it is the list of their Items.
    """

    prefix: Optional[Key] = None
    start: Optional[Key] = None
    end: Optional[Key] = None
    all: bool = False
    previous: bool = False


@dataclass(frozen=True)
class Get:
    """Reads a key, after the operations before it. Its result is an Item, or None for an absent key."""

    key: Key


@dataclass(frozen=True)
class Incr:
    """Adds to the whole number in a value. Its result is the sum."""

    key: Key
    by: int = 1
    ttl: Optional[Duration] = None  #: as in ``incr``
    lease: Any = None


@dataclass(frozen=True)
class Touch:
    """Gives a key another end, as ``touch`` of the client does. Its result says whether the key exists."""

    key: Key
    ttl: Optional[Duration] = None
    lease: Any = None


@dataclass(frozen=True)
class Patch:
    """Changes a JSON value, as ``patch`` of the client does. Its result says whether the key was absent before.

    If a JSON Patch fails, the whole transaction raises Conflict.
    """

    key: Key
    changes: Changes
    vector: Optional[Vectors] = None  #: replaces the one that the value has


@dataclass(frozen=True)
class Range:
    """Reads the keys that ``scan`` would show, after the operations before it. Its result is a RangeResult."""

    prefix: Key = ""
    start: Optional[Key] = None
    end: Optional[Key] = None
    limit: Optional[int] = None
    reverse: bool = False
    keys_only: bool = False
    count: bool = False


@dataclass(frozen=True)
class RangeResult:
    items: Tuple[Item, ...]  #: with ``keys_only`` their values are None
    more: bool  #: the limit has left keys out
    count: Optional[int] = None  #: if asked for: all keys of the range, regardless of the limit


@dataclass(frozen=True)
class Txn:
    """A transaction inside another. Its compares see the state before the outermost one. Its result is a TxnResult."""

    compare: Iterable[Compare] = ()
    success: Iterable[Operation] = ()
    failure: Iterable[Operation] = ()

    def __post_init__(self) -> None:
        for name in ("compare", "success", "failure"):
            object.__setattr__(self, name, tuple(getattr(self, name)))  # each is read more than once


Operation = Union[Put, Delete, DeleteRange, Get, Incr, Touch, Patch, Range, Txn]


@dataclass(frozen=True)
class TxnResult:
    """True in a condition if all compares held."""

    succeeded: bool
    revision: int
    results: Tuple[Any, ...]  #: one for each operation that was run
    truncated: bool = False  #: the transaction was applied, but its results were too large to be answered
    #: which of the written values search will not find
    warnings: Tuple[str, ...] = dataclasses.field(default=(), compare=False)

    def __bool__(self) -> bool:
        return self.succeeded


def request_of(txn: Txn, embed: bool = False) -> Request:
    body = _body(txn)
    # Without an idempotency key, a transaction that only reads takes no log entry.
    writes = any(not isinstance(one, (Compare, Get, Range)) for one in parts_of(txn))
    return post("/v1/txn" + embed_query(embed), body, write=writes)


def parts_of(txn: Txn) -> Iterator[Any]:
    """The compares and operations of both branches. A nested transaction is replaced by its own."""
    for one in (*txn.compare, *txn.success, *txn.failure):
        yield from parts_of(one) if isinstance(one, Txn) else (one,)


def in_other_cluster(txn: Txn) -> Txn:
    """The same, with a condition that never holds for each that is about a cluster that is gone."""

    def branch(operations: Iterable[Operation]) -> List[Operation]:
        return [in_other_cluster(one) if isinstance(one, Txn) else one for one in operations]

    compare = [one if one.cluster is None else Compare(one.key, "version", "<", 0) for one in txn.compare]
    may_succeed = all(one.cluster is None for one in txn.compare)
    return Txn(compare, branch(txn.success) if may_succeed else (), branch(txn.failure))


def _body(txn: Txn) -> Dict[str, Any]:
    return {
        "compare": [_compare(one) for one in txn.compare],
        "success": [_operation(one) for one in txn.success],
        "failure": [_operation(one) for one in txn.failure],
    }


def _flags(one: Operation, *names: str) -> Dict[str, bool]:
    return {name: True for name in names if getattr(one, name)}


def _range(one: Range) -> Dict[str, Any]:
    bounds = {"prefix": one.prefix or None, "start": one.start, "end": one.end}
    shown: Dict[str, Any] = {name: values.key_in_json(key) for name, key in bounds.items() if key is not None}
    if one.limit is not None:
        shown["limit"] = whole_number("limit", one.limit)
    return {**shown, **_flags(one, "reverse", "keys_only", "count")}


def _compare(one: Compare) -> Dict[str, Any]:
    if not isinstance(one, Compare):
        raise InvalidRequest(f"compare has a list of Compare, and not {one!r}")
    value = one.value
    if one.target == "value":
        # The bytes that set() would have stored.
        value = {"base64": base64.b64encode(values.encode(value)[1]).decode("ascii")}
    return {"key": values.key_in_json(one.key), "target": one.target, "op": one.op, "value": value}


def _vector(one: Union[Put, Patch]) -> Dict[str, Any]:
    return {} if one.vector is None else vectors_in_json(one.vector, f"the vector of {one.key!r}")


def _patch(one: Patch) -> Dict[str, Any]:
    members = {"key": values.key_in_json(one.key), **_vector(one)}
    if isinstance(checked_patch(one.changes), dict):
        return {"patch": {**members, "value": values.bulk_item(one.key, one.changes)["value"]}}
    return {"json_patch": {**members, "value": values.stored_form(one.changes)}}


def _operation(one: Operation) -> Dict[str, Any]:
    if isinstance(one, Put):
        former = former_vector(one.keep_vector, one.drop_vector)
        item = {**values.bulk_item(one.key, one.value), **end_of(one.ttl, one.lease), **former}
        return {"put": {**item, **_vector(one), **_flags(one, "previous")}}
    if isinstance(one, Delete):
        return {"delete": {"key": values.key_in_json(one.key), **_flags(one, "previous")}}
    if isinstance(one, DeleteRange):
        bounds = bounds_to_delete(one.prefix, one.start, one.end, one.all)
        shown = {name: values.key_in_json(key) for name, key in bounds.items()}
        return {"delete_range": {**shown, "all": bool(one.all), **_flags(one, "previous")}}
    if isinstance(one, Get):
        return {"get": {"key": values.key_in_json(one.key)}}
    if isinstance(one, Incr):
        return {"incr": {"key": values.key_in_json(one.key), "by": whole_number("by", one.by), **end_of(one.ttl, one.lease)}}
    if isinstance(one, Touch):
        return {"touch": {"key": values.key_in_json(one.key), **end_of(one.ttl, one.lease)}}
    if isinstance(one, Patch):
        return _patch(one)
    if isinstance(one, Range):
        return {"range": _range(one)}
    if isinstance(one, Txn):
        return {"txn": _body(one)}
    raise InvalidRequest(f"an operation is a Put, Delete, DeleteRange, Get, Incr, Touch, Patch, Range or Txn, and not {one!r}")


def result_in(answer: Answer, asked: Txn) -> TxnResult:
    parsed = json_in(answer)
    result = _txn_result(parsed, asked, int(field(parsed, "revision")))
    return dataclasses.replace(result, truncated=bool(parsed.get("truncated")), warnings=log_warnings(parsed))


def _txn_result(shown: Dict[str, Any], asked: Txn, revision: int) -> TxnResult:
    succeeded = bool(field(shown, "succeeded"))
    ran = zip(field(shown, "results"), asked.success if succeeded else asked.failure)
    return TxnResult(succeeded, revision, tuple(_result(one, operation, revision) for one, operation in ran))


def _result(one: Dict[str, Any], asked: Operation, revision: int) -> Any:
    if isinstance(asked, Txn):
        return _txn_result(field(one, "txn"), asked, revision)
    if isinstance(asked, Range):
        shown = field(one, "range")
        return RangeResult(tuple(map(item_of, field(shown, "items"))), bool(field(shown, "more")), shown.get("count"))
    if isinstance(asked, Put) and asked.previous:
        return previous.of_put(field(one, "put"))
    if isinstance(asked, Delete) and asked.previous:
        return previous.of_delete(field(one, "delete"))
    if isinstance(asked, DeleteRange) and asked.previous:
        return previous.of_delete_range(field(one, "delete_range"))
    if one.get("put") == {}:
        return None  # the user may not read the key
    if "get" in one:
        return None if one["get"] is None else item_of(one["get"])
    if "json_patch" in one:
        return False  # It never creates the key.
    if "patch" in one:
        return field(one["patch"], "created")
    for name, member in (("put", "created"), ("delete", "deleted"), ("delete_range", "deleted"), ("incr", "value"), ("touch", "found")):
        if name in one:
            return field(one[name], member)
    raise ServerError(f"a node sent an invalid result: {one!r}")
