"""What etcd's clients can make a node hold."""

from concurrent.futures import ThreadPoolExecutor

import grpc
import pytest
from support.cluster import Cluster
from support.deadline import wait_until
from support.etcd_clients import TIMEOUT, GrpcClient, post_json, prefix, put
from support.etcd_schema import methods

MIB = 1 << 20
BUDGET = 32 * MIB


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    settings = {"limits": {"requests_in_flight_bytes": f"{BUDGET // MIB}MiB"}}
    with Cluster(tmp_path_factory.mktemp("etcd_bounds"), size=1, etcd=True, settings=settings) as made:
        yield made.start().nodes[0]


@pytest.mark.parametrize("depth, expected", [(30, 200), (31, 400), (40, 400)])
def test_a_nested_transaction_is_answered_or_refused(node, depth, expected):
    assert post_json(node.http_port, "/v3/kv/put", {"key": "YQ==", "value": "YQ=="})[0] == 200
    txn = {"success": [{"request_range": {"key": "YQ=="}}]}
    for _ in range(depth):
        txn = {"success": [{"request_txn": txn}]}
    status, answer = post_json(node.http_port, "/v3/kv/txn", txn)
    assert status == expected, answer
    assert ("YQ==" if status == 200 else "nested 30 deep") in str(answer)


def is_answered(call):
    try:
        assert len(next(call).responses[1].response_range.kvs) == 4
        return True
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.RESOURCE_EXHAUSTED
        return False


def test_unread_results_of_writes_are_bounded_and_none_is_lost(node):
    path, request, answer = methods()["Txn"]
    options = [("grpc.enable_http_proxy", 0), ("grpc.http2.bdp_probe", 0), ("grpc.max_receive_message_length", -1)]
    with GrpcClient(node.etcd_address) as client, grpc.insecure_channel(node.etcd_address, options) as slow:
        for number in range(4):
            client.Put(key=b"big/%d" % number, value=b"\xff" * MIB)
        txn = request(success=[put(b"count"), {"request_range": prefix(b"big/")}])
        # As streams, the answers are read only when they are asked for.
        start = slow.unary_stream(path, request.SerializeToString, answer.FromString)
        calls = [start(txn, timeout=TIMEOUT) for _ in range(60)]

        def refused():
            return node.metrics()["troupe_http_memory_bytes"] >= BUDGET and \
                client.refusal("Put", key=b"other", prev_kv=True)

        assert wait_until(refused, TIMEOUT, "full memory") == ("RESOURCE_EXHAUSTED", "etcdserver: too many requests")
        client.Put(key=b"other")
        assert node.metrics()["troupe_http_memory_bytes"] < BUDGET + 5 * MIB
        # All at once: an answer may wait for the memory of any other.
        with ThreadPoolExecutor(len(calls)) as readers:
            answered = sum(readers.map(is_answered, calls))
        assert client.Range(key=b"count").kvs[0].version == answered
