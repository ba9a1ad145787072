"""Transactions: what they compare and do, and their results."""

from __future__ import annotations

import base64
import dataclasses
from dataclasses import dataclass
from typing import Any, Dict, Iterable, List, Optional, Sequence, Tuple, Union

from . import values
from .ends import Duration, end_of
from .errors import InvalidRequest, ServerError
from .http1 import Answer
from .protocol import bounds_to_delete, embed_query, field, item_of, json_in, post
from .retries import Request
from .search import floats
from .values import Key, whole_number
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
    """Stores a value. Its result says whether the key was absent before."""

    key: Key
    value: Any
    vector: Optional[Sequence[float]] = None
    ttl: Optional[Duration] = None  #: as in ``set``
    lease: Any = None


@dataclass(frozen=True)
class Delete:
    """Deletes a key. Its result says whether the key existed."""

    key: Key


@dataclass(frozen=True)
class DeleteRange:
    """Deletes a range, as ``delete_range`` of the client does. Its result is the number of keys that existed."""

    prefix: Optional[Key] = None
    start: Optional[Key] = None
    end: Optional[Key] = None
    all: bool = False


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


Operation = Union[Put, Delete, DeleteRange, Get, Incr, Touch]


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


def request_of(compare: Iterable[Compare], success: Iterable[Operation], failure: Iterable[Operation], embed: bool) -> Request:
    branches = {"success": list(success), "failure": list(failure)}
    body: Dict[str, Any] = {"compare": [_compare(one) for one in compare]}
    body.update((name, [_operation(one) for one in operations]) for name, operations in branches.items())
    writes = any(not isinstance(one, Get) for operations in branches.values() for one in operations)
    return post("/v1/txn" + embed_query(embed), body, write=writes)


def in_other_cluster(compare: Iterable[Compare]) -> List[Compare]:
    """The same conditions, with one that never holds for each that is about a cluster that is gone."""
    return [one if one.cluster is None else Compare(one.key, "version", "<", 0) for one in compare]


def _compare(one: Compare) -> Dict[str, Any]:
    if not isinstance(one, Compare):
        raise InvalidRequest(f"compare has a list of Compare, and not {one!r}")
    value = one.value
    if one.target == "value":
        # The bytes that set() would have stored.
        value = {"base64": base64.b64encode(values.encode(value)[1]).decode("ascii")}
    return {"key": values.key_in_json(one.key), "target": one.target, "op": one.op, "value": value}


def _operation(one: Operation) -> Dict[str, Any]:
    if isinstance(one, Put):
        item = {**values.bulk_item(one.key, one.value), **end_of(one.ttl, one.lease)}
        if one.vector is not None:
            item["vector"] = floats(one.vector, f"the vector of {one.key!r}")
        return {"put": item}
    if isinstance(one, Delete):
        return {"delete": {"key": values.key_in_json(one.key)}}
    if isinstance(one, DeleteRange):
        bounds = bounds_to_delete(one.prefix, one.start, one.end, one.all)
        return {"delete_range": {**{name: values.key_in_json(key) for name, key in bounds.items()}, "all": bool(one.all)}}
    if isinstance(one, Get):
        return {"get": {"key": values.key_in_json(one.key)}}
    if isinstance(one, Incr):
        return {"incr": {"key": values.key_in_json(one.key), "by": whole_number("by", one.by), **end_of(one.ttl, one.lease)}}
    if isinstance(one, Touch):
        return {"touch": {"key": values.key_in_json(one.key), **end_of(one.ttl, one.lease)}}
    raise InvalidRequest(f"an operation is a Put, Delete, DeleteRange, Get, Incr or Touch, and not {one!r}")


def result_in(answer: Answer) -> TxnResult:
    parsed = json_in(answer)
    results: List[Any] = [_result(one) for one in field(parsed, "results")]
    return TxnResult(
        bool(field(parsed, "succeeded")),
        int(field(parsed, "revision")),
        tuple(results),
        bool(parsed.get("truncated")),
        warnings=log_warnings(parsed),
    )


def _result(one: Dict[str, Any]) -> Any:
    if "get" in one:
        return None if one["get"] is None else item_of(one["get"])
    for name, member in (("put", "created"), ("delete", "deleted"), ("delete_range", "deleted"), ("incr", "value"), ("touch", "found")):
        if name in one:
            return field(one[name], member)
    raise ServerError(f"a node sent a result that is none: {one!r}")
