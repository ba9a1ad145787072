"""Restores, watches and searches respect the settings of the collection that a key belongs to."""

import base64

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cli import OK, Cli, peers
from support.cluster import Cluster
from support.embedding_endpoint import Endpoint
from test_collection_models import two_models


@pytest.fixture(scope="module")
def endpoints():
    with Endpoint() as near, Endpoint() as far:
        yield near, far


@pytest.fixture(scope="module")
def cluster(tmp_path_factory, endpoints):
    with Cluster(tmp_path_factory.mktemp("policy"), size=1, settings=two_models(*endpoints)) as made:
        yield start_with_access_control(made)


@pytest.fixture
def cli(cluster, endpoints):
    manage(cluster, "DELETE /v1/kv?all=true")
    for one in manage(cluster, "GET /v1/collections")["collections"]:
        manage(cluster, f"DELETE /v1/collections/{one['name']}?expose_keys=true")
    for endpoint in endpoints:
        endpoint.requests.clear()
    return Cli(peers(cluster))


def sent_to(endpoint, cluster):
    """Returns all that the cluster's model has got, once it has embedded a value that is newer than the others."""
    manage(cluster, "PUT /v1/kv/last", {"text": "abc"}, 201)
    manage(cluster, "GET /v1/search?prefix=last&mode=semantic&q=abc&vectors=wait&timeout=30s")
    return " ".join(endpoint.embedded())


@pytest.mark.parametrize("protection", [{"index": False}, {"embed": False}, {"embed": ["title"]}, {"model": "far"}])
def test_a_restore_exposes_no_protected_value_and_reports_settings(cluster, cli, endpoints, tmp_path, protection):
    manage(cluster, "PUT /v1/collections/hr", {"language": "german"})
    cli.ok("put", "hr/1", "a")
    assert cli("backup", tmp_path / "backup")[0] == OK
    manage(cluster, "PUT /v1/collections/hr", {**protection, "language": None})
    manage(cluster, "PUT /v1/kv/hr/2", {"title": "a", "body": "a secret"}, 201)
    code, _, said = cli("restore", tmp_path / "backup", "--prefix", "hr/1", "--replace")
    assert "secret" not in sent_to(endpoints[0], cluster)
    assert code == OK and f"keeps {next(iter(protection))}=" in said and 'now has language="german"' in said
    assert protection.items() <= manage(cluster, "GET /v1/collections/hr").items()


@pytest.mark.parametrize("flag", ["--replace", "--missing-only"])
def test_a_restore_is_refused_if_a_no_embed_collection_has_a_new_prefix(cluster, cli, endpoints, tmp_path, flag):
    cli.ok("collection", "put", "hr", "--no-embed")
    cli.ok("put", "hr/1", "a secret")
    assert cli("backup", tmp_path / "backup")[0] == OK
    cli.ok("del", "hr/1")
    cli.ok("collection", "put", "hr", "--prefix", "staff/", "--expose-keys")
    cli.ok("put", "staff/1", "a secret")
    code, _, said = cli("restore", tmp_path / "backup", flag)
    assert "secret" not in sent_to(endpoints[0], cluster)
    assert code != OK and "collection hr" in said


def test_moving_a_no_embed_collection_off_its_keys_needs_a_confirmation(cluster, cli):
    cli.ok("collection", "put", "notes", "--no-embed", "--prefix", "private/")
    cli.ok("collection", "put", "notes", "--language", "german")
    assert manage(cluster, "GET /v1/collections/notes")["prefix"] == "private/"
    for role, status in (({"cluster": ["collections"]}, 409), ({"write": ["other/"]}, 403)):
        ask(cluster.nodes[0], new_user(cluster, **role)["token"], "PUT /v1/collections/notes", {"prefix": None}, status)
    assert '"private/"' in cli("collection", "put", "notes", "--prefix", "public/")[2]
    cli.ok("collection", "put", "notes", "--prefix", "public/", "--expose-keys")


def test_a_restore_keeps_client_vectors_that_have_moved_into_a_collection(make_cluster, tmp_path):
    old = make_cluster(size=1, settings={"embedding": {"provider": "client", "name": "mine", "dimension": 2}}).start()
    new = make_cluster(size=1).start()
    Cli(peers(new)).ok("collection", "put", "p", "--client-vectors", "2")
    for one in (old, new):
        Cli(peers(one)).ok("bulk", stdin=b'{"key": "p/1", "value": "v", "vector": [1, 0]}')
    for name in ("without a collection", "with one"):
        assert Cli(peers(old))("backup", tmp_path / name)[0] == OK
        code, _, said = Cli(peers(new))("restore", tmp_path / name, "--replace")
        assert ask(new.nodes[0], None, "GET /v1/kv/p/1?vectors=true", status=200).get("vector") == [1, 0]
        assert code == OK and "left out" not in said
        Cli(peers(old)).ok("collection", "put", "p")


def test_a_watch_matches_the_words_that_a_search_does(cluster, cli):
    manage(cluster, "PUT /v1/collections/de", {"language": "german", "html": ["title"], "fields": ["title"]})
    values = {"de/1": {"title": "B&uuml;cher"}, "de/2": {"title": "<p class=Buch>", "note": "Buch"},
              "en/1": {"title": "Bücher"}, "en/2": {"title": "Buch"}}
    written = manage(cluster, "POST /v1/bulk", {"items": [{"key": key, "value": one} for key, one in values.items()]})
    for wanted in ("title:Buch", "%22Buch%22"):
        hits = manage(cluster, f"GET /v1/search?filter={wanted}")["hits"]
        seen = manage(cluster, f"GET /v1/watch?prefix=&filter={wanted}&from_revision={written['revision']}&wait=10s")
        assert [one["key"] for one in seen["events"][0]["changes"]] == [hit["key"] for hit in hits] == ["de/1", "en/2"]


def test_a_query_uses_the_model_of_the_only_readable_collection_even_if_empty(cluster, cli, endpoints):
    manage(cluster, "PUT /v1/collections/mine", {"model": "far"})
    token = new_user(cluster, read=["mine/"])["token"]
    ask(cluster.nodes[0], token, "GET /v1/search?mode=semantic&q=cabbage", status=200)
    assert ["cabbage" in endpoint.embedded() for endpoint in endpoints] == [False, True]


def test_a_value_that_is_too_large_for_the_index_is_found_by_its_client_vector(cluster, cli):
    manage(cluster, "PUT /v1/collections/own", {"client_vectors": {"dimension": 2}})
    values = [{"base64": base64.b64encode(b"\xff" * 1_100_000).decode()}, {"text": "word " * 220_000, "n": 1}]
    items = [{"key": f"own/{n}", "value": value, "vector": [1, n]} for n, value in enumerate(values)]
    manage(cluster, "POST /v1/bulk", {"items": items})
    search = {"collection": "own", "mode": "semantic", "vector": [1, 0]}
    node, config = cluster.nodes[0], cluster.config_path.read_text()
    for has_words, next_limit in ((True, "1MiB"), (False, "2MiB"), (True, "16MiB")):
        for condition, keys in (("", ["own/0", "own/1"]), ("-n=1", ["own/0"])):
            found = manage(cluster, "POST /v1/search", {**search, "filter": condition})
            assert [hit["key"] for hit in found["hits"]] == keys
        assert manage(cluster, "GET /v1/search?q=word")["total"] == has_words
        node.terminate()
        cluster.config_path.write_text(f'{config}\n[search]\nvalue_bytes = "{next_limit}"\n')
        node.start().wait_ready()
