"""Syncs, merges and points, alike through `troupe import` and POST /v1/import."""

import json
from urllib.parse import urlencode

import pytest
from support.access import manage, new_user, start_with_access_control
from support.cli import OK, Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until


class Refused(Exception):
    pass


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("sync"), size=1) as made:
        start_with_access_control(made).wait_feature_level(16)
        yield made


@pytest.fixture
def node(cluster):
    manage(cluster, "DELETE /v1/kv?all=true")
    return cluster.nodes[0]


@pytest.fixture(params=["cli", "http"])
def load(request, cluster, node):
    def over_http(file, token=cluster.token, **options):
        query = urlencode({name: "true" if value is True else value for name, value in options.items()})
        answer = node.request("POST", f"/v1/import?{query}", file, {"Authorization": f"Bearer {token}"})
        if answer.status != 200:
            raise Refused(answer.json()["detail"])
        return answer.json()

    def by_command(file, token=cluster.token, **options):
        cli = Cli(peers(cluster), "--output", "json")
        cli.environment["TROUPE_TOKEN"] = token
        flags = ["--" + name.replace("_", "-") + ("" if value is True else f"={value}")
                 for name, value in options.items()]
        code, out, err = cli("import", *flags, stdin=file)
        if code != OK:
            raise Refused(err)
        return {**json.loads(out), "warnings": err.splitlines()}

    return by_command if request.param == "cli" else over_http


def table(ids):
    return b"id,v\n" + b"".join(b"%d,x\n" % number for number in ids)


def revision(node):
    return node.request("GET", "/v1/kv?limit=1").json()["revision"]


def test_a_sync_writes_only_the_difference(node, load):
    load(table(range(2_500)), prefix="p/")
    node.request("PUT", "/v1/kv/p/1?ttl=1h", b'{"id":1,"v":"x"}', {"Content-Type": "application/json"})
    node.request("PUT", "/v1/kv/p/2", b"other")
    untouched, before = node.request("GET", "/v1/kv/p/0").headers["ETag"], revision(node)
    file = table([*range(1_200), 9_000])
    counts = {"created": 1, "updated": 2, "unchanged": 1_198, "deleted": 1_300, "kept": 0}
    with pytest.raises(Refused, match="would remove the TTL"):
        load(file, prefix="p/", sync=True, max_deletes=1_300)
    with pytest.raises(Refused, match="max.deletes.1300"):
        load(file, prefix="p/", sync=True, replace=True)
    planned = load(file, prefix="p/", sync=True, replace=True, max_deletes=1_300, dry_run=True)["sync"]
    assert (planned.pop("first_deleted")[0], planned.pop("revision"), planned) == ("p/1200", before, counts)
    assert revision(node) == before
    assert load(file, prefix="p/", sync=True, replace=True, max_deletes=1_300)["sync"] == counts
    assert node.request("GET", "/v1/kv?count=true").json()["count"] == 1_201
    assert node.request("GET", "/v1/kv/p/0").headers["ETag"] == untouched
    before = revision(node)
    assert (load(file, prefix="p/", sync=True)["written"], revision(node)) == (0, before)


def test_a_sync_needs_a_prefix_stable_keys_and_permission_to_read_and_write(cluster, node, load):
    before = revision(node)
    for options, why in (({"sync": True}, "prefix"), ({"max_deletes": 1}, "sync"),
                         ({"sync": True, "prefix": "p/", "row_numbers": True}, "row.numbers")):
        with pytest.raises(Refused, match=why):
            load(table([1]), **options)
    with pytest.raises(Refused, match="dump"):
        load(b'{"key":"a","value":1}\n', prefix="p/", sync=True)
    for role in ({"write": ["p/"]}, {"read": ["p/"], "write": ["p/1"]}):
        with pytest.raises(Refused, match="may not read"):
            load(table([1]), new_user(cluster, **role)["token"], prefix="p/", sync=True)
    assert revision(node) == before
    owner = new_user(cluster, read=["p/"], write=["p/"])["token"]
    assert load(table([1]), owner, prefix="p/", sync=True)["written"] == 1


def test_a_repeated_sync_leaves_later_writes_alone(node):
    def sync(ids):
        return node.request("POST", "/v1/import?prefix=p/&sync=true", table(ids), {"Idempotency-Key": "k"})

    assert sync([1, 2]).status == 200
    for key in ("p/2", "p/3"):
        node.request("PUT", f"/v1/kv/{key}", b"later")
    before = revision(node)
    assert (sync([1, 2]).json()["sync"]["kept"], sync([1]).status, revision(node)) == (2, 422, before)


def test_a_suggested_point_column_is_found_by_geo_search(cluster, node, load):
    file = b'id,lat,lng,door\n1,52.52,13.405,"52.52,13.405"\n2,48.14,11.58,\n'
    node.request("DELETE", "/v1/collections/c")
    suggested = {one["name"]: one["value"] for one in load(file, dry_run=True)["suggestions"]}
    assert suggested == {"point": "at=lat,lng", "type": "door=point"}
    assert "setting geo" in str(load(file, prefix="p/", **suggested)["warnings"])
    load(file, collection="c", point="at=lat,lng")
    writer = new_user(cluster, read=["c/"], write=["c/"])["token"]
    assert "permission collections" in str(load(file, writer, collection="c", **suggested)["warnings"])
    load(file, collection="c", **suggested)
    for field in ("at", "door"):
        search = f"/v1/search?collection=c&near={field}:52.5,13.4,5km"
        wait_until(lambda: node.request("GET", search).json().get("total") == 1, 20, "the index has the points")


def test_a_sync_keeps_the_stored_type_of_a_column(node, load):
    load(b"id,zip\n1,10115\n2,01067\n", prefix="p/", sync=True)
    assert load(b"id,zip\n1,10115\n", prefix="p/", sync=True)["written"] == 0


def test_a_sync_empties_another_collection_only_with_the_exact_limit(cluster, load):
    token = new_user(cluster, read=["shop/"], write=["shop/"])["token"]
    load(table(range(9)), prefix="shop/")
    load(table(range(2)), collection="orders", prefix="shop/orders/")
    for limit in ({}, {"max_deletes": 100}):
        with pytest.raises(Refused, match="empty the collection orders.*max.deletes.2"):
            load(table(range(9)), token, prefix="shop/", sync=True, **limit)
    load(table(range(9)), token, prefix="shop/", sync=True, max_deletes=2)
    assert manage(cluster, "GET /v1/kv?prefix=shop/orders/")["items"] == []


def test_a_sync_deletes_nothing_under_a_prefix_that_ends_within_a_word(node, load):
    node.request("PUT", "/v1/kv/shopping/1", b"milk")
    with pytest.raises(Refused, match="shopping/1.*end it with a slash"):
        load(table(range(9)), prefix="shop", sync=True, max_deletes=100)


def test_a_second_file_with_row_numbers_overwrites_the_first_only_on_request(node, load):
    load(b"day,sum\nmon,1\ntue,2\n", prefix="p/")
    february = b"day,sum\nwed,3\nthu,4\nfri,5\n"
    before = revision(node)
    for dry_run in ({"dry_run": True}, {}):
        with pytest.raises(Refused, match="line 2 .*row numbers.*replace"):
            load(february, prefix="p/", **dry_run)
    assert revision(node) == before
    assert load(february, prefix="p/", replace=True)["written"] == 3


def test_a_file_with_fewer_columns_is_merged_or_replaces_on_request(node, load):
    load(b"id,title,price\n1,Lamp,5\n2,Desk,6\n", prefix="p/")
    with pytest.raises(Refused, match="title.*merge.*replace"):
        load(b"id,price\n1,7\n", prefix="p/")
    load(b"id,price\n1,7\n2,\n3,9\n", prefix="p/", merge=True)
    assert [item["value"] for item in node.request("GET", "/v1/kv").json()["items"]] == [
        {"id": 1, "title": "Lamp", "price": 7}, {"id": 2, "title": "Desk", "price": 6}, {"id": 3, "price": 9}]
    for other in ("replace", "sync", "row_numbers"):
        with pytest.raises(Refused, match="merge"):
            load(b"id,price\n1,7\n", prefix="p/", merge=True, **{other: True})
    load(b"id,price\n1,7\n", prefix="p/", replace=True)
    assert node.request("GET", "/v1/kv/p/1").json() == {"id": 1, "price": 7}


def test_a_user_who_may_only_write_is_asked_to_replace(cluster, load):
    token = new_user(cluster, write=["p/"])["token"]
    with pytest.raises(Refused, match="may not read.*replace"):
        load(table([1]), token, prefix="p/")
    assert load(table([1]), token, prefix="p/", replace=True)["written"] == 1


def test_a_sync_that_would_drop_a_client_vector_is_refused(cluster, load):
    manage(cluster, "PUT /v1/collections/own", {"client_vectors": {"dimension": 2}})
    load(table(range(3)), collection="own")
    manage(cluster, "POST /v1/bulk", {"items": [{"key": "own/1", "value": {"id": 1, "v": "y"}, "vector": [1, 0]},
                                                {"key": "own/2", "value": {"id": 2, "v": "y"}}]})
    token = new_user(cluster, read=["own/"], write=["own/"])["token"]
    with pytest.raises(Refused, match="own/1.*vector=keep"):
        load(table(range(3)), token, collection="own", sync=True)
