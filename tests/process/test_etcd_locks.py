"""The services Lock and Election of etcd's protocol."""

import concurrent.futures
import contextlib
import shutil

import grpc
import pytest
from support.cluster import Cluster
from support.deadline import wait_until
from support.etcd_clients import TIMEOUT, Etcdctl, GrpcClient, JsonStream, prefix


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("etcd_locks"), etcd=True) as made:
        yield made.start()


@pytest.fixture
def clients(cluster):
    """Provides one client for each node."""
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(GrpcClient(node.etcd_address)) for node in cluster.nodes]


@pytest.fixture
def pool():
    with concurrent.futures.ThreadPoolExecutor(8) as made:
        yield made


def lease(client):
    return client.LeaseGrant(TTL=600).ID


def wait_for_keys(client, name, count):
    wait_until(lambda: client.Range(**prefix(name + b"/")).count == count, TIMEOUT, f"{count} keys of {name}")


def test_waiters_get_the_lock_in_their_order(clients, pool):
    one = clients[0]
    leases = [lease(one) for _ in range(4)]
    held = one.Lock(name=b"order", lease=leases[0])
    assert held.key == b"order/%x" % leases[0]
    assert one.Lock(name=b"order", lease=leases[0]).key == held.key, "its holder gets it again"
    waiting = []
    for client, own in zip(clients, reversed(leases[1:])):
        waiting.append(pool.submit(client.Lock, name=b"order", lease=own))
        wait_for_keys(one, b"order", 1 + len(waiting))
    for number, waiter in enumerate(waiting):
        assert not any(later.done() for later in waiting[number:])
        released = one.Unlock(key=held.key).header.revision
        held = waiter.result()
        assert held.header.revision >= released


def test_no_increment_under_the_lock_is_lost(clients, pool):
    def increment(client):
        own = lease(client)
        for _ in range(10):
            key = client.Lock(name=b"counter", lease=own).key
            before = client.Range(key=b"count").kvs[0].value
            client.Put(key=b"count", value=b"%d" % (int(before) + 1))
            client.Unlock(key=key)

    clients[0].Put(key=b"count", value=b"0")
    list(pool.map(increment, clients * 2))
    assert clients[0].Range(key=b"count").kvs[0].value == b"60"


def test_a_waiter_that_gives_up_leaves_no_key_and_lets_nobody_pass(cluster, clients, pool):
    one, two, three = clients
    holder = lease(one)
    one.Lock(name=b"leave", lease=holder)
    with GrpcClient(two.address) as impatient:
        gone = pool.submit(impatient.Lock, name=b"leave", lease=lease(two))
        wait_for_keys(one, b"leave", 2)
        last = pool.submit(three.Lock, name=b"leave", lease=lease(three))
        wait_for_keys(one, b"leave", 3)
    assert gone.exception().code() == grpc.StatusCode.CANCELLED
    wait_for_keys(one, b"leave", 2)
    assert two.refusal("Lock", name=b"leave", lease=lease(two), timeout=0.3)[0] == "DEADLINE_EXCEEDED"
    wait_for_keys(one, b"leave", 2)
    with JsonStream(cluster.nodes[1].http_port, "/v3/lock/lock", [{"name": "bGVhdmU=", "lease": lease(two)}]):
        wait_for_keys(one, b"leave", 3)
    wait_for_keys(one, b"leave", 2)
    assert not last.done()
    one.LeaseRevoke(ID=holder)
    assert last.result().key.startswith(b"leave/")


def test_a_waiter_whose_lease_has_ended_gets_no_lock(clients, pool):
    one, two, _ = clients
    held, ended = one.Lock(name=b"ended", lease=lease(one)), lease(two)
    waiter = pool.submit(two.Lock, name=b"ended", lease=ended)
    wait_for_keys(one, b"ended", 2)
    one.LeaseRevoke(ID=ended)
    one.Unlock(key=held.key)
    assert "session is expired" in waiter.exception().details()
    assert "requested lease not found" in one.refusal("Lock", name=b"ended", lease=ended)[1]


def test_the_lock_service_and_etcdctl_lock_exclude_each_other(clients):
    one = clients[0]
    held = one.Lock(name=b"both", lease=lease(one))
    with Etcdctl(one.address).start("lock", "both") as other:
        wait_for_keys(one, b"both", 2)
        assert other.messages == []
        one.Unlock(key=held.key)
        assert other.next().startswith("both/")


def test_a_wiped_cluster_does_not_reuse_lease_ids_or_lock_keys(tmp_path):
    with Cluster(tmp_path, size=1, etcd=True) as single:
        (node,) = single.nodes
        with GrpcClient(single.start().nodes[0].etcd_address) as before:
            old = lease(before)
            old_key = before.Lock(name=b"L", lease=old).key
        node.kill()
        shutil.rmtree(node.data_dir)
        with GrpcClient(single.start().nodes[0].etcd_address) as after:
            new = lease(after)
            assert after.Lock(name=b"L", lease=new).key != old_key
            assert after.LeaseTimeToLive(ID=old).TTL == -1
            assert new < 2**53


def test_observers_follow_campaign_proclaim_and_resign(cluster, clients, pool):
    one, two, three = clients
    assert one.refusal("Leader", name=b"office") == ("UNKNOWN", "election: no leader")
    with (three.stream("Observe").send(name=b"office") as observer,
          JsonStream(cluster.nodes[0].http_port, "/v3/election/observe", [{"name": "b2ZmaWNl"}]) as json_observer):
        observer.end_requests()
        first = one.Campaign(name=b"office", value=b"first", lease=lease(one)).leader
        assert observer.next().kv.value == b"first"
        assert json_observer.next()["result"]["kv"]["value"] == "Zmlyc3Q="
        waiter = pool.submit(two.Campaign, name=b"office", value=b"second", lease=lease(two))
        wait_for_keys(one, b"office", 2)
        one.Proclaim(leader=first, value=b"still first")
        assert observer.next().kv.value == three.Leader(name=b"office").kv.value == b"still first"
        assert not waiter.done()
        one.Resign(leader=first)
        second = waiter.result().leader
        assert observer.next().kv == three.Leader(name=b"office").kv
        assert (observer.messages[-1].kv.key, observer.messages[-1].kv.create_revision) == (second.key, second.rev)
        assert one.refusal("Proclaim", leader=first, value=b"late") == ("UNKNOWN", "election: not leader")
        assert one.refusal("Proclaim", value=b"whose") == ("UNKNOWN", '"leader" field must be provided')
        one.Resign(leader=first)
        assert three.Leader(name=b"office").kv.value == b"second"
