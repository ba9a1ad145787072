"""A watch begins at its call: later writes of its client are among its events, or it raises an error."""

import asyncio
import gc
import socket
import threading
from typing import Any, List

import pytest
from fake_server import FakeServer
from test_client import unavailable
from test_event_loops import run  # noqa: F401
from test_watch import answer, asked, put

from troupe import AsyncDatabaseClient, DatabaseClient, Forbidden, Unavailable


def methods(server: FakeServer) -> List[str]:
    return [method for method, _, _ in server.requests]


def test_a_watch_begins_between_the_writes_around_its_call(client: Any, server: FakeServer) -> None:
    """The asyncio client gets this call outside of its event loop."""
    client.set("a", "before")
    watch = client.watch("a", timeout=0)
    client.set("a", "after")
    assert list(watch) == []
    assert asked(server)[1:] == ["prefix=a&wait=0ms", "", "prefix=a&wait=0ms&from_revision=2"]


def test_a_blocking_watch_has_begun_when_its_call_returns(server: FakeServer) -> None:
    with DatabaseClient(server.address) as db:
        db.watch(key="a", from_revision=1)
        db.watch(key="a")
        assert asked(server) == ["key=a&wait=0ms"]


def test_a_write_does_not_overtake_a_slow_start(run: Any, server: FakeServer) -> None:  # noqa: F811
    async def use() -> None:
        async with AsyncDatabaseClient(server.address) as db:
            server.script.append(("slow", 0.2))
            watch = db.watch("a", timeout=0)
            await db.set("a", 1)
            assert [event async for event in watch] == []

    run(use())
    assert methods(server) == ["GET", "PUT", "GET"] and asked(server)[-1].endswith("from_revision=1")


def test_an_asyncio_watch_begins_without_being_awaited(run: Any) -> None:  # noqa: F811
    async def use() -> None:
        asked_for: asyncio.Future[bytes] = asyncio.get_running_loop().create_future()

        async def read(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            asked_for.set_result(await reader.readline())
            writer.close()

        async with await asyncio.start_server(read, "127.0.0.1", 0) as node:
            async with AsyncDatabaseClient("127.0.0.1", node.sockets[0].getsockname()[1]) as db:
                db.watch("a")
                assert b"/v1/watch" in await asyncio.wait_for(asked_for, 5)

    run(use())


def test_the_iteration_raises_the_error_of_the_start_and_can_then_begin_again(client: Any, server: FakeServer) -> None:
    server.script += [("answer", 403, {}, b""), ("normal",), answer(1), answer(2, (2, [put("a", "x", 2)]))]
    watch = client.watch("a")
    assert client.set("a", 1) == 1
    with pytest.raises(Forbidden):
        next(watch)
    assert next(watch).revision == 2


def test_a_write_passes_a_start_that_takes_too_long_and_the_watch_reports_it(server: FakeServer) -> None:
    async def use() -> None:
        async with AsyncDatabaseClient(server.address, timeout=4) as db:
            written = threading.Event()
            server.script.append(("until", written))
            watch = db.watch("a", timeout=0)
            assert await db.set("a", 1) == 1
            written.set()
            with pytest.raises(Unavailable, match="may have missed"):
                await watch.__anext__()

    asyncio.run(use())


def test_an_outage_after_the_start_is_not_taken_for_the_absence_of_events(connect: Any, server: FakeServer) -> None:
    with connect(server.address, timeout=0.5) as db:
        watch = db.watch("a", timeout=0)
        db.set("a", 1)
        server.script += [unavailable("1")] * 10
        with pytest.raises(Unavailable):
            list(watch)


def test_a_start_that_ended_with_its_event_loop_is_repeated_before_a_write(server: FakeServer) -> None:
    db = AsyncDatabaseClient(server.address)

    async def begin() -> Any:
        return db.watch("a", timeout=0)

    async def use(watch: Any) -> None:
        async with db:
            await db.set("a", 1)
            assert [event async for event in watch] == []

    asyncio.run(use(asyncio.run(begin())))
    assert asked(server)[-1].endswith("from_revision=1")


@pytest.mark.parametrize("turns", range(8))
def test_closing_the_watch_or_the_client_leaves_no_task(run: Any, turns: int) -> None:  # noqa: F811
    async def use(port: int) -> None:
        async with AsyncDatabaseClient("127.0.0.1", port, timeout=300) as db:
            closed = db.watch("a")
            step = asyncio.ensure_future(closed.__anext__())
            db.watch("never iterated")
            for _ in range(turns):
                await asyncio.sleep(0)
            closed.close()
            with pytest.raises(StopAsyncIteration):
                await asyncio.wait_for(step, 5)
        assert asyncio.all_tasks() == {asyncio.current_task()}

    with socket.create_server(("127.0.0.1", 0)) as frozen:
        run(use(frozen.getsockname()[1]))
    gc.collect()
