"""A model with vectors is replaced only when all voters name the new one, and that has embedded a text."""

from support.access import ask
from support.cli import Cli, peers
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint, Refusal


def restart_with_model(node, name):
    node.kill()
    node.config_path = node.cluster.folder / f"{node.id}.toml"
    node.config_path.write_text(node.cluster.config_path.read_text().replace('"letters"', f'"{name}"'))
    node.start().wait_ready()


def search_status(cluster):
    status = cluster.leader().status() or {"search": {}}
    return status["search"].get("model"), status["search"].get("vectors")


def test_the_vectors_stay_until_all_voters_name_a_model_that_works(make_cluster):
    with Endpoint() as endpoint:
        cluster = make_cluster(settings=endpoint.settings()).start()
        cli = Cli(peers(cluster))
        ask(cluster.leader(), None, "PUT /v1/kv/a", "a cab", 201)
        wait_until(lambda: search_status(cluster) == ("letters", 1), 30, "the value has its vector")

        odd = cluster.follower()
        restart_with_model(odd, "leters")
        wait_until(lambda: f'{odd.id}: "leters"'.encode() in cli.ok("status"), 30, "the status names the voter")
        cli("transfer", odd.id)
        wait_until(lambda: "which has the embedding model in force" in odd.process.log(), 30, "it hands over")
        wait_until(lambda: cluster.leader() is not odd, 30, "another node leads")
        assert search_status(cluster) == ("letters", 1)

        endpoint.decide = lambda request: Refusal(404, "no such model")
        for node in cluster.nodes:
            restart_with_model(node, "leters")
        wait_until(lambda: "has embedded a text" in cluster.leader().process.log(), 30, "the leader has tried it")
        wait_until(lambda: search_status(cluster) == ("letters", 1), 30, "the index has the vector")

        endpoint.decide = lambda request: None
        cli("embeddings", "retry")
        wait_until(lambda: search_status(cluster) == ("leters", 1), 60, "the value is embedded again")
        assert "model_problem" not in cluster.leader().status()
