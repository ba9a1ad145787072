"""Nodes with their values in RocksDB."""

import contextlib
import json
import random
import re
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from support.cluster import http_connection, program
from support.deadline import wait_until

ON_DISK = 'values = "disk"\nvalue_cache_bytes = "4KiB"\n'
SETTINGS = {"storage": {"values": "disk", "value_cache_bytes": "4KiB", "snapshot_keep_entries": 0}}
VALUES = {f"k{n}": json.dumps({"name": f"word{n}", "noise": random.Random(n).randbytes(4_000).hex()}).encode()
          for n in range(20)}
BYTES = {"Content-Type": "application/octet-stream"}
JSON = {"Content-Type": "application/json"}


def troupe(*arguments, code=0, before=()):
    done = subprocess.run([*before, program("troupe"), *map(str, arguments)], capture_output=True, text=True,
                          timeout=60, check=False)
    assert done.returncode == code, done
    return done.stdout + done.stderr


def load(node):
    for key, value in VALUES.items():
        assert node.request("PUT", f"/v1/kv/{key}", value, JSON).status == 201
    wait_until(lambda: node.request("POST", "/v1/snapshot") and kinds(node) == [".keys"], 30, "a sparse snapshot")


def put_large(node, count):
    for number in range(count):
        assert node.request("PUT", f"/v1/kv/big{number}", bytes(8 << 20), BYTES).status == 201


def kinds(node):
    return [file.suffix for file in (node.data_dir / "snapshots").iterdir()]


def check(node):
    assert {key: node.request("GET", f"/v1/kv/{key}").body for key in VALUES} == VALUES
    hits = node.request("GET", "/v1/search?q=word7&typos=false").json()["hits"]
    assert [hit["value"] for hit in hits] == [json.loads(VALUES["k7"])]


def use_memory(node, more=""):
    node.config_path = node.cluster.folder / "memory.toml"
    node.config_path.write_text(node.cluster.config_path.read_text().replace(ON_DISK, "") + more)


@pytest.fixture
def node(make_cluster):
    one = make_cluster(size=1, settings=SETTINGS).start().nodes[0]
    load(one)
    return one


def test_a_restart_moves_the_values_between_disk_and_memory_in_both_directions(node):
    check(node)
    misses = 'troupe_values_reads_total{result="miss"}'  # It appears with the first report.
    wait_until(lambda: node.metrics().get(misses, 0) >= len(VALUES), 30, "misses")
    assert "on disk, cache" in troupe("--endpoints", f"127.0.0.1:{node.peer_port}", "status")
    node.kill()
    use_memory(node)
    (node.data_dir / "values/foreign").touch()
    check(node.start().wait_ready())
    assert kinds(node) == [".snap"] and [file.name for file in (node.data_dir / "values").iterdir()] == ["foreign"]
    node.kill()
    node.start().wait_ready().kill()
    (node.data_dir / "values/foreign").unlink()
    node.config_path = node.cluster.config_path
    check(node.start().wait_ready())
    wait_until(lambda: kinds(node) == [".keys"], 30, "the complete snapshot is replaced")
    assert node.terminate() == 0


def test_a_switch_to_memory_is_refused_if_the_values_do_not_fit(node):
    put_large(node, 7)
    assert node.request("POST", "/v1/snapshot").status == 200
    node.kill()
    use_memory(node, '[limits]\nmemory_limit_bytes = "64MiB"\n')
    assert node.start().process.wait(30) == 2 and "does not fit in memory" in node.process.log()
    node.config_path = node.cluster.config_path
    check(node.start().wait_ready())


def test_deleted_values_leave_the_disk(make_cluster):
    node = make_cluster(size=1, settings={"storage": {"values": "disk", "history_keep_time": "1s"}}).start().nodes[0]
    put_large(node, 5)
    load(node)
    stored = set(node.data_dir.glob("values/*.sst"))
    assert node.request("DELETE", "/v1/kv?prefix=big").status == 200
    wait_until(lambda: stored - set(node.data_dir.glob("values/*.sst")), 30, "tables are removed")
    check(node)


def test_the_quota_logged_at_startup_is_the_one_in_force(node):
    number, unit = re.search(r"memory_quota=(\d+)([MGT])iB", node.log_path.read_text()).groups()
    quota = int(number) << {"M": 20, "G": 30, "T": 40}[unit]
    wait_until(lambda: node.status()["memory"]["quota_bytes"] == quota, 30, "it counts")


def status_of_answer(connection):
    with contextlib.closing(connection):
        answer = connection.getresponse()
        answer.read()
        return answer.status


@pytest.mark.extended
@pytest.mark.parametrize("work", ["replay", "ranges", "transactions", "writing transactions", "etcd"])
def test_more_data_than_memory_is_read_within_the_limit(make_cluster, work):
    settings = {"storage": {"values": "disk"}, "limits": {"memory_limit_bytes": "160MiB"}}
    node = make_cluster(size=1, settings=settings, etcd=True).start().nodes[0]
    for number in range(200):
        wait_until(lambda: node.request("PUT", f"/v1/kv/big{number}", bytes(1 << 20), BYTES).status < 300, 30, "a put")
    if work == "replay":
        node.kill()
        node.start().wait_ready(60)
    elif work == "ranges":
        with ThreadPoolExecutor(64) as pool:
            answers = set(pool.map(lambda n: node.request("GET", f"/v1/kv?start=big{n}", timeout=60).status, range(64)))
        assert 200 in answers and answers <= {200, 429, 503}
    elif work.endswith("transactions"):
        connections = [http_connection(node.http_port, 60) for _ in range(64)]
        node.process.halt()  # so that all arrive together
        for first, connection in enumerate(connections):
            operations = [{"get": {"key": f"big{first * 3 + n}"}} for n in range(10)]
            operations += [{"put": {"key": "small", "value": 1}}] if work.startswith("writing") else []
            connection.request("POST", "/v1/txn", json.dumps({"success": operations}), JSON)
        node.process.popen.send_signal(signal.SIGCONT)
        with ThreadPoolExecutor(64) as pool:
            answers = set(pool.map(status_of_answer, connections))
        assert 200 in answers and answers <= {200, 429, 503}
    else:
        done = subprocess.run(["etcdctl", "--endpoints", node.etcd_address, "--command-timeout=60s", "get", "--prefix",
                               "big"], capture_output=True, timeout=90, check=False)
        assert b"read it with a limit" in done.stderr
    peak = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[1]
    assert int(peak) >> 10 < 160


def test_a_backup_has_the_values_and_a_snapshot_file_is_refused(node, tmp_path):
    troupe("--endpoints", f"127.0.0.1:{node.peer_port}", "backup", tmp_path / "backup")
    assert f"{len(VALUES)} keys" in troupe("backups", "verify", tmp_path / "backup")
    assert "is no backup" in troupe("backups", "verify", *(node.data_dir / "snapshots").iterdir(), code=2)


@pytest.mark.parametrize("has_room", [True, False])
def test_a_restore_with_little_memory_uses_temporary_files(node, tmp_path, has_room):
    if subprocess.run(["unshare", "--mount", "true"], capture_output=True, check=False).returncode != 0:
        pytest.skip("needs a mount namespace")
    put_large(node, 3)
    troupe("--endpoints", f"127.0.0.1:{node.peer_port}", "backup", tmp_path / "backup")
    node.kill()
    node.data_dir.rename(tmp_path / "old")
    small = ("mount -t tmpfs limits /sys/fs/cgroup && cd /sys/fs/cgroup && mkdir memory && "
             'echo 9000000 | tee memory.max > memory/memory.limit_in_bytes && exec "$@"')
    temporary = tmp_path if has_room else tmp_path / "none"
    said = troupe("restore", "--snapshot", tmp_path / "backup", "--new-dir", node.data_dir, "--node", node.id,
                  "--peer", f"127.0.0.1:{node.peer_port}", "--http", node.address,
                  before=["unshare", "--mount", "sh", "-c", small, "sh", "env", f"TMPDIR={temporary}"])
    assert ("set TMPDIR" in said) != has_room and not list(tmp_path.glob("troupe-values-*"))
    check(node.start().wait_ready())
    assert node.request("GET", "/v1/kv/big0").body == bytes(8 << 20)


def test_a_follower_that_has_caught_up_gives_a_backup_and_can_be_recovered(make_cluster, tmp_path):
    cluster = make_cluster(settings=SETTINGS).start()
    cluster.wait_feature_level(19)
    away = cluster.follower()
    away.kill()
    lacks = cluster.leader().status()["commit_index"] + 1
    load(cluster.leader())

    def has_cut_its_log():
        cluster.write("more", b"x")
        return all([one.request("POST", "/v1/snapshot") and one.status()["first_index"] > lacks
                    for one in cluster.running()])

    wait_until(has_cut_its_log, 60, "the follower needs a snapshot")
    check(away.start().wait_ready())
    wait_until(lambda: kinds(away) == [".keys"], 30, "the leader's snapshot is replaced")
    troupe("--endpoints", f"127.0.0.1:{away.peer_port}", "backup", tmp_path / "backup")
    assert "DAMAGED" not in away.log_path.read_text()
    cluster_id = away.status()["cluster_id"]
    for one in cluster.nodes:
        one.kill()
    troupe("recover", "--data-dir", away.data_dir.rename(tmp_path / "old"), "--new-dir", away.data_dir,
           "--confirm", cluster_id)
    check(away.start().wait_ready())


@pytest.mark.parametrize("lose", [lambda file: file.unlink(), lambda file: file.write_bytes(bytes(4_096))])
def test_a_node_without_its_log_is_recovered_from_its_snapshot(node, tmp_path, lose):
    cluster_id = node.status()["cluster_id"]
    node.kill()
    old = node.data_dir.rename(tmp_path / "old")
    for segment in (old / "wal").iterdir():
        lose(segment)
    assert "are lost" in troupe("recover", "--data-dir", old, "--new-dir", node.data_dir, "--confirm", cluster_id)
    check(node.start().wait_ready())


def test_a_store_without_its_current_file_prevents_the_start_and_is_left_intact(node, tmp_path):
    node.kill()
    current = node.data_dir / "values/CURRENT"
    current.rename(tmp_path / "kept")
    assert [node.start().process.wait(30) for _ in range(2)] == [3, 3]
    (tmp_path / "kept").rename(current)
    check(node.start().wait_ready())


def test_a_damaged_value_fails_reads_and_a_patch_of_it_stops_the_node(node):
    node.request("GET", "/v1/search?q=word7")  # the indexer has read all
    for table in (node.data_dir / "values").glob("*.sst"):
        if table.stat().st_size > 4_000:
            with open(table, "r+b") as file:
                file.seek(1_000)
                file.write(b"damage")
    wait_until(lambda: node.metrics().get('troupe_values_reads_total{result="failed"}'), 30, "the background check")
    for target in ("/v1/kv/k0", "/v1/kv?prefix=k", "/v1/search?q=word0"):
        answer = node.request("GET", target)
        assert answer.status == 503 and b"cannot be read" in answer.body, target
    patch = {"Content-Type": "application/merge-patch+json"}
    try:
        assert node.request("PATCH", "/v1/kv/k0", b'{"a":1}', patch).status >= 503
    except ConnectionError:
        pass  # it has ended before it answered
    assert node.process.wait(30) == 3 and "cannot be read" in node.process.log()
