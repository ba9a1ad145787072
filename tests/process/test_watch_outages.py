"""Watches over HTTP while their node restarts or is cut off: long polls, and the EventSource of Chromium and of npm."""

import contextlib
import json
import signal
import subprocess

import pytest
from support.browser import chromium
from support.cluster import http_connection
from support.deadline import wait_until
from support.preload import slow_sync
from support.programs import CHECKOUT


class EventSource:
    """A real client, which has opened the stream of all changes on a node."""

    def __init__(self, kind, node, folder):
        browser = chromium()
        script = CHECKOUT / "tests" / "javascript" / "browser" / "follow_stream.mjs"
        command = ["node", script, f"{node.url}/v1/watch?prefix=", *([browser] if kind == "chromium" else [])]
        self.path = folder / "events"
        with self.path.open("wb") as output:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output)

    def close(self):
        self.process.stdin.close()
        assert self.process.wait(60) == 0

    def wait_for(self, kind, count=1, timeout=30):
        """The first events of this type, when there are so many."""

        def enough():
            assert self.process.poll() is None
            events = [json.loads(line) for line in self.path.read_text().split("\n")[:-1]]
            assert not any(event["closed"] for event in events), f"the client has given up: {events}"
            found = [event for event in events if event["type"] == kind]
            return len(found) >= count and found[:count]

        return wait_until(enough, timeout, lambda: f"{count} of {kind}; so far:\n{self.path.read_text()}")

    def keys(self, count):
        return [json.loads(event["data"])["changes"][0]["key"] for event in self.wait_for("message", count)]


@pytest.fixture
def cluster(make_cluster):
    return make_cluster().start()


@pytest.fixture(params=["chromium", "npm"])
def source(request, cluster, tmp_path):
    """Follows the first node."""
    with contextlib.closing(EventSource(request.param, cluster.nodes[0], tmp_path)) as client:
        client.wait_for("open", timeout=120)
        yield client


def test_an_event_source_receives_a_write_made_while_its_node_restarts(cluster, source):
    node = cluster.nodes[0]
    revision = node.status()["revision"]
    assert node.terminate() == 0
    cluster.write("during", "the restart")
    node.start()
    assert source.keys(1) == ["during"]
    assert json.loads(source.wait_for("progress")[0]["data"]) == {"revision": revision, "changes": []}


def test_an_event_source_outlasts_the_loss_of_the_quorum(cluster, source):
    cluster.write("before", "the outage")
    source.wait_for("message")
    cluster.nodes[0].kill()
    cluster.write("during", "the outage")
    for node in cluster.nodes[1:]:
        node.kill()
    cluster.nodes[0].start()
    source.wait_for("open", 3)  # two reconnections were refused, and the second still knew its place
    for node in cluster.nodes[1:]:
        node.start()
    assert source.keys(2) == ["before", "during"]


@contextlib.contextmanager
def long_poll(node, query=""):
    """The connection of a long poll that waits in the node. Its answer is due long before its `wait` is over."""
    with contextlib.closing(http_connection(node.http_port, 25)) as connection:
        connection.request("GET", f"/v1/watch?key=k&wait=5m{query}")
        wait_until(lambda: node.metrics()["troupe_http_in_flight"] == 2, 10, "the poll is open, beside /metrics")
        yield connection


def refusal(poll):
    answer = poll.getresponse()
    assert (answer.status, "Retry-After" in answer.headers) == (503, True)
    return json.load(answer)["type"].rpartition(":")[2]


@pytest.mark.parametrize("role", ["leader", "follower"])
def test_a_long_poll_ends_when_its_node_is_cut_off(cluster, role):
    node = getattr(cluster, role)()
    with long_poll(node, "&from_revision=1") as poll:
        for other in cluster.nodes:
            if other is not node:
                other.process.popen.send_signal(signal.SIGSTOP)
        assert refusal(poll) == "no-leader"
    with long_poll(node) as poll:  # without a revision it has to ask the leader for one
        assert refusal(poll) == "no-leader"


@pytest.mark.quiet
def test_a_long_poll_outlasts_a_change_of_leader(cluster):
    with long_poll(cluster.leader(), "&from_revision=1") as poll:
        assert cluster.leader().request("POST", "/v1/cluster/transfer").status == 200
        cluster.write("k", "v")
        assert json.load(poll.getresponse())["events"][0]["changes"][0]["value"] == "v"


def test_a_long_poll_ends_when_the_disk_of_its_node_hangs(make_cluster, tmp_path):
    told = tmp_path / "slow"
    node = make_cluster(size=1, environment=slow_sync(told)).start().nodes[0]
    with long_poll(node, "&from_revision=1") as poll, contextlib.closing(http_connection(node.http_port, 25)) as writer:
        told.write_text("60000")
        writer.request("PUT", "/v1/kv/k", "v")
        assert refusal(poll) == "not-ready"
