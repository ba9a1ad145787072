"""Signing keys and signed tokens on real nodes. test_tenant_isolation.py checks what such a token reads."""

import base64
import contextlib
import json
import re
import resource
import shutil
import stat

import jwt
import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cli import DENIED, INVALID, Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until
from support.signed_tokens import FEATURE_LEVEL, NEW_KEYS, Signer, Watch, new_signer
from test_access import EXAMPLES, OF_CLUSTER, PARAMETERS, documented

TICKETS = {"t/1/a": {"owner": "ada"}, "t/1/b": {"owner": "bob"}, "t/1/c": {"owner": "ada"},
           "t/1/d": {"owner": "ada"}, "t/2/a": {"owner": "ada"}}
OF_ADA = {"read": ["t/1/"], "filter": "owner=ada", "sub": "one/ada"}


def store(cluster, values):
    manage(cluster, "POST /v1/bulk", {"items": [{"key": key, "value": value} for key, value in values.items()]})


def with_tickets(cluster):
    start_with_access_control(cluster).wait_feature_level(FEATURE_LEVEL)
    store(cluster, TICKETS)
    return cluster


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("signed"), settings={"mcp": {"allow_writes": True}}) as made:
        yield with_tickets(made)


def command_line(cluster, token=None):
    cli = Cli(peers(cluster))
    cli.environment["TROUPE_TOKEN"] = token or cluster.token
    return cli


def assert_reads_as_ada(nodes, token):
    for node in nodes:
        items = ask(node, token, "GET /v1/kv?prefix=t/1/", status=200)["items"]
        assert [item["key"] for item in items] == ["t/1/a", "t/1/c", "t/1/d"]


def assert_refused(nodes, token, cause):
    for node in nodes:
        assert cause in ask(node, token, "GET /v1/kv/t/1/a", status=401)["detail"]


def keys_of(cluster, user):
    return [key for key in manage(cluster, "GET /v1/signing-keys")["signing_keys"] if key["user"] == user]


def first_cursor(node, token, search="prefix=t/1/"):
    return ask(node, token, f"GET /v1/search?{search}&paged=true&limit=1", status=200)["cursor"]


def next_page(node, token, cursor):
    return ask(node, token, f"GET /v1/search?cursor={cursor}&limit=1")


def wait_for_long_poll(node):
    wait_until(lambda: node.metrics()["troupe_http_in_flight"] == 2, 20, "a long poll is open, beside /metrics")


@pytest.mark.parametrize("algorithm", NEW_KEYS)
def test_a_key_is_listed_and_its_tokens_work_on_all_nodes_at_once(cluster, algorithm):
    signer = new_signer(cluster, "t/", algorithm)
    assert_reads_as_ada(cluster.nodes, signer.sign(**OF_ADA))
    assert keys_of(cluster, signer.user) == [
        {"user": signer.user, "id": "first", "algorithm": algorithm, "public_key": signer.public_key}]


def test_a_key_may_be_put_again_but_not_replaced(cluster):
    signer = new_signer(cluster).register(cluster)
    manage(cluster, f"PUT {signer.path}", {"public_key": Signer(signer.user).public_key}, 409)
    assert_reads_as_ada(cluster.nodes, signer.sign(**OF_ADA))


def test_only_one_public_key_of_a_known_user_is_accepted(cluster):
    signer = Signer(new_user(cluster)["user"])
    for text in (signer.private_key, signer.public_key * 2, "ssh-ed25519 AAAA", ""):
        refusal = manage(cluster, f"PUT {signer.path}", {"public_key": text}, 400)
        assert signer.private_key.splitlines()[1] not in refusal["detail"]
    manage(cluster, "PUT /v1/signing-keys/nobody/first", {"public_key": signer.public_key}, 404)
    manage(cluster, f"DELETE {signer.path}", status=404)


def test_a_key_is_rotated_without_a_gap(cluster):
    old = new_signer(cluster)
    new = Signer(old.user, "second", "ES256")
    old_token, new_token = old.sign(**OF_ADA), new.sign(**OF_ADA)
    assert_refused(cluster.nodes, new_token, "no signing key")
    new.register(cluster)
    for token in (old_token, new_token):
        assert_reads_as_ada(cluster.nodes, token)
    manage(cluster, f"DELETE {old.path}")
    assert_refused(cluster.nodes, old_token, "no signing key")
    assert_reads_as_ada(cluster.nodes, new_token)


def test_a_token_that_was_verified_is_refused_once_another_key_has_its_id(cluster):
    signer = new_signer(cluster)
    token = signer.sign(**OF_ADA)
    assert_reads_as_ada(cluster.nodes, token)
    manage(cluster, f"DELETE {signer.path}")
    Signer(signer.user).register(cluster)
    assert_refused(cluster.nodes, token, "signature is wrong")


def test_each_refusal_names_its_cause(cluster):
    signer = new_signer(cluster)
    header, _, signature = signer.sign(**OF_ADA).split(".")
    wider = signer.sign([""])
    claims = jwt.decode(wider, options={"verify_signature": False})
    for token, cause in [(signer.sign(**OF_ADA, seconds=-1), "expired"),
                         (signer.sign(**OF_ADA, seconds=25 * 3_600), "24 hours"),
                         (jwt.encode(claims, None, "none", {"kid": "first"}), "not signed"),
                         (jwt.encode(claims, "secret", "HS256", {"kid": "first"}), "is for EdDSA"),
                         (Signer(signer.user).sign(**OF_ADA), "signature is wrong"),
                         (f"{header}.{wider.split('.')[1]}.{signature}", "altered"),
                         (signer.sign(**OF_ADA, padding="x" * 7_000), "the limit is 8192"),
                         (signer.sign(["t/1/"], "owner:ada"), "filter")]:
        assert_refused([cluster.follower()], token, cause)


def test_a_token_reads_no_more_than_its_user_and_whoami_says_so(cluster):
    signer, node = new_signer(cluster, "t/1/"), cluster.follower()
    token = signer.sign(["t/"], "owner=ada", sub="one/ada")
    assert_reads_as_ada([node], token)
    ask(node, token, "GET /v1/kv/t/2/a", status=403)
    shown = ask(node, token, "GET /v1/whoami", status=200)
    assert (shown["user"], shown["tokens"]) == (signer.user, [])
    assert [(role["name"], role["read"], role["write"]) for role in shown["roles"]] == [("token", ["t/1/"], [])]
    assert shown["signed_token"].items() >= {"subject": "one/ada", "key_id": "first", "filter": "owner=ada"}.items()


def test_the_command_line_makes_a_key_pair_and_signs_a_standard_token(cluster, tmp_path):
    cli, user = command_line(cluster), new_user(cluster, read=["t/"])["user"]
    private, public = tmp_path / "key", tmp_path / "key.pub"
    cli.ok("signing-key", "generate", private)
    assert stat.S_IMODE(private.stat().st_mode) == 0o600
    made = private.read_bytes()
    cli.refused("signing-key", "generate", private, code=INVALID)
    assert private.read_bytes() == made

    assert "private" in cli.refused("signing-key", "add", user, "trial", private, code=INVALID)
    cli.ok("signing-key", "add", user, "trial", public)
    assert f"{user}\ttrial\tEdDSA" in cli.ok("signing-key", "list").decode().splitlines()
    token = cli.ok("signing-key", "sign", user, "trial", private, "--subject", "one/ada", "--read", "t/1/",
                   "--filter", "owner=ada").decode().strip()
    assert jwt.decode(token, public.read_text(), ["EdDSA"], issuer=user).items() >= OF_ADA.items()
    assert_reads_as_ada(cluster.nodes, token)

    cli.ok("signing-key", "remove", user, "trial")
    assert_refused(cluster.nodes, token, "no signing key")


@pytest.mark.parametrize("algorithm, encoding, line_end", [
    ("EdDSA", "utf-8-sig", "\n"), ("ES256", "ascii", "\r\n"), ("RS256", "utf-16", "\r\n")])
def test_the_command_line_reads_key_files_that_were_saved_on_windows(cluster, tmp_path, algorithm, encoding, line_end):
    cli, signer = command_line(cluster), Signer(new_user(cluster, read=["t/"])["user"], algorithm=algorithm)
    for name, text in {"key": signer.private_key, "key.pub": signer.public_key}.items():
        (tmp_path / name).write_text(text, encoding, newline=line_end)
    cli.ok("signing-key", "add", signer.user, "first", tmp_path / "key.pub")
    token = cli.ok("signing-key", "sign", signer.user, "first", tmp_path / "key", "--read", "t/1/",
                   "--filter", "owner=ada").decode().strip()
    assert jwt.decode(token, signer.public_key, [algorithm])["iss"] == signer.user
    assert_reads_as_ada(cluster.nodes, token)


@pytest.mark.parametrize("condition", ["*", "owner=ada"])
def test_a_token_of_an_administrator_writes_and_manages_nothing(cluster, condition):
    signer, node = Signer("admin", f"for-{len(condition)}").register(cluster), cluster.follower()
    token = signer.sign([""], condition)
    own_token = manage(cluster, "GET /v1/whoami")["tokens"][0]["id"]
    requests = {f"DELETE /v1/tokens/{own_token}": None, f"DELETE {signer.path}": None, "GET /v1/signing-keys": None,
                "PUT /v1/signing-keys/admin/more": {"public_key": signer.public_key}}
    for route, needs in documented().items():
        if needs & {"write", *OF_CLUSTER} and "signing-keys" not in route:
            query, body = EXAMPLES.get(route, ("", None))
            path = re.sub(r"(/\S*/)\{\w+\}", lambda found: found[1] + PARAMETERS.get(found[1], "nobody"), route)
            requests[path + query] = body
    answers = {line: ask(node, token, line, body) for line, body in requests.items()}
    assert {line: answer for line, answer in answers.items() if answer.status != 403} == {}

    put = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
           "params": {"name": "put", "arguments": {"key": "a", "value": 1}}}
    assert ask(node, token, "POST /mcp", put, 200)["result"]["isError"]
    manage(cluster, "GET /v1/kv/a", status=404)


def test_a_token_with_a_filter_is_refused_what_cannot_be_confined(cluster):
    signer, node = new_signer(cluster), cluster.follower()
    revision = manage(cluster, "GET /v1/kv?count=true")["revision"]
    requests = {f"GET /v1/kv/t/1/a?revision={revision}": None, f"GET /v1/kv?prefix=t/1/&revision={revision}": None,
                "GET /v1/versions?key=t/1/a": None, "GET /v1/kv?prefix=t/1/&delimiter=/": None,
                "POST /v1/txn": {"success": [{"get": {"key": "t/1/a"}}]}}
    for line, body in requests.items():
        ask(node, signer.sign(["t/1/"]), line, body, 200)
        assert "has a filter" in ask(node, signer.sign(**OF_ADA), line, body, 403)["detail"]


def test_the_protocols_of_etcd_and_of_the_command_line_take_no_signed_token(cluster):
    token = new_signer(cluster).sign(**OF_ADA)
    ask(cluster.follower(), token, "POST /v3/kv/range", {"key": base64.b64encode(b"t/1/a").decode()}, 401)
    assert command_line(cluster, token)("get", "t/1/a")[:2] in [(INVALID, b""), (DENIED, b"")]


@pytest.mark.parametrize("end", ["removal of the key", "expiry"])
def test_watches_and_cursors_end_with_their_token(cluster, end):
    signer, node = new_signer(cluster), cluster.follower()
    successor = Signer(signer.user, "second").register(cluster).sign(**OF_ADA)
    token = signer.sign(**OF_ADA, seconds=5 if end == "expiry" else 3_600)
    abandoned, handed_over = first_cursor(node, token), first_cursor(node, token)
    assert next_page(node, successor, handed_over).status == 200
    with Watch(node, token, "prefix=t/1/") as stream, Watch(node, token, "prefix=t/1/&wait=10m") as poll:
        assert stream.response.status == 200
        wait_for_long_poll(node)
        if end != "expiry":
            manage(cluster, f"DELETE {signer.path}")
        assert [(name, data["status"]) for name, data in stream.events()] == [("denied", 401)]
        status, document = poll.answer()
    assert (status, document.get("events")) == ((200, []) if end == "expiry" else (401, None))
    assert next_page(node, token, abandoned).status == 401
    assert next_page(node, successor, abandoned).status == 410
    assert next_page(node, successor, handed_over).status == 200


def test_a_cursor_serves_only_tokens_with_the_same_claims(cluster):
    signer, node = new_signer(cluster), cluster.follower()
    cursor = first_cursor(node, signer.sign(**OF_ADA))
    for other in ({"sub": "one/bob"}, {"read": ["t/"]}, {"filter": "owner=bob"}, {"filter": "*"}):
        assert next_page(node, signer.sign(**OF_ADA | other), cursor).status == 410, other
    assert next_page(node, signer.sign(**OF_ADA, seconds=60), cursor).status == 200


def test_keys_survive_a_restart_from_a_snapshot_and_a_restore_as_a_new_cluster(make_cluster, tmp_path):
    made = with_tickets(make_cluster(size=1, settings={"storage": {"snapshot_keep_entries": 0}}))
    node, kept, removed = made.nodes[0], new_signer(made, algorithm="RS256"), new_signer(made)
    manage(made, f"DELETE {removed.path}")

    def start_and_check():
        node.start().wait_ready()
        assert_reads_as_ada([node], kept.sign(**OF_ADA))
        assert_refused([node], removed.sign(**OF_ADA), "no signing key")

    last_change = node.applied_index()
    manage(made, "POST /v1/snapshot")
    assert node.status()["snapshot_index"] >= last_change
    node.kill()
    start_and_check()

    cli, old_cluster = command_line(made), node.status()["cluster_id"]
    cli.ok("backup", tmp_path / "backup.snap")
    node.kill()
    shutil.rmtree(node.data_dir)
    code, _, errors = cli("restore", "--snapshot", tmp_path / "backup.snap", "--new-dir", node.data_dir,
                          "--node", node.id, "--peer", peers(made)[0], "--http", node.address)
    assert code == 0, errors
    start_and_check()
    assert node.status()["cluster_id"] != old_cluster


def test_without_access_control_a_token_of_a_known_key_is_confined_and_others_are_ignored(make_cluster):
    made = make_cluster(size=1).start()
    made.wait_feature_level(FEATURE_LEVEL)
    store(made, TICKETS)
    assert_reads_as_ada(made.nodes, new_signer(made).sign(**OF_ADA))
    ask(made.nodes[0], Signer("proxy").sign(**OF_ADA), "GET /v1/kv/t/2/a", status=200)


def test_the_log_names_the_subject_and_never_a_token(make_cluster):
    made = with_tickets(make_cluster(size=1, settings={"log": {"level": "trace"}}))
    signer, node = new_signer(made), made.nodes[0]
    valid, expired = signer.sign(**OF_ADA), signer.sign(**OF_ADA, seconds=-1)
    forged = Signer(signer.user).sign(**OF_ADA)
    assert_reads_as_ada([node], valid)
    for token, status in {valid: 403, expired: 401, forged: 401}.items():
        ask(node, token, "GET /v1/kv/t/2/a", status=status)
    assert node.terminate() == 0
    log = node.log_path.read_text()
    assert f"add signing key first user={signer.user}" in log
    assert f'by={signer.user}/"one/ada" was refused' in log
    assert [part for token in (valid, expired, forged) for part in token.split(".") if part[:40] in log] == []


@pytest.mark.extended
def test_a_node_with_the_default_settings_serves_10000_watches(make_cluster):
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    made = with_tickets(make_cluster(size=1))
    signer, node = new_signer(made), made.nodes[0]
    with contextlib.ExitStack() as stack:
        watches = []
        for first in range(0, 10_000, 250):
            for tenant in range(first, first + 250):
                token = signer.sign([f"w/{tenant}/"], "owner=ada", sub=str(tenant))
                watches.append(stack.enter_context(Watch(node, token, f"prefix=w/{tenant}/")))
            assert {watch.response.status for watch in watches[first:]} == {200}
        assert_reads_as_ada([node], signer.sign(**OF_ADA))
        for first in range(0, len(watches), 1_000):
            store(made, {f"w/{tenant}/a": {"owner": "ada"} for tenant in range(first, first + 1_000)})
        for tenant, watch in enumerate(watches):
            _, event = next(watch.events())
            assert [change["key"] for change in event["changes"]] == [f"w/{tenant}/a"]


def test_the_subject_with_the_most_watches_loses_its_oldest_ones_to_another(make_cluster):
    made = with_tickets(make_cluster(size=1, settings={"limits": {"connections": 64}}))
    signer, node, seats = new_signer(made), made.nodes[0], 56
    greedy, modest = (signer.sign(["t/1/"], sub=subject) for subject in ("greedy", "modest"))
    with contextlib.ExitStack() as stack:
        def stream(token):
            watch = stack.enter_context(Watch(node, token, "prefix=t/1/"))
            assert watch.response.status == 200
            return watch

        staying = [stream(modest)]
        oldest_poll = stack.enter_context(Watch(node, greedy, "prefix=t/1/&wait=10m"))
        wait_for_long_poll(node)
        oldest_stream = stream(greedy)
        staying += [stream(greedy) for _ in range(seats - 3)]
        ask(node, greedy, "GET /v1/watch?prefix=t/1/&wait=1ms", status=503)

        staying += [stream(modest), stream(modest)]
        assert oldest_poll.answer()[0] == 503
        assert list(oldest_stream.events()) == []
        store(made, {"t/1/e": "new"})
        for watch in staying:
            assert "t/1/e" in json.dumps(next(watch.events()))


def test_the_cursors_of_one_subject_do_not_end_that_of_another(make_cluster):
    made = with_tickets(make_cluster(size=1))
    signer, node = new_signer(made), made.nodes[0]
    store(made, {f"large/{number}": " " * 50_000 + "word" for number in range(20)})
    greedy, modest = (signer.sign([""], sub=subject) for subject in ("greedy", "modest"))
    # Each keeps 1 MB. A search by relevance cannot go on without its snapshot.
    modest_cursor, *greedy_cursors = (first_cursor(node, token, "q=word") for token in (modest, *[greedy] * 100))
    assert [next_page(node, greedy, greedy_cursors[place]).status for place in (0, -1)] == [410, 200]
    assert next_page(node, modest, modest_cursor).status == 200
