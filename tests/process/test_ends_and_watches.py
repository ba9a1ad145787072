"""Keys that end and watches where they meet other features of real nodes: search, full memory and disks, restores, many clients."""

import contextlib
import json
import time

import pytest
import test_full_disk
import test_quota
from support.cli import Cli, peers
from support.cluster import http_connection
from support.deadline import wait_until
from support.watchers import idle_watchers
from test_recover import recover
from test_search_vectors import CLIENT, keys, post


def started(cluster):
    cluster.start().wait_feature_level(6)
    return cluster.leader()


def exists(node, key):
    return {200: True, 404: False}[node.request("GET", f"/v1/kv/{key}").status]


def hold(node, lease, ttl, key):
    """Grants a lease with one key. Returns the revision."""
    post(node, "/v1/leases", {"id": lease, "ttl": ttl}, status=201)
    return post(node, "/v1/bulk", {"items": [{"key": key, "value": 1, "lease": lease}]})["revision"]


@contextlib.contextmanager
def stream(node, query):
    """The server-sent events of a watch that has begun, as pairs of kind and key."""
    with contextlib.closing(http_connection(node.http_port, 30)) as connection:
        connection.request("GET", f"/v1/watch?{query}")
        response = connection.getresponse()
        assert response.status == 200
        documents = (json.loads(line[5:]) for line in response if line.startswith(b"data:"))
        yield ((change["kind"], change["key"]) for document in documents for change in document["changes"])


def test_a_key_is_found_after_a_touch_and_not_after_its_end(make_cluster):
    cluster = make_cluster(settings=CLIENT)
    leader = started(cluster)
    wait_until(lambda: all(node.status()["search"]["model"] == "mine@1" for node in cluster.nodes), 30, "the model is the cluster's")

    def found():
        searches = ({"q": "offer"}, {"mode": "semantic", "vector": [1, 0, 0]})
        return [keys(post(node, "/v1/search", search)) for node in cluster.nodes for search in searches]

    post(leader, "/v1/bulk", {"items": [{"key": "k", "value": "an offer", "vector": [1, 0, 0]}]})
    post(leader, "/v1/touch", {"key": "k", "ttl": "1h"})
    assert found() == [["k"]] * 6
    with stream(cluster.follower(), "key=k") as changes:
        post(leader, "/v1/touch", {"key": "k", "ttl": "1ms"})
        assert [next(changes), next(changes)] == [("put", "k"), ("expire", "k")]
    assert found() == [[]] * 6


@pytest.mark.parametrize("full", ["memory", "disk"])
@pytest.mark.usefixtures("values_in_memory")
def test_expiry_revocation_and_watches_go_on_when_a_node_is_full(make_cluster, small_disks, full):
    filler = test_quota if full == "memory" else test_full_disk
    cluster = make_cluster(size=1, settings=filler.SETTINGS)
    if full == "disk":
        small_disks(cluster.nodes[0].data_dir, "8m")
    node = started(cluster)
    hold(node, 1, "1h", "e/revoked")
    hold(node, 2, "3s", "e/expired")
    for number in range(2_000):
        assert not post(node, "/v1/leases/renew", {"leases": [2]})["gone"]
        if filler.put(node, number).status != 201:
            break
    with stream(node, "prefix=e/") as changes:
        assert next(changes) == ("expire", "e/expired")
        assert node.request("DELETE", "/v1/leases/1").status == 200
        assert next(changes) == ("expire", "e/revoked")
    assert filler.put(node, 0).json()["type"].endswith(f":{full}-full")


@pytest.mark.parametrize("command", ["restore", "recover"])
def test_a_rebuilt_cluster_gives_leases_their_full_length_and_old_watchers_410(make_cluster, tmp_path, command):
    cluster = make_cluster()
    node, cli, folder = started(cluster), Cli(peers(cluster)), tmp_path / "rebuilt"
    revision, cluster_id = hold(node, 7, "6s", "k"), node.status()["cluster_id"]
    post(node, "/v1/bulk", {"items": [{"key": "timer", "value": 1, "ttl": "3s"}]})
    wait_until(lambda: not exists(node, "timer"), 30, "half of the lease is over")
    cli.ok("backup", tmp_path / "backup")
    for each in cluster.nodes:
        each.kill()
    if command == "recover":
        assert recover("--data-dir", node.data_dir, "--new-dir", folder, "--confirm", cluster_id).returncode == 0
    else:
        addresses = ["--peer", f"127.0.0.1:{node.peer_port}", "--http", node.address]
        assert cli("restore", "--snapshot", tmp_path / "backup", "--new-dir", folder, "--node", node.id, *addresses)[0] == 0
    node.data_dir.rename(tmp_path / "old")
    folder.rename(node.data_dir)
    began = time.monotonic()
    node.start().wait_ready()
    assert node.request("GET", f"/v1/watch?key=k&from_revision={revision + 1}&wait=0s").status == 410
    wait_until(lambda: not exists(node, "k"), 30, "the lease has ended")
    assert time.monotonic() - began >= 6


@pytest.mark.extended
@pytest.mark.parametrize("query", ["key=k{}", "prefix=k&filter=owner%3D{}"])
def test_an_idle_watcher_takes_at_most_10_kb(make_cluster, query):
    count = 3_000
    node = started(make_cluster(size=1))
    before = node.metrics()["process_resident_memory_bytes"]
    with idle_watchers(node.http_port, map(query.format, range(count))) as connections:
        post(node, "/v1/bulk", {"items": [{"key": "k77", "value": {"owner": 77}}]})
        wait_until(lambda: b'"k77"' in connections[77].recv(1_000), 10, "the event")
        now = node.metrics()
        assert (now["troupe_http_watch_streams"], now["troupe_http_watch_events_total"]) == (count, 1)
        assert (now["process_resident_memory_bytes"] - before) / count <= 10_000
