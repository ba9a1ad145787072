"""Tests of keys that end, leases and `troupe watch`, which goes on over restarts of nodes."""

import json
import signal
import subprocess

import pytest
from support.cli import INVALID, NO, OK
from support.deadline import wait_until


@pytest.fixture(autouse=True, scope="module")
def level(node):
    """All this needs feature level 6, which is in force a moment after the start."""
    node.wait_feature_level(6)


def end_of(cli, key):
    shown = json.loads(cli.ok("get", key, "--json"))
    return {name: shown[name] for name in ("ttl_ms", "lease") if name in shown}


def test_a_key_ends(cli):
    cli.ok("put", "a", "v", "--ttl", "1h")
    assert 3_590_000 < end_of(cli, "a")["ttl_ms"] <= 3_600_000
    cli.ok("put", "a", "w", "--ttl", "keep")
    assert end_of(cli, "a")
    cli.ok("touch", "a", "--ttl=never")
    assert end_of(cli, "a") == {}
    cli.ok("touch", "a", "--ttl", "100ms")
    wait_until(lambda: cli("get", "a")[0] == NO, 10, "the key has ended")
    assert cli("touch", "a", "--ttl=1h")[0] == NO
    cli.ok("incr", "n", "--ttl", "1h")
    cli.ok("incr", "n")
    assert end_of(cli, "n")
    for wrong in (["--ttl", "30"], ["--ttl", "0s"], ["--ttl", "1s", "--lease", "7"], ["--lease", "x"]):
        cli.refused("put", "a", "v", *wrong, code=INVALID)


@pytest.mark.quiet
def test_a_lease(cli):
    lease = cli.ok("lease", "grant", "1s").decode().strip()
    cli.ok("put", "b", "v", "--lease", lease)
    assert end_of(cli, "b") == {"lease": int(lease)}
    kept = subprocess.Popen(cli.command("lease", "keep-alive", lease), env=cli.environment)
    cli.ok("put", "outlasted", "v", "--ttl", "2s")
    wait_until(lambda: cli("get", "outlasted")[0] == NO, 20, "twice the time of the lease has passed")
    assert cli.ok("lease", "list").decode() == f"{lease}\t1s\t1 key\n"
    kept.send_signal(signal.SIGINT)
    assert kept.wait(10) == OK
    assert json.loads(cli("lease", "renew", lease, "1", "--output", "json")[1])["gone"] == [1]
    assert cli.ok("lease", "revoke", lease).endswith(b", 1 deleted\n")
    assert cli("get", "b")[0] == NO
    for command in ("renew", "revoke", "keep-alive"):
        assert "does not exist" in cli.refused("lease", command, lease, code=NO)
    assert cli.ok("lease", "grant", "1s", "--id", "77") == b"77\n"


class Watch:
    def __init__(self, cli, *arguments):
        self.process = subprocess.Popen(cli.command("watch", *arguments), env=cli.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.communicate()

    def next(self):
        return json.loads(self.process.stdout.readline())

    def end(self, by):
        self.process.send_signal(by)
        out, err = self.process.communicate(timeout=10)
        return self.process.returncode, out, err


def revision_of(written):
    return written.decode().split()[1].rstrip(",")


def test_a_watch_goes_on_over_restarts(cli, node):
    first = revision_of(cli.ok("put", "w/1", "one"))
    with Watch(cli, "w/", "--from", first, "--previous") as watch:
        assert watch.next() == {"revision": int(first), "kind": "put", "key": "w/1", "value": "one", "media_type": "text/plain",
                                "create_revision": int(first), "mod_revision": int(first), "version": 1, "previous": None}
        node.nodes[0].kill()
        node.nodes[0].start().wait_ready()
        cli.ok("put", "other", "x")
        cli.ok("del", "w/1")
        gone = watch.next()
        assert (gone["kind"], gone["key"], gone["previous"]["value"]) == ("delete", "w/1", "one")
        assert watch.end(signal.SIGINT) == (OK, "", "")


def test_a_watch_of_one_key_and_with_a_filter(cli):
    first = revision_of(cli.ok("put", "f", '{"price":10}', "--json"))
    cli.ok("put", "f/1", "x")
    cli.ok("put", "f", '{"price":30}', "--json")
    with Watch(cli, "--only", "f", "--from", first, "--filter", "price<20", "--keys-only") as watch:
        assert [watch.next()["match"] for _ in range(2)] == ["begins", "ends"]
        assert watch.end(signal.SIGTERM) == (OK, "", "")
    assert "filter" in cli.refused("watch", "--filter", "(", code=INVALID)


def test_a_command_for_each_revision(cli, tmp_path):
    first = revision_of(cli.ok("bulk", stdin=b'{"key":"e/1","value":"a"}\n{"key":"e/2","value":"b"}\n'))
    second = revision_of(cli.ok("put", "e/1", "stop"))
    script = 'cat >> "$0"; echo "$TROUPE_REVISION" >> "$0"; ! tail -n 2 "$0" | grep -q stop'
    out = tmp_path / "out"
    error = cli.refused("watch", "e/", "--from", first, "--exec", "sh", "-c", script, str(out), code=NO)
    assert f"exit code 1; to repeat it, go on with --from {second}" in error
    lines = out.read_text().splitlines()
    assert [lines[1], lines[3]] == [first, second]
    assert [change["key"] for change in json.loads(lines[0])["changes"]] == ["e/1", "e/2"]
    assert "No such file" in cli.refused("watch", "--from", second, "--exec", "./absent", code=NO)
    assert "No such file" in cli.refused("watch", "--from", second, "--exec=./absent", code=NO)
