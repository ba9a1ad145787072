"""With --form-or-join, one command line serves for the first start and for a node that has lost its disk."""

import contextlib
import shutil
import subprocess
import time

import pytest
from support.cluster import Cluster, program
from support.deadline import wait_until
from test_members import is_known_to_wait, member_ids, must, troupe

from long.durability.main import content_of

FLAG = "--form-or-join"
ALL = {"n1", "n2", "n3"}


@pytest.fixture
def cluster(tmp_path):
    with Cluster(tmp_path / "cluster") as formed:
        for node in formed.nodes:
            node.extra = [FLAG]
        formed.start().write("kept", b"value")
        formed.wait_settled()
        yield formed


def lose_disks(*nodes):
    for node in nodes:
        node.kill()
        shutil.rmtree(node.data_dir)
        node.log_path.unlink()


def wait_for_line(node, text):
    wait_until(lambda: node.alive_or_fail() and text in node.process.log(100_000), 20,
               lambda: f"{node.id} logs {text!r}:\n{node.process.log()}")


def not_ready_because(node):
    def answer():
        with contextlib.suppress(ConnectionRefusedError):
            return node.alive_or_fail() and node.request("GET", "/readyz?for=kv")

    refused = wait_until(answer, 20, f"{node.id} listens")
    assert refused.status == 503, refused
    return refused.json()["detail"]


def status_at(*nodes):
    endpoints = ",".join(f"127.0.0.1:{node.peer_port}" for node in nodes)
    return subprocess.run([program("troupe"), "--endpoints", endpoints, "status"], stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, timeout=60).stdout


def assert_whole(cluster, node):
    node.wait_ready()
    cluster.wait_settled()
    assert member_ids(cluster, "voter") == ALL
    assert node.request("GET", "/v1/kv/kept").body == b"value"
    assert content_of(node) == content_of(cluster.leader())


@pytest.mark.parametrize("number", [0, 2], ids=["the node that proposes clusters", "another node"])
def test_a_node_that_lost_its_disk_waits_until_it_is_replaced(cluster, number):
    lost = cluster.nodes[number]
    command = f"troupe member replace {lost.id}"
    lose_disks(lost)
    wait_for_line(lost.start(), command)
    assert lost.request("GET", "/healthz").status == 200
    wait_until(lambda: command in not_ready_because(lost), 20, "/readyz names the command")
    assert lost.request("GET", "/v1/kv/kept?consistency=stale").status == 503, "it must not say that the key is absent"
    wait_until(lambda: command in status_at(*cluster.nodes), 20, "troupe status names the command")
    assert f"{lost.id} is not a member of a cluster yet" in status_at(lost)
    log = lost.process.log(100_000)
    assert log.count(command) == 1 and "with --join" not in log, log
    cluster.write("meanwhile", b"x")

    must(troupe(cluster, "member", "replace", lost.id))
    assert_whole(cluster, lost)
    lost.kill()
    assert_whole(cluster, lost.start())
    cluster.nodes[1].kill()
    cluster.write("with its vote", b"x")


def test_a_node_waits_for_replacement_again_after_a_restart_or_another_lost_disk(cluster):
    lost = cluster.nodes[0]
    lose_disks(lost)
    wait_for_line(lost.start(), "troupe member replace n1")
    assert lost.terminate() == 0
    lost.log_path.unlink()
    wait_for_line(lost.start(), "troupe member replace n1")
    must(troupe(cluster, "member", "replace", "n1"))
    assert_whole(cluster, lost)
    lose_disks(lost)
    wait_for_line(lost.start(), "troupe member replace n1")
    must(troupe(cluster, "member", "replace", "n1"))
    assert_whole(cluster, lost)


def test_a_node_whose_member_was_removed_waits_to_be_added(cluster):
    """An interrupted replacement leaves this state too."""
    lost = cluster.nodes[2]
    lose_disks(lost)
    must(troupe(cluster, "member", "remove", "n3"))
    wait_for_line(lost.start(), "troupe member add n3")
    wait_until(lambda: is_known_to_wait(cluster, lost), 20, "the leader knows it")
    must(troupe(cluster, "member", "replace", "n3"))
    assert_whole(cluster, lost)


def test_two_empty_nodes_form_no_second_cluster(cluster, tmp_path):
    *lost, survivor = cluster.nodes
    before = survivor.status()["cluster_id"]
    lose_disks(*lost)
    assert survivor.terminate() == 0
    for node in lost:
        node.start()
    for node in lost:
        wait_until(lambda: "waiting for n3 at" in not_ready_because(node), 20, f"{node.id} lacks only n3")

    survivor.start()
    for node in lost:
        wait_for_line(node, f"troupe member replace {node.id}")
    wait_until(lambda: "troupe recover" in status_at(*cluster.nodes), 20, "troupe status names the way out")
    assert troupe(cluster, "member", "replace", "n1", patience="2s").returncode != 0
    assert survivor.terminate() == 0
    time.sleep(2.5)  # two rounds of greetings, in which nothing may form
    assert [node.status()["role"] for node in lost] == ["forming"] * 2

    # The way out, as in docs/operate/recovery.md.
    assert [node.terminate() for node in lost] == [0, 0]
    rebuilt = tmp_path / "rebuilt"
    must(subprocess.run([program("troupe"), "recover", "--data-dir", survivor.data_dir, "--new-dir", rebuilt,
                         "--confirm", before], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60))
    shutil.rmtree(survivor.data_dir)
    rebuilt.rename(survivor.data_dir)
    survivor.start().wait_ready()
    for node in lost:
        wait_for_line(node.start(), f"troupe member add {node.id}")
        must(troupe(cluster, "member", "add", node.id))
    for node in lost:
        assert_whole(cluster, node)


def test_the_directory_of_a_removed_member_is_still_refused(cluster):
    removed = cluster.follower()
    must(troupe(cluster, "member", "remove", removed.id))
    assert removed.process.wait(20) == 2
    assert removed.start().process.wait(20) == 2


@pytest.mark.parametrize("flags, said", [
    (["--join", "--node-id", "0", "--peers", "http://127.0.0.1:8001"], "cannot be given together with --join"),
    ([], "needs the addresses of the other nodes")])
def test_form_or_join_is_refused_where_it_can_have_no_effect(tmp_path, flags, said):
    done = subprocess.run([program("trouped"), FLAG, "--check-config", *flags], cwd=tmp_path,
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60)
    assert done.returncode == 2 and FLAG in done.stderr and said in done.stderr, done
