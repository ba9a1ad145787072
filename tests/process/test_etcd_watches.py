"""Watches and leases of etcd's protocol: progress, compaction, slow readers and lost nodes."""

import concurrent.futures
import contextlib

import grpc
import pytest
from support.cluster import Cluster
from support.deadline import wait_until
from support.etcd_clients import TIMEOUT, Etcdctl, GrpcClient, JsonStream, prefix, put

HAS_LEADER = (("hasleader", "true"),)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("etcd_watches"), etcd=True) as made:
        yield made.start()


@pytest.fixture
def client(cluster):
    with GrpcClient(cluster.follower().etcd_address) as made:
        yield made


@pytest.fixture
def writer(cluster):
    with GrpcClient(cluster.leader().etcd_address) as made:
        yield made


def revisions(events):
    return [event.kv.mod_revision for event in events]


def is_progress(message):
    return not (message.events or message.created or message.canceled)


def ask_for_progress(stream, revision):
    """As Kubernetes does: again and again, until the stream has come so far."""
    def has_arrived():
        stream.send(progress_request={})
        return any(is_progress(one) and one.header.revision >= revision for one in stream.messages)

    wait_until(has_arrived, TIMEOUT, f"progress up to {revision}")


def write_if_possible(client, key=b"possible", value=b""):
    """At most once, although the outcome of an attempt may be unknown."""
    with contextlib.suppress(grpc.RpcError):
        return client.Txn(compare=[{"key": key}], success=[put(key, value)])


def test_a_quiet_watch_reports_the_revision_of_the_store(client, writer):
    with client.watch(key=b"quiet", start_revision=client.Put(key=b"loud").header.revision) as stream:
        revision = writer.Put(key=b"loud").header.revision
        ask_for_progress(stream, revision)
        assert {one.watch_id for one in stream.messages[1:]} == {-1}
        assert stream.messages[-1].header.revision == revision


def test_periodic_progress_goes_only_to_watches_with_progress_notify(client):
    with client.watch(key=b"quiet") as stream:
        assert stream.send(create_request={"key": b"quiet", "progress_notify": True}).next().watch_id == 1
        revision = client.Put(key=b"loud").header.revision
        stream.wait(lambda: stream.messages[-1].header.revision == revision, "a notification")
        assert all(one.watch_id == 1 and is_progress(one) for one in stream.messages[2:])


def test_progress_is_notified_while_all_events_are_filtered_out(client):
    with client.watch(key=b"busy", filters=["NOPUT"], progress_notify=True) as stream:
        wait_until(lambda: client.Put(key=b"busy") and len(stream.messages) > 1, TIMEOUT, "a notification")
        assert is_progress(stream.messages[1])
        assert stream.messages[1].header.revision > stream.messages[0].header.revision


def test_progress_never_overtakes_events(client, writer):
    """With one watch that catches up, one that is live, and a quiet one, on one stream."""
    start = writer.Put(key=b"race/0").header.revision
    for number in range(100):
        writer.Put(key=b"race/%d" % number, value=bytes(50_000))
    with client.stream("Watch") as stream, concurrent.futures.ThreadPoolExecutor(4) as pool:
        writes = [pool.submit(writer.Put, key=b"race/%d" % number) for number in range(400)]
        for create in ({**prefix(b"race/"), "start_revision": start}, prefix(b"race/"), {"key": b"quiet"}):
            stream.send(create_request=create).send(progress_request={})
        for write in writes:
            write.result()
            stream.send(progress_request={})
        ask_for_progress(stream, start + 500)
    reached = {}
    for message in stream.messages:
        if message.created:
            reached.update({0: {0: start - 1}, 1: {1: message.header.revision}, 2: {}}[message.watch_id])
        for revision in revisions(message.events):
            assert revision == reached[message.watch_id] + 1
            reached[message.watch_id] = revision
        if is_progress(message):
            assert 0 < message.header.revision <= min(reached.values())
    assert reached == {0: start + 500, 1: start + 500}


def test_concurrent_writes_get_their_own_revisions(cluster):
    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(12) as pool:
        clients = [stack.enter_context(GrpcClient(node.etcd_address)) for node in cluster.nodes]
        keys = [b"own/%03d" % number for number in range(300)]
        answered = list(pool.map(lambda client, key: client.Put(key=key).header.revision, clients * 100, keys))
        assert [one.mod_revision for one in clients[0].Range(**prefix(b"own/")).kvs] == answered
        assert len(set(answered)) == 300


def test_a_watch_from_the_compacted_revision_loses_no_delete(client):
    client.Put(key=b"edge")
    deleted = client.DeleteRange(key=b"edge").header.revision
    client.Compact(revision=deleted, physical=True)
    client.Put(key=b"edge")
    with client.watch(key=b"edge", start_revision=deleted) as stream:
        assert revisions(stream.events(2)) == [deleted, deleted + 1]
    with client.watch(key=b"edge", start_revision=deleted - 1) as stream:
        refusal = stream.next()
        assert (refusal.canceled, refusal.compact_revision) == (True, deleted)


def test_a_watch_may_begin_at_the_revision_that_an_idle_cluster_has_compacted(make_cluster):
    """Patroni watches from the revision that it has just read."""
    node = make_cluster(size=1, etcd=True, settings={"storage": {"history_keep_time": "1s"}}).start().nodes[0]
    with GrpcClient(node.etcd_address) as client:
        client.Put(key=b"idle")
        newest = client.Put(key=b"idle").header.revision
        older = f"/v1/kv/idle?revision={newest - 2}"
        wait_until(lambda: node.request("GET", older).status == 410, TIMEOUT, "a compaction")
        with client.watch(key=b"idle", start_revision=newest) as stream:
            client.Put(key=b"idle")
            assert revisions(stream.events(2)) == [newest, newest + 1]
        client.Compact(revision=newest - 1)  # succeeds, although the node has already compacted this revision


def test_an_idle_cluster_keeps_the_deletions_of_its_newest_revision(make_cluster):
    node = make_cluster(size=1, etcd=True, settings={"storage": {"history_keep_time": "1s"}}).start().nodes[0]
    with GrpcClient(node.etcd_address) as client:
        first = client.Put(key=b"idle").header.revision
        client.Put(key=b"idle", value=b"last")
        newest = client.DeleteRange(key=b"idle").header.revision
        older = f"/v1/kv/idle?revision={first - 1}"
        wait_until(lambda: node.request("GET", older).status == 410, TIMEOUT, "a compaction")
        with client.watch(key=b"idle", start_revision=newest) as stream:
            client.Put(key=b"idle")
            assert revisions(stream.events(1))[0] == newest


def test_a_watch_from_a_newest_revision_whose_deletions_are_compacted_is_cancelled(make_cluster):
    node = make_cluster(size=1, etcd=True, settings={"storage": {"history_keep_bytes": "4KiB"}}).start().nodes[0]
    with GrpcClient(node.etcd_address) as client:
        client.Put(key=b"large", value=b"x" * 100_000)
        newest = client.DeleteRange(key=b"large").header.revision
        older = f"/v1/kv/large?revision={newest - 2}"
        wait_until(lambda: node.request("GET", older).status == 410, TIMEOUT, "a compaction")
        with client.watch(key=b"large", start_revision=newest) as stream:
            end = stream.next()
            assert (end.canceled, end.compact_revision) == (True, newest + 1)


def test_without_an_etcd_port_an_idle_cluster_compacts_a_deleted_value(make_cluster):
    node = make_cluster(size=1, settings={"storage": {"history_keep_time": "1s"}}).start().nodes[0]
    written = node.request("PUT", "/v1/kv/secret", b"value").json()["revision"]
    node.request("DELETE", "/v1/kv/secret")
    older = f"/v1/kv/secret?revision={written}"
    wait_until(lambda: node.request("GET", older).status == 410, TIMEOUT, "a compaction")


def test_a_quiet_watch_outlives_compactions(client):
    with client.watch(key=b"outlive", prev_kv=True) as stream:
        client.Put(key=b"outlive", value=b"old")
        stream.events(1)
        for _ in range(3):
            client.Put(key=b"loud")
            client.Compact(revision=client.Put(key=b"loud").header.revision)
        client.Put(key=b"outlive", value=b"new")
        assert stream.events(2)[1].prev_kv.value == b"old"


def test_a_revision_is_one_message_unless_fragments_are_allowed(client):
    keys = [(b"whole/%d" % number, bytes(500_000)) for number in range(12)]
    client.put_all(keys, each=2)
    with (client.watch(**prefix(b"whole/"), prev_kv=True) as whole,
          client.watch(**prefix(b"whole/"), prev_kv=True, fragment=True) as parts):
        client.DeleteRange(**prefix(b"whole/"))
        assert len(whole.next().events) == 12
        assert parts.events(12) == whole.events(12)
        # Clients ask for fragments because they take at most 4 MiB.
        assert max(one.ByteSize() for one in parts.messages) < 4 << 20
        assert [one.fragment for one in parts.messages[1:]] == [True] * (len(parts.messages) - 2) + [False]


def test_watches_on_one_stream_are_created_and_cancelled_independently(client):
    with client.stream("Watch") as stream:
        for number in range(500):
            stream.send(create_request={"key": b"many/%d" % (number % 2)})
        # Clients match these answers to their requests by their order.
        assert [stream.next().watch_id for _ in range(500)] == list(range(500))
        for number in range(2, 500):
            stream.send(cancel_request={"watch_id": number})
        assert all(stream.next().canceled for _ in range(2, 500))
        stream.send(cancel_request={"watch_id": 77})
        stream.end_requests()
        client.Txn(success=[put(b"many/0"), put(b"many/1")])
        assert {(one.watch_id, one.events[0].kv.key) for one in (stream.next(), stream.next())} == {
            (0, b"many/0"), (1, b"many/1")}


def test_a_reader_that_pauses_loses_nothing_and_holds_up_nobody(client):
    start = client.Put(key=b"pause/first").header.revision
    with client.watch(**prefix(b"pause/"), start_revision=start) as slow:
        slow.next()
        slow.reading.clear()
        with client.watch(key=b"pause/last") as quick:
            client.put_all([(b"pause/same", bytes(1_000_000))] * 30 + [(b"pause/last", b"")], each=1)
            quick.events(1)
        slow.reading.set()
        assert revisions(slow.events(32)) == list(range(start, start + 32))


def test_a_cancelled_watch_ends_its_json_stream(cluster, client):
    """Patroni ignores `canceled`, and reads the keys again only when its stream ends."""
    client.Put(key=b"loud")
    client.Compact(revision=client.Put(key=b"loud").header.revision)
    request = {"create_request": {"key": "YQ==", "start_revision": 1}}
    with JsonStream(cluster.follower().http_port, "/v3/watch", [request]) as stream:
        stream.wait_ended()
        assert stream.messages[1]["result"]["canceled"]


def test_a_watch_from_a_negative_revision_is_cancelled_as_compacted(cluster):
    request = {"create_request": {"key": "YQ==", "start_revision": -1}}
    with JsonStream(cluster.follower().http_port, "/v3/watch", [request]) as stream:
        stream.wait_ended()
        assert stream.messages[1]["result"]["canceled"] and int(stream.messages[1]["result"]["compact_revision"]) > 0


def test_renewals_on_one_stream_are_answered_in_their_order(client):
    leases = [client.LeaseGrant(TTL=100 + number).ID for number in range(5)]
    with client.stream("LeaseKeepAlive") as stream:
        for lease in [*leases, 404] * 20:
            stream.send(ID=lease)
        stream.end_requests()
        assert stream.wait_ended() is None
    assert [(one.ID, one.TTL) for one in stream.messages] == [*zip(leases, range(100, 105)), (404, 0)] * 20


def test_watches_and_leases_go_on_when_the_leader_is_killed(cluster, client):
    def write(value):
        return write_if_possible(client, b"failover/" + value, value)

    leader = cluster.leader()
    start, lease = write(b"1").header.revision, client.LeaseGrant(TTL=600).ID
    moving = Etcdctl(*(node.etcd_address for node in cluster.nodes))
    with (client.watch(**prefix(b"failover/"), start_revision=start) as stream,
          client.stream("LeaseKeepAlive") as renewals,
          moving.start("watch", "failover/", "--prefix", f"--rev={start}") as lines):
        assert renewals.send(ID=lease).next().TTL == 600
        assert lines.next() == "PUT"
        leader.kill()
        for value in (b"2", b"3"):
            wait_until(lambda: write(value), TIMEOUT, "a write")
        assert revisions(stream.events(3)) == [start, start + 1, start + 2]
        assert renewals.send(ID=lease).next().TTL == 600
        assert [lines.next() for _ in range(8)][1::3] == ["1", "2", "3"]
    leader.start().wait_ready()


def test_without_a_leader_calls_and_streams_that_require_one_fail(cluster, client):
    revision = client.Put(key=b"alone", value=b"stale").header.revision
    others = [node for node in cluster.nodes if node.etcd_address != client.address]
    with (GrpcClient(client.address, HAS_LEADER) as strict, strict.watch(key=b"alone") as ended,
          client.watch(key=b"alone") as patient, strict.stream("Watch") as silent,
          strict.stream("LeaseKeepAlive") as silent_renewals):
        for node in others:
            node.kill()
        assert {one.wait_ended().details() for one in (silent, silent_renewals)} == {"etcdserver: no leader"}
        error = ended.wait_ended()
        assert (error.code().name, error.details()) == ("UNAVAILABLE", "etcdserver: no leader")
        assert strict.refusal("Put", key=b"alone", timeout=2) == ("UNAVAILABLE", "etcdserver: no leader")
        with strict.stream("Watch").send(create_request={"key": b"alone"}) as refused:
            assert refused.wait_ended().details() == "etcdserver: no leader"
        assert client.Range(key=b"alone", serializable=True).kvs[0].value == b"stale"
        assert client.refusal("Range", key=b"alone", timeout=0.3)[0] in ("DEADLINE_EXCEEDED", "UNAVAILABLE")
        assert client.Status().leader == 0 and len(client.MemberList().members) == 3
        for node in others:
            node.start()
        cluster.wait_settled()
        client.Put(key=b"alone")
        assert revisions(patient.events(1)) == [revision + 1]
        wait_until(lambda: write_if_possible(strict), TIMEOUT, "calls that need a leader work again")


def test_a_stopping_node_ends_watches_as_unavailable_without_cancelling_them(cluster, client):
    node, = (one for one in cluster.nodes if one.etcd_address == client.address)
    with client.watch(key=b"quiet") as stream:
        assert node.terminate() == 0
        assert stream.wait_ended().code() == grpc.StatusCode.UNAVAILABLE
        assert not any(one.canceled for one in stream.messages), "clients would not open it again"
    node.start().wait_ready()
