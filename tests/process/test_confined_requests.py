"""What a proxy, a gateway or the signer of a token has put around a request confines it."""

import base64
import struct

import pytest
from support.access import ask, start_with_access_control
from support.cluster import Cluster
from support.etcd_clients import GrpcClient
from support.signed_tokens import new_signer

PROXY_HEADERS = {"X-Forwarded-For": "203.0.113.7", "x-forwarded-proto": "https", "X-Real-IP": "127.0.0.1",
                 "Forwarded": "for=203.0.113.7", "Via": "1.1 proxy", "CF-Connecting-IP": "203.0.113.7"}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("confined"), size=1, etcd=True) as made:
        for key in ("t/0/a", "t/1/a", "t/1/b", "t/2/a"):
            (made if made.running() else made.start()).write(key, key.encode())
        yield made.nodes[0]


@pytest.mark.parametrize("name", PROXY_HEADERS)
def test_an_open_node_serves_only_probes_to_a_forwarded_request(node, name):
    headers = {name: PROXY_HEADERS[name]}
    for line, body in (("GET /v1/kv/t/1/a", None), ("PUT /v1/users/eve", {"roles": ["admin"]}), ("GET /metrics", None),
                       ("POST /v3/kv/range", {"key": "dA=="})):
        assert b"proxy has forwarded" in ask(node, None, line, body, headers=headers).body, line
    assert ask(node, None, "GET /readyz", headers=headers).status == 200
    with GrpcClient(node.etcd_address, [(name.lower(), PROXY_HEADERS[name])]) as etcd:
        assert "proxy has forwarded" in str(etcd.refusal("Range", key=b"t/1/a"))
    assert ask(node, None, "GET /v1/kv/t/1/a").status == 200


def test_a_trusted_network_may_forward_requests(make_cluster):
    node = make_cluster(size=1, environment={"TROUPE_TRUSTED_NETWORK": "true"}).start().nodes[0]
    assert ask(node, None, "GET /v1/kv?prefix=t", headers=PROXY_HEADERS).status == 200


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


@pytest.mark.parametrize("old, new", [(b"t/10", b"t/30"), (b"t/1/a", b"t/0/ ")], ids=["end", "start"])
def test_an_edited_cursor_of_a_range_does_not_reach_beyond_its_prefix(node, old, new):
    cursor = ask(node, None, "GET /v1/kv?prefix=t/1/&limit=1", status=200)["cursor"]
    second = ask(node, None, f"GET /v1/kv?prefix=t/1/&cursor={cursor}", status=200)
    assert [one["key"] for one in second["items"]] == ["t/1/b"]
    edited = base64.urlsafe_b64decode(cursor + "==")[:-4].replace(old, new)
    cursor = base64.urlsafe_b64encode(edited + struct.pack("<I", crc32c(edited))).decode().rstrip("=")
    assert "beyond the range" in ask(node, None, f"GET /v1/kv?prefix=t/1/&cursor={cursor}", status=400)["detail"]


def test_a_signed_token_for_another_audience_is_refused(make_cluster):
    cluster = start_with_access_control(make_cluster(size=1))
    signer = new_signer(cluster)
    for audience, status in (("billing", 401), ("troupe", 200), (["billing", "test"], 200)):
        ask(cluster.nodes[0], signer.sign(["t/"], aud=audience), "GET /v1/kv?prefix=t/", status=status)
