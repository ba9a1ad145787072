"""POST /mcp and `troupe mcp`. The official client plays the cases of tests/javascript/mcp/cases.mjs."""

import json
import os
import socket
import subprocess

import pytest
from support.access import ask, manage, new_user, start_with_access_control
from support.cli import INVALID, Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until
from support.ports import free_port
from support.programs import CHECKOUT, MODEL_DIR, program

SETTINGS = {"mcp": {"allow_writes": True}, "embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}
LIST = {"jsonrpc": "2.0", "id": 1, "method": "tools/list"}
transports = pytest.mark.parametrize("stdio", [False, True], ids=["http", "stdio"])


def with_model(cluster):
    wait_until(lambda: cluster.nodes[0].status()["search"]["model"], 30, "the model is the cluster's")
    return cluster


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("open"), size=1, settings=SETTINGS) as made:
        yield with_model(made.start())


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("guarded"), size=1, settings=SETTINGS) as made:
        with_model(start_with_access_control(made))
        manage(made, "PUT /v1/kv/open/1", {"title": "open report"}, 201)
        manage(made, "PUT /v1/kv/secret/1", {"title": "secret report", "salary": 1}, 201)
        yield made


def play(case, cluster, stdio, token=None):
    relay = [program("troupe")] if stdio else []
    command = ["node", CHECKOUT / "tests/javascript/mcp/cases.mjs", case, cluster.nodes[0].url + "/mcp", *relay]
    environment = {**os.environ, **({"TROUPE_TOKEN": token} if token else {})}
    done = subprocess.run(command, capture_output=True, text=True, env=environment, timeout=90, check=False)
    assert (done.returncode, done.stdout) == (0, "passed\n"), done.stderr


@transports
def test_every_tool_works_with_the_official_client(cluster, stdio):
    play("writer", cluster, stdio)


@transports
def test_tools_are_limited_to_the_permissions_of_the_token(guarded, stdio):
    play("writer", guarded, stdio, new_user(guarded, read=["notes/"], write=["notes/"])["token"])
    reader = new_user(guarded, read=["open/"])
    play("reader", guarded, stdio, reader["token"])
    line = "audit: by={user}/{id} was refused: the user {user} may not write the key".format(**reader)
    wait_until(lambda: line in guarded.nodes[0].process.log(), 20, "the audit line")
    play("stranger", guarded, stdio)
    play("stranger", guarded, stdio, "wrong")


def test_mcp_refuses_foreign_origins_and_hosts_and_counts_the_refusals(cluster):
    node, refused = cluster.nodes[0], 'troupe_http_requests_total{code="4xx",route="mcp"}'
    before = node.metrics()[refused]
    ask(node, None, "POST /mcp", LIST, 403, {"Origin": "https://other.example"})
    ask(node, None, "POST /mcp", LIST, 421, {"Host": "other.example"})
    assert node.metrics()[refused] == before + 2


def test_a_semantic_search_in_a_collection_of_client_vectors_suggests_text_mode(guarded):
    manage(guarded, "PUT /v1/collections/photos", {"client_vectors": {"dimension": 2}}, None)
    search = {"name": "search", "arguments": {"collection": "photos", "query": "lake", "mode": "semantic"}}
    answer = manage(guarded, "POST /mcp", {**LIST, "method": "tools/call", "params": search})
    assert "come from clients; use the mode text" in answer["result"]["content"][0]["text"]


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    names = ["Steel kettle", "Glass kettle", "Teapot", "Dome tent", "Down sleeping bag", "Summer sleeping bag",
             "Skipping rope with a bag", "Desk lamp", "Garden hose", "Wool socks", "Chess set", "Bicycle pump"]
    items = [{"key": name, "value": {"name": name, "price": 100 - number, "shelf": number // 3}}
             for number, name in enumerate(names)]
    with Cluster(tmp_path_factory.mktemp("shop"), size=1, settings=SETTINGS) as made:
        node = with_model(made.start()).nodes[0]
        ask(node, None, "POST /v1/bulk", {"items": items}, 200)
        yield lambda **arguments: ask(node, None, "POST /mcp", {
            **LIST, "method": "tools/call", "params": {"name": "search", "arguments": arguments},
        }, 200)["result"]["structuredContent"]


@pytest.mark.parametrize("mode", [None, "text", "hybrid"])
def test_totals_and_facets_are_those_of_the_values_with_all_the_words(shop, mode):
    found = shop(query="kettle", facets=["shelf"], mode=mode)
    assert (found["total"], len(found["hits"])) == (2, 2)
    assert [(one["value"], one["count"]) for one in found["facets"]["shelf"]] == [(0, 2)]
    assert shop(query="sleeping bag", mode=mode)["total"] == 2
    assert shop(query="sleeping bag", sort="price", mode=mode)["hits"][0]["key"] == "Summer sleeping bag"


def test_one_call_sums_by_buckets_and_says_which_facets_are_cut(shop):
    found = shop(limit=0, facets=[{"field": "shelf", "by": 2, "stats": ["price"], "zone": ""}, "name"])
    assert [(one["value"], one["stats"]["price"]["sum"]) for one in found["facets"]["shelf"]] == [(0, 585), (2, 549)]
    assert (found["hits"], found["total"], found["facets_cut"]) == ([], 12, {"name": 12})
    assert shop(query="cheap kettle", limit=0, mode="text")["total"] == 0


@pytest.mark.parametrize("order", [{}, {"query": "row", "sort": "rank"}], ids=["plain", "sorted"])
def test_a_cursor_takes_over_where_offsets_end_and_leads_to_the_last_match(make_cluster, order):
    node = make_cluster(size=1).start().nodes[0]
    keys = [f"{number:05}" for number in range(10_120)]
    # The last values are so long that the tool cuts their pages.
    items = [{"key": key, "value": {"rank": int(key), "text": "row " * (200 if int(key) > 9_900 else 1)}}
             for key in keys]
    ask(node, None, "POST /v1/bulk", {"items": items}, 200)
    found, position = [], {"offset": 9_950}
    while position:
        call = {"name": "search", "arguments": {**order, **position, "limit": 100}}
        page = ask(node, None, "POST /mcp", {**LIST, "method": "tools/call", "params": call}, 200)["result"]
        page = page["structuredContent"]
        found += [hit["key"] for hit in page["hits"]]
        position = {name: page[member] for name, member in (("offset", "next_offset"), ("cursor", "cursor"))
                    if member in page}
    assert found == keys[9_950:]


def test_partial_matches_are_returned_as_similar_or_with_a_warning(shop):
    assert shop(query="steel kettle")["similar"][0]["key"] == "Glass kettle"
    found = shop(query="something to water the flowers with")
    assert found["hits"][0]["key"] == "Garden hose" and found["total"] < 12
    assert "no value has" in found["warnings"][0]
    assert "merely the nearest" in shop(query="zzzqqq", limit=3)["warnings"][0]
    cheap = shop(query="sleeping bag", filter="price<95")
    assert (cheap["total"], cheap["similar"][0]["key"]) == (0, "Skipping rope with a bag")
    plain, with_article = (shop(query=words, sort="price") for words in ("sleeping bag", "a sleeping bag"))
    assert [hit["key"] for hit in with_article["hits"]] == [hit["key"] for hit in plain["hits"]]
    assert "use the mode hybrid" in shop(query="irrigation", sort="price")["warnings"][-1]
    assert shop(query=" ")["total"] == shop()["total"] == 12
    assert "some of them" in shop(query="cheap kettle", sort="price")["warnings"][0]


def test_tools_are_read_only_by_default_and_mcp_can_be_disabled(make_cluster):
    default, off = (make_cluster(size=1, settings=one).start().nodes[0] for one in ({}, {"mcp": {"enabled": False}}))
    tools = ask(default, None, "POST /mcp", LIST, 200)["result"]["tools"]
    assert [tool["annotations"]["readOnlyHint"] for tool in tools] == [True] * 4
    assert "[mcp]" in ask(off, None, "POST /mcp", LIST, 404)["detail"]


def test_the_relay_sets_the_headers_of_the_protocol_version_and_skips_a_node_that_is_down(cluster):
    meta = {"io.modelcontextprotocol/protocolVersion": "2026-07-28", "io.modelcontextprotocol/clientCapabilities": {}}
    call = {**LIST, "method": "tools/call", "params": {"name": "collections", "_meta": meta}}
    urls = f"127.0.0.1:{free_port()},{cluster.nodes[0].url}"
    said = Cli(peers(cluster)).ok("mcp", urls, stdin=f"{{\n\n{json.dumps(call)}".encode())
    broken, answered = map(json.loads, said.splitlines())
    assert (broken["error"]["code"], answered["result"]["structuredContent"]["collections"]) == (-32700, [])


def test_the_relay_fails_over_from_a_node_that_hangs(cluster):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        urls = f"127.0.0.1:{silent.getsockname()[1]},{cluster.nodes[0].url}"
        said = Cli(peers(cluster))("--timeout", "3s", "mcp", urls, stdin=f"{json.dumps(LIST)}\n".encode() * 2)[1]
    assert ["result" in json.loads(line) for line in said.splitlines()] == [False, True]


def test_the_relay_never_uses_the_peer_port(guarded):
    cli = Cli(peers(guarded))
    assert "URL" in cli.refused("mcp", code=INVALID)
    assert "error" in json.loads(cli("--timeout", "1s", "mcp", peers(guarded)[0], stdin=json.dumps(LIST).encode())[1])
