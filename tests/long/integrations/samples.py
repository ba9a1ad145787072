"""What several tests store."""

import contextlib
from collections.abc import Iterator
from unittest import mock

from langchain_core.embeddings import Embeddings

from troupe import DatabaseClient

#: Texts that mean something in a key, a URL or a filter.
AWKWARD = [
    "a", "a/b", "a/bc", "a%2Fb", "a%", "a/", "/", "*", "a b", " a", 'say "hi"', "it's", "back\\slash\\", "x\" OR *",
    "-a", "42", "true", "null", "now", "2024-06-01", "a?b=c&d#e", "line\nbreak", "nul\0", "Ünï 日本 🎭", "“a”", "[a, b]",
]


class Letters(Embeddings):
    """Counts some letters."""

    def __init__(self, letters: str = "xyz"):
        self.letters = letters

    def embed_documents(self, texts: list[str]) -> list[list[float]]:
        return [self.embed_query(text) for text in texts]

    def embed_query(self, text: str) -> list[float]:
        return [text.count(letter) + 0.001 for letter in self.letters]


@contextlib.contextmanager
def at_most_requests(db: DatabaseClient, most: int) -> Iterator[None]:
    with mock.patch.object(db._transport, "call", wraps=db._transport.call) as call:
        yield
    assert 0 < call.call_count <= most
