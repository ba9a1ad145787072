"""The requests that the clients send, and what the answers say. docs/reference/http.md describes the interface."""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import datetime
from json.encoder import encode_basestring as json_string
from typing import Any, Dict, List, Mapping, Optional, Sequence, Union
from urllib.parse import quote, urlencode

from . import values
from .ends import Duration, end_of
from .errors import Compacted, InvalidRequest, ServerError, error_from_answer, is_from_other_cluster
from .http1 import Answer
from .retries import Request
from .values import JSON, Key, whole_number
from .vectors import Vectors, vectors_in_json
from .write_warnings import log_warnings

#: A dict is a JSON Merge Patch, and a list of operations a JSON Patch.
Changes = Union[Dict[str, Any], Sequence[Dict[str, Any]]]

# Bytes of the body at which a batch of a long import ends. Every cluster with default limits takes a larger one.
_BATCH_BYTES = 1 << 20
# Items that a node takes in one write, and in one that waits for their vectors.
_BATCH_ITEMS, _BATCH_EMBEDDED = 100_000, 256
# Keys on one page of a scan, if the node does not choose fewer.
_PAGE = 1000

_ENCODER = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"))
# Each byte as a path has it.
_ESCAPES = [quote(bytes([byte]), safe="") for byte in range(256)]


@dataclass(frozen=True)
class Item:
    """A value with its revisions."""

    key: Key
    value: Any  #: as returned by ``get``
    mod_revision: int  #: the write of this value: what ``if_revision`` compares with
    create_revision: int  #: the write that created the key
    version: int  #: 1 for the first value since then
    ttl: Optional[float] = None  #: seconds until the key ends, if it does so after a time
    lease: Optional[int] = None  #: the key ends with this lease


@dataclass(frozen=True)
class VectorItem(Item):
    """An Item that was read with ``vectors=True``."""

    vector: Optional[List[float]] = None  #: of a long text, that of its first passage
    further_vectors: Sequence[List[float]] = ()  #: those of the other passages
    vector_superseded: bool = False  #: the key has been written since, and the history keeps no vectors
    vector_source: Optional[str] = None  #: "client" or "model"; None without a vector


def item_of(shown: Dict[str, Any]) -> Item:
    left = shown.get("ttl_ms")
    item = Item(
        key=values.key_from_json(field(shown, "key")),
        value=values.value_of_item(shown),
        mod_revision=int(field(shown, "mod_revision")),
        create_revision=int(field(shown, "create_revision")),
        version=int(field(shown, "version")),
        ttl=None if left is None else left / 1000,
        lease=shown.get("lease"),
    )
    if "vector" not in shown:
        return item
    return VectorItem(
        **vars(item),
        vector=shown["vector"],
        further_vectors=shown.get("further_vectors", ()),
        vector_superseded=shown.get("vector_superseded", False),
        vector_source=shown.get("vector_source"),
    )


# Keys


def put(
    key: Key, value: Any, if_revision: Optional[int], if_absent: bool, embed: bool, ttl: Optional[Duration], lease: Any,
    vector: Optional[Mapping[str, str]] = None,
) -> Request:
    media_type, body = values.encode(value)
    headers = {"Content-Type": media_type, **_conditions(if_revision, if_absent)}
    query = {**({"embed": "sync"} if embed else {}), **end_of(ttl, lease), **(vector or {})}
    return Request("PUT", _key_path(key) + _query(query), body, headers, write=True)


def former_vector(keep: bool, drop: bool) -> Dict[str, str]:
    """Says what becomes of the vector that a client has stored for the former value."""
    if keep and drop:
        raise InvalidRequest("give keep_vector or drop_vector, not both")
    return {"vector": "keep" if keep else "drop"} if keep or drop else {}


def patch(key: Key, changes: Changes, if_revision: Optional[int], if_absent: bool) -> Request:
    media_type = "application/merge-patch+json" if isinstance(changes, dict) else "application/json-patch+json"
    headers = {"Content-Type": media_type, **_conditions(if_revision, if_absent)}
    return Request("PATCH", _key_path(key), values.encode(checked_patch(changes))[1], headers, write=True)


def checked_patch(changes: Any) -> Changes:
    """Refuses all but a dict or a list: anything else, such as the text of json.dumps, would replace the whole value."""
    if not isinstance(changes, (dict, list, tuple)):
        raise InvalidRequest(
            f"a patch is a dict, or a list of operations, and not {type(changes).__name__}; set() replaces a whole value"
        )
    return changes


def touch(key: Key, ttl: Optional[Duration], lease: Any) -> Request:
    return post("/v1/touch", {"key": values.key_in_json(key), **end_of(ttl, lease)})


def delete(key: Key, if_revision: Optional[int]) -> Request:
    return Request("DELETE", _key_path(key), None, _conditions(if_revision, False), write=True)


def delete_range(prefix: Optional[Key], start: Optional[Key], end: Optional[Key], everything: bool) -> Request:
    query: Dict[str, Any] = {name: values.key_bytes(key) for name, key in bounds_to_delete(prefix, start, end, everything).items()}
    if everything:
        query["all"] = "true"
    return Request("DELETE", "/v1/kv" + _query(query), write=True)


def bounds_to_delete(prefix: Optional[Key], start: Optional[Key], end: Optional[Key], everything: bool) -> Dict[str, Key]:
    """The bounds that a deletion names. With ``everything`` an empty one is none; otherwise it stays, and is refused as a key."""
    bounds = {"prefix": prefix, "start": start, "end": end}
    return {name: key for name, key in bounds.items() if key is not None and (key or not everything)}


def get(key: Key, revision: Optional[int], stale: bool, with_revisions: bool = False, vectors: bool = False) -> Request:
    headers = {"Accept": JSON} if with_revisions else {}
    return Request("GET", _key_path(key) + _query(_reading(revision, stale, vectors)), headers=headers)


def is_absent(answer: Answer) -> bool:
    """Whether a node says that the key does not exist. Other answers with status 404 come from a wrong address."""
    return answer.status == 404 and error_from_answer(answer).problem == "key-not-found"


def item_in(answer: Answer) -> Optional[Item]:
    return None if is_absent(answer) else item_of(json_in(answer))


def value_in(answer: Answer) -> Any:
    if answer.status != 200:
        raise error_from_answer(answer)
    return values.decode(answer.headers.get("content-type", values.BYTES), answer.body)


def incr(key: Key, by: int, ttl: Optional[Duration], lease: Any) -> Request:
    return post("/v1/incr", {"key": values.key_in_json(key), "by": whole_number("by", by), **end_of(ttl, lease)})


def count(prefix: Key, start: Optional[Key], end: Optional[Key], revision: Optional[int], stale: bool) -> Request:
    return Request("GET", "/v1/kv" + _query({**_reading(revision, stale), **_bounds(prefix, start, end), "count": "true"}))


def count_in(answer: Answer) -> int:
    return int(field(json_in(answer), "count"))


def newest_revision() -> Request:
    """Every user may read an empty range."""
    return Request("GET", "/v1/kv?start=0&end=0")


def written_revision(answer: Answer) -> int:
    """The revision of a write. Logs its warnings."""
    parsed = json_in(answer)
    log_warnings(parsed)
    return int(field(parsed, "revision"))


def revision_in(answer: Answer) -> int:
    json_in(answer)
    return int(answer.headers.get("troupe-revision", 0))


# Bulk writes


class Bulk:
    """Collects the items of bulk writes: of one, or of as many as batches are needed."""

    def __init__(self, embed: bool, batch: Optional[int]):
        if batch is not None and whole_number("batch", batch) < 1:
            raise InvalidRequest("batch must be at least 1")
        self._target = "/v1/bulk" + embed_query(embed)
        self._batch = None if batch is None else min(batch, _BATCH_EMBEDDED if embed else _BATCH_ITEMS)
        self._pending: List[bytes] = []
        self._size = 0
        self.done = 0  # items that have been written
        self.revision: Optional[int] = None  # of the last write

    def add(self, item: Any) -> None:
        encoded = self._encode(item)
        self._pending.append(encoded)
        self._size += len(encoded)

    def full(self) -> bool:
        return self._batch is not None and (len(self._pending) >= self._batch or self._size >= _BATCH_BYTES)

    def finish(self) -> bool:
        """To be called after the last item: whether a request is left. There is one without items, too, for its revision."""
        return bool(self._pending) or self.revision is None

    def request(self) -> Request:
        body = b'{"%s":[%s]}' % (self._name, b",".join(self._pending))
        return Request("POST", self._target, body, {"Content-Type": JSON}, write=True)

    def written(self, answer: Answer) -> None:
        self.revision = written_revision(answer)
        self.done += len(self._pending)
        self._pending, self._size = [], 0

    _name = b"items"

    def _encode(self, item: Any) -> bytes:
        raise NotImplementedError


class BulkSet(Bulk):
    """Its items are pairs of key and value."""

    def __init__(self, vectors: Optional[Mapping[Key, Vectors]], embed: bool, batch: Optional[int], end: Dict[str, Any]):
        super().__init__(embed, batch)
        self._end = end
        self._closing = "," + _encoded(end).decode()[1:] if end else "}"
        self._vectors = {values.key_bytes(key): vector for key, vector in (vectors or {}).items()}
        self._unused = dict.fromkeys(self._vectors)

    def finish(self) -> bool:
        if self._unused:
            raise InvalidRequest(f"there is a vector of {next(iter(self._unused))!r}, which is not among the items")
        return super().finish()

    def _encode(self, item: Any) -> bytes:
        if not isinstance(item, (tuple, list)) or len(item) != 2:
            raise InvalidRequest(f"items is a dict or (key, value) pairs, not {item!r}")
        key, value = item
        if type(key) is type(value) is str and key and not self._vectors:
            try:
                return f'{{"key":{json_string(key)},"value":{json_string(value)}{self._closing}'.encode()
            except UnicodeEncodeError:
                pass  # The general way says whether the key or the value is at fault.
        shown = {**values.bulk_item(key, value), **self._end}
        if self._vectors:
            name = values.key_bytes(key)
            self._unused.pop(name, None)
            vector = self._vectors.get(name)
            if vector is not None:
                shown.update(vectors_in_json(vector, f"the vector of {key!r}"))
        return _encoded(shown)


class BulkDelete(Bulk):
    """Its items are keys."""

    _name = b"delete"

    def __init__(self, batch: Optional[int]):
        super().__init__(False, batch)

    def _encode(self, item: Any) -> bytes:
        return _encoded(values.key_in_json(item))


# Ranges


class Pages:
    """The pages of a scan. ``next`` is the request for the next page, or None after the last one."""

    def __init__(
        self,
        prefix: Key,
        start: Optional[Key],
        end: Optional[Key],
        limit: Optional[int],
        reverse: bool,
        keys_only: bool,
        revision: Optional[int],
        stale: bool,
        items: bool,
        vectors: bool = False,
    ):
        self._parameters: Dict[str, Any] = {**_reading(revision, stale, vectors), **_bounds(prefix, start, end)}
        self._parameters.update({name: "true" for name, on in (("reverse", reverse), ("keys_only", keys_only)) if on})
        self._keys_only = keys_only
        self._whole_items = items or vectors
        self._left = limit
        self._may_limit = True
        self._cluster: Optional[str] = None  # a cursor means nothing to another one
        self.revision = 0  #: of all pages, once one has arrived
        self.next: Optional[Request] = None
        if limit is not None and whole_number("limit", limit) < 0:
            raise InvalidRequest("limit must not be negative")
        # Revision 0, that of a cluster without a write, has no keys. Nodes take revisions from 1 on.
        if limit != 0 and revision != 0:
            self._ask()

    def _ask(self) -> None:
        query = dict(self._parameters)
        if self._left is not None and self._left < _PAGE and self._may_limit:
            query["limit"] = self._left
        self.next = Request("GET", "/v1/kv" + _query(query)).only_in(self._cluster)

    def items(self, answer: Answer) -> List[Any]:
        """The pairs, keys or items on the page that answers ``next``."""
        if is_from_other_cluster(answer, self._cluster):
            raise Compacted("another cluster has replaced the one in which the scan began")
        if answer.status == 400 and self._may_limit and self._left is not None:
            # The cluster may be configured for smaller pages than this limit. Then the node chooses, or says what else is wrong.
            self._may_limit = False
            self._ask()
            return []
        page = json_in(answer)
        self._cluster, self.revision = self._cluster or answer.cluster, int(page.get("revision", 0))
        shown = field(page, "items")[: self._left]
        if self._left is not None:
            self._left -= len(shown)
        cursor = page.get("cursor")
        if cursor and self._left != 0:
            self._parameters["cursor"] = cursor
            self._ask()
        else:
            self.next = None
        if self._whole_items:
            return [item_of(item) for item in shown]
        keys = [values.key_from_json(field(item, "key")) for item in shown]
        return keys if self._keys_only else list(zip(keys, map(values.value_of_item, shown)))


# Embeddings


def retry_embeddings() -> Request:
    return Request("POST", "/v1/embeddings/retry", write=True)


# Members


def change_members(method: str, target: str, body: Optional[Dict[str, Any]] = None) -> Request:
    """The request describes the desired state, so it may be sent twice."""
    headers = {} if body is None else {"Content-Type": JSON}
    return Request(method, target, None if body is None else _encoded(body), headers, write=True, repeatable=True)


def member_path(node: str) -> str:
    return "/v1/cluster/members/" + quote(node, safe="")


# Parts of requests and answers


def post(target: str, body: Dict[str, Any], write: bool = True, waits: float = 0) -> Request:
    return Request("POST", target, _encoded(body), {"Content-Type": JSON}, write=write, waits=waits)


def embed_query(embed: bool) -> str:
    return "?embed=sync" if embed else ""


def json_in(answer: Answer) -> Dict[str, Any]:
    """The body of a successful answer. Raises the error of any other."""
    if answer.status not in (200, 201):
        raise error_from_answer(answer)
    try:
        parsed = json.loads(answer.body)
    except ValueError as error:
        raise ServerError(f"a node sent a response that is not JSON: {error}", answer.status) from error
    if not isinstance(parsed, dict):
        raise ServerError("a node sent a response that is not a JSON object", answer.status)
    return parsed


def field(parsed: Dict[str, Any], name: str) -> Any:
    if name not in parsed:
        raise ServerError(f"a node sent a response without '{name}'")
    return parsed[name]


def time_of(shown: str) -> datetime:
    return datetime.fromisoformat(shown.replace("Z", "+00:00"))  # Python reads the Z only from 3.11 on


def _encoded(body: Any) -> bytes:
    try:
        return _ENCODER.encode(body).encode("utf-8")
    except (TypeError, ValueError) as error:
        raise InvalidRequest(f"not valid JSON: {error}") from None


def _key_path(key: Key) -> str:
    segment = values.key_bytes(key).decode("latin-1").translate(_ESCAPES)
    if segment in (".", ".."):
        segment = segment.replace(".", "%2E")  # "." and ".." have a special meaning in a URL
    return "/v1/kv/" + segment


def _conditions(if_revision: Optional[int], if_absent: bool) -> Dict[str, str]:
    if if_revision is None:
        return {"If-None-Match": "*"} if if_absent else {}
    if if_absent:
        raise InvalidRequest("a key that is absent has no revision: give if_revision or if_absent")
    return {"If-Match": f'"{whole_number("if_revision", if_revision)}"'}


def _reading(revision: Optional[int], stale: bool, vectors: bool = False) -> Dict[str, Any]:
    out: Dict[str, Any] = {"vectors": "true"} if vectors else {}
    if revision is not None:
        out["revision"] = whole_number("revision", revision)
    if stale:
        out["consistency"] = "stale"
    return out


def _bounds(prefix: Key, start: Optional[Key], end: Optional[Key]) -> Dict[str, Any]:
    bounds = {"prefix": prefix or None, "start": start, "end": end}
    return {name: values.key_bytes(key) for name, key in bounds.items() if key is not None}


def _query(parameters: Dict[str, Any]) -> str:
    return "?" + urlencode(parameters, quote_via=quote) if parameters else ""
