"""The vector index of a node shares the floats of the state."""

import json
import random

from support.deadline import wait_until

COUNT, DIMENSION = 1_000, 512


def post(node, path, body):
    answer = node.request("POST", path, json.dumps(body).encode(), {"Content-Type": "application/json"}, timeout=20)
    assert answer.status == 200, answer
    return answer.json()


def test_the_vector_index_takes_under_half_the_size_of_the_floats_also_after_a_restart(make_cluster):
    settings = {"embedding": {"provider": "client", "name": "mine@1", "dimension": DIMENSION}}
    node = make_cluster(size=1, settings=settings).start().nodes[0]
    wait_until(lambda: node.status()["search"]["model"] == "mine@1", 30, "the model is the cluster's")
    dice = random.Random(1)
    query, *vectors = [dice.choices(range(-9, 10), k=DIMENSION) for _ in range(1 + COUNT)]
    items = [{"key": f"v{n}", "value": "text", "vector": vector} for n, vector in enumerate(vectors)]
    for first in range(0, COUNT, 100):
        post(node, "/v1/bulk", {"items": items[first:first + 100]})

    def is_small():
        values = node.metrics()
        return values["troupe_search_vectors"] == COUNT and values["troupe_search_vector_bytes"] < COUNT * DIMENSION * 2

    def nearest():
        return post(node, "/v1/search", {"mode": "semantic", "vector": query})["hits"]

    wait_until(is_small, 20, "the index has all vectors, without their floats")
    wait_until(lambda: (node.data_dir / "vectors.index").exists(), 20, "the graph is saved")
    assert (node.data_dir / "vectors.index").stat().st_size < COUNT * DIMENSION * 2, "a start would load the floats"
    before = nearest()
    assert len(before) == 10
    assert node.request("POST", "/v1/snapshot").status == 200  # a node loads the graph for the model of its snapshot
    node.terminate()
    node.start().wait_ready(30)
    wait_until(is_small, 20, "the loaded graph has no floats")
    assert "graph of revision" in node.log_path.read_text()
    assert nearest() == before
