"""Read replicas join, leave and return by themselves."""

import shutil
import subprocess

import pytest
from support.cluster import Node, program
from support.deadline import wait_until
from support.ports import free_port
from test_members import must, troupe

SETTINGS = {"read_replicas": {"allow": True, "remove_after": "4s"}, "storage": {"snapshot_keep_entries": 0}}


class Replica(Node):
    def start(self, more=""):
        file = self.cluster.folder / "replica.toml"
        file.write_text(self.config_path.read_text() + more)
        return self.launch([program("trouped"), f"--config={file}", "--read-replica", f"--node-id={self.id}",
                            f"--port={self.http_port}", f"--peer-port={self.peer_port}", f"--data-dir={self.data_dir}"])


@pytest.fixture
def make_pair(make_cluster):
    def make(settings):
        cluster = make_cluster(size=1, settings=settings).start()
        cluster.nodes.append(Replica(cluster, "r1", free_port(), free_port()))
        return cluster.nodes

    return make


def replicas_of(voter):
    return [member["id"] for member in voter.status()["members"] if member.get("read_replica")]


def finds_a_new_write(replica, word):
    replica.wait_ready(60).cluster.write(word, word.encode())
    return [hit["key"] for hit in replica.request("GET", f"/v1/search?q={word}").json()["hits"]] == [word]


def test_a_replica_returns_with_its_old_directory_or_an_empty_one(make_pair):
    voter, replica = make_pair(SETTINGS)
    assert finds_a_new_write(replica.start(), "apple") and replicas_of(voter) == ["r1"]
    assert replica.request("POST", "/v1/snapshot").status == 200 and replica.terminate() == 0
    must(troupe(voter.cluster, "verify"))
    wait_until(lambda: not replicas_of(voter), 30, "it is removed")
    assert voter.request("POST", "/v1/snapshot").status == 200
    assert finds_a_new_write(replica.start(), "banana") and "starts again" in replica.log_path.read_text()
    assert replica.terminate() == 0
    shutil.rmtree(replica.data_dir)
    assert finds_a_new_write(replica.start(), "cherry") and replica.status()["keys"] == 3


def test_a_replica_joins_only_if_the_configuration_of_the_leader_allows_it(make_pair):
    voter, replica = make_pair({})
    replica.start("[read_replicas]\nallow = true\n")
    wait_until(lambda: "if its file has [read_replicas] allow" in replica.process.log(), 30, "the reason")
    with pytest.raises(AssertionError):
        wait_until(lambda: replicas_of(voter), 2.5, "two rounds of the leader")
    assert not replica.ready()
    assert replica.request("POST", "/v3/cluster/member/list", b"{}").status == 503


@pytest.mark.usefixtures("values_in_memory")
def test_a_replica_that_runs_out_of_memory_stops_and_writes_go_on(make_pair):
    voter, replica = make_pair(SETTINGS)
    replica.start('[limits]\nmemory_limit_bytes = "96MiB"\nmemory_quota_bytes = "1MiB"\n').wait_ready(60)
    wait_until(lambda: replica.status()["memory"]["quota_bytes"] > 1 << 20, 30, "it shows the voter's quota")
    for number in range(100):
        answer = voter.request("PUT", f"/v1/kv/{number}", bytes(1 << 20), {"Content-Type": "application/octet-stream"})
        assert answer.status == 201
    assert replica.process.wait(60) == 2 and "does not fit the memory limit" in replica.process.log()


@pytest.mark.parametrize("copied, is_removed",
                         [("with the replica", False), ("with the replica", True), ("before", False)])
def test_a_replica_keeps_the_writes_that_its_voter_has_lost(make_pair, tmp_path, copied, is_removed):
    voter, replica = make_pair({"read_replicas": {"allow": True}})
    if copied == "with the replica":
        assert finds_a_new_write(replica.start(), "apple")
    assert voter.terminate() == 0
    shutil.copytree(voter.data_dir, tmp_path / "copy")
    voter.start().wait_ready()
    assert finds_a_new_write(replica if replica.running() else replica.start(), "banana") and replica.terminate() == 0
    voter.kill()
    shutil.rmtree(voter.data_dir)
    (tmp_path / "copy").rename(voter.data_dir)
    voter.start().wait_ready()
    for number in range(10 if is_removed else 0):
        voter.cluster.write(f"later{number}", b"x")
    if is_removed:
        must(troupe(voter.cluster, "member", "remove", "r1"))
    for _ in range(2):
        assert replica.start().process.wait(30) == 3 and "troupe recover" in replica.process.log()
    assert voter.ready() and "troupe recover" in voter.process.log()
    recovered = subprocess.run([program("troupe"), "recover", "--data-dir", replica.data_dir,
                                "--backup", tmp_path / "saved"],
                               capture_output=True, timeout=60, check=False)
    assert recovered.returncode == 0, recovered
    must(troupe(voter.cluster, "restore", str(tmp_path / "saved"), "--missing-only"))
    assert voter.request("GET", "/v1/kv/banana").body == b"banana"
    shutil.rmtree(replica.data_dir)
    assert finds_a_new_write(replica.start(), "cherry")


def test_a_replica_of_a_replaced_cluster_says_what_to_do(make_pair):
    voter, replica = make_pair(SETTINGS)
    replica.start().wait_ready(60)
    voter.kill()
    shutil.rmtree(voter.data_dir)
    voter.start()
    wait_until(lambda: "delete its data directory" in replica.process.log(), 30, replica.process.log)
