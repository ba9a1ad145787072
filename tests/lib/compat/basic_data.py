"""Data and requests that every release since 0.2.0 knows: keys, history, TTLs, leases, access control and search."""

from urllib.parse import quote

from .caller import REVISIONS, kv

LEVEL = 8
DIRECTORY = ""
PASSWORD = "recorded password"
# The first half of the data is in the snapshot, the second in the log behind it.
HALVES = {"snapshot": 100, "log": 200}
VALUES = {
    "text": ("text/plain", "Grüße 🦉\n".encode()),
    "json": ("application/json", b'{ "b": 1.50, "a": [true, null, 12345678901234567890], "b": "again" }'),
    "bytes": ("application/octet-stream", bytes(range(256))),
    "empty": ("text/plain", b""),
}
PRODUCTS = [("Red running shoes", 45, "red"), ("Blue walking shoes", 80, "blue"), ("A jacket for running", 60, "blue")]


def write_half(call, half, number):
    """Writes one of everything that a node keeps; returns user -> token."""
    for name, (media_type, value) in VALUES.items():
        call(f"PUT {kv(f'{half}/{name}')}", value, headers={"Content-Type": media_type}, status=201)
    call(f"PUT {kv(half.encode() + bytes([47, 255, 0]))}", b"under a key that is not UTF-8", status=201)
    for version, status in ((b"first", 201), (b"second", 200), (b"third", 200)):
        call(f"PUT {kv(f'{half}/history')}", version, status=status)
    call(f"PUT {kv(f'{half}/deleted')}", b"gone", status=201)
    call(f"DELETE {kv(f'{half}/deleted')}")
    call("POST /v1/bulk", {"items": [{"key": f"{half}/range/{n}", "value": n} for n in range(3)]})
    call(f"DELETE /v1/kv?start={half}/range/1&end={half}/range/9")
    call("POST /v1/incr", {"key": f"{half}/counter", "by": 5}, user="admin", headers={"Idempotency-Key": half})
    call("POST /v1/txn", {"success": [
        {"put": {"key": f"{half}/product/{n}", "value": {"title": title, "price": price + number, "colour": colour},
                 "vector": [number + n, 1, 0.5]}} for n, (title, price, colour) in enumerate(PRODUCTS)]})

    call(f"PUT {kv(f'{half}/ttl')}?ttl=1d", b"for a month", status=201)
    call("POST /v1/touch", {"key": f"{half}/ttl", "ttl": "30d"})
    revision = call(f"PUT {kv(f'{half}/expired')}?ttl=1ms", b"short", status=201)["revision"]
    assert call(f"GET /v1/watch?key={half}/expired&from_revision={revision + 1}&wait=20s")["events"]
    for lease in (number, number + 1):
        call("POST /v1/leases", {"id": lease, "ttl": "7d"}, status=201)
        call(f"PUT {kv(f'{half}/leased/{lease}')}?lease={lease}", b"held", status=201)
    call(f"DELETE /v1/leases/{number + 1}")

    call(f"PUT /v1/roles/{half}", {"read": [f"{half}/"], "write": [f"{half}/own/"], "cluster": ["monitor"]})
    call(f"PUT /v1/users/{half}", {"roles": [half], "password": PASSWORD})
    token, revoked = (call("POST /v1/tokens", {"user": half, "name": name, "ttl": "90d"}, status=201)
                      for name in ("valid", "revoked"))
    call(f"DELETE /v1/tokens/{revoked['id']}")
    return {half: token["token"], f"{half}-revoked": revoked["token"]}


def become_administrator(call, tokens):
    call("PUT /v1/users/admin", {"roles": []})
    tokens["admin"] = call("POST /v1/tokens", {"user": "admin", "ttl": "90d"}, status=201)["token"]
    call("PUT /v1/users/admin", {"roles": ["admin"]})
    call.user = "admin"


def write(call, node, tokens):
    become_administrator(call, tokens)
    tokens |= write_half(call, "snapshot", HALVES["snapshot"])
    call("POST /v1/snapshot")
    tokens |= write_half(call, "log", HALVES["log"])


def read_values(call, **comparison):
    call("GET /v1/kv", **comparison)
    for half, number in HALVES.items():
        for name in VALUES:
            call(f"GET {kv(f'{half}/{name}')}", form="value", **comparison)
        call("POST /v1/search", {"mode": "semantic", "vector": [number + 0.75, 1, 0.5], "limit": 3, "vectors": "wait"},
             **comparison)
    call("GET /v1/search?q=running+shoes&facets=colour", ranked=True, **comparison)


def list_leases_and_users(call):
    for line in ("GET /v1/leases", "GET /v1/roles", "GET /v1/users", "GET /v1/tokens"):
        call(line)


def read_leases_and_users(call):
    list_leases_and_users(call)
    for half, number in HALVES.items():
        call(f"GET /v1/leases/{number}")
        call(f"GET /v1/leases/{number + 1}", status=404)
        call("GET /v1/whoami", user=half)
        call("GET /v1/whoami", user=f"{half}-revoked", status=401)
        call(f"GET {kv(f'{half}/leased/{number}')}", user=half, form="value")
        call(f"PUT {kv(f'{half}/text')}", b"refused", user=half, status=403)
        call("GET /v1/search?q=shoes", user=half, ranked=True)
        call("POST /v1/incr", {"key": f"{half}/counter", "by": 5}, headers={"Idempotency-Key": half})
        call("POST /v1/login", {"user": half, "password": PASSWORD}, user=None, status=201, varies=["*"])
    call("POST /v1/login", {"user": "log", "password": "another password"}, user=None, status=401)
    call("GET /v1/kv", user=None, status=401)


def read_history(call):
    events, revision = [], 0
    while (page := call(f"GET /v1/watch?prefix=&from_revision={revision + 1}&previous=true&wait=0s"))["events"]:
        events, revision = events + page["events"], page["revision"]
    for event in events:
        if event["changes"][0]["key"] in [f"{half}/{name}" for half in HALVES for name in ("history", "deleted")]:
            deleted = event["changes"][0]["kind"] == "delete"
            call(f"GET {kv(event['changes'][0]['key'])}?revision={event['revision']}", status=404 if deleted else 200)
    call("GET /v1/kv?prefix=snapshot/&keys_only=true&revision=11")
    call("GET /v1/watch?prefix=log/&from_revision=1&filter=colour%3Dblue&values=false&wait=0s")
    call("GET /v1/watch?key=log/history&from_revision=1", form="events")
    call("GET /v1/watch?key=snapshot/history", form="events",
         headers={"Accept": "text/event-stream", "Last-Event-ID": "6"})


def read_in_other_ways(call):
    cursor = call("GET /v1/kv?prefix=log/&limit=2&reverse=true")["cursor"]
    call(f"GET /v1/kv?limit=2&cursor={quote(cursor)}")
    call("GET /v1/kv?start=log/j&end=log/q&keys_only=true&consistency=stale")
    for name in ("bytes", "json", "ttl"):
        item = call(f"GET /v1/kv?key=log/{name}", headers={"Accept": "application/json"})
    call(f"HEAD {kv('log/ttl')}")
    call(f"GET {kv('log/ttl')}", headers={"If-None-Match": f'"{item["mod_revision"]}"'}, status=304)
    for query in ("q=running+-shoes", "q=running+-shoes&syntax=query", "q=%22walking+shoes%22&syntax=query", "q=jackte",
                  "q=jackte&typos=0", "q=wal&as_you_type=true", "q=blue&fields=title&prefix=log/&highlights=false",
                  "q=shoes&filter=price%3C200&values=false"):
        call(f"GET /v1/search?{query}", ranked=True)
    call("GET /v1/search?q=running&sort=price:desc&limit=2&offset=1&paged=true", varies=["score"])
    call("POST /v1/search", {"q": "jacket", "mode": "hybrid", "vector": [100, 1, 0.5]}, ranked=True)
    call("GET /healthz", user=None)
    call("GET /readyz", user=None)


def write_more(call):
    created = call("PUT /v1/kv/new", b"1", headers={"If-None-Match": "*"}, status=201)["revision"]
    call("PUT /v1/kv/new", b"2", headers={"If-None-Match": "*"}, status=412)
    call("PUT /v1/kv/new?ttl=2d", b"2", headers={"If-Match": f'"{created}"'})
    call("DELETE /v1/kv/new", headers={"If-Match": f'"{created}"'}, status=412)
    call("PUT /v1/kv/new?ttl=keep", b"3")
    call("POST /v1/incr", {"key": "new", "by": -7})
    call("GET /v1/kv/new")
    call("POST /v1/touch", {"key": "new", "ttl": "never"})
    call("POST /v1/bulk", {"items": [{"key": "b/1", "value": {"base64": "/w=="}}, {"key": "b/2", "value": [1]},
                                     {"key": "b/3", "value": "x", "lease": 100}], "delete": ["log/empty"]})
    operations = [{"put": {"key": "t", "value": "v"}}, {"get": {"key": "t"}}, {"get": {"key": "absent"}},
                  {"incr": {"key": "log/counter"}}, {"touch": {"key": "t", "ttl": "3d"}}, {"delete": {"key": "b/1"}},
                  {"delete_range": {"prefix": "log/range/"}}]
    for _ in ("succeeds", "fails"):
        call("POST /v1/txn", {"compare": [{"key": "t", "target": "exists", "op": "==", "value": False}],
                              "success": operations, "failure": [{"get": {"key": "b/2"}}]})
    call("POST /v1/leases/renew", {"leases": [100, 101, 200]})
    call("DELETE /v1/leases/100")
    call("POST /v1/leases", {"ttl": "1d"}, status=201, varies=["lease"])
    call("DELETE /v1/kv?prefix=snapshot/product/")
    call("DELETE /v1/kv/new")
    call("PUT /v1/users/log", {"roles": []})
    call("DELETE /v1/roles/log")
    call("DELETE /v1/users/log")
    call("GET /v1/kv?keys_only=true")
    call("GET /v1/search?q=shoes", ranked=True)


def ask_wrongly(call):
    as_json_value = {"Content-Type": "application/json"}
    call("GET /v1/nothing", status=404)
    call("DELETE /v1/kv/absent")
    call("POST /v1/kv/t", b"", status=405)
    call("GET /v1/kv?limt=1", status=400)
    call("DELETE /v1/kv?prefix=", status=400)
    call("PUT /v1/kv/t", b"{", headers=as_json_value, status=400)
    call("PUT /v1/kv/t", b"\xff", headers={"Content-Type": "text/plain"}, status=400)
    call("PUT /v1/kv/t?ttl=soon", b"v", status=400)
    call("PUT /v1/kv/t?lease=999", b"v", status=409)
    call("POST /v1/bulk", b"{}", status=415)
    call("POST /v1/bulk", {"items": [{"key": "t", "value": "v", "vector": [1]}]}, status=400)
    call("POST /v1/incr", {"key": "t"}, status=409)
    call("POST /v1/incr", {"key": "other"}, headers={"Idempotency-Key": "log"}, status=422)
    call("POST /v1/leases", {"id": 200, "ttl": "1d"}, status=409)
    call("GET /v1/search?q=%28a&syntax=query", status=400)
    call("GET /v1/kv/t", headers={"Host": "elsewhere.example"}, status=421)


def read_without_writing(call):
    """Every node of a cluster can be asked this in turn."""
    call.user = "admin"
    read_values(call)
    list_leases_and_users(call)
    # Not by a watch, whose pages end where each node's own snapshot does.
    for revision in range(1, call("GET /v1/kv?limit=1")["revision"]):
        for half in HALVES:
            call(f"GET /v1/kv?start={half}/d&end={half}/i&revision={revision}")


def ask_everything(call, opening):
    if opening == "backup-into-running-cluster":
        read_values(call, varies=REVISIONS)
        call("GET /v1/leases")
        return
    call.user = "admin"
    read_values(call)
    read_leases_and_users(call)
    if opening == "backup-as-new-cluster":
        call("PUT /v1/kv/new", b"1", status=201)
        return
    read_history(call)
    read_in_other_ways(call)
    write_more(call)
    ask_wrongly(call)
    call("GET /v1/cluster", varies=["*"])
    call("GET /metrics", form="metrics")
    call("POST /v1/snapshot", varies=["*"])
    # Last, because its correction changes the revisions of all later writes.
    answer = call.ask(request := {"line": "PUT /v1/kv/fragment", "user": "admin", "body": "cd",
                                  "headers": {"Content-Range": "bytes 2-3/4"}})
    call.exchanges.append({"request": request, "answer": answer})
