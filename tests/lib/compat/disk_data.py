"""Data and requests that came with 0.7.0, the feature levels 25 to 30. The node keeps its values on disk."""

from support.signed_tokens import NEW_KEYS, Signer

from .caller import REVISIONS, kv

LEVEL = 30
DIRECTORY = "disk"
STORAGE = {"values": "disk"}
HALVES = ("snapshot", "log")
JSON_PATCH = {"Content-Type": "application/json-patch+json"}
TICKETS = [("Printer jams", "2026-01-31T23:30:00Z", 1.5), ("Printer is silent", "2026-02-01T08:00:00Z", 2),
           ("Screen flickers", "2026-02-14T12:00:00Z", 0.25), ("Lost password", "2026-03-01T09:00:00Z", 4)]


def write_records(call, half):
    call(f"PUT /v1/collections/{half}", {"fields": ["subject^2", "text"]}, headers={"If-None-Match": "*"})
    call(f"PUT /v1/collections/{half}", {"synonyms": ["monitor, screen"]})  # keeps the fields
    call("POST /v1/bulk", {"items": [
        {"key": f"{half}/{n}", "vector": [n, len(half), 1],
         "value": {"subject": subject, "text": f"{subject}, again. " * 40, "at": at, "hours": hours, "comments": []}}
        for n, (subject, at, hours) in enumerate(TICKETS)]})
    call(f"PATCH {kv(f'{half}/0')}", [{"op": "add", "path": "/comments/-", "value": {"author": "ada", "inner": True}},
                                      {"op": "incr", "path": "/hours", "value": 0.25}], headers=JSON_PATCH)
    call(f"PATCH {kv(f'{half}/1')}", [{"op": "test", "path": "/hours", "value": 3}], headers=JSON_PATCH, status=409)
    call(f"PUT {kv(f'{half}/2')}", {"subject": "Refused, because the vector would be lost"}, status=409)
    call(f"PUT {kv(f'{half}/3')}?vector=drop", {"subject": "Found password", "text": "It was on a note. " * 40})


def write_other_values(call, half):
    call(f"PUT {kv(f'other/{half}/bytes')}", bytes(range(256)) * 4, status=201,
         headers={"Content-Type": "application/octet-stream"})
    call(f"PUT {kv(f'other/{half}/ttl')}?ttl=30d", b"for a month " * 50, status=201)
    call(f"PUT {kv(f'other/{half}/ttl')}?ttl=keep", b"for the same month " * 50)
    call(f"PUT {kv(f'other/{half}/deleted')}", b"gone " * 100, status=201)
    call(f"DELETE {kv(f'other/{half}/deleted')}")
    call(f"PUT {kv(f'other/{half}/stock')}", 10, status=201)
    call("POST /v1/txn", {"compare": [{"key": f"other/{half}/stock", "target": "value", "op": ">", "value": 9}],
                          "success": [{"put": {"key": f"other/{half}/stock", "value": 9}}]})


def write_signing_keys(call, half):
    call(f"PUT /v1/roles/{half}", {"read": [f"{half}/"]}, headers={"If-None-Match": "*"})
    call(f"PUT /v1/users/{half}", {"roles": [half]}, headers={"If-None-Match": "*"})
    for algorithm in NEW_KEYS:
        signer = Signer(half, algorithm.lower(), algorithm)
        call(f"PUT {signer.path}", {"public_key": signer.public_key})
    removed = Signer(half, "removed")
    call(f"PUT {removed.path}", {"public_key": removed.public_key})
    call(f"DELETE {removed.path}")


def write_half(call, half):
    write_records(call, half)
    write_other_values(call, half)
    write_signing_keys(call, half)


def write(call, node, tokens):
    write_half(call, "snapshot")
    call("POST /v1/snapshot")
    write_half(call, "log")
    assert list(node.data_dir.glob("snapshots/*.keys")) and list(node.data_dir.glob("values/*.sst"))


def ask_everything(call, opening):
    call("GET /v1/search?q=printer", ranked=True, varies=REVISIONS)  # waits for the indexes
    is_copy = opening == "backup-into-running-cluster"
    varies = REVISIONS if is_copy else []
    call("GET /v1/kv?vectors=true", varies=[*varies, "ttl_ms"] if is_copy else varies)
    for half in HALVES:
        call(f"GET /v1/collections/{half}", varies=[*varies, "memory_bytes"])
        call(f"GET /v1/search?collection={half}&q=monitor&values=false", ranked=True, varies=varies)
        call("POST /v1/search", {"collection": half, "filter": "comments.{author=ada inner=true}", "select": ["hours"]},
             varies=varies)
        call("POST /v1/search", {"collection": half, "limit": 0,
                                 "facets": [{"field": "at", "by": "month", "stats": ["hours"]}]}, varies=varies)
        if opening == "data-directory":
            for key in (f"{half}/0", f"other/{half}/ttl", f"other/{half}/deleted"):
                call(f"GET /v1/versions?key={key}")
    if not is_copy:
        for line in ("GET /v1/users", "GET /v1/roles", "GET /v1/signing-keys"):
            call(line)
