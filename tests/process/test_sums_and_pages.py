"""Sums, buckets, conditions on elements and pages beyond 10,000 hits, over HTTP and on the command line."""

import itertools
import json
from urllib.parse import urlencode

import pytest
from support.access import ask, manage, start_with_access_control
from support.cli import INVALID, Cli, peers
from support.cluster import Cluster
from support.signed_tokens import new_signer

ROWS = 12_500
ORDERS = [
    {"created": "2024-01-31T23:30:00Z", "agent": "ada", "cents": 100, "notes": [{"by": "ada", "open": True}]},
    {"created": "2024-02-10T08:00:00Z", "agent": "ada", "cents": 250,
     "notes": [{"by": "ada", "open": False}, {"by": "bo", "open": True}]},
    {"created": "2024-03-31T22:30:00Z", "agent": "bo", "cents": 900},
    {"created": "2024-03-01T10:00:00Z", "agent": "cy"},
]


def store(cluster, values):
    manage(cluster, "POST /v1/bulk", {"items": [{"key": key, "value": value} for key, value in values.items()]})


def rows(prefix, count=ROWS):
    return {f"{prefix}/{number:05}": {"n": number * 7_919 % 1_000, "text": "word"} for number in range(count)}


def by_n(values):
    return sorted(values, key=lambda key: (values[key]["n"], key))


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("sums")) as made:
        start_with_access_control(made).wait_feature_level(30)
        store(made, {f"orders/{number}": order for number, order in enumerate(ORDERS)})
        store(made, rows("rows"))
        yield made


@pytest.fixture
def cli(cluster):
    made = Cli(peers(cluster))
    made.environment["TROUPE_TOKEN"] = cluster.token
    return made


def search(cluster, body, node=None, status=200, token=None):
    return ask(node or cluster.nodes[0], token or cluster.token, "POST /v1/search", body, status=status)


def all_keys(cluster, body, nodes, between=lambda page: None):
    """Asks the nodes in turn, and sends nothing but the cursor and the limit after the first page."""
    keys = []
    for node in itertools.cycle(nodes):
        page = search(cluster, body, node)
        keys += [hit["key"] for hit in page["hits"]]
        if page["cursor"] is None:
            return keys
        between(page)
        body = {"cursor": page["cursor"], "limit": body["limit"]}


def test_a_body_a_url_and_the_command_line_give_the_same_sums(cluster, cli):
    facets = [{"field": "created", "by": "month", "zone": "Europe/Berlin", "stats": ["cents"]},
              {"field": "agent", "limit": 2, "sort": "sum(cents):desc"}, {"field": "cents", "by": [200, 500]}]
    texts = ["created:by=month:zone=Europe/Berlin:stats=[cents]", "agent:2:sort=sum(cents):desc", "cents:by=[200,500]"]
    url = "GET /v1/search?" + urlencode({"prefix": "orders/", "limit": 0, "facets": ",".join(texts)})
    options = ["--prefix", "orders/", "--limit", "0", *(part for text in texts for part in ("--facet", text))]
    for found in (search(cluster, {"prefix": "orders/", "limit": 0, "facets": facets}),
                  manage(cluster, url), json.loads(cli.ok("search", *options, "--json"))):
        assert (found["hits"], found["total"], found["facets_cut"]) == ([], 4, {"agent": 3})
        february, march, april = found["facets"]["created"]
        assert february == {
            "value": "2024-02-01T00:00:00+01:00", "to": "2024-03-01T00:00:00+01:00", "count": 2,
            "filter": "2024-02-01T00:00:00+01:00<=created<2024-03-01T00:00:00+01:00",
            "stats": {"cents": {"min": 100, "max": 250, "count": 2, "sum": 350, "avg": 175}}}
        assert march["stats"] == {"cents": {"min": None, "max": None, "count": 0, "sum": 0, "avg": None}}
        assert april["value"] == "2024-04-01T00:00:00+02:00"
        assert [one["value"] for one in found["facets"]["agent"]] == ["bo", "ada"]
        assert [(one["value"], one["to"]) for one in found["facets"]["cents"]] == [(None, 200), (200, 500), (500, None)]
        assert found["facet_stats"]["cents"]["sum"] == 1250
    table = cli.ok("search", *options).decode()
    assert "  bo   1  cents: count 1, sum 900," in table and "these are 2 of the 3 entries of agent" in table


@pytest.mark.parametrize(("facet", "cause"), [
    ({"field": "a", "stats": "cents"}, "array of strings"), ({"field": "a", "by": True}, "unit of time"),
    ({"field": "a", "by": ""}, "is empty"), ("a:5:limit=6", "twice"), ("a:by=day:zone=", "is empty"),
    ({"field": "a", "interval": "day"}, "not known")])
def test_a_malformed_facet_is_refused_with_its_cause(cluster, facet, cause):
    assert cause in search(cluster, {"facets": [facet]}, status=400)["detail"]


def test_a_token_with_a_condition_on_an_element_confines_gets_and_sums(cluster):
    token = new_signer(cluster).sign(["orders/"], filter="notes.{by=ada open=true}")
    assert [ask(cluster.nodes[1], token, f"GET /v1/kv/orders/{number}").status for number in (0, 1)] == [200, 404]
    found = search(cluster, {"limit": 0, "facets": [{"field": "agent", "limit": 1, "stats": ["cents"]}]}, token=token)
    assert found["facets"]["agent"][0]["stats"]["cents"]["sum"] == 100 and "facets_cut" not in found


def test_pages_go_on_to_the_last_match_on_any_node(cluster):
    body = {"prefix": "rows/", "paged": True, "limit": 900, "select": ["n"]}
    assert all_keys(cluster, body, cluster.nodes) == sorted(rows("rows"))
    assert all_keys(cluster, body | {"q": "word", "sort": "n", "limit": 1_000}, cluster.nodes[:1]) == by_n(rows("rows"))


def test_the_snapshot_lasts_for_10000_hits_and_later_pages_see_writes(cluster):
    values = rows("changed")
    store(cluster, values)
    order = by_n(values)

    def delete_two(_):
        for key in (order[5_000], order[11_000]):
            ask(cluster.nodes[1], cluster.token, f"DELETE /v1/kv/{key}")

    body = {"prefix": "changed/", "sort": "n", "paged": True, "limit": 1_000}
    assert all_keys(cluster, body, cluster.nodes[:1], delete_two) == order[:11_000] + order[11_001:]


def test_another_node_goes_on_within_a_snapshot_only_while_its_matches_are_unchanged(cluster):
    store(cluster, rows("few", 5))
    cursor = search(cluster, {"prefix": "few/", "paged": True, "limit": 2})["cursor"]

    def on_other_node(status):
        return search(cluster, {"cursor": cursor, "limit": 1}, cluster.nodes[1], status)

    def write(values):
        store(cluster, values)
        search(cluster, {"prefix": "few/"}, cluster.nodes[1])  # Now that node has indexed them.

    write({"elsewhere": 1})
    assert on_other_node(200)["hits"][0]["key"] == "few/00002"
    write({"few/00004": {"n": 0}})
    assert "snapshot=false" in on_other_node(410)["detail"]


def test_without_a_snapshot_any_node_goes_on_in_spite_of_changes(cluster):
    values = rows("live", 50)
    store(cluster, values)

    def rewrite_last_hit(page):
        store(cluster, {page["hits"][-1]["key"]: page["hits"][-1]["value"] | {"seen": True}})

    body = {"prefix": "live/", "sort": "n", "paged": True, "snapshot": False, "limit": 7}
    assert all_keys(cluster, body, cluster.nodes, rewrite_last_hit) == by_n(values)


def test_a_cursor_that_holds_its_search_shows_another_caller_only_what_that_caller_may_read(cluster):
    values = {**rows("parts/a", 10), **rows("parts/b", 10)}
    store(cluster, values)
    cursor = search(cluster, {"prefix": "parts/", "paged": True, "snapshot": False, "limit": 1})["cursor"]
    token = new_signer(cluster).sign(["parts/b/"], filter="n>500")
    page = search(cluster, {"cursor": cursor, "limit": 100}, token=token)
    assert [hit["key"] for hit in page["hits"]] == [
        key for key, value in values.items() if key.startswith("parts/b/") and value["n"] > 500]
    search(cluster, {"cursor": cursor[:-9] + "A" + cursor[-9:]}, status=410)


@pytest.mark.parametrize("snapshot", [True, False])
def test_the_prefix_that_a_gateway_adds_confines_a_cursor(cluster, snapshot):
    cursor = search(cluster, {"prefix": "rows/0", "paged": True, "snapshot": snapshot, "limit": 1})["cursor"]
    for prefix in ("rows/", "rows/0"):
        assert search(cluster, {"cursor": cursor, "prefix": prefix})["hits"]
    for other in ({"prefix": "orders/"}, {"prefix": "rows/00"}, {"collection": "orders"}):
        assert "another search" in search(cluster, {"cursor": cursor, **other}, status=400)["detail"]


def test_a_search_by_score_ends_after_10000_hits_and_says_what_goes_further(cluster, cli):
    body = {"q": "word", "prefix": "rows/", "paged": True, "offset": 9_999, "limit": 1}
    cursor = search(cluster, body)["cursor"]
    assert "sorted by fields" in search(cluster, {"cursor": cursor}, status=400)["detail"]
    assert "sorted by fields" in cli.refused("search", "word", "--paged", "--snapshot=false", code=INVALID)
    assert "--snapshot=false" in cli.refused("search", "--paged", "--snapshot", "false", code=INVALID)
