import contextlib
import fcntl
import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "client" / "python"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
# At the end: some test files there have the names of test files here.
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "client" / "python" / "tests"))

# Makes pytest show the values of assertions that fail in these modules, too.
pytest.register_assert_rewrite("support.cluster", "support.deadline", "support.etcd_clients", "support.followers")
pytest_plugins = ["support.side_by_side", "support.small_disks"]


@pytest.fixture
def make_cluster(tmp_path):
    """make_cluster(size=3, settings=None, environment=None): a cluster that ends with the test."""
    from support.cluster import Cluster

    made = []

    def make(**options):
        cluster = Cluster(tmp_path / f"cluster{len(made)}", **options)
        made.append(cluster)
        return cluster

    yield make
    for cluster in made:
        cluster.__exit__()


@pytest.fixture
def own_network():
    """For tests that add interfaces: Chromium fails its requests when those of its network namespace change."""
    from long.kubernetes.loopback import only_loopback
    from long.nemesis.network import CannotIsolate

    with contextlib.ExitStack() as stack:
        try:
            stack.enter_context(only_loopback())
        except (CannotIsolate, FileNotFoundError) as error:
            pytest.skip(f"cannot make network namespaces here: {error}")
        yield


@pytest.fixture(params=["blocking", "asyncio"])
def client(cluster, request):
    """Each of the Python clients in turn, with an empty store in the `cluster` of the test's module."""
    from blocking import BlockingAsyncClient

    from troupe import DatabaseClient

    kind = DatabaseClient if request.param == "blocking" else BlockingAsyncClient
    with kind(nodes=cluster.addresses, timeout=20) as db:
        db.bulk_delete(db.scan(keys_only=True))
        yield db


@pytest.fixture(scope="module")
def postgres():
    from support.postgres import Postgres

    with Postgres() as server:
        yield server


@pytest.fixture
def followed(postgres, make_cluster):
    """A new database of the module's PostgreSQL server, and a new node for its followers."""
    from support.followers import Followed

    with Followed(postgres, make_cluster(size=1).start()) as made:
        yield made


@pytest.fixture(scope="session")
def archive(shared_directory):
    """The unpacked archive, for reading. The first worker that needs it assembles it for all."""
    from support.archive import assemble

    with open(shared_directory / "archive.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (shared_directory / "troupe").exists():
            assemble(shared_directory / "unfinished").rename(shared_directory / "troupe")
    return shared_directory / "troupe"


@pytest.fixture
def values_in_memory(monkeypatch):
    """For a test that needs complete snapshot files, or sizes of that mode."""
    monkeypatch.delenv("TEST_VALUE_CACHE", raising=False)
