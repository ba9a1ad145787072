"""Geo search, boosts and other options over HTTP and on the command line, and the precision of the sample shop."""

import json
from urllib.parse import urlencode

import pytest
from support.cli import Cli, peers
from support.cluster import Cluster
from support.programs import CHECKOUT

JSON = {"Content-Type": "application/json"}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("options"), size=1) as made:
        made.start().wait_feature_level(16)
        yield made


@pytest.fixture(scope="module")
def cli(cluster):
    made = Cli(peers(cluster))
    made.ok("collection", "put", "stores", "--geo", "at")
    made.ok("import", str(CHECKOUT / "examples" / "stores.jsonl"), "--collection", "stores")
    made.ok("import", str(CHECKOUT / "examples" / "products.csv"), "--prefix", "products/")
    return made


@pytest.fixture
def node(cluster, cli):
    return cluster.leader()


def get(node, *parameters):
    return node.request("GET", "/v1/search?" + urlencode(parameters))


def send(node, method, path, body):
    return node.request(method, path, json.dumps(body).encode(), JSON)


@pytest.mark.parametrize(("query", "total"), [("a pan", 6), ("ring", 0), ("chocolate cake recipe", 0), ("ketle", 6)])
def test_searches_of_the_sample_shop_have_the_expected_number_of_hits(node, query, total):
    assert get(node, ("q", query), ("prefix", "products/")).json()["total"] == total


def test_the_command_line_leaves_the_switches_that_it_is_not_given_to_the_node(node, cli):
    def total(*options):
        _, out, _ = cli("search", "the kettle", "--fill", "0", "--fields", "name", "--json", *options)
        return json.loads(out)["total"]

    assert (total(), total("--optional-stop-words=false")) == (6, 0)


def test_every_syntax_of_near_gives_the_same_hits(node, cli):
    near = {"field": "at", "lat": 48.15, "lng": 11.58}
    answers = [send(node, "POST", "/v1/search", {"near": one, "sort": "@distance"}).json()
               for one in (near | {"radius": "5km"}, near | {"radius": 5000}, "48.15,11.58,5km")]
    answers.append(get(node, ("near", "at:48.15,11.58,5000m"), ("sort", "@distance")).json())
    answers.append(json.loads(cli.ok("search", "--near", "48.15,11.58,5km", "--sort", "@distance", "--json")))
    for answer in answers:
        hits = [(hit["key"], round(hit["distance"], -2)) for hit in answer["hits"]]
        assert hits == [("stores/1", 1400), ("stores/2", 1600)]


def test_later_pages_keep_distances_and_the_default_of_fill(node):
    first = get(node, ("near", "48.15,11.58"), ("sort", "@distance"), ("limit", 1), ("paged", "true")).json()
    assert round(get(node, ("cursor", first["cursor"]), ("limit", 1)).json()["hits"][0]["distance"], -2) == 1600
    asked = (("q", "easy care"), ("filter", "category=kitchen price<27"))
    assert get(node, *asked, ("paged", "true")).json()["total"] == get(node, *asked).json()["total"]


def test_boosts_and_sort_keys_may_be_repeated(node):
    answer = get(node, ("q", "kettle"), ("boost", "price>0^3"), ("sort", "@score"), ("boost", "has:name^2"),
                 ("sort", "price"), ("explain", "true")).json()
    assert [one["factor"] for one in answer["hits"][0]["explanation"]["boosts"]] == [3, 2]


@pytest.mark.parametrize(("body", "cause"), [
    ({"near": {"lat": 91, "lng": 0}}, "latitude"),
    ({"near": {"lat": 1}}, '"lng" must be a number'),
    ({"near": {"lat": 1, "lng": 1, "radius": "5 leagues"}}, "5km"),
    ({"near": "name:1,1"}, '"name" in its setting geo'),
    ({"near": "1,1", "prefix": "products/"}, "setting geo"),
    ({"box": {"south": 2, "west": 0, "north": 1, "east": 0}}, "south"),
    ({"sort": "@distance"}, "needs the parameter near"),
    ({"q": "x", "boost": ["price^0"]}, "weight"),
    ({"q": "x", "boost": ["price<cheap^2"]}, "compares with a number"),
    ({"sort": "name", "collation": "english"}, "language tag"),
    ({"q": "x", "min_similarity": "auto"}, "a text search has none"),
])
def test_a_wrong_option_is_refused_with_its_cause(node, body, cause):
    answer = send(node, "POST", "/v1/search", body)
    assert answer.status == 400 and cause in answer.json()["detail"]


def test_settings_come_back_as_they_were_put(node, cli, tmp_path):
    rules = tmp_path / "rules.json"
    rules.write_text('[{"query": "a b", "contains": true, "hide": [{"base64": "Yy//"}]}]')
    cli.ok("collection", "put", "c", "--geo", "at", "--html", "body", "--infix", "sku,name", "--boost", "a IN [1,2]^3",
           "--rules-file", str(rules), "--pin", "x, y", "c/1,2", "--pin", "x, y", "c/3", "--collation", "de")
    expected = {"geo": ["at"], "html": ["body"], "infix": ["sku", "name"], "boost": ["a IN [1,2]^3"], "collation": "de",
                "rules": [{"query": "a b", "contains": True, "pin": [], "hide": [{"base64": "Yy//"}]},
                          {"query": "x, y", "contains": False, "pin": ["c/1,2", "c/3"], "hide": []}]}
    for _ in range(2):
        shown = node.request("GET", "/v1/collections/c").json()
        assert {name: shown[name] for name in expected} == expected
        assert send(node, "PUT", "/v1/collections/c", shown).status == 200
    refused = send(node, "PUT", "/v1/collections/c", {"rules": [{"query": "x", "pin": ["1"]}]})
    assert refused.status == 400 and 'does not begin with "c/"' in refused.json()["detail"]


def test_facet_stats_have_all_digits(node):
    send(node, "PUT", "/v1/kv/ids/1", {"n": 2**53 + 1})
    assert get(node, ("prefix", "ids/"), ("facets", "n")).json()["facet_stats"]["n"]["min"] == 2**53 + 1
