"""One node with the bundled model, which the tests share under names of their own."""

import uuid
from collections.abc import Iterator

import pytest
from support.cluster import Cluster
from support.programs import MODEL_DIR

from troupe import DatabaseClient


@pytest.fixture(scope="session")
def db(tmp_path_factory: pytest.TempPathFactory) -> Iterator[DatabaseClient]:
    settings = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}
    with Cluster(tmp_path_factory.mktemp("node"), 1, settings) as cluster:
        with DatabaseClient(nodes=cluster.start().addresses, timeout=30) as client:
            yield client


@pytest.fixture
def name() -> str:
    return uuid.uuid4().hex
