"""Puts or gets over HTTP at a cluster's leader. The node counts them, since wrk's own rate includes its start."""

# mypy: allow-untyped-calls

import contextlib
import time
from collections.abc import Iterator

from support.deadline import wait_until  # type: ignore[import]

from . import wrk
from .systems import Troupe

WARM_UP_S = 0.3
HANDSHAKE_S = 0.02  # more for each connection with TLS


def answered(system: Troupe) -> float:
    metrics = system.leader.metrics()
    return float(sum(count for name, count in metrics.items() if name.startswith("troupe_http_requests_total")))


def connections(system: Troupe) -> float:
    return float(system.leader.metrics()["troupe_http_connections"])


@contextlib.contextmanager
def running(system: Troupe, operation: str, callers: int, keys: int, watchers: int = 0) -> Iterator[None]:
    """The load has warmed up when the block begins. `watchers`: the connections that the leader has besides."""
    with wrk.running(system.leader.url, callers, ["troupe", operation, keys], "requests.lua", system.token):
        wait_until(lambda: connections(system) > callers + watchers, 60, "wrk has connected")
        time.sleep(WARM_UP_S + (callers * HANDSHAKE_S if system.cluster.tls else 0))
        yield


def rate(system: Troupe, operation: str, callers: int, keys: int, seconds: float, watchers: int = 0) -> float:
    """Returns when the cluster is at rest again."""
    system.settle()
    with running(system, operation, callers, keys, watchers):
        first, began = answered(system), time.monotonic()
        time.sleep(seconds)
        found = (answered(system) - first) / (time.monotonic() - began)
    system.settle()
    return found
