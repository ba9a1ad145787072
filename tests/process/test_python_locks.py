"""Locks, elections, leases and rate limits of the Python client under faults, with a real node."""

import asyncio
import os
import pathlib
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from blocking import BlockingAsyncClient
from support.cluster import Cluster
from support.deadline import wait_until

import troupe
from troupe import AsyncDatabaseClient, DatabaseClient, InvalidRequest, NotAcquired, Put


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("python-locks"), size=1) as made:
        made.start()
        made.wait_feature_level(6)  # for leases
        yield made


@pytest.fixture(params=[DatabaseClient, BlockingAsyncClient], ids=["blocking", "asyncio"])
def connect(request):
    return request.param


def places(db, folder):
    return list(db.scan(folder, keys_only=True))


def test_threads_that_share_a_lock_object_enter_one_at_a_time(client):
    lock, together, inside, tokens = client.lock("shared"), threading.Barrier(4), [], []

    def take(number):
        together.wait(20)
        with lock:
            inside.append(number)
            assert client.txn([lock.held], [Put("by", number)]) and inside == [number]
            tokens.append(lock.token)
            inside.remove(number)

    with ThreadPoolExecutor(4) as threads:
        for _ in range(5):
            list(threads.map(take, range(4)))
    assert tokens == sorted(set(tokens)) and len(tokens) == 20
    assert places(client, "lock/shared/") == []


def test_a_lock_object_is_not_reentrant_and_excludes_other_threads_even_if_lost(cluster):
    with DatabaseClient(nodes=cluster.addresses) as db, ThreadPoolExecutor(1) as other:
        lock = db.lock("again", timeout=0.2)
        with lock:
            with pytest.raises(InvalidRequest), lock:
                pass
            assert db.delete_range("lock/again/") == 1
            with pytest.raises(NotAcquired):
                other.submit(lock.__enter__).result(20)
        with lock:
            assert not lock.lost


@pytest.mark.parametrize("loop_module", ["asyncio", "uvloop"])
def test_cancelled_tasks_that_share_a_lock_object_do_not_block_the_others(cluster, loop_module):
    db = AsyncDatabaseClient(nodes=cluster.addresses)
    lock, order = db.lock("tasks"), []

    async def take(number):
        async with lock:
            order.append(number)
            with pytest.raises(InvalidRequest):
                await lock.__aenter__()
            assert await db.txn([lock.held], [Put("by", number)]) and order[-1] == number

    async def queued():
        return len([key async for key in db.scan("lock/tasks/")])

    async def main():
        async with db:
            async with db.lock("tasks"):
                tasks = [asyncio.ensure_future(take(number)) for number in range(5)]
                while await queued() < 2:
                    pass
                tasks[0].cancel()  # it waits in the cluster
                tasks[2].cancel()  # it waits for the object
            await asyncio.gather(tasks[1], *tasks[3:])
            assert order == [1, 3, 4] and tasks[0].cancelled() and tasks[2].cancelled()
            assert await queued() == 0

    loop = pytest.importorskip(loop_module).new_event_loop()
    try:
        loop.run_until_complete(asyncio.wait_for(main(), 30))
    finally:
        loop.close()


def test_a_lease_object_cannot_be_entered_twice_at_once(cluster):
    async def main():
        async with AsyncDatabaseClient(nodes=cluster.addresses) as db:
            lease = db.lease()
            first, second = await asyncio.gather(lease.__aenter__(), lease.__aenter__(), return_exceptions=True)
            await lease.__aexit__()
            assert first is lease and isinstance(second, InvalidRequest)

    asyncio.run(main())


def test_a_leader_learns_that_its_key_was_deleted(client):
    with client.election("deleted", "first", ttl=2) as first:
        assert client.delete_range("election/deleted/") == 1
        with client.election("deleted", "second") as second:
            wait_until(lambda: first.lost, 10, "the first leader knows that it does not lead")
            assert not second.lost


FORKING = """
import asyncio, os, sys
from troupe import AsyncDatabaseClient, DatabaseClient
db = DatabaseClient(sys.argv[1])

def parent_checks(child):
    assert os.waitpid(child, 0)[1] == 0
    print(len(list(db.scan("lock/forked/"))), db.get("leased"), flush=True)

def fork(lock, lease):
    if child := os.fork():
        parent_checks(child)
        assert not lock.lost and not lease.lost
    else:
        assert lock.lost and lease.lost and lease.left == 0, "the parent may release them at any time"

def blocking():
    with db.lock("forked") as lock, db.lease() as lease:
        db.set("leased", "there", lease=lease)
        fork(lock, lease)

async def asynchronous():
    other = AsyncDatabaseClient(sys.argv[1])
    lock, lease = await other.lock("forked").__aenter__(), await other.lease().__aenter__()
    db.set("leased", "there", lease=lease.id)
    return lock, lease

async def leave(*held):
    for one in held:
        await one.__aexit__()

if sys.argv[2] == "blocking":
    blocking()
else:
    held = asyncio.run(asynchronous())
    fork(*held)
    asyncio.run(leave(*held))
"""


@pytest.mark.parametrize("kind", ["blocking", "asyncio"])
def test_only_the_process_that_got_a_lock_or_lease_holds_and_releases_it(cluster, kind):
    environment = {**os.environ, "PYTHONPATH": str(pathlib.Path(troupe.__file__).parents[1])}
    command = [sys.executable, "-B", "-c", FORKING, cluster.addresses[0], kind]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=60)
    assert (done.returncode, done.stdout) == (0, "1 there\n"), done.stderr
    with DatabaseClient(nodes=cluster.addresses) as db:
        assert places(db, "lock/forked/") == [] and db.get("leased") is None


def test_a_standby_outlasts_the_loss_of_the_quorum(make_cluster):
    """The outage is longer than the timeout of the clients and the TTL of the candidates."""
    two = make_cluster(size=2).start()
    two.wait_feature_level(6)

    def stand(connect):
        with connect(nodes=two.addresses, timeout=1) as db, db.election("standby", ttl=1.5) as term:
            return term.token

    with DatabaseClient(nodes=two.addresses, timeout=20) as db, ThreadPoolExecutor(2) as threads:
        with db.election("standby", ttl=60):
            standbys = [threads.submit(stand, connect) for connect in (DatabaseClient, BlockingAsyncClient)]
            wait_until(lambda: len(places(db, "election/standby/")) == 3, 20, "both wait")
            with db.lease(4) as outage:
                two.nodes[1].kill()
                wait_until(lambda: outage.lost, 20, "the outage has lasted")
                two.nodes[1].start().wait_ready()
        assert len({standby.result(30) for standby in standbys}) == 2


def test_a_lock_and_a_lease_that_were_lost_in_an_outage_are_released(cluster, connect, monkeypatch):
    with connect(nodes=cluster.addresses) as db:
        with db.lock("outage", ttl=600) as lock, db.lease(600) as lease:
            db.set("outage", 1, lease=lease)
            cluster.nodes[0].kill()
            later = troupe.leasing.now() + 601
            monkeypatch.setattr("troupe.leasing.now", lambda: later)
            cluster.nodes[0].start().wait_ready()
            assert lock.lost and lease.lost
        wait_until(lambda: not places(db, "lock/outage/") and db.get("outage") is None, 10, "the keys are gone")


def test_a_release_during_an_outage_is_repeated(cluster, connect):
    with connect(nodes=cluster.addresses, timeout=1) as db:
        with db.lock("repeated", ttl=600):
            cluster.nodes[0].kill()
        cluster.nodes[0].start().wait_ready()
        wait_until(lambda: not places(db, "lock/repeated/"), 20, "the key is gone")


def test_rate_limit_sets_a_ttl_on_a_counter_that_has_none(client):
    assert client.rate_limit("ada", 2, per="1h")
    for written in (0, 1):
        client.set("rate/ada", written)
        assert client.incr("rate/ada", 0) == written and client.get_item("rate/ada").ttl is None
        assert client.rate_limit("ada", 2, per="1h")
        assert 3500 < client.get_item("rate/ada").ttl <= 3600
    assert not client.rate_limit("ada", 2, per="9h")
    assert client.get_item("rate/ada").ttl <= 3600, "a window that has begun is not extended"


def test_a_lease_shows_its_remaining_time(client):
    with client.lease(600) as lease:
        (shown,) = [one for one in client.leases() if one.id == lease.id]
    assert 500 < shown.remaining <= 601


def test_failed_embeddings_are_counted_and_retried(cluster, client):
    cluster.wait_feature_level(9)
    before = client.cluster()
    assert before["search"]["failed"] == 0
    client.retry_embeddings()
    wait_until(lambda: client.cluster()["applied_index"] > before["applied_index"], 10, "the command is applied")
