"""A node with its values on disk, whose volume another program fills at random points."""

import os
import random
import subprocess

import pytest
from support.cluster import Cluster, program
from support.deadline import wait_until
from test_damaged_values import SEEDS
from test_values_on_disk import BYTES

SETTINGS = {"storage": {"values": "disk", "value_cache_bytes": "4MiB", "segment_bytes": "256KiB",
                        "reserve_bytes": "1MiB", "snapshot_log_bytes": "2MiB", "history_keep_time": "1s",
                        "history_keep_revisions": 1}}


@pytest.fixture
def node(tmp_path, small_disks):
    with Cluster(tmp_path, size=1, settings=SETTINGS) as cluster:
        small_disks(cluster.nodes[0].data_dir, "80m")
        yield cluster.start().nodes[0]


def leave_free(node, size):
    with open(node.data_dir / "ballast", "ab", buffering=0) as ballast:
        space = os.statvfs(node.data_dir)
        try:
            ballast.write(bytes(max(0, space.f_bavail * space.f_frsize - size)))
        except OSError:
            pass  # the node has taken the rest meanwhile


def is_taken(node, method, key, value=None):
    answer = node.request(method, f"/v1/kv/{key}", value, BYTES if value else {}, timeout=15)
    assert answer.status < 300 or answer.status in (404, 503, 504), answer
    return answer.status < 500


def insist(node, method, key, value=None):
    wait_until(lambda: is_taken(node, method, key, value), 90, lambda: f"{method} {key}\n{node.process.log()}")


def back_up(node, tmp_path):
    return subprocess.run([program("troupe"), "--endpoints", f"127.0.0.1:{node.peer_port}", "backup", "--force",
                           "--timeout", "10s", tmp_path / "backup"],
                          capture_output=True, text=True, timeout=60, check=False)


def names_the_full_disk(backup):
    return backup.returncode != 0 and ("No space left" in backup.stderr or "is full" in backup.stderr)


def check(node, possible):
    for key, values in possible.items():
        answer = node.request("GET", f"/v1/kv/{key}?consistency=stale")
        assert answer.status in (200, 404) and (answer.body if answer.status == 200 else None) in values, key


@pytest.mark.extended
@pytest.mark.parametrize("seed", SEEDS)
def test_nothing_is_lost_wherever_the_volume_fills(node, seed):
    dice = random.Random(seed)
    possible = {f"k{number}": [dice.randbytes(100_000)] for number in range(300)}
    for key, (value,) in possible.items():
        insist(node, "PUT", key, value)
    for _ in range(3):
        fills_at = dice.randrange(40)
        for step in range(60):
            if step == fills_at:
                leave_free(node, dice.choice([0, 8_192, 200_000, 1_500_000]))
            key, value = f"k{dice.randrange(300)}", dice.choice([None, dice.randbytes(dice.randrange(300, 200_000))])
            if is_taken(node, "PUT" if value else "DELETE", key, value):
                possible[key] = [value]
            else:
                possible[key].append(value)  # its outcome may be unknown
                break
        check(node, possible)
        (node.data_dir / "ballast").unlink(missing_ok=True)
        if dice.random() < 0.5:
            node.kill()
            node.start()
        node.wait_ready(60)
        insist(node, "PUT", "probe", bytes(1_000))
        check(node, possible)


@pytest.mark.extended
def test_deleting_frees_a_volume_that_has_no_room_to_rewrite_an_extent(node, tmp_path):
    dice = random.Random(1)
    for number in range(400):
        insist(node, "PUT", f"k{number}", dice.randbytes(100_000))
    assert node.request("POST", "/v1/snapshot").status == 200
    wait_until(lambda: node.metrics()["troupe_values_disk_bytes"] > 40_000_000, 30, "all values are written")
    leave_free(node, 600_000)
    for number in range(400):
        if number % 5 < 2:
            insist(node, "DELETE", f"k{number}")

    def has_shrunk_to(size):
        is_taken(node, "DELETE", "none")
        backup = back_up(node, tmp_path)  # It also writes the snapshot that lets go of the deleted values.
        assert backup.returncode == 0 or names_the_full_disk(backup), backup
        return node.metrics()["troupe_values_disk_bytes"] < size

    wait_until(lambda: has_shrunk_to(30_000_000), 60, node.process.log, pause_max=1)
    for number in range(400):
        insist(node, "DELETE", f"k{number}")
    for number in range(300):
        insist(node, "PUT", f"new{number}", random.Random(number).randbytes(100_000))


def test_a_backup_that_cannot_be_made_ends_with_the_cause(node, tmp_path):
    for number in range(20):
        insist(node, "PUT", f"k{number}", random.Random(number).randbytes(50_000))

    def fails_on_a_full_volume():
        # The node frees its reserve for the snapshot, so it may take several rounds to leave it nothing.
        leave_free(node, 0)
        is_taken(node, "PUT", "k", bytes(100_000))
        leave_free(node, 0)
        backup = back_up(node, tmp_path)
        return backup if backup.returncode != 0 else None

    backup = wait_until(fails_on_a_full_volume, 60, node.process.log)
    assert names_the_full_disk(backup), backup
