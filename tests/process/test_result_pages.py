"""Distinct hits, facets, selected fields, highlights and multi-searches, over HTTP, the command line and Python."""

import json

import pytest
from support.cli import INVALID, Cli, peers
from support.cluster import Cluster

import troupe

SHOES = {
    "a": {"name": "<b>Caf\u00e9</b> & running shoe", "model": "run", "colour": "red", "price": 80,
          "maker": {"name": "Ada", "id": 1}},
    "b": {"name": "running shoe", "model": "run", "colour": "blue", "price": 60.5},
    "c": {"name": "walking shoe", "model": "walk", "colour": "red", "price": 120},
    "d": {"name": "running shirt", "colour": "red", "price": 20},
}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("pages"), size=1, settings={"log": {"level": "warn"}}) as cluster:
        cluster.start()
        leader = cluster.leader()
        items = [{"key": key, "value": value} for key, value in SHOES.items()]
        assert post(leader, "/v1/bulk", {"items": items}).status == 200
        yield leader


def post(node, path, body):
    return node.request("POST", path, body=json.dumps(body).encode(), headers={"Content-Type": "application/json"})


def keys(result):
    return [hit["key"] for hit in result["hits"]]


def test_one_search_combines_distinct_sort_facets_and_select(node):
    query = "q=shoe&distinct=model&sort=price&facets=colour,price:1&select=price,maker.name"
    page = node.request("GET", f"/v1/search?{query}").json()
    assert [hit["value"] for hit in page["hits"]] == [{"price": 60.5}, {"price": 120}]
    assert page["total"] == 2
    assert [(one["value"], one["count"]) for one in page["facets"]["colour"]] == [("red", 2), ("blue", 1)]
    assert page["facet_stats"] == {"price": {"min": 60.5, "max": 120, "count": 3, "sum": 260.5, "avg": 260.5 / 3}}


def test_later_pages_keep_the_selected_fields_and_can_highlight_as_html(node):
    search = {"q": "shoe", "sort": "price", "select": ["maker.name"], "paged": True, "limit": 1}
    first = post(node, "/v1/search", search).json()
    assert "html" not in first["hits"][0]["highlights"][0]
    (hit,) = post(node, "/v1/search", {"cursor": first["cursor"], "limit": 1, "highlights": "html"}).json()["hits"]
    assert hit["value"] == {"maker": {"name": "Ada"}}
    assert hit["highlights"][0]["html"] == "&lt;b&gt;Caf\u00e9&lt;/b&gt; &amp; running <mark>shoe</mark>"


def test_a_multi_search_answers_all_searches_at_one_revision(node):
    searches = [{"q": "running shoe", "fill": 0, "highlights": "html"}, {"filter": "colour=red", "values": False}]
    first, second = post(node, "/v1/searches", {"searches": searches, "consistency": "linearizable"}).json()["results"]
    assert (keys(first), keys(second)) == (["b", "a"], ["a", "c", "d"])
    assert first["indexed_revision"] == second["indexed_revision"]
    assert "html" in first["hits"][0]["highlights"][0] and "value" not in second["hits"][0]


@pytest.mark.parametrize("searches, says", [
    ([], "searches: must be an array of 1 to 32"),
    ([{"q": "a"}] * 33, "searches: must be an array of 1 to 32"),
    ([{"q": "a"}, "b"], "searches[1]: must be an object"),
    ([{"q": "a", "timeout": "1s"}], 'searches[0]: "timeout" applies to all searches'),
    ([{"q": "a"}, {"q": "b", "highlights": "true"}], "searches[1]: highlights: must be true or false"),
    ([{"q": "a", "paged": True}], "searches[0].paged: "),
    ([{"filter": "(a"}], "searches[0].filter: "),
    ([{"q": "a"}, {"filter": "(a"}], "searches[1].filter: "),
    ([{"q": "a"}, {"q": "b", "relevant": True}], "searches[1].relevant: "),
])
def test_the_refusal_of_a_multi_search_names_the_invalid_search(node, searches, says):
    answer = post(node, "/v1/searches", {"searches": searches})
    assert answer.status == 400 and says in answer.json()["detail"]


def test_the_python_client_supports_select_facets_highlights_and_multi_search(node):
    with troupe.DatabaseClient("127.0.0.1", node.http_port) as client:
        page = client.search("cafe", select=["price"], facets=["price"], distinct="model", fill=0)
        assert page.hits[0].value == {"price": 80}
        assert page.hits[0].highlights[0].html() == "&lt;b&gt;<mark>Caf\u00e9</mark>&lt;/b&gt; &amp; running shoe"
        assert page.facet_stats == {"price": troupe.FacetRange(80, 80)}
        results = client.search_many([{"q": "shoe", "facets": [("colour", 1)]}, {"q": "shrit", "typos": False}])
        assert [one.total for one in results] == [3, 0]
        assert client.search_many([]) == []
        with pytest.raises(troupe.BadSearch, match=r"searches\[0\]\.limit"):
            client.search_many([{"q": "shoe", "limit": 1001}])


def test_the_command_line_supports_select_facets_highlights_and_multi_search(node):
    cli = Cli(peers(node.cluster), "search")

    def search(*arguments, text=""):
        return cli.ok(*arguments, stdin=text.encode()).decode()

    assert "range of price: 60.5 to 120, sum 260.5, avg 86.83333333333333\n" in search("shoe", "--facet", "price")
    page = json.loads(search("walki", "--as-you-type", "--distinct", "model", "--select", "price", "--json", "--html"))
    (hit,) = page["hits"]
    assert (hit["value"], hit["highlights"][0]["html"]) == ({"price": 120}, "<mark>walking</mark> shoe")
    many = json.dumps({"searches": [{"q": "shirt"}, {"q": "walking"}]})
    assert [keys(one) for one in json.loads(search("--many", "-", "--json", text=many))["results"]] == [["d"], ["c"]]
    assert search("--many", "-", text=many).count("1 of 1,") == 2
    assert "--limit" in cli.refused("--many", "-", "--limit", "3", stdin=many.encode(), code=INVALID)
