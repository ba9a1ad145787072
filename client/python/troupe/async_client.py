"""The client of the database for asyncio. client.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

import ssl
from typing import (
    Any,
    AsyncIterable,
    AsyncIterator,
    Dict,
    Iterable,
    List,
    Mapping,
    Optional,
    Sequence,
    Tuple,
    Union,
)

from . import access, collection, leasing, listings, previous, protocol, search, transactions
from .access import Token
from .async_lease import AsyncLease
from .async_lock import AsyncLock
from .async_transport import AsyncTransport, each
from .async_watch import AsyncWatch
from .changes import Changes
from .collection import Collection
from .deadline import Deadline
from .ends import Duration, duration, end_of, lease_id
from .errors import InvalidRequest, OtherCluster, TroupeError, is_from_other_cluster
from .http1 import Answer
from .leasing import LeaseStatus
from .protocol import Item
from .retries import Request
from .search import Facet, SearchResult
from .settings import settings_of
from .transactions import Compare, Incr, Operation, Txn, TxnResult
from .values import Key


class AsyncDatabaseClient:
    """Connects to one node, or to several and switches to the next when one fails.

    ``host`` and ``port`` name the only node, or ``nodes`` lists several. An address is "host", "host:port", or a URL like
    "https://db.example.com/troupe", where a proxy serves the nodes under that path. ``timeout`` is the time in seconds for
    a call with all its attempts.

    ``token`` names the user if the cluster has access control; ``login`` gets one. ``headers`` go with every request.
    ``ssl_context`` is for https with a certificate authority or a client certificate of your own.

    A write whose answer is lost is sent again and applied once, because every write has an idempotency key. Without
    ``idempotency_keys`` such a write raises OutcomeUnknown instead, and the cluster need not remember any keys.

    A client may be shared between tasks, and used in both processes after a fork. Connections are kept open.

    A key is a str or bytes: a str stands for its bytes in UTF-8. Answers have a str where a key is UTF-8, otherwise bytes.

    Every method may raise InvalidRequest, Unavailable or ServerError, and a write also OutcomeUnknown.
    """

    def __init__(
        self,
        host: str = "localhost",
        port: Optional[int] = None,
        nodes: Union[str, Sequence[str], None] = None,
        timeout: float = 10.0,
        *,
        token: Optional[str] = None,
        headers: Optional[Mapping[str, str]] = None,
        ssl_context: Optional[ssl.SSLContext] = None,
        idempotency_keys: bool = True,
    ):
        self._settings = settings_of(host, port, nodes, timeout, token, headers, ssl_context, idempotency_keys)
        self._transport = AsyncTransport(self._settings)
        self._origins = leasing.Origins()

    async def __aenter__(self) -> AsyncDatabaseClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Closes the idle connections, and stops repeating releases that got no answer. The client stays usable."""
        await self._transport.close()

    async def _call_with(self, lease: Any, request: Request) -> Answer:
        """Sends a request that names a lease, or None, only to the cluster that granted it."""
        return await self._transport.call(request.only_in(self._origins.of(lease)))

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
    ) -> int:
        """Stores a value and returns the revision at which it was written.

        A str is stored as text, bytes as bytes, anything else as JSON. With ``if_revision`` the value must still be the one
        that this revision wrote, and with ``if_absent`` there must be none; otherwise this raises Conflict and changes
        nothing. With ``embed`` a semantic search finds the value as soon as this method returns; otherwise a little later.

        The key is deleted after ``ttl``, a number of seconds, a timedelta or a text such as "30s" or "7d", or together with a
        ``lease``. Without both it lasts, also if it had an end before; with ``ttl="keep"`` it keeps that.
        """
        answer = await self._call_with(lease, protocol.put(key, value, if_revision, if_absent, embed, ttl, lease))
        return protocol.written_revision(answer)

    async def get(self, key: Key, default: Any = None, *, revision: Optional[int] = None, stale: bool = False) -> Any:
        """Returns the value of a key, or ``default`` when the key does not exist.

        The read is linearizable: it sees every write that has been answered. With ``stale`` it sees what the node has, which
        may be older, and needs no other node. With ``revision`` it sees the data as they were then, or raises Compacted.
        """
        answer = await self._transport.call(protocol.get(key, revision, stale))
        return default if protocol.is_absent(answer) else protocol.value_in(answer)

    async def get_item(self, key: Key, *, revision: Optional[int] = None, stale: bool = False) -> Optional[Item]:
        """Returns the value of a key with its revisions, or None. ``mod_revision`` is for ``if_revision`` of a later write."""
        return protocol.item_in(await self._transport.call(protocol.get(key, revision, stale, with_revisions=True)))

    async def touch(self, key: Key, *, ttl: Optional[Duration] = None, lease: Union[int, AsyncLease, None] = None) -> bool:
        """Gives a key another end, as ``set`` would, and leaves its value. Returns whether the key exists."""
        answer = await self._call_with(lease, protocol.touch(key, ttl, lease))
        return not protocol.is_absent(answer) and bool(protocol.field(protocol.json_in(answer), "found"))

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

    async def patch(self, key: Key, changes: Dict[str, Any], *, if_revision: Optional[int] = None, if_absent: bool = False) -> int:
        """Changes members of a JSON value, atomically, by a JSON Merge Patch (RFC 7396). Returns the revision.

        None removes a member, a dict is merged, and anything else replaces it. An absent key is created; otherwise the key keeps
        its TTL or lease. The conditions are those of ``set``. Raises Conflict if the value is no JSON.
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
    ) -> Optional[Item]:
        """As ``set``, but returns what the key had before, or None. Needs read permission too, and may raise ResultLost."""
        request = previous.ask(protocol.put(key, value, if_revision, if_absent, embed, ttl, lease))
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
        vectors: Optional[Mapping[Key, Sequence[float]]] = None,
        embed: bool = False,
        batch: Optional[int] = None,
        ttl: Optional[Duration] = None,
        lease: Union[int, AsyncLease, None] = None,
    ) -> int:
        """Stores a dict, or pairs of key and value, at one revision, or none of them; returns the revision.

        For a long import set ``batch``: then the items are stored in order, in writes of at most so many items and about
        1 MiB, each at its own revision. If one fails, the exception's ``done`` is the number of items stored before.

        ``vectors`` maps some or all of the keys to their vectors, for a cluster that is configured to get vectors from clients.
        ``ttl`` and ``lease`` are those of ``set``, for all items.
        """
        bulk = protocol.BulkSet(vectors, embed, batch, end_of(ttl, lease))
        return await self._write_all(bulk, items.items() if isinstance(items, Mapping) else items, lease)

    async def bulk_delete(self, keys: Union[Iterable[Key], AsyncIterable[Key]], *, batch: Optional[int] = None) -> int:
        """Deletes all keys at one revision, or none of them; returns the revision. ``batch`` is that of ``bulk_set``."""
        if isinstance(keys, (str, bytes)):
            raise InvalidRequest("keys is a list, not one key; delete() deletes one")
        return await self._write_all(protocol.BulkDelete(batch), keys)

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

    def scan(
        self,
        prefix: Key = "",
        *,
        start: Optional[Key] = None,
        end: Optional[Key] = None,
        limit: Optional[int] = None,
        reverse: bool = False,
        keys_only: bool = False,
        items: bool = False,
        revision: Optional[int] = None,
        stale: bool = False,
    ) -> AsyncIterator[Any]:
        """Iterates over the pairs of key and value whose keys begin with ``prefix``, in the order of the keys' bytes.

        ``start`` is the first possible key, and ``end`` the one after the last. At most ``limit`` pairs are returned, from the
        largest key down with ``reverse``, and only the keys with ``keys_only``. With ``items`` each is an Item, as of
        ``get_item``. ``revision`` and ``stale`` are those of ``get``.

        All pairs are those of one revision. Pages are fetched on demand. Raises Compacted when the iteration takes so long that
        the revision is compacted away.
        """
        return self._scan(protocol.Pages(prefix, start, end, limit, reverse, keys_only, revision, stale, items))

    async def _scan(self, pages: protocol.Pages) -> AsyncIterator[Any]:
        while pages.next is not None:
            for item in pages.items(await self._transport.call(pages.next)):
                yield item

    async def count(
        self, prefix: Key = "", *, start: Optional[Key] = None, end: Optional[Key] = None, revision: Optional[int] = None, stale: bool = False
    ) -> int:
        """Returns the number of keys that ``scan`` shows with these arguments, without reading them.

        Raises InvalidRequest if the node's version cannot count.
        """
        request = protocol.count(prefix, start, end, revision, stale)
        # Revision 0, that of a cluster without a write, has no keys. Nodes take revisions from 1 on.
        return 0 if revision == 0 else protocol.count_in(await self._transport.call(request))

    async def list_directory(self, prefix: Key = "", delimiter: Key = "/") -> AsyncIterator[Union[listings.Directory, protocol.Item]]:
        """Iterates over one level of the keys that begin with ``prefix``, in the order of their bytes.

        Keys that have ``delimiter`` behind the prefix are counted in a Directory; each of the others is an Item. Unlike those of
        ``scan``, the pages of a long listing may show different revisions.
        """
        pages = listings.DirectoryPages(prefix, delimiter)
        while pages.next is not None:
            for entry in pages.entries(await self._transport.call(pages.next)):
                yield entry

    async def versions(self, key: Key) -> AsyncIterator[listings.Version]:
        """Iterates over the values and deletions of a key, newest first, as far back as the history reaches."""
        pages = listings.VersionPages(key)
        while pages.next is not None:
            for version in pages.entries(await self._transport.call(pages.next)):
                yield version

    async def revision(self) -> int:
        """Returns the newest revision: that of the last write that was answered before, or a later one."""
        return protocol.revision_in(await self._transport.call(protocol.newest_revision()))

    def watch(
        self,
        prefix: Key = "",
        *,
        key: Optional[Key] = None,
        filter: Optional[str] = None,
        values: bool = True,
        previous: bool = False,
        from_revision: Optional[int] = None,
        timeout: Optional[float] = None,
    ) -> AsyncWatch:
        """Iterates over what happens to the keys that begin with ``prefix``, or to one ``key``, as Events, without an end.

        The first event is that of ``from_revision``. Without it, the iteration begins with what happens after its first step.
        With ``filter``, a query like that of ``search``, only values that match it before or after an event are watched.
        ``previous`` adds to each event what the key was before, and ``values=False`` omits the values.

        With ``timeout`` the iteration ends when nothing has happened for so many seconds. Iterating once more goes on there.
        """
        changes = Changes(prefix, key, from_revision, filter, values, previous)
        return AsyncWatch(self._transport, self._settings, changes, timeout)

    def lease(self, ttl: Duration = 10) -> AsyncLease:
        """A lease for ``async with``: it renews itself, and the keys that were set with it are deleted at the end.

        They also are when the program crashes or is cut off from the cluster, after ``ttl``.
        """
        return AsyncLease(self._transport, ttl, self._origins)

    async def grant_lease(self, ttl: Duration, id: Optional[int] = None) -> int:
        """Grants a lease that the caller renews. Returns its number, which the cluster chooses unless ``id`` is given."""
        return self._origins.granted(await self._transport.call(leasing.grant(ttl, id)))

    async def renew_leases(self, leases: Iterable[int]) -> List[int]:
        """Gives up to 10,000 leases their full time again. Returns those that do not exist, or no longer."""
        by_cluster: Dict[Optional[str], List[int]] = {}
        for lease in leases:
            by_cluster.setdefault(self._origins.of(lease), []).append(lease_id(lease))
        gone: List[int] = []
        deadline = Deadline(self._settings.timeout)
        for cluster, numbers in by_cluster.items() or [(None, [])]:  # the node says what is wrong with an empty list
            answer = await self._transport.call(leasing.renew(numbers).only_in(cluster), within=deadline.left)
            gone += numbers if is_from_other_cluster(answer, cluster) else protocol.field(protocol.json_in(answer), "gone")
        return sorted(set(gone))

    async def revoke_lease(self, lease: int) -> int:
        """Ends a lease. Returns how many keys were deleted with it; 0 also if it does not exist."""
        answer = await self._call_with(lease, leasing.revoke(lease))
        return 0 if leasing.is_gone(answer) else int(protocol.field(protocol.json_in(answer), "deleted") or 0)

    async def leases(self) -> List[LeaseStatus]:
        """Returns all leases, ascending by number."""
        found: List[LeaseStatus] = []
        more = True
        while more:
            page = protocol.json_in(await self._transport.call(leasing.leases_after(found[-1].id if found else None)))
            found += leasing.statuses_in(protocol.field(page, "leases"))
            more = bool(page.get("more"))
        return found

    def lock(self, name: str, *, ttl: Duration = 10, timeout: Optional[float] = None, value: Any = None) -> AsyncLock:
        """A lock for ``async with``, which waits until nobody who asked before has it, or raises NotAcquired after ``timeout``.

        If this program crashes or is cut off from the cluster, others get the lock after ``ttl``. The lock's ``lost`` says so,
        and its ``token`` and ``held`` protect data from a program that has not noticed. ``value`` is shown to others under
        "lock/NAME/"; by default it is the host and the process.
        """
        return AsyncLock(self._transport, self._settings, f"lock/{name}/", value, ttl, timeout)

    def election(self, name: str, value: Any = None, *, ttl: Duration = 10, timeout: Optional[float] = None) -> AsyncLock:
        """A lock whose holder leads: ``leader`` returns its ``value``, such as the address of this program."""
        return AsyncLock(self._transport, self._settings, f"election/{name}/", value, ttl, timeout)

    async def leader(self, name: str) -> Any:
        """Returns the ``value`` with which the present leader of an election stood for it, or None."""
        folder = f"election/{name}/"
        candidates = leasing.queue_of(folder, [item async for item in self.scan(folder, items=True)])
        return candidates[0].value if candidates else None

    async def rate_limit(self, name: str, limit: int, per: Duration) -> bool:
        """Whether this is one of the first ``limit`` calls for ``name`` within the time ``per``, which the first one begins.

        The count is the key "rate/NAME", which ends after that time. If somebody has written it without a TTL, it gets one.
        """
        key, deadline = f"rate/{name}", Deadline(self._settings.timeout)
        begin = Incr(key, ttl=duration(per))
        # A transaction can neither compare nor read a TTL.
        counter = await self.get_item(key)
        endless = counter is not None and counter.ttl is None and counter.lease is None
        count = Txn([Compare(key, "exists", "==", False)], [begin], [begin if endless else Incr(key)])
        counted = transactions.result_in(await self._transport.call(transactions.request_of(count), within=deadline.left), count)
        return bool(counted.results[0] <= limit)

    async def search(
        self,
        q: Optional[str] = None,
        *,
        mode: str = "text",
        syntax: str = "plain",
        typos: bool = True,
        as_you_type: bool = False,
        sort: Union[str, Sequence[str], None] = None,
        limit: int = 10,
        offset: int = 0,
        prefix: Optional[Key] = None,
        filter: Optional[str] = None,
        fields: Optional[Sequence[str]] = None,
        facets: Optional[Sequence[Facet]] = None,
        vector: Optional[Sequence[float]] = None,
        consistency: str = "linearizable",
        min_revision: Optional[int] = None,
        timeout: Optional[float] = None,
        wait_vectors: bool = False,
        explain: bool = False,
        values: bool = True,
        highlights: bool = True,
        text_weight: float = 1,
        vector_weight: float = 1,
        min_similarity: Optional[float] = None,
        paged: bool = False,
        cursor: Optional[str] = None,
        collection: Optional[str] = None,
        distinct: Optional[str] = None,
        select: Optional[Sequence[str]] = None,
        relevant: bool = False,
        fill: Optional[int] = None,
    ) -> SearchResult:
        """Searches values by words (``mode="text"``), by meaning ("semantic") or by both ("hybrid").

        ``q`` is text as a person types it. With ``syntax="query"`` it is in the query language, as ``filter`` always is;
        ``troupe.quoted`` puts words of other people into that. A word that no value has stands for the most similar ones
        unless ``typos`` is False; the result names them in ``corrections``. With ``as_you_type`` the last word may be the
        beginning of one. ``sort`` orders by up to four fields: "price:desc,name", ["price", "@revision:desc"].
        Without ``q``, or with "*", all values that pass ``filter`` are found. The result's ``warnings`` name unknown fields.
        ``min_similarity`` is the least score with which a value is found by its meaning; ``relevant`` chooses one.
        ``distinct`` gives one hit for each value of a field, and ``select`` only these members of JSON values. Values with
        some of the words follow where fewer than ``fill`` have all: by default ``limit``, at least 10.

        ``timeout`` is the time in seconds that a node waits for its index to reach the requested revision; by default half
        the time that the client gives to one node, so that it can try the others, too. With ``paged`` the result has a
        ``cursor`` for the next page. Only the node that created a cursor accepts it, so use a client with a single node.

        May also raise BadSearch, IndexBehind and CursorGone.
        """
        wait = search.wait_of(timeout, self._settings)
        body = search.body_of(
            wait, prefix=prefix, fields=fields, facets=facets, vector=vector, wait_vectors=wait_vectors,
            collection=collection, distinct=distinct, select=select, relevant=relevant or None, fill=fill,
            q=q, mode=mode, syntax=syntax, typos=bool(typos), as_you_type=as_you_type, sort=sort, limit=limit, offset=offset, filter=filter, consistency=consistency, min_revision=min_revision,
            explain=explain, values=values, highlights=highlights, text_weight=text_weight, vector_weight=vector_weight,
            min_similarity=min_similarity, paged=paged, cursor=cursor,
        )  # fmt: skip
        answer = await self._transport.call(protocol.post("/v1/search", body, write=False, waits=wait))
        return search.result_of(protocol.json_in(answer))

    async def search_many(
        self,
        searches: Sequence[Mapping[str, Any]],
        *,
        consistency: str = "linearizable",
        min_revision: Optional[int] = None,
        timeout: Optional[float] = None,
        wait_vectors: bool = False,
    ) -> List[SearchResult]:
        """Answers up to 32 searches at one revision. If one of them is wrong, all fail.

        Each is a dictionary with arguments of ``search``, except for those of this method, ``paged`` and ``cursor``.
        """
        bodies = search.bodies_of(searches)
        if not bodies:
            return []
        wait = search.wait_of(timeout, self._settings)
        body = search.body_of(wait, searches=bodies, consistency=consistency, min_revision=min_revision, wait_vectors=wait_vectors)
        answer = await self._transport.call(protocol.post("/v1/searches", body, write=False, waits=wait))
        return search.results_of(protocol.json_in(answer))

    async def put_collection(
        self,
        name: str,
        prefix: Optional[Key] = None,
        *,
        index: bool = True,
        fields: Sequence[str] = (),
        embed: Union[bool, Sequence[str]] = True,
        language: Optional[str] = None,
        synonyms: Sequence[str] = (),
        tie_break: Optional[str] = None,
    ) -> None:
        """Gives the keys with ``prefix`` (by default the name and a slash) their own index, or replaces all its settings.

        ``fields`` are searched, with weights as in "title^3"; none means all. ``embed`` may name the fields that are embedded.
        ``synonyms`` are rules like "tv, television". ``tie_break`` orders equal hits, as in "popularity:desc". With
        ``index=False`` the values reach no index and no embedder. Raises Conflict if the prefix overlaps another collection's.
        """
        request = collection.put(name, prefix, index, fields, embed, language, synonyms, tie_break)
        protocol.json_in(await self._transport.call(request))

    async def remove_collection(self, name: str) -> bool:
        """Removes a collection; its keys stay. Returns whether it existed."""
        return collection.was_removed(await self._transport.call(collection.remove(name)))

    async def collection(self, name: str) -> Optional[Collection]:
        """The settings of a collection, with counts and progress in one node's index. None if there is none."""
        return collection.one_in(await self._transport.call(collection.get(name)))

    async def collections(self) -> List[Collection]:
        """The collections of which this user may read a key, by name."""
        return collection.all_in(await self._transport.call(Request("GET", "/v1/collections")))

    async def retry_embeddings(self) -> None:
        """Has the values embedded again that the embedding endpoint refused; ``cluster()["search"]["failed"]`` counts them.

        Raises Conflict until all nodes run a version that knows this.
        """
        protocol.json_in(await self._transport.call(protocol.retry_embeddings()))

    async def cluster(self) -> Dict[str, Any]:
        """Returns the cluster status of one node: leader, members with their progress, and nodes that wait to join."""
        return protocol.json_in(await self._transport.call(Request("GET", "/v1/cluster")))

    async def add_member(self, node: str, peer: Optional[str] = None) -> bool:
        """Adds a node that was started with --join, as a learner. Returns whether the membership changed.

        Raises Conflict, with the reason, when the change is not possible now. After OutcomeUnknown call the method again,
        which is safe. Both apply to all four methods that change the membership.
        """
        body = {"id": node} if peer is None else {"id": node, "peer": peer}
        return await self._change_members("POST", "/v1/cluster/members", body)

    async def promote_member(self, node: str) -> bool:
        """Makes a learner a voter. Raises Conflict while it has not caught up."""
        return await self._change_members("POST", protocol.member_path(node) + "/promote")

    async def remove_member(self, node: str) -> bool:
        """Removes a node from the cluster. Its process stops by itself."""
        return await self._change_members("DELETE", protocol.member_path(node))

    async def replace_member(self, node: str, peer: Optional[str] = None) -> bool:
        """Replaces a member by a node with the same id that was started with --join and becomes a learner."""
        return await self._change_members("POST", protocol.member_path(node) + "/replace", {} if peer is None else {"peer": peer})

    async def login(self, user: str, password: str, ttl: Optional[Duration] = None) -> Token:
        """Exchanges a password for a token, which this client uses from now on. It is valid for 12 hours unless ``ttl`` says so.

        Raises Unauthenticated, or Unavailable after too many wrong passwords.
        """
        token = access.token_in(await self._transport.call(access.new_token("/v1/login", ttl, user=user, password=password)))
        self._settings.headers["Authorization"] = f"Bearer {token.secret}"
        return token

    async def whoami(self) -> Dict[str, Any]:
        """The user of this client, with its roles and tokens."""
        return protocol.json_in(await self._transport.call(Request("GET", "/v1/whoami")))

    async def put_role(self, name: str, read: Sequence[Key] = (), write: Sequence[Key] = (), cluster: Sequence[str] = ()) -> None:
        """Creates or replaces a role. ``read`` and ``write`` are prefixes of keys; "" is that of all."""
        protocol.json_in(await self._transport.call(access.put_role(name, read, write, cluster)))

    async def put_user(self, name: str, roles: Optional[Sequence[str]] = None, password: Optional[str] = None) -> None:
        """Creates a user, or changes what is given. The first administrator turns access control on for good."""
        protocol.json_in(await self._transport.call(access.put_user(name, roles, password)))

    async def create_token(self, user: str, name: Optional[str] = None, ttl: Optional[Duration] = None) -> Token:
        """Makes a token for a user, valid for 30 days unless ``ttl`` says so."""
        return access.token_in(await self._transport.call(access.new_token("/v1/tokens", ttl, user=user, name=name)))

    async def remove_role(self, name: str) -> None:
        """Raises NotFound, or Conflict while a user has the role."""
        protocol.json_in(await self._transport.call(access.remove("roles", name)))

    async def remove_user(self, name: str) -> None:
        """Ends its tokens too. Raises NotFound, or Conflict for the last administrator."""
        protocol.json_in(await self._transport.call(access.remove("users", name)))

    async def revoke_token(self, id: str) -> None:
        """Raises NotFound, or Conflict if no administrator could log in afterwards."""
        protocol.json_in(await self._transport.call(access.remove("tokens", id)))

    async def _change_members(self, method: str, target: str, body: Optional[Dict[str, Any]] = None) -> bool:
        answer = await self._transport.call(protocol.change_members(method, target, body))
        return bool(protocol.field(protocol.json_in(answer), "changed"))
