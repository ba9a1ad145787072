"""A node with its values on disk whose files are damaged, cut or removed.

Either it serves the right values, or it names the damage and destroys nothing, and `troupe recover` tells the truth.
TROUPE_SEED chooses the first seed, and TEST_SEEDS their number.
"""

import contextlib
import http.client
import json
import os
import random
import re
import shutil
import subprocess

import pytest
from support.deadline import wait_until
from test_values_on_disk import JSON, kinds, troupe

SETTINGS = {"storage": {"values": "disk", "value_cache_bytes": "16KiB", "segment_bytes": "64KiB",
                        "reserve_bytes": "128KiB", "snapshot_keep_entries": 0, "history_keep_time": "1s",
                        "history_keep_revisions": 1},
            "search": {"prefixes": ["none/"]}}
PATCH = {"Content-Type": "application/merge-patch+json"}
JSON_PATCH = {"Content-Type": "application/json-patch+json"}
FIRST_SEED = int(os.environ.get("TROUPE_SEED", 1))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("TEST_SEEDS", 1)))


def put(node, key, dice):
    # The table with `k7` is larger than the others together, so that the node does not join them.
    value = {"key": key, "noise": dice.randbytes(50_000 if key == "k7" else 2_500).hex()}
    assert node.request("PUT", f"/v1/kv/{key}", json.dumps(value), JSON).status in (200, 201)
    return value


def snapshot(node):
    """Afterwards all values are in tables, and the node changes no table until the next write."""
    wait_until(lambda: node.request("POST", "/v1/snapshot").status == 200 and kinds(node) == [".keys"], 30,
               "a sparse snapshot")


def fill(node, dice):
    """Returns the values. Most are named by a snapshot, and some are only in the log."""
    values = {}
    for number in range(24):
        values[f"k{number}"] = put(node, f"k{number}", dice)
        if number in (5, 12, 19):
            snapshot(node)
    return values


def served(node):
    return {item["key"]: item["value"] for item in node.request("GET", "/v1/kv?prefix=k").json()["items"]}


def stored_files(node):
    return {path: path.read_bytes() for name in ("values", "snapshots") for path in (node.data_dir / name).iterdir()}


def tables_of(node, sizes):
    """Among the properties of a table, the key "rocksdb.column.family.name" is followed by that name."""
    return sorted(path for path in node.data_dir.glob("values/*.sst") if (b"namesizes" in path.read_bytes()) == sizes)


KINDS = {
    "values": lambda node: tables_of(node, sizes=False),
    "sizes": lambda node: tables_of(node, sizes=True),
    **{name: lambda node, pattern=pattern: sorted(node.data_dir.glob(pattern)) for name, pattern in {
        "manifest": "values/MANIFEST-*", "current": "values/CURRENT", "others": "values/[IO]*",
        "snapshot": "snapshots/*.keys"}.items()},
}


def flip(path, offset, bit=0):
    with open(path, "r+b") as file:
        byte = os.pread(file.fileno(), 1, offset)[0]
        os.pwrite(file.fileno(), bytes([byte ^ 1 << bit]), offset)


HARMS = {
    "flip": lambda path, dice: flip(path, dice.randrange(path.stat().st_size), dice.randrange(8)),
    "cut": lambda path, dice: os.truncate(path, dice.randrange(path.stat().st_size)),
    "remove": lambda path, dice: path.unlink(),
}


def starts(node):
    node.start()
    wait_until(lambda: not node.running() or node.ready(), 30, node.process.log)
    return node.running()


def unreadable_keys(node, values):
    answers = {key: node.request("GET", f"/v1/kv/{key}") for key in values}
    assert all(one.status == 503 or one.json() == values[key] for key, one in answers.items()), answers
    return {key for key, one in answers.items() if one.status == 503}


def recover(node, tmp_path):
    """Builds a new cluster from the node's directory, and starts it there. Returns the report."""
    old = node.data_dir.rename(tmp_path / "old")
    before = {path: path.read_bytes() for path in old.rglob("*") if path.is_file()}
    report = troupe("recover", "--data-dir", old)
    cluster_id = re.search(r"cluster +(\w+)", report)[1]
    troupe("recover", "--data-dir", old, "--new-dir", node.data_dir, "--confirm", cluster_id)
    assert before == {path: path.read_bytes() for path in old.rglob("*") if path.is_file()}
    shutil.rmtree(old)
    node.start().wait_ready()
    return report


def lost_keys(report):
    return set(re.findall(r"LOST KEY +(.*)", report))


def do_harm(harm, node, kind, dice):
    """Returns the size of the table of values that it has damaged, or 0."""
    path = dice.choice(KINDS[kind](node))
    size = path.stat().st_size
    harm(path, dice)
    return size if kind == "values" else 0


def check_start_and_recovery(node, values, kind, tmp_path, damaged_bytes):
    """Returns whether the damage mattered."""
    before = stored_files(node)
    has_started = starts(node)
    unreadable = unreadable_keys(node, values) if has_started else None
    node.kill()
    if unreadable == set():
        assert "nothing is lost" in troupe("recover", "--data-dir", node.data_dir, code=2)
        return False
    if not has_started:
        assert node.process.wait(0) == 3 and stored_files(node) == before, node.process.log()
        assert re.search(r"/values|snapshot|in values/", node.process.log().splitlines()[-1])
    if kind == "snapshot":  # it has the only copy of the keys
        assert "snapshot" in troupe("recover", "--data-dir", node.data_dir, code=3)
        return True
    lost = lost_keys(recover(node, tmp_path))
    assert served(node) == {key: value for key, value in values.items() if key not in lost}
    if has_started:
        assert lost == unreadable
    else:
        # Noise cannot be compressed, so no more can be lost than the damaged table had room for.
        assert sum(len(values[key]["noise"]) // 2 for key in lost) <= damaged_bytes
    node.kill()
    return True


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("kind", KINDS)
def test_damage_while_a_node_is_stopped_is_harmless_or_reported(make_cluster, tmp_path, kind, seed):
    dice = random.Random(f"{seed} {kind}")
    node = make_cluster(size=1, settings=SETTINGS).start().nodes[0]
    values = fill(node, dice)
    node.kill()
    shutil.copytree(node.data_dir, tmp_path / "intact")
    for harm in HARMS.values():
        shutil.rmtree(node.data_dir)
        shutil.copytree(tmp_path / "intact", node.data_dir)
        check_start_and_recovery(node, values, kind, tmp_path, do_harm(harm, node, kind, dice))


@pytest.mark.extended
@pytest.mark.parametrize("seed", SEEDS)
def test_damage_while_a_node_is_running_is_harmless_or_reported(make_cluster, tmp_path, seed):
    """The nodes run at the same time, because each checks its files only every five seconds."""
    dice = random.Random(seed)
    cases = []
    for number, kind in enumerate(KINDS):
        node = make_cluster(size=1, settings=SETTINGS).start().nodes[0]
        values = fill(node, dice)
        snapshot(node)
        harm = list(HARMS)[(seed + number) % len(HARMS)]
        cases.append((node, values, kind, harm, do_harm(HARMS[harm], node, kind, dice)))
    for node, values, kind, harm, damaged_bytes in cases:
        with contextlib.suppress(AssertionError):  # damage to unused bits is not reported
            wait_until(lambda: "DAMAGED" in node.log_path.read_text(), 0 if kind == "others" else 30, "the check")
        was_reported = "DAMAGED" in node.log_path.read_text()
        if kind != "values" or harm == "remove":
            troupe("--endpoints", f"127.0.0.1:{node.peer_port}", "backup", "--force", tmp_path / "backup")
            assert f"{len(values)} keys" in troupe("backups", "verify", tmp_path / "backup")
        unreadable_keys(node, values)
        node.kill()
        assert not check_start_and_recovery(node, values, kind, tmp_path, damaged_bytes) or was_reported, (kind, harm)


@pytest.fixture
def filled(make_cluster):
    """Returns a node, its values, and for `k3` and `k9` the tables that hold nothing else.

    At its next tick, the node writes a table by itself if more than half of the cache waits, and two values are more.
    So a snapshot follows at most two puts: otherwise timing would decide which tables there are, and which are joined.
    """
    node = make_cluster(size=1, settings=SETTINGS).start().nodes[0]
    dice, values, tables = random.Random(1), {}, {}
    for keys in ("k0", "k1"), ("k2", "k4"), ("k5", "k6"), ("k8", "k10"), ("k3",), ("k11", "k7"), ("k9",):
        before = set(tables_of(node, sizes=False))
        values |= {key: put(node, key, dice) for key in keys}
        snapshot(node)
        if len(keys) == 1:
            (tables[keys[0]],) = set(tables_of(node, sizes=False)) - before
    assert all(table.exists() for table in tables.values()), "the node has joined a table that the tests damage"
    return node, values, tables


def test_a_damaged_record_length_in_the_manifest_loses_no_values(filled, tmp_path):
    node, values, _ = filled
    node.kill()
    (manifest,) = KINDS["manifest"](node)
    content, offset = manifest.read_bytes(), 0
    for _ in range(8):  # a record begins with a checksum of four bytes, its length of two, and its type
        offset += 7 + int.from_bytes(content[offset + 4:offset + 6], "little")
    flip(manifest, offset + 5, 6)
    before = stored_files(node)
    assert node.start().process.wait(30) == 3 and stored_files(node) == before
    assert "troupe recover" in node.process.log()
    assert not lost_keys(recover(node, tmp_path)) and served(node) == values


def test_recover_saves_all_but_the_key_whose_patch_stops_every_start(filled, tmp_path):
    node, values, tables = filled
    # The replay has to know that this compare held, or the revisions after it would differ.
    swap = {"compare": [{"key": "k9", "target": "value", "op": "==", "value": values["k9"]}],
            "success": [{"put": {"key": "k9", "value": "swapped"}}]}
    assert node.request("POST", "/v1/txn", json.dumps(swap), JSON).json()["succeeded"]
    node.kill()
    flip(tables["k3"], 100)
    node.start().wait_ready()
    with contextlib.suppress(OSError, http.client.HTTPException):
        node.request("PATCH", "/v1/kv/k3", b'{"a":1}', PATCH)
    assert node.process.wait(30) == 3 and node.start().process.wait(30) == 3
    flip(tables["k9"], 100)
    assert "11 keys" in troupe("recover", "--data-dir", node.data_dir, "--backup", tmp_path / "saved")
    assert "exists" in troupe("recover", "--data-dir", node.data_dir, "--backup", tmp_path / "saved", code=2)
    assert "11 keys" in troupe("backups", "verify", tmp_path / "saved")
    report = recover(node, tmp_path)
    assert lost_keys(report) == {"k3"} and "nothing is lost" not in report
    del values["k3"]
    assert served(node) == values | {"k9": "swapped"}


def test_recover_names_the_keys_that_a_write_with_an_unknown_outcome_may_have_changed(filled):
    node, _, tables = filled
    both = {"success": [{"patch": {"key": "k3", "value": {"a": 1}}}, {"delete": {"key": "k1"}}]}
    assert node.request("POST", "/v1/txn", json.dumps(both), JSON).status == 200
    node.kill()
    flip(tables["k3"], 100)
    report = troupe("recover", "--data-dir", node.data_dir)
    assert lost_keys(report) == {"k3"} and re.findall(r"  UNCERTAIN (.*)", report) == ["k1"]


def test_recover_takes_a_json_patch_of_a_lost_value_to_have_succeeded(filled, tmp_path):
    node, values, tables = filled
    rename = [{"op": "replace", "path": "/key", "value": "renamed"}]
    for key in ("k3", "k3", "k1"):
        revision = node.request("PATCH", f"/v1/kv/{key}", json.dumps(rename), JSON_PATCH).json()["revision"]
    # This condition holds in the replay only if the patches of `k3` take their revisions.
    assert node.request("PUT", "/v1/kv/k1", b"1", JSON | {"If-Match": f'"{revision}"'}).status == 200
    node.kill()
    flip(tables["k3"], 100)
    assert lost_keys(recover(node, tmp_path)) == {"k3"}
    del values["k3"]
    assert served(node) == values | {"k1": 1}


def test_recover_takes_lost_values_from_the_other_directories(make_cluster, tmp_path):
    cluster = make_cluster(settings=SETTINGS).start()
    dice, values, tables = random.Random(1), {}, {}
    survivors = cluster.nodes[:2]
    for node in survivors:
        before = set(tables_of(node, sizes=False))
        values[f"k{node.id}"] = put(node, f"k{node.id}", dice)
        cluster.wait_settled()
        for each in survivors:
            snapshot(each)
        (tables[node.id],) = set(tables_of(node, sizes=False)) - before
    for key in values:
        assert survivors[0].request("PATCH", f"/v1/kv/{key}", b'{"a":1}', PATCH).status == 200
    cluster.wait_settled()
    for node in cluster.nodes:
        node.kill()
    for table in tables.values():
        flip(table, 100)
    given = [argument for node in survivors for argument in ("--data-dir", node.data_dir)]
    report = troupe("recover", *given, "--backup", tmp_path / "saved")
    assert "backup of 2 keys" in report and "KEYS ARE LOST" not in report
    saved = (tmp_path / "saved").read_bytes()
    assert all(value["noise"].encode() in saved for value in values.values())


def test_recover_makes_a_backup_of_an_intact_directory_but_not_into_it(filled, tmp_path):
    node, values, _ = filled
    node.kill()
    command = ("recover", "--data-dir", node.data_dir, "--backup")
    assert "outside of the data directory" in troupe(*command, node.data_dir / "values" / "saved", code=2)
    (tmp_path / "link").symlink_to(node.data_dir)
    assert "outside of the data directory" in troupe(*command, tmp_path / "link" / "saved", code=2)
    assert "standard output" in troupe(*command, "-", code=2)
    assert f"backup of {len(values)} keys" in troupe(*command, tmp_path / "saved")


def test_a_running_node_whose_values_were_all_removed_still_makes_a_backup(filled, tmp_path):
    node, values, _ = filled
    put(node, "later", random.Random(2))
    shutil.rmtree(node.data_dir / "values")
    troupe("--endpoints", f"127.0.0.1:{node.peer_port}", "backup", tmp_path / "backup")
    assert f"{len(values) + 1} keys" in troupe("backups", "verify", tmp_path / "backup")


@pytest.mark.parametrize("values", ["disk", "memory"])
@pytest.mark.parametrize("harm", [lambda path: flip(path, 1_000), os.unlink], ids=["flip", "remove"])
def test_damage_in_the_log_before_the_snapshot_costs_no_later_write(make_cluster, tmp_path, values, harm):
    storage = {"values": values, "segment_bytes": "64KiB", "reserve_bytes": "128KiB"}
    node = make_cluster(size=1, settings={"storage": storage}).start().nodes[0]
    dice = random.Random(1)
    written = {f"k{number}": put(node, f"k{number}", dice) for number in range(30)}
    assert node.request("POST", "/v1/snapshot").status == 200
    if values == "disk":
        snapshot(node)
    written |= {f"k{number}": put(node, f"k{number}", dice) for number in range(30, 50)}
    node.kill()
    harm(min(node.data_dir.glob("wal/*.wal")))
    assert not starts(node)
    report = recover(node, tmp_path)
    assert "the node does not start" in report and "MISSING" not in report
    assert served(node) == written


def test_damage_in_the_history_fails_a_backup_and_recover_saves_all_keys(make_cluster, tmp_path):
    node = make_cluster(size=1, settings={"storage": {"values": "disk", "value_cache_bytes": "16KiB"}}).start().nodes[0]
    dice = random.Random(1)
    put(node, "deleted", dice)
    snapshot(node)
    (table,) = tables_of(node, sizes=False)
    put(node, "kept", dice)
    assert node.request("DELETE", "/v1/kv/deleted").status == 200
    snapshot(node)
    node.kill()
    flip(table, 100)
    node.start().wait_ready()
    assert "troupe recover" in troupe("--endpoints", f"127.0.0.1:{node.peer_port}", "backup", tmp_path / "no", code=1)
    assert node.request("GET", "/v1/kv/kept").status == 200
    node.kill()
    assert "backup of 1 key" in troupe("recover", "--data-dir", node.data_dir, "--backup", tmp_path / "saved")


def test_recover_reads_a_volume_that_has_become_read_only(filled, tmp_path, small_disks):
    node, _, tables = filled
    node.kill()
    flip(tables["k3"], 100)
    small_disks(volume := tmp_path / "volume", "16m")
    shutil.copytree(node.data_dir, volume, dirs_exist_ok=True)
    subprocess.run(["mount", "-o", "remount,ro", volume], check=True, timeout=20)
    assert lost_keys(troupe("recover", "--data-dir", volume, "--backup", tmp_path / "saved")) == {"k3"}


def test_damage_in_deleted_values_prevents_neither_cleanup_nor_restart(filled):
    node, values, tables = filled
    flip(tables["k3"], 100)
    for number in range(10):
        assert node.request("DELETE", f"/v1/kv/k{number}").status == 200

    def has_erased_it():
        node.request("PUT", "/v1/kv/small", b"1", JSON)
        node.request("POST", "/v1/snapshot")
        return not tables["k3"].exists()

    wait_until(has_erased_it, 60, node.process.log)
    node.kill()
    node.start().wait_ready()
    later = put(node, "k0", random.Random(2))
    snapshot(node)
    assert served(node) == {"k0": later, "k10": values["k10"], "k11": values["k11"]}
