"""After a restart a node answers from no older state than it knew to be committed, with or without a quorum."""

import http.client
import struct

import pytest
from support.deadline import wait_until

KEYS = 40


def fill(cluster):
    for number in range(KEYS):
        cluster.write(f"key{number}", b"word")
    cluster.wait_settled()


def first_answer(node, target):
    def ask():
        try:
            return node.alive_or_fail() and node.request("GET", target)
        except (OSError, http.client.HTTPException):
            return None

    return wait_until(ask, 20, node.process.log)


def expect_everything(node):
    found = first_answer(node, f"/v1/kv/key{KEYS - 1}?consistency=stale")
    assert (found.status, found.body) == (200, b"word"), found
    searched = first_answer(node, "/v1/search?q=word&consistency=stale")
    assert searched.status == 200 and searched.json()["total"] == KEYS, searched


def commit_in_watermark(node):
    return struct.unpack_from("<Q", (node.data_dir / "watermark").read_bytes(), 4096 + 61)[0]


def test_each_node_serves_all_writes_without_a_quorum_after_a_clean_stop(make_cluster):
    cluster = make_cluster().start()
    fill(cluster)
    for node in cluster.nodes:
        assert node.terminate() == 0
    for node in cluster.nodes:
        expect_everything(node.start())
        node.kill()


def test_a_follower_serves_all_writes_without_a_quorum_after_a_crash(make_cluster):
    cluster = make_cluster().start()
    fill(cluster)
    node = cluster.follower()
    wait_until(lambda: commit_in_watermark(node) == node.applied_index(), 20, "the watermark follows")
    for each in cluster.nodes:
        each.kill()
    expect_everything(node.start())


@pytest.mark.parametrize("watermark", [True, False])
def test_a_single_node_serves_all_writes_in_its_first_answer_after_a_crash(make_cluster, watermark):
    cluster = make_cluster(size=1).start()
    fill(cluster)
    node = cluster.nodes[0]
    node.kill()
    if not watermark:
        (node.data_dir / "watermark").unlink(missing_ok=True)
    expect_everything(node.start())
