"""A write with an unsupported condition or option is refused."""

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cluster import Cluster
from troupe import DatabaseClient


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("unmeant"), size=1) as made:
        yield start_with_access_control(made)


@pytest.fixture
def db(cluster):
    with DatabaseClient(nodes=[cluster.nodes[0].address], token=cluster.token, timeout=60) as made:
        made.delete_range(all=True)
        yield made


@pytest.mark.parametrize("path", ["kv?prefix=s/", "kv/s/1", "leases/{lease}", "collections/s", "roles/unused",
                                  "users/{user}", "tokens/{id}"])
def test_a_delete_with_an_unsupported_body_condition_or_parameter_is_refused(cluster, db, path):
    lease = db.grant_lease(600)
    db.set("s/1", 1, lease=lease)
    db.put_collection("s")
    db.put_role("unused")
    line = "DELETE /v1/" + path.format(lease=lease, **new_user(cluster))
    refused = manage(cluster, line, {"dry_run": True}, 400)
    assert ("POST /v1/search/delete" in refused["detail"]) == path.startswith("kv")
    manage(cluster, line + ("&" if "?" in line else "?") + "dry_run=true", status=400)
    has_no_tag = path.startswith(("kv?", "leases", "tokens"))
    ask(cluster.nodes[0], cluster.token, line, None, 400 if has_no_tag else 412, {"If-Match": '"999999"'})
    assert db.get("s/1") == 1
    manage(cluster, line, {})


def test_a_dry_run_warns_of_a_patch_that_will_be_refused(db):
    db.set("p/1", {"stock": {"shop": 1}, "a": {"b": {}}, "example": 1})
    for patch, count in (({"a": {"b.c": 1}}, 1), ({"stock.shop": None}, 1), ({"example.com": 1.5}, 0)):
        assert len(db.patch_where("*", patch, prefix="p/", dry_run=True).warnings) == count
