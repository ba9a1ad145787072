"""Range reads, nesting, previous values and patches, over HTTP and with the command line."""

import base64
import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cli import DENIED, INVALID, NO, Cli, peers
from support.cluster import Cluster


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("transactions"), settings={"limits": {"value_bytes": "1MiB"}}) as made:
        start_with_access_control(made).wait_feature_level(10)
        yield made


def cli_of(cluster, token=None):
    cli = Cli(peers(cluster))
    cli.environment["TROUPE_TOKEN"] = token or cluster.token
    return cli


@pytest.fixture(params=["http", "cli"])
def txn(cluster, request):
    """txn(operation, ...) returns the results."""
    def run(*operations, token=None):
        body = {"success": operations}
        if request.param == "http":
            return ask(cluster.follower(), token or cluster.token, "POST /v1/txn", body, 200)["results"]
        return json.loads(cli_of(cluster, token).ok("txn", stdin=json.dumps(body).encode()))["results"]

    return run


def fill(cluster, prefix, count=3):
    manage(cluster, f"DELETE /v1/kv?prefix={prefix}")
    items = [{"key": f"{prefix}{number}", "value": number} for number in range(count)]
    manage(cluster, "POST /v1/bulk", {"items": items})


def values(items):
    return [item["value"] for item in items]


def test_a_range_sees_earlier_writes_of_its_transaction(cluster, txn):
    fill(cluster, "r/")
    _, whole, last, counted = txn({"put": {"key": "r/3", "value": 3}}, {"range": {"prefix": "r/", "start": "r/1"}},
                                  {"range": {"prefix": "r/", "limit": 1, "reverse": True, "keys_only": True}},
                                  {"range": {"prefix": "r/", "limit": 0, "count": True}})
    assert (values(whole["range"]["items"]), whole["range"]["more"]) == ([1, 2, 3], False)
    (item,) = last["range"]["items"]
    assert item["key"] == "r/3" and "value" not in item and last["range"]["more"]
    assert counted == {"range": {"items": [], "more": True, "count": 4}}


def test_nested_compares_see_the_state_before_the_transaction(cluster, txn):
    fill(cluster, "n/", 1)
    inner = {"compare": [{"key": "n/new", "target": "exists", "op": "==", "value": True}],
             "failure": [{"range": {"prefix": "n/new", "keys_only": True}},
                         {"delete": {"key": "n/0", "previous": True}}]}
    nested = txn({"put": {"key": "n/new", "value": 1}}, {"txn": inner})[1]["txn"]
    listed, deleted = nested["results"]
    assert not nested["succeeded"] and deleted["delete"]["previous"]["value"] == 0
    assert ["value" in item for item in listed["range"]["items"]] == [False]


def test_a_transaction_returns_previous_values_on_request(cluster, txn):
    fill(cluster, "p/")
    old, new, rest = txn({"put": {"key": "p/0", "value": 7, "previous": True}},
                         {"put": {"key": "p/3", "value": 3, "previous": True}},
                         {"delete_range": {"prefix": "p/", "previous": True}})
    assert (old["put"]["previous"]["value"], new) == (0, {"put": {"created": True}})
    assert values(rest["delete_range"]["previous"]) == [7, 1, 2, 3]


def test_put_and_delete_return_previous_values_on_request(cluster):
    fill(cluster, "s/")
    assert manage(cluster, "PUT /v1/kv?key=s/0&previous=true", 7)["previous"]["value"] == 0
    assert manage(cluster, "DELETE /v1/kv/s%2F0?previous=true")["previous"]["value"] == 7
    assert "previous" not in manage(cluster, "DELETE /v1/kv/s%2F0?previous=true")
    assert values(manage(cluster, "DELETE /v1/kv?prefix=s/&previous=true")["previous"]) == [1, 2]
    fill(cluster, "s/")
    cli = cli_of(cluster)
    assert [cli.ok("put", key, "new", "--previous") for key in ("s/0", "s/3")] == [b"0", b""]
    assert cli.ok("del", "s/0", "--prev") == b"new"
    assert cli("del", "s/0", "--previous")[:2] == (NO, b"")
    assert json.loads(cli.ok("--output", "json", "del", "s/3", "--previous"))["previous"]["value"] == "new"
    assert cli.ok("del", "--prefix", "s/", "--previous") == b"s/1\t1\ns/2\t2\n"


def test_a_retry_says_when_the_previous_value_was_not_remembered(cluster):
    manage(cluster, "PUT /v1/kv/long", "x" * 5000, 201)
    once = {"Idempotency-Key": "long"}
    first, again = (ask(cluster.leader(), cluster.token, "DELETE /v1/kv/long?previous=true", None, 200, once)
                    for _ in range(2))
    assert first["deleted"] and len(first["previous"]["value"]) == 5000
    assert again == {"key": "long", "deleted": None, "truncated": True, "revision": first["revision"]}


def test_a_read_only_transaction_needs_no_write_permission_and_no_log_entry(cluster, txn):
    fill(cluster, "o/")
    token = new_user(cluster, read=["o/"])["token"]
    before = cluster.leader().status()["last_index"]
    for _ in range(10):
        assert values(txn({"range": {"prefix": "o/"}}, token=token)[0]["range"]["items"]) == [0, 1, 2]
    assert cluster.leader().status()["last_index"] < before + 5, "the leader may write an entry of its own"
    for body in ({"success": [{"range": {"prefix": "o"}}]},
                 {"failure": [{"txn": {"success": [{"delete": {"key": "o/0"}}]}}]}):
        ask(cluster.follower(), token, "POST /v1/txn", body, 403)
        cli_of(cluster, token).refused("txn", stdin=json.dumps(body).encode(), code=DENIED)


def test_a_write_only_user_learns_neither_previous_values_nor_whether_a_key_existed(cluster, txn):
    token = new_user(cluster, read=["b/open"], write=["b/"])["token"]
    ask(cluster.leader(), token, "PUT /v1/kv?key=b/secret&previous=true", 1, 403)
    assert txn({"put": {"key": "b/secret", "value": 1}}, {"range": {"prefix": "b/open"}}, token=token)[0] == {"put": {}}


def test_a_transaction_with_too_large_a_result_applies_nothing(cluster):
    manage(cluster, "PUT /v1/kv/large", "x" * 1_000_000, 201)
    body = {"success": [{"put": {"key": "witness", "value": 1}}, *[{"range": {"prefix": "large"}}] * 17]}
    assert "16 MiB" in manage(cluster, "POST /v1/txn", body, 413)["detail"]
    manage(cluster, "GET /v1/kv/witness", status=404)


@pytest.mark.parametrize("operation, words", [
    ({"range": {"limit": -1}}, 'success[0].range: "limit"'),
    ({"range": {"start": "b", "end": "a"}}, "start comes after end"),
    ({"put": {"key": "k", "value": 1, "previous": "yes"}}, '"previous" must be true or false'),
    ({"txn": {"failure": [{"get": {}}]}}, "success[0].txn.failure[0].get"),
])
def test_an_invalid_operation_is_refused_with_the_cause(cluster, operation, words):
    assert words in manage(cluster, "POST /v1/txn", {"success": [operation]}, 400)["detail"]


MERGE_PATCH = {"Content-Type": "application/merge-patch+json"}


def test_a_patch_keeps_the_ttl_and_the_exact_bytes_of_other_fields(cluster):
    node = cluster.follower()
    tag = node.request("PUT", "/v1/kv/doc?ttl=1h", '{"price": 1.10, "id": 12345678901234567890123, "old": 1}',
                       {"Content-Type": "application/json"}).headers["ETag"]
    headers = {**MERGE_PATCH, "If-Match": tag}
    patched, late = (node.request("PATCH", "/v1/kv/doc", '{"old":null,"new":{"a":2.50}}', headers) for _ in range(2))
    assert (patched.status, patched.json()["created"], late.status) == (200, False, 412)
    read = node.request("GET", "/v1/kv/doc")
    assert read.body == b'{"price": 1.10, "id": 12345678901234567890123, "new":{"a":2.50}}'
    assert read.headers["ETag"] == patched.headers["ETag"] and int(read.headers["Troupe-TTL-Ms"]) > 3_000_000


def test_concurrent_patches_lose_nothing(cluster):
    def patch(number):
        node = cluster.nodes[number % 3]
        return node.request("PATCH", "/v1/kv?key=shared", json.dumps({number: True}), MERGE_PATCH).status

    with ThreadPoolExecutor(6) as pool:
        assert sorted(pool.map(patch, range(30))) == [200] * 29 + [201]
    assert len(manage(cluster, "GET /v1/kv/shared")) == 30


def test_a_patch_in_a_transaction_is_seen_by_its_later_operations(cluster, txn):
    _, patched, read = txn({"put": {"key": "t", "value": {"a": 1, "b": 2}}},
                           {"patch": {"key": "t", "value": {"a": None}}},
                           {"get": {"key": "t"}})
    assert (patched, read["get"]["value"]) == ({"patch": {"created": False}}, {"b": 2})


def test_a_patch_of_a_member_named_base64_does_not_replace_the_value(cluster):
    def patch(value, status):
        ask(cluster.leader(), cluster.token, "POST /v1/txn", {"success": [
            {"put": {"key": "image", "value": {"name": "dot"}}}, {"patch": {"key": "image", "value": value}}]}, status)

    patch({"base64": "MTIz"}, 400)
    patch({"base64": base64.b64encode(b'{"base64":"MTIz"}').decode()}, 200)
    assert manage(cluster, "GET /v1/kv/image") == {"name": "dot", "base64": "MTIz"}


def test_a_patch_is_refused_for_invalid_json_or_too_large_a_result(cluster):
    node, cli = cluster.leader(), cli_of(cluster)
    other = node.request("PATCH", "/v1/kv/k", "[]", {"Content-Type": "text/plain"})
    assert (other.status, other.headers["Accept-Patch"]) == (
        415, "application/merge-patch+json, application/json-patch+json")
    assert node.request("PATCH", "/v1/kv/k", "{", MERGE_PATCH).status == 400
    assert "line 1" in cli.refused("patch", "k", "{", code=INVALID)
    cli.ok("put", "words", "no JSON")
    assert "no JSON" in manage(cluster, "PATCH /v1/kv/words", {}, 409)["detail"]
    cli.refused("patch", "words", "{}", code=NO)

    half = "x" * 600_000
    assert b"created" in cli.ok("patch", "grows", stdin=json.dumps({"a": half}).encode())
    manage(cluster, "PATCH /v1/kv/grows", {"b": half}, 413)
    nested = {"txn": {"success": [{"patch": {"key": "grows", "value": {"b": half}}}]}}
    manage(cluster, "POST /v1/txn", {"success": [nested]}, 413)
    said = cli.refused("patch", "grows", stdin=json.dumps({"b": half}).encode(), code=INVALID)
    assert "size limit" in said and "value_bytes" in said
    assert b"patched" in cli.ok("patch", "grows", '{"a":null,"c":1}')
    assert cli.ok("get", "grows") == b'{"c":1}'


def test_bodies_within_the_stated_limits_are_read(make_cluster):
    node = make_cluster(size=1).start().nodes[0]

    def post(target, body):
        return node.request("POST", target, body, {"Content-Type": "application/json"}, timeout=120)

    # The last put is wrong, which shows that all were read, and spares the node applying them.
    put = '{"put":{"key":{"base64":"aw=="},"value":"v","media_type":"text/plain","ttl":"1h","previous":false}},'
    answer = post("/v1/txn", '{"success":[' + put * 99_999 + '{"put":{"key":"last"}}]}').json()
    assert answer["detail"].startswith("success[99999].put"), answer
    for levels, status in ((128, 200), (129, 400)):
        value = "[" * levels + "]" * levels
        answer = post("/v1/bulk", '{"items":[{"key":"deep","value":%s}]}' % value)
        assert answer.status == status, answer
    assert answer.json()["type"].endswith("malformed-json")
    assert "a value has more than 128 levels" in answer.json()["detail"]
