"""A new cluster: what it says while nodes are missing, nodes that are replaced meanwhile, and its first requests."""

import http.client
import shutil
import signal
import subprocess
import threading
import time

import pytest
from support.cluster import Cluster, program
from support.deadline import wait_until

TEXT = {"Content-Type": "text/plain"}


@pytest.fixture
def cluster(tmp_path):
    with Cluster(tmp_path / "c", settings={"limits": {"request_timeout": "1s"}}) as made:
        yield made


def missing_at(node):
    """The ids of the nodes that this one says are missing; None while it does not answer."""
    status = node.status()
    return None if status is None else {m["id"] for m in status["members"] if m["last_contact_ms"] is None}


def test_missing_nodes_are_named(cluster):
    n1, n2, n3 = cluster.nodes
    n1.start()
    n2.start()
    wait_until(lambda: missing_at(n1) == {"n3"}, 20, lambda: f"n1 has met n2; its log:\n{n1.process.log()}")
    assert n1.status()["health"]["problems"] == ["n3 is missing"]
    answer = n1.request("GET", "/readyz")
    assert answer.status == 503
    assert f"waiting for n3 at 127.0.0.1:{n3.peer_port}" in answer.json()["detail"]
    shown = subprocess.run(
        [program("troupe"), "--endpoints", f"127.0.0.1:{n1.peer_port}", "status"], capture_output=True, text=True, timeout=30, check=False
    )
    assert "n3 is missing" in shown.stdout.splitlines()[0], shown
    line = f"waiting for n3 at 127.0.0.1:{n3.peer_port}; "
    wait_until(lambda: line in n1.process.log(), 20, "a line in the log")
    n3.start()
    for node in cluster.nodes:
        node.wait_ready()
    assert n1.process.log(100_000).count("cluster: waiting for ") <= 3, n1.process.log()


def test_a_node_may_be_replaced_until_all_have_met(cluster):
    n1, n2, n3 = cluster.nodes
    n1.start()
    n2.start()
    wait_until(lambda: missing_at(n1) == {"n3"}, 20, "n1 has met n2")
    n2.kill()
    shutil.rmtree(n2.data_dir)
    n3.start()
    wait_until(lambda: missing_at(n1) == {"n2"}, 20, "n1 has met n3")
    n2.start()
    for node in cluster.nodes:
        node.wait_ready()


def test_the_first_write_waits_for_a_leader(cluster):
    for node in cluster.nodes:
        node.start()

    def first_answer():
        started = time.monotonic()
        try:
            return cluster.nodes[0].request("PUT", "/v1/kv/first", b"x", TEXT), time.monotonic() - started
        except (OSError, http.client.HTTPException):
            return None

    answer, seconds = wait_until(first_answer, 20, "n1 answers")
    assert answer.status == 201 or seconds > 0.9, f"{answer} after {seconds} s"


def is_halted(process):
    with open(f"/proc/{process.pid}/stat", encoding="ascii") as stat:
        return stat.read().rpartition(")")[2].split()[0] == "T"


def test_a_write_that_comes_while_the_leader_is_halted_has_its_whole_time(cluster):
    cluster.start()
    leader = cluster.leader()
    answers = []

    def ask():
        answers.append((leader.request("PUT", "/v1/kv/late", b"x", TEXT, timeout=30), time.monotonic()))

    leader.process.popen.send_signal(signal.SIGSTOP)
    wait_until(lambda: is_halted(leader.process), 10, "the leader is halted")
    asker = threading.Thread(target=ask)
    asker.start()
    time.sleep(3)  # longer than the time-out of the request, and others lead meanwhile
    woken = time.monotonic()
    leader.process.popen.send_signal(signal.SIGCONT)
    asker.join(40)
    (answer, answered) = answers[0]
    assert answer.status in (200, 201) or answered - woken > 0.9, f"{answer} after {answered - woken} s"
