"""Large bodies and answers are converted off the front end's event loop, as the actors' metrics show."""

import json
import re

import pytest

JSON = {"Content-Type": "application/json"}


def actors_that_have_worked(node):
    text = node.request("GET", "/metrics").body.decode()
    found = re.findall(r'^troupe_actor_longest_turn_seconds\{actor="(\w+)"\} (\S+)$', text, re.MULTILINE)
    return {actor for actor, seconds in found if float(seconds) > 0}


def list_many_synonyms(node):
    rules = [f"first{number}word, second{number}word" for number in range(10_000)]
    assert node.request("PUT", "/v1/collections/shop", json.dumps({"synonyms": rules}), JSON).status == 200
    assert node.request("GET", "/v1/collections").json()["collections"][0]["synonyms"] == rules


def count_many_facets(node):
    fields = [f"field{number}" for number in range(8)]
    items = [{"key": f"k{number}", "value": dict.fromkeys(fields, f"value {number}")} for number in range(1_000)]
    assert node.request("POST", "/v1/bulk", json.dumps({"items": items}), JSON).status == 200
    found = node.request("GET", "/v1/search?q=*&limit=1&facets=" + ",".join(f"{field}:1000" for field in fields))
    assert found.body.count(b'"value 999"') >= len(fields), found.body[:300]


@pytest.mark.parametrize("ask", [list_many_synonyms, count_many_facets])
def test_a_large_request_is_parsed_and_answered_on_other_threads(make_cluster, ask):
    node = make_cluster(size=1).start().nodes[0]
    assert not {"http_parser", "http_renderer"} & actors_that_have_worked(node)
    ask(node)
    assert {"http_parser", "http_renderer"} <= actors_that_have_worked(node)
