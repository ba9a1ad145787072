"""What etcd's clients and dashboards learn about the nodes."""

from support.cli import Cli, peers
from support.deadline import wait_until
from support.etcd_clients import GrpcClient


def term_at(node, **options):
    with GrpcClient(node.etcd_address) as client:
        return client.Range(key=b"k", **options).header.raft_term


def test_a_node_that_has_missed_an_election_shows_an_older_term(make_cluster):
    cluster = make_cluster(etcd=True).start()
    behind = cluster.leader()
    behind.kill()
    term = cluster.leader().status()["term"]
    assert min(term_at(node) for node in cluster.running()) >= term
    for node in cluster.running():
        node.kill()
    wait_until(behind.start().status, 20, "its start")
    assert 0 < term_at(behind, serializable=True) < term


def test_all_nodes_list_the_url_of_a_new_member(make_cluster, tmp_path):
    cluster = make_cluster(size=4, etcd=True)
    *first, new = cluster.nodes
    tables = cluster.config_path.read_text().split("\n\n")
    (tmp_path / "three.toml").write_text("\n\n".join(table for table in tables if 'id = "n4"' not in table))
    for node in first:
        node.config_path = tmp_path / "three.toml"
        node.start()
    first[0].wait_ready()
    new.extra = ["--join"]
    new.start()
    assert Cli(peers(cluster)[:3])("member", "add", new.id)[0] == 0
    urls = {node.id: [f"http://{node.etcd_address}"] for node in cluster.nodes}
    for node in cluster.nodes:
        with GrpcClient(node.etcd_address) as client:
            wait_until(lambda: {m.name: list(m.clientURLs) for m in client.MemberList().members} == urls, 10, "all")


def test_watches_are_counted(make_cluster):
    node = make_cluster(size=1, etcd=True).start().nodes[0]
    with GrpcClient(node.etcd_address) as client, client.watch(key=b"a") as stream:
        stream.send(create_request={"key": b"b"}).next()
        assert node.metrics()["etcd_debugging_mvcc_watcher_total"] == 2
    wait_until(lambda: node.metrics()["etcd_debugging_mvcc_watcher_total"] == 0, 10, "their end")
