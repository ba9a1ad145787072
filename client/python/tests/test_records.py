"""Buckets and sums, JSON Patch, and pages to the last match, with real nodes. TROUPE_BUILD_DIR selects the build."""

import pathlib
import sys
from datetime import date
from decimal import Decimal

import pytest

from troupe import Conflict, DatabaseClient, Facet, FacetStats, Get, NotFound, Patch, Put

# At the end: some test files there have the names of test files here.
sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "tests" / "process"))

from support.cluster import Cluster  # noqa: E402

LARGE = 2**63 - 1
ORDERS = {
    "order/1": {"at": "2024-02-29T23:30:00Z", "customer": "ada", "cents": LARGE},
    "order/2": {"at": "2024-03-15T12:00:00Z", "customer": "bob", "cents": LARGE - 1},
    "order/3": {"at": "2024-03-20T12:00:00Z", "customer": "bob", "cents": 6},
    "order/4": {"at": "2024-05-01T12:00:00Z", "customer": "eve"},
}
ROWS = [f"row/{number:05}" for number in range(10_050)]
COUNT = {"op": "incr", "path": "/n", "value": 1}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("records")) as made:
        made.start()
        made.wait_feature_level(30)
        with DatabaseClient(nodes=made.addresses, timeout=60) as db:
            db.bulk_set(ORDERS)
            db.bulk_set((key, {"rank": -number}) for number, key in enumerate(ROWS))
        yield made


@pytest.fixture
def db(cluster, connect):
    with connect(nodes=cluster.addresses, timeout=60) as made:
        yield made


def test_buckets_have_their_bounds_and_exact_statistics(db):
    by_month = Facet("at", by="month", zone="Europe/Berlin", stats=["cents"])
    result = db.search(prefix="order/", limit=0, facets=[by_month, Facet("cents", by=(Decimal("7.5"),))])
    march, may = result.facets["at"]
    assert (result.hits, result.total, result.facets_cut) == ((), 4, {})
    assert (march.value, march.to) == ("2024-03-01T00:00:00+01:00", "2024-04-01T00:00:00+02:00")
    assert march.stats == {"cents": FacetStats(3, 2 * LARGE + 5, 6, LARGE, pytest.approx(2 * LARGE / 3))}
    assert may.stats == {"cents": FacetStats(0, 0, None, None, None)}
    assert [(one.value, one.to, one.count) for one in result.facets["cents"]] == [(None, 7.5, 1), (7.5, None, 2)]
    overall = result.facet_stats["cents"]
    assert (overall.count, overall.sum, overall.avg) == (3, 2 * LARGE + 5, march.stats["cents"].avg)


def test_a_facet_is_sorted_by_a_statistic_and_says_that_it_is_cut(db):
    (result,) = db.search_many([{"prefix": "order/", "facets": [Facet("customer", 1, sort="max(cents):desc")]}])
    assert ([one.value for one in result.facets["customer"]], result.facets_cut) == (["ada"], {"customer": 3})


def test_a_list_is_a_json_patch(db):
    revision = db.set("ticket", {"days": []})
    db.patch("ticket", [{"op": "add", "path": "/days/-", "value": date(2024, 6, 1)}, COUNT], if_revision=revision)
    with pytest.raises(Conflict):
        db.patch("ticket", [COUNT, {"op": "test", "path": "/n", "value": 1}])
    with pytest.raises(NotFound):
        db.patch("absent", [COUNT])
    assert db.get("ticket") == {"days": ["2024-06-01"], "n": 1}


def test_a_json_patch_in_a_transaction_keeps_its_values_as_they_are(db):
    awkward = {"a": {"base64": "AP8="}, "vector": [0.1, "x"], "large": 10**30 + 1}
    add = {"op": "add", "path": "/added", "value": awkward}
    _, created, item = db.txn(success=[Put("txn", {}), Patch("txn", [add]), Get("txn")]).results
    assert (created, item.value) == (False, {"added": awkward})


def test_a_json_patch_by_filter_can_be_repeated_up_to_a_revision(db):
    revision = db.bulk_set({"where/1": {"n": 0}, "where/2": {"n": "none"}})
    results = [db.patch_where("has:n", [COUNT], prefix="where/", until_revision=revision) for _ in range(2)]
    assert [(one.changed, one.conflicts) for one in results] == [(1, 1), (0, 2)]
    assert db.get("where/1") == {"n": 1}


def test_pages_go_on_to_the_last_match(db):
    pages = db.search_pages(prefix="row/", sort="rank", limit=1000, values=False)
    assert [hit.key for page in pages for hit in page] == ROWS[::-1]


def test_pages_without_a_snapshot_survive_the_loss_of_their_node_and_a_change(cluster):
    node = cluster.follower()
    others = [one for one in cluster.addresses if one != node.address]
    with DatabaseClient(nodes=[node.address, *others], timeout=60) as db:
        db.bulk_set({f"live/{number}": {"n": number} for number in range(4)})
        pages = db.search_pages(prefix="live/", sort="n", limit=2, snapshot=False)
        first = next(pages)
        node.process.kill()
        db.delete("live/2")
        assert [hit.value["n"] for page in (first, *pages) for hit in page] == [0, 1, 3]
    node.start().wait_ready()
