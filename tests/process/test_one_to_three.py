"""A single node is stopped, and then started as one of three. The logs name both ways out, which work as printed."""

import contextlib
import os
import re
import signal
import subprocess

import pytest
from support.cluster import http_request, program
from support.deadline import wait_until
from support.launcher import Process
from test_start_lines import port_with_peer_port, ready, wait_ready

WAY_OUT = re.compile(r"(?m)cluster: to (keep the data|start afresh).*, stop node (\w+) and run: (.*)\n")


class Trial:
    def __init__(self, tmp_path, cleanup, *flags):
        self.directory, self.cleanup, self.flags = tmp_path / "it's a $trial", cleanup, flags
        self.directory.mkdir()
        self.ports = {node: port_with_peer_port() for node in "012"}
        single = self.start("single", "--port", self.ports["0"])
        wait_ready(single, self.ports["0"])
        assert http_request(self.ports["0"], "PUT", "/v1/kv/first", b"kept").status == 201
        assert single.terminate() == 0
        self.nodes = {}
        for node, port in self.ports.items():
            others = ",".join(f"http://localhost:{other}" for other in self.ports.values() if other != port)
            self.nodes[node] = self.start(node, "--node-id", node, "--peers", others, TROUPE_PORT=str(port))
        wait_until(lambda: all(len(WAY_OUT.findall(log)) >= 3 for log in self.logs()), 30, self.logs)

    def start(self, name, *arguments, **variables):
        command = [program("trouped"), *map(str, arguments), *(self.flags if name == "0" else ())]
        process = Process(command, self.directory / f"{name}.log", variables, self.directory)
        self.cleanup.callback(process.kill)
        return process

    def logs(self):
        return [process.log(100_000) for process in self.nodes.values()]

    def follow(self, wanted):
        """Runs the commands of one way in another directory, and waits until all nodes are ready."""
        for way, node, command in WAY_OUT.findall(self.logs()[-1]):
            if way == wanted:
                assert self.nodes[node].terminate() == 0
                shell = subprocess.Popen(command, shell=True, cwd="/", stdin=subprocess.DEVNULL, start_new_session=True)
                self.cleanup.callback(os.killpg, shell.pid, signal.SIGKILL)
                assert shell.wait(60) == 0, command
        for port in self.ports.values():
            wait_until(lambda: ready(port), 30, self.logs)


def voters(port):
    return sum(member["voter"] for member in http_request(port, "GET", "/v1/cluster").json()["members"])


@pytest.fixture
def trial(tmp_path):
    with contextlib.ExitStack() as cleanup:
        yield Trial(tmp_path, cleanup)


def test_the_single_node_grows_into_the_cluster_with_its_data(trial):
    trial.follow("keep the data")
    assert http_request(trial.ports["2"], "GET", "/v1/kv/first").body == b"kept"
    assert voters(trial.ports["0"]) == 3


def test_each_node_explains_once_and_a_fresh_start_moves_the_data_aside(trial):
    trial.follow("start afresh")
    assert http_request(trial.ports["0"], "GET", "/v1/kv/first").status == 404
    assert voters(trial.ports["0"]) == 3
    assert (trial.directory / f"troupe-data/node-{trial.ports['0']}.old/node.id").exists()
    assert len({frozenset(WAY_OUT.findall(log)) for log in trial.logs()}) == 1
    for log in trial.logs():
        assert (log.count("no new cluster forms"), log.count(" warning cluster: ")) == (1, 4), log


def test_a_node_that_creates_its_administrator_does_so_again_after_a_fresh_start(tmp_path):
    token = tmp_path / "admin.token"
    with contextlib.ExitStack() as cleanup:
        trial = Trial(tmp_path, cleanup, "--admin-token-file", token)
        wait_until(token.exists, 30, trial.logs)
        trial.follow("start afresh")
        wait_until(lambda: http_request(trial.ports["0"], "GET", "/v1/kv/first").status == 401, 30, trial.logs)
