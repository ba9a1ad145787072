"""The collection behind LangChain's vector store or LangGraph's store. Its values have their words in "text"."""

from __future__ import annotations

import heapq
from collections.abc import Iterable, Iterator
from typing import Any

from .client import DatabaseClient
from .errors import Compacted, Conflict, InvalidRequest
from .langchain_filters import Filter
from .protocol import Item
from .search import Hit
from .values import whole_number

RESULTS_MAX = 10_000  #: that an offset reaches, and also the most ``keys`` that it takes
_PAGE_MAX = 1000
_QUERY_BYTES_MAX = 8192


def blocking(db: DatabaseClient) -> DatabaseClient:
    if not isinstance(db, DatabaseClient):
        raise TypeError(f"pass a troupe.DatabaseClient, which also serves the async methods, not {type(db).__name__}")
    return db


class Index:
    """With ``embed`` the node's model computes the vectors."""

    def __init__(self, db: DatabaseClient, name: str, embed: bool):
        self._db = blocking(db)
        self._name = name
        self._prepared = False
        self.embed = embed
        self.prefix = f"{name}/"

    def prepare(self, dimension: int | None) -> None:
        """Creates the collection, or checks that it fits and leaves its settings. ``dimension``: of own vectors."""
        if self._prepared:
            return
        found = self._db.collection(self._name)
        if found is None:
            self._db.put_collection(
                self._name,
                fields=["text"],
                embed=["text"] if self.embed else dimension is not None,
                client_vectors=None if dimension is None else {"dimension": dimension},
            )
        elif found.prefix != self.prefix or not found.index:
            raise Conflict(f"the collection {self._name} must index the keys that begin with {self.prefix}")
        elif self.embed or dimension:
            has = _source(bool(found.embed), (found.client_vectors or {}).get("dimension"))
            needs = _source(True, dimension)
            if has != needs:
                raise Conflict(f"the collection {self._name} has {has}, not {needs}; change it, or name another one")
        self._prepared = True

    def search(
        self, query: str | None, mode: str, limit: int, offset: int = 0, *, filter: Filter | str | None = None,
        **options: Any,
    ) -> list[Hit]:
        """As ``search`` of the client, but with any filter and query, and over as many pages as ``limit`` needs."""
        check_page(limit, offset)
        query = query and _shortened(query, mode)
        if not isinstance(filter, Filter) or filter.is_exact:
            options["filter"] = filter.query if isinstance(filter, Filter) else filter
            return self._pages(query, mode, limit, offset, **options)
        keys = [one.key for one in self.passing(options.get("prefix") or self.prefix, filter)]
        if (allowed := options.pop("keys", None)) is not None:
            keys = [*set(keys).intersection(allowed)]
        hits = [
            hit for first in range(0, len(keys), RESULTS_MAX)
            for hit in self._pages(query, mode, offset + limit, 0, keys=keys[first:first + RESULTS_MAX], **options)
        ]
        return (hits if len(keys) <= RESULTS_MAX else heapq.nlargest(len(hits), hits, _score))[offset:offset + limit]

    def passing(self, prefix: str, filter: Filter) -> Iterable[Hit | Item]:
        """Returns all values with this prefix that pass, however many they are, and also those that are not indexed."""
        if self.finds_all(prefix):
            return self.indexed_passing(prefix, filter)
        return (item for item in self._db.scan(prefix, items=True) if filter.passes(item.value))

    def indexed_passing(self, prefix: str, filter: Filter, sort: str | None = None) -> Iterator[Hit]:
        """Returns the indexed values with this prefix that pass. Reads only as many pages as the caller consumes."""
        pages = self._db.search_pages(
            collection=self._name, prefix=prefix, filter=filter.query, sort=sort, limit=_PAGE_MAX, snapshot=False,
            highlights=False,
        )
        return (hit for page in pages for hit in page if filter.passes(hit.value))

    def finds_all(self, prefix: str, filter: str | None = None) -> bool:
        """Whether a search with this filter finds every key with the prefix."""
        found = self._db.search(prefix=prefix, filter=filter, limit=0)
        try:
            return found.total == self._db.count(prefix, revision=found.indexed_revision)
        except Compacted:
            return False

    def _pages(self, query: str | None, mode: str, limit: int, offset: int, **options: Any) -> list[Hit]:
        hits: dict[str, Hit] = {}  # by key, since a write between two pages can repeat one
        while len(hits) < limit:
            page = self._db.search(
                query, mode=mode, collection=self._name, limit=min(limit - len(hits), _PAGE_MAX), offset=offset,
                highlights=False, **options,
            )
            hits.update((hit.key, hit) for hit in page)
            offset += len(page)
            if not page.hits or (offset >= page.total and not page.counts_cut):
                break
        return list(hits.values())


def check_page(limit: int, offset: int) -> None:
    for name, given in (("the number of results", limit), ("the offset", offset)):
        if whole_number(name, given) < 0:
            raise InvalidRequest(f"{name} cannot be {given}")


def _shortened(query: str, mode: str) -> str:
    """Returns what a node takes of a text of any length, such as a message with a pasted document."""
    if not any(one.isprintable() for one in query):  # A model would refuse it.
        return " "
    encoded = query.encode(errors="replace")
    if len(encoded) > _QUERY_BYTES_MAX and mode != "semantic":  # A model reads only the beginning.
        encoded = b" ".join(dict.fromkeys(encoded.split()))
        if len(encoded) > _QUERY_BYTES_MAX:  # The question usually stands before the document, or after it.
            half = _QUERY_BYTES_MAX // 2
            encoded = encoded[:half - 1] + b" " + encoded[-half:]
    return encoded[:_QUERY_BYTES_MAX].decode(errors="ignore")


def _score(hit: Hit) -> float:
    return hit.score


def _source(embed: bool, dimension: int | None) -> str:
    if not embed:
        return "no vectors"
    return f"your own vectors of {dimension} dimensions" if dimension else "the vectors of the node's model"
