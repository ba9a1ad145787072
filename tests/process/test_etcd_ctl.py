"""Debian's etcdctl against three nodes."""

import re
import signal

import pytest
from support.cluster import Cluster
from support.deadline import wait_until
from support.etcd_clients import Etcdctl


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("etcdctl"), etcd=True) as made:
        yield made.start()


@pytest.fixture
def ctl(cluster):
    return Etcdctl(*(node.etcd_address for node in cluster.nodes))


def test_etcdctl_puts_gets_and_deletes_keys(ctl):
    for name, value in (("a", "3"), ("b", "1"), ("c", "2")):
        assert ctl("put", f"kv/{name}", value) == ["OK"]
    revision = ctl.json("get", "kv/a")["header"]["revision"]
    assert ctl("put", "kv/a", "--prev-kv", stdin=b"two\nlines") == ["OK", "kv/a", "3"]
    assert ctl("get", "kv/a") == ["kv/a", "two", "lines"]
    assert ctl("get", "kv/a", f"--rev={revision}", "--print-value-only") == ["3"]
    assert ctl("get", "kv/", "--prefix", "--sort-by=VALUE", "--limit=2") == ["kv/b", "1", "kv/c", "2"]
    assert ctl("get", "kv/a", "kv/c", "--order=DESCEND", "--keys-only") == ["kv/b", "", "kv/a", ""]
    assert "future revision" in ctl.refusal("get", "kv/a", f"--rev={revision + 100}")
    assert ctl("del", "kv/b", "--prev-kv") == ["1", "kv/b", "1"]
    assert ctl("del", "kv/", "--prefix") == ["2"]
    assert ctl("get", "kv/", "--prefix") == []


def test_etcdctl_txn_takes_the_branch_that_its_compare_selects(ctl):
    script = b'create("txn") = "0"\n\nput txn first\n\nget txn\n\n'
    assert ctl("txn", stdin=script) == ["SUCCESS", "", "OK"]
    assert ctl("txn", stdin=script) == ["FAILURE", "", "txn", "first"]


def test_etcdctl_watches_changes_and_compacts_the_history(ctl):
    first = ctl.json("put", "watch/a", "1")["header"]["revision"]
    with ctl.start("watch", "watch/", "--prefix", "--prev-kv", f"--rev={first}") as watch:
        assert [watch.next() for _ in range(3)] == ["PUT", "watch/a", "1"]
        ctl("put", "watch/a", "2")
        ctl("del", "watch/a")
        assert [watch.next() for _ in range(10)] == ["PUT", "watch/a", "1", "watch/a", "2",
                                                     "DELETE", "watch/a", "2", "watch/a", ""]
    assert ctl("compaction", str(first + 2), "--physical") == [f"compacted revision {first + 2}"]
    assert "has been compacted" in ctl.refusal("get", "watch/a", f"--rev={first}")


def test_etcdctl_grants_renews_and_revokes_a_lease(ctl):
    lease, = re.fullmatch(r"lease (\w+) granted with TTL\(600s\)", ctl("lease", "grant", "600")[0]).groups()
    ctl("put", "leased", "x", f"--lease={lease}")
    shown, = ctl("lease", "timetolive", lease, "--keys")
    assert re.search(r"TTL\(600s\), remaining\((5\d\d|600)s\), attached keys\(\[leased\]\)", shown)
    assert ctl("lease", "keep-alive", lease, "--once") == [f"lease {lease} keepalived with TTL(600)"]
    assert lease in ctl("lease", "list")
    with ctl.start("lease", "keep-alive", lease) as renewals:
        assert renewals.next() == f"lease {lease} keepalived with TTL(600)"
    assert ctl("lease", "revoke", lease) == [f"lease {lease} revoked"]
    assert ctl("get", "leased") == []
    assert ctl("lease", "timetolive", lease) == [f"lease {lease} already expired"]
    assert "requested lease not found" in ctl.refusal("put", "leased", "x", f"--lease={lease}")


def test_etcdctl_lock_admits_one_holder_at_a_time(ctl, tmp_path):
    inside = f"mkdir {tmp_path}/inside && sleep 0.1 && rmdir {tmp_path}/inside && echo alone"
    holders = [ctl.start("lock", "mutex", "--", "sh", "-c", inside) for _ in range(5)]
    try:
        assert [holder.next() for holder in holders] == ["alone"] * 5
        assert [holder.popen.wait(30) for holder in holders] == [0] * 5
    finally:
        for holder in holders:
            holder.close()
    assert ctl("get", "mutex", "--prefix") == []


def test_etcdctl_elect_passes_leadership_to_the_next_candidate(ctl):
    with ctl.start("elect", "office", "first") as first:
        assert first.next().startswith("office/") and first.next() == "first"
        with ctl.start("elect", "office", "second") as second, ctl.start("elect", "office", "--listen") as listener:
            assert [listener.next() for _ in range(2)] == first.messages
            wait_until(lambda: ctl.json("get", "office/", "--prefix")["count"] == 2, 30, "the second candidate")
            assert second.messages == []
            first.popen.send_signal(signal.SIGINT)
            assert second.next().startswith("office/") and second.next() == "second"
            assert [listener.next() for _ in range(2)] == second.messages


def test_etcdctl_shows_the_members_with_their_status_and_health(cluster):
    ctl = Etcdctl(cluster.follower().etcd_address)
    members = {member["name"]: member for member in ctl.json("member", "list")["members"]}
    assert {name: member["clientURLs"] for name, member in members.items()} == {
        node.id: [f"http://{node.etcd_address}"] for node in cluster.nodes}
    assert [line.split(", ")[1] for line in ctl("member", "list")] == ["started"] * 3
    statuses = {one["Endpoint"]: one["Status"] for one in ctl.json("endpoint", "status", "--cluster")}
    for node in cluster.nodes:
        status = statuses[f"http://{node.etcd_address}"]
        assert status["header"]["member_id"] == members[node.id]["ID"]
        assert status["leader"] == members[cluster.leader().id]["ID"]
        assert status["dbSize"] > 0 and status["raftIndex"] > 0 and status["raftTerm"] > 0
    assert len({status["header"]["cluster_id"] for status in statuses.values()}) == 1
    health = ctl.run("endpoint", "health", "--cluster")
    assert health.returncode == 0 and (health.stdout + health.stderr).count(b"is healthy") == 3, health


@pytest.mark.quiet
def test_etcdctl_move_leader_transfers_the_leadership(cluster, ctl):
    target = cluster.follower()
    member, = (one["ID"] for one in ctl.json("member", "list")["members"] if one["name"] == target.id)
    assert ctl("move-leader", f"{member:x}")[0].endswith(f" to {member:x}")
    wait_until(lambda: cluster.leader() is target, 20, "the new leader")
    assert "bad leader transferee" in ctl.refusal("move-leader", "1234")


def test_etcdctl_defrag_succeeds_and_no_alarm_is_listed(ctl):
    assert [line.partition("[")[0] for line in ctl("defrag")] == ["Finished defragmenting etcd member"] * 3
    assert ctl("alarm", "list") == []


@pytest.mark.parametrize("arguments, instead", [
    ("member remove 1234", "troupe member"), ("member promote 1234", "troupe member"),
])
def test_an_unimplemented_etcdctl_command_names_its_replacement(cluster, arguments, instead):
    said = Etcdctl(cluster.nodes[0].etcd_address).refusal(*arguments.split())
    assert "Unimplemented" in said and instead in said
