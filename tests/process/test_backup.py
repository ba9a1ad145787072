"""`troupe backup`, `restore` and `import` with real clusters: nothing is lost, and nothing half done is left."""

import itertools
import json
import os
import pty
import random
import re
import signal
import subprocess
import threading
import time

import pytest
from support.access import new_user, start_with_access_control
from support.certificates import certificates, tls
from support.cli import DENIED, INVALID, NO, NO_READER, OK, UNAVAILABLE, Cli, peers
from support.cluster import Cluster, program
from support.deadline import wait_until
from test_search_vectors import CLIENT, keys, post


def lines_of(pairs):
    return "".join(json.dumps({"key": key, "value": value}) + "\n" for key, value in pairs).encode()


def fill(cli, megabytes):
    """Random values, so that the snapshot is as large as they are."""
    numbers = random.Random(1)
    cli.ok("import", stdin=lines_of((f"fill/{number:05}", numbers.randbytes(50_000).hex()) for number in range(megabytes * 10)))


def contents(cli, prefix=""):
    """key -> (value, media type); the lines of a dump without what a new cluster numbers anew."""
    found = {}
    for line in cli.ok("scan", prefix, "--json").splitlines():
        item = json.loads(line)
        found[json.dumps(item["key"])] = (item["value"], item["media_type"], item.get("exact"))
    return found


def test_a_backup_under_load_has_every_acknowledged_write(tmp_path):
    folder = certificates(tmp_path / "certificates", "n1", "n2", "n3", "operator")
    options = [f"--certificate={folder}/operator.pem", f"--key={folder}/operator-key.pem", f"--ca={folder}/ca.pem"]
    file = tmp_path / "backup.snap"
    acknowledged = []
    ended = threading.Event()
    with Cluster(tmp_path / "from", settings={"tls": tls(folder)}) as cluster:
        cluster.start(timeout=60)

        def write():
            while not ended.is_set():
                key = f"load/{len(acknowledged):06}"
                cluster.write(key, b"v" * 1000)
                acknowledged.append(key)

        writer = threading.Thread(target=write)
        writer.start()
        try:
            wait_until(lambda: len(acknowledged) > 50, 60, "writes")
            from_follower = Cli([f"127.0.0.1:{cluster.follower().peer_port}"], *options)
            from_follower.ok("put", "type/json", "--json", '{ "a": 1 }')
            from_follower.ok("put", "type/bytes", stdin=bytes(range(256)))
            before = len(acknowledged)
            from_follower.ok("backup", str(file))
        finally:
            ended.set()
            writer.join()
        assert "exists; --force" in from_follower.refused("backup", str(file), code=INVALID)
        from_follower.ok("backup", str(file), "--force")
        expected = contents(from_follower)
    assert [path.name for path in tmp_path.iterdir() if path.is_file()] == [file.name], "no temporary file is left"

    with Cluster(tmp_path / "to", size=1) as cluster:
        into = Cli(peers(cluster.start()))
        assert f"{len(expected)} items".encode() in into.ok("restore", str(file))
        restored = contents(into)
        assert restored == expected
        assert {json.dumps(key) for key in acknowledged[:before]} <= restored.keys()
        into.ok("put", "type/json", "changed")
        into.ok("put", "new", "stays")
        assert "--replace" in into.refused("restore", str(file), code=NO)
        assert into.ok("get", "type/json") == b"changed"
        into.ok("restore", str(file), "--replace")
        assert into.ok("get", "type/json") == b'{ "a": 1 }' and into.ok("get", "new") == b"stays"

    offline = [program("troupe"), "restore", "--snapshot", file, "--new-dir", tmp_path / "n1", "--node", "n1", "--peer", "127.0.0.1:7000"]
    subprocess.run([*offline, "--http", "127.0.0.1:8000", "--ignore-running"], check=True, capture_output=True, timeout=60)


def test_a_damaged_file_is_refused_before_anything_is_written(make_cluster, tmp_path):
    cli = Cli(peers(make_cluster(size=1).start()))
    cli.ok("put", "k", "v" * 1000)
    file = tmp_path / "backup.snap"
    cli.ok("backup", str(file))
    cli.ok("del", "k")
    whole = file.read_bytes()
    for damaged in (whole[:-1], whole[: len(whole) // 2], whole[:-200] + b"x" + whole[-199:], b"", b"text"):
        file.write_bytes(damaged)
        assert str(file) in cli.refused("restore", str(file), code=INVALID)
        assert cli.ok("scan") == b""


def begun_backup(cli, folder, sent):
    """A `troupe backup` that was halted, and then sent a signal, while most of its 40 MB are still to be copied."""
    # Shells start background jobs with SIGINT ignored, which `troupe backup` respects. These tests may be such a job.
    command = ["env", "--default-signal=INT", *cli.command("backup", str(folder / "backup.snap"), "--force")]
    for _ in range(20):
        process = subprocess.Popen(command, env=cli.environment, stderr=subprocess.PIPE)
        while process.poll() is None and not list(folder.glob("*.tmp")):
            time.sleep(0.0005)
        process.send_signal(signal.SIGSTOP)
        if process.poll() is None and any(part.stat().st_size < 20_000_000 for part in folder.glob("*.tmp")):
            sent(process)
            process.send_signal(signal.SIGCONT)
            return process
        process.send_signal(signal.SIGCONT)
        process.communicate(timeout=60)
    raise AssertionError("a backup always ended before it could be halted")


def test_a_backup_that_is_interrupted_leaves_nothing(make_cluster, tmp_path):
    cli = Cli(peers(make_cluster(size=1).start()))
    fill(cli, 40)
    folder = tmp_path / "backups"
    folder.mkdir()
    for number in (signal.SIGINT, signal.SIGTERM):
        process = begun_backup(cli, folder, lambda process, number=number: process.send_signal(number))
        process.communicate(timeout=30)
        assert process.returncode == 128 + number
        assert not list(folder.glob("*.tmp"))


@pytest.mark.extended
def test_a_backup_goes_on_when_its_node_is_lost(make_cluster, tmp_path):
    cluster = make_cluster().start()
    cli = Cli(peers(cluster))
    fill(cli, 40)
    folder = tmp_path / "backups"
    folder.mkdir()
    process = begun_backup(cli, folder, lambda _: cluster.nodes[0].kill())
    _, error = process.communicate(timeout=60)
    assert process.returncode == 0, error
    assert [path.name for path in folder.iterdir()] == ["backup.snap"]
    with Cluster(tmp_path / "to", size=1) as other:
        assert b"400 items" in Cli(peers(other.start())).ok("restore", str(folder / "backup.snap"))


@pytest.fixture
def shell(make_cluster, tmp_path):
    """Runs a line of bash in an empty directory, with `troupe` for a cluster that has the key k."""
    cli = Cli(peers(make_cluster(size=1).start()))
    cli.ok("put", "k", stdin=b"v" * 200_000)
    directory, temporary = tmp_path / "shell", tmp_path / "temporary"
    directory.mkdir()
    temporary.mkdir()
    environment = {**cli.environment, "PATH": f"{os.path.dirname(program('troupe'))}:{os.environ['PATH']}", "TMPDIR": str(temporary)}

    def run(line, code=OK, **streams):
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **streams}
        done = subprocess.run(["bash", "-o", "pipefail", "-c", line], cwd=directory, env=environment, text=True, timeout=60, check=False, **streams)
        assert done.returncode == code, (line, done.stderr)
        assert not list(temporary.iterdir()) and not (directory / "-").exists(), line
        return done.stderr

    return run


def test_a_backup_goes_through_standard_streams_and_pipes(shell):
    shell("troupe backup file")
    assert "snapshot at log index" in shell("troupe backup - > copy && cmp file copy")
    assert "index" in json.loads(shell("troupe --output json backup - | cmp file"))
    shell("troupe backup /dev/stdout > copy && cmp file copy")
    shell("troupe backup /dev/fd/7 7> copy && cmp file copy")
    shell("mkfifo pipe; troupe backup pipe & timeout 20 cmp file pipe && wait $!")
    for restore in ("troupe restore - < file", "gzip < file | gunzip | troupe restore -", "cat file | troupe restore /dev/stdin", "troupe restore <(cat file)"):
        shell(f"troupe del k && {restore} && troupe get k")
    offline = "--node n1 --peer 127.0.0.1:7000 --http 127.0.0.1:8000 --ignore-running"
    shell(f"cat file | troupe restore --snapshot - --new-dir one {offline} | grep '1 keys'")
    shell(f"troupe restore --snapshot=<(cat file) --new-dir two {offline} | grep '1 keys'")


def crc32c(data, before=0):
    crc = before ^ 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


@pytest.mark.parametrize("signature", [b"\x1f\x8b", b'{"'], ids=["gzip", "JSON"])
def test_a_checksum_is_not_taken_for_the_signature_of_another_format(shell, tmp_path, signature):
    """A backup begins with the checksum of its first frame, which ends with an address and one more byte."""
    shell("troupe backup file")
    backup = (tmp_path / "shell" / "file").read_bytes()
    frame = backup[4 : 16 + int.from_bytes(backup[4:8], "little")]
    before = crc32c(frame[:-4])
    ends = (bytes(letters) + frame[-1:] for letters in itertools.product(range(33, 127), repeat=3))
    end = next(end for end in ends if crc32c(end, before).to_bytes(4, "little").startswith(signature))
    (tmp_path / "shell" / "head").write_bytes(crc32c(end, before).to_bytes(4, "little") + frame[:-4] + end)
    assert f"no frame at offset {4 + len(frame)}" in shell("troupe restore head", INVALID)


def test_a_stream_that_cannot_carry_a_whole_backup_is_an_error(shell):
    assert "No space left" in shell("troupe backup - > /dev/full", INVALID)
    assert "not open for writing" in shell("troupe backup - >&-", INVALID)
    shell("troupe backup - | head -c 1 > /dev/null", NO_READER)
    shell("troupe backup - > both 2>&1", INVALID)
    shell("troupe backup file && troupe del k")
    assert "standard input" in shell("head -c 100000 file | troupe restore -", INVALID)
    offline = "--new-dir new --node n1 --peer 127.0.0.1:7000 --http 127.0.0.1:8000 --ignore-running"
    for restore in ("- < file.gz", "file.gz", f"--snapshot file.gz {offline}"):
        said = shell(f"gzip < file > file.gz; troupe restore {restore}", INVALID)
        assert "is compressed with gzip; unpack it first, with gunzip" in said
    assert "troupe import reads it" in shell("echo '{\"key\":\"k\",\"value\":1}' | troupe restore -", INVALID)
    assert "two arguments read it" in shell("printf 'token\\nvalue' | troupe --token-file - put k", INVALID)
    shell("troupe get k", NO)
    ours, terminal = pty.openpty()
    try:
        assert "is a terminal" in shell("troupe backup -", INVALID, stdout=terminal)
        assert "is a terminal" in shell("troupe restore -", INVALID, stdin=terminal)
    finally:
        os.close(ours)
        os.close(terminal)


def test_a_backup_tries_the_next_endpoint_when_a_snapshot_is_damaged(make_cluster, tmp_path):
    cluster = make_cluster().start()
    cli = Cli(peers(cluster))
    cli.ok("put", "k", stdin=b"v" * 100_000)
    cluster.wait_feature_level(11)
    cluster.wait_settled()
    cli.ok("snapshot")
    with open(max((cluster.nodes[0].data_dir / "snapshots").glob("*[0-9].????")), "r+b") as snapshot:
        snapshot.seek(50_000)
        snapshot.write(b"x")
    code, copy, said = cli("backup", "-")
    assert code == OK, said
    cli.ok("restore", "-", "--replace", stdin=copy)
    assert cli.ok("get", "k") == b"v" * 100_000


@pytest.mark.parametrize("survivor", ["leader", "follower"])
def test_without_a_quorum_only_a_stale_backup_works(make_cluster, tmp_path, survivor):
    cluster = start_with_access_control(make_cluster())
    allowed, other = (new_user(cluster, cluster=[permission])["token"] for permission in ("snapshots", "monitor"))
    cluster.write("k", b"v")
    cluster.wait_settled()
    node = getattr(cluster, survivor)()
    for lost in set(cluster.nodes) - {node}:
        lost.kill()
    wait_until(lambda: not node.status().get("leader"), 20, "the node knows no leader")
    cli, file = Cli([f"127.0.0.1:{node.peer_port}"]), tmp_path / "backup.snap"
    said = cli.refused("--timeout", "1s", "backup", str(file), code=UNAVAILABLE)
    assert "majority" in said and "--stale" in said and "version" not in said and not file.exists()

    code, _, said = Cli(peers(cluster))("backup", "--stale", str(file))
    age = re.search(rf"up to revision {node.status()['revision']},.* {node.id} has known no leader for about (\d+) s", said)
    assert code == OK and age and int(age[1]) >= 1, said
    cli.environment["TROUPE_TOKEN"] = allowed
    assert cli("backup", "--stale", "-")[:2] == (OK, file.read_bytes())
    cli.environment["TROUPE_TOKEN"] = other
    cli.refused("backup", "--stale", "-", code=DENIED)
    into = Cli(peers(make_cluster(size=1).start()))
    assert into("restore", str(file), "--expose-keys")[0] == OK and into.ok("get", "k") == b"v"

    node.kill()
    node.start()
    wait_until(node.status, 20, "the node answers")
    cli.environment["TROUPE_TOKEN"] = allowed
    code, copy, said = cli("backup", "--stale", "-")
    assert (code, copy) == (OK, file.read_bytes()) and "of any age" in said, said


@pytest.mark.extended
def test_import_of_a_large_file(make_cluster, tmp_path):
    cli = Cli(peers(make_cluster(size=1).start()))
    file = tmp_path / "lines"
    pairs = [(f"k/{number:06}", f"{number} " * 20) for number in range(50_000)]
    good = lines_of(pairs)
    file.write_bytes(good + b'{"key":"last"}\n')
    assert "line 50001: " in cli.refused("import", str(file), code=INVALID)
    assert cli.ok("scan") == b"", "a file is checked before the first write"
    assert "line 50001: " in cli.refused("import", stdin=file.read_bytes(), code=INVALID)
    assert cli.ok("scan") == b"", "and so is a pipe"

    file.write_bytes(good)
    for _ in range(2):
        assert cli.ok("import", str(file)) == b"50000 items written\n"
    assert cli.ok("scan").decode() == "".join(f"{key}\t{value}\n" for key, value in pairs)
    dump = cli.ok("scan", "--json")
    before = contents(cli)
    cli.ok("del", "--all")
    cli.ok("import", stdin=dump)
    assert contents(cli) == before
    # Lines are applied in their order, also deletes.
    cli.ok("import", stdin=b'{"key":"o","value":1}\n{"delete":"o"}\n{"key":"o","value":2}\n\n{"delete":"k/000000"}\n')
    assert cli.ok("get", "o") == b"2"
    cli.refused("get", "k/000000", code=NO)


def test_import_from_another_cluster_with_vectors(make_cluster):
    def cluster_with(model):
        cluster = make_cluster(size=1, settings={"embedding": {**CLIENT["embedding"], "name": model}}).start()
        wait_until(lambda: cluster.nodes[0].status()["search"]["model"] == model, 30, "the model is the cluster's")
        return cluster

    source, target, other_model = cluster_with("mine@1"), cluster_with("mine@1"), cluster_with("mine@2")
    items = [{"key": f"v/{number}", "value": f"number {number}", "vector": [float(number), 0, 0]} for number in range(20)]
    cli = Cli(peers(target))
    Cli(peers(source)).ok("import", stdin="".join(json.dumps(item) + "\n" for item in items).encode())
    Cli(peers(source)).ok("put", "w", "not wanted")
    assert cli.ok("import", "--from", peers(source)[0], "--prefix", "v/") == b"20 items written\n"
    assert contents(cli) == contents(Cli(peers(source)), "v/")
    assert keys(post(target.nodes[0], "/v1/search", {"mode": "semantic", "vector": [7.2, 0, 0], "limit": 2})) == ["v/7", "v/8"]

    assert "--drop-vector" in Cli(peers(other_model)).refused("import", "--from", peers(source)[0], code=NO)
    code, out, error = Cli(peers(other_model))("import", "--from", peers(source)[0], "--drop-vector")
    assert (code, out) == (OK, b"21 items written\n") and "left out the vectors" in error
    assert not keys(post(other_model.nodes[0], "/v1/search", {"mode": "semantic", "vector": [7.2, 0, 0], "limit": 2}))
    cli.refused("--timeout", "1s", "import", "--from", "127.0.0.1:1", code=UNAVAILABLE)


def ends(cli):
    """key -> the seconds that are left, in hundreds, or "lease", or None."""
    items = map(json.loads, cli.ok("scan", "--json").splitlines())
    return {item["key"]: "lease" if "lease" in item else item.get("ttl_ms") and round(item["ttl_ms"] / 1000, -2) for item in items}


def test_keys_that_end_do_so_after_a_restore_or_an_import(make_cluster, tmp_path):
    clusters = [make_cluster(size=1).start() for _ in range(2)]
    for cluster in clusters:
        cluster.wait_feature_level(6)
    source, other = (Cli(peers(cluster)) for cluster in clusters)
    post(clusters[0].nodes[0], "/v1/leases", {"id": 7, "ttl": "500s"}, status=201)
    items = [{"key": "code", "value": 1, "ttl": "1h"}, {"key": "lock", "value": 1, "lease": 7}, {"key": "plain", "value": 1}]
    post(clusters[0].nodes[0], "/v1/bulk", {"items": items})
    file, dump = str(tmp_path / "backup.snap"), source.ok("scan", "--json")
    source.ok("backup", file)
    assert "lease does not exist" in other.refused("import", stdin=dump, code=NO)
    code, _, note = other("restore", file)
    assert code == OK and "1 key had a lease of another cluster" in note
    assert ends(other) == {"code": 3600, "lock": 500, "plain": None}
    for command in (["restore", file, "--replace"], ["import"]):
        source.ok(*command, stdin=dump)
        assert ends(source) == {"code": 3600, "lock": "lease", "plain": None}
