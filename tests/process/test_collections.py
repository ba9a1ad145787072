"""Collections on real nodes: by HTTP, the command line and the Python client, with an embedding endpoint."""

import json

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cli import Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint

from troupe import BadSearch, Conflict, DatabaseClient, InvalidRequest


@pytest.fixture(scope="module")
def endpoint():
    with Endpoint() as server:
        yield server


@pytest.fixture(scope="module")
def cluster(tmp_path_factory, endpoint):
    with Cluster(tmp_path_factory.mktemp("collections"), settings=endpoint.settings()) as made:
        start_with_access_control(made).wait_feature_level(11)
        wait_until(lambda: all(node.status()["search"]["model"] for node in made.nodes), 30, "the model is set")
        yield made


@pytest.fixture
def db(cluster):
    with DatabaseClient(nodes=[cluster.follower().address], token=cluster.token) as client:
        yield client


def found(db, *query, **options):
    return [hit.key for hit in db.search(*query, **options).hits]


def built(db, name):
    wait_until(lambda: db.collection(name).ready, 30, "the collection is built")
    return db.collection(name)


def test_a_collection_over_existing_keys_corrects_typos_by_its_own_words(db):
    db.bulk_set({"shop/1": {"title": "dress", "sold": 1}, "shop/2": {"title": "dress", "sold": 9}})
    db.set("reviews/1", "a nice dres")
    assert found(db, "dres") == ["reviews/1"]
    db.put_collection("shop", fields=["title"], synonyms=["frock, dress", "=>"], tie_break="sold:desc")
    shown = built(db, "shop")
    assert (shown.prefix, shown.documents, shown.progress, shown.tie_break) == ("shop/", 2, 1, "sold:desc")
    assert "rule 2" in shown.warnings[0]
    assert found(db, "dres", prefix="shop/") == found(db, "frock", collection="shop") == ["shop/2", "shop/1"]
    assert found(db, "dres") == ["reviews/1"]
    with pytest.raises(Conflict, match="another collection"):
        db.put_collection("shoes", "shop/shoes/")
    assert (db.remove_collection("shop"), db.remove_collection("shop"), db.collection("shop")) == (True, False, None)
    assert sorted(found(db, "dress", prefix="shop/")) == ["shop/1", "shop/2"]
    with pytest.raises(BadSearch, match="no collection"):
        db.search("dress", collection="shop")


def test_the_embedder_sees_only_the_chosen_fields_and_no_secret(db, endpoint):
    db.put_collection("secrets", index=False)
    db.put_collection("books", embed=["title"])
    for number, embed in enumerate((False, True)):
        db.set(f"secrets/{number}", "hunter2", embed=embed)
        book = {"isbn": "hunter2", "title": f"title{number}", "author": f"author{number}"}
        db.set(f"books/{number}", book, embed=embed)
    assert found(db, "title", mode="semantic", collection="books", wait_vectors=True, limit=1)
    assert {"title0", "title1"} <= set(endpoint.embedded())
    db.put_collection("books", embed=["author", "title"])
    assert db.search("title", mode="semantic", collection="books", wait_vectors=True).total == 2
    assert "author0. title0" in endpoint.embedded()
    assert not [text for text in endpoint.embedded() if "hunter2" in text]
    assert sorted(found(db, "hunter2")) == ["books/0", "books/1"]
    db.put_collection("secrets", index=True, embed=False)
    assert found(db, "hunter2", collection="secrets") == ["secrets/0", "secrets/1"]


def test_a_query_for_a_collection_without_vectors_is_not_sent_to_the_embedder(db, endpoint):
    db.put_collection("diary", embed=False)
    db.set("diary/1", "confession")
    for scope in ({"collection": "diary"}, {"prefix": "diary/"}):
        assert found(db, "confession", mode="hybrid", **scope) == ["diary/1"]
    for name, cause in (("diary", "has no vectors"), ("dairy", "no collection")):
        with pytest.raises(BadSearch, match=cause):
            db.search("confession", mode="semantic", collection=name)
    assert "confession" not in endpoint.embedded()


def test_a_search_gets_503_if_its_collection_gains_vectors_meanwhile(cluster, db, endpoint, monkeypatch):
    db.put_collection("late", embed=False)
    node = cluster.follower()

    def wait_for_index():
        ask(node, cluster.token, "POST /v1/search", {"q": "tea", "collection": "late"}, 200)

    def enable_vectors(request):
        if request.inputs == ["held"]:
            db.put_collection("late", embed=True)
            wait_for_index()

    wait_for_index()
    wait_until(lambda: ask(node, cluster.token, "GET /v1/collections/late", status=200)["ready"], 30, "it is built")
    monkeypatch.setattr(endpoint, "decide", enable_vectors)
    searches = [{"q": "held", "mode": "semantic"}, {"q": "tea", "mode": "hybrid", "collection": "late"}]
    refusal = ask(node, cluster.token, "POST /v1/searches", {"searches": searches}, 503)
    assert "has just changed" in refusal["detail"]
    ask(node, cluster.token, "POST /v1/searches", {"searches": searches}, 200)


def test_every_write_is_found_during_rebuilds(db):
    db.put_collection("many", embed=False)
    db.bulk_set({f"many/{number}": {"text": f"running {number}"} for number in range(20_000)})
    for number, language in enumerate(["none", "german", "english"] * 2):
        db.put_collection("many", embed=False, language=language)
        db.set(f"many/new{number}", {"text": "running"})
        db.delete(f"many/{number}")
        assert db.search("running", collection="many").total == 20_000
    assert built(db, "many").documents == db.search("runs", collection="many").total == 20_000
    db.delete_range(prefix="many/")


@pytest.mark.parametrize("body, cause", [
    ({"field": []}, '"field" is not known'),
    ({"fields": "title"}, "fields: must be an array"),
    ({"fields": ["title^0"]}, "weight"),
    ({"fields": ["a", "a^2"]}, "twice"),
    ({"language": "klingon"}, "german"),
    ({"tie_break": "a,b"}, "one field"),
    ({"synonyms": ["a, b\nc, d"]}, "one line"),
    ({"embed": "title"}, "embed: must be"),
])
def test_wrong_settings_are_refused_with_the_cause(cluster, body, cause):
    assert cause in manage(cluster, "PUT /v1/collections/wrong", body, 400)["detail"]


def test_the_answer_of_get_collection_is_accepted_by_put(cluster, db):
    manage(cluster, "PUT /v1/collections/again", {"fields": ["a^2"], "embed": ["a"], "tie_break": '"a, b" desc'})
    shown = manage(cluster, "GET /v1/collections/again")
    manage(cluster, "PUT /v1/collections/again", shown)
    assert shown in manage(cluster, "GET /v1/collections")["collections"]
    with pytest.raises(InvalidRequest):
        db.put_collection("again", fields="title")


def test_a_tenant_sees_its_own_collection_and_counts(cluster, db):
    db.put_collection("tenant")
    db.put_collection("neighbour")
    db.bulk_set({"tenant/open/1": "word", "tenant/closed/1": "word", "neighbour/1": "word"})
    token, node = new_user(cluster, read=["tenant/open/"])["token"], cluster.follower()
    [own] = ask(node, token, "GET /v1/collections", status=200)["collections"]
    assert (own["name"], own["documents"], own["memory_bytes"]) == ("tenant", 1, 0)
    assert ask(node, token, "GET /v1/search?q=word", status=200)["total"] == 1
    ask(node, token, "GET /v1/collections/neighbour", status=404)
    ask(node, token, "GET /v1/search?q=word&collection=neighbour", status=400)


def test_html_pages_are_searched_and_embedded_without_markup(make_cluster, endpoint, tmp_path):
    one = make_cluster(size=1, settings=endpoint.settings()).start()
    cli = Cli(peers(one))
    (tmp_path / "site").mkdir()
    (tmp_path / "site/a.html").write_text('<style>p {color: red}</style><p class="hero">Our warranty<sup>2</sup></p>')
    cli.ok("import", str(tmp_path / "site"), "--prefix", "pages/")
    one.wait_feature_level(21)
    assert "whole text" in cli.refused("collection", "put", "pages", "--html-text", "--fields=a", "--no-embed", code=2)
    cli.ok("collection", "put", "pages", "--html-text")
    cli.ok("backup", str(tmp_path / "backup"))
    with DatabaseClient(nodes=[one.leader().address]) as db:
        db.put_collection("pages", html_text=False)
        assert not built(db, "pages").html_text and found(db, "hero")
        code, _, said = cli("restore", str(tmp_path / "backup"), "--replace")
        assert code == 0 and "now has html_text=true" in said
        assert built(db, "pages").html_text and found(db, "hero") == found(db, "color") == []
        for query, mode in (("warranty", "text"), ("guarantee", "semantic")):
            (hit,) = db.search(query, mode=mode, wait_vectors=mode != "text").hits
            assert hit.highlights[0].text == "Our warranty 2"
        db.put_collection("more", html_text=True)
    assert "Our warranty 2" in endpoint.embedded()
    assert b"html-text: yes" in cli.ok("collection", "show", "more")


def test_the_command_line_imports_and_a_backup_keeps_the_settings(make_cluster, tmp_path):
    first, second = make_cluster(size=1).start(), make_cluster(size=1).start()
    for one in (first, second):
        one.wait_feature_level(11)
    cli, other = Cli(peers(first)), Cli(peers(second))
    cli.ok("import", "--collection", "films", stdin=b"id,title,plot,year\n1,Alien,space,79\n2,Space Jam,ball,96\n")
    cli.ok("collection", "put", "films", "--fields", "title^2", "--synonyms", "cosmos, space", "--tie-break=-year")
    outside = cli.refused("import", "--collection", "films", "--prefix", "x/", stdin=b"id\n1\n", code=2)
    assert "--prefix does not" in outside
    cli.ok("backup", str(tmp_path / "backup"))
    cli.ok("snapshot")
    first.nodes[0].kill()
    first.start()
    other.ok("collection", "put", "wide", "--prefix", "f")
    assert "overlaps wide" in other.refused("restore", str(tmp_path / "backup"), code=1)
    other.ok("collection", "remove", "wide")
    other.ok("restore", str(tmp_path / "backup"))
    for each in (cli, other):
        hits = json.loads(each.ok("--output", "json", "search", "cosmos", "--collection", "films"))["hits"]
        assert [hit["key"] for hit in hits] == ["films/2"]
        assert each.ok("collection", "list").startswith(b'films\t"films/"\t2 values')
        assert b"tie-break: year:desc" in each.ok("collection", "show", "films")
    cli.ok("collection", "remove", "films")
    assert "no such collection" in cli.refused("collection", "show", "films", code=1)


def test_changed_field_weights_apply_to_the_next_search(db):
    db.put_collection("weights", fields=["title^9", "body"], embed=False)
    db.bulk_set({"weights/1": {"title": "lamp", "body": "sofa"}, "weights/2": {"title": "sofa", "body": "lamp"}})
    assert found(db, "sofa", collection="weights") == ["weights/2", "weights/1"]
    db.put_collection("weights", fields=["title", "body^9"], embed=False)
    assert found(db, "sofa", collection="weights") == ["weights/1", "weights/2"]


def test_keys_that_a_user_may_not_read_do_not_affect_search_results(cluster, db):
    db.put_collection("mixed")
    db.bulk_set({"mixed/open/1": {"a": "market"}, "open": {"a": "market day"}}, embed=True)
    token = new_user(cluster, read=["mixed/open/", "open"])["token"]

    def seen():
        search = "GET /v1/search?q=marker&mode=hybrid&facets=a,b&vectors=wait&explain=true"
        lines = [search + more for more in ("&relevant=false", "", "&collection=mixed", "&collection=hidden")]
        lines.append("GET /v1/collections")
        answers = (ask(cluster.leader(), token, line).json() for line in lines)
        varying = ("took_ms", "indexed_revision", "vector_revision")
        return [{name: value for name, value in answer.items() if name not in varying} for answer in answers]

    before = seen()
    db.put_collection("hidden")
    db.bulk_set({f"{prefix}/{n}": {"a": "market marker", "b": 1} for prefix in ("mixed", "hidden", "z") for n in "12"})
    assert before[0]["total"] == 2 and seen() == before
