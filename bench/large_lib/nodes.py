"""What the parts measure: the load, memory and disk, and starts."""

# mypy: allow-untyped-calls

import http.client
import time
from collections.abc import Iterable
from pathlib import Path

from against_lib import processor
from compare_lib.systems import Troupe, resident_bytes
from support.cluster import Node  # type: ignore[import]

Figures = dict[str, tuple[float, ...]]  # by title; a second number is shown in parentheses

PATIENCE_SECONDS = 900
# The allocator returns freed memory within ten seconds, and the text index is saved when writes pause.
REST_SECONDS = 12
VERSION_CHARGE = 64  # what the logical bytes count for each value, beside its key and itself
SETTINGS = {"log": {"level": "info"}}


def wait_served(node: Node, target: str) -> None:
    end = time.monotonic() + PATIENCE_SECONDS
    while node.alive_or_fail() and time.monotonic() < end:
        try:
            if node.request("GET", target, timeout=70).status == 200:
                return
        except (OSError, http.client.HTTPException):
            pass  # it does not listen yet
        time.sleep(0.02)
    raise RuntimeError(f"{node.id} does not serve {target}; its log:\n{node.process.log()}")


def wait_searches(node: Node) -> None:
    """Until its index contains every write that was answered."""
    wait_served(node, "/readyz")
    wait_served(node, "/v1/search?q=anything&limit=1&timeout=60s")


def times_logged(node: Node, text: str) -> int:
    return int(node.log_path.read_bytes().count(text.encode()))


def load(system: Troupe, items: Iterable[tuple[str, object]], count: int) -> Figures:
    """Through one connection, in batches; until all nodes have indexed them."""
    began, before = time.monotonic(), sum(map(processor.seconds, system.pids()))
    system.port = system.cluster.leader().http_port
    system.put(items)
    for node in system.cluster.nodes:
        wait_searches(node)
    seconds, cpu = time.monotonic() - began, sum(map(processor.seconds, system.pids())) - before
    return {
        "loaded and indexed, values a second": (count / seconds,),
        "CPU time of a node for each, µs": (cpu / count / len(system.pids()) * 1e6,),
    }


def data_bytes(node: Node, count: int) -> int:
    """Of keys and values, none of which was overwritten."""
    return int(node.metrics()["troupe_memory_logical_bytes"]) - count * VERSION_CHARGE


def peak_bytes(pid: int) -> int:
    lines = Path(f"/proc/{pid}/status").read_text(encoding="ascii").splitlines()
    return next(int(line.split()[1]) * 1024 for line in lines if line.startswith("VmHWM:"))


def beside(size: int, data: int) -> tuple[float, float]:
    return size / 1e6, size / data


def sizes(system: Troupe, count: int) -> Figures:
    """Of the largest node, at rest."""
    time.sleep(REST_SECONDS)
    nodes = system.cluster.nodes
    data = data_bytes(nodes[0], count)
    index = max(int(node.metrics()["troupe_search_text_bytes"]) for node in nodes)
    return {
        "keys and values, MB": (data / 1e6,),
        "resident memory, MB (times that)": beside(max(map(resident_bytes, system.pids())), data),
        "resident memory at its peak": beside(max(map(peak_bytes, system.pids())), data),
        "the text index, by its own count": beside(index, data),
    }


def start(node: Node, title: str) -> Figures:
    """Starts a node that is down."""
    began = time.monotonic()

    def so_far() -> tuple[float, float]:
        return time.monotonic() - began, processor.seconds(node.process.pid)

    node.start()
    wait_served(node, "/readyz?for=kv")
    reads = so_far()
    wait_searches(node)
    return {f"{title}: until reads, s (CPU s)": reads, f"{title}: until searches": so_far()}


def restart(node: Node) -> Figures:
    began = time.monotonic()
    if (code := node.terminate(PATIENCE_SECONDS)) != 0:
        raise RuntimeError(f"{node.id} ended with code {code}; its log:\n{node.process.log()}")
    return {"clean stop, s": (time.monotonic() - began,), **start(node, "restart")}
