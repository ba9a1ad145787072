"""Runs live_test.cpp with real nodes: keys that end, watches, leases and locks of the C++ client."""

import os
import shutil
import subprocess
import sys
import threading

import pytest
from support.cluster import CHECKOUT, Cluster, program

sys.path.insert(0, str(CHECKOUT / "client" / "python"))

from troupe import DatabaseClient  # noqa: E402

WHILE_NODES_DIE = "live_test.a_watch_misses_nothing_while_nodes_die"
WITH_PYTHON = "live_test.python_programs_have_the_same_locks"
WITH_FAULTS = "live_faults.*"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("live")) as made:
        made.start()
        made.wait_feature_level(11)
        yield made


def start(cluster, tests):
    endpoints = ",".join(f"127.0.0.1:{node.peer_port}" for node in cluster.nodes)
    pids = ",".join(str(node.process.pid) for node in cluster.nodes)
    environment = {**os.environ, "TROUPE_TEST_ENDPOINTS": endpoints, "TROUPE_TEST_PIDS": pids}
    command = [program("client_live", "tests"), f"--gtest_filter={tests}"]
    return subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


@pytest.mark.quiet
def test_the_client(cluster):
    with start(cluster, f"-{WHILE_NODES_DIE}:{WITH_PYTHON}:{WITH_FAULTS}") as tests:
        output, _ = tests.communicate(timeout=120)
    assert tests.returncode == 0, output


def test_outages_and_a_wiped_cluster(tmp_path):
    with Cluster(tmp_path, size=1) as cluster:
        cluster.start().wait_feature_level(6)
        node, output = cluster.nodes[0], ""
        with start(cluster, WITH_FAULTS) as tests:
            deadline = threading.Timer(120, tests.kill)
            deadline.start()
            try:
                for line in tests.stdout:
                    output += line
                    if line in ("node: stop\n", "node: wipe\n"):
                        node.kill()
                    if line == "node: wipe\n":
                        shutil.rmtree(node.data_dir)
                    if line in ("node: start\n", "node: wipe\n"):
                        cluster.start().wait_feature_level(6)
                    if line.startswith("node: "):
                        print("done", file=tests.stdin, flush=True)
                assert tests.wait() == 0, output
            finally:
                deadline.cancel()
                tests.kill()


def test_python_programs_have_the_same_locks(cluster):
    with DatabaseClient(nodes=cluster.addresses) as db, db.lock("shared"), db.election("shared", "python"):
        with start(cluster, WITH_PYTHON) as tests:
            output, _ = tests.communicate(timeout=60)
    assert tests.returncode == 0, output


def test_a_watch_misses_nothing_while_nodes_die(cluster):
    with start(cluster, WHILE_NODES_DIE) as tests:
        try:
            while tests.poll() is None:
                for node in cluster.nodes:
                    node.kill()
                    node.start().wait_ready()
            output, _ = tests.communicate(timeout=60)
        finally:
            tests.kill()
    assert tests.returncode == 0, output
