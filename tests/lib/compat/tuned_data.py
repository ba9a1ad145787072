"""Data and requests that came with 0.4.0, the feature levels 12 to 17."""

from support.cluster import Cluster

from .caller import REVISIONS, kv
from .indexed_data import MERGE_PATCH, b64
from .recording import troupe

LEVEL = 17
DIRECTORY = "tuned"
HALVES = ("snapshot", "log")
STORES = [("Zürich", 47.37, 8.54, 10), ("Örebro", 59.27, 15.21, 1000), ("den Bosch", 51.69, 5.3, 100)]


def skip_revisions(call, node, half):
    """Only an import from etcd does that. Another node stands in for etcd."""
    revision = call("GET /v1/cluster")["revision"]
    with Cluster(node.cluster.folder / half, size=1, build=node.build, etcd=True) as source:
        source.start()
        for _ in range(revision + 100):
            source.write(f"imported/{half}", "from etcd")
        troupe(node.build, "--endpoints", f"127.0.0.1:{node.peer_port}", "import", "--continue-revisions",
               "--prefix", f"imported/{half}", "--etcd", f"http://{source.nodes[0].etcd_address}")


def write_half(call, node, half):
    skip_revisions(call, node, half)
    call(f"PUT /v1/collections/{half}", {
        "geo": ["at"], "html": ["about"], "infix": ["name"], "collation": "sv", "boost": ["sold^2"],
        "rules": [{"query": "repair", "pin": [f"{half}/0"], "hide": [f"{half}/1"]}]})
    call("POST /v1/bulk", {"items": [
        {"key": f"{half}/{n}", "vector": [n, 1, 0],
         "value": {"name": "Whiteboards", "city": city, "at": {"lat": lat, "lng": lng}, "sold": sold,
                   "about": '<p class="teaser">A repair desk</p>'}}
        for n, (city, lat, lng, sold) in enumerate(STORES)] + [
        {"key": f"kept/{half}", "value": 1, "vector": [7, 7, 7]}]})
    call(f"PATCH {kv(f'{half}/0')}", {"open": True}, headers=MERGE_PATCH)
    call(f"PUT {kv(f'kept/{half}')}?vector=keep", 2)

    lease = call("POST /v3/lease/grant", {"TTL": 7 * 86400})["ID"]
    call("POST /v3/kv/put", {"key": b64(f"leased/{half}"), "lease": lease})
    call("POST /v3/kv/put", {"key": b64(f"deleted/{half}")})
    deleted = call("POST /v3/kv/deleterange", {"key": b64(f"deleted/{half}")})["header"]["revision"]
    call("POST /v3/kv/compaction", {"revision": deleted})

    call("POST /v3/auth/role/add", {"name": half})
    call("POST /v3/auth/role/grant",
         {"name": half, "perm": {"permType": "READWRITE", "key": b64(f"{half}/0"), "range_end": b64(f"{half}/2")}})
    call("POST /v3/auth/user/add", {"name": half, "password": "recorded password"})
    call("POST /v3/auth/user/grant", {"user": half, "role": half})


def write(call, node, tokens):
    write_half(call, node, "snapshot")
    call("POST /v1/snapshot")
    write_half(call, node, "log")


def read_half(call, half, varies):
    call(f"GET /v1/collections/{half}", varies=[*varies, "memory_bytes"])
    for key in (f"{half}/0", f"kept/{half}", f"imported/{half}"):
        call(f"GET /v1/kv?key={key}&vectors=true", varies=varies)
    for query in ("near=47,8,600km&sort=@distance", "box=50,0,60,20&sort=sold", "sort=city", "sort=city&collation=en",
                  "q=teaser", "q=board", "q=repair", "q=desk&boost=sold%3C50%5E100", "facet_query=city:bos&sort=sold"):
        call(f"GET /v1/search?collection={half}&select=city&{query}", varies=[*varies, "score"])


def ask_everything(call, opening):
    call("GET /v1/search?q=etcd", ranked=True, varies=REVISIONS)  # waits for the indexes, whose state is in the answers
    for half in HALVES:
        read_half(call, half, REVISIONS if opening == "backup-into-running-cluster" else [])
    if opening != "data-directory":
        return
    for line in ("GET /v1/leases", "GET /v1/roles", "GET /v1/users"):
        call(line)
    compacted = int(call("POST /v3/maintenance/hashkv", {})["compact_revision"])
    call("POST /v3/kv/range", {"key": b64("deleted/log"), "revision": compacted - 1}, status=400)
    call("POST /v3/kv/compaction", {"revision": compacted}, status=400)
    call("POST /v3/auth/role/get", {"role": "snapshot"})
    call("POST /v3/auth/user/revoke", {"name": "log", "role": "log"})
    call("POST /v3/auth/user/get", {"name": "log"})
    call("POST /v1/cluster/verify", varies=["*"])
    call("POST /v1/import?prefix=table/&key_field=id", b"id,price\na,1.5\n", headers={"Content-Type": "text/csv"})
    call("GET /v1/kv?prefix=table/")
