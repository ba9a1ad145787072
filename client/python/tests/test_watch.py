"""Watching with a fake server: the chain of requests, lost nodes, and what the events look like."""

import json

import pytest
from test_client import closed_port, unavailable

from troupe import Compacted, Event, InvalidRequest, Item, Unavailable


def put(key, value, revision):
    return {"kind": "put", "key": key, "value": value, "media_type": "text/plain", "create_revision": 1, "mod_revision": revision, "version": 2}  # fmt: skip


def answer(revision, *events):
    shown = [{"revision": at, "changes": changes} for at, changes in events]
    body = json.dumps({"revision": revision, "events": shown}).encode()
    return ("answer", 200, {"Content-Type": "application/json"}, body)


def asked(server):
    return [path.partition("?")[2] for _, path, _ in server.requests]


def test_events_come_in_order_and_without_gaps(client, server):
    server.script.append(answer(4, (3, [put("a", "x", 3), {"kind": "delete", "key": {"base64": "/w=="}}]), (4, [put("a", "y", 4)])))
    server.script.append(answer(9))
    server.script.append(answer(10, (10, [{"kind": "expire", "key": "a", "match": "ends"}])))
    watch = client.watch("", from_revision=2)
    assert watch.revision == 1
    assert next(watch) == Event(3, "put", "a", "x", create_revision=1, version=2)
    assert watch.revision == 1, "there is another event of revision 3"
    assert next(watch) == Event(3, "delete", b"\xff") and watch.revision == 3
    assert next(watch).value == "y" and watch.revision == 4
    assert next(watch) == Event(10, "expire", "a", match="ends") and watch.revision == 10
    assert asked(server) == ["prefix=&wait=1000ms" + f"&from_revision={at}" for at in (2, 5, 10)]


def test_the_parameters(client, server):
    previous = {**put("a b", "old", 2), "create_revision": 1}
    server.script.append(answer(3, (3, [{**put("a b", "new", 3), "previous": previous}])))
    (event,) = client.watch(key="a b", filter="price<20", values=False, previous=True, timeout=0)
    assert event.previous == Item("a b", "old", mod_revision=2, create_revision=1, version=2)
    assert asked(server)[0] == "key=a%20b&filter=price%3C20&values=false&previous=true&wait=0ms"
    with pytest.raises(InvalidRequest):
        client.watch("a", key="b")


def test_a_watch_outlives_its_node(server, second, connect):
    with connect(nodes=[server.address, second.address], timeout=3) as db:
        server.script.append(answer(3, (3, [put("a", "x", 3)])))
        server.script += [("drop",)] * 2  # on the connection that was open, and on a new one
        second.script.append(answer(4, (4, [put("a", "y", 4)])))
        watch = db.watch("a")
        assert [next(watch).revision, next(watch).revision] == [3, 4]
        assert asked(second)[0] == "prefix=a&wait=1000ms&from_revision=4"


def test_a_watch_learns_where_it_begins_before_it_waits(client, server):
    server.script += [answer(3), answer(4, (4, [put("a", "y", 4)]))]
    assert next(client.watch("a")).revision == 4
    assert asked(server) == ["prefix=a&wait=0ms", "prefix=a&wait=1000ms&from_revision=4"]


def test_a_watch_stays_at_its_node_until_that_refuses(server, second, connect):
    """Only this node keeps changes for it beyond a compaction."""
    with connect(nodes=[server.address, second.address], timeout=3) as db:
        server.script += [answer(3), answer(3), unavailable("1")]
        second.script.append(answer(4, (4, [put("a", "y", 4)])))
        assert next(db.watch("a", from_revision=4)).revision == 4
        assert len(server.requests) == 3


def test_a_watch_waits_for_an_absent_cluster_only_after_it_was_there(server, connect):
    with connect(nodes=[server.address], timeout=0.3) as db:
        server.script.append(answer(3, (3, [put("a", "x", 3)])))
        server.script += [unavailable("1")] * 2
        server.script.append(answer(4, (4, [put("a", "y", 4)])))
        assert [event.revision for _, event in zip(range(2), db.watch("a"))] == [3, 4]
    with connect(port=closed_port(), timeout=0.3) as db, pytest.raises(Unavailable):
        next(db.watch("a"))


def test_compaction_says_where_to_go_on(client, server):
    body = b'{"type":"urn:troupe:problem:compacted","title":"t","status":410,"detail":"gone","revision":40}'
    server.script.append(("answer", 410, {"Content-Type": "application/problem+json"}, body))
    with pytest.raises(Compacted) as caught:
        next(client.watch("a", from_revision=1))
    assert caught.value.revision == 40


def test_an_iteration_with_a_timeout_can_go_on(client, server):
    server.script += [answer(3)] * 2  # for the call, and for the first iteration
    server.script.append(answer(4, (4, [put("a", "x", 4)])))
    server.script.append(answer(4))
    watch = client.watch("a", timeout=0)
    assert list(watch) == []
    assert [event.revision for event in watch] == [4]
    watch.close()
    assert list(watch) == [] and len(server.requests) == 4
