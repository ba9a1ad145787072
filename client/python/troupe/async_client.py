"""The client of the database for asyncio. client.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

import ssl
from typing import Any, AsyncIterable, Dict, Iterable, List, Mapping, Optional, Sequence, Tuple, Union

from . import imports, leasing, previous, protocol, transactions
from .async_client_admin import AsyncAdminMethods
from .async_client_leases import AsyncLeaseMethods
from .async_client_listing import AsyncListingMethods
from .async_client_search import AsyncSearchMethods
from .async_lease import AsyncLease
from .async_transport import AsyncTransport, each
from .deadline import Deadline
from .ends import Duration, duration, end_of
from .errors import InvalidRequest, OtherCluster, TroupeError
from .guesses import with_keyword_hints
from .protocol import Item
from .settings import settings_of
from .token_source import AsyncTokenFunction
from .transactions import Compare, Incr, Operation, Txn, TxnResult
from .values import Key, named_key
from .vectors import Vectors
from .write_warnings import log_warnings


class AsyncDatabaseClient(AsyncLeaseMethods, AsyncListingMethods, AsyncSearchMethods, AsyncAdminMethods):
    """Connects to one node, or to several and switches to the next when one fails.

    ``host`` and ``port`` name the only node, or ``nodes`` lists several. An address is "host", "host:port", or a URL like
    "https://db.example.com/troupe", where a proxy serves the nodes under that path. ``timeout`` is the time for a call with
    all its attempts. Every duration is a string such as "30s", a timedelta or a number of seconds.

    ``token`` names the user if the cluster has access control; ``login`` gets one. It may also be a function that
    returns a fresh token, which is called when one is first needed, a minute before a JWT expires, and after a 401.

    ``headers`` go with every request. ``ssl_context`` is for https with a certificate authority or a client
    certificate of your own.

    A write whose answer is lost is sent again and applied once, because every write has an idempotency key. Without
    ``idempotency_keys`` such a write raises OutcomeUnknown instead, and the cluster need not remember any keys.

    A client may be shared between tasks, and used in both processes after a fork. Connections are kept open.

    A key is a str or bytes: a str stands for its bytes in UTF-8. Answers have a str where a key is UTF-8, otherwise bytes.

    Every method may raise InvalidRequest, Unavailable or ServerError, and a write also OutcomeUnknown.
    """

    @with_keyword_hints
    def __init__(
        self,
        host: str = "localhost",
        port: Optional[int] = None,
        nodes: Union[str, Sequence[str], None] = None,
        timeout: Duration = 10.0,
        *,
        token: Union[str, AsyncTokenFunction, None] = None,
        headers: Optional[Mapping[str, str]] = None,
        ssl_context: Optional[ssl.SSLContext] = None,
        idempotency_keys: bool = True,
    ):
        fixed, function = (None, token) if callable(token) else (token, None)
        self._settings = settings_of(host, port, nodes, timeout, fixed, headers, ssl_context, idempotency_keys)
        self._transport = AsyncTransport(self._settings, function)
        self._origins = leasing.Origins()

    async def __aenter__(self) -> AsyncDatabaseClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Closes the idle connections, and stops repeating releases that got no answer. The client stays usable."""
        await self._transport.close()

    @with_keyword_hints
    async def set(
        self,
        key: Key,
        value: Any,
        *,
        ttl: Optional[Duration] = None,
        lease: Union[int, AsyncLease, None] = None,
        if_revision: Optional[int] = None,
        if_absent: bool = False,
        embed: bool = False,
        keep_vector: bool = False,
        drop_vector: bool = False,
    ) -> int:
        """Stores a value and returns the revision at which it was written.

        A str is stored as text, bytes as bytes, anything else as JSON. With ``if_revision`` the value must still be the one
        that this revision wrote, and with ``if_absent`` there must be none; otherwise this raises Conflict and changes
        nothing. With ``embed`` a semantic search finds the value as soon as this method returns; otherwise a little later.

        The key is deleted after ``ttl``, a number of seconds, a timedelta or a text such as "30s" or "7d", or together with a
        ``lease``. Without both it lasts, also if it had an end before; with ``ttl="keep"`` it keeps that,
        and must still exist.

        To change a value for which a client has stored a vector, set ``keep_vector`` or ``drop_vector``; otherwise this
        raises Conflict.
        """
        vector = protocol.former_vector(keep_vector, drop_vector)
        answer = await self._call_with(lease, protocol.put(key, value, if_revision, if_absent, embed, ttl, lease, vector))
        return protocol.written_revision(answer)

    async def get(self, key: Key, default: Any = None, *, revision: Optional[int] = None, stale: bool = False) -> Any:
        """Returns the value of a key, or ``default`` when the key does not exist.

        The read is linearizable: it sees every write that has been answered. With ``stale`` it sees what the node has, which
        may be older, and needs no other node. With ``revision`` it sees the data as they were then, or raises Compacted.
        """
        answer = await self._transport.call(protocol.get(key, revision, stale))
        return default if protocol.is_absent(answer) else protocol.value_in(answer)

    async def get_item(
        self, key: Key, *, revision: Optional[int] = None, stale: bool = False, vectors: bool = False
    ) -> Optional[Item]:
        """Returns the value of a key with its revisions, or None. ``mod_revision`` is for ``if_revision`` of a later write.

        With ``vectors`` it is a VectorItem.
        """
        return protocol.item_in(await self._transport.call(protocol.get(key, revision, stale, with_revisions=True, vectors=vectors)))

    async def touch(self, key: Key, *, ttl: Optional[Duration] = None, lease: Union[int, AsyncLease, None] = None) -> bool:
        """Gives a key another ``ttl`` or ``lease``, and leaves its value. Returns whether the key exists.

        One of the two is required. ``ttl="never"`` removes the expiry.
        """
        answer = await self._call_with(lease, protocol.touch(key, ttl, lease))
        return not protocol.is_absent(answer) and bool(protocol.field(protocol.json_in(answer), "found"))

    @with_keyword_hints
    async def delete(self, key: Key, *, if_revision: Optional[int] = None) -> bool:
        """Deletes a key. Returns whether it existed. ``if_revision`` is that of ``set``."""
        answer = await self._transport.call(protocol.delete(key, if_revision))
        return bool(protocol.field(protocol.json_in(answer), "deleted"))

    async def delete_range(
        self, prefix: Optional[Key] = None, *, start: Optional[Key] = None, end: Optional[Key] = None, all: bool = False
    ) -> int:
        """Deletes all keys of a range at one revision, or none of them. Returns how many existed.

        The range is that of ``scan``. Without a bound, or with an empty one, it is refused unless ``all`` is set. Raises TooLarge
        when it has more than 100,000 keys; delete it in parts then, with ``start`` and ``end``.
        """
        answer = await self._transport.call(protocol.delete_range(prefix, start, end, all))
        return int(protocol.field(protocol.json_in(answer), "deleted"))

    async def patch(self, key: Key, changes: protocol.Changes, *, if_revision: Optional[int] = None, if_absent: bool = False) -> int:
        """Changes a JSON value atomically, and returns the revision. The key keeps its TTL or lease, and a client's vector.

        A dict is a JSON Merge Patch (RFC 7396): None removes a member, a dict is merged, and anything else replaces it.
        An absent key is created.

        A list is a JSON Patch (RFC 6902), which also has ``{"op": "incr", "path": "/n", "value": 1}``. It raises NotFound
        for an absent key, and Conflict if a "test" fails or a path does not fit.

        The conditions are those of ``set``. Raises Conflict if the value is no JSON.
        """
        return protocol.written_revision(await self._transport.call(protocol.patch(key, changes, if_revision, if_absent)))

    async def get_and_set(
        self,
        key: Key,
        value: Any,
        *,
        ttl: Optional[Duration] = None,
        lease: Union[int, AsyncLease, None] = None,
        if_revision: Optional[int] = None,
        if_absent: bool = False,
        embed: bool = False,
        keep_vector: bool = False,
        drop_vector: bool = False,
    ) -> Optional[Item]:
        """As ``set``, but returns what the key had before, or None. Needs read permission too, and may raise ResultLost."""
        vector = protocol.former_vector(keep_vector, drop_vector)
        request = previous.ask(protocol.put(key, value, if_revision, if_absent, embed, ttl, lease, vector))
        return previous.of_put(previous.result_in(await self._call_with(lease, request)))

    async def get_and_delete(self, key: Key, *, if_revision: Optional[int] = None) -> Optional[Item]:
        """As ``delete``, but returns what the key had, or None. May raise ResultLost."""
        request = previous.ask(protocol.delete(key, if_revision))
        return previous.of_delete(previous.result_in(await self._transport.call(request)))

    async def get_and_delete_range(
        self, prefix: Optional[Key] = None, *, start: Optional[Key] = None, end: Optional[Key] = None, all: bool = False
    ) -> List[Item]:
        """As ``delete_range``, but returns what the keys had. Raises TooLarge beyond 16 MiB, and may raise ResultLost."""
        request = previous.ask(protocol.delete_range(prefix, start, end, all))
        return previous.of_delete_range(previous.result_in(await self._transport.call(request)))

    async def incr(
        self, key: Key, by: int = 1, *, ttl: Optional[Duration] = None, lease: Union[int, AsyncLease, None] = None
    ) -> int:
        """Adds to the whole number in a value, atomically, and returns the sum. An absent key counts as 0.

        ``ttl`` and ``lease`` are those of ``set``, but without both the counter keeps the end that it has. Raises Conflict when
        the value is no whole number or the sum does not fit 64 bits.
        """
        answer = await self._call_with(lease, protocol.incr(key, by, ttl, lease))
        return int(protocol.field(protocol.json_in(answer), "value"))

    async def bulk_set(
        self,
        items: Union[Mapping[Key, Any], Iterable[Tuple[Key, Any]], AsyncIterable[Tuple[Key, Any]]],
        *,
        vectors: Optional[Mapping[Key, Vectors]] = None,
        embed: bool = False,
        batch: Optional[int] = None,
        ttl: Optional[Duration] = None,
        lease: Union[int, AsyncLease, None] = None,
        keep_vector: bool = False,
        drop_vector: bool = False,
    ) -> int:
        """Stores a dict, or pairs of key and value, at one revision, or none of them; returns the revision.

        For a long import set ``batch``: then the items are stored in order, in writes of at most so many items and about
        1 MiB, each at its own revision. If one fails, the exception's ``done`` is the number of items stored before.
        With ``embed`` a write has at most 256 items, so more need ``batch``.

        ``vectors`` maps some or all of the keys to a vector or to several, where clients supply the vectors.
        ``ttl`` and ``lease`` are those of ``set``, for all items. ``keep_vector`` and ``drop_vector`` are for those
        without a new vector.
        """
        former = protocol.former_vector(keep_vector, drop_vector)
        bulk = protocol.BulkSet(vectors, embed, batch, {**end_of(ttl, lease), **former})
        return await self._write_all(bulk, items.items() if isinstance(items, Mapping) else items, lease)

    async def bulk_delete(self, keys: Union[Iterable[Key], AsyncIterable[Key]], *, batch: Optional[int] = None) -> int:
        """Deletes all keys at one revision, or none of them; returns the revision. ``batch`` is that of ``bulk_set``."""
        if isinstance(keys, (str, bytes)):
            raise InvalidRequest("keys must be a list, not one key; delete() deletes one")
        return await self._write_all(protocol.BulkDelete(batch), keys)

    async def import_file(
        self,
        file: imports.File,
        *,
        prefix: Optional[Key] = None,
        collection: Optional[str] = None,
        dry_run: bool = False,
        **options: Any,
    ) -> Dict[str, Any]:
        """Has a node import a table, a workbook or JSON records, given as a path or as bytes. Returns its report.

        ``options`` are the other parameters of POST /v1/import, such as ``key_field="sku"`` or ``type=["zip=text"]``.
        The import must end within the client's timeout. If it stops midway it raises OutcomeUnknown, with at least
        ``done`` records stored, and may be repeated.
        """
        asked = {"prefix": prefix, "collection": collection, "dry_run": dry_run or None, **options}
        request = await self._transport.run(lambda: imports.request(file, asked, self._settings))
        report = protocol.json_in(await self._transport.call(request))
        log_warnings(report)
        return report

    async def _write_all(self, bulk: protocol.Bulk, items: Any, lease: Any = None) -> int:
        try:
            async for item in each(items):
                bulk.add(item)
                if bulk.full():
                    bulk.written(await self._call_with(lease, bulk.request()))
            if bulk.finish():
                bulk.written(await self._call_with(lease, bulk.request()))
        except TroupeError as error:
            error.done = bulk.done
            raise
        return bulk.revision or 0

    async def txn(
        self,
        compare: Iterable[Compare] = (),
        success: Iterable[Operation] = (),
        failure: Iterable[Operation] = (),
        *,
        embed: bool = False,
    ) -> TxnResult:
        """Runs the operations ``success`` if all compares hold, otherwise ``failure``, atomically and at one revision.

        Operations are Put, Patch, Delete, DeleteRange, Get, Range, Incr, Touch and Txn; each sees the effects of those before it.
        """
        asked = Txn(compare, success, failure)
        request = transactions.request_of(asked, embed)
        parts = list(transactions.parts_of(asked))
        leases = [getattr(one, "lease", None) for one in parts]
        locks = [one for one in parts if isinstance(one, Compare) and one.cluster is not None]
        try:
            cluster = self._origins.of_all(leases, [one.cluster for one in locks])
        except OtherCluster:
            if await self._of_this_cluster(locks):
                raise  # so a lease is the outdated one
        else:
            try:
                return transactions.result_in(await self._transport.call(request.only_in(cluster)), asked)
            except OtherCluster:
                if not locks:
                    raise
        asked = transactions.in_other_cluster(asked)
        return await self.txn(asked.compare, asked.success, asked.failure, embed=embed)

    async def _of_this_cluster(self, locks: List[Compare]) -> bool:
        """Whether the cluster that answers gave all these locks. Writes nothing."""
        clusters = {one.cluster for one in locks}
        if len(clusters) != 1:
            return not clusters
        try:
            protocol.json_in(await self._transport.call(transactions.request_of(Txn(locks)).only_in(clusters.pop())))
        except OtherCluster:
            return False
        return True

    async def rate_limit(self, name: Key, limit: int, per: Duration) -> bool:
        """Whether this is one of the first ``limit`` calls for ``name`` within the time ``per``, which the first one begins.

        The count is the key "rate/NAME", which ends after that time. If somebody has written it without a TTL, it gets one.
        """
        key, deadline = named_key("rate/", name), Deadline(self._settings.timeout)
        begin = Incr(key, ttl=duration(per))
        # A transaction can neither compare nor read a TTL.
        counter = await self.get_item(key)
        endless = counter is not None and counter.ttl is None and counter.lease is None
        count = Txn([Compare(key, "exists", "==", False)], [begin], [begin if endless else Incr(key)])
        counted = transactions.result_in(await self._transport.call(transactions.request_of(count), within=deadline.left), count)
        return bool(counted.results[0] <= limit)
