"""What /metrics and the log say about real nodes: each number moves for its own reason."""

import os
import re
import signal
import socket

import pytest
from support.cluster import Cluster
from support.deadline import wait_until

LAG = 'troupe_raft_follower_lag_entries{member="%s"}'
SILENCE = 'troupe_raft_follower_last_contact_seconds{member="%s"}'
REQUESTS = 'troupe_http_request_duration_seconds_count{method="%s",route="kv"}'


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    # On a busy machine a shorter timeout leads to elections, and a new leader knows less of the others.
    settings = {"raft": {"election_timeout_min": "4s", "election_timeout_max": "6s"}}
    with Cluster(tmp_path_factory.mktemp("metrics"), settings=settings) as made:
        yield made.start()


def test_writes_are_synced_everywhere_and_committed_at_the_leader(cluster):
    leader = cluster.leader()
    before = {node.id: node.metrics() for node in cluster.nodes}

    def grown(name):
        return {node.id for node in cluster.nodes if node.metrics()[name] > before[node.id][name]}

    def shown():
        cluster.write("a", "1")
        return grown("troupe_log_sync_duration_seconds_count") == set(before) and grown("troupe_raft_commit_duration_seconds_count")

    assert wait_until(shown, 20, "syncs and commits are counted") == {leader.id}
    now = leader.metrics()
    for name in ("troupe_log_sync_duration_seconds", "troupe_raft_commit_duration_seconds"):
        assert 0 < now[f"{name}_sum"] / now[f"{name}_count"] < 5, name
        assert now[f'{name}_bucket{{le="+Inf"}}'] == now[f"{name}_count"]


def test_reads_and_writes_of_keys_are_apart(cluster):
    node = cluster.follower()
    before = node.metrics()
    assert node.request("PUT", "/v1/kv/b", "1").status in (200, 201)
    assert node.request("GET", "/v1/kv/b").status == 200
    assert node.request("GET", "/v1/kv/absent").status == 404
    after = node.metrics()
    assert {method: after[REQUESTS % method] - before[REQUESTS % method] for method in ("GET", "PUT", "DELETE")} == {"GET": 2, "PUT": 1, "DELETE": 0}


def test_the_process_and_its_disk(cluster):
    node = cluster.nodes[0]
    before = node.metrics()
    assert abs(before["process_start_time_seconds"] - os.stat(f"/proc/{node.process.pid}").st_ctime) < 60
    assert before["process_threads"] == len(os.listdir(f"/proc/{node.process.pid}/task"))
    assert before["process_resident_memory_bytes"] > 2**20
    clients = [socket.create_connection(("127.0.0.1", node.http_port)) for _ in range(20)]
    try:
        wait_until(lambda: node.metrics()["process_open_fds"] >= before["process_open_fds"] + 20, 10, "connections are open files")
    finally:
        for client in clients:
            client.close()
    assert node.metrics()["process_open_fds"] < node.metrics()["process_max_fds"]
    wait_until(lambda: node.metrics()["process_cpu_seconds_total"] > before["process_cpu_seconds_total"], 20, "requests take processor time")
    disk = os.statvfs(node.data_dir)
    assert before["troupe_disk_size_bytes"] == disk.f_blocks * disk.f_frsize
    assert 0 < before["troupe_disk_free_bytes"] < before["troupe_disk_size_bytes"]


def test_the_leader_knows_who_is_behind(cluster):
    leader = cluster.leader()
    stopped, other = (node for node in cluster.nodes if node is not leader)
    assert not [name for name in other.metrics() if name.startswith("troupe_raft_follower")], "only a leader knows"
    stopped.process.halt()
    try:
        for number in range(20):
            assert leader.request("PUT", f"/v1/kv/c{number}", "1").status == 201
        wait_until(lambda: leader.metrics()[LAG % stopped.id] >= 20, 20, "the stopped node is behind")
        wait_until(lambda: leader.metrics()[SILENCE % stopped.id] > 2, 20, "the stopped node is silent")
        now = leader.metrics()
        assert now[LAG % stopped.id] >= 20
        assert now[SILENCE % other.id] < 2 and now[LAG % other.id] < 20
        assert SILENCE % leader.id not in now
    finally:
        os.kill(stopped.process.pid, signal.SIGCONT)
    wait_until(lambda: leader.metrics()[LAG % stopped.id] == 0 and leader.metrics()[SILENCE % stopped.id] < 2, 20, "it has caught up")


def test_a_change_of_the_leader_is_counted(cluster):
    """The last test of this file that uses the cluster: it ends the leader."""
    former = cluster.leader()
    others = [node for node in cluster.nodes if node is not former]
    before = {node.id: node.metrics()["troupe_raft_leader_changes_total"] for node in others}
    former.kill()
    leader = cluster.leader()
    wait_until(lambda: all(node.metrics()["troupe_raft_leader_changes_total"] > before[node.id] for node in others), 20, "both know the new leader")
    wait_until(lambda: SILENCE % former.id in leader.metrics(), 20, "the new leader shows its followers")
    former.start().wait_ready()
    assert former.metrics()["troupe_raft_leader_changes_total"] == 0, "the first leader of a process is no change"


def test_slow_requests_are_logged_and_not_too_often(make_cluster):
    settings = {"limits": {"request_timeout": "1s"}, "log": {"slow_request": "900ms"}}
    (node,) = make_cluster(size=1, settings=settings).start().nodes
    # A read at a revision that does not exist yet waits until its deadline.
    waits = b"GET /v1/kv/slow%20one?revision=1000000 HTTP/1.1\r\nHost: localhost\r\n\r\n"
    with socket.create_connection(("127.0.0.1", node.http_port)) as client:
        client.sendall(waits * 30)

        def lines():
            log = node.process.log(100_000)
            return re.findall(r"warning slow request: (.*route=kv.*)", log), [int(more) for more in re.findall(r"warning slow requests: (\d+) more", log)]

        wait_until(lambda: len(lines()[0]) + sum(lines()[1]) == 30, 30, lambda: f"each is in a line or counted; the log:\n{node.process.log()}")
    single, _ = lines()
    assert len(single) <= 20, "ten in each of two periods at most"
    for line in single:
        assert re.fullmatch(r'method=GET route=kv key="slow one" ms=\d+ status=50[34] request_bytes=0 answer_bytes=\d+', line), line
