"""Bytes of a data directory change behind a node's back: the node notices, and nothing is lost in silence."""

import random
import re
import shutil
import subprocess

import pytest
from support.cli import Cli
from support.cluster import program
from support.deadline import wait_until
from test_recover import recover

from long.durability.main import content_of

SMALL = {"storage": {"segment_bytes": "1MiB", "snapshot_keep_entries": 1}}


def value_of(number):
    return random.Random(number).randbytes(50).hex().encode()


def fill(cluster, count=60):
    for number in range(count):
        cluster.write(f"key/{number}", value_of(number))


def newest(node, pattern):
    return max(node.data_dir.glob(pattern))


def flip(path, offset):
    with open(path, "r+b") as file:
        file.seek(offset)
        byte = file.read(1)[0]
        file.seek(offset)
        file.write(bytes([byte ^ 1]))


def damaged(node, kind):
    return node.metrics().get(f'troupe_damaged_files_total{{kind="{kind}"}}')


def damage_snapshot(node):
    """Returns the path and the intact bytes of a new snapshot, which is then damaged."""
    assert node.request("POST", "/v1/snapshot").status == 200
    path = newest(node, "snapshots/*[0-9].????")
    intact = path.read_bytes()
    flip(path, intact.index(value_of(30)))
    return path, intact


@pytest.mark.parametrize("how", ["zeroed", "cut short"])
def test_a_log_truncated_after_a_clean_stop_prevents_the_start_until_recovery(make_cluster, tmp_path, how):
    cluster = make_cluster(size=1, settings=SMALL).start()
    node = cluster.nodes[0]
    fill(cluster)
    cluster_id, last = node.status()["cluster_id"], node.applied_index()
    assert node.terminate() == 0
    segment = newest(node, "wal/*.wal")
    content = segment.read_bytes()
    kept = content[: content.index(value_of(30))]
    segment.write_bytes(kept.ljust(len(content), b"\0") if how == "zeroed" else kept)

    for _ in range(2):
        assert node.start().process.wait(20) == 3, node.process.log()
    assert segment.name in node.process.log() and "troupe recover" in node.process.log()

    looked = recover("--data-dir", node.data_dir)
    assert looked.returncode == 0 and "WRITES ARE MISSING" in looked.stdout, looked
    first, end = map(int, re.search(r"entries (\d+) to (\d+) were synced and are missing", looked.stdout).groups())
    assert end >= last and end - first + 1 >= 30
    built = recover("--data-dir", node.data_dir, "--new-dir", tmp_path / "new", "--confirm", cluster_id)
    assert built.returncode == 0, built
    shutil.rmtree(node.data_dir)
    (tmp_path / "new").rename(node.data_dir)
    assert len(content_of(node.start().wait_ready())) == 30
    assert "log_damaged=yes" in node.status()["recovered"]


@pytest.mark.parametrize("how", ["removed", "zeroed"])
@pytest.mark.usefixtures("values_in_memory")
def test_without_its_only_segment_a_node_is_restored_from_its_snapshot(make_cluster, tmp_path, how):
    cluster = make_cluster(size=1, settings=SMALL).start()
    node = cluster.nodes[0]
    fill(cluster)
    assert node.request("POST", "/v1/snapshot").status == 200
    assert node.terminate() == 0
    (segment,) = node.data_dir.glob("wal/*.wal")
    if how == "removed":
        segment.unlink()
    else:
        segment.write_bytes(bytes(segment.stat().st_size))

    refused = recover("--data-dir", node.data_dir)
    snapshot = newest(node, "snapshots/*.snap")
    assert refused.returncode != 0 and f"troupe restore --snapshot {snapshot}" in refused.stderr, refused
    member = ["--node", node.id, "--peer", f"127.0.0.1:{node.peer_port}", "--http", f"127.0.0.1:{node.http_port}"]
    subprocess.run([program("troupe"), "restore", "--snapshot", snapshot, "--new-dir", tmp_path / "new", *member],
                   stdin=subprocess.DEVNULL, check=True, timeout=60)
    shutil.rmtree(node.data_dir)
    (tmp_path / "new").rename(node.data_dir)
    assert len(content_of(node.start().wait_ready())) == 60


def test_a_member_detects_its_truncated_log_without_a_leader(make_cluster):
    cluster = make_cluster(settings=SMALL).start()
    fill(cluster)
    cluster.wait_settled()
    for node in cluster.nodes:
        assert node.terminate() == 0
    segment = newest(node, "wal/*.wal")
    content = segment.read_bytes()
    segment.write_bytes(content[: content.index(value_of(30))].ljust(len(content), b"\0"))
    assert node.start().process.wait(20) == 3, node.process.log()
    with_one_more = recover("--data-dir", node.data_dir, "--data-dir", cluster.nodes[0].data_dir)
    assert f"The most complete log is that of {cluster.nodes[0].id}" in with_one_more.stdout, with_one_more


def test_a_backup_gets_a_new_snapshot_in_place_of_a_damaged_one(make_cluster, tmp_path):
    cluster = make_cluster(size=1, settings=SMALL).start()
    node = cluster.nodes[0]
    fill(cluster)
    path, _ = damage_snapshot(node)
    Cli([f"127.0.0.1:{node.peer_port}"]).ok("backup", str(tmp_path / "backup.snap"))
    assert value_of(30) in (tmp_path / "backup.snap").read_bytes()
    assert re.search(f"DAMAGED.*{path.name}", node.process.log())
    wait_until(lambda: damaged(node, "snapshot") == 1, 20, "the metric")


def test_a_member_is_replaced_although_the_snapshot_of_the_leader_is_damaged(make_cluster):
    cluster = make_cluster(settings=SMALL).start()
    fill(cluster)
    cluster.wait_settled()
    leader, node = cluster.leader(), cluster.follower()
    damage_snapshot(leader)
    node.kill()
    shutil.rmtree(node.data_dir)
    node.extra = ["--join"]
    node.start()
    wait_until(lambda: leader.status()["waiting"], 20, "the leader knows the new node")
    replaced = leader.request("POST", f"/v1/cluster/members/{node.id}/replace", timeout=30)
    assert replaced.status == 200, replaced
    assert len(content_of(node.wait_ready())) == 60
    assert "snapshot: installed" in node.process.log()


def test_an_idle_node_finds_and_replaces_damaged_files(make_cluster):
    cluster = make_cluster(size=1, settings=SMALL).start()
    node = cluster.nodes[0]
    fill(cluster)
    snapshot, intact = damage_snapshot(node)
    segment = newest(node, "wal/*.wal")
    flip(segment, segment.read_bytes().index(value_of(30)))
    wait_until(lambda: not segment.exists(), 30, node.process.log)
    wait_until(lambda: (damaged(node, "snapshot"), damaged(node, "log")) == (1, 1), 20, node.process.log)
    assert not snapshot.exists() or snapshot.read_bytes() == intact
    cluster.write("later", b"x")
    node.kill()
    assert len(content_of(node.start().wait_ready())) == 61
