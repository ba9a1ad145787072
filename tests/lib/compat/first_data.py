"""What 0.1.0 stored, in data format 1: values, their history, vectors of clients and idempotency keys."""

from .basic_data import HALVES, PRODUCTS, VALUES
from .caller import kv

DIRECTORY = ""
OPENINGS = ("data-directory",)
EMBEDDING = {"maker": "client", "name": "recorded@1", "dimension": 3, "metric": "l2"}


def write_once(call, half):
    return call("POST /v1/bulk", {"items": [{"key": f"{half}/once", "value": 1}]}, headers={"Idempotency-Key": half})


def write_half(call, half, number):
    for name, (media_type, value) in VALUES.items():
        call(f"PUT {kv(f'{half}/{name}')}", value, headers={"Content-Type": media_type}, status=201)
    call(f"PUT {kv(half.encode() + bytes([47, 255, 0]))}", b"under a key that is not UTF-8", status=201)
    for version, status in ((b"first", 201), (b"second", 200)):
        call(f"PUT {kv(f'{half}/history')}", version, status=status)
    call(f"PUT {kv(f'{half}/deleted')}", b"gone", status=201)
    call(f"DELETE {kv(f'{half}/deleted')}")
    write_once(call, half)
    call("POST /v1/txn", {"success": [
        {"put": {"key": f"{half}/product/{n}", "value": {"title": title, "price": price + number, "colour": colour},
                 "vector": [number + n, 1, 0.5]}} for n, (title, price, colour) in enumerate(PRODUCTS)]})


def write(call, node, tokens):
    write_half(call, "snapshot", HALVES["snapshot"])
    call("POST /v1/snapshot")
    write_half(call, "log", HALVES["log"])


def ask_everything(call, opening):
    newest = call("GET /v1/kv")["revision"]
    for revision in range(1, newest):
        call(f"GET /v1/kv?revision={revision}")
    for half, number in HALVES.items():
        for name in VALUES:
            call(f"GET {kv(f'{half}/{name}')}", form="value")
        call("POST /v1/search", {"mode": "semantic", "vector": [number + 0.75, 1, 0.5], "limit": 3, "vectors": "wait"})
        write_once(call, half)
    call("GET /v1/search?q=shoes&filter=colour%3Dblue", ranked=True)
    call("PUT /v1/kv/new", b"1", status=201)
