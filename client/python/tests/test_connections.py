"""Tests of nodes and connections that fail, and of proxies between client and node."""

import contextlib
import json
import socket
import ssl
import threading
import time

import pytest
from fake_server import FakeServer

from troupe import InvalidRequest, MemoryFull, NotFound, OutcomeUnknown, Unavailable
from troupe.http1 import Answer
from troupe.retries import Attempts, Memory, Request
from troupe.settings import settings_of


def problem(status, name):
    body = json.dumps({"type": f"urn:troupe:problem:{name}", "title": "t", "status": status, "detail": name}).encode()
    return ("answer", status, {"Content-Type": "application/problem+json"}, body)


def page(status, **headers):
    """What a proxy says."""
    return ("answer", status, {"Content-Type": "text/html", **headers}, b"<html>no</html>")


def wait_for(condition):
    deadline = time.monotonic() + 10
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.001)


@pytest.fixture
def long_pauses(monkeypatch):
    """Makes the client pause for 3 seconds or more between two attempts. Returns a time that shows that it did not."""
    monkeypatch.setattr("troupe.retries._PAUSE_DEFAULT", 4.0)
    monkeypatch.setattr("troupe.retries._PAUSE_MAX", 4.0)
    return 2.0


def idempotency_keys(server):
    return [headers.get("Idempotency-Key") for _, _, headers in server.requests]


def test_a_closed_idle_connection_is_noticed_before_it_is_used(client, server, long_pauses):
    server.script.extend([("close",), problem(507, "memory-full")])
    client.set("k", 1)
    wait_for(lambda: server.closed == 1)
    started = time.monotonic()
    with pytest.raises(MemoryFull):  # and not OutcomeUnknown: the write was sent once
        client.set("k", 2)
    assert time.monotonic() - started < long_pauses
    assert (len(server.requests), server.connections) == (2, 2)


def test_a_connection_that_closes_under_a_request_is_replaced_without_a_pause(server, connect, long_pauses):
    with connect(server.address, timeout=20) as db:
        db.set("k", 1)
        server.script.append(("drop",))
        started = time.monotonic()
        assert db.get("k") == 1
        assert time.monotonic() - started < long_pauses


@pytest.fixture
def unreachable():
    """An address that does not answer attempts to connect, like that of a machine that is off."""
    with socket.socket() as full:
        full.bind(("127.0.0.1", 0))
        full.listen(0)
        waiting = [socket.socket() for _ in range(4)]
        for one in waiting:
            one.setblocking(False)
            one.connect_ex(full.getsockname())
        yield "127.0.0.1:%d" % full.getsockname()[1]
        for one in waiting:
            one.close()


@pytest.fixture
def frozen():
    """An address that accepts connections and answers nothing, like that of a process that was stopped."""
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        silent.listen(100)
        yield "127.0.0.1:%d" % silent.getsockname()[1]


@pytest.mark.parametrize("dead", ["unreachable", "frozen"])
def test_a_dead_first_node_costs_little(server, connect, dead, request):
    with connect(nodes=[request.getfixturevalue(dead), server.address], timeout=60) as db:
        started = time.monotonic()
        db.set("k", 1)
        assert time.monotonic() - started < 2
        started = time.monotonic()
        db.set("k", 2)
        assert time.monotonic() - started < 0.2, "the node that answered is asked first"


def test_a_slow_node_is_not_taken_for_a_dead_one(server, second, connect):
    server.script.append(("slow", 1))
    with connect(nodes=[server.address, second.address], timeout=20) as db:
        db.set("k", 1)
    assert (len(server.requests), len(second.requests)) == (1, 0)


def test_an_answer_that_never_pauses_ends_at_the_timeout(connect):
    def answer_without_end(listener):
        connection, _ = listener.accept()
        with connection, contextlib.suppress(OSError):
            connection.recv(65536)
            while True:
                connection.sendall(b"HTTP/1.1 102 Processing\r\n\r\n" * 10_000)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=answer_without_end, args=[listener], daemon=True).start()
        started = time.monotonic()
        with pytest.raises(Unavailable, match="timed out"):
            connect("127.0.0.1", listener.getsockname()[1], timeout=0.3).get("k")
        assert time.monotonic() - started < 4


def test_writes_go_on_when_the_cluster_remembers_no_more_idempotency_keys(client, server, long_pauses):
    status, headers, body = problem(503, "idempotency-full")[1:]
    server.script.append(("answer", status, {**headers, "Retry-After": "10"}, body))
    started = time.monotonic()
    for number in range(3):
        client.set("k", number)
    assert time.monotonic() - started < long_pauses
    assert [key is not None for key in idempotency_keys(server)] == [True, False, False, False]
    server.script.append(("apply_then_drop",))
    with pytest.raises(OutcomeUnknown):
        client.set("k", 3)
    assert server.revision == 4, "without a key, a write is not sent again"


def test_a_write_that_may_have_been_applied_keeps_its_key(server, connect):
    server.script.append(("apply_then_drop",))
    server.script.extend([problem(503, "idempotency-full")] * 3)
    with connect(server.address, timeout=5) as db:
        assert db.set("k", 1) == 1
    assert server.revision == 1
    assert len(set(idempotency_keys(server))) == 1 and None not in idempotency_keys(server)


def test_without_idempotency_keys_a_write_is_sent_once(server, connect):
    with connect(server.address, idempotency_keys=False, timeout=5) as db:
        server.script.append(problem(503, "no-leader"))
        db.set("k", 1)
        assert len(server.requests) == 2, "a refused write is certainly not applied, and is sent again"
        for lost in (("apply_then_drop",), problem(504, "outcome-unknown"), page(502)):
            server.script.append(lost)
            before = len(server.requests)
            with pytest.raises(OutcomeUnknown):
                db.incr("n")
            assert len(server.requests) == before + 1
        server.script.append(("drop",))
        assert db.get("k") == 1, "reads are sent again"
    assert set(idempotency_keys(server)) == {None}


@pytest.mark.parametrize("status", [502, 503, 504])
def test_a_proxy_does_not_know_whether_a_write_was_applied(server, connect, status):
    with connect(server.address, timeout=0.4) as db:
        server.script.append(page(status))
        assert db.set("k", 1) == 1
        assert len(set(idempotency_keys(server))) == 1
        server.script.extend([page(status)] * 1000)
        with pytest.raises(OutcomeUnknown):
            db.set("k", 2)
        with pytest.raises(Unavailable):
            db.get("k")


def test_nodes_may_refuse_any_number_of_times():
    settings = settings_of("", None, "a, b", 10, None, None, None, True)
    attempts = Attempts(Request("GET", "/v1/kv/k"), settings, Memory(), now=0)
    for number in range(3000):
        assert attempts.next(now=1).node == number % 2
        assert attempts.answered(Answer(*problem(503, "no-leader")[1:]), now=1) is False


def test_a_refused_write_is_not_sent_again_without_time_for_the_answer():
    attempts = Attempts(
        Request("PUT", "/v1/kv/k", write=True), settings_of("localhost", None, None, 10, None, None, None, True), Memory(), now=0
    )
    assert attempts.next(now=9.95) is not None
    assert attempts.answered(Answer(*problem(503, "no-leader")[1:]), now=9.95) is False
    assert attempts.next(now=9.95) is None
    assert isinstance(attempts.failure(), Unavailable)


def test_a_refusal_after_a_lost_answer_leaves_the_outcome_open(client, server):
    for refusal in (page(401), page(429), problem(421, "foreign-host"), problem(500, "internal")):
        server.script.extend([("apply_then_drop",), refusal])
        with pytest.raises(OutcomeUnknown):
            client.set("k", 1)
    server.script.append(page(401))
    with pytest.raises(InvalidRequest) as caught:
        client.set("k", 1)
    assert caught.value.status == 401
    server.script.append(page(429))
    with pytest.raises(Unavailable):
        client.set("k", 1)


def test_a_wrong_path_is_not_an_absent_key(server, connect):
    server.base = "/db"
    with connect(f"http://{server.address}/bd", timeout=2) as db, pytest.raises(NotFound):
        db.get("k")


def test_a_redirection_names_the_right_address(client, server):
    server.script.append(page(301, Location="https://db.example.com/v1/kv/k"))
    with pytest.raises(InvalidRequest, match="https://db.example.com"):
        client.get("k")


def test_an_untrusted_certificate_is_reported_at_once(connect, certificate):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    server = FakeServer(ssl_context=context)
    try:
        started = time.monotonic()
        with (
            connect(f"https://localhost:{server.port}", timeout=60) as db,
            pytest.raises(Unavailable, match="CERTIFICATE_VERIFY_FAILED"),
        ):
            db.get("k")
        assert time.monotonic() - started < 5
    finally:
        server.stop()
