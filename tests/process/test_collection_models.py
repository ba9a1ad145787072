"""Collections with models of their own, beside the cluster's."""

import json
import threading

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cli import INVALID, NO, Cli, peers
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint, Refusal
from test_client_port import add_client_ports

LEVEL = 22
VECTORS = {"photos/1": [1, 0], "photos/2": [0, 2], "songs/1": [1, 0, 0, 0], "songs/2": [0, 0, 0, 5]}


@pytest.fixture
def endpoints():
    with Endpoint() as near, Endpoint() as far:
        yield near, far


def started(make_cluster, settings, size=1):
    cluster = make_cluster(size=size, settings=settings).start()
    cluster.wait_feature_level(LEVEL)
    return cluster


def two_models(near, far):
    return {**near.settings(), "embedding.models.far": far.settings(name="far letters", timeout="2m")["embedding"]}


def search(node, status=200, **body):
    return ask(node, None, "POST /v1/search", {"mode": "semantic", "timeout": "9s", **body}, status)


def keys(node, **body):
    return [hit["key"] for hit in search(node, **body)["hits"]]


def add_client_vectors(node, writer):
    ask(node, None, "PUT /v1/collections/photos", {"client_vectors": {"dimension": 2}}, 200)
    ask(node, None, "PUT /v1/collections/songs", {"client_vectors": {"dimension": 4, "metric": "l2"}}, 200)
    items = [{"key": key, "value": "cab", "vector": vector} for key, vector in VECTORS.items()]
    ask(writer, None, "POST /v1/bulk", {"items": items}, 200)


def check_client_vectors(node):
    assert keys(node, collection="photos", vector=[0, 1]) == ["photos/2", "photos/1"]
    assert keys(node, vector=[0, 0, 0, 1]) == ["songs/1", "songs/2"]


def test_collection_models_survive_a_leader_change_and_a_restore(make_cluster, endpoints, tmp_path):
    near, far = endpoints
    cluster = started(make_cluster, two_models(near, far), 3)
    leader, node = cluster.leader(), cluster.follower()
    add_client_vectors(leader, node)
    ask(node, None, "PUT /v1/collections/hilfe", {"model": "far"}, 200)
    wait_until(lambda: node.status()["search"]["model"], 20, "the cluster has its model")
    items = [{"key": "hilfe/1", "value": "aaa"}, {"key": "notes/1", "value": "bbb"}]
    ask(node, None, "POST /v1/bulk?embed=sync", {"items": items}, 200)
    leader.kill()
    node = cluster.leader()
    ask(node, None, "PUT /v1/kv/hilfe/2", "ccc", 201)
    assert keys(node, collection="hilfe", q="c", vectors="wait") == ["hilfe/2", "hilfe/1"]
    assert keys(node, prefix="notes/", q="b") == ["notes/1"]
    assert (near.embedded(), far.embedded()) == (["bbb", "b"], ["aaa", "ccc", "c"])
    assert "the collection hilfe have different models" in search(node, 400, q="a")["detail"]
    check_client_vectors(node)
    leader.start().wait_ready(60)
    check_client_vectors(leader)

    # The new metric cannot compare this vector, which must not stop the restore.
    ask(node, None, "PUT /v1/collections/zero", {"client_vectors": {"dimension": 1, "metric": "l2"}}, 200)
    ask(node, None, "POST /v1/bulk", {"items": [{"key": "zero/0", "value": 0, "vector": [0]}]}, 200)
    ask(node, None, "PUT /v1/collections/zero", {"client_vectors": {"dimension": 1}}, 200)
    Cli(peers(cluster)).ok("backup", str(tmp_path / "backup"))
    bare = started(make_cluster, {})
    Cli(peers(bare)).ok("restore", str(tmp_path / "backup"))
    node = bare.nodes[0]
    for _ in range(2):
        check_client_vectors(node)
        assert keys(node, collection="hilfe", vector=[0, 0, 1]) == ["hilfe/2", "hilfe/1"]
        assert "the model far is unavailable" in search(node, 503, collection="hilfe", q="c")["detail"]
        shown = ask(node, None, "GET /v1/collections/hilfe", status=200)
        assert shown["model"] == "far" and "unavailable" in shown["warnings"][0]
        ask(node, None, "PUT /v1/collections/hilfe", shown, 200)
        ask(node, None, "POST /v1/snapshot", status=200)
        node.terminate()
        node.start().wait_ready(60)


def test_a_hanging_model_blocks_no_other_and_a_changed_model_embeds_again(make_cluster, endpoints):
    near, far = endpoints
    node = started(make_cluster, two_models(near, far)).nodes[0]
    answers = threading.Event()
    far.decide = lambda _: answers.wait(60) and None
    ask(node, None, "PUT /v1/collections/hilfe", {"model": "far"}, 200)
    ask(node, None, "PUT /v1/kv/hilfe/1", "aaa", 201)
    wait_until(lambda: far.requests, 20, "the model is asked")
    ask(node, None, "PUT /v1/kv/notes/1", "bbb", 201)
    assert keys(node, prefix="notes/", q="b", vectors="wait") == ["notes/1"]
    assert keys(node, keys=["notes/1"], q="b", vectors="wait") == ["notes/1"]
    assert keys(node, like="notes/1", vectors="wait") == []
    answers.set()
    assert keys(node, collection="hilfe", q="a", vectors="wait") == ["hilfe/1"]
    node.terminate()
    node.config_path.write_text(node.config_path.read_text().replace("far letters", "new letters"))
    node.start().wait_ready(60)
    wait_until(lambda: far.embedded().count("aaa") == 2, 20, "the value is embedded again")
    assert keys(node, collection="hilfe", q="a", vectors="wait") == ["hilfe/1"]
    assert near.embedded() == ["bbb", "b"]


@pytest.mark.parametrize("text", [True, False])
def test_vectors_are_checked_and_dropped_only_on_request(make_cluster, text):
    cluster = started(make_cluster, {"search": {"text": text}})
    node, cli = cluster.nodes[0], Cli(peers(cluster))
    add_client_vectors(node, node)
    for key, cause in (("photos/3", "the vectors of its collection have 2"), ("other", "does not accept vectors")):
        refusal = ask(node, None, "POST /v1/bulk", {"items": [{"key": key, "value": 1, "vector": [1]}]}, 400)
        assert cause in refusal["detail"] and refusal["type"].endswith("bad-body")
    assert "no such table" in cli.refused("collection", "put", "x", "--model", "far", code=INVALID)
    assert "--drop-vectors" in cli.refused("collection", "remove", "photos", code=NO)
    ask(node, None, "PUT /v1/collections/photos", {"client_vectors": None}, 409)
    cli.ok("collection", "put", "photos", "--language", "german")
    dump = cli.ok("scan", "--vectors")
    cli.ok("collection", "put", "photos", "--client-vectors", "7", "--drop-vectors")
    assert keys(node, collection="photos", vector=[1] * 7) == []
    assert "have 7" in cli.refused("import", stdin=dump, code=INVALID)
    ask(node, None, "PUT /v1/collections/photos?drop_vectors=true", {"client_vectors": {"dimension": 2}}, 200)
    cli.ok("import", stdin=dump)
    check_client_vectors(node)


def test_one_query_in_several_searches_is_embedded_by_each_model(make_cluster, endpoints):
    near, far = endpoints
    node = started(make_cluster, two_models(near, far)).nodes[0]
    ask(node, None, "PUT /v1/collections/hilfe", {"model": "far"}, 200)
    for key in ("hilfe/1", "notes/1"):
        ask(node, None, f"PUT /v1/kv/{key}", "aaa", 201)
    searches = [{"mode": "semantic", "q": "b", "keys": [key]} for key in ("hilfe/1", "notes/1")]
    ask(node, None, "POST /v1/searches", {"searches": searches, "vectors": "wait"}, 200)
    assert near.embedded() == far.embedded() == ["aaa", "b"]


@pytest.mark.parametrize("own, failing", [("notes/", 1), ("hilfe/", 0)])
def test_a_user_neither_waits_for_nor_learns_of_other_collections(make_cluster, endpoints, own, failing):
    near, far = endpoints
    endpoints[failing].decide = lambda _: Refusal(503)
    cluster = start_with_access_control(make_cluster(size=1, settings=two_models(near, far)))
    cluster.wait_feature_level(LEVEL)
    manage(cluster, "PUT /v1/collections/hilfe", {"model": "far"})
    manage(cluster, "PUT /v1/collections/photos", {"client_vectors": {"dimension": 2}})
    for key in ("hilfe/1", "notes/1"):
        manage(cluster, f"PUT /v1/kv/{key}", "aaa", 201)
    node, token = cluster.nodes[0], new_user(cluster, read=[own], write=[own])["token"]
    assert ask(node, token, "GET /v1/search?q=a&mode=semantic&vectors=wait&timeout=9s", status=200)["total"] == 1
    ask(node, token, "POST /v1/bulk", {"items": [{"key": "photos/1", "value": 1, "vector": [1]}]}, 403)


@pytest.mark.parametrize("read", [[""], []])
def test_an_import_is_checked_against_the_collection_that_it_writes_to(make_cluster, read):
    settings = {"embedding": {"provider": "client", "name": "given", "dimension": 3}}
    cluster = start_with_access_control(add_client_ports(make_cluster(size=1, settings=settings)))
    cluster.wait_feature_level(LEVEL)
    manage(cluster, "PUT /v1/collections/photos", {"client_vectors": {"dimension": 2}})
    token = new_user(cluster, read=read, write=[""], cluster=["monitor"])["token"]
    line = json.dumps({"key": "1", "value": "x", "vector": [1, 0]})
    for prefix, status in (("photos/", 200), ("other/", 400)):
        answer = cluster.nodes[0].request("POST", f"/v1/import?format=dump&replace=true&prefix={prefix}", line,
                                          {"Authorization": f"Bearer {token}"})
        assert answer.status == status, answer
    cli = Cli(cluster.client_ports)
    cli.environment["TROUPE_TOKEN"] = token
    cli.ok("import", "--replace", "--prefix", "photos/a", stdin=line.encode())
    assert manage(cluster, "GET /v1/search?like=photos/1")["hits"][0]["key"] == "photos/a1"
