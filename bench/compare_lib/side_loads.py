"""What idle watchers and keys that end cost the writes of others: the same cluster of troupe, without and with them."""

import time

from support.watchers import idle_watchers

from . import wrk
from .systems import NO_INDEX, KeptConnection, Troupe, resident_bytes
from .watches import WRITERS

IDLE_WATCHERS = 10_000
ENDING_KEYS = 1_000_000
BULK = 10_000
LOADING_SECONDS = 20  # until the first key ends
ENDING_SECONDS = 2  # of puts, from then on


def _puts(system, seconds, options):
    return wrk.run(system.url(), WRITERS, seconds, [system.name, "put", str(options.keys)])


def _watchers(system, options):
    yield "idle puts", "without", _puts(system, options.seconds, options).rate
    with idle_watchers(system.port, (f"key=idle-{number}" for number in range(IDLE_WATCHERS))):
        yield "idle puts", "with", _puts(system, options.seconds, options).rate


def _watcher_memory(system, _):
    yield "idle memory", "without", resident_bytes(system.leader.process.pid) / 1e6
    with idle_watchers(system.port, (f"key=idle-{number}" for number in range(IDLE_WATCHERS))):
        yield "idle memory", "with", resident_bytes(system.leader.process.pid) / 1e6


def _ends(system, options):
    connection, end = KeptConnection(system.port), time.monotonic() + LOADING_SECONDS
    for first in range(0, ENDING_KEYS, BULK):
        ttl = f"{(end - time.monotonic() + first / ENDING_KEYS) * 1000:.0f}ms"
        connection.post("/v1/bulk", {"items": [{"key": f"end-{number:012d}", "value": "v", "ttl": ttl} for number in range(first, first + BULK)]})
    system.compact()  # or a snapshot would begin during one of the measurements
    yield "ending p99", "without", _puts(system, ENDING_SECONDS, options).p99_ms
    if time.monotonic() > end:
        raise RuntimeError("the keys have ended before they were measured; the machine is too busy")
    while system.leader.request("GET", f"/v1/kv/end-{0:012d}").status == 200:
        time.sleep(0.02)
    yield "ending p99", "with", _puts(system, ENDING_SECONDS, options).p99_ms


def measure(options):
    """Yields (measurement, "without" or "with", value)."""
    for part in (_watcher_memory, _watchers, _ends):
        with Troupe(options.folder / Troupe.name, {**NO_INDEX, "limits": {"connections": IDLE_WATCHERS + 1_000}}) as system:
            system.cluster.wait_feature_level(6)
            system.load(options.keys)
            yield from part(system, options)
