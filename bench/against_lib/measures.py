"""The measurements of bench/against. Each function is a generator that starts a cluster of one build and measures one thing per step, so
that two builds can alternate. A step yields {name: value}. Names of rates end in "/s"; for all other values less is better."""

import time
from statistics import mean

from compare_lib import wrk
from compare_lib.systems import NO_INDEX, TEXT_INDEX, resident_bytes, wait_indexed
from support.deadline import wait_until

from . import parts, processor

CONNECTIONS = (1, 64, 256)
CONNECTIONS_BY_PART = 64  # the load whose processor time is also measured by thread
WARM_UP_S = 0.5  # a load runs this long before it is measured,
HANDSHAKE_S = 0.02  # and this much longer for each connection with TLS


def requests(build, options):
    """Measures puts and gets without an index."""
    with build.cluster(NO_INDEX) as system:
        system.load(options.keys)
        for operation in ("put", "get"):
            for connections in CONNECTIONS:
                name = f"{operation}, {connections} connection{'s' if connections > 1 else ''}"
                yield _load(system, name, connections, options.seconds, ["troupe", operation, options.keys])
        yield {"new connection, ms": _connection_ms(system.leader)}


def many_keys(build, options):
    """Measures memory and restarts. A killed follower has restarted when it answers linearizable reads."""
    with build.cluster(NO_INDEX) as system:
        system.load(options.memory_keys)
        first, second = (node for node in system.cluster.nodes if node is not system.leader)
        yield {"start from the log, s": _restart(first)}
        system.compact()
        system.cluster.wait_settled()
        yield {"memory of a node, MB": mean(_memory_mb(node) for node in (system.leader, second))}
        yield {"start from a snapshot, s": _restart(second), "memory after that start, MB": _memory_mb(second)}


def searches(build, options):
    """Measures the text index: the time from the first put until all texts can be found, then searches for words in them."""
    texts = options.texts
    with build.cluster(TEXT_INDEX) as system:
        before, started = _processor_seconds(system), time.monotonic()
        system.load(len(texts), texts.__getitem__)
        wait_indexed(system.leader)
        yield {"indexing, texts/s": len(texts) / (time.monotonic() - started), **_costs("indexing", system, system.leader, before, len(texts))}
        yield _load(system, "search, 64 connections", 64, options.seconds, [options.paths_file], "paths.lua")


def _load(system, name, connections, seconds, arguments, script="requests.lua"):
    """Sends requests to the leader. Returns their rate and the processor time per request."""
    for _ in range(3):
        leader = system.cluster.leader()
        term = leader.status()["term"]
        with wrk.running(leader.url, connections, arguments, script, system.token) as client:
            # wrk prepares the requests of one thread after the other, which can take longer than the warm-up.
            wait_until(lambda node=leader: node.metrics()["troupe_http_connections"] > connections, 60, "wrk has connected")
            time.sleep(WARM_UP_S + (connections * HANDSHAKE_S if system.cluster.tls else 0))
            first, began = _answered(leader), time.monotonic()
            before, parts_before, client_before = _processor_seconds(system), _seconds_by_part(system), processor.seconds(client)
            time.sleep(seconds)
            count, took = _answered(leader) - first, time.monotonic() - began
            costs = _costs(name, system, leader, before, count)
            if connections == CONNECTIONS_BY_PART and script == "requests.lua":
                costs |= _costs_by_part(name, system, leader, parts_before, count)
                costs[f"{name}: wrk, µs"] = (processor.seconds(client) - client_before) / count * 1e6
        if system.cluster.leader().status()["term"] == term:
            return {f"{name}, /s": count / took, **costs}
    raise RuntimeError(f"{name}: the leader changed three times; the machine is too busy to measure anything")


def _answered(node):
    return sum(count for name, count in node.metrics().items() if name.startswith("troupe_http_requests_total"))


def _connection_ms(node, count=50):
    """The loads do not include this: connecting, the handshake if there is one, and an answer that needs no work."""
    began = time.monotonic()
    for _ in range(count):
        node.request("GET", "/healthz")
    return (time.monotonic() - began) / count * 1000


def _processor_seconds(system):
    return {node.id: processor.seconds(node.process.pid) for node in system.cluster.nodes}


def _costs(name, system, leader, before, count):
    """Returns the processor time per request, in microseconds, of the leader and of an average follower."""
    spent = {node: (after - before[node]) / count * 1e6 for node, after in _processor_seconds(system).items()}
    of_leader = spent.pop(leader.id)
    return {f"{name}: leader, µs": of_leader, f"{name}: follower, µs": mean(spent.values())}


def _seconds_by_part(system):
    return {node.id: parts.seconds(node.process.pid) for node in system.cluster.nodes}


def _costs_by_part(name, system, leader, before, count):
    """Returns the same as _costs, for each part of a node."""
    spent = {}
    for node, after in _seconds_by_part(system).items():
        for part, value in after.items():
            role = "leader" if node == leader.id else "follower"
            spent.setdefault(f"{name}: {role}, {part}, µs", []).append((value - before[node].get(part, 0.0)) / count * 1e6)
    return {part: mean(values) for part, values in spent.items()}


def _memory_mb(node):
    return resident_bytes(node.process.pid) / 1e6


def _restart(node):
    node.kill()
    started = time.monotonic()
    node.start().wait_ready(120)
    return time.monotonic() - started
