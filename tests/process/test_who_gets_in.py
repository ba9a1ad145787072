"""Who is served by default: the neighbour on the network, and another user of the node's machine."""

import json
import os
import secrets
import stat
import subprocess
import tempfile
from pathlib import Path

import pytest
from long.nemesis.network import Network
from support.access import ask, manage, new_user, start_with_access_control
from support.certificates import certificates, https, tls
from support.cli import DENIED, OK, UNAVAILABLE, Cli, peers
from support.cluster import http_request, program
from support.deadline import wait_until
from support.launcher import Process
from support.ports import free_port
from support.programs import copy_programs
from test_client_port import add_client_ports
from test_start_lines import wait_ready

TRUSTED = "TROUPE_TRUSTED_NETWORK"
PLAINTEXT = "TROUPE_ALLOW_PLAINTEXT_CREDENTIALS"
PASSWORD = "a long password"


class Neighbour:
    """A second machine. `host` is the address of the test's machine, as the neighbour sees it."""

    def __init__(self, network):
        self.before = network.entering("neighbour")
        self.host = f"{network.prefix}.254"

    def run(self, *command):
        done = subprocess.run([*self.before, *map(str, command)], capture_output=True, text=True, timeout=60)
        return done.stdout + done.stderr

    def curl(self, port, path, *options, scheme="http"):
        """Returns the status and the body."""
        said = self.run("curl", "--silent", "--noproxy", "*", "--max-time", 20, "--write-out", "%{http_code}",
                        f"{scheme}://{self.host}:{port}{path}", *options)
        return int(said[-3:]), said[:-3]

    def etcdctl(self, port, *arguments):
        return self.run("etcdctl", "--endpoints", f"{self.host}:{port}", *arguments)


@pytest.fixture
def neighbour(own_network):
    network = Network(secrets.token_hex(3), ["neighbour"])
    yield Neighbour(network)
    network.close()


@pytest.fixture
def public_node(make_cluster, neighbour):
    """Makes a single node whose HTTP, etcd and monitoring ports listen on all addresses."""
    def make(**options):
        cluster = make_cluster(size=1, etcd=True, **options)
        node = cluster.nodes[0]
        node.monitoring_port = free_port()
        text = cluster.config_path.read_text().replace('etcd = "127.0.0.1', 'etcd = "0.0.0.0')
        text = text.replace('http = "127.0.0.1', f'monitoring = "0.0.0.0:{node.monitoring_port}"\nhttp = "0.0.0.0')
        cluster.config_path.write_text(text)
        return node

    return make


def bearer(token):
    return "--header", f"Authorization: Bearer {token}"


def test_without_access_control_a_node_serves_only_its_own_machine(public_node, neighbour):
    node = public_node()
    node.cluster.start().write("k", b"secret")
    call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "get", "arguments": {"key": "k"}}}
    for port, *request in [
        (node.http_port, "/v1/kv/k"),
        (node.http_port, "/v1/kv/k?consistency=stale", *bearer("for-a-proxy")),
        (node.http_port, "/v1/kv/k", "--request", "DELETE"),
        (node.http_port, "/v1/users/eve", "--request", "PUT", "--json", json.dumps({"password": PASSWORD})),
        (node.http_port, "/v1/watch?prefix=k"),
        (node.http_port, "/v1/import?prefix=p/&format=csv", "--data-binary", "id,a\n1,2\n"),
        (node.http_port, "/mcp", "--json", json.dumps(call)),
        (node.http_port, "/v3/cluster/member/list", "--data", "{}"),
        (node.etcd_port, "/v3/kv/range", "--data", '{"key": "aw=="}'),
        (node.etcd_port, "/metrics", "--http2-prior-knowledge"),
        (node.monitoring_port, "/metrics"),
    ]:
        status, said = neighbour.curl(port, *request)
        assert TRUSTED in said and status == (200 if request[0] == "/mcp" else 403), request
    assert TRUSTED in neighbour.etcdctl(node.etcd_port, "get", "k")
    for port in (node.http_port, node.monitoring_port):
        assert [neighbour.curl(port, probe)[0] for probe in ("/healthz", "/readyz")] == [200, 200]
    own = ["curl", "--silent", "--noproxy", "*", f"http://{neighbour.host}:{node.http_port}/v1/kv/k"]
    assert subprocess.run(own, capture_output=True, timeout=30).stdout == b"secret"

    token = new_user(node.cluster, read=["k"])["token"]
    assert neighbour.curl(node.http_port, "/v1/kv/k", *bearer(token)) == (200, "secret")
    node.kill()
    node.start({TRUSTED: "true"}).wait_ready()
    assert neighbour.curl(node.http_port, "/v1/kv/k") == (200, "secret")
    assert "secret" in neighbour.etcdctl(node.etcd_port, "get", "k")


@pytest.mark.parametrize("table", ["http.tls", "etcd.tls"])
def test_a_client_certificate_opens_only_the_port_that_checks_it(public_node, neighbour, tmp_path, table):
    nodes, clients = certificates(tmp_path / "nodes", f"n1={neighbour.host}"), certificates(tmp_path / "clients", "ada")
    node = public_node(settings={table: {**https(nodes), "client_ca": f"{clients}/ca.pem"}}).start()
    checking, other = (node.http_port, node.etcd_port)[::1 if table == "http.tls" else -1]
    put = ["/v3/kv/put", "--data", '{"key": "aw=="}']
    shown = ["--cacert", nodes / "ca.pem", "--cert", clients / "ada.pem", "--key", clients / "ada-key.pem"]
    wait_until(lambda: neighbour.curl(checking, *put, *shown, scheme="https")[0] == 200, 20, node.process.log)
    status, said = neighbour.curl(other, *put)
    assert status == 403 and TRUSTED in said


def test_a_node_with_a_certificate_takes_no_password_or_token_in_the_clear(public_node, neighbour, tmp_path):
    node = public_node(settings={"tls": tls(certificates(tmp_path / "nodes", "n1"))})
    cluster = start_with_access_control(node.cluster)
    manage(cluster, "PUT /v1/users/ada", {"roles": ["admin"], "password": PASSWORD})

    def answers():
        login = json.dumps({"user": "ada", "password": PASSWORD})
        return [neighbour.curl(node.http_port, "/v1/login", "--json", login)[1],
                neighbour.curl(node.http_port, "/v1/whoami", *bearer(cluster.token))[1],
                neighbour.curl(node.etcd_port, "/v3/kv/range", "--data", '{"key": "aw=="}', *bearer(cluster.token))[1],
                neighbour.etcdctl(node.etcd_port, "--user", f"ada:{PASSWORD}", "put", "k", "v")]

    assert all(PLAINTEXT in said for said in answers())
    assert ask(node, None, "POST /v1/login", {"user": "ada", "password": PASSWORD}).status == 201
    node.kill()
    node.start({PLAINTEXT: "true"}).wait_ready()
    assert all(word in said for word, said in zip(["troupe_", "admin", "revision", "OK"], answers()))


def test_a_new_store_in_the_image_gets_an_administrator_and_an_open_one_stays_on_its_machine(neighbour, tmp_path):
    def start(store, **variables):
        command = [program("trouped"), "--host", "0.0.0.0", "--data-dir", tmp_path / store]
        started.append(Process(command, tmp_path / f"{len(started)}.log",
                               {"TROUPE_IMAGE_DATA_DIR": str(tmp_path / store), **variables}))
        wait_ready(started[-1], 8000)
        return started[-1]

    started, file = [], tmp_path / "new" / "admin.token"
    try:
        for _ in range(2):
            node = start("new")
            wait_until(lambda: f"{file} has the token" in node.log(), 20, node.log)
            assert neighbour.curl(8000, "/v1/kv/k")[0] == 401 and stat.S_IMODE(file.stat().st_mode) == 0o600
            tokens = json.loads(neighbour.curl(8000, "/v1/tokens", *bearer(file.read_text().strip()))[1])["tokens"]
            assert [token["expires"][:4] for token in tokens] == ["9999"]
            Cli(["127.0.0.1:7000"]).ok("snapshot")
            node.kill()
        start("open", **{TRUSTED: "true"})
        assert neighbour.curl(8000, "/v1/kv/k", "--request", "PUT", "--data", "v")[0] == 201
        started[-1].kill()
        start("open")
        assert TRUSTED in neighbour.curl(8000, "/v1/kv/k")[1] and http_request(8000, "GET", "/v1/kv/k").body == b"v"
    finally:
        for process in started:
            process.kill()


@pytest.fixture
def other_user():
    """Returns the beginning of a command that runs one of troupe's programs as a user who is not root."""
    if os.geteuid() != 0:
        pytest.skip("needs root")
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o777)
        copy_programs(Path(folder), "trouped", "troupe")  # the build may be in a directory that only root can enter
        yield lambda name, user=4711: ["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups",
                                       "env", "--chdir", folder, f"HOME={folder}", f"{folder}/bin/{name}"]


def test_with_access_control_the_peer_port_asks_other_users_for_a_token(other_user, tmp_path):
    http, peer = free_port(), free_port()
    ports = ["--port", str(http), "--peer-port", str(peer)]

    def troupe(user, *arguments, stdin=""):
        done = subprocess.run([*other_user("troupe", user), "--endpoints", f"127.0.0.1:{peer}", *arguments],
                              input=stdin, capture_output=True, text=True, timeout=60)
        return done.returncode, done.stdout + done.stderr

    node, joiner = Process([*other_user("trouped", 4700), *ports, "--data-dir", "node"], tmp_path / "node.log"), None
    try:
        wait_ready(node, http)
        assert troupe(4711, "put", "k", "v")[0] == OK
        assert troupe(4700, "user", "put", "ada", "--roles", "admin", "--password-file", "-", stdin=PASSWORD)[0] == OK
        for command in (["get", "k"], ["del", "k"], ["backup", "stolen"], ["token", "create", "ada"]):
            code, said = troupe(4711, *command)
            assert code == DENIED and "needs a token" in said, command
        assert troupe(4700, "get", "k") == troupe(0, "get", "k") == (OK, "v")

        joiner = Process([*other_user("trouped"), "--port", str(free_port()), "--peer-port", str(free_port()), "--join",
                          "--node-id", "eve", "--peers", f"localhost:{http}?peer_port={peer}"], tmp_path / "eve.log")
        wait_until(lambda: "belongs to another user" in joiner.log(), 30, joiner.log)
        assert "eve" not in troupe(0, "member", "list")[1]
        assert troupe(4711, "login", "--user", "ada", stdin=PASSWORD)[0] == OK
        assert troupe(4711, "get", "k") == (OK, "v")
    finally:
        for process in filter(None, (node, joiner)):
            process.kill()


@pytest.mark.parametrize("content", [None, "t" * 32, ""])
def test_a_node_with_admin_token_file_is_never_open(make_cluster, tmp_path, content):
    cluster = make_cluster(size=1)
    node, file = cluster.nodes[0], tmp_path / "token"
    if content is not None:
        file.write_text(content)
    node.extra = ["--admin-token-file", str(file)]

    def status_of_put():
        try:
            status = node.request("PUT", "/v1/kv/k", b"v").status
        except OSError:
            return None
        assert status in (401, 503)
        return status

    node.start()
    if content == "":
        wait_until(lambda: status_of_put() and f"{file}" in node.process.log().partition("until the first")[2], 20,
                   node.process.log)
        assert status_of_put() == 503
    else:
        wait_until(lambda: status_of_put() == 401 and file.exists(), 20, node.process.log)
        assert ask(node, file.read_text().strip(), "PUT /v1/kv/k", 1).status == 201


def test_the_command_line_sends_no_token_to_a_port_whose_certificate_names_another_host(make_cluster, tmp_path):
    nodes, clients = certificates(tmp_path / "nodes", "n1=localhost"), certificates(tmp_path / "clients", "ada")
    settings = {"tls": tls(nodes), "client_tls": {**https(nodes), "ca": f"{clients}/ca.pem"}}
    cluster = start_with_access_control(add_client_ports(make_cluster(size=1, settings=settings)))

    def cli(endpoint, own):
        made = Cli([endpoint], "--timeout=1s", "--ca", nodes / "ca.pem", "--certificate", f"{own}.pem", "--key",
                   f"{own}-key.pem")
        made.environment["TROUPE_TOKEN"] = cluster.token
        return made

    for endpoint, own in ((cluster.client_ports[0], clients / "ada"), (peers(cluster)[0], nodes / "n1")):
        assert "does not name this host" in cli(endpoint, own).refused("whoami", code=UNAVAILABLE)
        assert b"admin" in cli(endpoint.replace("127.0.0.1", "localhost"), own).ok("whoami")
