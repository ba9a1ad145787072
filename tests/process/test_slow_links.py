"""Large writes over links of 10 Mbit/s, with the default timeouts. Needs root for the network namespaces."""

import contextlib
import random
import sys

import pytest
from support.deadline import wait_until
from support.programs import CHECKOUT

sys.path.append(str(CHECKOUT / "tests"))
from long.nemesis.network import CannotIsolate, Network  # noqa: E402
from long.nemesis.nodes import Cluster  # noqa: E402

pytestmark = pytest.mark.extended

MB = 1_000_000
BINARY = {"Content-Type": "application/octet-stream"}


@pytest.fixture
def cluster(tmp_path, own_network):
    tag = f"{random.SystemRandom().randrange(1 << 20):05x}"
    try:
        network = Network(tag, ["n1", "n2", "n3"])
    except (CannotIsolate, FileNotFoundError) as error:
        pytest.skip(f"cannot make network namespaces here: {error}")
    settings = {"storage": {"segment_bytes": "1MiB", "snapshot_keep_entries": 0}}
    with contextlib.closing(network), contextlib.closing(Cluster(tag, tmp_path, network, settings)) as made:
        made.start()
        made.wait_newest_level()
        yield made


@contextlib.contextmanager
def slow_and_without_election(cluster):
    """Yields the leader, and waits after the block until every node has everything."""
    leader, term = cluster.leader(), cluster.term()
    for node in cluster.nodes:
        cluster.network.throttle(node.id, 10)
    yield leader
    wait_until(lambda: cluster.term() != term or put(leader, "last", b"") in (200, 201), 60, "a small write")
    assert cluster.term() == term, "there was an election"
    cluster.wait_settled(60)
    assert cluster.term() == term, "there was an election"
    cluster.network.heal()


def value_of(size):
    return random.Random(size).randbytes(size)


def put(node, key, value):
    return node.request("PUT", f"/v1/kv/{key}", value, BINARY, timeout=30)[0]


def assert_everywhere(cluster, key, value):
    for node in cluster.nodes:
        status, body = node.request("GET", f"/v1/kv/{key}?consistency=stale", timeout=30)
        assert status == 200 and body == value, f"{node.id} answers {status} with {len(body)} bytes"


def follower_of(cluster, leader):
    return next(node for node in cluster.nodes if node is not leader)


def test_a_megabyte_is_written_through_the_leader_and_through_a_follower(cluster):
    with slow_and_without_election(cluster) as leader:
        assert put(leader, "direct", value_of(MB)) == 201
        assert put(follower_of(cluster, leader), "forwarded", value_of(MB)) == 201
    assert_everywhere(cluster, "forwarded", value_of(MB))


@pytest.mark.quiet
def test_reads_are_answered_while_eight_megabytes_are_in_transit(cluster):
    assert put(cluster.leader(), "small", b"x") == 201
    with slow_and_without_election(cluster) as leader:
        assert put(leader, "large", value_of(8 * MB)) == 504, "two copies take 13 s"
        for node in cluster.nodes:
            assert node.request("GET", "/v1/kv/small", timeout=30) == (200, b"x")
    assert_everywhere(cluster, "large", value_of(8 * MB))


def test_five_megabytes_are_restored(cluster, tmp_path):
    keys = [f"k{number}" for number in range(20)]
    for key in keys:
        assert put(cluster.leader(), key, value_of(MB // 4)) == 201
    cluster.command("backup", str(tmp_path / "backup"))
    assert cluster.leader().request("DELETE", "/v1/kv?prefix=k", timeout=30)[0] == 200
    with slow_and_without_election(cluster):
        cluster.command("restore", str(tmp_path / "backup"))
    for key in keys:
        assert_everywhere(cluster, key, value_of(MB // 4))


@pytest.mark.parametrize("by", ["log", "snapshot"])
def test_a_follower_catches_up_and_the_leader_sends_little_data_twice(cluster, by):
    """The core repeats a probe after 100 ms and a chunk after 400 ms, long before either has arrived."""
    leader = cluster.leader()
    behind = follower_of(cluster, leader)
    behind.kill()
    missed = leader.status()["commit_index"] + 2
    for number in range(3):
        assert put(leader, f"k{number}", value_of(MB)) == 201
    if by == "snapshot":
        wait_until(lambda: compacts(leader, missed), 60, "the log is compacted")
    before = bytes_sent(leader)
    with slow_and_without_election(cluster):
        behind.start()
    assert bytes_sent(leader) - before < 5 * MB
    assert_everywhere(cluster, "k2", value_of(MB))


def compacts(leader, index):
    """The leader keeps its log for a follower until that has been silent for ten seconds."""
    away = [one for one in leader.status()["members"] if (one["last_contact_ms"] or 0) > 10_000]
    if away and put(leader, "more", b"") in (200, 201):
        assert leader.request("POST", "/v1/snapshot", timeout=30)[0] == 200
    return leader.status()["first_index"] > index


def bytes_sent(node):
    with open(f"/proc/{node.process.pid}/net/dev", encoding="ascii") as devices:
        return next(int(line.split()[9]) for line in devices if line.split()[0] == "eth0:")
