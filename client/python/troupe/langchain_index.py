"""The collection behind LangChain's vector store or LangGraph's store. Its values have their words in "text"."""

from __future__ import annotations

from typing import Any

from .client import DatabaseClient
from .errors import Conflict, InvalidRequest
from .search import Hit
from .values import whole_number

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

    def search(self, query: str | None, mode: str, limit: int, offset: int = 0, **options: Any) -> list[Hit]:
        """As ``search`` of the client, but over as many pages as ``limit`` needs."""
        if whole_number("the number of results", limit) < 0:
            raise InvalidRequest(f"the number of results cannot be {limit}")
        if query and mode == "semantic":  # the model reads only its beginning
            query = query.encode()[:_QUERY_BYTES_MAX].decode(errors="ignore")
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


def _source(embed: bool, dimension: int | None) -> str:
    if not embed:
        return "no vectors"
    return f"your own vectors of {dimension} dimensions" if dimension else "the vectors of the node's model"
