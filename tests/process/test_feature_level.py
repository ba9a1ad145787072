"""The feature level, as operators read and change it."""

import subprocess
import time

import pytest
from support.access import ask
from support.cli import Cli
from support.cluster import program
from support.deadline import wait_until
from support.preload import slow_sync


def troupe(cluster, *words):
    endpoints = ",".join(f"127.0.0.1:{node.peer_port}" for node in cluster.nodes)
    return subprocess.run([program("troupe"), *words, "--endpoints", endpoints], capture_output=True, text=True, timeout=30, check=False)


def test_a_new_cluster_rises_to_the_newest_level_and_can_be_held(make_cluster):
    cluster = make_cluster().start()
    node = cluster.nodes[0]
    newest = node.status()["members"][0]["known_feature_level"]
    wait_until(lambda: {n.status()["feature_level"] for n in cluster.nodes} == {newest}, 20, "the newest level on all nodes")
    held = troupe(cluster, "upgrade", "--hold")
    assert held.returncode == 0, held
    assert f"feature level {newest}, held" in held.stdout
    assert all(f"{n.id} " in held.stdout for n in cluster.nodes)
    wait_until(lambda: all(n.status()["feature_level_held"] for n in cluster.nodes), 10, "every node knows that it is held")
    released = troupe(cluster, "upgrade", "--release")
    assert released.returncode == 0 and "held" not in released.stdout, released

    def metrics():
        return node.request("GET", "/metrics").body.decode()

    wait_until(lambda: f"\ntroupe_feature_level {newest}\n" in metrics(), 10, "the level among the metrics")
    assert f'troupe_build_info{{version="{node.status()["version"]}"}} 1' in metrics()


def test_a_hold_is_shown_although_the_leader_has_not_applied_it(make_cluster, tmp_path):
    cluster = make_cluster()
    for node in cluster.nodes:
        node.start(environment=slow_sync(tmp_path / node.id))
    for node in cluster.nodes:
        node.wait_ready()
    leader, cli = cluster.leader(), Cli([f"127.0.0.1:{cluster.follower().peer_port}"])
    (tmp_path / leader.id).write_text("60000")  # The followers are a majority without this disk.
    assert b", held" in cli.ok("upgrade", "--hold")
    assert b", held" in cli.ok("upgrade")
    assert not leader.status()["feature_level_held"]


@pytest.mark.parametrize("size", [1, 1, 1, 3, 3])
def test_counters_and_ttls_work_as_soon_as_a_new_node_is_ready(make_cluster, size):
    cluster = make_cluster(size=size)
    for node in cluster.nodes:
        node.start()
    # Without a pause between the probes: the level rises a moment after the election.
    deadline = time.monotonic() + 60
    while not node.ready():
        assert node.alive_or_fail() and time.monotonic() < deadline, node.process.log()
    ask(node, None, "POST /v1/incr", {"key": "n"}, 200)
    ask(node, None, "PUT /v1/kv/k?ttl=1h", 1, 201)
