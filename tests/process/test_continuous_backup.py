"""The continuous backup of real clusters, with a directory as its target. tests/long/backup tries S3."""

import datetime
import json
import os
import re
import secrets
import signal
import subprocess
import tarfile

import pytest
from support.cli import INVALID, NO, Cli, peers
from support.cluster import program
from support.deadline import wait_until
from support.programs import CHECKOUT


def backup_of(cluster):
    return cluster.leader().status()["backup"]


def wait_archived(cluster):
    """Waits until everything up to now can be restored."""
    since = now()
    wait_until(lambda: (backup_of(cluster)["restorable_time"] or "") > since, 30, lambda: backup_of(cluster))


def now():
    return datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def a_moment_between_writes():
    before = now()
    moment = wait_until(lambda: (time := now()) > before and time, 5, "the next millisecond")
    wait_until(lambda: now() > moment, 5, "the next millisecond")
    return moment


@pytest.fixture
def target(tmp_path):
    return tmp_path / "the target"


@pytest.fixture
def start(make_cluster, target):
    def started(size=3, storage=None, **backup):
        settings = {"backup": {"target": str(target), "log_every": "100ms", **backup}, "storage": storage or {}}
        cluster = make_cluster(size=size, settings=settings).start()
        wait_archived(cluster)
        return cluster, Cli(peers(cluster))

    return started


def contents(cli):
    return {item["key"]: item["value"] for item in map(json.loads, cli.ok("scan", "--json").splitlines())}


def spans(cli, target):
    return json.loads(cli.ok("--output", "json", "backups", "list", str(target)))["clusters"][0]["spans"]


def restore_as_new(make_cluster, *arguments, releases_level=False):
    cluster = make_cluster(size=1)
    node = cluster.nodes[0]
    cli = Cli(peers(cluster))
    said = cli.ok("restore", *arguments, "--new-dir", str(node.data_dir), "--node", "n1", "--peer", peers(cluster)[0],
                  "--http", node.address, "--ignore-running").decode()
    if not releases_level:
        return cluster.start(), cli, said
    node.start()
    wait_until(node.status, 30, "the node answers")
    cli.ok("upgrade", "--release")
    node.wait_ready()
    return cluster, cli, said


def test_restore_missing_only_undoes_a_deletion_and_keeps_newer_values(start, target):
    cluster, cli = start()
    cli.ok("collection", "put", "shop", "--prefix", "shop/")
    for key in ("shop/a", "shop/b", "other"):
        cli.ok("put", key, "old")
    moment = a_moment_between_writes()
    cli.ok("del", "--prefix", "shop/")
    cli.ok("collection", "remove", "shop")
    cli.ok("del", "other")
    cli.ok("put", "shop/b", "new")
    cluster.leader().kill()
    wait_archived(cluster)

    said = cli.ok("restore", "--from", str(target), "--to-time", moment, "--prefix", "shop/", "--missing-only").decode()
    assert re.fullmatch(r"restored revision 3 \(\S+Z\)\nrestored the collection shop\n"
                        r"1 key exists and was left as it is\n1 items written\n", said)
    assert contents(cli) == {"shop/a": "old", "shop/b": "new"}
    assert b"shop" in cli.ok("collection", "list")
    assert len(spans(cli, target)) == 1
    assert re.search(r"^backup +restorable up to \S+Z, revision \d+, from .*the target$",
                     cli("status")[1].decode(), re.MULTILINE)


def test_a_new_cluster_continues_above_all_revisions_of_the_target(start, make_cluster, target):
    cluster, cli = start(size=1)
    cli.ok("put", "a", "1")
    cli.ok("put", "a", "2")
    wait_archived(cluster)
    old_id = cluster.leader().status()["cluster_id"]
    second, second_cli, said = restore_as_new(make_cluster, "--from", str(target), "--to-revision", "1")
    assert said.startswith("restored revision 1 (") and contents(second_cli) == {"a": "1"}
    assert re.search(r"audit: \S+ version=\S+ by=\S+ restored from=.* revision=1 ", second.nodes[0].process.log())

    second.nodes[0].kill()
    with second.config_path.open("a") as config:
        config.write(f'[backup]\ntarget = "{target}"\nlog_every = "100ms"\n')
    second.start()
    second_cli.ok("put", "a", "3")
    wait_archived(second)
    assert "--cluster" in cli.refused("restore", "--from", str(target), "--replace", code=INVALID)
    third, third_cli, _ = restore_as_new(make_cluster, "--from", str(target), "--cluster", old_id[:8])
    assert contents(third_cli) == {"a": "2"}
    assert third.leader().status()["revision"] > second.leader().status()["revision"]


def test_an_encrypted_archive_needs_its_key_and_verify_finds_a_changed_byte(start, target, tmp_path):
    key, other = tmp_path / "backup.key", tmp_path / "other.key"
    for file in key, other:
        file.write_text(secrets.token_hex(32) + "\n")
    cluster, cli = start(size=1, key_file=str(key))
    cli.ok("put", "secret", "plain text")
    wait_archived(cluster)
    cluster.nodes[0].kill()
    assert not any(b"plain text" in file.read_bytes() for file in target.rglob("*Z"))
    assert b"intact: revision 1 " in cli.ok("backups", "verify", str(target), "--key-file", str(key))
    assert "give its key with --key-file" in cli.refused("restore", "--from", str(target), code=INVALID)
    assert "give its key with --key-file" in cli.refused("backups", "verify", str(target), code=INVALID)
    assert "another key" in cli.refused("restore", "--from", str(target), "--key-file", str(other), code=INVALID)

    full = next(target.glob("*/full/*Z"))
    damaged = bytearray(full.read_bytes())
    damaged[-40] ^= 1
    full.write_bytes(damaged)
    code, out, _ = cli("backups", "verify", str(target), "--key-file", str(key))
    assert code == NO and f"{full.name} is damaged".encode() in out


@pytest.mark.parametrize("moment, expected", [
    (["--to-revision", "1"], {"shop/a": "written by 0.3.0"}),
    (["--to-time", "2026-12-29T20:36:29.500Z"], {"shop/a": "written by 0.3.0", "shop/b": "at level 11"}),
    (["--to-revision", "3"], {"shop/a": "written by 0.3.0", "shop/b": "at level 11", "shop/c": "at level 17"}),
    ([], {"shop/b": "at level 11", "shop/c": "at level 17"}),
])
def test_an_archive_of_0_4_0_is_restored_across_feature_levels(make_cluster, tmp_path, moment, expected):
    with tarfile.open(CHECKOUT / "tests" / "data" / "archive-0.4.0.tar.xz") as packed:
        packed.extractall(tmp_path)
    # Its level was held at first, and a backup keeps that.
    _, cli, _ = restore_as_new(make_cluster, "--from", str(tmp_path / "archive"),
                               "--key-file", str(tmp_path / "backup.key"), *moment, releases_level=True)
    assert contents(cli) == expected
    assert b"shop" in cli.ok("collection", "list")


def test_a_change_of_the_key_is_reported_until_all_nodes_have_it(start, target, tmp_path):
    old, new = tmp_path / "old.key", tmp_path / "new.key"
    old.write_text(secrets.token_hex(32))
    new.write_text(secrets.token_hex(32), encoding="utf-16")
    cluster, cli = start(size=2, key_file=str(old))
    cli.ok("put", "a", "b")
    wait_archived(cluster)
    changed = cluster.folder / "changed.toml"
    changed.write_text(cluster.config_path.read_text().replace("old.key", "new.key"))

    def change(node):
        node.terminate()
        node.config_path = changed
        node.start().wait_ready()

    change(cluster.nodes[0])
    wait_until(lambda: all("has another key" in (node.status()["backup"]["problem"] or "") for node in cluster.nodes),
               30, "both nodes say so")
    change(cluster.nodes[1])
    wait_archived(cluster)
    cli.ok("backups", "flush")  # the full backup with the new key follows the log
    wait_until(lambda: backup_of(cluster)["problem"] is None, 30, "the report ends")
    assert cli("backups", "verify", str(target), "--key-file", str(new))[0] == NO
    assert len(spans(cli, target)) == 1
    assert b"intact" in cli.ok("backups", "verify", "--key-file", str(old), "--key-file", "-", str(target),
                               stdin=new.read_text("utf-16").encode())


def test_missing_log_objects_and_misused_commands_are_reported(start, target):
    cluster, cli = start(size=1)
    for value in "123":
        cli.ok("put", "a", value)
        wait_archived(cluster)
    code, _, err = cli("restore", "--from", str(target), "--prefix", "typo/", "--missing-only")
    assert code == 0 and "revision 3 has no keys with this prefix" in err
    cluster.nodes[0].kill()
    full = next(target.glob("*/full/*Z"))
    for file in target.glob("*/log/*-2-2*Z"):
        file.unlink()
    assert b"are missing" in cli.ok("backups", "list", str(target))
    for arguments, message in [
        (["restore", target], "needs --from"),
        (["restore", "--from", full], "is a file"),
        (["backups", "verify", full], "is a part of a continuous backup"),
        (["backups", "list", full.parent.parent], "not a directory within it"),
        (["restore", "--from", target, "--node", "n1"], "--new-dir is required"),
    ]:
        assert message in cli.refused(*map(str, arguments), code=INVALID)


def point(link, to):
    link.with_name("next").symlink_to(to)
    link.with_name("next").replace(link)


@pytest.mark.parametrize("backlog, expected_spans", [("1GiB", 1), ("0", 2)])
def test_an_outage_of_the_target_blocks_no_write_and_the_log_stays_bounded(start, target, backlog, expected_spans):
    storage = {"segment_bytes": "16KiB", "snapshot_log_bytes": "64KiB", "snapshot_keep_entries": 0}
    mounted = target.with_name("mounted")
    mounted.mkdir()
    point(target, mounted)
    cluster, cli = start(storage=storage, backlog_bytes=backlog)
    point(target, "/dev/null")
    wait_until(lambda: all(node.metrics()["troupe_backup_failing"] for node in cluster.nodes), 20, "all nodes know")
    assert "FAILING: " in cli("status")[1].decode()
    former = cluster.leader()
    former.kill()
    former.start().wait_ready()
    cluster.write("key", "written during the outage")
    # These fill the log, but not the snapshots, by whose size the log is bounded too.
    for _ in range(300):
        assert former.request("PUT", "/v1/kv/key", "x" * 1000, {"If-None-Match": "*"}).status == 412
    cluster.wait_settled()
    for node in cluster.nodes:
        assert node.request("POST", "/v1/snapshot").status == 200
    wait_until(lambda: all((node.status()["log_bytes"] > 300_000) == (expected_spans == 1) for node in cluster.nodes),
               20, "the size of the logs")

    point(target, mounted)
    wait_archived(cluster)
    assert len(spans(cli, target)) == expected_spans and backup_of(cluster)["problem"] is None
    assert b"intact" in cli.ok("backups", "verify", str(target))


def with_five_writes_unarchived(make_cluster, target, size):
    cluster = make_cluster(size=size, settings={"backup": {"target": str(target), "log_every": "1h"}}).start()
    wait_until(lambda: backup_of(cluster)["full_backup_time"], 30, "the first full backup")
    for key in "abcde":
        cluster.write(key, "v")
    return cluster


@pytest.mark.parametrize("size, leader_last", [(1, False), (3, False), (3, True)])
def test_a_planned_stop_uploads_the_last_writes(make_cluster, target, size, leader_last):
    cluster = with_five_writes_unarchived(make_cluster, target, size)
    leader = cluster.leader()
    for node in sorted(cluster.nodes, key=lambda node: node is leader):
        if node is leader and leader_last:
            wait_until(lambda: not leader.metrics()["troupe_raft_has_leader"], 20, "it has lost its quorum")
        node.process.popen.send_signal(signal.SIGTERM)
    assert [node.process.wait(30) for node in cluster.nodes] == [0] * size
    assert b"intact: revision 5 " in Cli(peers(cluster)).ok("backups", "verify", str(target))


def test_a_target_that_hangs_does_not_prevent_a_stop(make_cluster, target):
    cluster = with_five_writes_unarchived(make_cluster, target, 1)
    os.mkfifo(target / "pipe")
    (target / "pipe").replace(next(target.glob("*/full/*Z")))
    cluster.write("f", "v")
    assert cluster.nodes[0].terminate(30) == 0
    log = cluster.nodes[0].process.log()
    assert "to 6 are not known to be archived" in log and "the archive reaches" not in log


def test_old_backups_are_removed(start, target):
    cluster, cli = start(size=1, every="1s", keep="2s")
    first = spans(cli, target)[0]["from_time"]
    wait_until(lambda: cli.ok("put", "a", "b") and spans(cli, target)[0]["from_time"] > first, 30, "retention")
    assert len(spans(cli, target)) == 1 and spans(cli, target)[0]["full_backups"] >= 3
    cli.ok("restore", "--from", str(target), "--to-time", "2s ago", "--replace")
    assert "audit: by=(member) uploaded the full backup" in cluster.nodes[0].process.log()


@pytest.mark.quiet
def test_a_leader_without_a_backup_is_reported(make_cluster, target):
    cluster = make_cluster(size=2)
    plain = cluster.config_path.read_text()
    cluster.nodes[1].config_path = cluster.folder / "with backup.toml"
    cluster.nodes[1].config_path.write_text(plain + f'[backup]\ntarget = "{target}"\n')
    cluster.start()
    Cli(peers(cluster)).ok("transfer", "n1")
    wait_until(lambda: all("n1 has no [backup]" in (node.status().get("backup", {}).get("problem") or "")
                           for node in cluster.nodes), 30, "both nodes say so")


def test_a_file_is_verified_without_a_cluster(make_cluster, tmp_path):
    cluster = make_cluster(size=1).start()
    cli = Cli(peers(cluster))
    cli.ok("put", "a", "b")
    file = tmp_path / "monday.snap"
    cli.ok("backup", str(file))
    cluster.nodes[0].kill()
    assert b"intact: revision 1 has 1 key," in cli.ok("backups", "verify", str(file))
    assert "damaged" in cli.refused("backups", "verify", "-", stdin=file.read_bytes()[:-1], code=NO)
    assert "the options are for targets" in cli.refused("backups", "verify", str(file), "--cluster", "a", code=INVALID)


@pytest.mark.parametrize("arguments, message", [
    (["restore"], "FILE is required, or --from"),
    (["restore", "x.snap", "--to-revision", "3"], "--from"),
    (["restore", "--from", "nowhere"], "nowhere holds no backups"),
    (["restore", "--from", "t", "--to-time", "noon"], "write a time such as"),
    (["restore", "--from", "t", "--to-time", "2026-01-01 12:00"], "has no zone"),
    (["restore", "--from", "t", "--to-time", "2026-01-01"], "has no zone"),
    (["restore", "--from", "t", "--replace", "--missing-only"], "--missing-only"),
    (["backups", "list", "t", "--s3-region", "eu"], "--s3-region needs a target that begins with s3://"),
    (["backups", "list", "gs://bucket"], "neither a directory nor"),
])
def test_wrong_arguments_are_named(arguments, message):
    cli = Cli(["127.0.0.1:1"])
    cli.environment["TZ"] = "CET-1"
    assert message in cli.refused(*arguments, code=INVALID)


def check_config(tmp_path, backup, **environment):
    file = tmp_path / "node.toml"
    file.write_text("[backup]\n" + backup)
    done = subprocess.run([program("trouped"), "--config", file, "--check-config"], capture_output=True, text=True,
                          env=environment, cwd=tmp_path)
    return done.returncode, done.stdout + done.stderr


def test_the_configuration_is_checked_and_shows_no_credential(tmp_path):
    s3 = 'target = "s3://bucket/troupe"\n'
    code, said = check_config(tmp_path, s3, AWS_ACCESS_KEY_ID="KEYID", AWS_SECRET_ACCESS_KEY="SECRET")
    assert code == 0 and s3 in said and 'keep = "7d"' in said and "KEYID" not in said and "SECRET" not in said
    for backup, message in [
        (s3, "no credentials"),
        (s3 + 's3_role = "web_identity"', "needs the variable AWS_ROLE_ARN"),
        (s3 + 's3_encryption = "AES256"\ns3_kms_key = "k"', 'needs s3_encryption = "aws:kms"'),
        ('keep = "1d"', "needs a target"),
        ('target = "t"\ns3_region = "eu"', "needs a target that begins with s3://"),
        ('target = "t"\nkey_file = "missing"', "the key file missing: No such file"),
        *((f'target = "{typo}"', 'begin it with "./"')
          for typo in ("s3:/b", "s3//b", "~/b", "$HOME/b", "host:/b", "host:b")),
        ('target = "d/b"\n[[node]]\nid = "n"\npeer = "127.0.0.1:1"\nhttp = "127.0.0.1:2"\ndata_dir = "./d"',
         "lies within the data directory"),
        ('target = "s3://id:SEC/RET@bucket"', "must not contain '@'"),
        (s3 + 's3_endpoint = "http://id:SECRET@127.0.0.1"', "must not contain '@'"),
    ]:
        code, said = check_config(tmp_path, backup)
        assert code == 2 and message in said and "SEC" not in said.replace("AWS_SECRET", ""), backup


def test_a_flush_at_any_node_uploads_now_or_says_why_not(make_cluster, target):
    cluster = make_cluster(settings={"backup": {"target": str(target), "log_every": "1h"}}).start()
    for revision, cli in enumerate((Cli([peer]) for peer in peers(cluster)), 1):
        cli.ok("put", "k", "v")
        assert cli.ok("backups", "flush") == b"the archive reaches revision %d\n" % revision
        assert spans(cli, target)[-1]["to_revision"] == revision
    target.rename(target.with_name("lost"))
    cli.ok("backups", "flush", "--new-archive")
    assert spans(cli, target)[-1]["to_revision"] == revision
    target.rename(target.with_name("moved"))
    target.touch()
    assert str(target) in cli.refused("backups", "flush", code=NO)
    assert "has no [backup]" in Cli(peers(make_cluster(size=1).start())).refused("backups", "flush", code=NO)


def test_a_flush_repeats_a_failed_full_backup_at_once(make_cluster, target):
    cluster = make_cluster(size=1, settings={"backup": {"target": str(target), "log_every": "1h"}}).start()
    cli = Cli(peers(cluster))
    cli.ok("put", "k", "v")
    cli.ok("backups", "flush")
    full, = target.glob("*/full")
    full.rename(target / "lost")
    full.symlink_to("/proc")  # even root can only list it
    assert "the full backup failed" in cli.refused("backups", "flush", code=NO)
    full.unlink()
    assert cli.ok("backups", "flush") == b"the archive reaches revision 1\n"


def test_broken_links_and_dates_in_the_future_are_named(start, target, make_cluster):
    cluster, cli = start(size=1)
    cli.ok("put", "k", "v")
    moment = a_moment_between_writes()
    wait_archived(cluster)
    cluster.nodes[0].terminate()
    log = max(target.glob("*/log/*Z"))
    for path in (log, log.parent, log.parent.parent):
        away = path.rename(target / "away")
        path.symlink_to("unmounted")
        assert "symbolic link" in cli.refused("backups", "verify", str(target), code=INVALID)
        path.unlink()
        away.rename(path)
    last = log.name.partition("-")[0]
    log.with_name(f"{last}-{int(last) + 1}-1-21000101T000000.000Z").touch()
    cli = Cli(peers(make_cluster(size=1).start()))
    assert "in the future" in cli("restore", "--from", str(target), "--to-time", moment)[2]


def test_restore_with_new_dir_and_a_file_suggests_the_snapshot_option(tmp_path):
    assert "--snapshot a.snap" in Cli([]).refused("restore", "a.snap", "--new-dir", str(tmp_path), code=INVALID)
