"""Access control at the HTTP port of real nodes."""

import contextlib
import json
import re
import stat
import sys

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cluster import Cluster, http_connection
from support.deadline import wait_until
from support.programs import CHECKOUT, MODEL_DIR
from support.signed_tokens import Signer
from test_members import growing, is_known_to_wait
from test_recover import recover

from troupe import DatabaseClient, Forbidden, Unauthenticated

sys.path.append(str(CHECKOUT / "tests"))

from lib.reference import regions, routes  # noqa: E402

PASSWORD = "correct horse battery"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("access"), settings={"log": {"level": "warn"}}) as made:
        yield start_with_access_control(made)


def documented():
    """The tables of routes in docs/reference/http.md: {"GET /v1/kv": {"read"}}."""
    page = (CHECKOUT / "docs/reference/http.md").read_text()
    rows = [row for region in regions.REGION.finditer(page) for row in regions.rows_of(region["body"]) if "Route" in row]
    return {row["Route"].strip("`"): set(re.findall(r"\w+", row["Permission"])) for row in rows}


PARAMETERS = {"/v1/kv/": "a", "/v1/leases/": "99", "/v1/tokens/": "0123456789abcdef", "/docs/": "start.js",
              "/console/": "console.js"}
# The query and the body of a valid request that concerns keys with the prefix "a".
EXAMPLES = {
    "PUT /v1/kv/{key}": ("", 1),
    "PUT /v1/kv": ("?key=a", 1),
    "PATCH /v1/kv/{key}": ("", {}),
    "PATCH /v1/kv": ("?key=a", {}),
    "GET /v1/kv": ("?prefix=a", None),
    "DELETE /v1/kv": ("?prefix=a", None),
    "GET /v1/versions": ("?key=a", None),
    "POST /v1/bulk": ("", {"items": [{"key": "a", "value": 1}]}),
    "POST /v1/import": ("?prefix=a&replace=true", [{"n": 1}]),
    "POST /v1/txn": ("", {"success": [{"put": {"key": "a", "value": 1}}]}),
    "POST /v1/incr": ("", {"key": "a"}),
    "POST /v1/touch": ("", {"key": "a", "ttl": "1h"}),
    "GET /v1/watch": ("?prefix=a&wait=1ms", None),
    "GET /v1/search": ("?q=word", None),
    "POST /v1/search": ("", {"q": "word"}),
    "POST /v1/searches": ("", {"searches": [{"q": "word"}]}),
    "POST /v1/search/delete": ("", {"prefix": "a", "filter": "word*", "strict": False}),
    "POST /v1/search/patch": ("", {"prefix": "a", "filter": "word*", "strict": False, "patch": {}}),
    "POST /v1/leases": ("", {"ttl": "1s"}),
    "POST /v1/leases/renew": ("", {"leases": [99]}),
    "POST /v1/cluster/members": ("", {"id": "nobody"}),
    "POST /v1/cluster/members/{id}/replace": ("", {}),
    "PUT /v1/collections/{name}": ("", {}),
    "PUT /v1/roles/{name}": ("", {}),
    "PUT /v1/users/{name}": ("", {"password": PASSWORD}),
    "POST /v1/tokens": ("", {"user": "admin"}),
    "PUT /v1/signing-keys/{user}/{id}": ("", {"public_key": Signer("nobody").public_key}),
    "POST /v1/login": ("", {"user": "guest", "password": PASSWORD}),
}
OF_CLUSTER = {"monitor", "members", "snapshots", "users", "collections"}


def test_every_route_has_a_permission():
    assert {route for route, needs in documented().items() if needs} == set(routes.in_source())


@pytest.mark.parametrize("route", documented())
def test_a_route_with_none_too_little_and_enough(cluster, route):
    needs = documented()[route]
    query, body = EXAMPLES.get(route, ("", None))
    line = re.sub(r"(/\S*?/|/)\{\w+\}", lambda found: found[1] + PARAMETERS.get(found[1], "nobody"), route) + query
    node = cluster.follower()

    def answer_with(permissions, prefix="a"):
        keys = {kind: [prefix] for kind in {"read", "write"} & permissions}
        return ask(node, new_user(cluster, cluster=list(permissions & OF_CLUSTER), **keys)["token"], line, body)

    if needs == {"nothing"}:
        manage(cluster, "PUT /v1/users/guest", {"password": PASSWORD})
        assert ask(node, None, line, body).status < 400
        return
    for token in (None, "troupe_" + "0" * 64, "of a proxy"):
        refused = ask(node, token, line, body)
        assert (refused.status, refused.json()["type"]) == (401, "urn:troupe:problem:unauthenticated")
        assert refused.headers["WWW-Authenticate"].startswith("Bearer")
    for missing in needs - {"token", "any"}:
        including = {"monitor": OF_CLUSTER, "collections": {"collections", "users"}}.get(missing, {missing})
        refused = answer_with(({"read", "write"} | OF_CLUSTER) - including)
        assert (refused.status, refused.json()["type"]) == (403, "urn:troupe:problem:forbidden")
    if needs <= {"read", "write"}:
        assert answer_with(needs, prefix="ab").status == 403
    allowed = answer_with(needs)
    assert allowed.status in (200, 201, 404, 409), allowed


def test_two_clusters_that_differ_in_their_secrets_answer_alike(make_cluster):
    def answers(secret):
        made = start_with_access_control(make_cluster(size=1, settings={"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}))
        texts = {"open/1": "the market opens", "open/2": "a walk to the market", "open/3": "merged files", "open/4": "blue sky", "open/5": "rain"}
        texts |= {f"secret/{number}": secret for number in range(9)}
        wait_until(lambda node=made.nodes[0]: node.status()["search"]["model"], 30, "the model is the cluster's")
        manage(made, "POST /v1/bulk?embed=sync", {"items": [{"key": key, "value": {"text": text}} for key, text in texts.items()]})
        token = new_user(made, read=["open/"], write=["open/", "secret/"])
        searches = ["q=market", "q=merger", "q=marker+sky", "q=walki&as_you_type=true", "q=merg*&syntax=query", "q=*&syntax=query&prefix=secret/"]
        lines = [f"GET /v1/search?{query}&mode={mode}&explain=true&facets=text" for query in searches for mode in ("text", "semantic", "hybrid")]
        lines += ["GET /v1/kv", "GET /v1/kv/secret%2F1", "GET /v1/cluster", "GET /metrics", "GET /v1/watch?prefix=&from_revision=1&filter=merger*&wait=1ms"]
        requests = [(line, None) for line in lines] + [("POST /v1/incr", {"key": "secret/1"})]

        def seen_by(reader):
            bodies = (ask(made.nodes[0], reader, *request).body.decode() for request in requests)
            return [re.sub(r'"took_ms":[^,}]*', "", body).replace(token["user"], "") for body in bodies]

        return seen_by(token["token"]), seen_by(made.token)

    (one, all_of_one), (other, all_of_other) = answers("the merger is walking to a marker in the market"), answers("nothing")
    assert "open/1" in one[0] and one == other
    assert all_of_one[0] != all_of_other[0]


def test_dots_in_the_path_of_a_key_do_not_leave_the_permitted_prefix(cluster):
    token = new_user(cluster, read=["mine/"], write=["mine/"])["token"]
    assert ask(cluster.leader(), token, "PUT /v1/kv/mine/../theirs", {"a": 1}, 201)["key"] == "mine/../theirs"
    ask(cluster.leader(), token, "PATCH /v1/kv/mine/../theirs", {"b": 2}, 200)
    assert ask(cluster.leader(), token, "GET /v1/kv/mine%2F..%2Ftheirs", status=200) == {"a": 1, "b": 2}
    manage(cluster, "GET /v1/kv/theirs", status=404)
    for key in ("theirs/../mine/a", "/mine/a", "./mine/a"):
        ask(cluster.leader(), token, f"PUT /v1/kv/{key}", 1, 403)


def test_whoever_may_only_write_is_not_told_whether_the_key_was_there(cluster):
    token = new_user(cluster, write=["drop"])["token"]
    for _ in range(2):
        assert "created" not in ask(cluster.leader(), token, "PUT /v1/kv/drop", 1, 200)
    assert '"drop"' in ask(cluster.leader(), token, "PUT /v1/kv/drop", 1, 403, {"If-None-Match": "*"})["detail"]


@pytest.mark.parametrize("end, status", [("DELETE /v1/tokens/{id}", 401), ("DELETE /v1/users/{user}", 401), ("PUT /v1/roles/{user}", 403), (None, 401)])
def test_watches_and_reads_end_when_rights_do(cluster, end, status):
    user = new_user(cluster, read=["w"], ttl="1h" if end else "4s")
    with contextlib.closing(http_connection(cluster.follower().http_port, 12)) as connection:
        connection.request("GET", "/v1/watch?prefix=w", headers={"Authorization": "Bearer " + user["token"]})
        stream = connection.getresponse()
        assert stream.status == 200
        if end:
            manage(cluster, end.format(**user), {} if end.startswith("PUT") else None)
            cluster.write("w", "too late")
        text = stream.read().decode()
    assert "too late" not in text
    assert json.loads(text.partition("event: denied\ndata: ")[2])["status"] == status
    for node in cluster.nodes:
        ask(node, user["token"], "GET /v1/kv/w", status=status)


def test_a_count_needs_the_permission_to_read_its_whole_range(cluster):
    manage(cluster, "POST /v1/bulk", {"items": [{"key": key, "value": 1} for key in ("tally/a/1", "tally/b/1")]})
    node, token = cluster.nodes[0], new_user(cluster, read=["tally/a/"])["token"]
    assert ask(node, token, "GET /v1/kv?prefix=tally/a/&count=true", status=200)["count"] == 1
    for more in ("", "&limit=1", "&revision=1"):
        ask(node, token, "GET /v1/kv?prefix=tally/&count=true" + more, status=403)


def test_cursors_are_checked_again(cluster):
    manage(cluster, "POST /v1/bulk", {"items": [{"key": f"page{number}", "value": "paged"} for number in range(3)]})
    node, ada, bob = cluster.nodes[0], new_user(cluster, read=["page"]), new_user(cluster, read=["page"])
    search = "GET /v1/search?cursor=" + ask(node, ada["token"], "GET /v1/search?q=paged&paged=true&limit=1", status=200)["cursor"]
    listing = "GET /v1/kv?prefix=page&limit=1"
    listing += "&cursor=" + ask(node, ada["token"], listing, status=200)["cursor"]
    assert [ask(node, ada["token"], line).status for line in (search, listing)] == [200, 200]
    ask(node, bob["token"], search, status=410)
    manage(cluster, f"PUT /v1/roles/{ada['user']}", {"read": ["page0"]})
    assert [ask(node, ada["token"], line).status for line in (search, listing)] == [410, 403]


def test_nobody_keeps_the_lease_of_another_user_alive(cluster):
    ada, bob = (new_user(cluster, read=["l"], write=["l"])["token"] for _ in range(2))
    lease = ask(cluster.leader(), ada, "POST /v1/leases", {"ttl": "2s"}, 201)["lease"]

    def has_ended():
        for node in cluster.nodes:
            assert ask(node, bob, "POST /v1/leases/renew", {"leases": [lease]}, 200)["gone"] == [lease]
        return ask(node, ada, f"GET /v1/leases/{lease}").status == 404

    wait_until(has_ended, 20, "the end of the lease")


def test_a_lock_cannot_be_kept_without_the_right_to_its_key(cluster):
    ada = new_user(cluster, read=["held"], write=["held"])
    lease = ask(cluster.leader(), ada["token"], "POST /v1/leases", {"ttl": "2s"}, 201)["lease"]
    ask(cluster.leader(), ada["token"], f"PUT /v1/kv/held?lease={lease}", 1, 201)
    manage(cluster, f"PUT /v1/roles/{ada['user']}", {"write": ["other"]})

    def has_ended():
        for node in cluster.nodes:
            assert ask(node, ada["token"], "POST /v1/leases/renew", {"leases": [lease]}, 200)["gone"] == [lease]
        return node.request("GET", "/v1/kv/held").status == 404

    wait_until(has_ended, 20, "the end of the key")


def test_the_pages_of_a_lease_do_not_show_where_a_secret_key_is(cluster):
    ada = new_user(cluster, read=["l"], write=["l"])["token"]
    lease = ask(cluster.leader(), ada, "POST /v1/leases", {"ttl": "1m"}, 201)["lease"]
    manage(cluster, f"PUT /v1/kv/secret?lease={lease}", 1, 201)
    for line in (f"GET /v1/leases/{lease}?after=r", f"GET /v1/leases/{lease}?after=t", f"DELETE /v1/leases/{lease}"):
        assert "secret" not in ask(cluster.leader(), ada, line, status=403)["detail"]


@pytest.mark.quiet
def test_guesses_are_bounded_by_name_and_by_address(make_cluster):
    made = start_with_access_control(make_cluster(size=1))
    for name in ("ada", "bob"):
        manage(made, f"PUT /v1/users/{name}", {"password": PASSWORD})

    def login(name, password="a wrong one"):
        return ask(made.nodes[0], None, "POST /v1/login", {"user": name, "password": password})

    assert {login("ada", PASSWORD).status for _ in range(12)} == {201}
    assert login("ada").body == login("nobody").body == login("admin").body
    statuses = [login("ada").status for _ in range(12)]
    assert statuses[:9] == [401] * 9 and 429 in statuses
    assert login("bob", PASSWORD).status == 201
    refused = next(answer for answer in (login(f"name{number}") for number in range(40)) if answer.status != 401)
    assert refused.status == 429 and int(refused.headers["Retry-After"]) >= 1


def test_the_python_client_and_the_audit_log_and_no_secret_on_disk(cluster):
    with DatabaseClient(nodes=cluster.addresses, token=cluster.token) as admin, DatabaseClient(nodes=cluster.addresses) as db:
        admin.put_role("shop", read=["shop/", "lock/shop/"], write=["shop/", "lock/shop/"])
        admin.put_user("ada", roles=["shop"], password=PASSWORD)
        with pytest.raises(Unauthenticated):
            db.get("shop/1")
        token = db.login("ada", PASSWORD)
        assert token.secret not in repr(token) and db.whoami()["user"] == "ada"
        with db.lock("shop/till", ttl=5):
            db.set("shop/1", "tea")
        assert db.get("shop/1") == "tea" and db.bulk_set({}) > 0
        with pytest.raises(Forbidden, match="other"):
            db.set("other", 1)
        db.revoke_token(token.id)
        with pytest.raises(Unauthenticated):
            db.get("shop/1")
    for node in cluster.nodes:
        log = node.wait_ready().log_path.read_text()
        for line in (r"the members are n\d=", "the feature level is", r'by=admin/\w+ put role shop read=\["shop/",', f"by=ada/{token.id} remove token"):
            assert re.search(r"audit: entry=\d+ .*" + line, log), line
    for path in [node.log_path, *(one for one in node.data_dir.rglob("*") if one.is_file())]:
        assert not any(secret.encode() in path.read_bytes() for secret in (PASSWORD, token.secret, cluster.token)), path


def test_it_stays_on_after_a_restart_and_the_token_file_is_the_way_back_in(make_cluster):
    made = start_with_access_control(make_cluster())
    first, file = made.nodes[0], made.folder / "admin-token"
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    manage(made, "DELETE /v1/users/admin", status=409)
    wait_until(lambda: first.status()["snapshot_index"] > 0, 20, "a snapshot")
    for node in made.nodes:
        node.kill()
    wait_until(first.start().status, 20, "the token works without a quorum")
    ask(first, None, "GET /v1/kv?consistency=stale", status=401)
    first.kill()
    lost = made.token
    file.unlink()
    start_with_access_control(made)
    ask(first, lost, "GET /v1/whoami", status=401)
    assert manage(made, "GET /v1/whoami")["user"] == "admin"


def test_a_recovered_cluster_and_a_member_that_begins_with_its_snapshot_have_the_rights(tmp_path):
    with growing(tmp_path, size=2) as made:
        survivor, lost = start_with_access_control(made).nodes
        ada, bob = (new_user(made, read=["a"]) for _ in range(2))
        for key in ("a", "secret"):
            manage(made, f"PUT /v1/kv/{key}", "tea", 201)
        manage(made, f"DELETE /v1/tokens/{bob['id']}")
        old = survivor.status()["cluster_id"]
        survivor.kill()
        lost.kill()
        made.gone(lost)
        assert recover("--data-dir", survivor.data_dir, "--new-dir", tmp_path / "new", "--confirm", old).returncode == 0
        survivor.data_dir.rename(tmp_path / "old")
        (tmp_path / "new").rename(survivor.data_dir)
        survivor.start().wait_ready(60)
        newcomer = made.join("n3")
        wait_until(lambda: is_known_to_wait(made, newcomer), 20, "n3 waits")
        manage(made, "POST /v1/cluster/members", {"id": "n3"})
        for node in (survivor, newcomer.wait_ready(60)):
            for token in (None, bob["token"]):
                ask(node, token, "GET /v1/kv/a?consistency=stale", status=401)
            ask(node, ada["token"], "GET /v1/kv/secret", status=403)
            wait_until(lambda: ask(node, ada["token"], "GET /v1/search?q=tea").status != 503, 20, "the index")
            assert [hit["key"] for hit in ask(node, ada["token"], "GET /v1/search?q=tea", status=200)["hits"]] == ["a"]


def test_without_a_quorum_a_local_login_shows_the_status_and_nothing_else(make_cluster):
    cluster = start_with_access_control(make_cluster())
    node, *others = cluster.nodes
    login = {"user": "ada", "password": "a long password"}
    manage(cluster, "PUT /v1/users/ada", {"roles": ["admin"], "password": login["password"]})
    manage(cluster, "PUT /v1/users/bob", {"password": login["password"]})
    for other in others:
        other.kill()
    ask(node, None, "POST /v1/login", login, 503)
    login["local"] = True
    for wrong, status in ({"password": "another"}, 401), ({"ttl": "16m"}, 400), ({"local": 1}, 400):
        ask(node, None, "POST /v1/login", login | wrong, status)
    token, of_bob = (ask(node, None, "POST /v1/login", login | {"user": user}, 201)["token"] for user in ("ada", "bob"))
    for line in "GET /v1/cluster", "GET /metrics", "GET /v1/metrics/recent":
        assert (ask(node, token, line).status, ask(node, of_bob, line).status) == (200, 403)
    others[0].start().wait_ready()
    for line in "GET /v1/kv/a?consistency=stale", "DELETE /v1/kv/a", "GET /v1/users", "POST /v1/snapshot":
        ask(node, token, line, status=403)
    ask(others[0], token, "GET /v1/cluster", status=401)
    manage(cluster, "PUT /v1/users/ada", {"password": "a new password"})
    ask(node, token, "GET /v1/cluster", status=401)
