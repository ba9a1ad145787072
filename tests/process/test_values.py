"""Values as people save and send them are read as meant, and one that search will not find says so."""

import json
import logging
import socket
import subprocess

import pytest
from support.cluster import Cluster
from support.deadline import wait_until
from support.programs import MODEL_DIR, program

import troupe

BOM = b"\xef\xbb\xbf"
JSON = {"Content-Type": "application/json"}
TOO_LONG_TO_SEARCH = "x" * 65_537


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    settings = {
        "limits": {"value_bytes": "128KiB", "http_body_bytes": "2MiB"},
        "search": {"value_bytes": "64KiB", "synonyms_key": "synonyms"},
    }
    with Cluster(tmp_path_factory.mktemp("values"), size=1, settings=settings) as cluster:
        cluster.start()
        yield cluster.nodes[0]


def put(node, key, body, content_type=None):
    return node.request("PUT", f"/v1/kv/{key}", body, {"Content-Type": content_type})


def post(node, route, body):
    return node.request("POST", route, json.dumps(body).encode(), JSON).json()


def found(node, word):
    return [hit["key"] for hit in node.request("GET", f"/v1/search?q={word}").json()["hits"]]


def cli(node, *arguments, stdin=b""):
    command = [program("troupe"), "--endpoints", f"127.0.0.1:{node.peer_port}", *arguments]
    done = subprocess.run(command, input=stdin, capture_output=True, timeout=30, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout.decode(), done.stderr.decode()


def test_json_is_stored_without_its_byte_order_mark(node):
    value = b'{"name":"Ada"}\r\n'
    assert put(node, "bom-http", BOM + value, "application/json").json().keys() == {"key", "revision", "created"}
    assert cli(node, "put", "bom-cli", "--json", stdin=BOM + value)[1] == ""
    for key in ("bom-http", "bom-cli"):
        assert node.request("GET", f"/v1/kv/{key}").body == value
    for route, body in (("bulk", b'{"items":[]}'), ("txn", b"{}"), ("search", b'{"q":"ada"}')):
        assert node.request("POST", f"/v1/{route}", BOM + body, JSON).status == 200


def test_text_keeps_its_byte_order_mark_and_is_found(node):
    put(node, "marked", BOM + b"okapi", "text/plain")
    assert node.request("GET", "/v1/kv/marked").body == BOM + b"okapi"
    assert found(node, "okapi") == ["marked"]


@pytest.mark.parametrize(
    "content_type, encoding",
    [
        ("text/plain;charset=utf8", "utf-8"),
        ('text/plain; format=flowed; Charset="UTF-8"; x=y', "utf-8"),
        ("text/plain; charset=ISO-8859-1", "cp1252"),
        ("text/csv; header=present; charset='windows-1252'", "cp1252"),
        ("application/json; charset=latin1", "cp1252"),
        ("application/json; charset=iso-8859-1", "utf-8"),
    ],
)
def test_a_value_with_a_declared_charset_is_stored_as_utf8(node, content_type, encoding):
    for text in ('"plain"', '"5 € für „Œuvre“"'):
        assert put(node, "charset", text.encode(encoding), content_type).status in (200, 201)
        assert node.request("GET", "/v1/kv/charset").body.decode() == text


def test_a_json_body_in_latin1_is_accepted_only_with_its_charset(node):
    body = '{"items":[{"key":"é","value":"für"}]}'.encode("latin-1")
    refused = node.request("POST", "/v1/bulk", body, JSON)
    assert "line 1, column 19: the text is not UTF-8" in refused.json()["detail"]
    labelled = {"Content-Type": "application/json; charset=ISO-8859-1"}
    assert node.request("POST", "/v1/bulk", body, labelled).status == 200
    assert node.request("GET", "/v1/kv/%C3%A9").body.decode() == "für"
    assert "line 2, column 4" in put(node, "x", b"one\ncaf\xe9", "text/plain").json()["detail"]


def test_integer_parameters_may_be_written_with_a_decimal_point(node):
    assert post(node, "/v1/incr", {"key": "counter", "by": -2.0})["value"] == -2
    first = {"key": "counter", "target": "version", "op": "==", "value": 1.0}
    assert post(node, "/v1/txn", {"compare": [first]})["succeeded"]
    post(node, "/v1/bulk", {"items": [{"key": key, "value": "gnu"} for key in ("gnu1", "gnu2")]})
    assert len(post(node, "/v1/search", {"q": "gnu", "limit": 1.0})["hits"]) == 1


def test_empty_lines_before_requests_are_ignored(node):
    request = b"GET /healthz HTTP/1.1\r\nHost: localhost\r\n"
    with socket.create_connection(("127.0.0.1", node.http_port), timeout=10) as connection:
        connection.sendall(b"\r\n" + request + b"\r\n\r\n\n" + request + b"Connection: close\r\n\r\n")
        assert connection.makefile("rb").read().count(b"HTTP/1.1 200") == 2


def test_size_errors_state_the_size_and_the_limit(node):
    for answer, size, limit in (
        (put(node, "k" * 4097, b"x"), 4097, 4096),
        (put(node, "large", b"x" * 131_073), 131_073, 131_072),
        (node.request("PUT", "/v1/kv/large", None, {"Content-Length": "3000000"}), 3_000_000, 2_097_152),
        (node.request("PUT", "/v1/kv/large", b"x", {"Idempotency-Key": "i" * 256}), 256, 255),
    ):
        assert f"has {size} bytes, the limit is {limit}" in answer.json()["detail"]


def test_synonyms_allow_a_trailing_comma_and_invalid_lines_are_reported(node):
    put(node, "synonyms", BOM + b"# furniture\r\nsofa, couch,\r\nalone\r\ncaf\xe9, bistro\r\n")
    put(node, "couch", b"couch")
    assert found(node, "sofa") == ["couch"]
    wait_until(lambda: node.metrics()["troupe_search_synonym_problems"] == 2, 10, "the dropped lines are counted")
    assert "line 4 of the synonyms is not used: it is not UTF-8" in node.process.log()


def test_the_command_line_warns_of_a_value_above_the_search_limit_of_the_node(node):
    item = json.dumps({"key": "long", "value": "x" * 65_537})
    txn = '{"success":[{"put":%s}]}' % item
    for arguments, stdin in ((["put", "long"], "x" * 65_537), (["bulk"], item), (["txn"], txn)):
        assert "65537 bytes, and [search] value_bytes is 65536" in cli(node, *arguments, stdin=stdin.encode())[1]


def test_a_write_and_an_import_warn_of_a_page_that_is_embedded_in_part(make_cluster, tmp_path):
    settings = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}
    node = make_cluster(size=1, settings=settings).start().nodes[0]
    wait_until(lambda: node.status()["search"]["model"], 30, "the model is the cluster's")
    page, advice = "The quick brown fox jumps over the lazy dog. " * 70_000, "split it into several values"
    assert advice in put(node, "page", page.encode()).json()["warnings"][0]
    assert "warnings" not in put(node, "short", page[:15_000].encode()).json()
    records = tmp_path / "pages.jsonl"
    records.write_text(json.dumps({"id": 1, "title": "Foxes", "text": page}))
    assert advice in cli(node, "import", str(records), "--prefix", "pages/")[1]
    with troupe.DatabaseClient("127.0.0.1", node.http_port) as db:
        assert advice in " ".join(db.import_file(records, prefix="pages/")["warnings"])
        db.put_collection("titles", embed=["title"])
        assert not any(advice in one for one in db.import_file(records, collection="titles").get("warnings", []))


@pytest.mark.parametrize(
    "cause, body, content_type, advice",
    [
        ("media_type", b"a: 1", "application/yaml", "send it as text/plain"),
        ("size", b"x" * 65_537, "text/plain", "[search] value_bytes"),
    ],
    ids=["yaml", "size"],
)
def test_a_put_of_a_poorly_searchable_value_warns_and_is_counted(node, cause, body, content_type, advice):
    metric = f'troupe_search_value_warnings_total{{cause="{cause}"}}'
    before = node.metrics()[metric]
    [warning] = put(node, "warned", body, content_type).json()["warnings"]
    assert advice in warning
    assert node.request("GET", "/v1/kv/warned").body == body
    wait_until(lambda: node.metrics()[metric] > before, 10, "the warning is counted")


def test_warnings_are_capped_and_concern_only_the_branch_that_ran(node):
    items = [{"key": f"item{i}", "value": TOO_LONG_TO_SEARCH} for i in range(15)]
    assert len(post(node, "/v1/bulk", {"items": items})["warnings"]) == 11
    exists = {"key": "item0", "target": "exists", "op": "=="}
    branches = {"success": [{"put": items[1]}], "failure": [{"put": items[2]}]}
    for holds, key in ((True, "item1"), (False, "item2")):
        [warning] = post(node, "/v1/txn", {"compare": [{**exists, "value": holds}], **branches})["warnings"]
        assert f'"{key}"' in warning
    del branches["failure"]
    answer = post(node, "/v1/txn", {"compare": [{**exists, "value": False}], **branches})
    assert answer.keys() == {"succeeded", "revision", "results"}


def test_the_python_client_logs_warnings(node, caplog):
    with troupe.DatabaseClient(nodes=[node.address]) as db, caplog.at_level(logging.INFO, "troupe"):
        db.set("fine", {"a": 1})
        db.set("one", TOO_LONG_TO_SEARCH)
        db.bulk_set({"two": TOO_LONG_TO_SEARCH})
        [warning] = db.txn(success=[troupe.Put("three", TOO_LONG_TO_SEARCH)]).warnings
    assert [message.split('"')[1] for message in caplog.messages] == ["one", "two", "three"]
    assert warning == caplog.messages[-1]


def test_a_node_without_a_text_index_does_not_warn(make_cluster):
    cluster = make_cluster(size=1, settings={"search": {"text": False}})
    cluster.start()
    assert put(cluster.nodes[0], "a", b"a: 1", "application/yaml").json().keys() == {"key", "revision", "created"}
