"""npm's etcd3, which uses grpc-js, against three nodes. The cases are in tests/javascript/etcd3/cases.mjs."""

import subprocess

import pytest
from support.cluster import Cluster
from support.programs import CHECKOUT


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("etcd3"), etcd=True) as made:
        yield made.start()


@pytest.mark.parametrize("case", ["keys", "watch", "leases", "locks", "elections", "stm"])
def test_the_npm_client_etcd3_works_with_a_cluster(cluster, case):
    command = ["node", CHECKOUT / "tests/javascript/etcd3/cases.mjs", case,
               *(node.etcd_address for node in cluster.nodes)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=90, check=False)
    assert (done.returncode, done.stdout) == (0, "passed\n"), done.stderr
