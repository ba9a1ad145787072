"""[http] cors_origins: the headers that let a page of another origin call a node, on every kind of answer."""

import http.client
from contextlib import closing

import pytest
from support.cluster import Cluster
from support.deadline import wait_until

SHOP = "https://shop.example"
PAGE = {"Origin": SHOP, "Sec-Fetch-Site": "cross-site"}
PREFLIGHT = {"Access-Control-Request-Method": "POST", "Access-Control-Request-Headers": "authorization,content-type"}
JSON = {"Content-Type": "application/json"}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    settings = {"http": {"cors_origins": ["HTTPS://Shop.example:443/", "*"]}}
    with Cluster(tmp_path_factory.mktemp("cors"), size=1, settings=settings) as cluster:
        yield cluster.start().nodes[0]


def head_of(node, method, target, headers, body=None):
    with closing(http.client.HTTPConnection("127.0.0.1", node.http_port, timeout=30)) as connection:
        connection.request(method, target, body, headers)
        answer = connection.getresponse()
        return answer.status, answer.headers


@pytest.mark.parametrize(
    "method, target, headers, body, status",
    [
        ("OPTIONS", "/v1/search", PREFLIGHT, None, 204),
        ("OPTIONS", "/v3/kv/range", PREFLIGHT, None, 204),
        ("PUT", "/v1/kv/a?ttl=1h", {}, b"x", 201),
        ("GET", "/v1/kv/a", {}, None, 200),
        ("GET", "/v1/kv/absent", {}, None, 404),
        ("GET", "/v1/watch?prefix=a", {}, None, 200),
        ("POST", "/v1/txn", JSON, b"{", 400),
        ("POST", "/v3/kv/range", JSON, b'{"key":"YQ=="}', 200),
        ("PUT", "/v1/kv/a", {"Content-Length": str(1 << 30)}, None, 413),
        ("GET", "/v1/kv/a", {"Host": "unknown.example"}, None, 421),
    ],
)
def test_every_answer_to_a_listed_origin_has_cors_headers(node, method, target, headers, body, status):
    answered, head = head_of(node, method, target, {**headers, **PAGE}, body)
    assert (answered, head["Access-Control-Allow-Origin"]) == (status, SHOP)
    assert "Origin" in head.get_all("Vary")
    exposed = head["Access-Control-Expose-Headers"].split(", ")
    assert [name for name in head if name.startswith(("Troupe-", "ETag")) and name not in exposed] == []


def test_all_origins_may_call_only_with_access_control(node):
    """The last test, because access control stays on."""
    stranger = {"Origin": "https://other.example", **PREFLIGHT}
    refused = node.request("OPTIONS", "/v1/search", None, stranger)
    assert refused.status == 403 and "cors_origins" in refused.json()["detail"]
    assert "Access-Control-Allow-Origin" not in head_of(node, "GET", "/v1/kv/a", stranger)[1]

    administrator = b'{"roles":["admin"],"password":"correct horse battery"}'
    assert node.request("PUT", "/v1/users/ada", administrator, JSON).status == 200
    wait_until(lambda: head_of(node, "OPTIONS", "/v1/search", stranger)[0] == 204, 20, "every origin is allowed")
    status, head = head_of(node, "GET", "/v1/kv/a", stranger)
    assert (status, head["Access-Control-Allow-Origin"]) == (401, "https://other.example")
