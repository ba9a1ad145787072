"""trouped --initial-admin-token-file, and the warning of --admin-token-file that names it."""

import datetime
import subprocess

import pytest
from support.access import ask, manage, new_user
from support.certificates import certificates, https, tls
from support.cli import UNAVAILABLE, Cli, peers
from support.deadline import wait_until
from support.programs import program
from test_client_port import add_client_ports, cli

from troupe import DatabaseClient

FLAG = "--initial-admin-token-file"
# As `openssl rand -base64 24` makes it: 32 characters, and not the form of the tokens that nodes draw.
TOKEN = "q3+/Zk0vT7mXw1R9uYb2LcE5nHs8Ja4="


def give(node, content):
    file = node.cluster.folder / f"{node.id}.token"
    file.write_bytes(content)
    node.extra = [FLAG, str(file)]
    return file


def wait_listening(node):
    def answers():
        try:
            return node.alive_or_fail() and node.request("GET", "/healthz").status == 200
        except OSError:
            return False

    wait_until(answers, 30, f"{node.id} listens")


def wait_logged(node, text):
    wait_until(lambda: text in node.log_path.read_text(), 20, lambda: f"{text!r} in:\n{node.process.log()}")


@pytest.mark.parametrize(
    "content, reason",
    [
        (None, "no such file"),
        (b"", "the first line is empty"),
        (TOKEN[:31].encode() + b"\r\n", "has 31 characters"),
        (b" " * 40, "the first line is empty"),
        (b"x" * 256, "has 256 characters"),
        (b"x" * 2_000_000, "too long for a token"),
        (f"{TOKEN}\n{TOKEN}\n".encode(), "more than one line"),
        (f"{TOKEN}\0".encode(), "binary data"),
        (f"{TOKEN}ä".encode(), "not printable ASCII"),
        (f"{TOKEN}ä".encode("latin1"), "not UTF-8"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
@pytest.mark.parametrize("only_check", [[], ["--check-config"]], ids=["start", "check"])
def test_an_unusable_file_is_refused(make_cluster, content, reason, only_check):
    node = make_cluster(size=1).nodes[0]
    file = give(node, content or b"")
    if content is None:
        file.unlink()
    command = [program("trouped"), "--config", node.config_path, "--node", node.id, *node.extra, *only_check]
    done = subprocess.run(command, capture_output=True, text=True, timeout=30, check=False)
    assert done.returncode == 2
    assert f"{FLAG}: {file}" in done.stderr and reason in done.stderr
    assert TOKEN[:31] not in done.stdout + done.stderr
    assert not node.data_dir.exists()


@pytest.mark.parametrize(
    "token, line, encoding",
    [(TOKEN, "{}", "ascii"), (TOKEN, "{}\r\n", "utf-8-sig"), (TOKEN, "{}\r\n", "utf-16"),
     ("a phrase of words, " + "~" * 236, " {} \n\n", "ascii")],
    ids=["bare", "windows", "powershell", "longest"],
)
def test_node_and_clients_read_the_token_file_in_any_encoding(make_cluster, token, line, encoding):
    cluster = make_cluster(size=1)
    node = cluster.nodes[0]
    file = give(node, line.format(token).encode(encoding))
    cluster.start()
    assert ask(node, None, "PUT /v1/kv/k", 1).status == 401
    assert ask(node, token[:-1] + "x", "PUT /v1/kv/k", 1).status == 401
    with DatabaseClient(nodes=cluster.addresses, token=token) as db:
        db.set("k", 1)
        assert next(iter(db.watch("k", from_revision=1))).key == "k"
    assert Cli(peers(cluster), "--token-file", file).ok("whoami").startswith(b"admin\t")


def test_only_the_probes_are_served_until_the_administrator_exists(make_cluster, tmp_path):
    folder = tmp_path / "cluster0"
    members = certificates(folder / "members", "n1", "n2", "n3", "one")
    clients = certificates(folder / "clients", "one")
    settings = {"tls": tls(members), "client_tls": {**https(members), "ca": f"{clients}/ca.pem"}}
    cluster = add_client_ports(make_cluster(settings=settings))
    for node in cluster.nodes:
        give(node, TOKEN.encode() + b"\n")
    first = cluster.nodes[0].start()
    wait_listening(first)
    requests = [(f"GET {target}", None) for target in ("/readyz", "/metrics", "/v1/cluster", "/v1/watch?prefix=k")]
    requests += [("GET /v1/kv/k?consistency=stale", None), ("PUT /v1/users/eve", {"roles": ["admin"]})]
    requests += [("POST /v1/login", {"user": "eve", "password": "a long password"})]
    for line, body in requests:
        assert "first administrator" in ask(first, None, line, body, 503)["detail"]
    at_client_port = cli(cluster, TOKEN, cluster.client_ports[:1])
    assert "first administrator" in at_client_port.refused("--timeout", "3s", "get", "k", code=UNAVAILABLE)

    for node in cluster.nodes[1:]:
        node.start()

    def is_closed():
        status = ask(first, None, "PUT /v1/kv/k", 1).status
        assert status in (401, 503)
        return status == 401

    wait_until(is_closed, 60, "access control is on")
    at_client_port.ok("put", "k", "v")
    for node in cluster.nodes:
        assert ask(node.wait_ready(), TOKEN, "GET /v1/kv/k").body == b"v"
    (listed,) = ask(first, TOKEN, "GET /v1/tokens", status=200)["tokens"]
    created, expires = (datetime.datetime.fromisoformat(listed[name]) for name in ("created", "expires"))
    assert expires - created == datetime.timedelta(days=30)
    for node in cluster.nodes:
        wait_logged(node, f"{FLAG}: the token of the user admin is valid until {listed['expires']}")
        assert TOKEN not in node.log_path.read_text()


def test_only_one_token_is_valid_if_the_nodes_have_different_files(make_cluster):
    cluster = make_cluster()
    for node in cluster.nodes:
        give(node, (TOKEN + node.id).encode())
    cluster.start(timeout=60)
    (winner,) = [one for one in cluster.nodes if ask(one, TOKEN + one.id, "GET /v1/tokens").status == 200]
    for node in cluster.nodes:
        ask(node, TOKEN + winner.id, "GET /v1/tokens", status=200)
        wait_logged(node, "is valid until" if node is winner else "the token in the file is not valid")


def test_a_restart_does_not_revive_a_revoked_token(make_cluster):
    cluster = make_cluster(size=1)
    node = cluster.nodes[0]
    give(node, TOKEN.encode())
    cluster.start().token = TOKEN
    (initial,) = manage(cluster, "GET /v1/tokens")["tokens"]
    cluster.token = new_user(cluster, cluster=["users"])["token"]
    manage(cluster, f"DELETE /v1/tokens/{initial['id']}")
    node.kill()
    wait_logged(node.start().wait_ready(), "the token in the file is not valid")
    assert "revoked" in ask(node, TOKEN, "GET /v1/tokens", status=401)["detail"]
    assert len(manage(cluster, "GET /v1/tokens")["tokens"]) == 1


def test_the_initial_token_closes_an_open_cluster(make_cluster):
    node = make_cluster(size=1).start().nodes[0]
    file = give(node, TOKEN.encode())
    # A bearer token of another form may be meant for a proxy.
    ask(node, "eyJhbGciOiJub25lIn0.e30.", "PUT /v1/kv/k", 1, 201)
    assert node.terminate() == 0
    node.extra = [FLAG, str(file)]
    node.start().wait_ready()
    assert ask(node, None, "GET /v1/kv/k").status == 401
    assert ask(node, TOKEN, "GET /v1/kv/k").body == b"1"


def test_admin_token_file_refuses_a_dash_as_its_file(make_cluster):
    node = make_cluster(size=1).nodes[0]
    node.extra = ["--admin-token-file", "-"]
    assert node.start().process.wait(20) == 2 and "name a file" in node.process.log()
