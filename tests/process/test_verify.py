"""Comparisons of real replicas, of which one is made to differ by a change of its snapshot."""

import json
import re
import struct
import subprocess
import threading

import pytest
from support.access import ask, new_user, start_with_access_control
from support.cli import NO, OK, Cli, peers
from support.deadline import wait_until
from test_backup import crc32c
from test_continuous_backup import backup_of, wait_archived


def results(cli):
    code, out, err = cli("--output", "json", "verify")
    found = {node["id"]: node["result"] for node in json.loads(out or "{}").get("nodes", [])}
    assert code == (OK if set(found.values()) == {"agrees"} else NO), err
    return found


def change_value(node, old, new):
    """Restarts the node with another value in an intact snapshot, as a bug in applying an entry would leave it."""
    assert node.request("POST", "/v1/snapshot").status == 200
    node.terminate()
    file = max((node.data_dir / "snapshots").glob("*[0-9].????"))
    rest, changed = file.read_bytes(), b""
    assert old in rest
    while rest:
        size = 16 + struct.unpack_from("<I", rest, 4)[0]
        frame, rest = rest[4:size].replace(old, new), rest[size:]
        if not rest:
            frame = frame[:-4] + struct.pack("<I", crc32c(changed))
        changed += struct.pack("<I", crc32c(frame)) + frame
    file.write_bytes(changed)
    node.start().wait_ready()


def let_n1_lead_all(cluster):
    """A restarted node can win an election before its last link is up, and a comparison needs the link."""
    Cli(peers(cluster)).ok("transfer", "n1")
    cluster.wait_settled()


def hashkv(node, *arguments):
    done = subprocess.run(["etcdctl", "--endpoints", node.etcd_address, "endpoint", "hashkv", "-w", "json", *arguments],
                          capture_output=True, text=True, timeout=30)
    return json.loads(done.stdout)[0]["HashKV"]["hash"] if done.returncode == 0 else done.stderr


def test_equal_replicas_agree_while_writes_go_on(make_cluster):
    cluster = make_cluster().start()
    ended = threading.Event()

    def write():
        while not ended.is_set():
            cluster.write("key", "value")

    writer = threading.Thread(target=write)
    writer.start()
    try:
        for address in peers(cluster) * 3:
            assert results(Cli([address])) == {"n1": "agrees", "n2": "agrees", "n3": "agrees"}
    finally:
        ended.set()
        writer.join()
    gone = cluster.follower()
    gone.kill()
    code, out, _ = Cli(peers(cluster))("verify")
    assert code == NO and out.startswith(b"2 of 3 nodes agree at log index ")
    assert f"{gone.id}  not compared: it is unreachable".encode() in out


@pytest.mark.quiet
def test_a_leader_that_differs_is_quarantined_and_keeps_voting(make_cluster):
    cluster = make_cluster(etcd=True).start()
    cli = Cli(peers(cluster))
    odd, second, third = cluster.nodes
    cli.ok("put", "price", "one hundred")
    cluster.wait_settled()
    assert hashkv(odd) == hashkv(second) == hashkv(second, "--rev", "2") != hashkv(second, "--rev", "1")
    assert "future revision" in hashkv(second, "--rev", "3")
    change_value(odd, b"one hundred", b"two hundred")
    assert hashkv(odd) != hashkv(second)
    let_n1_lead_all(cluster)

    assert results(cli) == {"n1": "quarantined", "n2": "agrees", "n3": "agrees"}
    wait_until(lambda: cluster.leader() is not odd, 20, "another leader")
    for target in "/v1/kv/price", "/v1/kv/price?consistency=stale", "/readyz":
        answer = odd.request("GET", target)
        assert answer.status == 503 and b"differs from that of the majority" in answer.body, target
    assert Cli(peers(cluster)).ok("get", "price") == b"one hundred"
    code, out, _ = cli("status")
    assert code == NO and out.startswith(b"DEGRADED: the data of n1 differs from that of the majority, replace n1")
    wait_until(lambda: odd.metrics()["troupe_replica_quarantined"] == 1, 20, "the metric")
    alarms = subprocess.run(["etcdctl", "--endpoints", second.etcd_address, "alarm", "list"], capture_output=True)
    assert b"CORRUPT" in alarms.stdout

    odd.kill()
    odd.start()
    wait_until(lambda: odd.status(), 20, "n1 answers")
    assert odd.request("GET", "/v1/kv/price?consistency=stale").status == 503
    third.kill()
    cluster.write("made with the vote of n1", "yes", timeout=40)
    wait_until(lambda: cluster.leader() is second, 20, "n2 leads")
    wait_until(lambda: second.status()["members"][0].get("replica"), 20, "n2 knows of n1")
    assert results(cli) == {"n1": "quarantined", "n2": "agrees", "n3": "not compared"}

    third.start().wait_ready()
    odd.kill()
    odd.data_dir.rename(odd.data_dir.with_name("kept for study"))
    odd.extra = ["--join"]
    odd.start()
    wait_until(lambda: cluster.leader().status()["waiting"], 20, "n1 waits")
    assert cli("member", "replace", "n1")[0] == OK
    assert set(results(cli).values()) == {"agrees"}
    wait_until(lambda: cli("status")[0] == OK, 20, "a healthy cluster")


@pytest.mark.quiet
def test_a_new_full_backup_is_made_after_one_from_a_diverged_node(make_cluster, tmp_path):
    target = tmp_path / "target"
    cluster = make_cluster(settings={"backup": {"target": str(target), "log_every": "100ms"}}).start()
    cli, odd = Cli(peers(cluster)), cluster.nodes[0]
    cli.ok("put", "price", "one hundred")
    cluster.wait_settled()
    wait_archived(cluster)
    good = set(target.glob("*/full/*Z"))
    odd.config_path = cluster.folder / "eager.toml"
    odd.config_path.write_text(cluster.config_path.read_text().replace("[backup]\n", '[backup]\nevery = "1s"\n'))
    change_value(odd, b"one hundred", b"two hundred")
    let_n1_lead_all(cluster)
    wait_until(lambda: set(target.glob("*/full/*Z")) - good, 20, "n1 uploads its state")

    assert results(cli)["n1"] == "quarantined"
    since = odd.status()["compared_time"]
    wait_until(lambda: (backup_of(cluster)["full_backup_time"] or "") > since, 30, "a new full backup")
    *wrong, _ = sorted(set(target.glob("*/full/*Z")) - good)
    code, out, _ = cli("backups", "verify", str(target))
    assert code == NO and re.findall(r"PROBLEM: (\S+)", out.decode()) == [str(f.relative_to(target)) for f in wrong]
    for file in wrong:
        file.unlink()
    assert b"intact" in cli.ok("backups", "verify", str(target))


def test_a_divergence_without_a_majority_raises_an_alarm_and_all_nodes_keep_serving(make_cluster):
    cluster = make_cluster(size=2, settings={"storage": {"verify_every": "1s"}}).start()
    cli = Cli(peers(cluster))
    cli.ok("put", "price", "one hundred")
    cluster.wait_settled()
    change_value(cluster.nodes[0], b"one hundred", b"two hundred")
    wait_until(lambda: all(node.metrics()["troupe_replica_differs"] for node in cluster.nodes), 30, "the alarm")
    assert all(node.ready() for node in cluster.nodes)
    assert b"differs from that of other nodes" in cli("status")[1]

    change_value(cluster.nodes[0], b"two hundred", b"one hundred")
    wait_until(lambda: cli("status")[0] == OK, 30, "the alarm ends")
    wait_until(lambda: not any((node.data_dir / "diverged").exists() for node in cluster.nodes), 20, "its files go")


def test_a_comparison_needs_the_permission_monitor(make_cluster):
    cluster = start_with_access_control(make_cluster(size=1))
    node = cluster.nodes[0]
    for role, status in ({"cluster": ["monitor"]}, 200), ({"read": [""]}, 403):
        token = new_user(cluster, **role)["token"]
        assert ask(node, token, "POST /v1/cluster/verify").status == status
        assert ask(node, None, "POST /v3/maintenance/hashkv", {}, headers={"Authorization": token}).status == status


def test_the_audit_log_names_who_did_what(make_cluster, tmp_path):
    cluster = start_with_access_control(make_cluster(size=1))
    node, cli = cluster.nodes[0], Cli(peers(cluster))
    user = new_user(cluster, read=["shop/"], write=["shop/"], cluster=["collections"])
    by = f"by={user['user']}/{user['id']}"
    ask(node, user["token"], "PUT /v1/kv/shop/a", "x", 201)
    cli.ok("backup", str(tmp_path / "file\nwith a line break"))
    ask(node, user["token"], "PUT /v1/collections/shop", {"prefix": "shop/"})
    ask(node, user["token"], "DELETE /v1/kv?prefix=shop/", status=200)
    cli.ok("restore", str(tmp_path / "file\nwith a line break"), "--prefix", "shop/", "--replace")
    ask(node, user["token"], "DELETE /v1/kv?prefix=billing/", status=403)
    ask(node, user["token"], "PUT /v1/kv/secret%0Aaudit:", "x", 403)
    for _ in range(100):
        ask(node, None, "GET /v1/kv/shop/a", status=401)
    ask(node, user["token"], "GET /v1/kv/secret", status=403)
    ask(node, user["token"], "POST /v1/txn", {"success": [{"get": {"key": "in a transaction"}}]}, 403)
    ask(node, new_user(cluster, read=["shop/"])["token"], "GET /v1/cluster", status=403)

    log = node.process.log(100_000)
    assert "lacks the permission monitor" not in log
    for line in [
        r"by=\(member\) takes a backup at log index \d+",
        rf"entry=\d+ {by} put collection shop .*",
        rf'entry=\d+ {by} deleted 1 key from "shop/" to "shop0" at revision 2',
        r'by=\(member\) begins to restore revision 1 of ".*file\\x0[aA]with a line break" with the prefix "shop/", '
        "replacing keys",
        rf'{by} was refused: the user \S+ may not write all keys from "billing/" to "billing0"',
        rf'{by} was refused: the user \S+ may not write the key "secret\\x0[aA]audit:"',
        rf'{by} was refused: the user \S+ may not read the key "secret"',
        rf'{by} was refused: the user \S+ may not read the key "in a transaction"',
    ]:
        assert re.search(f"audit: {line}$", log, re.MULTILINE), line
    assert 20 <= log.count("audit: by=(anonymous) was refused") < 100
    wait_until(lambda: "more requests were refused" in node.process.log(), 20, "the count of the rest")
