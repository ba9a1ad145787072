"""A new cluster has its embedding model before it answers, and one without a model says how to get it."""

import json

import pytest
from support.access import ask
from support.cli import INVALID, OK, Cli, peers
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint
from support.preload import slow_sync

CLIENT_VECTORS = {"embedding": {"provider": "client", "name": "mine", "dimension": 2}}
ITEM = b'{"key": "k", "value": "v", "vector": [1, 0]}'


@pytest.fixture
def slow_disk(tmp_path):
    """Widens the time between the election and the entry that sets the model."""
    (tmp_path / "delay").write_text("50")
    return slow_sync(tmp_path / "delay")


@pytest.mark.parametrize("size", [1, 3])
def test_a_new_node_is_ready_only_when_it_has_its_model(make_cluster, slow_disk, size):
    with Endpoint() as endpoint:
        settings = endpoint.settings(passage_bytes="500B")
        cluster = make_cluster(size=size, settings=settings, environment=slow_disk).start()
        for node in cluster.nodes:
            assert node.status()["search"]["model"] == "letters"
            ask(node, None, "GET /v1/search?q=abc&mode=semantic", status=200)


@pytest.mark.parametrize("way", ["http", "restore"])
def test_a_vector_that_arrives_before_the_first_election_is_kept(make_cluster, slow_disk, tmp_path, way):
    if way == "restore":
        source = Cli(peers(make_cluster(size=1, settings=CLIENT_VECTORS).start()))
        source.ok("bulk", stdin=ITEM)
        assert source("backup", tmp_path / "backup")[0] == OK
    cluster = make_cluster(settings=CLIENT_VECTORS, environment=slow_disk)
    for node in cluster.nodes:
        node.start()
    wait_until(node.status, 30, "the node answers")
    if way == "restore":
        code, _, said = Cli(peers(cluster), "--timeout", "30s")("restore", tmp_path / "backup")
        assert code == OK, said
    else:
        write = ("POST", "/v1/bulk", b'{"items": [%s]}' % ITEM, {"Content-Type": "application/json"})
        wait_until(lambda: node.request(*write).status != 503, 30, "the write is accepted")
    assert ask(node.wait_ready(), None, "GET /v1/kv/k?vectors=true", status=200)["vector"] == [1, 0]


def test_a_vector_is_refused_while_only_a_follower_is_configured_for_it(make_cluster):
    cluster = make_cluster().start()
    node = cluster.follower()
    node.terminate()
    with open(cluster.config_path, "a") as config:
        config.write('[embedding]\nprovider = "client"\nname = "mine"\ndimension = 2\n')
        config.write('[raft]\nelection_timeout_min = "50s"\nelection_timeout_max = "60s"\n')  # It must not lead.
    refused = ask(node.start().wait_ready(), None, "POST /v1/bulk", {"items": [json.loads(ITEM)]}, 400)
    assert "does not accept vectors" in refused["detail"]


def test_a_node_without_a_model_prints_the_settings_that_enable_the_fetched_one(make_cluster):
    cluster = make_cluster(size=1).start()
    (node,), cli = cluster.nodes, Cli(peers(cluster), "--timeout", "50s")
    cli.ok("put", "helmet", "Protects your head when you fall off a bicycle")
    search = ("search", "--mode", "semantic", "--wait-vectors", "cycling safety")
    lines = cli.refused(*search, code=INVALID).partition(":\n")[2]
    assert "builtin" in lines and lines in cli.refused("put", "k", "v", "--embed", code=INVALID)
    node.terminate()
    cluster.config_path.write_text(cluster.config_path.read_text() + lines)
    node.start().wait_ready()
    assert b"helmet" in cli.ok(*search)
