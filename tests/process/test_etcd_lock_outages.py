"""Lock and Campaign calls that are given up, or repeated, while nodes are halted."""

import contextlib
import http.client
import json
import os
import signal
import socket

import grpc
import pytest
from support.cluster import Cluster
from support.deadline import wait_until
from support.etcd_caller import JSON_PATHS, Caller, as_json
from support.etcd_clients import TIMEOUT, GrpcClient, prefix
from support.etcd_schema import request_of

EACH_WAY = pytest.mark.parametrize("method, over_json", [("Lock", False), ("Lock", True), ("Campaign", False)])


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    settings = {"limits": {"request_timeout": "2s"}}
    with Cluster(tmp_path_factory.mktemp("lock_outages"), etcd=True, settings=settings) as made:
        yield made.start()


@contextlib.contextmanager
def halted(*nodes):
    try:
        for node in nodes:
            node.process.halt()
        yield
    finally:
        for node in nodes:
            os.kill(node.process.pid, signal.SIGCONT)


class Queue:
    """Of one test. `client` is connected to the leader, and `caller` to a follower."""

    def __init__(self, cluster, stack, name, method, over_json):
        cluster.wait_settled()
        self.name, self.method, self.follower = name.encode(), method, cluster.follower()
        self.client = stack.enter_context(GrpcClient(cluster.leader().etcd_address))
        self.caller = stack.enter_context(Caller(self.follower, over_json, False))
        self.caller.client.Status()
        self.own, self.other = (self.client.LeaseGrant(TTL=600).ID for _ in range(2))

    def keys(self):
        return {one.lease: one for one in self.client.Range(**prefix(self.name + b"/")).kvs}

    def wait_for(self, *leases):
        def are_queued():
            with contextlib.suppress(grpc.RpcError):
                return set(self.keys()) == set(leases)

        wait_until(are_queued, TIMEOUT, f"the keys of {leases}")

    def begin(self):
        return self.caller.open(self.method, name=self.name, lease=self.own)

    def repeat(self):
        return self.client.start(self.method, name=self.name, lease=self.own)

    def hold(self):
        return self.client.Lock(name=self.name, lease=self.other).key

    def wait_for_the_cancellation(self):
        """gRPC may send it after the call has returned. A later request lies behind it in the halted node's socket."""
        def has_arrived():
            with open("/proc/net/tcp", encoding="ascii") as sockets:
                return any(row[1].endswith(f":{self.follower.etcd_port:04X}") and int(row[4][-8:], 16) > 1000
                           for row in map(str.split, sockets))

        later = self.caller.client.start("Range", key=bytes(1000))
        wait_until(has_arrived, TIMEOUT, "the later request")
        later.cancel()

    def wait_for_the_follower(self):
        """Waits until the follower has ended a later call of the same kind, and removed its key."""
        name = b"later-" + self.name
        self.client.Lock(name=name, lease=self.other)
        with self.caller.open(self.method, name=name, lease=self.own):
            wait_until(lambda: self.client.Range(**prefix(name)).count == 2, TIMEOUT, "the later call")
        wait_until(lambda: self.client.Range(**prefix(name)).count == 1, TIMEOUT, "its end")


@pytest.fixture
def queue(cluster, request, method, over_json):
    with contextlib.ExitStack() as stack:
        yield Queue(cluster, stack, request.node.name, method, over_json)


@EACH_WAY
@pytest.mark.parametrize("repeated_first", [False, True])
def test_a_halted_node_does_not_remove_the_key_of_the_repeated_call(queue, repeated_first):
    held = queue.hold()
    first = queue.begin()
    queue.wait_for(queue.other, queue.own)
    place = queue.keys()[queue.own].create_revision
    with halted(queue.follower):
        first.close()
        if not repeated_first:
            queue.client.Unlock(key=held)
        repeated = queue.repeat()
        wait_until(lambda: repeated.done() or queue.keys()[queue.own].version > 1, TIMEOUT, "the repeated call")
    queue.wait_for_the_follower()
    queue.client.Unlock(key=held)
    repeated.result(TIMEOUT)
    assert queue.keys()[queue.own].create_revision == place


@EACH_WAY
def test_an_abandoned_call_that_a_halted_node_reads_late_does_not_disturb_its_retry(queue):
    held = queue.hold()
    with halted(queue.follower):
        queue.caller.timeout = 0.5
        assert queue.caller.call(queue.method, name=queue.name, lease=queue.own) == "unavailable"
        queue.wait_for_the_cancellation()
        repeated = queue.repeat()
        queue.wait_for(queue.other, queue.own)
    queue.wait_for_the_follower()
    queue.client.Unlock(key=held)
    repeated.result(TIMEOUT)
    assert set(queue.keys()) == {queue.own}


@pytest.mark.parametrize("method, over_json", [("Lock", True), ("Campaign", True)])
@pytest.mark.parametrize("timeout", [0.2, 0.7])
def test_a_call_that_a_halted_node_reads_after_its_client_has_left_writes_nothing(queue, timeout):
    with halted(queue.follower):
        queue.caller.timeout = timeout
        assert queue.caller.call(queue.method, name=queue.name, lease=queue.own) == "unavailable"
    queue.wait_for_the_follower()
    assert queue.keys() == {}


@pytest.mark.parametrize("method, over_json", [("Lock", True), ("Campaign", True)])
def test_a_client_that_half_closes_after_its_request_still_gets_a_free_lock(queue):
    body = json.dumps(as_json(request_of(queue.method, name=queue.name, lease=queue.own)))
    head = f"POST /v3/{JSON_PATHS[queue.method]} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n\r\n"
    with socket.create_connection(("127.0.0.1", queue.follower.http_port), TIMEOUT) as client:
        client.sendall((head + body).encode(), socket.MSG_MORE)  # in one segment with the close
        client.shutdown(socket.SHUT_WR)
        with http.client.HTTPResponse(client) as answer:
            answer.begin()
            assert answer.status == 200, answer.read()
    assert set(queue.keys()) == {queue.own}


@EACH_WAY
def test_the_repeated_call_removes_the_key_when_it_is_given_up_too(queue):
    queue.hold()
    first = queue.begin()
    queue.wait_for(queue.other, queue.own)
    repeated = queue.repeat()
    wait_until(lambda: queue.keys()[queue.own].version > 1, TIMEOUT, "the repeated call")
    first.close()
    queue.wait_for_the_follower()
    assert queue.own in queue.keys()
    repeated.cancel()
    queue.wait_for(queue.other)


@EACH_WAY
def test_a_call_that_is_given_up_without_a_quorum_leaves_no_key(cluster, queue):
    queue.hold()
    waiting = queue.begin()
    queue.wait_for(queue.other, queue.own)
    with halted(*(node for node in cluster.nodes if node is not queue.follower)):
        wait_until(lambda: queue.caller.client.Status().leader == 0, TIMEOUT, "no leader")
        waiting.close()
        for _ in range(2):  # each takes as long as the node tries a write
            assert queue.caller.call("Put", key=b"fails") == "unavailable"
    queue.wait_for(queue.other)


@pytest.mark.parametrize("method, over_json", [("Lock", False)])
def test_calls_that_commit_after_their_cancellation_leave_no_key(cluster, queue):
    """The leader has their entries, and commits them when the others are back."""
    leader = cluster.leader()
    with halted(*(node for node in cluster.nodes if node is not leader)):
        for call in [queue.repeat(), queue.repeat()]:
            queue.client.refusal("Put", key=b"fails")
            call.cancel()
    cluster.wait_settled()
    queue.wait_for_the_follower()
    queue.wait_for()
