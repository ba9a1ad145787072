"""Data and requests that came with 0.3.0: collections, saved indexes, patches, result pages and etcd's JSON routes."""

import base64

from support.deadline import wait_until

from .caller import REVISIONS, kv

LEVEL = 11
DIRECTORY = "indexed"
COLLECTIONS = {
    "shop": {"fields": ["title^3", "text"], "synonyms": ["sneakers, shoes"], "tie_break": "price:desc"},
    "notes": {"prefix": "de/", "language": "german"},
    "secret": {"index": False},
}
PRODUCTS = [("Red running shoes", 45, "red"), ("Blue walking shoes", 80, "blue"), ("A jacket for running", 60, "blue")]
SAVED_GRAPHS = ("vectors.index", "vectors.index.collections")
POINTS = 1000  # a node saves no smaller graph
MERGE_PATCH = {"Content-Type": "application/merge-patch+json"}
ETCD_IDS = ["cluster_id", "member_id"]


def b64(text):
    return base64.b64encode(text.encode()).decode()


def etcd_range(prefix):
    return {"key": b64(f"{prefix}/"), "range_end": b64(f"{prefix}0")}


def write_half(call, half, number):
    call("POST /v1/bulk", {"items": [
        *({"key": f"shop/{half}/{n}", "vector": [number + n, 1, 0.5],
           "value": {"title": title, "text": "in stock", "price": price + number, "colour": colour}}
          for n, (title, price, colour) in enumerate(PRODUCTS)),
        {"key": f"de/{half}", "value": "Die Häuser am Fluss", "vector": [number, 2, 0]},
        {"key": f"secret/{half}", "value": "hidden shoes"},
        {"key": f"other/{half}", "value": "shoes outside of all collections", "vector": [number, 3, 0]}]})
    call(f"PUT {kv(f'patched/{half}')}", {"a": 1, "b": {"c": 2}}, status=201)
    call(f"PATCH {kv(f'patched/{half}')}", {"a": None, "b": {"d": "patched"}}, headers=MERGE_PATCH)
    call("POST /v3/lease/grant", {"ID": number, "TTL": 7 * 86400})
    call("POST /v3/kv/put", {"key": b64(f"etcd/{half}/leased"), "value": b64("held"), "lease": number})
    call("POST /v3/kv/txn", {"success": [{"request_txn": {"success": [
        {"request_put": {"key": b64(f"etcd/{half}/json"), "value": b64('{"title": "Reading lamp"}')}}]}}]})


def write_until_the_graphs_are_saved(call, node):
    items = [{"key": f"point/{n}", "value": n, "vector": [0, 0, n + 1]} for n in range(POINTS)]
    call("POST /v1/bulk", {"items": items})
    wait_until(lambda: all((node.data_dir / name).exists() for name in SAVED_GRAPHS), 120, "the graphs are saved")
    call("POST /v3/kv/compaction", {"revision": call("POST /v3/kv/range", {"key": b64("a")})["header"]["revision"]})


def write(call, node, tokens):
    for name, settings in COLLECTIONS.items():
        call(f"PUT /v1/collections/{name}", settings)
    write_half(call, "snapshot", 100)
    write_until_the_graphs_are_saved(call, node)
    call("POST /v1/snapshot")
    call("PUT /v1/collections/gone", {})
    call("PUT /v1/collections/late", {"prefix": "late/", "embed": False})
    call("DELETE /v1/collections/gone")
    call("PUT /v1/kv/late%2F1", {"title": "Late shoes"}, status=201)
    write_half(call, "log", 200)
    call("GET /v1/search?q=shoes")  # waits for the text index, which the stop saves


def read_collections(call, varies):
    for vector in ([100.75, 1, 0.5], [200.75, 1, 0.5], [0, 0, 7.25]):
        for scope in ({}, {"collection": "shop"}):
            call("POST /v1/search", {"mode": "semantic", "vector": vector, "limit": 2, "vectors": "wait", **scope},
                 varies=varies)
    for query in ("q=sneakers&collection=shop", "q=haus&collection=notes", "q=shoes&values=false", "q=hidden",
                  "q=lamp", "q=patched"):
        call(f"GET /v1/search?{query}", ranked=True, varies=varies)
    call("GET /v1/search?q=stock&collection=shop&select=price", varies=[*varies, "score"])
    call("GET /v1/collections", varies=[*varies, "memory_bytes"])
    call("GET /v1/collections/gone", status=404)
    call("GET /v1/kv?start=a&end=point/", varies=varies)
    call("GET /v1/kv?prefix=s", varies=varies)
    call("GET /v1/kv?count=true", varies=varies)


def read_pages(call):
    call("GET /v1/kv?delimiter=/")
    call("GET /v1/versions?key=patched/log")
    call("GET /v1/search?collection=shop&sort=colour,-price&select=title&facets=colour,price:2", varies=["score"])
    call("GET /v1/search?collection=shop&filter=price%3E150+or+colour%3D%27red%27&values=false", ranked=True)
    call("POST /v1/searches", {"searches": [
        {"q": "shoes", "collection": "shop", "sort": "price", "distinct": "colour", "highlights": "html"},
        {"q": "running", "collection": "shop", "sort": "price", "facets": ["colour"], "limit": 1}]}, varies=["score"])


def write_more(call):
    call(f"PATCH {kv('patched/log')}", {"b": {"c": None}, "e": [1]}, headers=MERGE_PATCH)
    call(f"PATCH {kv('de/log')}", {"a": 1}, headers=MERGE_PATCH, status=409)
    call(f"PUT {kv('patched/snapshot')}?previous=true", b"replaced")
    call("POST /v1/txn", {"success": [
        {"range": {"prefix": "patched/"}}, {"patch": {"key": "patched/new", "value": {"a": 1}}},
        {"txn": {"compare": [{"key": "absent", "target": "exists", "op": "==", "value": True}],
                 "failure": [{"delete_range": {"prefix": "secret/", "previous": True}}]}}]})
    call("PUT /v1/collections/inner", {"prefix": "shop/log/"}, status=409)
    call("DELETE /v1/collections/notes")
    call("GET /v1/search?q=fluss", ranked=True)


def speak_etcd(call):
    call("GET /version")
    call("GET /health")
    call("POST /v3/cluster/member/list", {}, varies=["peerURLs", "clientURLs"])
    call("POST /v3/maintenance/status", {}, varies=["*"])
    call("POST /v3/maintenance/alarm", {})
    call("POST /v3/kv/range", {**etcd_range("shop"), "limit": 2, "sort_order": "DESCEND", "keys_only": True})
    call("POST /v3/kv/range", {**etcd_range("point"), "count_only": True})
    call("POST /v3/kv/range", {"key": b64("etcd/snapshot/json"), "revision": 2}, status=400)
    key = b64("etcd/new")
    created = call("POST /v3/kv/put", {"key": key, "value": b64("1")})["header"]["revision"]
    call("POST /v3beta/kv/put", {"key": key, "value": b64("2"), "prev_kv": True})
    call("POST /v3/kv/range", {"key": key, "revision": created})
    for _ in ("succeeds", "fails"):
        call("POST /v3/kv/txn", {"compare": [{"key": key, "target": "VERSION", "result": "EQUAL", "version": 2}],
                                 "success": [{"request_put": {"key": key, "value": b64("3")}}],
                                 "failure": [{"request_range": {"key": key}}]})
    call("POST /v3/kv/deleterange", {"key": key, "prev_kv": True})
    call("POST /v3/watch", {"create_request": {"key": key, "start_revision": created, "prev_kv": True}}, form="lines")
    call("POST /v3/lease/leases", {})
    call("POST /v3/lease/timetolive", {"ID": 100, "keys": True}, varies=["TTL"])
    call("POST /v3/lease/keepalive", {"ID": 200})
    call("POST /v3/lease/grant", {"TTL": 600}, varies=["ID"])
    call("POST /v3/lock/unlock", {"key": call("POST /v3/lock/lock", {"name": b64("lock"), "lease": 100})["key"]})
    call("POST /v3/election/campaign", {"name": b64("chair"), "lease": 200, "value": b64("ada")})
    call("POST /v3/election/leader", {"name": b64("chair")})
    call("POST /v3/lease/revoke", {"ID": 200})
    call("POST /v3/kv/range", etcd_range("etcd"))
    call("POST /v3/kv/put", {"key": key, "lease": 999}, status=404)
    call("POST /v3/kv/put", {}, status=400)
    call("POST /v3/maintenance/hash", {}, status=501, varies=["error", "message"])
    call("PUT /v1/users/root", {"roles": ["admin"], "password": "recorded password"})
    call("POST /v3/auth/authenticate", {"name": "root", "password": "recorded password"}, varies=["token"])
    call("POST /v3/auth/authenticate", {"name": "root", "password": "another password"}, status=400)
    call("POST /v3/kv/range", {"key": key}, status=400)


def ask_everything(call, opening):
    revisions = REVISIONS if opening == "backup-into-running-cluster" else []
    read_collections(call, revisions)
    if opening != "data-directory":
        call("POST /v3/kv/range", etcd_range("etcd"), varies=[*revisions, *ETCD_IDS])
        return
    call("POST /v3/kv/range", etcd_range("etcd"))
    read_pages(call)
    write_more(call)
    speak_etcd(call)
