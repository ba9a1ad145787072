"""Passages, similar values, vectors and long lists over HTTP and the command line, and searches without their model."""

import json
import threading

import pytest
from support.cli import INVALID, NO, Cli, peers
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint, Refusal
from test_openapi import Api

BODY = "Über aaa aaa. " * 30 + "Then bbb bbb. " * 30
MANY = [f"docs/{number:036}" for number in range(9_999)]


@pytest.fixture
def endpoint():
    with Endpoint() as server:
        yield server


@pytest.fixture
def cluster(make_cluster, endpoint):
    """Only the collection has a model."""
    model = endpoint.settings(passage_bytes="256B")["embedding"]
    made = make_cluster(size=1, settings={"embedding.models.letters": model}).start()
    made.wait_feature_level(22)
    return made


@pytest.fixture
def api(cluster):
    ask = Api(cluster.nodes[0])
    ask("PUT /v1/collections/docs", {"model": "letters"})
    values = {"docs/long": {"body": BODY, "id": "x"}, "docs/b": "bbb word", "docs/bc": "bbb ccc word"}
    ask("POST /v1/bulk?embed=sync", {"items": [{"key": key, "value": value} for key, value in values.items()]})
    return ask


@pytest.fixture
def cli(cluster, api):
    return Cli(peers(cluster))


def keys(found):
    return [hit["key"] for hit in found["hits"]]


def test_pages_multi_searches_and_the_command_line_have_the_same_hits(api, cli):
    search = {"like": "docs/b", "passages": 2, "ef": 50, "include_vectors": True, "vector_format": "base64"}
    found = api("POST /v1/search", search).json()
    assert keys(found) == ["docs/long", "docs/bc"]
    hits = found["hits"]
    best = hits[0]["passages"][0]
    assert best["field"] == "body" and "aaa" not in best["text"]
    assert BODY.encode()[best["begin"]:best["end"]].decode() == best["text"]
    read = api("GET /v1/kv/docs%2Flong?vectors=true&vector_format=base64", schema="Envelope").json()
    assert hits[0]["further_vectors"] == read["further_vectors"]

    first = api("POST /v1/search", {**search, "paged": True, "limit": 1}).json()
    assert first["hits"] + api(f"GET /v1/search?cursor={first['cursor']}&vector_format=base64").json()["hits"] == hits
    assert api("POST /v1/searches", {"searches": [{"q": "word"}, search]}).json()["results"][1]["hits"] == hits
    line = "search --like docs/b --passages 2 --ef 50 --include-vectors --vector-format base64".split()
    assert json.loads(cli.ok(*line, "--json"))["hits"] == hits
    table = cli.ok(*line).decode()
    assert f"body: {best['text']}" in table and hits[0]["vector"]["base64"] in table


def test_key_lists_and_in_filters_take_up_to_ten_thousand_elements(api, cli):
    for search in ({"keys": [*MANY, "docs/long"]}, {"filter": f"id IN {(*MANY, 'x')}"}):
        search |= {"q": "bbb", "mode": "hybrid"}
        assert keys(api("POST /v1/search", search).json()) == ["docs/long"]
        assert b"1 of 1," in cli.ok("search", "--many", "-", stdin=json.dumps({"searches": [search]}).encode())
    from_file = ("search", "bbb", "--keys-file", "-")
    lines = "\r\n".join([*MANY, "docs/b", ""]).encode()
    assert b"1 of 1," in cli.ok(*from_file, stdin=lines)
    assert "10000" in cli.refused(*from_file, stdin=lines + b"more", code=INVALID)
    assert "--encoding" not in cli.refused(*from_file, stdin=b"caf\xe9 au lait\n", code=INVALID)
    assert '"docs/b "' in cli.refused(*from_file, stdin=b"docs/b \n", code=NO)
    assert b"2 of 2," in cli.ok("search", "bbb", "--keys", "docs/b,docs/bc")
    cli.refused(*from_file, code=NO)
    cli.refused("search", "bbb", "--keys", "", code=NO)


def test_a_dump_in_base64_restores_all_vectors(api, cli):
    api("PUT /v1/collections/own", {"client_vectors": {"dimension": 2}})
    vectors = {"vector": [1, 0], "further_vectors": [[0.1, 3]]}
    api("POST /v1/bulk", {"items": [{"key": "own/a", "value": "x", **vectors}]})
    dump = cli.ok("scan", "own/", "--vectors", "--vector-format", "base64")
    assert json.loads(dump)["vector"] == {"base64": "AACAPwAAAAA="}
    assert cli.ok("get", "own/a", "--vectors", "--vector-format", "base64") == dump
    cli.ok("import", "-", stdin=dump.replace(b"own/a", b"own/b"))
    assert vectors.items() <= json.loads(cli.ok("get", "own/b", "--vectors")).items()
    api("GET /v1/collections/own")
    api("DELETE /v1/collections/own", status=409)
    api("DELETE /v1/collections/own?drop_vectors=true")


def test_the_status_counts_values_that_wait_for_the_model_of_a_collection(api, cli, endpoint):
    endpoint.decide = lambda _: Refusal(503)
    cli.ok("put", "docs/new", "abc")
    wait_until(lambda: b"1 value is pending" in cli("status")[1], 30, "the value is counted")
    wait_until(lambda: api("GET /v1/cluster").json()["search"]["vectors_waiting"] == 0, 30, "the graph is complete")


@pytest.mark.parametrize("hangs", [False, True])
def test_a_hybrid_search_falls_back_to_words_on_request(api, cli, endpoint, hangs):
    search = {"q": "word", "mode": "hybrid", "passages": 1, "min_similarity": 0.99, "ef": 50, "timeout": "4s"}
    assert "text_fallback" not in api("POST /v1/search", {**search, "q": "bbb", "text_fallback": True}).json()
    over = threading.Event()

    def fail(_):
        over.wait(60 if hangs else 0)
        return Refusal(503, "out of order")

    endpoint.decide = fail
    try:
        assert api("POST /v1/search", {**search, "timeout": "200ms"}, status=None).status in (503, 504)
        first = api("POST /v1/search", {**search, "text_fallback": True, "paged": True, "limit": 1}).json()
        assert first["text_fallback"] and (hangs or "status 503" in first["warnings"][0])
        second = api(f"GET /v1/search?cursor={first['cursor']}").json()
        assert keys(first) + keys(second) == ["docs/b", "docs/bc"] and second["text_fallback"]
        code, out, said = cli("search", "word", "--mode", "hybrid", "--text-fallback")
        assert code == 0 and b"2 of 2," in out and "only words were searched" in said
    finally:
        over.set()


def test_a_hybrid_search_falls_back_to_words_if_waiting_for_vectors_times_out(api, cli, endpoint):
    endpoint.decide = lambda _: Refusal(503)
    cli.ok("put", "docs/new", "--json", '{"body": "lamp"}')
    found = api("GET /v1/search?q=lamp&mode=hybrid&vectors=wait&text_fallback=true&timeout=4s").json()
    assert keys(found) == ["docs/new"] and found["text_fallback"]


def test_a_cursor_with_passages_expires_when_the_embedded_fields_change(api, cli):
    first = api("GET /v1/search?q=a&mode=semantic&passages=1&paged=true&limit=1").json()
    cli.ok("collection", "put", "docs", "--embed", "other")
    api("GET /v1/collections/docs")  # the index has the change
    api(f"GET /v1/search?cursor={first['cursor']}", status=410)
