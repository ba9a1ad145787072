"""/openapi.json is valid OpenAPI 3.0, and real requests and answers of every route match it."""

import json

import jsonschema
import pytest
from support.access import start_with_access_control
from support.cluster import Answer
from support.deadline import wait_until
from support.openapi import OFFICIAL_SCHEMA, Description, objects
from support.signed_tokens import Signer
from test_members import Growing

SETTINGS = {
    "embedding": {"provider": "client", "name": "mine@1", "dimension": 3, "metric": "l2"},
    "limits": {"value_bytes": "64KiB", "memory_quota_bytes": "4MiB"},
    "storage": {"history_keep_time": "1s", "history_keep_revisions": 20, "reserve_bytes": "1MiB"},
}
BINARY = {"base64": "/wA="}
JSON_PATCH = {"Content-Type": "application/json-patch+json"}
INCR = [{"op": "incr", "path": "/a", "value": 1}]


class Api:
    """Sends requests to a node, and checks them and their answers."""

    def __init__(self, node):
        self.node = node
        self.description = Description(node.request("GET", "/openapi.json").json())

    def __call__(self, line, body=None, status=200, headers=None, schema=None):
        """`body`: bytes, or else a document. `status` None: any. Returns the answer."""
        method, target = line.split(" ")
        document = None if isinstance(body, bytes) else body
        headers = {**({} if document is None else {"Content-Type": "application/json"}), **(headers or {})}
        answer = self.node.request(method, target, body if document is None else json.dumps(body), headers, 30)
        assert status in (None, answer.status), (line, answer)
        if answer.status < 400:
            self.description.check_request(method, target, headers, document)
        self.description.check_answer(method, target, answer, schema)
        return answer

    def until(self, line, status):
        wait_until(lambda: self(line, status=None).status == status, 30, f"{line} is {status}")


def keys(api):
    for number, address in enumerate(("/v1/kv/{}?", "/v1/kv?key={}&")):
        def at(method, key, query=""):
            return f"{method} {(address.format(key) + query).rstrip('?&')}"

        for key, value in (("text", b"running shoes"), ("%FF", b"\xff\0"), ("json", {"n": [1, None]})):
            api(at("PUT", key), value, 201, {"If-None-Match": "*"})
            tag = api(at("PUT", key, "ttl=1h"), value).headers["ETag"]
            api(at("GET", key))
            api(at("GET", key), headers={"Accept": "application/json"}, schema="Envelope")
            api(at("GET", key), status=304, headers={"If-None-Match": tag})
            api(at("PUT", key), value, 412, {"If-None-Match": "*"})
        for query in ("limit=1", "keys_only=true&reverse=true", "prefix=none"):
            api(f"GET /v1/kv?{query}", schema="Page")
        for method in ("GET", "DELETE"):
            api(at(method, "text"), status=412, headers={"If-Match": '"1000"'})
            api(at(method, "k" * 5000), status=414)
        once = {"Idempotency-Key": f"delete {number}", "If-Match": "*"}
        for _ in range(2):
            api(at("DELETE", "text"), headers=once, schema="DeleteResult" if number else None)
        api(at("DELETE", "json"), status=422, headers=once)
        api(at("GET", "text"), status=404)
        for status in (201, 200):
            api(at("PATCH", "patched"), {"a": 1, "b": None}, status)
        api(at("PATCH", "patched"), {}, 412, {"If-None-Match": "*"})
        api(at("PATCH", "patched"), b"{}", 415)
        api(at("PATCH", "patched"), INCR, 200, JSON_PATCH)
        api(at("PATCH", "absent"), INCR, 404, JSON_PATCH)
        api(at("PATCH", "patched"), [{"op": "test", "path": "/a", "value": 0}], 409, JSON_PATCH)
        api(at("PUT", "large"), bytes(70_000), 413)
        api(at("PUT", "text"), b"x", 415, {"Content-Encoding": "gzip"})
        api(at("PUT", "text", "lease=404"), b"x", 409)
        api("DELETE /v1/kv?all=true", schema="DeleteRangeResult")


def leases(api):
    api("POST /v1/leases", {"ttl": "1h", "id": "7"}, 201)
    api("POST /v1/leases", {"ttl": "1h", "id": 7}, 409)
    api("PUT /v1/kv/held%FF?lease=7", b"x", 201)
    api("GET /v1/kv/held%FF", headers={"Accept": "application/json"}, schema="Envelope")
    api("POST /v1/leases/renew", {"leases": [7, "8"]})
    for lease in (api("GET /v1/leases").json()["leases"][0], api("GET /v1/leases/7").json()):
        assert 0 < lease["remaining_ms"] <= lease["ttl_ms"]
    api("GET /v1/leases?consistency=stale")
    api("DELETE /v1/leases/7")
    for method in ("GET", "DELETE"):
        api(f"{method} /v1/leases/7", status=404)


def transactions(api):
    api("POST /v1/bulk", {"items": [{"key": BINARY, "value": BINARY, "ttl": "1h"}], "delete": ["none"]})
    api("POST /v1/bulk", {"items": [{"key": "k", "value": 1, "lease": "404"}]}, 409)
    for query in ("dry_run=true", "prefix=imported/"):
        api(f"POST /v1/import?{query}", b"id,n\na,1\n")
    api("POST /v1/import", b"id,n\na,1\na,2\n", 400)
    api("POST /v1/incr", {"key": "count", "by": -2})
    api("POST /v1/incr", {"key": BINARY}, 409)
    api("POST /v1/touch", {"key": "count", "ttl": "1h"})
    api("POST /v1/touch", {"key": "none", "ttl": "never"}, 404)
    operations = [{name: {"key": key}} for key in ("count", "none") for name in ("get", "incr", "delete")]
    operations += [{"touch": {"key": key, "ttl": "never"}} for key in ("none", BINARY)]
    operations += [{"put": {"key": "null", "value": None}}, {"delete_range": {"prefix": "", "end": "a", "all": True}}]
    rich = [{"put": {"key": "null", "value": 1, "previous": True}}, {"range": {"limit": 1, "count": True}},
            {"delete": {"key": "null", "previous": True}}]
    operations += [*rich, {"patch": {"key": "patched", "value": {"a": 1}}}, {"txn": {"success": rich}}]
    operations.append({"json_patch": {"key": "patched", "value": INCR}})
    api("POST /v1/txn", {"compare": [{"key": "count", "target": "exists", "op": "==", "value": True}],
                         "success": operations})


def watches(api):
    first = api("PUT /v1/kv/watched", {"n": 1}, 201).json()["revision"]
    api("PUT /v1/kv/watched?ttl=1ms", {"n": 2})
    api.until("GET /v1/kv/watched", 404)
    api("PUT /v1/kv/watched", b"\xff", 201)
    api("DELETE /v1/kv/watched")
    for query in ("", "&previous=true", "&values=false&filter=n%3E0"):
        assert api(f"GET /v1/watch?key=watched&wait=0s&from_revision={first}{query}").json()["events"]
    api("GET /v1/watch?prefix=&wait=0s")
    assert api("GET /v1/versions?key=watched").json()["versions"]
    assert api("GET /v1/kv?delimiter=e").json()["directories"]


def searches(api):
    items = [{"key": f"shoe{n}", "value": {"title": "running shoes", "size": n, "new": True}, "vector": [n, 0, 0]}
             for n in range(3)]
    api("POST /v1/bulk", {"items": items})
    page = api("GET /v1/search?q=runnign+shoes&facets=title,size,new&paged=true&limit=2").json()
    assert page["corrections"] and page["facets"]
    facets = [{"field": "size", "by": [1], "stats": ["size", "title"]}, {"field": "title", "sort": "sum(size):desc"}]
    assert api("POST /v1/search", {"limit": 0, "facets": facets}).json()["facets"]["size"][0]["value"] is None
    assert api("GET /v1/search?facets=size:1&paged=true&snapshot=false").json()["facets_cut"]
    api("GET /v1/search?q=shoes&explain=true")
    assert api("GET /v1/search?q=shoes&distinct=title&group_size=2").json()["hits"][0]["group_hits"]
    api("POST /v1/search/patch", {"prefix": "shoe", "filter": "size=2", "patch": {"new": False}})
    api("POST /v1/search/patch", {"prefix": "shoe", "filter": "size=1", "patch": INCR})
    api("POST /v1/search/delete", {"prefix": "shoe", "filter": "new=false", "dry_run": True})
    searches = [{"q": "shoes", "highlights": "html", "select": ["title"]}, {"distinct": "size"}]
    api("POST /v1/searches", {"searches": searches})
    assert api("POST /v1/search", {"cursor": page["cursor"]}).json()["cursor"] is None
    assert api("POST /v1/search", {"q": "shoes", "mode": "hybrid", "vector": [1, 0, 0], "explain": True}).json()["hits"]
    api("GET /v1/search?q=%22shoes&syntax=query", status=400)
    api("GET /v1/search?q=shoes&min_revision=1000000&timeout=1ms", status=504)
    api("POST /v1/embeddings/retry")
    api("PUT /v1/collections/shop", {"fields": ["title^2"], "embed": ["title"], "tie_break": "-size"})
    api("PUT /v1/collections/other", {"prefix": "shop/a"}, 409)
    api("GET /v1/collections")
    for status in (200, 404):
        api("GET /v1/collections/shop", status=status)
        api("DELETE /v1/collections/shop", status=status)


def access(api):
    api("PUT /v1/roles/reader", {"read": ["", BINARY], "cluster": ["monitor"]})
    api("PUT /v1/users/ada", {"roles": ["reader"], "password": "a long password"})
    api("PUT /v1/users/bob", {"roles": ["none"]}, 404)
    login = api("POST /v1/login", {"user": "ada", "password": "a long password"}, 201).json()
    api("POST /v1/login", {"user": "ada", "password": "a wrong password"}, 401)
    api("PUT /v1/kv/k", b"x", 403, {"Authorization": f"Bearer {login['token']}"})
    token = api("POST /v1/tokens", {"user": "ada", "ttl": "1h"}, 201).json()
    signer = Signer("ada")
    for key, status in ((signer.private_key, 400), (signer.public_key, 200), (Signer("ada").public_key, 409)):
        api(f"PUT {signer.path}", {"public_key": key}, status)
    assert api("GET /v1/whoami", headers={"Authorization": f"Bearer {signer.sign(['a/'])}"}).json()["signed_token"]
    for listing in ("roles", "users", "tokens", "signing-keys", "whoami"):
        api(f"GET /v1/{listing}")
    api("DELETE /v1/roles/reader", status=409)
    for name in (f"tokens/{token['id']}", f"signing-keys/ada/{signer.key_id}", "users/ada", "roles/reader"):
        api(f"DELETE /v1/{name}")
        api(f"DELETE /v1/{name}", status=404)


def operation(api):
    for target in ("/healthz", "/readyz", "/readyz?for=kv", "/metrics", "/v1/metrics/recent", "/openapi.json"):
        api(f"GET {target}")
    api("POST /v1/snapshot")
    api("POST /v1/cluster/verify")
    api("POST /v1/cluster/transfer", {"to": "n1"})
    api("POST /v1/cluster/transfer", {"to": "n9"}, 400)


def members(api):
    cluster = api.node.cluster
    node = cluster.join("n2")
    wait_until(lambda: api("GET /v1/cluster").json()["waiting"], 30, "n2 waits")
    api("POST /v1/cluster/members", {"id": "n2"})
    api("POST /v1/cluster/members/n1/promote")
    node.kill()
    node.data_dir = node.data_dir.with_name("n2-replacement")
    cluster.start_joining(node, api.node)
    api.until("POST /v1/cluster/members/n2/replace", 200)
    api("GET /v1/cluster")
    api("DELETE /v1/cluster/members/n2")


def refusals(api):
    """Provokes the refusals that every route has."""
    for template, path in api.description.document["paths"].items():
        for method, described in path.items():
            line = f"{method.upper()} {template.format(key='k', id='1', name='n', user='u')}"
            api(line, status=409, headers={"Troupe-Cluster-Id": "1" * 32})
            api(line, status=400, headers={"Troupe-Cluster-Id": "mine"})
            api(line, status=421 if "421" in described["responses"] else 200, headers={"Host": "other.example"})
            api(line, status=None, headers={"Authorization": None})


def full(api):
    for number in range(200):
        if api(f"PUT /v1/kv/large{number}", bytes(60_000), None).status == 507:
            break
    item = {"key": "k", "value": 1}
    for path, body in (("bulk", {"items": [item]}), ("txn", {"success": [{"put": item}]}), ("incr", {"key": "k"}),
                       ("leases", {"ttl": "1s"})):
        api(f"POST /v1/{path}", body, 507)
    api.until("GET /v1/kv?revision=1", 410)
    api("GET /v1/kv/k?revision=1", status=410)
    api.until("GET /v1/watch?prefix=&wait=0s&from_revision=1", 410)


@pytest.fixture(scope="module")
def api(tmp_path_factory):
    with Growing(tmp_path_factory.mktemp("openapi"), size=1, settings=SETTINGS) as cluster:
        node = start_with_access_control(cluster).nodes[0]
        wait_until(lambda: node.status()["search"]["model"], 30, "the cluster has its model")
        yield Api(node)


def test_the_document_is_valid(api):
    document = api.description.document
    jsonschema.Draft4Validator(json.loads(OFFICIAL_SCHEMA.read_text())).validate(document)
    # Without a type beside it `nullable` has no effect, which the official schema does not check.
    assert not [schema for schema in objects(document) if "nullable" in schema and "type" not in schema]
    for schema in objects(document):
        if "example" in schema and ("schema" in schema or "type" in schema):
            api.description.validate(schema["example"], schema.get("schema", schema))


def test_every_route_answers_as_described(api):
    for visit in (keys, leases, transactions, watches, searches, access, operation, members, refusals, full):
        visit(api)
    successes = {(described["operationId"], int(status)) for described in api.description.operations()
                 for status in described["responses"] if int(status) < 400}
    assert not successes - api.description.seen


def test_a_node_without_a_cluster_answers_as_described(make_cluster):
    node = make_cluster().nodes[0].start()
    wait_until(node.status, 30, "the node answers")
    api = Api(node)
    assert api("GET /v1/cluster").json()["cluster_id"] is None
    api("GET /readyz", status=503)
    api("GET /v1/watch?prefix=&from_revision=1", status=503)
    api("GET /v1/watch?prefix=", headers={"Last-Event-ID": "1", "Accept": "text/event-stream"})


@pytest.mark.parametrize("wrong", [{"unknown": 1}, {"revision": "1"}, {"revision": None}])
def test_control_a_wrong_answer_is_noticed(api, wrong):
    right = api("GET /readyz")
    with pytest.raises(jsonschema.ValidationError):
        api.description.check_answer("GET", "/readyz", Answer(200, right.headers, json.dumps(right.json() | wrong)))
