"""Search and collections for asyncio. client_search.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

from typing import Any, AsyncIterator, Iterable, List, Literal, Mapping, Optional, Sequence, Union

from . import collection, protocol, search, where
from .async_client_base import AsyncClientBase
from .collection import Collection, Keep, Rule, Setting
from .ends import Duration
from .errors import InvalidRequest, TroupeError
from .facets import AnyFacet
from .guesses import with_keyword_hints
from .retries import Memory, Request
from .search import SearchResult
from .search_options import Box, Near
from .values import Key, stored_form
from .vectors import Vector
from .where import WhereResult


class AsyncSearchMethods(AsyncClientBase):
    @with_keyword_hints
    async def search(
        self,
        q: Optional[str] = None,
        *,
        mode: Optional[str] = None,
        syntax: str = "plain",
        typos: bool = True,
        as_you_type: bool = False,
        sort: Union[str, Sequence[str], None] = None,
        limit: int = 10,
        offset: int = 0,
        prefix: Optional[Key] = None,
        filter: Optional[str] = None,
        fields: Optional[Sequence[str]] = None,
        facets: Optional[Sequence[AnyFacet]] = None,
        vector: Optional[Vector] = None,
        consistency: str = "linearizable",
        min_revision: Optional[int] = None,
        timeout: Optional[Duration] = None,
        wait_vectors: bool = False,
        explain: bool = False,
        values: bool = True,
        highlights: bool = True,
        text_weight: float = 1,
        vector_weight: float = 1,
        min_similarity: Union[float, Literal["auto"], None] = None,
        paged: bool = False,
        cursor: Optional[str] = None,
        collection: Optional[str] = None,
        distinct: Optional[str] = None,
        select: Optional[Sequence[str]] = None,
        relevant: Optional[bool] = None,
        fill: Optional[int] = None,
        near: Optional[Near] = None,
        box: Optional[Box] = None,
        boost: Optional[Sequence[str]] = None,
        collation: Optional[str] = None,
        group_size: Optional[int] = None,
        relevant_after_filter: bool = False,
        passages: Optional[int] = None,
        like: Optional[Key] = None,
        include_vectors: bool = False,
        keys: Optional[Iterable[Key]] = None,
        ef: Optional[int] = None,
        text_fallback: bool = False,
        optional_stop_words: Optional[bool] = None,
        snapshot: Optional[bool] = None,
    ) -> SearchResult:
        """Searches values by words (``mode="text"``, the default), by meaning ("semantic") or by both ("hybrid").

        ``q`` is text as a person types it. With ``syntax="query"`` it is in the query language, as ``filter`` always
        is; ``troupe.quoted`` puts words of other people into that. A word that no value has stands for the most similar
        ones unless ``typos`` is False; the result names them in ``corrections``. With ``as_you_type`` the last word may
        be the beginning of one. ``sort`` orders by up to four fields: "price:desc,name", ["price", "@revision:desc"].
        Without ``q``, or with "*", all values that pass ``filter`` are found. The result's ``warnings`` name unknown
        fields. ``min_similarity`` is the least score with which a value is found by its meaning; ``relevant`` chooses
        one, by default where there is a sort or a facet.
        ``distinct`` gives one hit for each value of a field, and ``select`` only these members of JSON values.
        Values with some of the words follow where fewer than ``fill`` have all: by default 10, or 1 with ``sort``.
        A value that lacks only stop words counts as having all, unless ``optional_stop_words`` is False.

        ``min_similarity="auto"`` fits the model. ``near`` and ``box`` find values by their points, and with ``near``
        ``sort="@distance"`` puts the nearest first. ``boost`` multiplies scores: ["in_stock=true^2", "sold^1.5"].
        ``collation`` is the language in whose alphabetical order strings are sorted.

        Among ``facets``, a ``Facet`` counts buckets and computes statistics, and a ``FacetQuery`` searches the values
        of a field. With ``limit=0`` the result has only the total and the facets.

        The boosts "published~30d^2" and "@distance~5km^2" prefer what is new or near. With ``distinct``, ``group_size``
        returns so many hits of each group. ``relevant_after_filter`` is ``relevant`` among what passes the filter.

        ``like`` searches with the vector of that key, by default in the mode "semantic". ``passages`` returns so many
        of the best passages of each hit, and ``include_vectors`` its vectors. Only ``keys`` can be hits: up to 10,000,
        and an empty list finds nothing. ``ef`` is the effort of the search in the vector graph. With ``text_fallback``
        a hybrid search goes by words alone while its model is unavailable.

        ``timeout`` is the time that a node waits for its index to reach the requested revision; by default
        half the time that the client gives to one node, so that it can try the others, too. With ``paged`` the result
        has a ``cursor`` for the next page. ``search_pages`` explains ``snapshot``, and keeps to the node that has one.

        May also raise BadSearch, IndexBehind and CursorGone.
        """
        # This comes first, while the arguments are the only local names. So the signature is their only list.
        arguments = dict(locals())
        del arguments["self"], arguments["timeout"]
        if mode is None:
            arguments["mode"] = "text" if like is None else "semantic"
        wait = search.wait_of(timeout, self._settings)
        body = search.body_of(wait, **arguments)
        request = protocol.post("/v1/search", body, write=False, waits=wait)
        answer = await self._transport.call(request)
        return search.result_of(protocol.json_in(answer))

    async def search_pages(
        self, q: Optional[str] = None, *, limit: int = 10, timeout: Optional[Duration] = None, **options: Any
    ) -> AsyncIterator[SearchResult]:
        """Iterates over the pages of a search, with up to ``limit`` hits each. Takes the arguments of ``search``.

        The first 10,000 hits are a snapshot, which one node keeps. Raises CursorGone if that node is lost, or was not
        asked for a minute, and BadSearch if there are more hits.

        A text search without ``distinct`` that has no words or is sorted by fields goes on to its last match, and
        raises CursorGone where writes could make a key come twice or never. With ``snapshot=False`` any node finds each
        page, and only a new reading of the words raises it. A value that does not change meanwhile comes exactly once.
        """
        if limit == 0 or options.keys() & {"paged", "cursor"}:
            raise InvalidRequest("search_pages needs a limit above 0, and sets paged and cursor itself")
        wait = search.wait_of(timeout, self._settings)
        body = search.body_of(wait, **{"syntax": "plain", **options}, q=q, limit=limit, paged=True)
        # Only one node keeps the snapshot, and other calls may turn the client to another.
        memory = Memory(preferred=self._transport.memory.preferred)
        while True:
            request = protocol.post("/v1/search", body, write=False, waits=wait)
            page = search.result_of(protocol.json_in(await self._transport.call(request, memory)))
            yield page
            if page.cursor is None:
                return
            body["cursor"] = page.cursor

    async def search_many(
        self,
        searches: Sequence[Mapping[str, Any]],
        *,
        consistency: str = "linearizable",
        min_revision: Optional[int] = None,
        timeout: Optional[Duration] = None,
        wait_vectors: bool = False,
    ) -> List[SearchResult]:
        """Answers up to 32 searches at one revision. If one of them is wrong, all fail.

        Each is a dictionary with arguments of ``search``, except for those of this method, ``paged`` and ``cursor``.
        """
        bodies = search.bodies_of(searches)
        if not bodies:
            return []
        wait = search.wait_of(timeout, self._settings)
        body = search.body_of(
            wait, searches=bodies, consistency=consistency, min_revision=min_revision, wait_vectors=wait_vectors
        )
        request = protocol.post("/v1/searches", body, write=False, waits=wait)
        answer = await self._transport.call(request)
        return search.results_of(protocol.json_in(answer))

    async def delete_where(
        self,
        filter: str,
        *,
        collection: Optional[str] = None,
        prefix: Optional[Key] = None,
        dry_run: bool = False,
        strict: bool = True,
        until_revision: Optional[int] = None,
    ) -> WhereResult:
        """Deletes the values of a collection or prefix that pass a filter; with ``dry_run`` it only counts them.

        It works in batches, however long that takes. After an error, at least its ``done`` values are changed.
        Raises BadSearch for a filter that is empty or looks mistaken, and for keys that are not all indexed.
        Unless ``strict`` is False, it also refuses to match words, and skips values that are no JSON objects.
        Values that were written after ``until_revision`` are left alone, and count as conflicts.
        """
        return await self._change_where(
            "/v1/search/delete", strict=strict, until_revision=until_revision,
            filter=filter, collection=collection, prefix=prefix, dry_run=dry_run,
        )

    async def patch_where(
        self,
        filter: str,
        patch: protocol.Changes,
        *,
        collection: Optional[str] = None,
        prefix: Optional[Key] = None,
        dry_run: bool = False,
        strict: bool = True,
        until_revision: Optional[int] = None,
    ) -> WhereResult:
        """As ``delete_where``, but applies a patch to each value, as ``patch`` does.

        A value on which a JSON Patch fails counts as a conflict. After OutcomeUnknown, repeat a JSON Patch only if both
        calls have the same ``until_revision``; otherwise some values get it twice.
        """
        patch = stored_form(protocol.checked_patch(patch))
        return await self._change_where(
            "/v1/search/patch", strict=strict, until_revision=until_revision,
            filter=filter, patch=patch, collection=collection, prefix=prefix, dry_run=dry_run,
        )

    async def _change_where(self, target: str, **members: Any) -> WhereResult:
        sums, cursor = WhereResult(), None
        try:
            while True:
                request = where.request(target, self._settings, cursor, members)
                part = protocol.json_in(await self._transport.call(request))
                sums, cursor = where.added(sums, part), part.get("cursor")
                if cursor is None:
                    return sums
        except TroupeError as error:
            error.done += sums.changed
            raise

    async def put_collection(
        self,
        name: str,
        prefix: Setting[Key] = Keep.KEEP,
        *,
        index: Setting[bool] = Keep.KEEP,
        fields: Setting[Sequence[str]] = Keep.KEEP,
        embed: Setting[Union[bool, Sequence[str]]] = Keep.KEEP,
        language: Setting[str] = Keep.KEEP,
        synonyms: Setting[Sequence[str]] = Keep.KEEP,
        tie_break: Setting[str] = Keep.KEEP,
        geo: Setting[Sequence[str]] = Keep.KEEP,
        html: Setting[Sequence[str]] = Keep.KEEP,
        infix: Setting[Sequence[str]] = Keep.KEEP,
        boost: Setting[Sequence[str]] = Keep.KEEP,
        rules: Setting[Sequence[Rule]] = Keep.KEEP,
        collation: Setting[str] = Keep.KEEP,
        html_text: Setting[bool] = Keep.KEEP,
        model: Setting[str] = Keep.KEEP,
        client_vectors: Setting[Mapping[str, Any]] = Keep.KEEP,
        drop_vectors: bool = False,
        expose_keys: bool = False,
    ) -> None:
        """Gives the keys with ``prefix`` (by default the name and a slash) their own index, or changes the settings
        that are given. The others stay, and None resets one.

        ``fields`` are searched, with weights as in "title^3"; none means all. ``embed`` may name the fields that are
        embedded. ``synonyms`` are rules like "tv, television". ``tie_break`` orders equal hits, as in
        "popularity:desc". With ``index=False`` the values reach no index and no embedder. Raises Conflict if the prefix
        overlaps another collection's.

        ``geo`` names the fields that have points, ``html`` those whose markup is left out, and ``infix`` those in which
        parts of words are found. ``boost`` and ``collation`` are those of ``search``, for all searches. ``rules`` pin
        and hide keys. With ``html_text`` whole text values are HTML.

        ``model`` names a table of ``[embedding.models]``. With ``client_vectors={"dimension": 512, "metric": "l2"}``
        clients supply the vectors. A change that drops the vectors of clients raises Conflict unless ``drop_vectors``
        is set. So does one that takes keys out of a collection which keeps them from the index, unless ``expose_keys``
        is set.
        """
        settings = dict(
            prefix=prefix, index=index, fields=fields, embed=embed, language=language, synonyms=synonyms,
            tie_break=tie_break, geo=geo, html=html, infix=infix, boost=boost, rules=rules, collation=collation,
            html_text=html_text, model=model, client_vectors=client_vectors,
        )  # fmt: skip
        request = collection.put(name, settings, drop_vectors, expose_keys)
        protocol.json_in(await self._transport.call(request))

    async def remove_collection(self, name: str, *, drop_vectors: bool = False, expose_keys: bool = False) -> bool:
        """Removes a collection; its keys stay. Returns whether it existed. For the options see ``put_collection``."""
        return collection.was_removed(await self._transport.call(collection.remove(name, drop_vectors, expose_keys)))

    async def collection(self, name: str) -> Optional[Collection]:
        """The settings of a collection, with counts and progress in one node's index. None if there is none."""
        return collection.one_in(await self._transport.call(collection.get(name)))

    async def collections(self) -> List[Collection]:
        """The collections of which this user may read a key, by name."""
        return collection.all_in(await self._transport.call(Request("GET", "/v1/collections")))

    async def retry_embeddings(self) -> None:
        """Has the values embedded again that the embedding endpoint refused; ``cluster()["search"]["failed"]`` counts
        them.

        Raises Conflict until all nodes run a version that knows this.
        """
        protocol.json_in(await self._transport.call(protocol.retry_embeddings()))
