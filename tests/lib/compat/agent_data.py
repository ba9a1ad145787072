"""Data and requests that came with 0.5.0: values on disk, collections with client vectors, and LangGraph's threads."""

import subprocess

from support import langgraph

from .caller import REVISIONS, kv
from .indexed_data import MERGE_PATCH

LEVEL = 22
DIRECTORY = "agents"
STORAGE = {"values": "disk"}
HALVES = ("snapshot", "log")
DIMENSION = 64  # Smaller vectors would stay in memory.


def axis(number):
    return [int(place == number) for place in range(DIMENSION)]


def interrupt_a_thread(node, thread):
    """Runs the release's agent, with the release's adapter, until it waits for the user's consent."""
    source = node.build.parents[1]
    (agent,) = (*source.glob("tests/*/integrations/agent.py"), *source.glob("tests/integrations_lib/agent.py"))
    command = [langgraph.python(), agent, node.address, "blocking"]
    said = subprocess.run(command, input=f"{thread}: order a kettle\n", env=langgraph.environment(source),
                          stdout=subprocess.PIPE, text=True, timeout=300, check=True).stdout
    assert said == "sure?\n", said


def write_half(call, node, half):
    call(f"PUT /v1/collections/{half}", {"client_vectors": {"dimension": DIMENSION, "metric": "l2"}})
    call("POST /v1/bulk", {"items": [
        {"key": f"{half}/{n}", "value": {"name": name, "about": f"All about the {name}. " * 20}, "vector": axis(n),
         "further_vectors": [axis(n + 10)]}
        for n, name in enumerate(("lamp", "chair", "table", "shelf"))]})
    call(f"PATCH {kv(f'{half}/1')}", {"stock": 2}, headers=MERGE_PATCH)
    call("POST /v1/search/delete", {"collection": half, "filter": "name=shelf"})
    call(f"PUT /v1/collections/pages-{half}", {"html_text": True})
    call(f"PUT {kv(f'pages-{half}/1')}", b'<p class="teaser">A repair desk</p>' * 10, status=201,
         headers={"Content-Type": "text/plain"})
    interrupt_a_thread(node, half)


def write(call, node, tokens):
    write_half(call, node, "snapshot")
    call("POST /v1/snapshot")
    write_half(call, node, "log")
    assert list(node.data_dir.glob("snapshots/*.keys")) and list(node.data_dir.glob("values/*.sst"))


def ask_everything(call, opening):
    call("GET /v1/search?q=lamp", ranked=True, varies=REVISIONS)  # waits for the indexes, whose state is in the answers
    varies = [*REVISIONS, "lease"] if opening == "backup-into-running-cluster" else []
    for half in HALVES:
        call(f"GET /v1/collections/{half}", varies=[*varies, "memory_bytes"])
        call(f"GET /v1/kv?prefix={half}/&vectors=true&vector_format=base64", varies=varies)
        call(f"GET /v1/kv?prefix=threads/{half}/", varies=[*varies, "ttl_ms"])
        for number in (1, 12):
            call("POST /v1/search", {"collection": half, "mode": "semantic", "vector": axis(number), "limit": 1},
                 varies=varies)
        call(f"GET /v1/search?like={half}/0&keys={half}/2&select=name", varies=varies)
        for word in ("teaser", "repair"):
            call(f"GET /v1/search?collection=pages-{half}&q={word}", ranked=True, varies=varies)
        if opening == "data-directory":
            call(f"GET /v1/versions?key={half}/1")
