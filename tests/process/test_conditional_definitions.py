"""Changes of users, roles and collections that hold only if nobody has changed them since they were read."""

import json

import pytest
from support.cluster import Cluster

PASSWORD = "a long enough password"
DEFINITIONS = [("roles", {"read": ["a/"]}, {"read": ["b/"]}),
               ("users", {"roles": []}, {"password": PASSWORD}),
               ("collections", {"fields": ["title"]}, {"synonyms": ["tv, television"]})]


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("tags"), size=1) as made:
        made.start().wait_feature_level(26)
        yield made.nodes[0]


@pytest.mark.parametrize("kind, first, second", DEFINITIONS)
def test_a_change_with_an_outdated_tag_is_refused(node, kind, first, second):
    def change(method, body=None, **headers):
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        headers["Content-Type"] = "application/json"
        return node.request(method, f"/v1/{kind}/x", body and json.dumps(body), headers).status

    def tag():
        listed = node.request("GET", f"/v1/{kind}").json()
        return '"%s"' % (listed[kind][0]["etag"] if kind == "collections" else listed["etags"]["x"])

    assert change("PUT", first, If_Match="*") == 412
    assert [change("PUT", first, If_None_Match="*") for _ in range(2)] == [200, 412]
    old = tag()
    assert change("PUT", second, If_Match=old) == 200
    new = tag()
    assert (change("PUT", first, If_Match=old), change("PUT", second, If_Match=old)) == (412, 412)
    assert (change("DELETE", If_Match=old), tag()) == (412, new)
    assert change("PUT", first, If_None_Match=new) == 400
    assert change("DELETE", If_Match=new) == 200
    assert change("PUT", first, If_Match=new) == 412
