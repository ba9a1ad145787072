"""LangChain's vector store, and the filters that it shares with LangGraph's store."""

import asyncio
import uuid
from typing import Any

import pytest
from langchain_core.documents import Document
from langchain_core.indexing import InMemoryRecordManager, index
from samples import AWKWARD, Letters

from troupe import AsyncDatabaseClient, Conflict, DatabaseClient, InvalidRequest
from troupe.langchain import TroupeVectorStore


@pytest.fixture
def store(db: DatabaseClient, name: str) -> TroupeVectorStore:
    return TroupeVectorStore(db, name, Letters())


def ids(documents: list[Document]) -> list[str]:
    return [document.id for document in documents]


def test_documents_are_added_replaced_and_deleted(store: TroupeVectorStore) -> None:
    assert store.similarity_search("x") == store.add_documents([]) == []
    given = [Document("x", id="1", metadata={"n": 1}), Document("y")]
    first, second = store.add_documents(given)
    assert (first, given[1].id) == ("1", None)
    assert store.similarity_search("y") == [Document("y", id=second), given[0]]
    store.add_texts(iter(["z"]), ids=["1"])
    assert store.get_by_ids([second, "missing", "1"]) == [Document("y", id=second), Document("z", id="1")]
    assert store.delete([second, "missing"]) and store.delete([])
    assert ids(store.similarity_search_by_vector([0, 1, 0])) == ["1"]


def test_the_async_methods_add_search_and_delete_documents(db: DatabaseClient, name: str) -> None:
    async def use() -> None:
        documents = [Document("x", id="1"), Document("y", id="2")]
        store = await TroupeVectorStore.afrom_documents(documents, Letters(), db=db, collection=name)
        await store.aadd_texts(["z"], [{"n": 3}], ids=["3"])
        assert ids(await store.asimilarity_search("x", filter={"n": 3})) == ["3"]
        assert ids(await store.asearch("x", "similarity_score_threshold", score_threshold=0.5)) == ["1"]
        assert ids(await store.asearch("y", "mmr", k=1)) == ["2"]
        await store.adelete(["1"])
        assert await store.aget_by_ids(["1", "2"]) == documents[1:]

    asyncio.run(use())


def test_scores_are_cosines_and_mmr_prefers_diverse_documents(store: TroupeVectorStore) -> None:
    store.add_texts(["xxxxy", "xxxxxy", "xz"], ids=["near", "nearest", "other"])
    scores = [score for _, score in store.similarity_search_with_score("x")]
    assert scores == pytest.approx([5 / 26**0.5, 4 / 17**0.5, 0.5**0.5], abs=0.01)
    assert ids(store.max_marginal_relevance_search("x", k=2, lambda_mult=1)) == ["nearest", "near"]
    assert ids(store.max_marginal_relevance_search_by_vector([1, 0, 0], k=2, lambda_mult=0.3)) == ["nearest", "other"]


def test_hybrid_search_combines_words_with_custom_embeddings(store: TroupeVectorStore) -> None:
    store.add_texts(["x", "xxy part 4711"], ids=["near", "named"])
    assert ids(store.similarity_search("xx 4711", k=1)) == ["near"]
    ((document, score),) = store.similarity_search_with_relevance_scores("xx 4711", k=1, mode="hybrid", text_weight=3)
    assert document.id == "named" and 0 < score < 1


def test_without_custom_embeddings_the_model_of_the_node_is_used(db: DatabaseClient, name: str) -> None:
    texts = ["How do I reset my password?", "How can I reset my password?", "My account is locked.", ""]
    store = TroupeVectorStore.from_texts(texts, ids=["1", "2", "3", "4"], db=db, collection=name)
    assert ids(store.similarity_search("blocked user " * 1000, k=1)) == ["3"]
    assert ids(store.similarity_search("locked", k=1, mode="hybrid")) == ["3"]
    assert ids(store.max_marginal_relevance_search("forgot my login", k=2))[1] == "3"


def test_a_search_returns_more_documents_than_fit_on_a_page(store: TroupeVectorStore) -> None:
    store.add_texts(["x" * (n % 30) + "y" * (n // 30) for n in range(1100)])
    assert len(set(ids(store.similarity_search("x", k=2000)))) == 1100


def test_langchains_index_function_replaces_outdated_documents(store: TroupeVectorStore) -> None:
    records = InMemoryRecordManager("test")
    for text in "xy":
        index([Document(text)], records, store, cleanup="full", key_encoder="sha256")
    assert [document.page_content for document in store.similarity_search("x")] == ["y"]


def test_special_characters_work_in_ids_metadata_and_filters(store: TroupeVectorStore) -> None:
    texts, names = [*AWKWARD, ""], [*AWKWARD, "empty"]
    store.add_texts(["x"] * len(texts), [{"v": text, f"{text}!": 1} for text in texts], ids=names)
    assert ids(store.get_by_ids(names)) == names
    for text, name in zip(texts, names, strict=True):
        for filter in ({"v": text}, {"v": {"$in": [text, "other"]}}, {f"{text}!": 1}):
            assert ids(store.similarity_search("x", filter=filter)) == [name], filter


@pytest.mark.parametrize("filter, found", [
    ({}, "abc"), ({"n": 1}, "a"), ({"n": "1"}, "c"), ({"n": True}, ""), ({"ok": True}, "a"), ({"ok": None}, "c"),
    ({"n": {"$gt": 1, "$lte": 2.5}}, "b"), ({"n": {"$gte": -1e-7, "$lt": 2}}, "a"), ({"ok": {"$ne": True}}, "bc"),
    ({"ok": {"$ne": None}}, "ab"), ({"n": {"$in": [1, 2.5]}}, "ab"), ({"n": {"$in": []}}, ""),
    ({"n": {"$nin": [1]}}, "bc"), ({"n": {"$nin": []}}, "abc"), ({"ok": {"$in": [None, False]}}, "bc"),
    ({"$or": [{"n": 1}, {"ok": None}]}, "ac"), ({"$or": [{"n": 1}, {"n": 2.5}], "ok": False}, "b"),
    ({"$and": [{"n": 1}, {"ok": False}]}, ""), ({"$and": [{}, {"n": 1}]}, "a"), ({"by": {"name": "Ada"}}, "a"),
    ({"tags": "red"}, "b"), ({"day": {"$gte": "2024-06-01"}}, "b"), ({"unknown": 1}, ""), ("metadata.n>2", "b"),
    ({"n": {"$gt": float("-inf"), "$lt": float("inf")}}, "ab"), ({"n": {"$in": [1, "1"]}}, "ac"),
    ({"day": {"$lt": "2024-06-01T09:30:00.5+02:00"}}, "a"), ({"by": None}, "bc"), ({"parts.size": 2}, "c"),
    ({"tags": ["red", "big"]}, "b"), ({"tags": ["big", "red"]}, ""), ({"tags": ["red"]}, ""), ({"tags": []}, "c"),
    ({"tags": {"$ne": ["red", "big"]}}, "ac"), ({"tags": {"$in": [[], "red"]}}, "bc"), ({"n": [1]}, ""),
    ({"by": {"$eq": {"name": "Ada"}}}, "a"), ({"url": "é" * 150}, "a"), ({"url": "é" * 151}, ""),
    ({"url": {"$nin": ["é" * 150]}}, "bc"), ({"$or": [{"url": "é" * 150}, {"n": 2.5}]}, "ab"),
    ({"tags": {"$gt": "c"}}, "b"), ({"by.name": {"$gte": "A", "$lt": "a"}}, "a"), ({"n": {"$gte": "1"}}, "c"),
    ({"day": {"$gt": "2024-06"}}, "b"), ({"url": {"$gt": ""}}, "a"), ({"ok": {"$gte": "true"}}, ""),
])
def test_search_and_delete_match_the_same_documents(store: TroupeVectorStore, filter: Any, found: str) -> None:
    metadatas = [{"n": 1, "ok": True, "by": {"name": "Ada"}, "day": "2024-05-31", "url": "é" * 150},
                 {"n": 2.5, "ok": False, "tags": ["red", "big"], "day": "2024-06-01T08:00:00Z"},
                 {"n": "1", "tags": [], "parts": [{"size": 1}, {"size": 2}]}]
    store.add_texts("x y z".split(), metadatas, ids=list("abc"))
    assert sorted(ids(store.similarity_search("x", filter=filter))) == list(found)
    if filter and isinstance(filter, dict):  # With ids the client tests each document, and must agree with the node.
        store.delete(list("abc"), filter=filter)
        assert ids(store.get_by_ids(list("abc"))) == [one for one in "abc" if one not in found]


def test_delete_by_filter_includes_documents_too_large_for_the_index(store: TroupeVectorStore) -> None:
    assert store.delete(filter={"source": "a"})
    store.add_texts(["x", "y", "z"], [{"source": source} for source in "abc"], ids=[1, 2, 3])
    for filter in ({"source": "a"}, 'metadata.source="b"'):
        assert store.delete(filter=filter)
    store.add_texts(["x" * 2**21] * 2, [{"source": "c"}, {"source": "d"}], ids=[4, 5])
    assert ids(store.get_by_ids(range(6))) == ["3", "4", "5"]
    for everything in ({}, "", {"$and": [{}]}, {"source": {"$nin": []}}):
        with pytest.raises(InvalidRequest, match="all documents"):
            store.delete(filter=everything)
    store.delete(filter={"source": "c"})
    assert ids(store.get_by_ids(range(6))) == ["5"]


@pytest.mark.parametrize("kept, deleted, filter", [
    ({**{f"f{n}": n for n in range(1100)}, "u": "keep"}, {"u": "old"}, {"u": {"$ne": "keep"}}),
    ({"u": 2**70 + 1}, {"u": 2**70}, {"u": 2**70}),
    ({"u": [1, "1"]}, {"u": "1"}, {"u": {"$nin": [1]}}),
    ({"u": "1"}, {"u": [1, "1"]}, {"u": {"$in": [*range(100)]}}),
    ({"u": "true"}, {"u": True}, {"u": True}),
    ({"u": ["1", 0, 2]}, {"u": 1}, {"u": 1}),
    ({"u": 1_800_000_000}, {"u": "2025-01-01"}, {"u": {"$gt": "2024-01-01"}}),
], ids=["wide", "large", "mixed", "many", "boolean", "number", "time"])
def test_delete_by_filter_is_exact(store: TroupeVectorStore, kept: Any, deleted: Any, filter: Any) -> None:
    store.add_texts(["x", "y"], [kept, deleted], ids=["kept", "deleted"])
    with pytest.raises(InvalidRequest, match="no document has the field 'v'"):
        store.delete(filter={"v": {"$ne": 1}})
    if len(kept) == 1:
        assert ids(store.similarity_search("x", filter=filter)) == ["deleted"]
    store.delete(filter=filter)
    assert ids(store.get_by_ids(["kept", "deleted"])) == ["kept"]


def test_ids_may_be_numbers_and_uuids(store: TroupeVectorStore) -> None:
    given = [7, uuid.UUID(int=1)]
    assert store.add_texts(["x", "y"], ids=given) == ids(store.get_by_ids(given)) == [str(one) for one in given]
    assert store.delete(given) and store.similarity_search("x") == []
    with pytest.raises(InvalidRequest, match="whole numbers"):
        store.add_texts(["x"], ids=[1.5])


def test_documents_with_an_empty_id_do_not_replace_each_other(store: TroupeVectorStore) -> None:
    given = store.add_documents([Document("x", id=""), Document("y", id=""), Document("z", id="z")])
    assert [one.page_content for one in store.get_by_ids(given)] == ["x", "y", "z"]


def test_a_threshold_leaves_out_lower_scores(store: TroupeVectorStore) -> None:
    store.add_texts(["x", "xy", "y"], ids=list("abc"))
    assert ids(store.as_retriever(search_kwargs={"score_threshold": 0.6}).invoke("x")) == ["a", "b"]
    assert [one.id for one, _ in store.similarity_search_with_score("x", score_threshold=0.9)] == ["a"]


@pytest.mark.parametrize("filter, cause", [
    ({"n": {"$like": "a"}}, r"no operator \$like"), ({"n": {"$in": "ab"}}, "take a list"),
    ({"$or": []}, "at least one"), ({"n": {"$gt": True}}, "number"), (len, "is a dict"),
    ({"$gt": 1}, "needs a field"), ({"day": {"$lt": "Sat, 1 Jun 2024 12:00:00 GMT"}}, "RFC 3339"),
])
def test_an_invalid_filter_is_refused_with_the_cause(store: TroupeVectorStore, filter: Any, cause: str) -> None:
    with pytest.raises(InvalidRequest, match=cause):
        store.similarity_search("x", filter=filter)


def test_bad_input_changes_nothing(db: DatabaseClient, name: str, store: TroupeVectorStore) -> None:
    store.add_texts(["x"], ids=["1"])
    with pytest.raises(InvalidRequest, match="object"):
        store.add_texts(["y", "z"], [{}, {"bad": object()}], batch_size=1)
    with pytest.raises(InvalidRequest, match="2 texts"):
        store.add_texts(["y", "z"], ids=["1"])
    with pytest.raises(InvalidRequest, match="needs ids"):
        store.delete()
    with pytest.raises(InvalidRequest, match="list"):
        store.delete("1")
    with pytest.raises(TypeError, match="colour"):
        store.similarity_search("x", colour="red")
    with pytest.raises(TypeError, match="DatabaseClient"):
        TroupeVectorStore(AsyncDatabaseClient(nodes="127.0.0.1:1"))
    for other in (None, Letters("wxyz")):
        with pytest.raises(Conflict, match="3 dimensions"):
            TroupeVectorStore(db, name, other).add_texts(["y"])
    assert store.similarity_search("y") == [Document("x", id="1")]


def test_a_collection_keeps_its_settings(db: DatabaseClient, name: str, store: TroupeVectorStore) -> None:
    db.put_collection(name, language="german", client_vectors={"dimension": 3, "metric": "l2"})
    store.add_texts(["x"])
    assert store.similarity_search_with_score("xx")[0][1] == pytest.approx(0.5)
    assert db.collection(name).language == "german"
