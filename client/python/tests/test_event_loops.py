"""The asyncio client on the standard event loop and on uvloop: calls, TLS and cancellation."""

import asyncio
import ssl

import pytest
from fake_server import FakeServer
from test_client import closed_port

from troupe import AsyncDatabaseClient, Unavailable


@pytest.fixture(params=["asyncio", "uvloop"])
def run(request):
    """Runs a coroutine, and fails if the loop reports an error that nobody has handled."""
    loop = pytest.importorskip(request.param, reason="deploy/install-dependencies --tests installs it").new_event_loop()
    reported = []
    loop.set_exception_handler(lambda _, context: reported.append(context))
    yield loop.run_until_complete
    loop.close()
    assert reported == []


def test_calls_reuse_and_replace_connections(run, server):
    async def use():
        async with AsyncDatabaseClient(nodes=[f"127.0.0.1:{closed_port()}", server.address]) as db:
            await db.set("k", "x" * 1_000_000)
            assert len(await db.get("k")) == 1_000_000 and server.connections == 1
            server.script += [("close",), ("apply_then_drop",)]
            assert [await db.set("k", number) for number in range(3)] == [2, 3, 4]
        with pytest.raises(Unavailable):
            await AsyncDatabaseClient("127.0.0.1", closed_port(), timeout=0.2).get("k")

    run(use())


def test_tls_works_only_with_a_trusted_certificate(run, certificate):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    server = FakeServer(ssl_context=context)

    async def use():
        address, trusting = f"https://localhost:{server.port}", ssl.create_default_context(cafile=certificate)
        async with AsyncDatabaseClient(address, ssl_context=trusting) as db:
            await db.set("k", 1)
            assert await db.get("k") == 1 and server.connections == 1
        with pytest.raises(Unavailable, match="CERTIFICATE_VERIFY_FAILED"):
            await AsyncDatabaseClient(address).get("k")

    try:
        run(use())
    finally:
        server.stop()


@pytest.mark.parametrize("listening", [True, False])
def test_a_watch_can_be_cancelled_at_any_iteration_of_the_event_loop(run, server, listening):
    async def watch(db):
        async for _ in db.watch("a"):
            pass

    async def survives(turns):
        async with AsyncDatabaseClient("127.0.0.1", server.port if listening else closed_port()) as db:
            task = asyncio.ensure_future(watch(db))
            for _ in range(turns):
                await asyncio.sleep(0)
            task.cancel()
            await asyncio.wait({task}, timeout=3)
            return not task.cancelled()

    assert [turns for turns in range(15) if run(survives(turns))] == []


def test_two_loops_each_keep_their_connection(server):
    db, loops = AsyncDatabaseClient(server.address), [asyncio.new_event_loop() for _ in range(2)]
    for loop in loops * 5:
        loop.run_until_complete(db.get("k"))
    assert server.connections == 2
    loops[0].run_until_complete(db.close())
    loops[1].run_until_complete(asyncio.sleep(0))
    loops[1].run_until_complete(db.get("k"))
    assert server.connections == 3, "closing in one loop has closed the connection of the other"
    loops[1].run_until_complete(db.close())
    for loop in loops:
        loop.close()
