"""The disk space and memory of a node grow with its data, and not with the number of its restarts or writes."""

import contextlib
import re
import threading
import time

import pytest
from support.deadline import wait_until

BYTES = {"Content-Type": "application/octet-stream"}
MIB = 1024 * 1024


def put(node, key, value):
    answer = node.request("PUT", f"/v1/kv/{key}", value, BYTES, timeout=20)
    assert answer.status in (200, 201), answer


def bytes_in(directory):
    """Returns the size of all files. Those that the node deletes meanwhile do not count."""
    total = 0
    for path in directory.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += path.stat().st_size if path.is_file() else 0
    return total


def test_short_lives_take_every_write_and_leave_little(make_cluster):
    node = make_cluster(size=1).nodes[0]
    starts = 30
    for number in range(starts):
        node.start().wait_ready()
        put(node, "key", str(number).encode())
        assert number < 5 or node.status()["feature_level"] >= 2, "level 1 has other bounds"
        node.kill()
    node.start().wait_ready()
    assert node.request("GET", "/v1/kv/key").body == str(starts - 1).encode()
    wait_until(lambda: node.metrics()["troupe_proposing_processes"] == starts, 10, "the metrics count every start")
    assert node.metrics()["troupe_proposing_processes_bytes"] < starts * 500
    snapshot = node.request("POST", "/v1/snapshot", timeout=20)
    assert snapshot.status == 200, snapshot
    assert snapshot.json()["bytes"] < 64 * 1024, "each start once added this much"


class Overwriting(threading.Thread):
    """Writes the same keys again and again through one node until it is stopped."""

    def __init__(self, node, keys, value):
        super().__init__()
        self.node, self.keys, self.value = node, keys, value
        self.ended = threading.Event()
        self.written = 0
        self.failure = None

    def run(self):
        try:
            while not self.ended.is_set():
                put(self.node, f"key{self.written % self.keys}", self.value)
                self.written += 1
        except Exception as failure:  # pylint: disable=broad-except
            self.failure = failure

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        self.join()


@pytest.mark.extended
def test_a_follower_catches_up_under_writes_however_large_the_state(make_cluster):
    settings = {
        # The state is 25 times as large as the shortest log, and a message carries a small part of it.
        "storage": {
            "segment_bytes": "256KiB",
            "snapshot_log_bytes": "256KiB",
            "snapshot_keep_entries": 10,
            "history_keep_revisions": 10,
            "history_keep_time": "1s",
        },
        "raft": {"snapshot_chunk_bytes": "4KiB"},
    }
    cluster = make_cluster(settings=settings).start()
    leader, follower = cluster.leader(), cluster.follower()
    keys, value = 100, b"v" * 64 * 1024
    with Overwriting(leader, keys, value) as writer:
        wait_until(lambda: writer.failure or writer.written >= 2 * keys, 60, "the state is there")
        follower.kill()
        last = leader.status()["last_index"]  # the follower cannot hold more
        wait_until(lambda: writer.failure or leader.status()["first_index"] > last + 1, 120, "the log has moved on")
        follower.start()

        def caught_up():
            there, here = leader.status(), follower.status()
            return writer.failure or (there and here and here["applied_index"] + 20 >= there["applied_index"])

        wait_until(caught_up, 120, lambda: f"the follower has caught up; its log:\n{follower.process.log()}")
    assert not writer.failure, writer.failure
    assert cluster.leader() is leader, "a new leader would have to begin anew"
    assert "snapshot: installed" in follower.process.log(1_000_000)

    sizes = [int(size) for size in re.findall(r"snapshot: written .* bytes=(\d+)", leader.process.log(10_000_000))]
    state, log = keys * len(value), writer.written * len(value)
    print(f"log {log // MIB} MiB, {len(sizes)} snapshots with {sum(sizes) // MIB} MiB, state {state // MIB} MiB")
    assert sum(sizes) <= 2 * log + 2 * state


def test_the_history_of_one_large_value_is_bounded(make_cluster):
    settings = {"limits": {"memory_quota_bytes": "400MiB"}, "storage": {"snapshot_log_bytes": "64MiB", "segment_bytes": "16MiB"}}
    cluster = make_cluster(size=1, settings=settings).start()
    node = cluster.nodes[0]
    value = b"v" * MIB
    for _ in range(300):
        put(node, "one", value)
    wait_until(lambda: node.metrics()["troupe_history_bytes"] <= 42 * MIB, 10, "history is a tenth of the quota")
    assert node.metrics()["troupe_history_bytes"] >= 10 * MIB, "the newest revisions can be read"
    assert node.metrics()["troupe_memory_alarm"] == 0
    # A node checks once a second whether a snapshot is due, and a fast machine has taken all writes by then.
    wait_until(lambda: bytes_in(node.data_dir) < 350 * MIB, 30,
               lambda: f"the directory shrinks from {bytes_in(node.data_dir) // MIB} MiB to less than 350")
    on_disk = bytes_in(node.data_dir)
    node.kill()
    begun = time.monotonic()
    node.start().wait_ready()
    print(f"{on_disk // MIB} MiB on disk, started in {time.monotonic() - begun:.1f} s")
    assert node.request("GET", "/v1/kv/one").body == value
