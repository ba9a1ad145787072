"""What a console reads: directories, the versions of a key, the other members, and the last hour."""

import pytest
from support.access import start_with_access_control
from support.cluster import Cluster
from support.deadline import wait_until

from troupe import DatabaseClient, Directory


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("listings"), settings={"limits": {"range_items": 3}}) as made:
        yield made.start()


def test_a_directory_is_listed_over_several_pages(client):
    client.bulk_set({key: 1 for key in ("a/1", "a/b/1", "a/b/c/2", "a/c", "a/d/", "a/e", b"a/\xff/1", "a0", "b/1")})
    listed = [one if isinstance(one, Directory) else one.key for one in client.list_directory("a/")]
    assert listed == ["a/1", Directory("a/b/", 2), "a/c", Directory("a/d/", 1), "a/e", Directory(b"a/\xff/", 1)]
    assert next(iter(client.list_directory())) == Directory("a/", 7)


def test_options_that_conflict_with_a_delimiter_are_refused(cluster):
    node = cluster.nodes[0]
    for key in ("x/1", "x/2"):
        cluster.write(key, "v")
    cursor = node.request("GET", "/v1/kv?prefix=x/&delimiter=/&limit=1").json()["cursor"]
    assert node.request("GET", f"/v1/kv?prefix=x/&delimiter=/&cursor={cursor}").json()["items"][0]["key"] == "x/2"
    for query in ("delimiter=", "delimiter=/&reverse=true", "delimiter=/&revision=1", "delimiter=/&count=true",
                  f"cursor={cursor}", f"prefix=x/&delimiter=-&cursor={cursor}",
                  f"prefix=x&delimiter=/&cursor={cursor}"):
        answer = node.request("GET", f"/v1/kv?{query}")
        assert answer.status == 400 and "delimiter" in answer.json()["detail"], query


def test_versions_are_listed_newest_first(client):
    key = f"versions of {type(client).__name__}"
    first = client.set(key, {"n": 1})
    client.delete(key)
    client.set(key, b"\xff", ttl="1ms")
    wait_until(lambda: client.get(key) is None, 30, "the key expires")
    client.set(key, "text")
    versions = list(client.versions(key))
    assert [(one.kind, one.item and one.item.value) for one in versions] == [
        ("put", "text"), ("expire", None), ("put", b"\xff"), ("delete", None), ("put", {"n": 1})]
    assert versions[-1].revision == first
    assert not list(client.versions("never written"))


def test_listings_need_permission(make_cluster):
    cluster = start_with_access_control(make_cluster(size=1))
    with DatabaseClient(nodes=cluster.addresses, token=cluster.token) as admin:
        admin.put_role("shop", read=["shop/"])
        admin.put_user("till", roles=["shop"])
        till = {"Authorization": f"Bearer {admin.create_token('till').secret}"}
    for target, status in (("kv?prefix=shop/&delimiter=/", 200), ("kv?delimiter=/", 403), ("versions?key=shop/1", 200),
                           ("versions?key=staff/1", 403), ("metrics/recent", 403)):
        assert cluster.nodes[0].request("GET", f"/v1/{target}", headers=till).status == status, target


def test_recent_metrics_have_request_rates_and_sync_latencies(cluster):
    node = cluster.nodes[0]

    def busy_sample():
        cluster.write("sampled", "v")
        samples = node.request("GET", "/v1/metrics/recent").json()["samples"]
        return next((one for one in samples if one["requests_per_second"] and one["sync_p50_ms"]), None)

    sample = wait_until(busy_sample, 60, "a sample with writes")
    assert 0 < sample["request_p50_ms"] <= sample["request_p99_ms"]
    assert sample not in node.request("GET", f"/v1/metrics/recent?after={sample['time_ms']}").json()["samples"]


def test_a_follower_describes_all_members(make_cluster):
    cluster = make_cluster().start()
    follower = cluster.follower()

    def usage_is_known():
        usages = [member.get("usage") for member in follower.status()["members"]]
        return all(usage and usage["resident_bytes"] and usage["disk_size_bytes"] for usage in usages)

    def health():
        status = follower.status()
        return status.get("leader_health", status["health"])

    wait_until(usage_is_known, 30, "the members report")
    wait_until(lambda: health()["status"] == "healthy", 30, "the leader reports")
    lost = next(node for node in cluster.nodes if node not in (follower, cluster.leader()))
    lost.kill()
    wait_until(lambda: {"id": lost.id, "state": "unreachable"} in
               [{"id": one["id"], "state": one["state"]} for one in health()["members"]], 30, "the loss shows")
    wait_until(lambda: not usage_is_known(), 30, "its usage is forgotten")
