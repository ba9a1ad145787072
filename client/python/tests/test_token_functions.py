"""A function as the token of a client: when it is called, and what becomes of its errors."""

import asyncio
import base64
import itertools
import json
import math
import threading
import time
import types
from concurrent.futures import ThreadPoolExecutor

import pytest
from test_fork import Child
from test_names import answer

from troupe import AsyncDatabaseClient, DatabaseClient, InvalidRequest, OutcomeUnknown, Unauthenticated, Unavailable
from troupe import token_source

REFUSED = ("answer", 401, {}, b'{"type":"urn:troupe:problem:unauthenticated","detail":"the token expired"}')


def jwt_of(claims):
    return "e30." + base64.urlsafe_b64encode(json.dumps(claims).encode()).decode().rstrip("=") + ".c2ln"


def supplying(*outcomes):
    """Makes a function that returns or raises these in turn, and then returns t1, t2 and so on."""
    left = itertools.chain(outcomes, (f"t{number}" for number in itertools.count(1)))

    def supply():
        outcome = next(left)
        if isinstance(outcome, Exception):
            raise outcome
        return outcome

    return supply


def sent(server):
    return [headers["Authorization"].removeprefix("Bearer ") for _, _, headers in server.requests]


@pytest.mark.parametrize("first, kept", [
    *((jwt_of({"sub": "é???>>>", "exp": 1000 + life}), kept)
      for life, kept in ((900, 840), (90, 30), (30, 10), (4, 2), (-500, 10))),
    *((other, math.inf) for other in ("stored", "a.b.c", jwt_of({"exp": "soon"}), jwt_of([]), jwt_of({}))),
])
def test_a_token_is_kept_until_shortly_before_its_end(server, connect, monkeypatch, first, kept):
    clock = types.SimpleNamespace(time=lambda: now, monotonic=time.monotonic)
    monkeypatch.setattr(token_source, "time", clock)
    with connect(server.address, token=supplying(first)) as db:
        for now in (1000, 1000 + min(kept, 1e9) - 0.1, 1000 + min(kept, 1e9)):
            db.get("k")
    assert sent(server) == [first, first, first if kept == math.inf else "t1"]


def test_a_request_that_gets_401_is_sent_once_more_with_a_new_token(server, connect):
    with connect(server.address, token=supplying()) as db:
        server.script.append(REFUSED)
        db.set("k", 1)
        server.script += [REFUSED, REFUSED]
        with pytest.raises(Unauthenticated, match="expired"):
            db.get("k")
    assert sent(server) == ["t1", "t2", "t2", "t3"]
    assert len({headers["Idempotency-Key"] for _, _, headers in server.requests[:2]}) == 1


def test_a_write_whose_answer_was_lost_stays_unknown_after_a_401(server, connect):
    server.script += [("apply_then_drop",), REFUSED]
    with connect(server.address, token=supplying("t0", KeyError())) as db, pytest.raises(OutcomeUnknown):
        db.set("k", 1)


@pytest.mark.parametrize("outcome, error", [
    (OSError("the backend is down"), OSError), (None, Unauthenticated), ("", Unauthenticated), (" \n", Unauthenticated),
    ({"token": "t"}, Unauthenticated), ("t\r\nHost: other", InvalidRequest),
])
def test_a_failure_of_the_function_reaches_the_caller_and_nothing_is_sent(server, connect, outcome, error):
    with connect(server.address, token=supplying(outcome, outcome)) as db:
        with pytest.raises(error):
            db.get("k")
        watch = db.watch("k")
        with pytest.raises(error):
            next(watch)
        db.get("k")
    assert sent(server) == ["t1"]


def test_a_login_replaces_the_function_without_calling_it(server, connect):
    server.script += [REFUSED, answer(token="own", id="1", expires="2024-06-01T12:00:00Z")]
    with connect(server.address, token=supplying(KeyError())) as db:
        with pytest.raises(Unauthenticated):
            db.login("ada", "wrong")
        db.login("ada", "right")
        db.get("k")
    assert [headers.get("Authorization") for _, _, headers in server.requests] == [None, None, "Bearer own"]


def test_a_lease_is_renewed_again_after_a_failure_of_the_function(server, connect):
    renewed = threading.Event()
    server.script += [answer(lease=1, ttl_ms=3000), REFUSED]
    supply = supplying("t0", OSError())

    def token():
        if (result := supply()) == "t1":
            renewed.set()
        return result

    with connect(server.address, token=token) as db, db.lease(3):
        assert renewed.wait(30)


def test_threads_share_one_call_also_after_a_401(server):
    calls, all_arrived = [], threading.Barrier(4)

    class Gathering(list):
        """Keeps the server from answering until each thread has sent its request."""

        def append(self, request):
            super().append(request)
            all_arrived.wait(30)

    server.requests = Gathering()
    server.script += [REFUSED] * 4

    def token():
        calls.append(None)
        time.sleep(0.1)  # No other thread may call it meanwhile.
        return "same"

    with DatabaseClient(server.address, timeout=60, token=token) as db, ThreadPoolExecutor(4) as threads:
        list(threads.map(db.get, "abcd"))
    assert (len(calls), len(server.requests)) == (2, 8)


def test_a_call_that_hangs_in_one_thread_stops_neither_later_requests_nor_a_child_process(server):
    entered, over = threading.Event(), threading.Event()

    def token():
        if not entered.is_set():
            entered.set()
            over.wait(60)
        return "t"

    with DatabaseClient(server.address, timeout=1, token=token) as db, ThreadPoolExecutor(1) as thread:
        thread.submit(db.get, "k")
        assert entered.wait(30)
        child = Child(lambda: db.get("k", "absent"))
        try:
            db.get("k")
        except Unavailable as error:  # It has waited for the first call, unless the fork took long.
            assert "token function" in str(error)
        assert (db.get("k", "absent"), child.result()) == ("absent", "absent")
        over.set()


def test_tasks_share_the_outcome_of_an_async_function_although_the_first_is_cancelled(server):
    async def main():
        outcomes = asyncio.Queue()

        async def token():
            return supplying(await outcomes.get())()

        async with AsyncDatabaseClient(server.address, token=token) as db:
            for outcome in (OSError(), "t"):
                first, *others = [asyncio.create_task(db.get(key)) for key in "abc"]
                await asyncio.sleep(0)
                first.cancel()
                outcomes.put_nowait(outcome)
                expected = None if outcome == "t" else outcome
                assert await asyncio.gather(*others, return_exceptions=True) == [expected] * 2

    asyncio.run(main())
    assert sent(server) == ["t", "t"]


def test_an_async_function_that_hangs_is_called_again_after_the_timeout(server):
    async def main():
        token = supplying(asyncio.get_running_loop().create_future())
        async with AsyncDatabaseClient(server.address, timeout=1, token=token) as db:
            with pytest.raises(Unavailable, match="token function"):
                await db.get("k")
            await db.get("k")

    asyncio.run(main())
    assert sent(server) == ["t1"]


def test_the_blocking_client_refuses_an_async_function():
    with pytest.raises(InvalidRequest, match="AsyncDatabaseClient"):
        DatabaseClient(token=asyncio.sleep)
