"""Processor time of the parts of a node, by thread."""

from collections import defaultdict

from . import threads

SHARED = "scheduled actors and network"
# CAF calls the threads of its scheduler and its middleman caf.multiplexer; later commits run both on troupe-actors.
PARTS = {"troupe-http": "HTTP server", "troupe-actors": SHARED, "caf.multiplexer": SHARED}
OTHERS = "log writer, indexer and others"


def seconds(pid):
    """Returns {part: processor time in seconds}."""
    found = defaultdict(float)
    for thread in threads.of(pid).values():
        found[PARTS.get(thread.name.split()[0], OTHERS)] += thread.seconds
    return found
