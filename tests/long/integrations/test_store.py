"""LangGraph's store. test_vector_store.py tests the operators of filters."""

import asyncio
from pathlib import Path
from typing import Any

import pytest
from langgraph.store.base import GetOp, PutOp
from langgraph.store.memory import InMemoryStore
from samples import AWKWARD, Letters, at_most_requests
from support.access import new_user, start_with_access_control
from support.cluster import Cluster
from support.deadline import wait_until

from troupe import DatabaseClient, Forbidden, InvalidRequest
from troupe.langgraph import TroupeStore

A = ("a",)


@pytest.fixture
def store(db: DatabaseClient, name: str) -> TroupeStore:
    return TroupeStore(db, name)


def keys(items: list[Any]) -> list[str]:
    return [item.key for item in items]


def test_items_are_put_updated_listed_newest_first_and_deleted(store: TroupeStore) -> None:
    for key in "123":
        store.put(A, key, {"n": int(key), "none": None})
    first = store.get(A, "1")
    store.put(A, "1", {"n": 4})
    second = store.get(A, "1")
    assert (first.value, second.value) == ({"n": 1, "none": None}, {"n": 4})
    assert first.updated_at == second.created_at < second.updated_at
    assert keys(store.search(A)) == ["1", "3", "2"]
    assert keys(store.search((), filter={"n": {"$gt": 2}}, offset=1)) == ["3"]
    store.delete(A, "1")
    assert store.get(A, "1") is None


def test_special_characters_work_in_namespaces_keys_and_filters(store: TroupeStore) -> None:
    for text in AWKWARD:
        store.put(("a", text), text, {"v": text})
    for text in AWKWARD:
        assert [(one.namespace, one.key) for one in store.search(("a", text))] == [(("a", text), text)]
        assert keys(store.search(A, filter={"v": text})) == [text]
    assert store.list_namespaces() == sorted(("a", text) for text in AWKWARD)


def test_namespaces_are_listed_by_prefix_suffix_and_depth(store: TroupeStore) -> None:
    for path in ("a", "a/b", "a/b/c", "a/bc", "d/b/c"):
        store.put(tuple(path.split("/")), "b", {})
    assert {one.namespace for one in store.search(("a", "b"))} == {("a", "b"), ("a", "b", "c")}
    assert store.list_namespaces(prefix=("a", "b")) == [("a", "b"), ("a", "b", "c")]
    assert store.list_namespaces(prefix=("*", "b"), suffix=("c",), max_depth=2) == [("a", "b"), ("d", "b")]
    assert store.list_namespaces(offset=1, limit=1) == [("a", "b")]


@pytest.mark.parametrize("index, query", [
    (None, "peanut"), ({}, "Which food is dangerous?"), ({"fields": ["fact"]}, "Which food is dangerous?"),
])
def test_a_query_finds_the_indexed_items_of_a_namespace(db: DatabaseClient, name: str, index: Any, query: str) -> None:
    store = TroupeStore(db, name, index=index)
    store.put(A, "nuts", {"fact": "Allergic to\npeanuts"})
    store.put(A, "dog", {"fact": "Has a dog"})
    store.put(A, "hidden", {"fact": query}, index=False)
    store.put(A, "other field", {"fact": query, "note": "Lives in Oslo"}, index=["note"])
    store.put(("ab",), "other namespace", {"fact": query})
    found = store.search(A, query=query)
    assert found[0].key == "nuts" and found[0].score > 0
    assert {one.key: one.score for one in found}["hidden"] is None
    assert len(found) == len(store.search(A)) == 4


@pytest.mark.parametrize("index", [None, {}, {"embed": Letters(), "dims": 3}])
def test_a_query_orders_the_items_and_leaves_none_out(db: DatabaseClient, name: str, index: Any) -> None:
    store, reference = TroupeStore(db, name, index=index), InMemoryStore(index=index or None)
    for one in (store, reference):
        one.put(A, "best", {"fact": "xyz", "n": 1})
        one.put(A, "not indexed", {"fact": "xyz", "n": 2}, index=False)
        one.put(A, "second", {"fact": "xyz is one of the many brands that she has tried", "n": 3})
        one.put(A, "unrelated", {"fact": "Has a box", "n": 4})
        one.put(A, "newest", {"n": 5}, index=False)
        one.put(("ab",), "other namespace", {"fact": "xyz", "n": 6})
    for query in ("xyz", "Pizza tonight?"):
        for filter in (None, {"n": {"$gt": 1}}):
            found = keys(store.search(A, query=query, filter=filter))
            assert sorted(found) == sorted(keys(reference.search(A, query=query, filter=filter)))
            for limit in (1, 2, 3):
                offsets = range(0, 7, limit)
                pages = [store.search(A, query=query, filter=filter, limit=limit, offset=at) for at in offsets]
                assert [key for page in pages for key in keys(page)] == found
    ranked = store.search(A, query="xyz")
    scores = [one.score for one in ranked if one.score is not None]
    assert scores == sorted(scores, reverse=True) and len(scores) == (2 if index is None else 3)
    others = ["newest", "unrelated", "not indexed"] if index is None else ["newest", "not indexed"]
    assert keys(ranked[len(scores):]) == others


def test_async_methods_search_with_a_custom_embedding_function(db: DatabaseClient, name: str) -> None:
    async def embed(texts: list[str]) -> list[list[float]]:
        return Letters().embed_documents(texts)

    async def use() -> None:
        store = TroupeStore(db, name, index={"embed": embed, "dims": 3, "fields": ["parts[*]"]}, ttl={"default_ttl": 9})
        await store.abatch([PutOp(A, "1", {"parts": ["x", "z"]}), PutOp(A, "3", {})])
        await store.aput(A, "2", {"parts": ["yz"]})
        for _ in range(2):  # a search renews the TTL, which must keep the vectors
            found = [(one.key, one.score and round(one.score, 2)) for one in await store.asearch(A, query="z")]
            assert found == [("1", 1), ("2", 0.71), ("3", None)]

    asyncio.run(use())


def test_reads_renew_the_ttl(db: DatabaseClient, name: str) -> None:
    store = TroupeStore(db, name, ttl={"default_ttl": 0.1})
    store.put(A, "lasting", {}, ttl=None)
    for key in ("got", "found", "idle"):
        store.put(A, key, {"name": key})

    def expired() -> bool:
        assert store.get(A, "got") and store.search(A, filter={"name": "found"})
        return store.get(A, "idle", refresh_ttl=False) is None

    wait_until(expired, 60, "the idle item expires")
    assert keys(store.search(A)) == ["found", "got", "lasting"]


def test_a_read_only_token_needs_refresh_on_read_turned_off(tmp_path: Path) -> None:
    with Cluster(tmp_path, 1) as cluster:
        start_with_access_control(cluster)
        with DatabaseClient(nodes=cluster.addresses, token=cluster.token) as admin:
            TroupeStore(admin, "s").put(A, "1", {}, ttl=60)
        with DatabaseClient(nodes=cluster.addresses, token=new_user(cluster, read=["s/"])["token"]) as reader:
            with pytest.raises(Forbidden, match="refresh_on_read"):
                TroupeStore(reader, "s").get(A, "1")
            assert keys(asyncio.run(TroupeStore(reader, "s", ttl={"refresh_on_read": False}).asearch(A))) == ["1"]


def test_a_batch_reads_before_it_writes_and_writes_nothing_if_invalid(store: TroupeStore) -> None:
    assert store.batch([PutOp(A, "1", {"n": 1}), GetOp(A, "1"), PutOp(A, "1", {"n": 2})]) == [None] * 3
    for bad, cause in [(PutOp(A, "2", {"n": object()}), "object"), (PutOp(A, "2", {}, ttl="5m"), "minutes"),
                       (PutOp(A, "2", {}, index="n"), "list"), (PutOp("users", "2", {}), "tuple")]:
        with pytest.raises(InvalidRequest, match=cause):
            store.batch([PutOp(A, "1", None), bad])
    assert store.get(A, "1").value == {"n": 2}


@pytest.mark.parametrize("index", [None, {}, {"embed": Letters(), "dims": 3}])
def test_a_large_batch_takes_few_requests(db: DatabaseClient, name: str, index: Any) -> None:
    store = TroupeStore(db, name, index=index)
    with at_most_requests(db, 15):
        store.batch([PutOp(A, str(n), {"n": n}, ttl=60) for n in range(300)])
    with at_most_requests(db, 2):
        assert [item.value["n"] for item in store.batch([GetOp(A, str(n)) for n in range(300)])] == [*range(300)]


def test_a_batch_may_be_larger_than_a_transaction(db: DatabaseClient, name: str) -> None:
    store = TroupeStore(db, name, index=False)
    store.batch([PutOp(A, str(n), {"text": "x" * 3_000_000}) for n in range(7)])
    assert all(store.batch([GetOp(A, str(n)) for n in range(7)]))


def test_a_listing_includes_large_items_and_skips_keys_of_other_programs(
    db: DatabaseClient, name: str, store: TroupeStore
) -> None:
    for key, size in (("first", 1), ("large", 600_000), ("last", 1)):
        store.put(A, key, {"text": "x" * size, "large": size > 1})
    assert keys(store.search(A)) == ["last", "large", "first"]
    assert keys(store.search(A, filter={"large": True})) == ["large"]
    others = {"object": {"text": "x"}, "text": "x", "times": {"created_at": 1, "updated_at": 1}}
    db.bulk_set({f"{name}/a/{key}": value for key, value in others.items()})
    store.delete(A, "large")
    assert keys(store.search(A, limit=1, offset=1)) == ["first"]
    assert sorted(store.search(A, query="x", limit=1, offset=at)[0].key for at in (0, 1)) == ["first", "last"]
    with pytest.raises(InvalidRequest, match="another program"):
        store.get(A, "text")
    store.put(A, "text", {})
    assert store.get(A, "text").value == {}


def test_a_listing_returns_more_than_ten_thousand_items(store: TroupeStore) -> None:
    store.batch([PutOp(A, f"{n:05}", {"n": n, "tags": [n % 5000, "x"]}) for n in range(10_050)])
    everything = keys(store.search(A, limit=20_000))
    assert len(set(everything)) == 10_050
    assert keys(store.search(A, offset=9_990)) + keys(store.search(A, offset=10_000)) == everything[9_990:10_010]
    assert len(set(keys(store.search(A, query="x", limit=20_000)))) == 10_050
    assert len(store.search(A, query="x", filter={"tags": {"$ne": [1, "x"]}}, limit=30, offset=5)) == 30
    assert sorted(keys(store.search(A, query="x", filter={"tags": [1, "x"]}))) == ["00001", "05001", "10001"]


def test_without_an_index_a_query_finds_all(db: DatabaseClient, name: str) -> None:
    store = TroupeStore(db, name, index=False, ttl={"default_ttl": 60, "sweep_interval_minutes": 5})
    for key in "12":
        store.put(A, key, {"fact": "Has a dog"})
    assert [(one.key, one.score) for one in store.search(A, query="What shall I cook?")] == [("2", None), ("1", None)]
    assert not db.collection(name).embed


@pytest.mark.parametrize("index", [None, {}])
def test_very_long_or_unusual_text_is_accepted_as_a_query(db: DatabaseClient, name: str, index: Any) -> None:
    store = TroupeStore(db, name, index=index)
    store.put(A, "nuts", {"fact": "Allergic to peanuts"})
    pasted = " ".join(f"wört{n}" for n in range(20_000))
    for message in (f"{pasted} peanuts?", f"Peanuts? {pasted}", "peanuts".join([" so " * 9000] * 2), "peanuts \ud83d"):
        assert [(one.key, one.score is not None) for one in store.search(A, query=message)] == [("nuts", True)]
    for message in ("?", " ", "\0", "語" * 9000):
        assert keys(store.search(A, query=message)) == ["nuts"]


@pytest.mark.parametrize("options", [{"index": {"dims": 3}}, {"index": {"field": []}}, {"ttl": {"ttl": 1}}, {"ttl": 5}])
def test_an_invalid_option_is_named_in_the_error(db: DatabaseClient, options: dict[str, Any]) -> None:
    with pytest.raises(InvalidRequest, match=next(iter(options))):
        TroupeStore(db, **options)
