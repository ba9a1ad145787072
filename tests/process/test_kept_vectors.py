"""Vectors outlast writes that do not concern them, and reads and dumps return them."""

import json

import pytest
from support.access import ask, new_user, start_with_access_control
from support.cli import INVALID, NO, Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint

from troupe import DatabaseClient, InvalidRequest, Patch, Put

CLIENT = {"embedding": {"provider": "client", "name": "mine@1", "dimension": 3, "metric": "l2"}}
LEVEL = 13


def prepared(cluster):
    cluster.wait_feature_level(LEVEL)
    wait_until(lambda: all(node.status()["search"].get("model") for node in cluster.nodes), 30, "it has its model")
    return cluster


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("kept-vectors"), settings=CLIENT) as made:
        yield prepared(made.start())


@pytest.fixture
def db(cluster):
    with DatabaseClient(nodes=cluster.addresses, timeout=20) as client:
        client.delete_range(all=True)
        yield client


@pytest.fixture
def endpoint():
    with Endpoint() as server:
        yield server


def nearest(db, vector):
    return [hit.key for hit in db.search(mode="semantic", vector=vector).hits]


def test_a_patch_keeps_the_vector_of_a_client_or_brings_a_new_one(cluster, db):
    db.bulk_set({"a": {"stock": 1}, "b": {"stock": 1}}, vectors={"a": [1, 0, 0], "b": [0, 1, 0]})
    db.patch("a", {"stock": 2})
    assert nearest(db, [1, 0, 0]) == ["a", "b"]
    db.txn(success=[Patch("a", {"stock": 3}, vector=[0, 9, 0])])
    assert nearest(db, [1, 0, 0]) == ["b", "a"]
    node = cluster.follower()
    ask(node, None, "POST /v1/snapshot", status=200)
    db.patch("a", {"stock": 4})
    node.kill()
    node.start().wait_ready(60)
    found = ask(node, None, "POST /v1/search", {"mode": "semantic", "vector": [0, 9, 0], "limit": 1}, 200)
    assert [(hit["key"], hit["value"]) for hit in found["hits"]] == [("a", {"stock": 4})]


def test_a_put_keeps_or_drops_the_client_vector_as_it_says(cluster, db):
    db.bulk_set({"a": 1}, vectors={"a": [0.1, -2, 3e-9]})
    for write in (
        lambda: db.set("a", 2, keep_vector=True),
        lambda: db.get_and_set("a", 3, keep_vector=True),
        lambda: db.bulk_set({"a": 4, "new": 4}, keep_vector=True),
        lambda: db.txn(success=[Put("a", 5, keep_vector=True)]),
        lambda: Cli(peers(cluster)).ok("put", "a", "6", "--keep-vector"),
        lambda: db.incr("a"),
    ):
        write()
        assert db.get_item("a", vectors=True).vector == [0.1, -2, 3e-9]
    db.set("a", 8, drop_vector=True)
    assert [(item.key, item.vector) for item in db.scan(vectors=True)] == [("a", None), ("new", None)]


@pytest.mark.parametrize("batch", [None, 1])
def test_a_key_that_occurs_twice_in_a_bulk_gets_its_vector(db, batch):
    db.bulk_set([("a", 1), ("a", 2)], vectors={"a": [0, 1, 1]}, batch=batch)
    item = db.get_item("a", vectors=True)
    assert (item.vector, item.vector_source) == ([0, 1, 1], "client")


def test_a_read_with_vectors_is_never_answered_from_a_cache(cluster, db):
    revision = db.bulk_set({"a": "text"}, vectors={"a": [1, 2, 3]})
    node = cluster.nodes[0]
    tag = node.request("GET", "/v1/kv/a?vectors=true").headers["etag"]
    shown = ask(node, None, "GET /v1/kv/a?vectors=true", status=200, headers={"If-None-Match": tag})
    assert (shown["value"], shown["mod_revision"]) == ("text", revision)
    assert (shown["vector"], shown["vector_source"]) == ([1, 2, 3], "client")
    assert "vector" not in ask(node, None, "GET /v1/kv?prefix=a", status=200)["items"][0]


@pytest.mark.parametrize("line, body, cause", [
    ("PUT /v1/kv/a?vector=true", 1, "vector must be keep"),
    ("GET /v1/kv?vectors=true&count=true", None, "a count alone has no vectors"),
    ("GET /v1/kv?vectors=true&delimiter=/", None, "delimiter cannot be combined with vectors"),
    ("POST /v1/bulk", {"items": [{"key": "a", "value": 1, "vector": "kept"}]}, '"keep" or "drop"'),
    ("POST /v1/txn", {"success": [{"patch": {"key": "a", "value": {}, "vector": "keep"}}]},
     "keeps the vector by itself"),
    ("POST /v1/txn", {"success": [{"patch": {"key": "a", "value": {}, "vector": None}}]},
     "keeps the vector by itself"),
    ("POST /v1/txn", {"success": [{"patch": {"key": "a", "value": {}, "vector": [1]}}]}, "has 1 numbers"),
])
def test_invalid_vector_options_are_refused_with_the_cause(cluster, line, body, cause):
    assert cause in ask(cluster.nodes[0], None, line, body, 400)["detail"]


def test_a_dump_includes_vectors_and_marks_the_superseded_ones(cluster, db):
    cli = Cli(peers(cluster))
    revision = db.bulk_set({"a": {"n": 1}, "b": b"\xff", "c": "none"}, vectors={"a": [0.1, 0.2, 1e16], "b": [1, 0, 0]})
    before = [(item.key, item.value, item.vector) for item in db.scan(vectors=True)]
    dump = cli.ok("scan", "--vectors")
    assert json.loads(cli.ok("get", "a", "--vectors"))["vector"] == [0.1, 0.2, 1e16]
    db.delete_range(all=True)
    code, out, err = cli("scan", "--vectors", "--revision", str(revision))
    assert code == NO and "3 keys were written after" in err and len(out.splitlines()) == 3
    assert db.get_item("a", revision=revision, vectors=True).vector_superseded
    for command in ("import", "bulk"):
        db.delete_range(all=True)
        cli.ok(command, stdin=dump)
        assert [(item.key, item.value, item.vector) for item in db.scan(vectors=True)] == before
        assert "superseded" not in cli(command, stdin=dump)[2]
    for command in (["import", "--dry-run"], ["import"], ["bulk"]):
        code, _, err = cli(*command, stdin=out)
        assert code == 0 and '3 lines have "vector_superseded"' in err, command


def test_a_write_only_user_learns_neither_vectors_nor_whether_a_key_existed(make_cluster):
    cluster = prepared(start_with_access_control(make_cluster(size=1, settings=CLIENT)))
    node, token = cluster.nodes[0], new_user(cluster, write=[""])["token"]
    assert "created" not in ask(node, token, "PUT /v1/kv/a?vector=keep", 1, 200)
    assert ask(node, token, "GET /v1/kv/a?vectors=true").status == 403


def test_an_endpoint_is_not_asked_again_for_the_same_text(make_cluster, endpoint):
    cluster = prepared(make_cluster(size=1, settings=endpoint.settings()).start())
    values = {f"p/{number}": {"name": f"product {number}", "state": "new"} for number in range(1200)}
    with DatabaseClient(nodes=cluster.addresses, timeout=60) as db:
        db.put_collection("products", "p/", embed=["name"])
        db.bulk_set(values)
        assert db.search("abc", mode="semantic", wait_vectors=True).total == 1200
        endpoint.requests.clear()
        for write in (
            lambda: db.bulk_set(values),
            lambda: db.txn(success=[Patch(key, {"state": "sold"}) for key in values]),
            lambda: db.set("p/0", values["p/0"], embed=True),
        ):
            write()
            assert db.search(mode="semantic", vector=[1, 1, 1]).total == 1200
        db.patch("p/1", {"name": "cab"})
        assert db.search(mode="semantic", vector=[1, 1, 1], wait_vectors=True).hits[0].key == "p/1"
        assert endpoint.embedded() == ["cab"]
        with pytest.raises(InvalidRequest, match="does not accept vectors from clients"):
            db.set("p/1", 1, keep_vector=True)
        refusal = Cli(peers(cluster)).refused("put", "p/1", "1", "--keep-vector", code=INVALID)
        assert "does not accept vectors" in refusal


def test_passage_vectors_are_copied_by_a_dump(make_cluster, endpoint, cluster, db):
    source = prepared(make_cluster(size=1, settings=endpoint.settings()).start())
    with DatabaseClient(nodes=source.addresses, timeout=20) as other:
        other.set("long", "a cab. " * 2000 + "bb. " * 2000, embed=True)
        made = other.get_item("long", vectors=True)
    dump = Cli(peers(source)).ok("scan", "--vectors")
    Cli(peers(cluster)).ok("import", stdin=dump)
    copied = db.get_item("long", vectors=True)
    assert made.further_vectors and (copied.vector, copied.further_vectors) == (made.vector, made.further_vectors)
    for command in ("import", "bulk"):
        assert "1 values were written without their vectors" in Cli(peers(source))(command, stdin=dump)[2]


def test_the_command_line_refuses_the_vectors_that_http_refuses(make_cluster):
    cosine = {"embedding": {**CLIENT["embedding"], "metric": "cosine"}}
    cluster = prepared(make_cluster(size=1, settings=cosine).start())
    cli = Cli(peers(cluster))
    cli.ok("bulk", stdin=json.dumps({"key": "a", "value": "old", "vector": [1, 2, 3]}).encode())
    dumped = json.loads(cli.ok("scan", "--vectors"))
    for vector, why in (([1, 2], "has 2 numbers, and the vectors of this cluster have 3"), ([0, 0, 0], "only zeros")):
        item = {"key": "a", "value": "new", "vector": vector}
        nested = {"failure": [{"txn": {"success": [{"put": item}]}}]}
        for command, body in (("bulk", item), ("import", item), ("import", {**dumped, **item}), ("txn", nested)):
            assert why in cli.refused(command, stdin=json.dumps(body).encode(), code=INVALID), (command, body)
    assert json.loads(cli.ok("scan", "--vectors")) == dumped
