"""A write keeps what it does not name, and a loader loses nothing without the flag that names the loss."""

import json

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cli import INVALID, NO, OK, Cli, peers
from support.cluster import Cluster

from troupe import DatabaseClient, InvalidRequest, Touch

WITH_VECTOR = b'{"key": "plain/1", "value": 1}\n{"key": "plain/2", "value": 2, "vector": [1, 2]}\n'


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("losses"), size=1) as made:
        yield start_with_access_control(made)


@pytest.fixture
def db(cluster):
    with DatabaseClient(nodes=cluster.addresses, token=cluster.token, timeout=60) as made:
        made.delete_range(all=True)
        for one in manage(cluster, "GET /v1/collections")["collections"]:
            manage(cluster, f"DELETE /v1/collections/{one['name']}?drop_vectors=true")
        yield made


def cli_with(cluster, token):
    made = Cli(peers(cluster))
    made.environment["TROUPE_TOKEN"] = token
    return made


@pytest.fixture
def cli(cluster, db):
    return cli_with(cluster, cluster.token)


def expires(cluster, key):
    return "ttl_ms" in manage(cluster, f"GET /v1/kv?prefix={key}")["items"][0]


def test_a_touch_removes_an_expiry_only_if_it_says_so(cluster, db, cli):
    db.set("session", 1, ttl="1h")
    assert "--ttl never" in cli.refused("touch", "session", code=INVALID)
    for bare in (lambda: db.touch("session"), lambda: db.txn(success=[Touch("session")])):
        with pytest.raises(InvalidRequest, match='"ttl": "never"'):
            bare()
    for explicit in (lambda: db.touch("session", ttl="never"), lambda: cli.ok("touch", "session", "--ttl", "never")):
        assert expires(cluster, "session")
        explicit()
        assert not expires(cluster, "session")
        db.touch("session", ttl="1h")


def test_pins_and_hidden_keys_replace_only_those_of_their_query(cluster, cli):
    def put(*options):
        cli.ok("collection", "put", "c", *options)
        return {rule["query"]: (rule.get("pin", []), rule.get("hide", []))
                for rule in manage(cluster, "GET /v1/collections/c")["rules"]}

    put("--hide", "lamp", "c/recalled", "--pin", "desk", "c/1")
    assert put("--pin", "lamp", "c/2") == {"desk": (["c/1"], []), "lamp": (["c/2"], ["c/recalled"])}
    assert put("--pin", "lamp", "c/recalled")["lamp"] == (["c/recalled"], ["c/recalled"])
    assert put("--pin", "desk", "c/3", "--hide", "lamp", "c/2") == {
        "desk": (["c/3"], []), "lamp": (["c/recalled"], ["c/2"])}
    assert put("--reset", "rules", "--pin", "tent", "c/4") == {"tent": (["c/4"], [])}


def test_a_dimension_without_a_metric_keeps_the_metric(cluster, cli):
    def vectors():
        return manage(cluster, "GET /v1/collections/c")["client_vectors"]

    manage(cluster, "PUT /v1/collections/c", {"client_vectors": {"dimension": 2}})
    assert vectors() == {"dimension": 2, "metric": "cosine"}
    cli.ok("collection", "put", "c", "--client-vectors", "2", "--metric", "l2")
    cli.ok("collection", "put", "c", "--client-vectors", "3")
    assert vectors() == {"dimension": 3, "metric": "l2"}
    manage(cluster, "PUT /v1/collections/c", {"client_vectors": {"dimension": 4}})
    assert vectors() == {"dimension": 4, "metric": "l2"}


@pytest.mark.parametrize("patch", [{"stock.shop": 0}, [{"op": "incr", "path": "/stock.shop", "value": 1}]])
def test_a_patch_by_filter_that_would_add_a_stray_member_to_its_last_match_changes_nothing(cluster, db, cli, patch):
    db.bulk_set([(f"p/{number:04}", {"n": 1}) for number in range(1_100)] + [("p/z", {"n": 1, "stock": {"shop": 1}})])
    before = db.get_item("p/z").mod_revision
    body = {"prefix": "p/", "filter": "n=1", "patch": patch}
    assert "would not change" in manage(cluster, "POST /v1/search/patch", body, 409)["detail"]
    assert "would not change" in cli.refused("patch", "--prefix=p/", "--filter=n=1", json.dumps(patch), code=NO)
    assert db.get_item("p/0000").mod_revision == before
    db.delete("p/z")
    # With such a short time, every page needs a request of its own.
    done = {"cursor": ""}
    changed = 0
    while "cursor" in done:
        done = manage(cluster, "POST /v1/search/patch", {**body, "timeout": "1ms", "cursor": done["cursor"]})
        changed += done["changed"]
    assert changed == 1_100


def test_a_dump_needs_replace_only_where_something_stored_differs(cluster, db, cli):
    db.bulk_set({"k/1": {"a": 1}, "k/2": "text"})
    db.set("k/3", 3, ttl="1h")
    dump = cli.ok("scan", "--json") + b'{"key": "k/4", "value": 1}\n{"key": "k/4", "value": 2}\n'
    db.delete("k/1")
    db.set("k/4", 1)
    cli.ok("import", stdin=dump)
    db.delete("k/1")
    db.set("k/2", "newer")
    assert "--replace" in cli.refused("import", stdin=dump, code=INVALID)
    refused = cluster.nodes[0].request("POST", "/v1/import?format=dump", dump)
    assert refused.status == 400 and 'another value of "k/2"' in refused.json()["detail"]
    assert (db.get("k/1"), db.get("k/2")) == (None, "newer")
    cli.ok("import", "--replace", stdin=dump)
    assert db.get("k/2") == "text"
    db.touch("k/2", ttl="1h")
    assert "remove the TTL" in cli.refused("import", stdin=dump, code=INVALID)
    db.touch("k/2", ttl="never")
    for later in ("never", "30d"):
        db.touch("k/3", ttl=later)
        assert "change the expiry" in cli.refused("import", stdin=dump, code=INVALID)


def test_a_merge_of_records_is_checked_for_stray_members_before_it_writes(db, cli):
    db.set("f/2", {"id": 2, "stock": {"shop": 1}})
    lines = b'{"id": 1, "stock.shop": 3}\n{"id": 2, "stock.shop": 3}\n'
    assert "would not change" in cli.refused("import", "--prefix=f/", "--merge", "--dry-run", stdin=lines, code=INVALID)


def test_a_directory_updates_texts_and_removes_no_expiry(db, cli, tmp_path):
    (tmp_path / "a.txt").write_text("new")
    db.set("d/a.txt", "old")
    cli.ok("import", "--prefix=d/", str(tmp_path))
    assert db.get("d/a.txt") == "new"
    db.touch("d/a.txt", ttl="1h")
    assert "remove the TTL" in cli.refused("import", "--prefix=d/", str(tmp_path), code=INVALID)


@pytest.mark.parametrize("command", ["bulk", "import"])
def test_a_vector_that_its_key_would_not_take_is_dropped_only_on_request(cluster, db, command):
    cli = cli_with(cluster, new_user(cluster, read=["plain/"], write=["plain/"])["token"])
    assert "--drop-vector" in cli.refused(command, stdin=WITH_VECTOR, code=INVALID)
    assert db.get("plain/1") is None
    code, _, said = cli(command, "--drop-vector", stdin=WITH_VECTOR)
    assert code == OK and "without their vectors" in said and db.get("plain/2") == 2


def test_an_import_over_http_drops_such_a_vector_only_on_request(cluster, db):
    node = cluster.nodes[0]
    refused = node.request("POST", "/v1/import?format=dump", WITH_VECTOR)
    assert refused.status == 400 and "vector=drop" in refused.json()["detail"] and db.get("plain/1") is None
    assert node.request("POST", "/v1/import?format=dump&vector=drop", WITH_VECTOR).status == 200


def test_a_restore_loses_the_vector_of_a_client_only_on_request(cluster, db, cli, tmp_path):
    backup = str(tmp_path / "backup")
    manage(cluster, "PUT /v1/collections/c", {"client_vectors": {"dimension": 2}})
    db.set("c/old", 1)
    manage(cluster, "POST /v1/bulk", {"items": [{"key": "c/own", "value": 1, "vector": [1, 2]}]})
    cli.ok("backup", backup)
    manage(cluster, "POST /v1/bulk", {"items": [{"key": "c/old", "value": 2, "vector": [3, 4]}]})
    assert '"c/old", for which a client has stored a vector' in cli.refused("restore", backup, "--replace", code=NO)
    assert db.get("c/old") == 2
    cli.ok("restore", backup, "--replace", "--drop-vector")

    db.delete("c/own")
    manage(cluster, "PUT /v1/collections/c?drop_vectors=true", {"client_vectors": {"dimension": 3}})
    assert "--drop-vector" in cli.refused("restore", backup, "--missing-only", code=NO)
    assert db.get("c/own") is None
    assert cli("restore", backup, "--missing-only", "--drop-vector")[0] == OK and db.get("c/own") == 1


def test_the_tag_of_a_user_changes_with_a_role_of_an_alike_name(cluster):
    node = cluster.nodes[0]
    for role in ("team-571", "team-578"):
        manage(cluster, f"PUT /v1/roles/{role}", {})
    manage(cluster, "PUT /v1/users/ada", {"roles": ["team-571"]})
    as_read = {"If-Match": '"' + manage(cluster, "GET /v1/users")["etags"]["ada"] + '"'}
    ask(node, cluster.token, "PUT /v1/users/ada", {"roles": ["team-578"]}, 200, as_read)
    ask(node, cluster.token, "PUT /v1/users/ada", {"roles": []}, 412, as_read)
