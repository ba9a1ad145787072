"""No node's resident memory ever passes its limit, and keys come before indexes."""

import json
import os
import pathlib
import re
from concurrent.futures import ThreadPoolExecutor

import pytest
from support import shapes
from support.cli import Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until

MIB = 1024 * 1024
LIMIT = 256 * MIB
SEED = int(os.environ.get("TROUPE_SEED", "1"))
BYTES = {"Content-Type": "application/octet-stream"}


def limited(mebibytes, **more):
    """Returns the settings that a node has by default in a container of this size."""
    return {"limits": {"memory_limit_bytes": f"{mebibytes}MiB",
                       "memory_quota_bytes": f"{mebibytes * 3 // 4}MiB", **more}}


@pytest.fixture(scope="module")
def bulks():
    print(f"TROUPE_SEED={SEED}")
    return shapes.mixed_bulks(SEED, 64 * MIB)


def peak(node):
    """The highest resident memory of the running process."""
    status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+) kB", status)[1]) * 1024


def assert_within(limit, *nodes):
    peaks = {node.id: peak(node) for node in nodes}
    print("peaks in MiB:", {name: size // MIB for name, size in peaks.items()})
    assert max(peaks.values()) < limit, peaks


def set_limit(node, mebibytes):
    """Sets the memory limit that the node has from its next start on."""
    text = node.cluster.config_path.read_text()
    text = re.sub(r'memory_limit_bytes = "\w+"', f'memory_limit_bytes = "{mebibytes}MiB"', text)
    node.config_path = node.cluster.folder / f"{node.id}.toml"
    node.config_path.write_text(text)


def delete(node, prefixes):
    for prefix in prefixes:
        answer = node.request("DELETE", f"/v1/kv?prefix={prefix}", timeout=30)
        assert answer.status == 200, answer


def status_text(cluster):
    return Cli(peers(cluster))("status")[1].decode()


def takes_writes(node):
    return node.request("PUT", "/v1/kv/probe", b"v", BYTES).status in (200, 201)


def status_or_closed(node, method, target, body, headers=BYTES):
    """A body that is refused early is not read to its end."""
    try:
        return node.request(method, target, body, headers).status
    except ConnectionError:
        return None


def wait_indexed(*nodes):
    for node in nodes:
        wait_until(lambda node=node: node.alive_or_fail() and node.request("GET", "/v1/search?q=x").status == 200,
                   120, f"{node.id} searches")
        assert "do not fit" not in node.log_path.read_text()


@pytest.mark.extended
@pytest.mark.quiet
def test_nodes_stay_within_their_limit_through_loading_deletes_and_restarts(tmp_path, bulks):
    with Cluster(tmp_path, settings=limited(256)) as cluster:
        cluster.start().wait_feature_level(12)
        leader = cluster.leader()
        for number in range(shapes.TENANTS):
            assert leader.request("PUT", f"/v1/collections/tenant{number}", "{}", shapes.JSON).status in (200, 201)
        lease = leader.request("POST", "/v1/leases", '{"ttl": "10m"}', shapes.JSON).json()["lease"]

        def fill(some):
            stored, refusal = shapes.load(cluster.nodes, some)
            assert refusal, "the memory never filled up"
            assert refusal.json()["type"] == "urn:troupe:problem:memory-full"
            why = refusal.json()["detail"]
            assert re.search(r"n\d uses \d+ MiB of 256 MiB \(data \d+ MiB, text index \d+ MiB", why)
            wait_indexed(*cluster.nodes)
            print("logical MiB:", leader.status()["memory"]["logical_bytes"] // MIB)
            assert_within(LIMIT, *cluster.nodes)
            return stored

        stored = fill(bulks)
        assert leader.status()["memory"]["logical_bytes"] >= LIMIT / 10
        for node in cluster.nodes:
            assert node.request("GET", f"/v1/kv?key={stored[0]}0").status == 200
            assert node.request("POST", "/v1/leases/renew", f'{{"leases": [{lease}]}}', shapes.JSON).status == 200
        assert leader.request("POST", "/v1/snapshot", timeout=60).status == 200

        delete(cluster.follower(), stored[::2])
        wait_until(lambda: all(takes_writes(node) for node in cluster.nodes), 60, "writes resume")
        kept = set(stored[1::2])
        # How much it takes now depends on how far the indexes have reclaimed the deleted values.
        assert fill([bulk for bulk in reversed(bulks) if bulk[0] not in kept])
        keys = leader.status()["keys"]

        cluster.nodes[0].kill()
        assert [node.terminate(60) for node in cluster.nodes[1:]] == [0, 0]
        cluster.start(120)
        wait_indexed(*cluster.nodes)
        assert [node.status()["keys"] for node in cluster.nodes] == [keys] * 3
        assert_within(LIMIT, *cluster.nodes)


@pytest.mark.usefixtures("values_in_memory")
def test_a_follower_with_less_memory_stops_the_writes_of_all(tmp_path):
    settings = limited(4096)
    settings["search"] = {"text": False}
    with Cluster(tmp_path, settings=settings) as cluster:
        cluster.start().wait_feature_level(12)
        leader, small = cluster.leader(), cluster.follower()
        assert small.terminate() == 0
        set_limit(small, 96)
        small.start().wait_ready()
        wait_until(lambda: "of 96 MiB" in status_text(cluster), 10, "its limit is known")
        value = bytes(256 * 1024)
        answers = (leader.request("PUT", f"/v1/kv/k{number}", value, BYTES) for number in range(1000))
        refusal = next(answer for answer in answers if answer.status != 201)
        assert refusal.status == 507, refusal
        assert re.search(rf"{small.id} uses \d+ MiB of 96 MiB \(data", refusal.json()["detail"])
        wait_until(lambda: f"{small.id} is at its memory limit" in status_text(cluster), 10, "the status says so")
        wait_until(lambda: small.metrics()["troupe_memory_full"], 10, "the metric says so")
        metrics = small.metrics()
        assert metrics["troupe_memory_limit_bytes"] == 96 * MIB
        assert metrics['troupe_memory_resident_bytes{part="data"}'] > 96 * MIB / 10
        assert_within(96 * MIB, small)


@pytest.mark.usefixtures("values_in_memory")
def test_large_requests_to_a_full_node_stay_within_its_limit(tmp_path):
    with Cluster(tmp_path, size=1, settings=limited(128, memory_quota_bytes="1GiB")) as cluster:
        node = cluster.start().nodes[0]
        large = bytes(4 * MIB)
        assert node.request("PUT", "/v1/kv/large", large, BYTES).status == 201
        answers = (node.request("PUT", f"/v1/kv/k{number}", bytes(256 * 1024), BYTES) for number in range(1000))
        assert next(answer for answer in answers if answer.status != 201).status == 507

        many = json.dumps({"items": [{"key": str(number), "value": 1, "ttl": "1h"} for number in range(100_000)]})
        assert status_or_closed(node, "POST", "/v1/bulk", many, shapes.JSON) in (503, 507, None)
        dense = json.dumps({"delete": [0] * 300_000}, separators=",:")
        assert "no room for a body of" in node.request("POST", "/v1/bulk", dense, shapes.JSON).json()["detail"]
        with ThreadPoolExecutor(32) as pool:
            puts = pool.map(lambda _: status_or_closed(node, "PUT", "/v1/kv/more", large), range(32))
            assert set(puts) <= {503, 507, None}
        wait_until(lambda: node.request("GET", "/v1/kv/large").body == large, 10, "the large value is read")
        assert_within(128 * MIB, node)


def test_a_full_node_refuses_new_synonyms_but_lets_indexing_be_turned_off(tmp_path):
    with Cluster(tmp_path, size=1, settings=limited(128, memory_quota_bytes="1MiB")) as cluster:
        node = cluster.start().nodes[0]
        cluster.wait_feature_level(12)
        answers = (node.request("PUT", f"/v1/kv/k{number}", bytes(256 * 1024), BYTES) for number in range(1000))
        assert next(answer for answer in answers if answer.status != 201).status == 507
        assert node.request("PUT", "/v1/collections/c", '{"synonyms": ["a, b"]}', shapes.JSON).status == 507
        assert node.request("PUT", "/v1/collections/c", '{"index": false}', shapes.JSON).status in (200, 201)
        assert node.request("DELETE", "/v1/collections/c?expose_keys=true").status == 200


@pytest.mark.extended
def test_a_directory_that_was_filled_beyond_the_limit_serves_its_keys(tmp_path, bulks):
    # Deleted values count until their history ends, and without its index the node has room to keep that.
    settings = {**limited(4096), "storage": {"history_keep_time": "1s"}}
    with Cluster(tmp_path, size=1, settings=settings) as cluster:
        node = cluster.start().nodes[0]
        stored, _ = shapes.load([node], bulks[:160])
        wait_indexed(node)
        keys = node.status()["keys"]
        assert node.terminate(60) == 0

        set_limit(node, 144)
        node.start()
        wait_until(lambda: node.alive_or_fail() and node.status() and node.metrics()["troupe_search_index_missing"],
                   120, "the index is given up")
        assert node.status()["keys"] == keys
        assert node.request("GET", f"/v1/kv?key={stored[-1]}0").status == 200
        for target in ("/v1/search?q=orders", "/readyz"):
            answer = node.request("GET", target)
            assert answer.status == 503 and "memory_limit_bytes" in answer.json()["detail"], answer
        assert node.request("GET", "/readyz?for=kv").status == 200
        assert "n1 does not search, its indexes do not fit its memory limit" in status_text(cluster)

        delete(node, [prefix for prefix in stored if not prefix.startswith("log/")])
        node.wait_ready(120)
        assert node.request("GET", "/v1/search?q=orders").json()["total"] == node.status()["keys"]
        assert_within(144 * MIB, node)


@pytest.mark.extended
def test_a_follower_installs_a_snapshot_although_two_states_do_not_fit(tmp_path):
    settings = limited(160, memory_quota_bytes="100MiB")
    settings["storage"] = {"snapshot_keep_entries": 0, "segment_bytes": "4MiB"}
    with Cluster(tmp_path, settings=settings) as cluster:
        cluster.start()
        leader, follower = cluster.leader(), cluster.follower()

        def write_all(byte):
            value = byte * 256 * 1024
            for key in (f"/v1/kv/k{number}" for number in range(220)):
                wait_until(lambda key=key: leader.request("PUT", key, value, BYTES).status < 300, 30, "a put")

        write_all(b"1")
        cluster.wait_settled()
        away = follower.applied_index()
        assert follower.terminate() == 0
        write_all(b"2")

        def compacted():
            leader.request("DELETE", "/v1/kv/absent")  # a new snapshot needs a new entry
            assert leader.request("POST", "/v1/snapshot", timeout=30).status == 200
            return leader.status()["first_index"] > away + 1

        wait_until(compacted, 60, "the log is compacted")
        follower.start()
        cluster.wait_settled()
        assert "two states do not fit" in follower.log_path.read_text()
        assert follower.request("GET", "/v1/kv/k219?consistency=stale").body == b"2" * 256 * 1024
        follower.wait_ready()
        assert_within(160 * MIB, *cluster.nodes)
