"""The time that keys and leases have left, on every node and across clean restarts."""

import signal
import time

import pytest
from support.access import ask
from support.deadline import wait_until

pytestmark = pytest.mark.quiet

TTL_MS = 600_000
# Log time goes on in ticks, and an answer may be some ticks old.
TICKS_MS = 250


def ms_since(start):
    return (time.monotonic() - start) * 1000


def key_left_ms(node):
    answer = node.request("GET", "/v1/kv/k")
    assert answer.status == 200, answer
    return int(answer.headers["Troupe-TTL-Ms"])


@pytest.mark.parametrize("size, at_once", [(1, True), (3, True), (3, False)])
def test_a_clean_restart_does_not_reset_the_ttl_of_a_key(make_cluster, size, at_once):
    cluster = make_cluster(size=size).start()
    cluster.wait_feature_level(6)
    leader = cluster.leader()
    written = time.monotonic()
    ask(leader, None, f"PUT /v1/kv/k?ttl={TTL_MS}ms", 1, 201)
    wait_until(lambda: key_left_ms(leader) < TTL_MS - 2_000, 60, "the key has aged")
    before = key_left_ms(leader)
    # The former followers must know the time without their leader.
    returning = [node for node in cluster.nodes if node is not leader] or [leader]
    for node in sorted(cluster.nodes, key=lambda node: node is leader):
        node.process.popen.send_signal(signal.SIGTERM)
        if not at_once:
            node.process.wait(20)
    assert [node.process.wait(20) for node in cluster.nodes] == [0] * size
    for node in returning:
        node.start()
    after = key_left_ms(returning[0].wait_ready())
    assert TTL_MS - ms_since(written) - TICKS_MS <= after <= before + TICKS_MS


def lease_left_ms(node, lease):
    """Returns the remaining time of the lease from both routes that show it."""
    (listed,) = [one for one in ask(node, None, "GET /v1/leases", status=200)["leases"] if one["lease"] == lease]
    return listed["remaining_ms"], ask(node, None, f"GET /v1/leases/{lease}", status=200)["remaining_ms"]


def test_every_node_shows_the_time_that_a_lease_has_left(make_cluster):
    cluster = make_cluster().start()
    follower = cluster.follower()
    granted = time.monotonic()
    for lease in (7, 8):
        ask(follower, None, "POST /v1/leases", {"ttl": f"{TTL_MS}ms", "id": lease}, 201)
    aged = TTL_MS - 2_000
    wait_until(lambda: max(lease_left_ms(follower, 8)) < aged, 60, "the leases have aged")

    renewed = time.monotonic()
    ask(follower, None, "POST /v1/leases/renew", {"leases": [7]}, 200)
    for node in cluster.nodes:
        for left in lease_left_ms(node, 7):
            assert TTL_MS - ms_since(renewed) - TICKS_MS <= left <= TTL_MS
        for left in lease_left_ms(node, 8):
            assert TTL_MS - ms_since(granted) - TICKS_MS <= left < aged
    assert ask(follower, None, "GET /v1/leases/8?consistency=stale", status=200).get("remaining_ms") is None

    # The next leader cannot know of renewals, so it counts from the start.
    stopped = time.monotonic()
    assert cluster.leader().terminate() == 0
    cluster.leader()
    for node in cluster.running():
        for left in lease_left_ms(node, 8):
            assert TTL_MS - ms_since(stopped) - TICKS_MS <= left <= TTL_MS
