"""A model that costs next to no CPU time: the tests' embedding endpoint, in a process of its own."""

# mypy: allow-untyped-calls

import contextlib
import time
from collections.abc import Iterator
from multiprocessing.connection import Connection

from support.embedding_endpoint import Endpoint  # type: ignore[import]

from .child import Child

# The delay keeps the embedding of millions of values from becoming a load of its own.
ANSWER_SECONDS = 0.05


def _serve(parent: Connection) -> None:
    def decide(_: object) -> None:
        endpoint.requests.clear()
        time.sleep(ANSWER_SECONDS)

    with Endpoint() as endpoint:
        endpoint.decide = decide
        parent.send(endpoint.settings(passage_bytes="32KiB"))
        parent.recv()


@contextlib.contextmanager
def settings() -> Iterator[dict[str, object]]:
    """Yields the tables of a cluster file that use the model."""
    with Child("the model", _serve) as child:
        yield child.receive()
