"""What users of redis-cli and etcdctl type first is refused with the command that they meant, ready to paste."""

import shlex

import pytest
from support.cli import INVALID, OK, Cli
from support.ports import free_port


def error_of(line):
    return Cli([f"127.0.0.1:{free_port()}"]).refused(*shlex.split(line), code=INVALID)


@pytest.mark.parametrize("typed, meant", [
    ("search mad max", "search 'mad max'"),
    ("""--timeout 1s find --limit 2 "it's" '$2' --json""", """--timeout 1s search --limit 2 "it's $2" --json"""),
    ("get --prefix a/", "scan a/"),
    ("get a/ --prefix --rev=7", "scan a/ --revision=7"),
    ("del a/ --prefix", "del --prefix a/"),
    ("snapshot save 'my file'", "backup 'my file'"),
    ("endpoint health", "health"),
    ("SET a b EX 60", "put a b --ttl 60s"),
    ("set status b", "put status b"),
    ("expire a 60", "touch a --ttl 60s"),
    ("keys 'a/*'", "scan a/ --keys-only"),
    ("index create films", "collection put films"),
    ("serach a --limt 2", "search a --limit 2"),
    ("watch --prefix a/ --exec ls --all", "watch a/ --exec ls --all"),
    ("login ada", "login --user ada"),
])
def test_the_error_ends_with_the_command_that_was_meant(typed, meant):
    said = error_of(typed)
    assert shlex.split(said.split(", try: ")[-1])[1:] == shlex.split(meant), said


@pytest.mark.parametrize("typed, listed", [
    ("det a", "has the commands put, get, "),
    ("rpush status a", "troupe put NAME/ID VALUE"),
    ("--user ada:secret get a", "troupe login --user NAME"),
    ("lease", "has the commands grant, "),
    ("del a b", "troupe del takes KEY, --if-revision, "),
    ("del a b", "into troupe bulk"),
    ("export -o file", "did you mean troupe scan? It takes PREFIX, "),
    ("snapshot now", "troupe snapshot takes no arguments"),
])
def test_without_a_guess_the_error_lists_what_is_allowed(typed, listed):
    assert listed in error_of(typed)


@pytest.mark.parametrize("prefix", ["a/,b/", "jobs/*"])
def test_a_role_is_stored_with_a_warning_if_a_prefix_looks_like_a_list_or_a_pattern(cli, prefix):
    code, _, said = cli("role", "put", "r", "--read", prefix)
    assert code == OK and f'warning: "{prefix}" is one literal prefix' in said
    assert f'read="{prefix}"'.encode() in cli("role", "list")[1]


def test_a_suggestion_says_what_it_does_and_never_misleads():
    assert "create or replace a role, try: " in error_of("role add r")
    assert "did you mean troupe put?" in error_of("set token abc")
    for typed in ("user add ada:secret", "search a '\x1b'"):
        assert "try: " not in error_of(typed)


@pytest.mark.parametrize("command", ["scan", "count"])
def test_a_star_that_finds_nothing_gets_a_note_that_it_is_no_wildcard(cli, command):
    cli.ok("put", "star*", "v")
    cli.ok(command, "star*")
    assert "* is no wildcard" in cli(command, "st*")[2]
