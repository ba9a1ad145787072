"""The text files that the programs read, as editors, shells and other systems save them."""

import gzip
import io
import json
import subprocess
import zipfile

import pytest
from support.access import ask
from support.certificates import certificates, tls
from support.cli import INVALID, NO, OK, Cli, peers
from support.cluster import Cluster
from support.programs import program
from test_cli_output import on_terminal

ENCODINGS = ["utf-8", "utf-8-sig", "utf-16", "utf-32"]
WRITES = {
    "bulk lines": ("bulk", '{"key":"a","value":"café"}\n'),
    "bulk body": ("bulk", '{\n "items": [\n  {"key":"a","value":"café"}\n ]\n}\n'),
    "bulk array": ("bulk", '[\n {"key":"a","value":"café"}\n]\n'),
    "bulk item": ("bulk", '{\n "key": "a",\n "value": "café"\n}\n'),
    "txn": ("txn", '{\n "success": [{"put": {"key":"a","value":"café"}}]\n}\n'),
}


def saved(text, encoding):
    return text.replace("\n", "\r\n").encode(encoding)


@pytest.mark.parametrize("command, text", WRITES.values(), ids=WRITES)
def test_input_files_write_the_same_values_in_every_encoding(cli, tmp_path, command, text):
    for encoding in ENCODINGS:
        (tmp_path / "file").write_bytes(saved(text, encoding))
        cli.ok(command, tmp_path / "file")
        assert cli.ok("get", "a") == "café".encode(), encoding
        cli.ok("del", "a")
    said = cli.refused(command, stdin=saved(text, "latin1"), code=INVALID)
    line = text[:text.index("é")].count("\n") + 1
    assert f"line {line}, column " in said and "not UTF-8" in said and "--encoding" in said
    cli.ok(command, "--encoding", "latin1", stdin=saved(text, "latin1"))
    assert cli.ok("get", "a") == "café".encode()


GOOD = '{"key":"w","value":1}'
BAD = '{"key":"b","value":2,}'
MISTAKES = {
    "body": ("bulk", f'{{\n "items": [\n  {GOOD},\n  {BAD}\n ]\n}}\n', "line 4, column 24: syntax error"),
    "body without indent": ("bulk", f'{{"items":[{GOOD},\n{BAD}\n]}}', "line 2, column 22: syntax error"),
    "array": ("bulk", f"[\n{GOOD},\n{BAD}\n]", "line 3, column 22: syntax error"),
    "lines": ("bulk", f"\n{GOOD}\n\n{BAD}\n", "line 4, column 22: syntax error"),
    "open first line": ("bulk", f"{GOOD[:-1]}\n{GOOD}\n", "at line 1, "),
    "no key": ("bulk", f'{GOOD}\n\n{{"value":1}}\n', "line 3: "),
    "no key in an array": ("bulk", f'[\n{GOOD},\n\n{{"value":1}}\n]', "line 4: "),
    "too deep": ("bulk", f'{GOOD}\n{{"key":"b","value":{"[" * 200}{"]" * 200}}}', "128 levels (before line 2, "),
    "txn": ("txn", f'\n{{"success": [\n{{"put": {GOOD}}},\n{{"put": {BAD}}}]}}', "line 4, column 30: syntax error"),
}


@pytest.mark.parametrize("command, text, place", MISTAKES.values(), ids=MISTAKES)
def test_a_mistake_is_named_with_its_place_in_the_file(cli, command, text, place):
    for content in (text.encode(), saved(text, "utf-8-sig"), saved(text, "utf-16"), text.replace("\n", "\r").encode()):
        said = cli.refused(command, stdin=content, code=INVALID)
        assert place in said and said.count("line ") == 1, said
    cli.refused("get", "w", code=NO)


def test_bulk_takes_the_same_items_as_a_json_array_and_as_lines(cli):
    tricky = 'é \\", ]}, {[ \\'
    cli.ok("bulk", stdin=json.dumps([{"key": "s/1", "value": [tricky, {}]}, {"key": "s/2", "value": tricky}]).encode())
    dump = [json.loads(line) for line in cli.ok("scan", "--json", "s/").splitlines()]
    assert [line["value"] for line in dump] == [[tricky, {}], tricky]
    items = [{"delete": "s/1"}, *dump, {**dump[1], "key": "s/3"}]
    assert b"4 items" in cli.ok("bulk", stdin=json.dumps(items, indent=2).encode())
    assert cli.ok("scan", "s/") == f"s/2\t{tricky}\ns/3\t{tricky}\n".encode()
    assert cli("bulk", stdin=b" [ ]\n") == cli("bulk", stdin=b"")


def test_the_refusal_of_a_binary_file_names_its_format(cli):
    workbook = io.BytesIO()
    with zipfile.ZipFile(workbook, "w") as archive:
        archive.writestr("xl/workbook.xml", "<workbook/>")
    assert "Excel workbook" in cli.refused("bulk", stdin=workbook.getvalue(), code=INVALID)
    assert "gunzip" in cli.refused("txn", stdin=gzip.compress(b"{}"), code=INVALID)


def test_put_stores_a_file_unchanged(cli, tmp_path):
    for encoding in [*ENCODINGS, "latin1"]:
        (tmp_path / "note").write_bytes(saved("café\n", encoding))
        assert cli("put", "note", "--file", tmp_path / "note")[0] == OK
        assert cli.ok("get", "note") == saved("café\n", encoding)


def test_backup_and_restore_show_a_progress_bar_on_a_capable_terminal(cli, tmp_path):
    cli.ok("put", "k", "v")
    cli.environment["TERM"] = "xterm"
    for arguments, what in ((["backup"], b"copying"), (["restore", "--replace"], b"writing")):
        bars, _, result = on_terminal(cli, *arguments, tmp_path / "one").rpartition(b"\r\x1b[K")
        assert b"\r" + what + b" [" in bars and b" %" in bars and b"\n" not in bars and result.endswith(b"\n")
    assert b"\x1b" not in on_terminal(cli, "--output", "json", "backup", tmp_path / "two")
    cli.environment["TERM"] = "dumb"
    assert b"\x1b" not in on_terminal(cli, "backup", tmp_path / "three")


@pytest.fixture(scope="module")
def closed(tmp_path_factory):
    """A node with an administrator. Its configuration file is as PowerShell writes it."""
    with Cluster(tmp_path_factory.mktemp("closed"), size=1) as cluster:
        config = cluster.nodes[0].config_path
        config.write_bytes(saved(config.read_text(), "utf-16"))
        cluster.start()
        Cli(peers(cluster)).ok("user", "put", "root", "--roles", "admin", "--password-file", "-", stdin=b"example-only")
        yield cluster


def set_password(cluster, user, content):
    return Cli(peers(cluster))("user", "put", user, "--no-roles", "--password-file", "-", stdin=content)


def login(cluster, user, password):
    return ask(cluster.nodes[0], None, "POST /v1/login", {"user": user, "password": password})


@pytest.mark.parametrize("encoding", ENCODINGS)
def test_a_password_file_gives_the_same_password_in_every_encoding(closed, encoding):
    assert set_password(closed, encoding, saved("example-only-é\n", encoding)) == (OK, b"done\n", "")
    assert login(closed, encoding, "example-only-é").status == 201


def test_a_password_keeps_its_spaces(closed):
    code, _, said = set_password(closed, "spaces", b" example only \n")
    assert code == OK and "part of the password" in said
    assert login(closed, "spaces", " example only ").status == 201


def test_a_password_that_is_not_utf8_is_refused(closed):
    code, _, said = set_password(closed, "latin", "example-only-é\n".encode("latin1"))
    assert code == INVALID and "not UTF-8" in said and "example" not in said
    assert b"latin" not in Cli(peers(closed)).ok("user", "list")


def test_a_token_is_read_from_any_file_and_from_the_variable(closed):
    cli = Cli(peers(closed))
    token = json.loads(cli.ok("token", "create", "root", "--output", "json"))["token"]
    for encoding in ENCODINGS:
        assert cli.ok("--token-file", "-", "whoami", stdin=saved(f" {token} \n", encoding)).startswith(b"root\t")
    cli.environment["TROUPE_TOKEN"] = f"\ufeff{token}\r"
    assert cli.ok("whoami").startswith(b"root\t")


def test_check_config_names_a_certificate_or_config_file_in_a_wrong_encoding(tmp_path):
    folder = certificates(tmp_path / "certificates", "n1")
    with Cluster(tmp_path / "cluster", size=1, settings={"tls": tls(folder)}) as cluster:
        config = cluster.nodes[0].config_path

        def check():
            command = [program("trouped"), "--config", config, "--node", "n1", "--check-config"]
            return subprocess.run(command, capture_output=True, text=True, timeout=30)

        for name in ("ca.pem", "n1.pem", "n1-key.pem"):
            text = (folder / name).read_text()
            (folder / name).write_bytes(saved(text, "utf-16"))
            assert f"{name} cannot be used: it is UTF-16" in check().stderr
            (folder / name).write_bytes(saved(text, "utf-8-sig"))
            assert check().returncode == 0, name
        config.write_bytes("# café\n".encode("latin1") + config.read_bytes())
        assert "line 1, column 6: not UTF-8" in check().stderr
