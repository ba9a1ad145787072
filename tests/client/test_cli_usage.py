"""Tests of the `troupe` command line for wrong use: the message says what to do, and nothing is changed."""

import contextlib
import json
import os
import pty
import subprocess

import pytest
from support.cli import INVALID, NO, OK, UNAVAILABLE, Cli, peers
from support.ports import free_port


@pytest.fixture
def nobody():
    """For commands that end before they connect to a node."""
    return Cli([f"127.0.0.1:{free_port()}"])


@pytest.mark.parametrize("arguments, meant", [
    (["set", "a", "b"], "troupe put"), (["ls"], "troupe scan"), (["delete", "a"], "troupe del"), (["--timeout", "1s", "rm", "a"], "troupe del"),
    (["member", "rm", "n2"], "troupe member remove"), (["member", "ls"], "troupe member list"),
], ids=repr)
def test_names_from_other_tools(nobody, arguments, meant):
    assert f"did you mean {meant}?" in nobody.refused(*arguments, code=INVALID)


def test_help_is_a_command(nobody):
    assert nobody.ok("help") == nobody.ok("--help")
    assert nobody.ok("help", "put") == nobody.ok("put", "--help")
    assert nobody.ok("help", "member", "add") == nobody.ok("member", "add", "--help")
    assert nobody.ok("help", "restore") == nobody.ok("restore", "--help")
    assert "did you mean troupe put?" in nobody.refused("help", "set", code=INVALID)
    assert "troupe --help" in nobody.refused("nonsense", code=INVALID)
    assert "a command is missing" in nobody.refused(code=INVALID)
    assert "not expected: b c;" in nobody.refused("get", "a", "b", "c", code=INVALID)


@pytest.mark.parametrize("option", ["--endpoints=127.0.0.1:1", "--endpoints 127.0.0.1:1", "--timeout 1s", "--token-file recover", "--ca ca.pem", "--output json"])
@pytest.mark.parametrize("command", ["recover --data-dir none", "restore --snapshot none --new-dir none"])
def test_commands_without_a_cluster_name_the_options_that_they_cannot_use(nobody, option, command):
    name = option.replace("=", " ").split()[0]
    for line in (f"{option} {command}", f"{command} {option}"):
        assert f"leave out {name}" in nobody.refused(*line.split(), code=INVALID)
    for line in (f"{option} {command} --help", f"{option} help {command}"):
        assert b"--ignore-running" in nobody.ok(*line.split())


@contextlib.contextmanager
def no_input(kind):
    """A standard input that nobody has piped anything into, as an argument for subprocess."""
    if kind == "terminal":
        ours, theirs = pty.openpty()
        try:
            yield theirs
        finally:
            os.close(ours)
            os.close(theirs)
    else:
        yield subprocess.DEVNULL


@pytest.mark.parametrize("kind", ["terminal", "/dev/null", "closed"])
def test_a_forgotten_value_is_not_empty(cli, kind):
    close = "<&-" if kind == "closed" else ""
    for arguments in (["put", "forgotten"], ["bulk"], ["txn"]):
        with no_input(kind) as stdin:
            done = subprocess.run(["sh", "-c", f'exec "$@" {close}', "sh", *cli.command(*arguments)], stdin=stdin, capture_output=True,
                                  env=cli.environment, timeout=30)
        assert done.returncode == INVALID and b"is missing" in done.stderr, done
    cli.refused("get", "forgotten", code=NO)
    with open(os.devnull, "rb") as nothing:
        done = subprocess.run(cli.command("put", "wanted", "-"), stdin=nothing, capture_output=True, env=cli.environment, timeout=30)
    assert done.returncode == OK and cli.ok("get", "wanted") == b"", "an empty value can be asked for"


@pytest.mark.parametrize("arguments", [
    ["put", "k", "--file", ""], ["bulk", ""], ["txn", ""], ["transfer", ""], ["member", "add", "n2", "--peer", ""],
    ["get", "k", "--certificate", "", "--key", "", "--ca", ""],
], ids=repr)
def test_an_empty_shell_variable_is_no_missing_argument(cli, arguments):
    assert "must not be empty" in cli.refused(*arguments, stdin=b"piped", code=INVALID)


def test_numbers_are_decimal(cli):
    cli.ok("bulk", stdin="".join(json.dumps({"key": f"n/{number:02}", "value": "v"}) + "\n" for number in range(12)).encode())
    assert len(cli.ok("scan", "n/", "--limit", "010").splitlines()) == 10
    assert cli.ok("incr", "n/sum", "010") == b"10\n"
    for number in ("0x10", "99999999999999999999", "1.5", "", "ten"):
        cli.refused("incr", "n/sum", number, code=INVALID)
    assert cli.ok("get", "n/sum") == b"10"
    for option in ("--limit=-1", "--limit=0x1", "--limit=99999999999999999999", "--revision=0x1", "--timeout=0x1s", "--timeout=-1s", "--timeout=s"):
        cli.refused("scan", option, code=INVALID)


def test_errors_are_json_if_results_are(cli, nobody):
    def error(run, *arguments, code):
        document = json.loads(run.refused(*arguments, code=code))
        assert set(document) == {"error", "detail"} and document["detail"], document
        return document["error"]

    assert error(cli, "--output", "json", "get", "absent", code=NO) == "key-not-found"
    assert error(cli, "get", "absent", "--json", code=NO) == "key-not-found"
    assert error(nobody, "get", "k", "--timeout", "300ms", "--output", "json", code=UNAVAILABLE) == "unavailable"
    for arguments in (["get"], ["nonsense"], [], ["get", "k", "more"], ["scan", "--limit", "x"], ["put", "k", "--file", ""]):
        assert error(nobody, "--output", "json", *arguments, code=INVALID) == "invalid"
        assert error(nobody, *arguments, "--output=json", code=INVALID) == "invalid"


def test_the_http_port_is_no_peer_port(node, nobody):
    http = node.nodes[0].address
    for arguments in (["get", "k"], ["put", "k", "v"]):
        error = Cli([http], "--timeout", "2s").refused(*arguments, code=UNAVAILABLE)
        assert f"{http} is an HTTP port" in error, error
    assert "a URL is for the HTTP port" in nobody.refused("get", "k", "--endpoints", f"http://{http}", code=INVALID)
    assert "is a URL" in nobody.refused("member", "add", "n2", "--peer", f"http://{http}", code=INVALID)
    assert Cli([http, *peers(node)], "--timeout", "10s")("get", "k")[0] == NO, "one that can be used is enough"
