"""The memory that etcd's clients can make a node use is bounded."""

import threading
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
def test_a_nested_transaction_is_refused_only_beyond_the_depth_limit(node, depth, expected):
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


def peak_resident_bytes(node):
    with open(f"/proc/{node.process.pid}/status", encoding="ascii") as status:
        return next(int(line.split()[1]) * 1024 for line in status if line.startswith("VmHWM"))


@pytest.mark.parametrize("part, count", [(b"\x0a\x00", 500_000), (b"\x0a\x00", 100_000), (b"\x7a\x00", 500_000)],
                         ids=["too many comparisons", "comparisons that fit once", "unknown fields"])
def test_small_requests_that_decode_to_many_objects_use_bounded_memory(node, part, count):
    before = peak_resident_bytes(node)
    all_sent = threading.Barrier(25)

    def request():
        """The node decodes a request when its stream ends, so all streams end together."""
        yield part * count
        all_sent.wait(TIMEOUT)

    with GrpcClient(node.etcd_address) as client:
        start = client.channel.stream_unary(methods()["Txn"][0])
        calls = [start.future(request(), timeout=TIMEOUT) for _ in range(all_sent.parties)]
        assert {call.code().name for call in calls} <= {"INVALID_ARGUMENT", "UNAVAILABLE"}
        assert client.Put(key=b"other").header.revision
    assert peak_resident_bytes(node) < before + 4 * BUDGET
    wait_until(lambda: node.metrics()["troupe_http_memory_bytes"] < MIB, TIMEOUT, "the memory is given back")


def test_a_json_request_of_too_many_objects_is_refused(node):
    status, answer = post_json(node.http_port, "/v3/kv/txn", {"compare": [{}] * 300_001})
    assert (status, answer["error"]) == (400, "a request may have 300000 objects")


def test_concurrent_large_ranges_succeed_or_fail_as_unavailable(node):
    with GrpcClient(node.etcd_address) as client:
        client.put_all([(b"wide/%d" % number, bytes(MIB)) for number in range(16)], each=1)
        calls = [client.start("Range", **prefix(b"wide/")) for _ in range(12)]
        assert {call.code().name for call in calls} <= {"OK", "UNAVAILABLE"}
        assert len(client.Range(**prefix(b"wide/")).kvs) == 16


def test_a_range_larger_than_the_memory_budget_is_sent_over_grpc_but_not_as_json(node):
    sizes = [0, 1, 127, 511, 512, 16_384, *[24_000] * (2 * BUDGET // 24_000)]
    pairs = [(b"pods/%05d" % number, bytes([128 + number % 100]) * size) for number, size in enumerate(sizes)]
    with GrpcClient(node.etcd_address) as client:
        client.put_all(pairs, each=50)
        client.Put(key=pairs[7][0], value=pairs[7][1], lease=client.LeaseGrant(ID=77, TTL=600).ID)
        for limit in (0, 10_000, len(pairs) - 1):
            read = client.Range(key=b"pods/", range_end=b"pods0", limit=limit)
            assert [(one.key, one.value) for one in read.kvs] == pairs[:limit or None]
            assert (read.count, read.more, read.kvs[7].lease) == (len(pairs), limit == len(pairs) - 1, 77)
        status, answer = post_json(node.http_port, "/v3/kv/range", {"key": "cG9kcy8=", "range_end": "cG9kczA="})
        assert status == 429 and "read it with a limit" in answer["message"]
        client.DeleteRange(key=b"pods/", range_end=b"pods0")
