"""The Python clients with signed tokens that a function supplies, against a real node."""

import threading
import time
import types
from concurrent.futures import ThreadPoolExecutor

import pytest
from blocking import BlockingAsyncClient
from support.access import new_user, start_with_access_control
from support.cluster import Cluster
from support.signed_tokens import FEATURE_LEVEL, Signer, new_signer

from troupe import Conflict, DatabaseClient, Forbidden, NotFound, SigningKey, Unauthenticated, token_source

OWN = [f"t/{number}" for number in (0, 2, 4, 6, 8)]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("python-tenants"), size=1, settings={"limits": {"range_items": 2}}) as made:
        start_with_access_control(made).wait_feature_level(FEATURE_LEVEL)
        yield made


@pytest.fixture(params=[DatabaseClient, BlockingAsyncClient], ids=["blocking", "asyncio"])
def connect(cluster, request):
    return lambda token: request.param(nodes=cluster.addresses, timeout=20, token=token)


@pytest.fixture
def admin(cluster, connect):
    with connect(cluster.token) as db:
        db.delete_range("t/")
        db.bulk_set({f"t/{number}": {"name": "lamp", "own": number % 2 == 0} for number in range(10)})
        yield db


def test_signing_keys_are_added_listed_and_removed(cluster, admin, connect):
    signer = Signer(new_user(cluster, read=["t/"])["user"], "2024?#%")
    admin.put_signing_key(signer.user, signer.key_id, signer.public_key.encode())
    assert SigningKey(signer.user, signer.key_id, "EdDSA", signer.public_key) in admin.signing_keys()
    with pytest.raises(Conflict):
        admin.put_signing_key(signer.user, signer.key_id, Signer("other").public_key)
    with connect(lambda: signer.sign(["t/"], "own=true", sub="acme")) as db:
        assert {"subject": "acme", "filter": "own=true"}.items() <= db.whoami()["signed_token"].items()
        admin.remove_signing_key(signer.user, signer.key_id)
        with pytest.raises(Unauthenticated, match="no signing key"):
            db.whoami()
    with pytest.raises(NotFound):
        admin.remove_signing_key(signer.user, signer.key_id)


def test_a_scan_and_a_watch_give_a_true_copy_although_the_pages_show_different_revisions(cluster, admin):
    signer = new_signer(cluster)
    # The wrapper of the asyncio client would read all pages at once.
    with DatabaseClient(nodes=cluster.addresses, token=lambda: signer.sign(["t/"], "own=true")) as db:
        revision = db.revision()
        with pytest.raises(Forbidden):
            next(db.scan("t/", revision=revision))
        items = db.scan("t/")
        copy = dict([next(items)])
        admin.bulk_set({"t/0": {"own": False}, "t/1": {"own": True}, "t/8": {"own": False}, "t/9": {"own": True}})
        copy.update(items)
        assert list(copy) == ["t/0", "t/2", "t/4", "t/6", "t/9"]
        for event in db.watch("t/", from_revision=revision + 1, timeout=0):
            if event.kind == "put":
                copy[event.key] = event.value
            else:
                copy.pop(event.key, None)
        assert copy == {key: value for key, value in admin.scan("t/") if value["own"]}
        assert db.count("t/") == 5
        assert list(db.scan("t/", keys_only=True, reverse=True, limit=3)) == ["t/9", "t/6", "t/4"]


def test_the_pages_of_a_search_go_on_with_new_tokens(cluster, admin, connect, monkeypatch):
    signer, tokens = new_signer(cluster), []
    # By this clock an hour passes with each token, so that every page needs a new one.
    readings = iter(range(0, 1_000_000, 3_600))
    clock = types.SimpleNamespace(time=lambda: time.time() + next(readings), monotonic=time.monotonic)
    monkeypatch.setattr(token_source, "time", clock)

    def token():
        tokens.append(signer.sign(["t/"], "own=true", jti=str(len(tokens))))
        return tokens[-1]

    with connect(token) as db:
        assert sorted(hit.key for page in db.search_pages("lamp", limit=2) for hit in page) == OWN
    assert len(tokens) == 3


def test_a_watch_goes_on_after_its_token_has_expired(cluster, admin, connect):
    signer, renewed = new_signer(cluster), threading.Event()
    tokens = [signer.sign(["t/"], "own=true"), signer.sign(["t/"], "own=true", seconds=3)]

    def token():
        if len(tokens) == 1:
            renewed.set()
        return tokens.pop()

    with connect(token) as db, ThreadPoolExecutor(1) as thread:
        event = thread.submit(next, db.watch("t/", from_revision=admin.revision() + 1, timeout=30))
        assert renewed.wait(30)
        admin.bulk_set({"t/1": {"own": False}, "t/3": {"own": True}})
        assert event.result().key == "t/3"
