"""The command line and two clusters: one that is wiped and created again, and keys that move to another one."""

import json
import re
import shutil
import subprocess

import pytest
from support.access import start_with_access_control
from support.cli import NO, OK, Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until


def started(cluster):
    cluster.start().wait_feature_level(8)
    return Cli(peers(cluster))


@pytest.fixture
def first(tmp_path):
    with Cluster(tmp_path / "first", size=1) as cluster:
        yield cluster


@pytest.fixture
def second(tmp_path):
    with Cluster(tmp_path / "second", size=1) as cluster:
        yield cluster


def wipe(cluster):
    cluster.nodes[0].kill()
    shutil.rmtree(cluster.nodes[0].data_dir)
    started(cluster)


def in_background(cli, *arguments):
    return subprocess.Popen(
        cli.command(*arguments), env=cli.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    )


def test_a_watch_ends_when_the_cluster_is_replaced(first):
    cli = started(first)
    cli.ok("put", "k", "v")
    with in_background(cli, "watch", "--from", "1") as watch:
        try:
            assert json.loads(watch.stdout.readline())["key"] == "k"
            wipe(first)
            _, error = watch.communicate(timeout=20)
        finally:
            watch.kill()
    assert watch.returncode == NO
    assert "compacted: the cluster was replaced" in error and "revision 0" in error


@pytest.mark.parametrize("command", ["restore", "import"])
def test_keys_are_not_attached_to_the_lease_of_another_cluster(first, second, tmp_path, command):
    source, target = started(first), started(second)
    for cli in (source, target):
        cli.ok("lease", "grant", "500s", "--id", "7")
    source.ok("put", "leader", "dead", "--lease", "7")
    backup = str(tmp_path / "backup")
    source.ok("backup", backup)
    code, _, notes = target(*([command, backup] if command == "restore" else [command, "--from", *peers(first)]))
    key = json.loads(target.ok("get", "leader", "--json"))
    assert "lease" not in key and 400_000 < key["ttl_ms"] <= 500_000
    assert code == OK and "1 key had a lease of another cluster" in notes


def test_a_backup_with_users_is_restored_into_an_open_cluster_only_on_request(tmp_path, first, second):
    source = Cli(peers(start_with_access_control(first)))
    source.ok("put", "secret", "v")
    backup = str(tmp_path / "backup")
    source.ok("backup", backup)
    target = started(second)
    code, _, said = target("restore", backup)
    assert code != OK and "--expose-keys" in said and target.ok("scan") == b""
    target.ok("restore", backup, "--expose-keys")
    source.ok("restore", backup, "--replace")


def test_a_lease_shows_its_remaining_time(first):
    cli = started(first)
    cli.ok("lease", "grant", "500s", "--id", "7")

    def seconds_left():
        shown = re.fullmatch(r"7\t500s\t0 keys\t(\d+)s left\n", cli.ok("lease", "list", "--remaining").decode())
        assert shown
        return int(shown[1])

    wait_until(lambda: 400 < seconds_left() < 500, 20, "the time of the lease runs")
    assert 400_000 < json.loads(cli.ok("lease", "list", "--output", "json"))["leases"][0]["remaining_ms"] < 500_000
