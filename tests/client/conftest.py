import pathlib
import sys

import pytest

# Helpers that start and stop real nodes.
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "client" / "python"))
pytest.register_assert_rewrite("support.cli", "support.cluster", "support.deadline")
pytest_plugins = ["support.side_by_side"]


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """A cluster of one node, for all tests of a file."""
    from support.cluster import Cluster

    with Cluster(tmp_path_factory.mktemp("cli"), size=1) as made:
        yield made.start()


@pytest.fixture
def cli(node):
    from support.cli import Cli, peers

    return Cli(peers(node))
