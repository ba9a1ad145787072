"""A node with its default ports, in a network of its own: plain, and with the variable that the image sets."""

import socket
import subprocess

import pytest
from support.certificates import certificates, tls
from support.cli import INVALID, NO, UNAVAILABLE, Cli
from support.cluster import http_request, program
from support.deadline import wait_until
from support.launcher import Process
from support.preload import slow_sync
from test_start_lines import wait_ready

pytestmark = pytest.mark.extended


@pytest.fixture
def run(tmp_path, own_network):
    started = []

    def run_node(*arguments, before=(), **variables):
        for former in started:
            former.kill()
        log = tmp_path / f"{len(started)}.log"
        started.append(Process([*before, program("trouped"), *arguments], log, variables, tmp_path))
        return started[-1]

    yield run_node
    for process in started:
        process.kill()


def listens(host):
    with socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET) as probe:
        return probe.connect_ex((host, 8000)) == 0


def test_the_image_keeps_its_data_directory_and_listens_publicly_only_with_access_control(run, tmp_path):
    image = {"TROUPE_IMAGE_DATA_DIR": str(tmp_path / "node")}
    token = "0123456789abcdef" * 4
    (tmp_path / "token").write_text(token)
    wait_ready(run("--log-level=info", **image), 8000)
    assert http_request(8000, "PUT", "/v1/kv/k", b"v").status == 201 and not listens("127.0.0.2")
    wait_ready(run("--initial-admin-token-file=token", **image), 8000)
    assert listens("127.0.0.2") and not (tmp_path / "troupe-data").exists()
    assert http_request(8000, "GET", "/v1/kv/k", headers={"Authorization": f"Bearer {token}"}).body == b"v"

    wait_ready(run(), 8000)  # as an earlier image
    for flag, other in ("--log-level=info", "node"), ("--data-dir=node", "troupe-data/node-8000"):
        wait_ready(node := run(flag, **image), 8000)
        assert node.log().count("second store") == 1 and f"--data-dir {tmp_path / other} " in node.log()


def test_the_health_command_reports_the_state_of_a_single_node(run, tmp_path):
    cli = Cli(["127.0.0.1:7000"])
    cli.refused("--timeout=100ms", "health", code=UNAVAILABLE)
    cli.refused("health", "--container", code=NO)
    Cli(["127.0.0.1:7000", "127.0.0.1:7001"]).refused("health", code=INVALID)
    run("--node-id=a", "--peers=localhost:8001", "--data-dir=a", TROUPE_IMAGE_DATA_DIR=str(tmp_path / "node"))
    cli.refused("health", code=NO)
    wait_until(lambda: cli("health", "--container")[:2] == (0, b"healthy\n"), 20, "it is alive without a quorum")
    wait_ready(run(**slow_sync(tmp_path / "delay")), 8000)
    assert cli.ok("health") == b"healthy\n"
    (tmp_path / "delay").write_text("600000")
    cli("--timeout=2s", "put", "k", "v")
    wait_until(lambda: b"is stalled" in cli("health")[1], 30, "its disk counts")


def test_a_default_node_also_listens_on_ipv6_if_it_can(run):
    wait_ready(run("--host=127.0.0.1"), 8000)
    assert not listens("::1")
    with socket.create_server(("::1", 8000), family=socket.AF_INET6):
        wait_ready(node := run(), 8000)
        assert "[::1]:8000 is in use" in node.log()
    wait_ready(run(), 8000)
    subprocess.run(["curl", "--fail", "--noproxy", "*", "http://[::1]:8000/v1/cluster"], check=True, timeout=30)


def test_a_peer_host_that_resolves_to_loopback_is_reported(run, tmp_path):
    (tmp_path / "hosts").write_text("127.0.1.1 db1\n192.0.2.2 db2\n")
    files = tls(certificates(tmp_path / "tls", "a=db1"))
    (tmp_path / "c.toml").write_text("[tls]\n" + "".join(f'{name} = "{path}"\n' for name, path in files.items()))
    with_hosts = ["unshare", "--mount", "sh", "-c", 'mount --bind hosts /etc/hosts && exec "$@"', "sh"]
    node = run("--config=c.toml", "--node-id=a", "--peer-host=db1", "--peers=db2:8000", before=with_hosts)
    advice = "db1 is 127.0.1.1 on this one: give that name the machine's network address in /etc/hosts"
    wait_until(lambda: advice in node.log(), 20, node.log)
    assert advice in http_request(8000, "GET", "/v1/cluster").json()["health"]["summary"]
