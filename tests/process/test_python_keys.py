"""Keys that end, watches, leases and locks of the Python client, with real nodes that are killed meanwhile."""

import threading
import time

import pytest
from support.cluster import Cluster
from support.deadline import wait_until

from troupe import Conflict, DatabaseClient, Event, NotAcquired, Put, Touch


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("python-keys")) as made:
        made.start()
        made.wait_feature_level(6)  # for keys that end
        yield made


@pytest.mark.quiet
def test_keys_end_by_themselves(client):
    began = client.revision() + 1
    client.set("short", 1, ttl=0.2)
    client.set("long", 1, ttl="1h")
    assert client.incr("count", ttl=0.2) == 1
    assert 3590 < client.get_item("long").ttl <= 3600
    assert client.txn([], [Touch("long", ttl="2h"), Put("long", 2, ttl="keep")]).results == (True, False)
    assert [item.ttl is None or item.ttl > 7100 for item in client.scan("long", items=True)] == [True]
    assert client.touch("long", ttl="never") and client.get_item("long").ttl is None
    assert client.touch("absent", ttl="never") is False
    gone = [event.key for event in client.watch(from_revision=began, timeout=1) if event.kind == "expire"]
    assert sorted(gone) == ["count", "short"]
    assert client.get("short") is None


@pytest.mark.quiet
def test_a_lease_holds_its_keys_together(client):
    with client.lease(1) as lease:
        client.set("on/a", 1, lease=lease)
        client.bulk_set({"on/b": 2, "on/c": 3}, lease=lease.id)
        client.set("outlasted", 1, ttl=1.5)
        wait_until(lambda: client.get("outlasted") is None, 20, "without renewals the lease would have ended")
        assert not lease.lost and len(list(client.scan("on/"))) == 3
        assert (lease.id, 3) in [(one.id, one.keys) for one in client.leases()]
    assert not list(client.scan("on/"))
    own = client.grant_lease(60)
    assert client.renew_leases([own, own + 1]) == [own + 1]
    assert client.revoke_lease(own) == 0 and client.revoke_lease(own) == 0
    with pytest.raises(Conflict):
        client.set("on/a", 1, lease=own)


def test_a_watch_misses_nothing_while_nodes_are_killed(cluster, client):
    watch = client.watch("w/", from_revision=client.revision() + 1, previous=True)
    stop = threading.Event()

    def write():
        with DatabaseClient(nodes=cluster.addresses, timeout=20) as db:
            for number in range(10**6):
                if stop.is_set():
                    break
                db.set("w/k", number)
            db.delete("w/k")

    writer = threading.Thread(target=write)
    writer.start()
    try:
        seen = [next(watch) for _ in range(50)]
        for node in cluster.nodes:
            node.kill()
            seen += [next(watch) for _ in range(50)]
            node.start().wait_ready()
    finally:
        stop.set()
        writer.join()
    while seen[-1].kind == "put":
        seen.append(next(watch))
    assert [event.value for event in seen] == [*range(len(seen) - 1), None]
    assert [event.previous.value for event in seen[1:]] == list(range(len(seen) - 1))
    assert seen[-1] == Event(watch.revision, "delete", "w/k", previous=seen[-1].previous)


def test_a_filter_tells_what_begins_and_ends_to_match(client):
    client.bulk_set({"p/1": {"price": 10}, "p/2": {"price": 50}})
    since = client.revision() + 1
    for price in (60, 15, 12, 70):
        client.set("p/2", {"price": price})
    events = list(client.watch("p/", filter="price<20", from_revision=since, timeout=0))
    assert [(event.match, event.value["price"]) for event in events] == [("begins", 15), ("changes", 12), ("ends", 70)]


def test_a_lock_has_one_holder_at_a_time_in_the_order_of_asking(cluster, client):
    order, tokens, holders = [], [], []

    def take(number):
        with client.lock("job/a") as lock:
            holders.append(number)
            assert len(holders) == 1 and not lock.lost
            assert client.txn([lock.held], [Put("done", number)])
            order.append(number)
            tokens.append(lock.token)
            time.sleep(0.01)
            holders.remove(number)

    with client.lock("job/a") as first:
        waiting = []
        for number in range(5):
            waiting.append(threading.Thread(target=take, args=(number,)))
            waiting[-1].start()
            wait_until(lambda: len(list(client.scan("lock/job/a/"))) == len(waiting) + 1, 10, "it waits")
        with client.lock("job"):  # another lock, whose folder contains that of the first
            pass
        with pytest.raises(NotAcquired), client.lock("job/a", timeout=0.2):
            pass
        assert not order
    for thread in waiting:
        thread.join(20)
    assert order == list(range(5)) and tokens == sorted(tokens)
    with pytest.raises(Exception, match="not held"):
        first.token  # noqa: B018


def test_a_lock_is_not_asked_for_again_after_its_timeout(client, monkeypatch):
    monkeypatch.setattr("troupe.leasing.Hold.left", lambda *_: 0.0)  # as if each answer took longer than the lease lives
    with pytest.raises(NotAcquired), client.lock("slow", timeout=0.1):
        pass


def test_an_election(client):
    assert client.leader("scheduler") is None
    with client.election("scheduler", "host-1") as first:
        assert client.leader("scheduler") == "host-1" and first.token > 0
    assert client.leader("scheduler") is None


@pytest.mark.quiet
def test_a_rate_limit(client):
    assert [client.rate_limit("ada", 2, per=0.5) for _ in range(4)] == [True, True, False, False]
    wait_until(lambda: client.get("rate/ada") is None, 10, "the counter has ended")
    assert client.rate_limit("ada", 2, per=0.5)
