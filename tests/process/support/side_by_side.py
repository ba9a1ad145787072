"""The pytest plugin of tests/process and tests/client. See docs/internals/testing.md, "Tests side by side"."""

import os
import pathlib
import shutil
import tempfile

import pytest

# The longest files start first, so that none of them runs alone at the end.
LONGEST = ("console", "console_one_node", "nemesis", "slow_links", "manual_examples", "failover", "docs_page",
           "memory_limit", "examples", "etcd_faults", "watch_outages", "cli", "members", "backup", "site")


def pytest_configure(config):
    config.addinivalue_line("markers", "quiet: has a bound on time that busy tests beside it could break")
    config.addinivalue_line("markers", "extended: tests/run runs it only with --all")
    # Nodes index at niceness 5 and embed at 9. Beside other tests at 0 those threads would hardly run.
    if hasattr(config, "workerinput"):
        os.nice(max(0, 5 - os.nice(0)))
    else:
        shared = tempfile.TemporaryDirectory(prefix="troupe-tests-")
        config.add_cleanup(shared.cleanup)
        os.environ["TEST_SHARED_DIRECTORY"] = shared.name  # The workers inherit it.


@pytest.fixture(scope="session")
def shared_directory():
    """All workers of a run have the same one. It is removed at the end of the run."""
    return pathlib.Path(os.environ["TEST_SHARED_DIRECTORY"])


def pytest_collection_modifyitems(items):
    places = {f"test_{name}.py": place for place, name in enumerate(LONGEST)}
    items.sort(key=lambda item: places.get(item.path.name, len(places)))


@pytest.fixture(scope="session", autouse=True)
def small_segments():
    """A new node fills a segment with zeros. At the default of 64 MiB that holds up the syncs of all other nodes."""
    from .cluster import Cluster

    Cluster.storage = {"segment_bytes": "2MiB"}


@pytest.fixture(scope="module", autouse=True)
def remove_files_of_passed_tests(request, tmp_path_factory):
    """When all tests of a module have passed, their folders go: every node reserves 64 MiB.

    pytest can do that itself from 7.3 on (tmp_path_retention_policy); Debian 12 has 7.2.
    """
    folder = tmp_path_factory.getbasetemp()
    failed, present = request.session.testsfailed, set(folder.iterdir())

    def remove():
        if request.session.testsfailed == failed:
            for made in set(folder.iterdir()) - present:
                if not made.is_symlink():  # pytest's own: to the newest folder of each name
                    shutil.rmtree(made)

    # The module's first finalizer runs last. This fixture's own would run while a cluster that the last test did not
    # use is still writing.
    request.node.addfinalizer(remove)
