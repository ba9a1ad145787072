"""The port for C++ clients with a token, and the commands for users, roles and tokens."""

import contextlib
import json
import pty
import resource
import shutil
import signal
import socket
import subprocess
import termios
from concurrent.futures import ThreadPoolExecutor

import pytest
from support.access import new_user, start_with_access_control
from support.certificates import certificates, https, tls
from support.cli import DENIED, INVALID, NO, UNAVAILABLE, Cli, peers
from support.cluster import Cluster
from support.ports import free_port

from troupe import DatabaseClient


def add_client_ports(cluster, host="127.0.0.1"):
    cluster.client_ports = [f"{host}:{free_port()}" for _ in cluster.nodes]
    text = cluster.config_path.read_text()
    for node, address in zip(cluster.nodes, cluster.client_ports):
        text = text.replace(f'id = "{node.id}"', f'id = "{node.id}"\nclient = "{address}"')
    cluster.config_path.write_text(text)
    return cluster


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("client_port")
    members, clients = certificates(folder / "members", "n1", "n2", "n3", "one"), certificates(folder / "clients", "one")
    with Cluster(folder, settings={"tls": tls(members), "client_tls": {**https(members), "ca": f"{clients}/ca.pem"}}) as made:
        yield start_with_access_control(add_client_ports(made))


def cli(cluster, token, endpoints=None, authority="clients"):
    own = cluster.folder / authority
    made = Cli(endpoints or cluster.client_ports, "--certificate", own / "one.pem", "--key", own / "one-key.pem", "--ca", cluster.folder / "members/ca.pem")
    if token is not None:
        made.environment["TROUPE_TOKEN"] = token
    return made


def test_the_certificate_of_a_client_makes_no_member(cluster):
    cli(cluster, None, peers(cluster), "members").ok("put", "k", "v")
    cli(cluster, None, peers(cluster)).refused("--timeout", "1s", "get", "k", code=UNAVAILABLE)
    for token in (None, "wrong"):
        for command in (("get", "k"), ("put", "k", "w")):
            assert "unauthenticated" in cli(cluster, token).refused(*command, code=DENIED)
    cli(cluster, "", peers(cluster), "members").refused("get", "k", code=INVALID)


def test_users_roles_and_tokens(cluster):
    admin = cli(cluster, cluster.token)
    admin.ok("role", "put", "shop", "--read", "shop/", "--write", "shop/cart/")
    admin.refused("role", "put", "shop", "--read", "", code=INVALID)
    admin.refused("user", "put", "ada", "--roles", "shpo", code=NO)
    admin.ok("user", "put", "ada", "--roles", "shop", "--password-file", "-", stdin=b"a long password\n")
    made = json.loads(admin.ok("--output", "json", "token", "create", "ada", "--name", "till"))
    assert f"{made['id']}\tada\ttill\t".encode() in admin.ok("token", "list")
    with DatabaseClient(nodes=cluster.addresses) as db:
        db.login("ada", "a long password")

    ada = cli(cluster, made["token"])
    assert ada.ok("whoami") == b'ada\troles=shop\tpassword\nshop\tread="shop/"\twrite="shop/cart/"\n'
    ada.ok("put", "shop/cart/1", "tea")
    assert ada.ok("scan", "shop/") == b"shop/cart/1\ttea\n"
    for command in (("put", "shop/1", "x"), ("scan",), ("watch",), ("status",), ("user", "list"), ("token", "create", "ada"), ("upgrade", "--hold")):
        assert "forbidden" in ada.refused(*command, code=DENIED)
    admin.ok("token", "revoke", made["id"])
    ada.refused("get", "shop/cart/1", code=DENIED)


def test_a_saved_token_ranks_last_and_goes_only_to_its_endpoints(cluster, tmp_path):
    def at(endpoints, token=None, authority="clients"):
        made = cli(cluster, token, endpoints, authority)
        made.environment["XDG_CONFIG_HOME"] = str(tmp_path)
        return made

    ports, user = cluster.client_ports, new_user(cluster, read=["shop/"])
    at(ports[:2]).refused("login", stdin=b"wrong\n", code=DENIED)
    assert "needs no token" in at(peers(cluster), user["token"], "members").refused("login", code=INVALID)
    at(ports[:2]).ok("login", stdin=user["token"].encode())
    assert (tmp_path / "troupe/tokens").stat().st_mode & 0o777 == 0o600
    assert at(ports[1:2]).ok("whoami").startswith(user["user"].encode())
    at(ports[:2], cluster.token).ok("user", "list")
    at(peers(cluster), None, "members").ok("user", "list")
    at(ports).refused("whoami", code=DENIED)
    at(ports[:2]).ok("logout")
    at(ports[:2]).refused("whoami", code=DENIED)
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda port: at([port], user["token"]).ok("login"), ports))
    at(ports).ok("whoami")


def test_a_command_without_a_token_leads_to_a_login_by_password(make_cluster, tmp_path):
    plain = start_with_access_control(add_client_ports(make_cluster(size=1)))
    Cli(peers(plain)).ok("user", "put", "eve", "--password-file", "-", stdin=b'a "long" password\n')
    assert "POST /v1/login" in plain.nodes[0].request("GET", "/v1/kv/k", headers={"Authorization": None}).json()["detail"]
    eve = Cli(plain.client_ports)
    eve.environment["XDG_CONFIG_HOME"] = str(tmp_path)
    assert "troupe login --user NAME" in eve.refused("whoami", code=DENIED)
    assert "troupe login --user NAME" in eve("login", stdin=b'a "long" password\n')[2]
    eve.refused("login", "--user", "eve", stdin=b"another password\n", code=DENIED)
    eve.ok("login", "--user", "eve", stdin=b'a "long" password\r\n')
    assert eve.ok("whoami").startswith(b"eve")


def test_a_password_travels_without_the_tls_of_the_client_port_only_on_request(cluster, tmp_path):
    cli(cluster, cluster.token).ok("user", "put", "eve", "--password-file", "-", stdin=b"a long password")
    eve, url = cli(cluster, None), cluster.nodes[0].url
    eve.environment["XDG_CONFIG_HOME"] = str(tmp_path)
    assert f"--url {url}" in eve.refused("login", "--user", "eve", stdin=b"a long password", code=INVALID)
    eve.ok("login", "--user", "eve", "--url", url, stdin=b"a long password")
    assert eve.ok("whoami").startswith(b"eve")


def test_an_interrupted_login_turns_the_echo_on_again(cluster):
    eve = cli(cluster, None)
    keyboard, terminal = pty.openpty()
    command = ["env", "--default-signal=INT", "setsid", "--ctty", *eve.command("login")]
    with subprocess.Popen(command, stdin=terminal, stderr=subprocess.PIPE, env=eve.environment) as login:
        with open(keyboard, "wb", 0) as keys, open(terminal, "rb", 0):
            assert login.stderr.read(7) == b"Token: "
            assert not termios.tcgetattr(keys)[3] & termios.ECHO
            keys.write(b"half\x03")
            assert login.wait(30) == -signal.SIGINT
            assert termios.tcgetattr(keys)[3] & termios.ECHO


def test_a_backup_needs_its_permission(cluster, tmp_path):
    cli(cluster, new_user(cluster, read=[""], cluster=["members"])["token"]).refused("backup", tmp_path / "b", code=DENIED)
    assert cli(cluster, new_user(cluster, cluster=["snapshots"])["token"])("backup", tmp_path / "b")[0] == 0


@pytest.mark.quiet
def test_the_status_is_the_leaders_and_other_nodes_serve_when_one_stops(cluster):
    admin = cli(cluster, cluster.token)
    admin.ok("transfer", "n2")
    assert json.loads(admin("status", "--json")[1])["role"] == "leader"
    assert cluster.nodes[0].terminate() == 0
    admin.ok("put", "k", "v")
    cluster.nodes[0].start().wait_ready()


def test_an_unsafe_client_port_is_refused(make_cluster, tmp_path):
    members, others = (certificates(tmp_path / name, "n1") for name in ("members", "others"))
    copy = str(shutil.copy(members / "ca.pem", tmp_path / "copy.pem"))
    both = tmp_path / "both.pem"
    both.write_text((members / "ca.pem").read_text() + (others / "ca.pem").read_text())
    for settings, said in (
        ({"tls": {**tls(members), "ca": str(both)}, "client_tls": {**https(members), "ca": f"{others}/ca.pem"}}, "would be a member"),
        ({}, "needs [client_tls]"),
        ({"client_tls": tls(others)}, "an authority of their own"),
        ({"tls": tls(members), "client_tls": {**https(others), "ca": copy}}, "an authority of their own"),
    ):
        process = add_client_ports(make_cluster(size=1, settings=settings), "0.0.0.0").nodes[0].start().process
        assert process.wait(10) == 2 and said in process.log()


def test_another_protocol_ends_only_its_own_connection(make_cluster):
    made = start_with_access_control(add_client_ports(make_cluster(size=1)))
    with socket.create_connection(made.client_ports[0].split(":"), timeout=10) as stranger:
        stranger.sendall(b"GET / HTTP/1.1\r\n".ljust(32))
        stranger.makefile("rb").read()
    Cli(made.client_ports, "--token-file", made.folder / "admin-token").ok("put", "k", "v")


def test_connections_are_bounded_and_those_that_end_make_room(make_cluster):
    made = start_with_access_control(add_client_ports(make_cluster(size=1)))
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    with contextlib.ExitStack() as stack:
        # Silent connections end after two seconds, so all are opened before the first greeting is read.
        sockets = [stack.enter_context(socket.create_connection(made.client_ports[0].split(":"), timeout=10)) for _ in range(2_000)]
        greeted = sum(each.recv(1) != b"" for each in sockets)
        assert 1_024 <= greeted < 2_000
        made.write("k", "v")
    Cli(made.client_ports, "--token-file", made.folder / "admin-token").ok("put", "k", "v")


def test_a_put_says_nothing_of_a_key_that_may_only_be_written(cluster):
    assert cli(cluster, new_user(cluster, write=["blind"])["token"]).ok("put", "blind", "v").endswith(b", written\n")
