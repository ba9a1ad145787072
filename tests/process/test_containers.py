"""Nodes and the command line started as in containers: each is process 1, all have the same addresses inside, and standard files may be closed."""

import contextlib
import os
import pathlib
import random
import signal
import subprocess
import sys

import pytest
from support.cluster import CHECKOUT, Cluster, program
from support.deadline import wait_until
from support.launcher import Process
from support.ports import free_port

sys.path.insert(0, str(CHECKOUT / "tests"))

from long.nemesis import nodes as isolated  # noqa: E402
from long.nemesis.network import CannotIsolate, Network  # noqa: E402

AS_PROCESS_1 = ["unshare", "--pid", "--fork", "--kill-child"]


@pytest.fixture(scope="module", autouse=True)
def namespaces():
    if subprocess.run([*AS_PROCESS_1, "true"], capture_output=True, timeout=30).returncode != 0:
        pytest.skip("this user cannot make process id namespaces")


def process_1(process):
    """The process id, outside of the namespace, of its process 1; None when there is none."""
    try:
        children = pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
    except OSError:
        return None
    return int(children[0]) if children else None


def troupe(endpoints, *arguments, before=()):
    """The output of the command line when it runs as process 1."""
    done = subprocess.run([*before, *AS_PROCESS_1, program("troupe"), "--endpoints", ",".join(endpoints), *arguments],
                          capture_output=True, timeout=60)
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_nodes_that_are_process_1_serve_and_fail_over(tmp_path):
    with Cluster(tmp_path / "cluster") as cluster:
        for node in cluster.nodes:
            node.before = AS_PROCESS_1
        cluster.start()
        endpoints = [f"127.0.0.1:{node.peer_port}" for node in cluster.nodes]
        troupe(endpoints, "put", "k", "v")
        for endpoint in endpoints:
            assert troupe([endpoint], "get", "k") == b"v"

        leader = cluster.leader()
        os.kill(process_1(leader.process), signal.SIGKILL)
        leader.process.wait(timeout=10)
        troupe(endpoints, "put", "k", "w")
        leader.start().wait_ready()
        cluster.wait_settled()
        assert leader.request("GET", "/v1/kv/k").body == b"w"

        for node in cluster.nodes:
            os.kill(process_1(node.process), signal.SIGTERM)
            assert node.process.wait(timeout=10) == 0, "what stops a container stops the node"


@pytest.mark.parametrize("closed", ["2>&-", "<&- >&- 2>&-"])
def test_a_log_without_standard_error_gets_into_no_file_or_socket(make_cluster, closed):
    """With a standard file closed, the first file that the program opens would get its number."""
    node = make_cluster(size=1).nodes[0]
    node.before = ["sh", "-c", f'exec "$@" {closed}', "sh"]
    node.start().wait_ready()
    assert node.request("PUT", "/v1/kv/k", b"v").status == 201
    assert os.readlink(f"/proc/{node.process.pid}/fd/2") == "/", "a folder that cannot be written to"


class Containers(Network):
    """Nodes with the same process id and the same MAC address, like the first containers on several hosts."""

    def __init__(self, tag, names):
        super().__init__(tag, names, link_address="02:42:ac:11:00:02")

    def entering(self, name):
        return [*super().entering(name), *AS_PROCESS_1]


def test_machines_with_one_mac_address_form_a_cluster(tmp_path, own_network):
    try:
        network = Containers(f"{random.SystemRandom().randrange(1 << 20):05x}", ["n1", "n2", "n3"])
    except (CannotIsolate, FileNotFoundError) as error:
        pytest.skip(f"this user cannot make network namespaces: {error}")
    try:
        cluster = isolated.Cluster(network.tag, tmp_path, network)
        try:
            cluster.start()
            tls = {name: str(cluster.certificates / file) for name, file in
                   {"--certificate": "client.pem", "--key": "client-key.pem", "--ca": "ca.pem"}.items()}
            options = [word for option in tls.items() for word in option]
            for node in cluster.nodes:
                inside = Network.entering(network, node.id)
                troupe(cluster.peers(), *options, "put", node.id, "v", before=inside)
                for peer in cluster.peers():
                    assert troupe([peer], *options, "get", node.id, before=inside) == b"v"
        finally:
            cluster.close()
    finally:
        network.close()


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_the_command_line_can_be_interrupted(tmp_path, number):
    """The kernel delivers to process 1 only the signals that it handles."""
    waits = Process([*AS_PROCESS_1, program("troupe"), "--endpoints", f"127.0.0.1:{free_port()}", "--timeout", "5m", "get", "k"],
                    tmp_path / "log")
    try:
        def ended():
            if (running := process_1(waits)) is not None:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(running, number)  # repeated, because the program may not handle the signal yet
            return not waits.running()

        wait_until(ended, 20, "the command line ends")
        assert waits.wait(0) == 128 + number
    finally:
        waits.kill()
