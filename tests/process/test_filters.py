"""Filters, sorting and browsing on a real node: over HTTP, in watches, on the command line and in Python."""

import json
from urllib.parse import urlencode

import pytest
from support.cli import INVALID, NO, Cli, peers
from support.cluster import Cluster

from troupe import DatabaseClient

SHOP = """\
{"key":"p/1","value":{"name":"Spider-Man","price":5,"colour":"red"}}
{"key":"p/2","value":{"name":"Wi-Fi router","price":20,"colour":"blue"}}
{"key":"p/3","value":{"name":"iPhone 15","price":10,"colour":"light blue"}}
"""
ALL = ["p/1", "p/2", "p/3"]
MISSPELT = 'filter: no value has the field "color"; did you mean "colour"?'


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("filters")
    (folder / "shop.jsonl").write_text(SHOP)
    with Cluster(folder / "cluster", size=1) as made:
        made.start()
        code, _, error = Cli(peers(made))("import", str(folder / "shop.jsonl"))
        assert code == 0, error
        yield made


def get(cluster, parameters):
    return cluster.nodes[0].request("GET", "/v1/search?" + urlencode(parameters, doseq=True))


def post(cluster, body):
    headers = {"Content-Type": "application/json"}
    return cluster.nodes[0].request("POST", "/v1/search", json.dumps(body).encode(), headers)


def keys(answer):
    assert answer.status == 200, answer
    return [hit["key"] for hit in answer.json()["hits"]]


@pytest.mark.parametrize("arguments, expected", [
    (["*", "--syntax", "query", "--filter", "!(colour=red)"], ["p/2", "p/3"]),
    (["*", "--syntax", "query", "--filter", "colour=red or colour=blue"], ["p/1", "p/2"]),
    (["*", "--syntax", "query", "--filter", "colour=red || colour=blue"], ["p/1", "p/2"]),
    (["*", "--syntax", "query", "--sort", "price:DESC"], ["p/2", "p/3", "p/1"]),
    (["*", "--syntax", "query", "--sort", "price:desc,name"], ["p/2", "p/3", "p/1"]),
    (["--filter", "price<15"], ["p/1", "p/3"]),
    (["--sort", "-price", "--sort", "name"], ["p/2", "p/3", "p/1"]),
    (["--filter", '["price<15", ["colour=red", "colour=blue"]]'], ["p/1"]),
    (["*"], ALL),
])
def test_the_command_line_filters_and_sorts_hits(cluster, arguments, expected):
    shown = Cli(peers(cluster)).ok("search", *arguments).decode()
    assert [line.split()[1] for line in shown.splitlines()[:-1]] == expected


def test_the_command_line_warns_of_a_misspelt_field_and_refuses_invalid_syntax(cluster):
    cli = Cli(peers(cluster))
    assert cli.refused("search", "--filter", "color=red", code=NO) == f"troupe: warning: {MISSPELT}\n"
    assert "name:begin*" in cli.refused("search", "--filter", "name LIKE 'S%'", code=INVALID)


@pytest.mark.parametrize("send", [get, post])
@pytest.mark.parametrize("search, expected", [
    ({"q": "*"}, ALL),
    ({"q": "", "facets": ["colour"]}, ALL),
    ({"filter": "price BETWEEN 5 AND 10", "mode": "hybrid", "sort": "price DESC"}, ["p/3", "p/1"]),
    ({"sort": ["@score", "price:desc"], "offset": 1}, ["p/3", "p/1"]),
    ({"q": "ruoter"}, ["p/2"]),
    ({"q": "ruoter", "typos": 0}, []),
    ({"q": "colour LIKE 'x || !("}, []),
])
def test_http_searches_filter_and_sort_hits(cluster, send, search, expected):
    answer = send(cluster, search)
    assert keys(answer) == expected and "warnings" not in answer.json()


def test_a_body_may_have_arrays_and_booleans(cluster):
    assert keys(post(cluster, {"filter": ["price > 5", ["colour = 'red'", 'colour = "blue"']], "sort": []})) == ["p/2"]
    assert keys(post(cluster, {"q": "ruoter", "typos": False})) == []
    for wrong in ({"typos": 2}, {"sort": [{"price": "desc"}]}, {"filter": {"price": 5}}):
        assert post(cluster, {"q": "a", **wrong}).status == 400


def test_cursors_keep_several_sort_keys_and_the_first_page_has_the_warnings(cluster):
    page = get(cluster, {"filter": "-color=red", "sort": "@score,price:desc", "paged": "true", "limit": 2})
    assert keys(page) == ["p/2", "p/3"] and page.json()["warnings"] == [MISSPELT]
    assert keys(get(cluster, {"cursor": page.json()["cursor"]})) == ["p/1"]


def test_a_watch_takes_the_same_filters_as_a_search(cluster):
    def watch(text):
        parameters = {"prefix": "p/", "from_revision": 1, "wait": "1s", "filter": text}
        return cluster.nodes[0].request("GET", "/v1/watch?" + urlencode(parameters))

    body = watch("!(colour=red)").body.decode()
    assert [key for key in ALL if f'"{key}"' in body] == ["p/2", "p/3"]
    assert watch("name LIKE 'S%'").status == 400


def test_the_python_client_filters_sorts_and_returns_warnings(cluster):
    with DatabaseClient(nodes=cluster.addresses, timeout=20) as db:
        found = db.search(filter="price IN [5, 20]", sort=["price:desc", "name"])
        assert [hit.key for hit in found] == ["p/2", "p/1"] and found.warnings == ()
        assert db.search(filter="color=red").warnings == (MISSPELT,)
