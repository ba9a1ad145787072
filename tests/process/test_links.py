"""What nodes say about others that they cannot reach, and a name server that keeps healthy nodes apart."""

import re

from support import preload
from support.certificates import certificates, tls
from support.cluster import Cluster
from support.deadline import wait_until
from support.ports import free_port


def says(node, pattern, timeout=30):
    """Waits for a line of the node's log."""
    return wait_until(lambda: re.search(pattern, node.log_path.read_text()), timeout, lambda: f"{node.id} says {pattern!r}; its log:\n{node.process.log()}")


def test_a_lost_majority_is_one_error_and_its_return_one_line(make_cluster):
    cluster = make_cluster().start()
    n1, n2, n3 = cluster.nodes
    n2.kill()
    n3.kill()
    says(n1, r" error raft: no leader for \d+ s, .* The majority is lost: 1 of 3 voters are connected, missing: n2, n3\n")
    for other in (n2, n3):
        says(n1, rf" warning link: no connection for \d+ s: {other.id} at 127.0.0.1:{other.peer_port}: Connection refused\n")
    n2.start()
    says(n1, r" info raft: n[12] leads, after \d+ s without a leader\n")
    assert n1.log_path.read_text().count("The majority is lost") == 1


def test_a_joining_node_says_that_nobody_answers(make_cluster):
    node = make_cluster(size=1).nodes[0]
    port = free_port()
    with node.config_path.open("a") as config:
        config.write(f'\n[[node]]\nid = "n9"\npeer = "127.0.0.1:{port}"\nhttp = "127.0.0.1:{free_port()}"\ndata_dir = "{node.data_dir}9"\n')
    node.extra = ["--join"]
    node.start()
    says(node, rf" warning link: no connection for \d+ s: n9 at 127.0.0.1:{port}: Connection refused\n")


def test_a_name_that_is_not_answered_keeps_no_healthy_nodes_apart(tmp_path):
    """A node is gone, and the name servers are silent about it. The others find each other all the same."""
    silent = tmp_path / "silent"
    folder = certificates(tmp_path / "certificates", "n1", "n2", "n3")
    with Cluster(tmp_path / "cluster", settings={"tls": tls(folder)}, environment=preload.silent_names(silent)) as cluster:
        text = cluster.config_path.read_text()
        for node in cluster.nodes:
            text = text.replace(f"127.0.0.1:{node.peer_port}", f"{node.id}.test:{node.peer_port}")
        cluster.config_path.write_text(text)
        cluster.start(timeout=60)
        # The node with the smaller port dials: both healthy ones are looking for the one that is gone.
        first, second, gone = sorted(cluster.nodes, key=lambda node: node.peer_port)
        silent.write_text(f"{gone.id}.test\n")
        gone.kill()
        says(first, f"link: down peer={gone.id}.test")
        second.kill()
        second.start().wait_ready(30)
        says(second, rf"no connection for \d+ s: {gone.id} at {gone.id}.test:\d+: the name servers do not answer for {gone.id}.test\n")
        assert second.terminate() == 0, "a name that is being looked up delays no end"


def test_setting_the_clock_back_prolongs_no_wait(tmp_path):
    """To a node whose clock is ahead of the kernel's, each wait for a time of day lasts a day longer."""
    silent = tmp_path / "silent"
    silent.write_text("n2.test\n")
    names, clock = preload.silent_names(silent), preload.shifted_clock(tmp_path / "shift", 86_400)
    environment = {**names, **clock, "LD_PRELOAD": f"{names['LD_PRELOAD']} {clock['LD_PRELOAD']}"}
    folder = certificates(tmp_path / "certificates", "n1", "n2")
    with Cluster(tmp_path / "cluster", size=2, settings={"tls": tls(folder)}, environment=environment) as cluster:
        text = cluster.config_path.read_text()
        for node in cluster.nodes:
            text = text.replace(f"127.0.0.1:{node.peer_port}", f"{node.id}.test:{node.peer_port}")
        cluster.config_path.write_text(text)
        n1 = cluster.nodes[0]
        says(n1.start(), "the name servers do not answer for n2.test")
        assert n1.terminate() == 0
