"""Reads and watches of etcd's protocol beside compactions: those of clients, and troupe's own."""

import concurrent.futures
import threading

import pytest
from support.cluster import Cluster
from support.deadline import wait_until
from support.etcd_clients import TIMEOUT, Etcdctl, GrpcClient, prefix, put

COMPACTED = ("OUT_OF_RANGE", "etcdserver: mvcc: required revision has been compacted")
LEVEL = 14


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("by_clients"), etcd=True) as made:
        made.start().wait_feature_level(LEVEL)
        yield made


@pytest.fixture(scope="module")
def forgetful(tmp_path_factory):
    """A node that compacts after a second."""
    settings = {"storage": {"history_keep_time": "1s"}}
    with Cluster(tmp_path_factory.mktemp("own"), size=1, etcd=True, settings=settings) as made:
        made.start().wait_feature_level(LEVEL)
        yield made.nodes[0]


def restart_from_snapshot(node):
    assert node.request("POST", "/v1/snapshot").status == 200
    node.kill()
    node.start().wait_ready()


def pass_history(node, client):
    """Other keys come and go, until the node has compacted all that was written before."""
    client.put_all([(b"elsewhere/%d" % number, b"") for number in range(200)])
    client.DeleteRange(**prefix(b"elsewhere/"))
    gone = client.Put(key=b"elsewhere").header.revision
    client.Put(key=b"elsewhere")
    wait_until(lambda: node.request("GET", f"/v1/kv/elsewhere?revision={gone - 1}").status == 410, TIMEOUT,
               "a compaction")


def test_a_transaction_that_reads_a_compacted_revision_writes_nothing_at_any_node(cluster):
    with GrpcClient(cluster.leader().etcd_address) as client:
        client.Put(key=b"old")
        revision = client.Put(key=b"old").header.revision
        client.Compact(revision=revision)
    restart_from_snapshot(cluster.follower())
    for node in cluster.nodes:
        with GrpcClient(node.etcd_address) as client:
            read = {"request_range": {"key": b"old", "revision": revision - 1}}
            assert client.refusal("Txn", success=[put(b"unwritten"), read]) == COMPACTED
            assert client.refusal("Compact", revision=revision) == COMPACTED
            assert client.Range(key=b"unwritten").count == 0


def test_compaction_erases_previous_values_but_keeps_the_events_of_its_revision(make_cluster):
    node = make_cluster(size=1, etcd=True).start().nodes[0]
    with GrpcClient(node.etcd_address) as client, client.watch(**prefix(b"k"), prev_kv=True) as early:
        client.put_all([(b"k1", b"secret"), (b"k2", b"secret")])
        early.events(2)
        revision = client.Txn(success=[put(b"k2", b"new"), {"request_delete_range": {"key": b"k1"}}]).header.revision
        client.Compact(revision=revision)
        client.Put(key=b"k2")
        assert [event.prev_kv.value for event in early.events(5)[2:]] == [b"secret", b"secret", b"new"]
    for _ in range(2):
        with (GrpcClient(node.etcd_address) as client,
              client.watch(**prefix(b"k"), start_revision=revision, prev_kv=True) as late):
            assert [(event.kv.key, event.HasField("prev_kv")) for event in late.events(3)] == [
                (b"k2", False), (b"k1", False), (b"k2", True)]
        restart_from_snapshot(node)
    assert not any(b"secret" in file.read_bytes() for file in (node.data_dir / "snapshots").iterdir())
    for options, status in ("", 200), ("&previous=true", 410), ("&filter=a:1", 410):
        assert node.request("GET", f"/v1/watch?prefix=k&from_revision={revision - 1}&wait=9s{options}").status == status


def test_db_size_in_use_shrinks_after_a_deletion_and_a_compaction(make_cluster):
    with GrpcClient(make_cluster(size=1, etcd=True).start().nodes[0].etcd_address) as client:
        for _ in range(2):
            client.Put(key=b"large", value=bytes(500_000))
            revision = client.DeleteRange(key=b"large").header.revision
            assert client.Status().dbSizeInUse > 500_000
            client.Compact(revision=revision)
            wait_until(lambda: 0 < client.Status().dbSizeInUse < 10_000, 10, "a small size")


def test_a_watch_from_revision_1_is_cancelled_after_a_compaction(make_cluster):
    with GrpcClient(make_cluster(size=1, etcd=True).start().nodes[0].etcd_address) as client:
        client.Compact(revision=client.Put(key=b"k").header.revision)
        with client.watch(key=b"k", start_revision=1) as stream:
            assert stream.next().compact_revision == 2


def test_a_range_without_a_revision_succeeds_during_compactions(cluster):
    done = threading.Event()

    def compact(client):
        while not done.is_set():
            client.Txn(success=[put(b"long/00000"), put(b"long/19999")])
            client.Compact(revision=client.Put(key=b"loud").header.revision)

    with (GrpcClient(cluster.leader().etcd_address) as writer, GrpcClient(writer.address) as reader,
          concurrent.futures.ThreadPoolExecutor(1) as pool):
        writer.put_all([(b"long/%05d" % number, bytes(200)) for number in range(20_000)])
        writer.Txn(success=[put(b"long/00000"), put(b"long/19999")])
        compacting = pool.submit(compact, writer)
        try:
            for _ in range(40):
                kvs = reader.Range(**prefix(b"long/")).kvs
                assert len(kvs) == 20_000 and kvs[0].mod_revision == kvs[-1].mod_revision
        finally:
            done.set()
        compacting.result()


def test_a_slow_watcher_is_told_the_revision_of_the_compaction(make_cluster):
    node = make_cluster(size=1, etcd=True).start().nodes[0]
    with GrpcClient(node.etcd_address) as client:
        start = client.put_all([(b"slow", bytes(1_000_000))] * 60, each=1) - 59
        restart_from_snapshot(node)  # so that the events are not in a cache
    with GrpcClient(node.etcd_address) as client, client.watch(key=b"slow", start_revision=start) as stream:
        stream.reading.clear()
        client.Compact(revision=start + 55)
        for _ in range(20):
            client.Put(key=b"loud")
        stream.reading.set()
        stream.wait(lambda: stream.messages[-1].canceled, "the end of the watch")
        assert stream.messages[-1].compact_revision == start + 55


@pytest.mark.parametrize("watched", [{"key": b"quiet/a"}, prefix(b"quiet/")], ids=["key", "prefix"])
def test_a_watch_that_has_missed_nothing_resumes_after_a_restart(forgetful, watched):
    with GrpcClient(forgetful.etcd_address) as client:
        written = client.Put(key=b"quiet/a").header.revision
        pass_history(forgetful, client)
    restart_from_snapshot(forgetful)
    with (GrpcClient(forgetful.etcd_address) as client, client.watch(**watched, start_revision=written + 1) as after,
          client.watch(**watched, start_revision=written) as again):
        deleted = client.DeleteRange(key=b"quiet/a").header.revision
        assert [event.kv.mod_revision for event in after.events(1)] == [deleted]
        assert [event.kv.mod_revision for event in again.events(2)] == [written, deleted]


@pytest.mark.parametrize("missed", ["put", "deletion", "short life", "compaction"])
def test_a_watch_that_may_have_missed_something_is_cancelled(forgetful, missed):
    keys = missed.encode() + b"/"
    with GrpcClient(forgetful.etcd_address) as client:
        client.Put(key=keys + b"old")
        start = client.Put(key=b"loud").header.revision
        if missed in ("put", "short life"):
            client.Put(key=keys + b"new")
        if missed in ("deletion", "short life"):
            client.DeleteRange(key=keys + (b"old" if missed == "deletion" else b"new"))
        if missed == "compaction":
            client.Compact(revision=client.Put(key=b"loud").header.revision)
        pass_history(forgetful, client)
    restart_from_snapshot(forgetful)
    with GrpcClient(forgetful.etcd_address) as client, client.watch(**prefix(keys), start_revision=start) as stream:
        end = stream.next()
        assert end.canceled and end.compact_revision > start


def test_etcdctl_waits_for_a_lock_longer_than_the_history_and_through_a_restart(forgetful):
    with GrpcClient(forgetful.etcd_address) as client:
        held = client.Lock(name=b"patience", lease=client.LeaseGrant(TTL=600).ID).key
        waiter = Etcdctl(client.address).start("lock", "--ttl=600", "patience")
        wait_until(lambda: client.Range(**prefix(b"patience/")).count == 2, TIMEOUT, "the waiter")
        pass_history(forgetful, client)
    with waiter:
        restart_from_snapshot(forgetful)
        with GrpcClient(forgetful.etcd_address) as client:
            client.Unlock(key=held)
        assert waiter.next().startswith("patience/")
