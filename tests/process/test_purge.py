"""The commands of docs/operate/security.md, "Purging deleted data", leave nothing of a key in any file of any node."""

import random
import re
import shlex
import shutil
import struct
import subprocess

import pytest
from support.cli import OK, Cli, peers
from support.cluster import CHECKOUT
from support.deadline import wait_until
from test_search_vectors import CLIENT, keys, post

SETTINGS = {**CLIENT, "storage": {"history_keep_time": "1s", "reserve_bytes": "1MiB", "segment_bytes": "4MiB"}}
KEY, WORD, NUMBER = "qzjxkvbw", "wvbkxjzq", 1234.5678
TRACES = [KEY.encode(), WORD.encode(), struct.pack("<f", NUMBER)]
GRAPHS = ["vectors.index", "vectors.index.collections"]
KEPT = {f"customers/18/{number}" for number in range(20)}


def steps():
    """The commands of each step."""
    section = (CHECKOUT / "docs/operate/security.md").read_text().split("## Purging deleted data")[1].split("\n## ")[0]
    assert "`snapshot_keep_entries = 0` in `[storage]`" in section
    return [block.strip().splitlines() for block in re.findall(r"```sh\n(.*?)```", section, re.DOTALL)]


def follow(step, cluster, node):
    for line in step:
        line = line.replace("n1", node.id).replace(f"/data/{node.id}", str(node.data_dir))
        line = line.replace("10.0.0.1:7000", f"127.0.0.1:{node.peer_port}")
        name, *arguments = shlex.split(line)
        if name == "troupe":
            code, _, said = Cli(peers(cluster))(*arguments)
            assert code == OK, (line, said)
        elif name == "trouped":
            assert arguments[:4] == ["--config", "cluster.toml", "--node", node.id]
            node.extra = arguments[4:]
            node.start()
        else:
            subprocess.run([name, *arguments], check=True, timeout=60)


def files_with_traces(node):
    files = (path for path in node.data_dir.rglob("*") if path.is_file())
    contents = ((path.relative_to(node.data_dir).parts[0], path.read_bytes()) for path in files)
    return {name for name, content in contents if any(trace in content for trace in TRACES)}


def restart(cluster):
    for node in cluster.nodes:
        assert node.terminate(60) == 0
        node.start().wait_ready(60)


def after_step_one(cluster):
    """Brings the keys into every kind of file first."""
    first = cluster.start().nodes[0]
    cluster.wait_feature_level(11)
    wait_until(lambda: first.status()["search"]["model"] == "mine@1", 30, "the model is the cluster's")
    Cli(peers(cluster)).ok("collection", "put", "orders", "--prefix", "customers/17/orders/")
    numbers = random.Random(1)
    items = [{"key": key, "value": "stays", "vector": [numbers.random(), 0, 0]} for key in sorted(KEPT)]
    # The graphs are saved after a thousand changes.
    items += [{"key": f"customers/17/{part}/{number}{KEY}", "value": {"name": WORD}, "vector": [NUMBER, number, 0]}
              for number in range(500) for part in ("address", "orders")]
    post(first, "/v1/bulk", {"items": items})
    for node in cluster.nodes:
        wait_until(lambda node=node: all((node.data_dir / name).exists() for name in GRAPHS), 60, "saved graphs")
        assert node.request("POST", "/v1/snapshot").status == 200
    restart(cluster)
    for node in cluster.nodes:
        assert files_with_traces(node) >= {"wal", "snapshots", "text.index", *GRAPHS}
    follow(steps()[0], cluster, first)
    revision = first.request("GET", "/readyz").json()["revision"]
    wait_until(lambda: cluster.leader().status()["compacted_revision"] >= revision, 60, "the history is compacted")
    return cluster


def assert_purged(cluster):
    for node in cluster.nodes:
        node.wait_ready(60)
        assert set(keys(post(node, "/v1/search", {"mode": "semantic", "vector": [NUMBER, 0, 0], "limit": 100}))) == KEPT
    for node in cluster.nodes:
        assert node.terminate(60) == 0  # saves the indexes
        assert files_with_traces(node) == set()


@pytest.mark.extended
def test_replacing_each_node_purges_a_cluster(make_cluster):
    cluster = after_step_one(make_cluster(settings=SETTINGS))
    _, snapshot, replace = steps()
    settings = cluster.config_path.read_text()
    cluster.config_path.write_text(settings.replace("[storage]", "[storage]\nsnapshot_keep_entries = 0"))
    restart(cluster)
    for node in cluster.nodes:
        follow(snapshot, cluster, node)
    for node in cluster.nodes:
        wait_until(lambda: Cli(peers(cluster))("status")[1].startswith(b"healthy"), 60, "the cluster is healthy")
        assert node.terminate(60) == 0
        follow(replace, cluster, node)
    assert_purged(cluster)


def test_restoring_a_backup_purges_a_single_node(make_cluster, tmp_path):
    cluster = after_step_one(make_cluster(size=1, settings=SETTINGS))
    cli, node, backup = Cli(peers(cluster)), cluster.nodes[0], str(tmp_path / "backup.snap")
    cli.ok("backup", backup)
    assert node.terminate(60) == 0
    shutil.rmtree(node.data_dir)
    cli.ok("restore", "--snapshot", backup, "--new-dir", str(node.data_dir), "--node", node.id,
           "--peer", peers(cluster)[0], "--http", node.address)
    node.start()
    assert_purged(cluster)
