"""A vector store for LangChain. The key of a document is COLLECTION/ID, and its value has "text" and "metadata"."""

# The linters run without LangChain.
# mypy: disable-error-code="import", allow-subclassing-any

from __future__ import annotations

import math
import numbers
import uuid
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Union

from .batches import OPERATIONS_MAX, read_all
from .client import DatabaseClient
from .errors import InvalidRequest
from .langchain_filters import filter_of
from .langchain_index import Index
from .protocol import Item
from .search import Hit
from .transactions import Compare, Delete, Txn
from .values import encode

try:
    from langchain_core.documents import Document
    from langchain_core.embeddings import Embeddings
    from langchain_core.vectorstores import VectorStore
except ImportError as error:
    raise ImportError(f"troupe.langchain needs LangChain: pip install 'langchain-core>=1.2' ({error})") from error

__all__ = ["TroupeVectorStore"]

#: A number or a UUID stands for its text.
Id = Union[str, int, uuid.UUID]


class TroupeVectorStore(VectorStore):
    """Keeps documents in a collection, which its first use creates. Without ``embedding`` the node's model embeds them.

    A search takes a ``filter``, which is a dict about the metadata or a text in the query language, ``mode="hybrid"``,
    a ``score_threshold``, and further options of ``DatabaseClient.search``. Higher scores are better. The async
    methods run in threads.
    """

    def __init__(self, db: DatabaseClient, collection: str = "documents", embedding: Embeddings | None = None):
        self._index = Index(db, collection, embed=embedding is None)
        self._db = db
        self._embedding = embedding

    @property
    def embeddings(self) -> Embeddings | None:
        return self._embedding

    @classmethod
    def from_texts(
        cls,
        texts: list[str],
        embedding: Embeddings | None = None,
        metadatas: list[dict[str, Any]] | None = None,
        *,
        ids: Sequence[Id | None] | None = None,
        **kwargs: Any,
    ) -> TroupeVectorStore:
        """Also takes ``db`` and ``collection``."""
        store = cls(embedding=embedding, **kwargs)
        store.add_texts(texts, metadatas, ids=ids)
        return store

    def add_texts(
        self,
        texts: Iterable[str],
        metadatas: list[dict[str, Any]] | None = None,
        *,
        ids: Sequence[Id | None] | None = None,
        batch_size: int | None = None,
    ) -> list[str]:
        """Adds or replaces documents, at most ``batch_size`` in one write. Searches find them when this returns."""
        texts = _strings("texts", texts)
        metadatas = metadatas or [{}] * len(texts)
        given = [None] * len(texts) if ids is None else _listed("ids", ids)
        if not len(texts) == len(metadatas) == len(given):
            raise InvalidRequest(f"there are {len(texts)} texts, but {len(metadatas)} metadatas and {len(given)} ids")
        if not texts:
            return []
        named = [_id_text(uuid.uuid4() if one is None or one == "" else one) for one in given]
        keys = self._keys(named)
        values = [{"text": text, "metadata": dict(metadata or {})} for text, metadata in zip(texts, metadatas)]
        for value in values:
            encode(value)  # refuses bad metadata before the first write
        vectors = None if self._embedding is None else self._embedding.embed_documents(texts)
        self._index.prepare(None if vectors is None else len(vectors[0]))
        if batch_size is None:
            batch_size = 16 if vectors is None else 1000  # a write waits for the node's model
        self._db.bulk_set(
            zip(keys, values),
            vectors=None if vectors is None else dict(zip(keys, vectors, strict=True)),
            embed=vectors is None,
            batch=batch_size,
        )
        return named

    def get_by_ids(self, ids: Sequence[Id], /) -> list[Document]:
        return [self._document(key, item.value) for key, item in self._read(ids).items()]

    def delete(self, ids: Sequence[Id] | None = None, *, filter: Mapping[str, Any] | str | None = None) -> bool:
        """Deletes the documents that have one of the ``ids`` and pass the ``filter``. At least one must be given."""
        if ids is None and not filter:
            raise InvalidRequest(
                f"delete needs ids or a filter; db.delete_range({self._index.prefix!r}) deletes all documents"
            )
        if isinstance(filter, str):
            if ids is not None:
                raise InvalidRequest("beside ids, the filter of delete must be a dict")
            self._db.delete_where(filter, prefix=self._index.prefix)
        elif filter:
            self._delete_passing(ids, filter)
        elif keys := self._keys(ids or []):
            self._db.bulk_delete(keys, batch=OPERATIONS_MAX)
        return True

    def _delete_passing(self, ids: Sequence[Id] | None, conditions: Mapping[str, Any]) -> None:
        filter = filter_of(conditions, "metadata")
        if filter.is_everything and ids is None:
            raise InvalidRequest(f"the filter {conditions!r} has no condition, and would delete all documents")
        # The index lacks large documents and some fields of wide ones, so a deletion reads them all.
        found = self._db.scan(self._index.prefix, items=True) if ids is None else self._read(ids).values()
        deletes, unseen = [], set(filter.fields)
        for one in (one for one in found if _is_document(one.value)):
            unseen -= filter.fields_in(one.value) if unseen else set()
            if filter.passes(one.value):
                # A document that is replaced meanwhile may no longer pass.
                deletes.append(Txn([Compare(one.key, "mod_revision", "==", one.mod_revision)], [Delete(one.key)]))
        if unseen and deletes and ids is None:
            name = min(unseen).removeprefix("metadata.")
            raise InvalidRequest(f"no document has the field {name!r} of the filter, so nothing was deleted")
        for first in range(0, len(deletes), OPERATIONS_MAX):
            self._db.txn(success=deletes[first:first + OPERATIONS_MAX])

    def similarity_search(self, query: str, k: int = 4, **kwargs: Any) -> list[Document]:
        return [document for document, _ in self.similarity_search_with_score(query, k, **kwargs)]

    def similarity_search_by_vector(self, embedding: list[float], k: int = 4, **kwargs: Any) -> list[Document]:
        return [self._document(hit.key, hit.value) for hit in self._search(None, k, vector=embedding, **kwargs)]

    def similarity_search_with_score(self, query: str, k: int = 4, **kwargs: Any) -> list[tuple[Document, float]]:
        return [(self._document(hit.key, hit.value), hit.score) for hit in self._search(query, k, **kwargs)]

    def _similarity_search_with_relevance_scores(
        self, query: str, k: int = 4, **kwargs: Any
    ) -> list[tuple[Document, float]]:
        return _relevances(self.similarity_search_with_score(query, k, **kwargs), kwargs)

    async def _asimilarity_search_with_relevance_scores(
        self, query: str, k: int = 4, **kwargs: Any
    ) -> list[tuple[Document, float]]:
        return _relevances(await self.asimilarity_search_with_score(query, k, **kwargs), kwargs)

    def max_marginal_relevance_search(
        self, query: str, k: int = 4, fetch_k: int = 20, lambda_mult: float = 0.5, **kwargs: Any
    ) -> list[Document]:
        return self._diverse(query, k, fetch_k, lambda_mult, kwargs)

    def max_marginal_relevance_search_by_vector(
        self, embedding: list[float], k: int = 4, fetch_k: int = 20, lambda_mult: float = 0.5, **kwargs: Any
    ) -> list[Document]:
        return self._diverse(None, k, fetch_k, lambda_mult, {"vector": embedding, **kwargs})

    def _diverse(
        self, query: str | None, k: int, fetch_k: int, weight: float, options: dict[str, Any]
    ) -> list[Document]:
        """Maximal marginal relevance (Carbonell and Goldstein, 1998). LangChain's needs the vector of the query."""
        if not 0 <= weight <= 1:
            raise InvalidRequest(f"lambda_mult must be from 0 to 1, not {weight}")
        left = self._search(query, max(k, fetch_k), include_vectors=True, **options)
        chosen, left = left[:1], left[1:]
        overlap = {hit.key: -1.0 for hit in left}
        scale = _full_score(options)
        while left and len(chosen) < k:
            for hit in left:
                overlap[hit.key] = max(overlap[hit.key], _cosine(hit.vector or [], chosen[-1].vector or []))
            chosen.append(max(left, key=lambda hit: weight * hit.score / scale - (1 - weight) * overlap[hit.key]))
            left.remove(chosen[-1])
        return [self._document(hit.key, hit.value) for hit in chosen[:k]]

    def _search(
        self,
        query: str | None,
        k: int,
        *,
        vector: list[float] | None = None,
        filter: Mapping[str, Any] | str | None = None,
        mode: str = "semantic",
        score_threshold: float | None = None,
        **options: Any,
    ) -> list[Hit]:
        if mode not in ("semantic", "hybrid"):
            raise InvalidRequest(f'mode must be "semantic" or "hybrid", not {mode!r}')
        if score_threshold is not None and not isinstance(score_threshold, numbers.Real):
            raise InvalidRequest(f"score_threshold must be a number, not {score_threshold!r}")
        wanted = filter if filter is None or isinstance(filter, str) else filter_of(filter, "metadata")
        if vector is None and self._embedding is not None:
            vector = self._embedding.embed_query(query or "")
        self._index.prepare(None if vector is None or self._index.embed else len(vector))
        words = query if vector is None or mode == "hybrid" else None
        hits = self._index.search(words, mode, k, vector=vector, filter=wanted, **options)
        return [hit for hit in hits if score_threshold is None or hit.score >= score_threshold]

    def _read(self, ids: Iterable[Id]) -> dict[str, Item]:
        return read_all(self._db, self._keys(ids))

    def _keys(self, ids: Iterable[Id]) -> list[str]:
        return [self._index.prefix + _id_text(one) for one in _listed("ids", ids)]

    def _document(self, key: str, value: Any) -> Document:
        if not _is_document(value):
            raise InvalidRequest(f'{key} is no document, since it has no "text"; use a collection of its own')
        return Document(value["text"], id=key.removeprefix(self._index.prefix), metadata=value.get("metadata", {}))


def _is_document(value: Any) -> bool:
    return isinstance(value, dict) and "text" in value


def _id_text(given: Any) -> str:
    if isinstance(given, bool) or not isinstance(given, (str, numbers.Integral, uuid.UUID)):
        raise InvalidRequest(f"ids must be strings, whole numbers or UUIDs, not {given!r}")
    return given if isinstance(given, str) else str(given)


def _listed(name: str, given: Iterable[Any]) -> list[Any]:
    if isinstance(given, str):
        raise InvalidRequest(f"{name} must be a list, not one string")
    return list(given)


def _strings(name: str, given: Iterable[str]) -> list[str]:
    listed = _listed(name, given)
    for one in listed:
        if not isinstance(one, str):
            raise InvalidRequest(f"{name} must be strings, not {one!r}")
    return listed


def _full_score(options: Mapping[str, Any]) -> float:
    """What a hit gets that is the best in all respects, without the bonus of an exact match."""
    hybrid = options.get("mode") == "hybrid"
    return float(options.get("text_weight", 1) + options.get("vector_weight", 1)) if hybrid else 1.0


def _relevances(scored: list[tuple[Document, float]], options: Mapping[str, Any]) -> list[tuple[Document, float]]:
    return [(document, min(max(score / _full_score(options), 0.0), 1.0)) for document, score in scored]


def _cosine(one: Sequence[float], other: Sequence[float]) -> float:
    lengths = math.hypot(*one) * math.hypot(*other)
    return sum(a * b for a, b in zip(one, other)) / lengths if lengths else 0.0
