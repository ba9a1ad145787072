"""A caller's timeout bounds every request of a call, and a call without one waits through outages."""

import contextlib
import json
import socket
import threading
import time

import pytest
from test_client import closed_port, unavailable
from test_watch import answer as events
from test_watch import put

from troupe import MemoryFull, NotAcquired, Unavailable

# The clients below have a timeout of 20 s. A call that takes less than this did not wait for it.
EARLY = 8


def answer(document, status=200):
    return ("answer", status, {"Content-Type": "application/json"}, json.dumps(document).encode())


def queue(*leases):
    """The answer to a scan of the lock x."""
    items = [put(f"lock/x/{lease:016x}", f"holder {lease}", lease) | {"create_revision": lease} for lease in leases]
    return answer({"items": items, "revision": 9})


GRANTED = answer({"lease": 7, "ttl_ms": 600_000, "revision": 1}, 201)
WRITTEN = answer({"revision": 7})


@contextlib.contextmanager
def early():
    began = time.monotonic()
    yield
    assert time.monotonic() - began < EARLY


@pytest.fixture
def frozen():
    with socket.create_server(("127.0.0.1", 0)) as silent:
        yield f"127.0.0.1:{silent.getsockname()[1]}"


@pytest.fixture(params=["refusing", "frozen"])
def dead(request, frozen):
    return frozen if request.param == "frozen" else f"127.0.0.1:{closed_port()}"


def test_a_lock_keeps_its_timeout_with_a_dead_node(connect, dead):
    with connect(dead, timeout=20) as db, early(), pytest.raises(Unavailable), db.lock("x", timeout=0.2):
        pass


def test_a_watch_keeps_its_timeout_with_a_dead_node(connect, dead):
    with connect(dead, timeout=20) as db, early(), pytest.raises(Unavailable):
        list(db.watch("a", timeout=0.2))


def test_a_lock_keeps_its_timeout_when_the_cluster_stops_serving(connect, server):
    server.script += [GRANTED, WRITTEN, queue(3, 7), *[unavailable("0.1")] * 1000]
    with connect(server.address, timeout=20) as db, early(), pytest.raises(NotAcquired, match="holder 3"):
        with db.lock("x", timeout=0.2):
            pass
    assert server.requests[-1][:2] == ("DELETE", "/v1/leases/7")


def test_a_watch_keeps_its_timeout_when_the_cluster_stops_serving(connect, server):
    server.script += [events(3), *[unavailable("0.1")] * 1000]
    with connect(server.address, timeout=20) as db, early():
        assert list(db.watch("a", timeout=0.2)) == []


def test_a_watch_that_begins_in_an_outage_times_out_and_can_go_on(connect, server):
    with connect(server.address, timeout=20) as db, early():
        revision = db.set("a", "x")
        server.script += [("drop",)] * 1000
        watch = db.watch("a", from_revision=revision, timeout=0.2)
        assert list(watch) == []
        # More than one: an abandoned request may still arrive.
        server.script.extendleft([events(revision, (revision, [put("a", "x", revision)]))] * 20)
        assert next(watch).revision == revision


@pytest.mark.parametrize("options", [{"timeout": 0.2}, {"from_revision": 1, "timeout": 0}])
def test_a_watch_reports_an_outage_that_would_hide_events(connect, server, options):
    with connect(server.address, timeout=0.5) as db:
        db.set("a", "x")
        server.script += [("drop",)] * 1000
        with pytest.raises(Unavailable):
            list(db.watch("a", **options))


def test_a_watch_with_a_short_timeout_fails_over_from_a_frozen_node(connect, server, frozen):
    server.script.append(events(4, (4, [put("a", "x", 4)])))
    with connect(nodes=[frozen, server.address], timeout=20) as db:
        assert next(db.watch("a", from_revision=4, timeout=3)).revision == 4


def test_a_short_timeout_does_not_cut_off_events_that_are_arriving(connect):
    body = events(4, (4, [put("a", "x", 4)]))[3]

    def answer_slowly():
        with listener.accept()[0] as connection:
            connection.recv(65536)
            connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % len(body))
            time.sleep(1.3)
            connection.sendall(body)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=answer_slowly, daemon=True).start()
        with connect("127.0.0.1", listener.getsockname()[1], timeout=20) as db:
            assert next(db.watch("a", from_revision=4, timeout=0.1)).revision == 4


def test_a_watch_with_a_timeout_of_zero_waits_for_a_slow_node(connect, server):
    server.script += [events(4, (4, [put("a", "x", 4)])), ("slow", 1.3)]
    server.revision = 9
    with connect(server.address, timeout=20) as db:
        watch = db.watch("a", from_revision=4, timeout=0)
        assert len(list(watch)) == 1 and watch.revision == 9


def test_a_call_times_out_if_name_resolution_hangs(connect, monkeypatch):
    finished = threading.Event()

    def hang(*_, **__):
        finished.wait(20)
        raise socket.gaierror("no answer")

    monkeypatch.setattr("socket.getaddrinfo", hang)
    try:
        with connect("localhost", closed_port(), timeout=0.2) as db, early(), pytest.raises(Unavailable):
            db.get("k")
    finally:
        finished.set()


def test_connecting_counts_towards_the_timeout(connect, server, monkeypatch):
    """Connecting and answering each fit into the timeout, but not together."""
    resolve = socket.getaddrinfo

    def slowly(*arguments, **options):
        time.sleep(0.4)
        return resolve(*arguments, **options)

    monkeypatch.setattr("socket.getaddrinfo", slowly)
    server.script.append(("slow", 0.4))
    with connect("localhost", server.port, timeout=0.6) as db, pytest.raises(Unavailable):
        db.get("k")


def test_a_lock_is_taken_with_a_timeout_of_zero(client, server):
    server.script += [GRANTED, WRITTEN, queue(7), answer({"deleted": 1})]
    with client.lock("x", timeout=0) as lock:
        assert lock.token == 7


def test_a_lock_waits_while_the_cluster_has_no_leader(connect, server):
    """Each refusal takes up the whole time of one call."""
    refusal = unavailable("1")
    server.script += [refusal, GRANTED, refusal, WRITTEN, refusal, queue(7), answer({"deleted": 1})]
    with connect(server.address, timeout=0.7) as db, db.lock("x") as lock:
        assert lock.token == 7 and not lock.lost


def test_a_waiting_lock_queues_again_at_once_in_a_replaced_cluster(client, server):
    def of(cluster, step):
        return (*step[:2], {**step[2], "Troupe-Cluster-Id": cluster}, step[3])

    refusal = answer({"type": "urn:troupe:problem:other-cluster"}, 409)
    server.script += [of("old", GRANTED), of("old", WRITTEN)]
    revoked = answer({"deleted": 1})
    server.script += [of("new", step) for step in (refusal, refusal, GRANTED, WRITTEN, queue(7), revoked)]
    with client.lock("x", timeout=EARLY) as lock:
        assert lock.cluster_id == "new"
    assert [method for method, _, _ in server.requests[2:5]] == ["GET", "DELETE", "POST"]


def test_a_lock_fails_instead_of_waiting_on_a_closed_port_or_full_memory(connect, server):
    with connect("127.0.0.1", closed_port(), timeout=0.2) as db, pytest.raises(Unavailable), db.lock("x"):
        pass
    server.script.append(answer({"type": "urn:troupe:problem:memory-full"}, 507))
    with connect(server.address) as db, pytest.raises(MemoryFull), db.lock("x"):
        pass


def test_a_watch_goes_on_when_its_first_long_poll_ends_in_a_refusal(connect, server):
    server.script += [unavailable("1"), events(4, (4, [put("a", "x", 4)]))]
    with connect(server.address, timeout=0.7) as db:
        assert next(db.watch("a", from_revision=4)).revision == 4


def test_a_watch_yields_no_event_for_a_revision_without_changes(client, server):
    server.script += [events(6, (6, [])), events(7, (7, [put("a", "x", 7)]))]
    assert next(client.watch("a", from_revision=4)).revision == 7
    assert server.requests[1][1].endswith("from_revision=7")
