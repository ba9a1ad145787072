"""A node and an embedding endpoint that refuses texts, limits its rate, is slow, or wants particular requests."""

import json
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlencode

import pytest

from support.certificates import certificates
from support.cli import Cli, peers
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint, Refusal


@pytest.fixture
def endpoint():
    with Endpoint() as server:
        yield server


@pytest.fixture
def start(make_cluster, endpoint):
    """start(**settings of [embedding]): a single node whose model is the cluster's."""

    def started(**more):
        settings = {**endpoint.settings(**more), "limits": {"request_timeout": "20s"}}
        return with_model(make_cluster(size=1, settings=settings).start().nodes[0])

    return started


def with_model(node):
    wait_until(lambda: (node.status()["search"]["model"] or "").startswith("letters"), 30, node.process.log)
    return node


def put_all(node, values):
    """Returns the revision."""
    items = [{"key": key, "value": value} for key, value in values.items()]
    answer = node.request("POST", "/v1/bulk", json.dumps({"items": items}), {"Content-Type": "application/json"})
    assert answer.status == 200, answer
    return answer.json()["revision"]


def settled(node, revision):
    """The state of the indexes when every value up to the revision has a vector or is given up."""
    wait_until(lambda: node.status()["search"]["vector_revision"] >= revision, 60, node.process.log)
    return node.status()["search"]


def search(node, query, **more):
    return node.request("GET", "/v1/search?" + urlencode({"q": query, "mode": "semantic", **more}), timeout=30)


def put_embedded(node, key, value):
    return node.request("PUT", f"/v1/kv/{key}?embed=sync", value, {"Content-Type": "text/plain"}, timeout=30)


def healthy(count):
    return {f"k{number:03}": f"a text with number {number}" for number in range(count)}


def refusing(word, status):
    return lambda request: Refusal(status, "not this") if any(word in text for text in request.inputs) else None


def test_a_write_that_is_embedded_first_keeps_its_warnings(start):
    answer = start().request("PUT", "/v1/kv/a?embed=sync", b"name: Ada", {"Content-Type": "application/yaml"})
    [warning] = answer.json()["warnings"]
    assert "is stored as bytes" in warning


def test_values_are_sent_in_batches_of_32(start, endpoint):
    node = start()
    assert settled(node, put_all(node, healthy(70)))["vectors"] == 70
    assert [len(request.inputs) for request in endpoint.requests] == [32, 32, 6]


def test_too_long_an_input_is_halved_and_the_rest_of_its_batch_is_embedded(start, endpoint):
    """llama.cpp answers 500 to the whole request."""
    endpoint.decide = lambda request: Refusal(500, "too large") if max(map(len, request.inputs)) > 600 else None
    node = start(retries=0)
    words = [f"b{number}" for number in range(380)]
    settled(node, put_all(node, {"a-long": " ".join(words), **healthy(31)}))
    assert search(node, "a").json()["total"] == 32
    assert [word for text in endpoint.embedded() if text.startswith("b") for word in text.split()] == words
    assert search(node, " ".join(words)).json()["hits"][0]["key"] == "a-long"
    assert put_embedded(node, "another", " ".join(words)).status == 201


def test_a_refused_value_is_counted_and_can_be_retried(start, endpoint):
    endpoint.decide = refusing("poison", 400)
    node = start()
    status = settled(node, put_all(node, {"bad": "poison", **healthy(20)}))
    assert [request.inputs for request in endpoint.requests].count(["poison"]) == 5
    assert status["vectors"] == 20
    assert (status["pending"], status["failed"]) == (0, 1)
    assert node.metrics()["troupe_embedding_failed"] == 1
    endpoint.decide = lambda request: None
    node.cluster.wait_feature_level(9)
    Cli(peers(node.cluster)).ok("embeddings", "retry")
    wait_until(lambda: node.status()["search"]["vectors"] == 21, 30, node.process.log)
    assert node.status()["search"]["failed"] == 0


def test_a_text_that_a_firewall_denies_holds_up_no_other_value(start, endpoint):
    endpoint.decide = refusing("suspicious", 403)
    node = start()
    put_all(node, {"a-denied": "suspicious", **healthy(40)})
    wait_until(lambda: node.status()["search"]["vectors"] == 40, 30, node.process.log)


def test_a_text_that_brings_the_endpoint_down_holds_up_no_later_batch(start, endpoint):
    def crash(request):
        if "fatal" in request.inputs:
            raise ConnectionAbortedError  # the server closes the connection without an answer

    endpoint.decide = crash
    node = start(retries=0, batch_values=4)
    put_all(node, {"a-fatal": "fatal", **healthy(11)})
    wait_until(lambda: node.status()["search"]["vectors"] >= 8, 30, node.process.log)


def test_a_rate_limit_is_waited_out_and_all_values_are_embedded(start, endpoint):
    def three_at_a_time(_):
        return Refusal(429, headers={"Retry-After": "2"}) if len(endpoint.requests) % 4 == 0 else None

    endpoint.decide = three_at_a_time
    node = start(retries=0)
    assert settled(node, put_all(node, healthy(130)))["vectors"] == 130
    pairs = zip(endpoint.requests, endpoint.requests[1:])
    pauses = [after.arrived - limited.arrived for limited, after in pairs if limited.status == 429]
    assert pauses and min(pauses) > 1.99


def test_retry_after_holds_back_queries_and_writes_but_not_a_stop(start, endpoint):
    endpoint.decide = lambda request: Refusal(429, headers={"Retry-After": "100"})
    node = start()
    first = search(node, "a")
    put_all(node, healthy(1))
    for answer in (first, search(node, "b"), put_embedded(node, "c", "c")):
        assert answer.status == 503 and 50 < int(answer.headers["Retry-After"]) <= 100, answer
    assert len(endpoint.requests) == 1
    assert node.terminate() == 0


def test_embeddings_retry_ends_the_retry_after_pause_on_all_nodes(make_cluster, endpoint):
    endpoint.decide = lambda request: Refusal(429, "no quota", {"Retry-After": "86400"})
    cluster = make_cluster(settings=endpoint.settings()).start()
    cluster.wait_feature_level(9)
    revision = put_all(with_model(cluster.nodes[0]), healthy(1))
    assert all("no quota" in search(with_model(node), "a").json()["detail"] for node in cluster.nodes)
    endpoint.decide = lambda request: None
    Cli(peers(cluster)).ok("embeddings", "retry")
    for node in cluster.nodes:
        wait_until(lambda: search(node, "a").status == 200, 10, node.process.log)
        assert settled(node, revision)["vectors"] == 1


def test_the_embedding_of_a_timed_out_query_is_reused_by_later_searches(start, endpoint):
    loaded = threading.Event()
    endpoint.decide = lambda request: None if loaded.wait(30) else Refusal(500)
    node = start(timeout="1m", concurrent_requests=1)
    assert search(node, "a", timeout="1s").status == 503
    loaded.set()
    assert [search(node, "a", offset=offset).status for offset in (0, 10, 20)] == [200] * 3
    assert len(endpoint.requests) == 1


def test_requests_that_hang_do_not_keep_all_connections(start, endpoint):
    over = threading.Event()
    endpoint.decide = lambda request: Refusal(500) if request.inputs == ["a"] and over.wait(60) else None
    node = start(timeout="1m", concurrent_requests=2)
    statuses = [search(node, "a", timeout="500ms").status for _ in range(2)] + [search(node, "b").status]
    over.set()
    assert statuses == [503, 503, 200]


def test_an_expired_api_key_is_reported_and_a_new_one_needs_no_restart(start, endpoint, tmp_path):
    key = tmp_path / "key"
    key.write_text("first-key")
    endpoint.decide = lambda request: None if "second" in request.headers["Authorization"] else Refusal(400, "stale")
    node = start(api_key_file=str(key))
    refused = search(node, "a")
    key.write_text("second-key")
    wait_until(lambda: search(node, "b").status == 200, 10, node.process.log)
    assert refused.status == 503 and "stale" in refused.json()["detail"] and "stale" in node.process.log()
    key.unlink()
    assert search(node, "c").status == 200


@pytest.mark.parametrize("ask, status", [(search, 200), (lambda node, text: put_embedded(node, text, text), 201)])
def test_32_callers_reach_the_endpoint_concurrently(start, endpoint, ask, status):
    node = start(retries=0)
    everybody = threading.Barrier(32)

    def when_all_are_there(_):
        try:
            everybody.wait(9)
        except threading.BrokenBarrierError:
            return Refusal(503)
        return None

    endpoint.decide = when_all_are_there
    with ThreadPoolExecutor(32) as callers:
        assert list(callers.map(lambda number: ask(node, f"a{number}").status, range(32))) == [status] * 32


def test_concurrent_requests_limits_the_open_requests_to_the_endpoint(start, endpoint):
    node = start(concurrent_requests=2)
    pair = threading.Barrier(2)
    open_requests = []

    def in_pairs(_):
        open_requests.append(sum(request.status == 0 for request in endpoint.requests))
        pair.wait(9)

    endpoint.decide = in_pairs
    with ThreadPoolExecutor(16) as callers:
        assert set(callers.map(lambda number: search(node, f"a{number}").status, range(16))) == {200}
    assert max(open_requests) == 2


def test_a_query_or_write_that_the_endpoint_refuses_gets_400(start, endpoint):
    endpoint.decide = refusing("poison", 400)
    node = start()
    refused = search(node, "poison")
    assert (refused.status, refused.json().get("part")) == (400, "q") and "not this" in refused.json()["detail"]
    refused = put_embedded(node, "k", "poison")
    assert refused.status == 400 and "not this" in refused.json()["detail"], refused
    assert node.request("GET", "/v1/kv/k").status == 404
    assert search(node, "a").status == 200


def test_settings_determine_the_url_headers_and_body_of_embedding_requests(start, endpoint, tmp_path):
    (tmp_path / "key").write_text("secret\r\n", encoding="utf-8-sig")
    node = start(
        url="http://127.0.0.1:1/openai/v1/?api-version=2",
        proxy=endpoint.url,
        api_key_file=str(tmp_path / "key"),
        api_key_header="api-key",
        send_dimensions=True,
        passage_bytes="64B",
        batch_values=2,
        query_prefix="query: ",
        document_prefix="passage: ",
        **{"query_members.input_type": "query", "document_members.input_type": "passage"},
    )
    a, b, c = (letter * 40 for letter in "abc")
    settled(node, put_all(node, {"k": f"{a} {b} {c}"}))
    assert search(node, "cab").status == 200
    assert put_embedded(node, "l", "abc").status == 201
    assert [request.inputs for request in endpoint.requests] == [
        [f"passage: {a}", f"passage: {b}"], [f"passage: {c}"], ["query: cab"], ["passage: abc"]
    ]
    for request in endpoint.requests:
        assert request.target == "http://127.0.0.1:1/openai/v1/embeddings?api-version=2"
        assert (request.headers["api-key"], request.headers["Authorization"]) == ("secret", None)
        assert request.body["dimensions"] == 3
        assert request.inputs[0].startswith(request.body["input_type"])


def test_only_settings_that_change_the_vectors_embed_values_again(start, endpoint):
    node = start()
    settled(node, put_all(node, {"old": "a"}))

    def restart_with(lines):
        assert node.terminate() == 0
        text = node.config_path.read_text()
        node.config_path.write_text(text.replace("[embedding]\n", f"[embedding]\n{lines}\n"))
        with_model(node.start().wait_ready(30))

    restart_with('passage_bytes = "2000B"\nquery_prefix = ""\nbatch_values = 8\nsend_dimensions = true')
    settled(node, put_all(node, {"new": "b"}))
    assert endpoint.embedded() == ["a", "b"]
    restart_with('document_prefix = "d: "')
    wait_until(lambda: endpoint.embedded() == ["a", "b", "d: hello", "d: a", "d: b"], 30, endpoint.embedded)
    restart_with('document_members = { task = "passage" }')
    wait_until(lambda: endpoint.embedded()[5:] == ["d: hello", "d: a", "d: b"], 30, endpoint.embedded)


def test_an_endpoint_with_a_private_ca_is_trusted_only_with_ca_file(make_cluster, tmp_path):
    folder = certificates(tmp_path / "certificates", "endpoint=127.0.0.1")
    key = folder / "endpoint-key.pem"
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(folder / "endpoint.pem", key)
    with Endpoint(tls) as endpoint:

        def node_with(**more):
            return make_cluster(size=1, settings=endpoint.settings(retries=0, **more)).nodes[0].start()

        trusting, doubting, mistaken = node_with(ca_file=f"{folder}/ca.pem"), node_with(), node_with(ca_file=str(key))
        assert mistaken.process.wait(30) == 2 and "holds no certificate" in mistaken.process.log()
        assert search(with_model(trusting.wait_ready()), "a").status == 200
        refused = search(with_model(doubting.wait_ready()), "a")
        assert refused.status == 503 and "certificate" in refused.json()["detail"], refused
