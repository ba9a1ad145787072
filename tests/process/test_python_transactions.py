"""The Python client with real nodes: range reads, nesting, previous values and patches."""

import pytest
from blocking import BlockingAsyncClient
from support.access import new_user, start_with_access_control
from support.cluster import Cluster

from troupe import (
    Compare,
    Conflict,
    DatabaseClient,
    Delete,
    DeleteRange,
    Forbidden,
    Get,
    InvalidRequest,
    Patch,
    Put,
    Range,
    RangeResult,
    Txn,
)

NOT_UTF8 = b"r/\xff"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("python-transactions")) as made:
        start_with_access_control(made).wait_feature_level(10)
        yield made


@pytest.fixture(params=[DatabaseClient, BlockingAsyncClient], ids=["blocking", "asyncio"])
def db(cluster, request):
    with request.param(nodes=cluster.addresses, timeout=20, token=cluster.token) as client:
        client.delete_range(all=True)
        client.bulk_set({"r/1": 1, "r/2": None, NOT_UTF8: b"\x00"})
        yield client


def pairs(items):
    return [(item.key, item.value) for item in items]


def test_a_range_sees_earlier_writes_of_its_transaction(db):
    operations = [
        Put("r/0", "new"),
        Range("r/"),
        Range("r/", limit=2, reverse=True, keys_only=True),
        Range(start="r/1", end=NOT_UTF8, limit=0, count=True),
        Range("none/"),
    ]
    _, whole, last, counted, empty = db.txn(success=operations).results
    assert pairs(whole.items) == [("r/0", "new"), ("r/1", 1), ("r/2", None), (NOT_UTF8, b"\x00")]
    assert whole.items[1] == db.get_item("r/1") and not whole.more
    assert (pairs(last.items), last.more) == ([(NOT_UTF8, None), ("r/2", None)], True)
    assert (counted, empty) == (RangeResult((), True, 2), RangeResult((), False))


def test_nested_compares_see_the_state_before_the_transaction(db):
    inner = Txn([Compare("new", "exists", "==", True)], failure=(Delete(key, previous=True) for key in ["r/1"]))
    result = db.txn(success=[Put("new", 1), Txn(success=[inner, Get("new")])])
    innermost, read = result.results[1].results
    assert result and result.results[1] and not innermost and innermost.revision == result.revision
    assert pairs([*innermost.results, read]) == [("r/1", 1), ("new", 1)]


def test_a_nested_transaction_accepts_lock_guards_and_leases(db):
    with db.lock("nested") as lock, db.lease() as lease:
        guarded = Txn([lock.held], [Put("guarded", 1, lease=lease)], [Get("r/1")])
        assert db.txn(success=[guarded]).results[0].succeeded and db.get_item("guarded").lease == lease.id
        foreign = Compare("r/1", "exists", "==", True, cluster="0" * len(lock.cluster_id))
        result = db.txn(success=[Put("outer", 1), Txn([foreign], [Put("inner", 1)])])
    assert result and not result.results[1] and (db.get("outer"), db.get("inner")) == (1, None)


def test_get_and_set_and_get_and_delete_return_the_previous_values(db):
    before = db.get_item("r/2")
    assert db.get_and_set("r/2", "two", ttl=60) == before and db.get_item("r/2").ttl > 0
    assert db.get_and_set("r/3", 3, if_absent=True) is None
    with pytest.raises(Conflict):
        db.get_and_delete("r/2", if_revision=before.mod_revision)
    assert (db.get_and_delete("r/2").value, db.get_and_delete("r/2")) == ("two", None)
    assert pairs(db.get_and_delete_range("r/")) == [("r/1", 1), ("r/3", 3), (NOT_UTF8, b"\x00")]
    assert db.get_and_delete_range("r/") == []


def test_a_transaction_returns_previous_values_on_request(db):
    operations = [Put("r/1", 2, previous=True), Delete("r/1", previous=True), DeleteRange("r/", previous=True)]
    put, deleted, rest = db.txn(success=operations).results
    assert pairs([put, deleted, *rest]) == [("r/1", 1), ("r/1", 2), ("r/2", None), (NOT_UTF8, b"\x00")]
    assert db.txn(success=[*operations[::-1], Put("r/1", 3)]).results == ([], None, None, False)


def test_a_read_only_transaction_needs_no_write_permission_and_no_log_entry(cluster, db):
    with DatabaseClient(nodes=cluster.addresses, token=new_user(cluster, read=["r/"])["token"]) as reader:
        before = cluster.leader().status()["last_index"]
        for _ in range(10):
            assert len(reader.txn(success=[Txn(success=[Range("r/")])]).results[0].results[0].items) == 3
        assert cluster.leader().status()["last_index"] < before + 5, "the leader may write an entry of its own"
        with pytest.raises(Forbidden):
            reader.txn(failure=[Txn(failure=[Delete("r/1")])])


def test_a_write_only_user_learns_neither_previous_values_nor_whether_a_key_existed(cluster, db):
    token = new_user(cluster, read=["r/1"], write=["r/"])["token"]
    with DatabaseClient(nodes=cluster.addresses, token=token) as writer:
        with pytest.raises(Forbidden):
            writer.get_and_set("r/2", 2)
        hidden, read = writer.txn(success=[Put("r/2", 2), Range("r/1")]).results
    assert hidden is None and pairs(read.items) == [("r/1", 1)]


def test_a_patch_changes_only_the_named_fields_and_keeps_the_ttl(db):
    db.set("doc", {"stays": 2**70, "goes": 1, "inner": {"a": 1}}, ttl=3600)
    revision = db.patch("doc", {"goes": None, "inner": {"b": [0.5, None]}})
    item = db.get_item("doc")
    assert item.value == {"stays": 2**70, "inner": {"a": 1, "b": [0.5, None]}}
    assert item.mod_revision == revision and item.ttl > 3000


def test_a_patch_raises_conflict_if_its_condition_fails(db):
    first = db.patch("doc", {"a": 1}, if_absent=True)
    db.patch("doc", {"b": 2}, if_revision=first)
    for condition in ({"if_absent": True}, {"if_revision": first}):
        with pytest.raises(Conflict):
            db.patch("doc", {"c": 3}, **condition)
    assert db.get("doc") == {"a": 1, "b": 2}


@pytest.mark.parametrize("changes", [{"a": 1}, {"a": 0.1, "b": 2**70}, {"base64": "e30="}, {}], ids=repr)
def test_patches_in_a_transaction_are_seen_by_its_later_operations(db, changes):
    created, again, read = db.txn(success=[Patch("doc", {"old": 1}), Patch("doc", changes), Get("doc")]).results
    assert (created, again, read.value) == (True, False, {"old": 1, **changes})


def test_a_patch_is_refused_unless_it_is_a_dict_and_the_value_is_json(db):
    with pytest.raises(Conflict, match="no JSON"):
        db.txn(success=[Put("witness", 1), Patch(NOT_UTF8, {"a": 1})])
    with pytest.raises(InvalidRequest, match="is a dict"):
        db.patch("r/1", '{"a": 1}')
    with pytest.raises(InvalidRequest, match="is a dict"):
        db.txn(success=[Patch("r/1", None)])
    assert (db.get("witness"), db.get("r/1")) == (None, 1)
