"""Geo search, boosts, rules and alphabetical order, with a real node. TROUPE_BUILD_DIR selects the build."""

import pathlib
import sys

import pytest

from troupe import BadSearch, Box, DatabaseClient, FacetQuery, FacetRange, Near, Rule

# At the end: some test files there have the names of test files here.
sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "tests" / "process"))

from support.cluster import Cluster  # noqa: E402
from support.deadline import wait_until  # noqa: E402
from support.programs import MODEL_DIR  # noqa: E402

NOT_UTF8 = b"r/\xff"
STORES = {
    "s/1": {"name": "repair shop", "city": "München", "at": {"lat": 48.1374, "lng": 11.5755}, "id": 2**63 - 1},
    "s/2": {"name": "repair desk", "city": "den Bosch", "at": {"lat": 48.1642, "lng": 11.5822}, "id": -(2**53) - 1},
    "s/3": {"name": "garden centre", "city": "Örebro", "at": {"lat": 59.27, "lng": 15.21}},
    "s/4": {"name": "repair van", "city": "Zürich"},
}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    assert MODEL_DIR.exists(), f"{MODEL_DIR} is missing: deploy/fetch-model makes it"
    settings = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}
    with Cluster(tmp_path_factory.mktemp("search-options"), size=1, settings=settings) as made:
        made.start()
        made.wait_feature_level(22)
        with DatabaseClient(nodes=made.addresses, timeout=60) as db:
            db.put_collection("s", geo=["at"], embed=["name"])
            db.bulk_set(STORES.items())
        yield made


@pytest.fixture
def db(cluster, connect):
    with connect(nodes=cluster.addresses, timeout=60) as made:
        yield made


def keys(result):
    return [hit.key for hit in result]


def test_geo_search_filters_by_radius_or_box_and_sorts_by_distance(db):
    near = db.search("repair", collection="s", near=Near(48.17, 11.58, "5km"), sort="@distance")
    assert keys(near) == ["s/2", "s/1"]
    assert near.hits[0].distance == pytest.approx(665, abs=2)
    assert keys(db.search(collection="s", near=Near(48.17, 11.58, radius=1000, field="at"))) == ["s/2"]
    everywhere = db.search(collection="s", near=Near(48.1374, 11.5755), sort="@distance").hits
    assert everywhere[0].distance == pytest.approx(0, abs=0.1)
    assert (everywhere[-1].key, everywhere[-1].distance) == ("s/4", None)
    assert keys(db.search(collection="s", box=Box(south=50, west=0, north=60, east=20))) == ["s/3"]
    several = db.search_many([{"box": Box(50, 0, 60, 20, "at")}, {"near": Near(48.17, 11.58, "1km")}])
    assert [keys(one) for one in several] == [["s/3"], ["s/2"]]
    with pytest.raises(BadSearch) as caught:
        db.search(collection="s", near=Near(91, 0))
    assert caught.value.part == "near"


def test_boosts_are_explained(db):
    best = db.search("repair", collection="s", boost=["city=Zürich^3"], explain=True).hits[0]
    assert (best.key, best.pinned) == ("s/4", False)
    assert best.explanation["boosts"] == [{"boost": "city=Zürich^3", "factor": 3}]
    assert [step["field"] for step in db.search(collection="s", filter="city=Zürich", explain=True).plan] == ["city"]


def test_sorting_follows_the_collation(db):
    assert keys(db.search(collection="s", sort="city", collation="en")) == ["s/2", "s/1", "s/3", "s/4"]
    assert keys(db.search(collection="s", sort="city", collation="sv")) == ["s/2", "s/1", "s/4", "s/3"]


def test_automatic_min_similarity_finds_nothing_for_a_nonsense_query(db):
    def found(q, **options):
        return keys(db.search(q, collection="s", mode="semantic", wait_vectors=True, **options))

    assert len(found("zzqqxx")) == len(STORES)
    assert found("zzqqxx", min_similarity="auto") == []
    assert found("gardening store", min_similarity="auto")[0] == "s/3"


def test_facet_values_are_searched_and_ranges_are_exact(db):
    result = db.search(collection="s", facets=[FacetQuery("city", "mun"), FacetQuery("name", "rep", limit=2), "id"])
    assert [one.value for one in result.facets["city"]] == ["München"]
    assert len(result.facets["name"]) == 2
    assert result.facet_stats["id"] == FacetRange(-(2**53) - 1, 2**63 - 1)


def test_collection_settings_are_read_back_and_affect_searches(db):
    settings = {
        "geo": ["at"],
        "html": ["about"],
        "infix": ["name"],
        "boost": ["sold^1.5"],
        "rules": [Rule("trikot", pin=[NOT_UTF8], hide=["r/2"], contains=True), Rule("cap", hide=["r/1"])],
        "collation": "de",
    }
    db.put_collection("r", embed=False, **settings)
    db.bulk_set([(NOT_UTF8, {"about": "<b class=teaser>Ball</b>"}), ("r/1", {"name": "Fußballtrikot"})])
    db.set("r/2", {"name": "Trikot"})
    wait_until(lambda: db.collection("r").ready, 30, "the index is built")
    assert {name: getattr(db.collection("r"), name) for name in settings} == settings
    assert [(hit.key, hit.pinned) for hit in db.search("trikot", collection="r")] == [(NOT_UTF8, True), ("r/1", False)]
    assert db.search("teaser", collection="r").total == 0
    db.remove_collection("r")
