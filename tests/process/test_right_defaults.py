"""With all defaults, searches find what was asked for, and writes keep what they do not name.

Each test goes through HTTP or the command line. The tests of the engine and of the state have the finer cases.
"""

import json
from urllib.parse import urlencode

import pytest
from support.cli import INVALID, Cli, peers
from support.cluster import Cluster
from support.programs import MODEL_DIR

import troupe

JSON = {"Content-Type": "application/json"}
SHOP = {"Sleeping bag": 80, "Down sleeping bag": 150, "Lunch bag": 9, "Skipping rope": 5, "Tent": 200,
        "Family tent": 400, "Frying pan": 25, "Desk lamp": 30, "Office chair": 90, "Coffee grinder": 45}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    settings = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}
    with Cluster(tmp_path_factory.mktemp("defaults"), size=1, settings=settings) as made:
        made.start().wait_feature_level(25)
        yield made


@pytest.fixture
def node(cluster):
    return cluster.leader()


@pytest.fixture
def cli(cluster):
    return Cli(peers(cluster))


@pytest.fixture(scope="module")
def shop(cluster):
    items = [{"key": f"shop/{name}", "value": {"name": name, "price": price, "shelf": price % 2}}
             for name, price in SHOP.items()]
    assert send(cluster.leader(), "POST", "/v1/bulk", {"items": items}).status == 200


def send(node, method, path, body):
    return node.request(method, path, json.dumps(body).encode(), JSON, timeout=60)


def store(node, name, values, **settings):
    """Puts the values into a collection that is not embedded, under the keys NAME/0, NAME/1 and so on."""
    assert send(node, "PUT", f"/v1/collections/{name}", {"embed": False, **settings}).status == 200
    items = [{"key": f"{name}/{number}", "value": value} for number, value in enumerate(values)]
    assert send(node, "POST", "/v1/bulk", {"items": items}).status == 200


def search(node, **parameters):
    answer = node.request("GET", "/v1/search?" + urlencode({"timeout": "60s", **parameters}), timeout=70)
    assert answer.status == 200, answer
    return answer.json()


def names(found):
    return [hit["key"].partition("/")[2] for hit in found["hits"]]


@pytest.mark.parametrize("mode", [{"mode": "text"}, {"mode": "hybrid", "vectors": "wait"}])
def test_a_sort_takes_only_complete_matches_if_there_are_any(node, shop, mode):
    found = search(node, q="sleeping bag", prefix="shop/", sort="price", **mode)
    assert (names(found), found["total"]) == (["Sleeping bag", "Down sleeping bag"], 2)
    assert "Lunch bag" in names(search(node, q="bag xylophone", prefix="shop/", sort="price", **mode))


def test_hits_total_and_facets_of_a_hybrid_search_cover_the_same_relevant_values(node, shop):
    asked = {"q": "tent", "prefix": "shop/", "mode": "hybrid", "vectors": "wait", "facets": "shelf"}
    found = search(node, **asked)
    assert len(found["hits"]) == found["total"] == sum(one["count"] for one in found["facets"]["shelf"])
    assert {"Tent", "Family tent"} <= set(names(found)) and "Coffee grinder" not in names(found)
    assert search(node, **asked, relevant="false")["total"] == len(SHOP)


def test_stop_words_are_optional(node, cli):
    store(node, "pegs", ["Tent"] + ["peg for the tent"] * 12)
    assert search(node, q="the tent", collection="pegs")["total"] == 13
    assert json.loads(cli.ok("search", "the tent", "--collection=pegs", "--optional-stop-words=false",
                             "--json"))["total"] == 12


def test_the_total_does_not_depend_on_the_size_of_the_page(node):
    store(node, "mugs", ["red mug"] * 12 + ["red hat"] * 5 + ["blue sock"] * 30)
    assert {search(node, q="red mug", collection="mugs", limit=limit)["total"] for limit in (10, 20)} == {12}


@pytest.mark.parametrize("typed", ["9780316015844", "978-0-316-01584-4", "twilight 9780316015844"])
@pytest.mark.parametrize("more", [{}, {"as_you_type": "true"}])
def test_a_long_number_is_found_as_a_word(node, typed, more):
    store(node, "books", [{"title": "Twilight", "isbn": 9780316015844}, {"title": "Emma", "isbn": 9780141439587}])
    assert names(search(node, q=typed, collection="books", fill=0, **more)) == ["0"]


def test_a_group_in_several_collections_is_counted_once(node):
    for name in ("variants-a", "variants-b"):
        store(node, name, [{"model": "run", "colour": "red"}, {"model": name, "colour": "red"}])
    found = search(node, prefix="variants-", distinct="model", facets="colour")
    assert (found["total"], len(found["hits"]), found["facets"]["colour"][0]["count"]) == (3, 3, 3)


def test_pages_do_not_end_early_without_an_error(cluster, node):
    store(node, "many", ["word"] * 10_500)
    count = 0
    with troupe.DatabaseClient(nodes=cluster.addresses, timeout=60) as db:
        with pytest.raises(troupe.BadSearch, match="there are more results"):
            for page in db.search_pages("word", collection="many", limit=1000, highlights=False):
                count += len(page.hits)
    assert count == 10_000


def nested(depth):
    return {"private": True} if depth == 0 else {"a": nested(depth - 1)}


@pytest.mark.parametrize(("value", "field"), [
    ({"text": "word " * 240_000, "private": True}, "private"),
    ({**{f"f{i}": i for i in range(1100)}, "private": True}, "private"),
    ({"private": [*range(70_000), True]}, "private"),
    (nested(70), "a." * 70 + "private"),
], ids=["large", "many fields", "long array", "deep"])
def test_a_value_is_indexed_whole(node, value, field):
    store(node, "whole", [value, {"private": False}])
    assert names(search(node, collection="whole", filter=f"{field}=true")) == ["0"]
    assert names(search(node, collection="whole", filter=f"-{field}=true")) == ["1"]


def test_long_strings_are_sorted_counted_grouped_and_compared(node):
    first, second = "a" * 319 + "1", "a" * 319 + "2"
    store(node, "urls", [{"url": url} for url in (second, "b", first, second)])
    found = search(node, collection="urls", sort="url", facets="url")
    assert names(found) == ["2", "0", "3", "1"]
    assert [(one["value"], one["count"]) for one in found["facets"]["url"]] == [(second, 2), (first, 1), ("b", 1)]
    assert names(search(node, collection="urls", filter=found["facets"]["url"][0]["filter"])) == ["0", "3"]
    assert search(node, collection="urls", distinct="url")["total"] == 3


@pytest.mark.parametrize(("sent_as", "stored_as"), [("application/x-www-form-urlencoded", "text/plain"),
                                                    ("application/ld+json", "application/octet-stream")])
def test_a_record_has_its_fields_whatever_its_media_type(node, sent_as, stored_as):
    body = b'{"name": "Spare lid", "price": 4}'
    assert "warnings" not in node.request("PUT", "/v1/kv/untyped/1", body, {"Content-Type": sent_as}).json()
    assert names(search(node, prefix="untyped/", q="lid", filter="price<5")) == ["1"]
    assert names(search(node, prefix="untyped/", q="cover of a pot", mode="semantic", vectors="wait")) == ["1"]
    stored = node.request("GET", "/v1/kv/untyped/1")
    assert stored.body == body and stored.headers["Content-Type"].startswith(stored_as)
    assert send(node, "POST", "/v1/search/delete", {"prefix": "untyped/", "filter": "price=4"}).json()["changed"] == 1


def test_the_end_of_a_long_page_is_found_by_meaning(node):
    text = "The quarterly report lists costs and revenue. " * 2000 + "\n\n" + "Penguins breed on the ice. " * 40
    assert node.request("PUT", "/v1/kv/pages/1", text.encode(), {"Content-Type": "text/plain"}).status == 201
    found = search(node, prefix="pages/", q="antarctic birds", mode="semantic", vectors="wait", passages=1)
    assert "Penguins" in found["hits"][0]["passages"][0]["text"]


def test_a_point_may_be_a_string(node):
    store(node, "places", [{"at": "48.1,11.5"}, {"at": "52.5, 13.4"}], geo=["at"])
    assert names(search(node, collection="places", near="48.1,11.6,20km")) == ["0"]


def test_a_patch_may_ask_for_the_values_that_lack_the_field_that_it_sets(node, cli):
    store(node, "tickets", [{"status": "open"}])
    assert cli("patch", "--collection=tickets", "--filter=-has:sal", '{"sla": 4}')[0] == INVALID
    cli.ok("patch", "--collection=tickets", "--filter=-has:sla", '{"sla": 4}')
    assert node.request("GET", "/v1/kv/tickets/0").json() == {"status": "open", "sla": 4}


def test_a_collection_keeps_the_settings_that_are_not_named(node, cli):
    def settings():
        shown = node.request("GET", "/v1/collections/secrets").json()
        return shown["prefix"], shown["index"], shown["language"], shown["synonyms"]

    cli.ok("collection", "put", "secrets", "--prefix=vault/", "--no-index", "--synonyms=tv, television")
    cli.ok("collection", "put", "secrets", "--language=german")
    assert settings() == ("vault/", False, "german", ["tv, television"])
    assert send(node, "PUT", "/v1/collections/secrets", {"language": None}).status == 200
    assert settings() == ("vault/", False, None, ["tv, television"])
    cli.ok("collection", "put", "secrets", "--reset=synonyms")
    assert settings() == ("vault/", False, None, [])


def test_removing_a_collection_that_is_not_indexed_needs_a_confirmation(node):
    assert send(node, "PUT", "/v1/collections/hidden", {"index": False}).status == 200
    refused = node.request("DELETE", "/v1/collections/hidden")
    assert refused.status == 409 and "expose_keys=true" in refused.json()["detail"]
    assert node.request("DELETE", "/v1/collections/hidden?expose_keys=true").status == 200


@pytest.fixture
def photo(node):
    """Stores photos/1 with a client's vector, and returns a function that reads its vector."""
    assert send(node, "PUT", "/v1/collections/photos", {"client_vectors": {"dimension": 2}}).status == 200
    item = {"key": "photos/1", "value": {"id": 1}, "vector": [1, 2]}
    assert send(node, "POST", "/v1/bulk", {"items": [item]}).status == 200
    return lambda: node.request("GET", "/v1/kv/photos/1?vectors=true").json()["vector"]


def test_a_put_does_not_lose_the_vector_of_a_client(node, photo):
    assert send(node, "PUT", "/v1/kv/photos/1", {"id": 1}).status == 200
    assert photo() == [1, 2]
    refused = send(node, "PUT", "/v1/kv/photos/1", {"id": 1, "n": 2})
    assert refused.status == 409 and "vector=keep or vector=drop" in refused.json()["detail"]
    assert send(node, "POST", "/v3/kv/put", {"key": "cGhvdG9zLzE=", "value": "e30="}).status == 200
    assert photo() == [1, 2]
    assert send(node, "PUT", "/v1/kv/photos/1?vector=drop", {"id": 1}).status == 200
    assert photo() is None


def test_an_import_does_not_lose_the_vector_of_a_client(node, cli, photo):
    table, headers = b"id,name\n1,Lamp\n", {"Content-Type": "text/csv"}
    refused = node.request("POST", "/v1/import?collection=photos", table, headers)
    assert refused.status == 400 and "vector=keep or vector=drop" in refused.json()["detail"]
    assert node.request("POST", "/v1/import?collection=photos&vector=keep", table, headers).status == 200
    assert photo() == [1, 2]
    cli.ok("import", "--collection=photos", "--format=csv", "--drop-vector", stdin=b"id,name\n1,Desk\n")
    assert photo() is None


def test_a_dump_has_the_vectors_of_clients_and_no_others(node, cli, photo, shop):
    search(node, q="tent", prefix="shop/", mode="semantic", vectors="wait")
    assert not any("vector" in json.loads(line) for line in cli.ok("scan", "shop/", "--json").splitlines())
    dump = cli.ok("scan", "photos/", "--json")
    cli.ok("del", "photos/1")
    cli.ok("import", stdin=dump)
    assert photo() == [1, 2]


def test_a_ttl_cannot_be_kept_after_the_key_is_gone(node):
    assert send(node, "PUT", "/v1/kv/sessions/1?ttl=keep", {"user": "ada"}).status == 409
    assert node.request("GET", "/v1/kv/sessions/1").status == 404


@pytest.mark.parametrize("patch", [{"stock.shop": 2}, [1], "text"])
def test_a_patch_that_would_damage_the_record_is_refused(node, patch):
    store(node, "stock", [{"stock": {"shop": 1}}])
    assert send(node, "PATCH", "/v1/kv/stock/0", patch).status == 409
    assert node.request("GET", "/v1/kv/stock/0").json() == {"stock": {"shop": 1}}


def test_a_number_after_an_order_is_compared_as_a_number(node, cli):
    def holds(op, value):
        compare = {"key": "balance", "target": "value", "op": op, "value": value}
        return send(node, "POST", "/v1/txn", {"compare": [compare]}).json()["succeeded"]

    cli.ok("put", "balance", "9")
    assert [holds(">", 10), holds("<", 10), holds(">", "10")] == [False, True, True]
