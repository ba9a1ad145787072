"""The gRPC port with real clients: grpc-js, grpc-go (etcdctl), gRPC's C core (Python) and plain sockets."""

import socket
import subprocess

import grpc
import pytest
from support.cluster import Cluster, http_request
from support.deadline import wait_until
from support.etcd_clients import Etcdctl, GrpcClient
from support.programs import CHECKOUT

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes([0, 0, 0, 4, 0, 0, 0, 0, 0])
GOAWAY = 7

pytestmark = pytest.mark.quiet  # the node closes a connection that is idle for 200 ms


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    settings = {"limits": {"idle_timeout": "200ms", "header_timeout": "2s"}}
    with Cluster(tmp_path_factory.mktemp("grpc"), size=1, settings=settings, etcd=True) as cluster:
        yield cluster.start().nodes[0]


def answer_to(node, sent):
    """All that the node sends until it closes the connection."""
    with socket.create_connection(("127.0.0.1", node.etcd_port), timeout=20) as client:
        client.sendall(sent)
        return client.makefile("rb").read()


def frames(data):
    """(type, payload) of each."""
    while data:
        end = 9 + int.from_bytes(data[:3])
        yield data[3], data[9:end]
        data = data[end:]


@pytest.mark.parametrize("case", ["many_streams", "deadline", "large_messages",
                                  "reader_that_stops", "pings", "compression"])
def test_the_grpc_js_client_passes_a_transport_case(node, case):
    command = ["node", CHECKOUT / "tests/javascript/etcd3/transport.mjs", case, node.etcd_address, node.address]
    done = subprocess.run(command, capture_output=True, text=True, timeout=90, check=False)
    assert (done.returncode, done.stdout) == (0, "passed\n"), done.stderr


def test_a_client_of_troupes_own_routes_is_sent_to_the_http_port(node):
    answer = http_request(node.etcd_port, "GET", "/v1/status")
    assert answer.status == 404 and "on the HTTP port" in answer.body.decode()


def test_a_malformed_frame_closes_its_connection_only(node):
    with GrpcClient(node.etcd_address) as client, client.watch(key=b"frames") as stream:
        for wrong in (bytes([0, 0, 1, 6, 0, 0, 0, 0, 0, 0]), bytes([0, 0, 2, 1, 4, 0, 0, 0, 1, 255, 0]), b"\xff" * 100):
            kind, payload = list(frames(answer_to(node, PREFACE + wrong)))[-1]
            assert kind == GOAWAY and int.from_bytes(payload[4:8]) != 0
        client.Put(key=b"frames")
        assert len(stream.events(1)) == 1


def test_a_connection_with_an_incomplete_preface_times_out(node):
    before = node.metrics()["troupe_grpc_connections_timed_out_total"]
    assert answer_to(node, PREFACE[:10]) == b""
    assert node.metrics()["troupe_grpc_connections_timed_out_total"] == before + 1


def test_calls_are_counted_by_route(node):
    def counted():
        metrics = node.metrics()
        return [metrics[f'troupe_grpc_requests_total{{code="{code}",route="KV/DeleteRange"}}']
                for code in ("ok", "client_error")]

    with GrpcClient(node.etcd_address) as client:
        client.DeleteRange(key=b"nothing")
        client.refusal("DeleteRange")
    assert counted() == [1, 1]
    wait_until(lambda: node.metrics()["troupe_grpc_open_calls"] == node.metrics()["troupe_http_memory_bytes"] == 0,
               20, "nothing is left")


def test_grpc_shares_the_connection_limit_with_http_and_names_it_in_goaway(tmp_path):
    with Cluster(tmp_path, size=1, settings={"limits": {"connections": 1}}, etcd=True) as cluster:
        node = cluster.start().nodes[0]
        with socket.create_connection(("127.0.0.1", node.http_port)):
            wait_until(lambda: not node.ready(), 20, "the only connection is taken")
            kind, payload = list(frames(answer_to(node, PREFACE)))[-1]
    assert (kind, payload[8:]) == (GOAWAY, b"too many connections are open on this node")


def test_a_port_in_use_is_named(tmp_path):
    with Cluster(tmp_path, size=1, etcd=True) as cluster:
        node = cluster.nodes[0]
        with socket.create_server(("127.0.0.1", node.etcd_port)):
            assert node.start().process.wait(20) == 2
        assert f"the etcd address {node.etcd_address} is in use" in node.process.log()


def test_streams_end_at_a_stop_and_go_on_at_another_node(tmp_path):
    with Cluster(tmp_path, etcd=True) as cluster:
        cluster.start()
        ctl = Etcdctl(*(node.etcd_address for node in cluster.nodes))
        with ctl.start("watch", "--rev", "1", "key") as printed:
            ctl("put", "key", "before")
            printed.wait(lambda: "before" in printed.messages, "the first event")
            node = max(cluster.nodes, key=lambda one: one.metrics()["troupe_grpc_open_calls"])
            with GrpcClient(node.etcd_address) as client, client.watch(key=b"key") as stream:
                assert node.terminate() == 0
                error = stream.wait_ended()
            assert error.code() == grpc.StatusCode.UNAVAILABLE and "this node is stopping" in error.details()
            cluster.write("key", "after")
            printed.wait(lambda: "after" in printed.messages, "the second event")
        assert printed.messages.count("before") == 1
