"""A name in bytes is the same as its text, as for keys."""

import json

import pytest

from troupe import Forbidden

NAMES = pytest.mark.parametrize(
    "name, stored",
    [("é", "%C3%A9"), ("é".encode(), "%C3%A9"), (bytearray(b"a"), "a"), (b"\xff", "%FF"), (7, "7")],
    ids=repr,
)
REFUSED = ("answer", 403, {}, b"{}")


def answer(**members):
    return "answer", 200, {}, json.dumps(members).encode()


@NAMES
@pytest.mark.parametrize("kind", ["lock", "election"])
def test_locks_and_elections_encode_their_name_like_a_key(server, client, kind, name, stored):
    server.script += [answer(lease=1, ttl_ms=60_000), REFUSED, answer(deleted=0)]
    with pytest.raises(Forbidden), getattr(client, kind)(name):
        pass
    assert server.requests[1][1] == f"/v1/kv/{kind}%2F{stored}%2F0000000000000001?lease=1"


@NAMES
def test_leader_and_rate_limit_encode_their_name_like_a_key(server, client, name, stored):
    server.script += [answer(items=[]), REFUSED]
    assert client.leader(name) is None
    with pytest.raises(Forbidden):
        client.rate_limit(name, 1, "1m")
    paths = [path for _, path, _ in server.requests]
    assert paths == [f"/v1/kv?prefix=election%2F{stored}%2F", f"/v1/kv/rate%2F{stored}"]


def test_a_token_and_search_fields_may_be_bytes(server, connect):
    with connect(server.address, token=b"secret\n") as db:
        db.search("a", fields=[b"title"])
    assert server.requests[0][2]["Authorization"] == "Bearer secret" and server.searches[0]["fields"] == ["title"]
