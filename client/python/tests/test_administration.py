"""Listings of users, roles and tokens, the status of a backup, imports of files, and the pages of a search."""

import json
from datetime import datetime, timezone

import pytest
from test_client import unavailable
from test_names import answer

import troupe
from troupe import InvalidRequest, OutcomeUnknown

NOON = datetime(2024, 6, 1, 12, tzinfo=timezone.utc)


def test_the_warnings_about_a_role_are_logged(server, client, caplog):
    caplog.set_level("INFO", "troupe")
    server.script.append(answer(applied=True, warnings=["one literal prefix"]))
    client.put_role("r", read=["jobs/*"])
    assert caplog.messages == ["one literal prefix"]


def test_users_roles_and_tokens_are_listed_as_dataclasses(server, client):
    role = {"name": "r", "read": ["", {"base64": "/w=="}], "write": [], "cluster": ["monitor"]}
    times = dict.fromkeys(("created", "expires"), "2024-06-01T12:00:00Z")
    server.script += [
        answer(users=[{"name": "ada", "roles": ["r"], "has_password": True}]),
        answer(roles=[{**role, "write_ranges": [{"start": "a", "end": ""}]}]),
        answer(tokens=[{"id": "1f", "user": "ada", "name": "login", **times}]),
    ]
    assert client.users() == [troupe.User("ada", ["r"], True)]
    assert client.roles() == [troupe.Role("r", ["", b"\xff"], [], ["monitor"], [], [("a", "")])]
    assert client.tokens() == [troupe.TokenInfo("1f", "ada", "login", NOON, NOON)]


def test_backup_status_is_parsed_or_none_without_a_backup(server, client):
    backup = {"target": "/b", "restorable_time": "2024-06-01T12:00:00.250Z", "restorable_revision": 7}
    server.script += [answer(), answer(backup={**backup, "full_backup_time": None, "problem": "no space"})]
    assert client.backup_status() is None
    assert client.backup_status() == troupe.BackupStatus("/b", NOON.replace(microsecond=250_000), 7, None, "no space")


def test_import_file_sends_its_options_as_query_parameters(server, client, tmp_path):
    (tmp_path / "a.b.tsv.gz").write_bytes(b"12345")
    server.script += [answer(written=2), answer(written=0)]
    assert client.import_file(tmp_path / "a.b.tsv.gz", type=["a&b=text", "c=date"], sync=False) == {"written": 2}
    client.import_file(b"1,2", prefix=b"\xff", dry_run=True, columns=["a", "b"], sheet=None)
    (_, written, first), (_, checked, second) = server.requests
    assert written == "/v1/import?extension=tsv&type=a%26b%3Dtext&type=c%3Ddate&sync=false"
    assert checked == "/v1/import?prefix=%FF&dry_run=true&columns=a%2Cb"
    assert first["Content-Length"] == "5" and "Idempotency-Key" in first and "Idempotency-Key" not in second
    with pytest.raises(InvalidRequest, match="a path or bytes"):
        client.import_file([{"id": 1}])
    with pytest.raises(InvalidRequest, match="comma"):
        client.import_file(b"1,2", columns=["a,b"])


def test_an_incomplete_import_reports_the_number_of_written_items(server, client):
    server.script.append(("answer", 500, {}, b'{"type":"urn:troupe:problem:import-incomplete","written":3}'))
    with pytest.raises(OutcomeUnknown) as stopped:
        client.import_file(b"id\n1")
    assert stopped.value.done == 3


def test_the_pages_of_a_search_come_from_one_node(server, second):
    with troupe.DatabaseClient(nodes=[server.address, second.address]) as db:
        pages = db.search_pages("lamp", limit=2)
        server.script += [answer(**server.found, cursor="c"), unavailable()]
        assert next(pages).cursor == "c"
        db.get("k")  # turns the client to the second node
        assert [page.cursor for page in pages] == [None]
    assert (len(server.searches), second.searches) == (1, [])
    assert {"q": "lamp", "limit": 2, "cursor": "c"}.items() <= server.searches[0].items()


@pytest.mark.parametrize("wrong", [{"limit": 0}, {"paged": False}, {"cursor": "c"}], ids=json.dumps)
def test_search_pages_refuses_invalid_options(client, wrong):
    with pytest.raises(InvalidRequest, match=next(iter(wrong))):
        list(client.search_pages("lamp", **wrong))
