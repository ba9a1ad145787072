"""Deletes and patches by filter at real nodes. tests/search/engine_matches_test.cpp has which values they concern."""

import json
import time

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cli import INVALID, NO, OK, UNKNOWN, Cli, peers
from support.cluster import Cluster

from troupe import BadSearch, DatabaseClient, OutcomeUnknown

DELETE, PATCH = "POST /v1/search/delete", "POST /v1/search/patch"
ODD = {"prefix": "p/", "filter": "odd=true"}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    settings = {"limits": {"value_bytes": "1KiB"}, "embedding": {"provider": "client", "name": "own", "dimension": 2}}
    with Cluster(tmp_path_factory.mktemp("where"), settings=settings) as made:
        start_with_access_control(made).wait_feature_level(21)
        manage(made, "PUT /v1/collections/p", {})
        yield made


@pytest.fixture
def db(cluster):
    with DatabaseClient(nodes=[cluster.follower().address], token=cluster.token, timeout=60) as made:
        made.delete_range("p/")
        made.bulk_set((f"p/{number:04}", {"odd": number % 2 == 1}) for number in range(2400))
        yield made


def test_a_cursor_continues_after_the_timeout_on_any_node(cluster, db):
    counted = db.delete_where("odd=true", collection="p", dry_run=True)
    assert (counted.matched, counted.changed) == (1200, 0)
    first = ask(cluster.follower(), cluster.token, DELETE, {**ODD, "timeout": "1ms"}, 200)
    assert (first["changed"], first["done"]) == (1000, False)
    manage(cluster, DELETE, {**ODD, "filter": "-typo=1", "cursor": first["cursor"]}, 400)
    rest = ask(cluster.leader(), cluster.token, DELETE, {**ODD, "cursor": first["cursor"]}, 200)
    assert rest == dict(matched=200, changed=200, conflicts=0, skipped=0, revision=db.revision(), done=True)
    assert [value for _, value in db.scan("p/")] == [{"odd": False}] * 1200


def test_a_patch_by_filter_keeps_expiry_and_vectors_and_skips_non_objects(cluster, db):
    lease = db.grant_lease(600)
    items = [{"key": "p/x1", "value": {}, "ttl": "1h", "vector": [0, 1]}, {"key": "p/x2", "value": {}, "lease": lease},
             {"key": "p/x3", "value": "42"}, {"key": "p/x4", "value": [1]}]
    manage(cluster, "POST /v1/bulk", {"items": items})
    patch = {"vector": ["a"], "value": {"base64": "?"}, "n": 2**70}
    done = db.patch_where("-has:odd", patch, collection="p")
    assert (done.matched, done.changed, done.skipped) == (4, 2, 2)
    after = manage(cluster, "GET /v1/kv?prefix=p/x&vectors=true")["items"]
    assert [item["value"] for item in after] == [patch, patch, "42", [1]]
    assert (after[0]["ttl_ms"] > 0, after[0]["vector"], after[1]["lease"]) == (True, [0, 1], lease)


def test_filters_compare_dates_relative_to_now(db):
    for days in (1, 30):
        db.set(f"p/t{days}", {"at": time.strftime("%Y-%m-%d", time.gmtime(time.time() - days * 86400))})
    assert [found.total for found in db.search_many([{"filter": "at<now-7d"}] * 2)] == [1, 1]
    assert (db.delete_where("at<now-7d", prefix="p/").changed, db.get("p/t30")) == (1, None)


def test_a_failed_patch_by_filter_reports_how_many_keys_it_changed(cluster, db):
    db.set("p/z", {"odd": True, "text": "x" * 999})
    with pytest.raises(OutcomeUnknown, match="size limit") as stopped:
        db.patch_where("odd=true", {"seen": True}, prefix="p/")
    assert stopped.value.done == db.search(filter="seen=true").total == 1000
    said = Cli(peers(cluster)).refused("patch", "--prefix", "p/", "--filter", "odd=true", '{"seen":1}', code=UNKNOWN)
    assert "after changing 1000" in said


def test_the_whole_range_must_be_readable_and_writable(cluster, db):
    node = cluster.leader()
    ask(node, None, DELETE, ODD, 401)
    for role in ({"read": ["p/"]}, {"read": ["p/0"], "write": ["p/"]}, {"read": ["p/"], "write": ["p/0", "p/1"]}):
        token = new_user(cluster, **role)["token"]
        ask(node, token, DELETE, ODD, 403)
    stranger = new_user(cluster, read=["q/"], write=["q/"])["token"]
    assert "no collection" in ask(node, stranger, DELETE, {"collection": "p", "filter": "*"}, 400)["detail"]
    assert ask(node, token, DELETE, {**ODD, "prefix": "p/0"}, 200)["changed"] == 2400 - db.count("p/") == 500


def test_a_wrong_request_changes_nothing(cluster, db):
    before = db.revision()
    for more in ({"patch": {}}, {"dry_run": "true"}, {"dry_run": None}, {"q": "x"}, {"filter": []}, {"prefix": ""},
                 {"collection": "p", "prefix": ""}, {"collection": ""},
                 {"cursor": "x"}, {"collection": "none"}, {"collection": "p", "prefix": "q/"}):
        manage(cluster, DELETE, {**ODD, **more}, 400)
    for body in (ODD, {**ODD, "patch": None}, {**ODD, "patch": "{}"}, [ODD]):
        manage(cluster, PATCH, body, 400)
    manage(cluster, DELETE + "?dry_run=true", ODD, 400)
    ask(cluster.leader(), cluster.token, DELETE, ODD, 400, {"Idempotency-Key": "k"})
    for arguments in (["del", "--filter", ""], ["del", "--dry-run"], ["del", "--filter", "*", "--previous"],
                      ["patch", "--filter", "*", "p/1", "{}"], ["patch", "--filter", "*", "1"]):
        Cli(peers(cluster)).refused(*arguments, "--prefix", "p/", code=INVALID)
    assert db.revision() == before


def test_the_command_line_patches_and_deletes_by_filter(cluster, db):
    cli = Cli(peers(cluster))
    patch = json.dumps({"note": "x" * 800}).encode()  # so large that batches end at their limit of bytes
    assert cli.ok("patch", "--collection", "p", "--filter", "odd=true", stdin=patch) == b"1200 matched, 1200 patched\n"
    delete = ("del", "--prefix", "p/", "--filter")
    code, counted, said = cli(*delete, "has:note", "--dry-run", "--strict")
    assert (code, counted) == (OK, b"1200 matched, 0 deleted (dry run)\n") and '"p/0001", "p/0003"' in said
    assert "--no-strict" in cli.refused(*delete, "note:x*", code=INVALID)
    assert "matches words" in cli(*delete, "note:x*", "--no-strict", "--dry-run")[2]
    assert json.loads(cli.ok("--output", "json", *delete, "has:note"))["changed"] == db.count("p/") == 1200
    cli.refused(*delete, "odd=true", code=NO)


def test_a_strict_filter_accepts_a_long_list_and_refuses_word_matches(db):
    db.bulk_set({"p/n1": {"n": 1}, "p/n2": {"n": -1}})
    listed = db.delete_where(f"n IN {list(range(10_000))}", collection="p", strict=True, dry_run=True)
    assert listed.first_keys == ("p/n1",)
    with pytest.raises(BadSearch, match="strict"):
        db.patch_where("n:1", {}, collection="p")
    assert db.patch_where("n:1", {}, collection="p", strict=False, dry_run=True).first_keys == ("p/n1",)


def test_mcp_answers_a_misspelt_comparison_with_a_warning(cluster, db):
    search = {"name": "search", "arguments": {"collection": "p", "filter": 'odd="true"'}}
    call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": search}
    result = manage(cluster, "POST /mcp", call)["result"]
    assert not result.get("isError") and "write odd=true" in result["content"][0]["text"]
