"""The Python client when its cluster is wiped and created again, with the same lease ids and revisions."""

import shutil
from concurrent.futures import ThreadPoolExecutor

import pytest
from blocking import BlockingAsyncClient
from support.deadline import wait_until

from troupe import Compacted, Conflict, DatabaseClient, Get, OtherCluster, Put, leasing


@pytest.fixture
def cluster(make_cluster):
    made = make_cluster(size=1).start()
    made.wait_feature_level(6)  # for leases
    return made


@pytest.fixture(params=[DatabaseClient, BlockingAsyncClient], ids=["blocking", "asyncio"])
def db(cluster, request):
    with request.param(nodes=cluster.addresses) as client:
        yield client


@pytest.fixture
def other(cluster):
    """The client of another program."""
    with DatabaseClient(nodes=cluster.addresses) as client:
        yield client


def wipe(cluster):
    (node,) = cluster.nodes
    node.kill()
    shutil.rmtree(node.data_dir)
    cluster.start().wait_feature_level(6)


def test_watches_and_scans_report_compacted(cluster, db, other):
    db.bulk_set({f"old/{number}": number for number in range(1500)})
    watch, later = db.watch("new/", timeout=0), db.watch("new/", from_revision=db.revision() + 1, timeout=0)
    assert list(watch) == []
    scan = iter(db.scan("old/"))
    next(scan)
    wipe(cluster)
    with pytest.raises(Compacted) as caught:
        list(watch)
    assert list(db.scan(revision=caught.value.revision)) == [], "the new cluster has no write yet"
    newest = [other.set(f"new/{number}", number) for number in range(3)][-1]
    for stale in (watch, later):
        with pytest.raises(Compacted) as caught:
            list(stale)
        assert caught.value.revision == newest
    with pytest.raises(Compacted):
        list(scan)
    other.set("new/last", 1)
    assert [event.key for event in db.watch("new/", from_revision=newest + 1, timeout=0)] == ["new/last"]


def test_old_locks_and_leases_do_not_affect_those_of_the_new_cluster(cluster, db, other):
    with db.lock("x", ttl=600) as lock, db.lease(600) as lease:
        number, (place,) = db.grant_lease(600), db.scan("lock/x/", items=True)
        wipe(cluster)
        numbers = sorted(other.grant_lease(600, id=one) for one in (place.lease, lease.id, number))
        assert other.set(place.key, "new holder", lease=place.lease) == lock.token
        refused = db.txn([lock.held], [Put("written", 1)], [Get(place.key)])
        assert not refused and refused.results[0].value == "new holder"
        for write in (
            lambda old: db.set("written", 1, lease=old),
            lambda old: db.incr("written", lease=old),
            lambda old: db.touch(place.key, lease=old),
            lambda old: db.bulk_set({"written": 1}, lease=old),
            lambda old: db.txn([], [Put("written", 1, lease=old)]),
        ):
            for old in (lease, number):
                with pytest.raises(Conflict):
                    write(old)
        own = db.grant_lease(600, id=1000)
        assert db.renew_leases([number, own]) == [number]
        assert db.revoke_lease(number) == 0
    assert [one.id for one in other.leases()] == sorted([*numbers, own])
    assert dict(other.scan()) == {place.key: "new holder"}


def test_the_id_of_a_lease_object_is_valid_only_in_its_own_cluster(cluster, db, other, monkeypatch):
    reused = db.grant_lease(600)
    with db.lease(600) as old:
        wipe(cluster)
        grant = leasing.grant  # clusters below feature level 12 choose the same id again
        monkeypatch.setattr(leasing, "grant", lambda ttl, id: grant(ttl, id or reused))
        with db.lease(600) as new:
            assert new.id == reused
            db.set("own", 1, lease=new.id)
            other.set("stranger", 1, lease=other.grant_lease(600, id=old.id))
            with pytest.raises(OtherCluster):
                db.set("written", 1, lease=old.id)
            assert db.renew_leases([old.id, new.id]) == [old.id]
            assert db.revoke_lease(old.id) == 0
            assert dict(other.scan()) == {"own": 1, "stranger": 1}


def test_a_transaction_takes_its_failure_branch_for_an_old_lock_but_not_for_an_old_lease(cluster, db):
    with db.lock("old", ttl=600) as old_lock, db.lease(600) as old_lease:
        wipe(cluster)
        with db.lock("new", ttl=600) as lock, db.lease(600) as lease:
            for guards in ([lock.held], []):
                with pytest.raises(OtherCluster):
                    db.txn(guards, [Put("t/success", 1, lease=old_lease)], [Put("t/failure", 1, lease=lease)])
            assert list(db.scan("t/")) == []
            for guards in ([old_lock.held], [old_lock.held, lock.held]):
                for named in (None, old_lease, lease):
                    assert not db.txn(guards, [Put("t/success", 1, lease=named)], [Put("t/failure", 1)])
                    assert db.delete("t/failure") and list(db.scan("t/")) == []


def test_a_wipe_ends_held_elections_and_leases_and_elects_the_standby(cluster, db, other, monkeypatch):
    monkeypatch.setattr("troupe.leasing.Hold.pause", lambda *_: 0.1)  # renewals come often, and no TTL runs out

    def stand():
        with db.election("x", "standby", ttl=600, timeout=40) as term:
            return term.cluster_id, db.leader("x")

    with ThreadPoolExecutor(1) as thread, db.election("x", ttl=600) as first, db.lease(600) as lease:
        standby = thread.submit(stand)
        wait_until(lambda: len(list(other.scan("election/x/"))) == 2, 20, "the standby waits")
        wipe(cluster)
        wait_until(lambda: first.lost and lease.lost, 20, "both are lost")
        cluster_id, leader = standby.result(40)
        assert leader == "standby" and cluster_id not in (None, first.cluster_id)
