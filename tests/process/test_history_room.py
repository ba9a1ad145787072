"""The memory that the history may take, and the metric and the warning that report an early compaction."""

import concurrent.futures
import os

import pytest
from support.cluster import Cluster
from support.deadline import wait_until

CUTS = "troupe_history_cut_short_total"


def overwrite(node, megabytes, keys=1):
    for number in range(4 * megabytes):
        assert node.request("PUT", f"/v1/kv/{number % keys}", os.urandom(250_000)).status in (200, 201)


def has_first_revision(node):
    return node.request("GET", "/v1/kv/0?revision=1").status == 200


@pytest.mark.parametrize("automatic", [False, True])
def test_history_uses_free_quota_only_with_auto_and_is_cut_when_data_grows(tmp_path, automatic):
    settings = {"limits": {"memory_quota_bytes": "64MiB"},
                "storage": {"history_keep_time": "15m", **({"history_keep_bytes": "auto"} if automatic else {})}}
    with Cluster(tmp_path, size=1, settings=settings) as cluster:
        node = cluster.start().nodes[0]
        wait_until(lambda: node.metrics().get("troupe_raft_is_leader"), 30, "the leader has looked at its history")
        overwrite(node, 30)
        if automatic:
            assert has_first_revision(node) and node.metrics()[CUTS] == 0
            overwrite(node, 100, keys=200)
        wait_until(lambda: not has_first_revision(node) and node.metrics()[CUTS] > 0, 30, "the history is cut")
        warnings = [line for line in node.process.log(1 << 20).splitlines() if "history: cut" in line]
        assert len(warnings) == 1
        assert ("memory_quota_bytes" if automatic else "history_keep_bytes") in warnings[0]


def test_a_burst_that_outruns_the_compaction_is_not_refused(tmp_path):
    settings = {"limits": {"memory_quota_bytes": "32MiB"}, "storage": {"history_keep_bytes": "auto"}}
    with Cluster(tmp_path, size=1, settings=settings) as cluster, concurrent.futures.ThreadPoolExecutor(20) as pool:
        node, value = cluster.start().nodes[0], os.urandom(1_000_000)
        statuses = pool.map(lambda number: node.request("PUT", f"/v1/kv/{number % 10}", value).status, range(300))
        assert set(statuses) == {200, 201}
