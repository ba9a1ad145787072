"""JSON Patch at real nodes. tests/command/json_patch_test.cpp has what it does to a value."""

import http.client
import json
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cli import INVALID, NO, Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until

JSON_PATCH = {"Content-Type": "application/json-patch+json"}
BY_FILTER = "POST /v1/search/patch"


def step(op, path, value):
    return {"op": op, "path": path, "value": value}


APPEND = step("add", "/tags/-", "new")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    settings = {"limits": {"value_bytes": "1MiB"}, "embedding": {"provider": "client", "name": "own", "dimension": 2}}
    with Cluster(tmp_path_factory.mktemp("json_patch"), settings=settings) as made:
        start_with_access_control(made).wait_feature_level(30)
        yield made


@pytest.fixture
def cli(cluster):
    made = Cli(peers(cluster))
    made.environment["TROUPE_TOKEN"] = cluster.token
    return made


def put(cluster, key, value, **more):
    return manage(cluster, "POST /v1/bulk", {"items": [{"key": key, "value": value, **more}]})["revision"]


def patch(cluster, key, steps, status=200, headers=None, token=None):
    return ask(cluster.follower(), token or cluster.token, f"PATCH /v1/kv/{key}", steps, status,
               JSON_PATCH | (headers or {}))


def value_of(cluster, key):
    return manage(cluster, f"GET /v1/kv/{key}")


def test_a_patch_answers_as_a_put_and_keeps_the_lease_and_the_vector(cluster):
    lease = manage(cluster, "POST /v1/leases", {"ttl": "1h"}, 201)["lease"]
    revision = put(cluster, "kept", {"tags": [], "id": 2**70}, lease=lease, vector=[0, 1])
    assert patch(cluster, "kept", [APPEND]) == {"key": "kept", "revision": revision + 1, "created": False}
    (item,) = manage(cluster, "GET /v1/kv?prefix=kept&vectors=true")["items"]
    assert (item["value"], item["lease"], item["vector"]) == ({"tags": ["new"], "id": 2**70}, lease, [0, 1])


def test_each_refusal_has_its_status_and_changes_nothing(cluster):
    revision = put(cluster, "t", {"tags": ["x" * 300_000]})
    assert patch(cluster, "absent", [APPEND], 404)["type"].endswith(":key-not-found")
    patch(cluster, "t", [APPEND], 412, {"If-Match": f'"{revision + 1}"'})
    patch(cluster, "t", [APPEND], 403, token=new_user(cluster, write=["t"])["token"])
    for steps, status, cause in [
            ({"tags": []}, 400, "is an array"),
            ([APPEND, {"op": "append"}], 400, "operation 2"),
            ([APPEND, step("test", "/tags/1", "old")], 409, 'operation 2 (test "/tags/1")'),
            ([APPEND, step("add", "/notes/-", 1)], 409, '"/notes" does not exist'),
            ([{"op": "copy", "from": "/tags", "path": "/tags/-"}] * 2, 413, "size limit")]:
        assert cause in patch(cluster, "t", steps, status)["detail"]
    assert patch(cluster, "t", [APPEND], 200, {"If-Match": f'"{revision}"'})["revision"] == revision + 1


def test_a_json_patch_or_one_of_its_operations_is_never_applied_as_a_merge_patch(cluster, cli):
    put(cluster, "slip/list", [1])
    put(cluster, "slip/record", {"tags": []})
    for key, mistaken, cause in (("slip/list", [APPEND], "json-patch+json"), ("slip/record", APPEND, "in [ and ]")):
        assert cause in manage(cluster, f"PATCH /v1/kv/{key}", mistaken, 400)["detail"]
        transaction = {"success": [{"patch": {"key": key, "value": mistaken}}]}
        assert cause in manage(cluster, "POST /v1/txn", transaction, 400)["detail"]
    for chosen in (["slip/record"], ["--prefix", "slip/", "--filter", "*"]):
        assert "in [ and ]" in cli.refused("patch", *chosen, json.dumps(APPEND), code=INVALID)
    assert (cli.ok("get", "slip/list").strip(), json.loads(cli.ok("get", "slip/record"))) == (b"[1]", {"tags": []})


def test_a_retry_with_an_idempotency_key_gets_the_first_answer(cluster):
    put(cluster, "once", {"tags": []})
    first = patch(cluster, "once", [APPEND], 200, {"Idempotency-Key": "append"})
    assert patch(cluster, "once", [APPEND], 200, {"Idempotency-Key": "append"}) == first
    assert value_of(cluster, "once") == {"tags": ["new"]}


def test_a_failed_patch_refuses_its_whole_transaction(cluster, cli):
    def transfer(amount, source="from"):
        return {"success": [{"json_patch": {"key": "to", "value": [step("incr", "/sum", amount)]}},
                            {"json_patch": {"key": source, "value": [step("incr", "/sum", -amount),
                                                                     step("test", "/frozen", False)]}}]}

    put(cluster, "from", {"sum": 1, "frozen": False})
    put(cluster, "to", {})
    assert manage(cluster, "POST /v1/txn", transfer(0.1))["results"] == [{"json_patch": {}}] * 2
    assert json.loads(cli.ok("txn", stdin=json.dumps(transfer(0.2)).encode()))["results"] == [{"json_patch": {}}] * 2
    patch(cluster, "from", [step("replace", "/frozen", True)])
    assert '"from", operation 2' in manage(cluster, "POST /v1/txn", transfer(5), 409)["detail"]
    assert '"absent"' in manage(cluster, "POST /v1/txn", transfer(5, "absent"), 409)["detail"]
    for wrong in ({}, "[]", [{"op": "add"}]):
        manage(cluster, "POST /v1/txn", {"failure": [{"json_patch": {"key": "to", "value": wrong}}]}, 400)
    assert (value_of(cluster, "from")["sum"], value_of(cluster, "to")["sum"]) == (0.7, 0.3)


def test_the_command_line_takes_an_array_as_a_json_patch(cluster, cli):
    revision = put(cluster, "typed", {"tags": []})
    assert cli.ok("patch", "typed", json.dumps([APPEND])) == f"revision {revision + 1}, patched\n".encode()
    assert "test" in cli.refused("patch", "typed", json.dumps([step("test", "/tags", [])]), code=NO)
    assert "does not exist" in cli.refused("patch", "absent", json.dumps([APPEND]), code=NO)
    assert "operation 1" in cli.refused("patch", "typed", "[1]", code=INVALID)
    assert value_of(cluster, "typed") == {"tags": ["new"]}


def test_a_patch_by_filter_leaves_the_values_on_which_it_fails(cluster, cli):
    kinds = [{"open": True, "tags": []}, {"open": False, "tags": []}, {"open": True}]
    items = [{"key": f"f/{number:04}", "value": kinds[number % 3]} for number in range(2400)]
    revision = manage(cluster, "POST /v1/bulk", {"items": items})["revision"]
    steps = [step("test", "/open", True), APPEND]
    body = {"prefix": "f/", "filter": "*", "patch": steps, "until_revision": revision}

    dry = manage(cluster, BY_FILTER, {**body, "dry_run": True})
    assert (dry["matched"], dry["changed"], dry["conflicts"]) == (2400, 0, 1600)
    assert dry["first_keys"][:2] == ["f/0000", "f/0003"]
    assert ['"/tags" does not exist' in warning for warning in dry["warnings"]] == [True]
    done = manage(cluster, BY_FILTER, body)
    assert (done["changed"], done["conflicts"], done["skipped"]) == (800, 1600, 0)
    assert done["warnings"] == dry["warnings"]
    assert manage(cluster, BY_FILTER, body)["changed"] == 0
    assert "operation 1" in manage(cluster, BY_FILTER, {**body, "patch": [1]}, 400)["detail"]

    typed = ("patch", "--prefix", "f/", "--filter", "*", json.dumps(steps))
    assert cli(*typed, "--until-revision", str(revision))[1].startswith(b"2400 matched, 0 patched")
    code, said, _ = cli(*typed)
    assert code == NO and said.startswith(b"2400 matched, 800 patched, 1600 left because the patch fails on them")
    (found,) = manage(cluster, "POST /v1/txn", {"success": [{"range": {"prefix": "f/"}}]})["results"]
    after = [item["value"] for item in found["range"]["items"]]
    assert after == [{"open": True, "tags": ["new", "new"]}, *kinds[1:]] * 800


def test_a_patch_by_filter_cuts_its_batches_where_their_work_would_be_refused(cluster):
    manage(cluster, "POST /v1/bulk", {"items": [{"key": f"w/{number:02}", "value": {"a": "x" * 200_000, "b": {}}}
                                                for number in range(20)]})
    there_and_back = [{"op": "move", "from": "/a", "path": "/b/a"}, {"op": "move", "from": "/b/a", "path": "/a"}]
    assert manage(cluster, BY_FILTER, {"prefix": "w/", "filter": "*", "patch": there_and_back * 20})["changed"] == 20


@pytest.mark.extended
def test_each_of_2000_comments_by_eight_writers_is_there_once_although_leaders_are_killed(make_cluster):
    cluster = make_cluster().start()
    cluster.wait_feature_level(30)
    ask(cluster.leader(), None, "PUT /v1/kv/ticket", {"comments": [], "count": 0}, 201)
    acknowledged, retried = [], []

    def write(writer):
        place = writer

        def attempt(body, headers):
            nonlocal place
            try:
                answer = cluster.nodes[place % 3].request("PATCH", "/v1/kv/ticket", body, headers)
                assert answer.status in (200, 503, 504), answer
                if answer.status == 200:
                    return True
            except (OSError, http.client.HTTPException):
                pass  # The node was killed, and the outcome is unknown.
            retried.append(writer)
            place += 1
            return False

        for number in range(250):
            body = json.dumps([step("add", "/comments/-", [writer, number]), step("incr", "/count", 1)])
            headers = JSON_PATCH | {"Idempotency-Key": str(uuid.uuid4())}
            wait_until(lambda: attempt(body, headers), 60, "a comment is acknowledged")
            acknowledged.append(writer)

    with ThreadPoolExecutor(8) as pool:
        writers = [pool.submit(write, writer) for writer in range(8)]
        for after in (300, 1000):
            wait_until(lambda: len(acknowledged) >= after, 120, f"{after} comments", pause_max=0.005)
            leader = cluster.leader()
            leader.kill()
            leader.start().wait_ready()
        for writer in writers:
            writer.result()

    assert retried, "no writer has noticed a kill"
    for node in cluster.nodes:
        ticket = ask(node, None, "GET /v1/kv/ticket", status=200)
        assert ticket["count"] == len(ticket["comments"]) == 2000
        for writer in range(8):
            assert [number for by, number in ticket["comments"] if by == writer] == list(range(250))
