"""How the saver writes a checkpoint or a task's result as bytes, which are neither searched nor embedded.

A record is a head in JSON, a zero byte, and the serialiser's output. The head is the serialiser's kind, followed by a
few labels. Most of a state stays the same from one step to the next, so large values are not kept in the record. They
are cut into chunks, which are named by their hashes and stored once for a thread. The head of such a record begins
with ``_HAS_CHUNKS`` and a table of its large values.
"""

from __future__ import annotations

import hashlib
import json
import zlib
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

#: A smaller value stays in its record.
LARGE_BYTES_MIN = 1024
#: What is larger stays in one piece, so that the nodes' limit for a value also bounds a state.
CHUNKED_BYTES_MAX = 8 << 20
_CHUNK_BYTES = 8 << 10
# A list begins with its length. A short first chunk keeps small what changes there when the list grows.
_FIRST_CHUNK_BYTES = 64
_HAS_CHUNKS = "chunks, which need the saver of troupe 0.6 or later"


class Large(NamedTuple):
    """A serialised value that is stored in chunks."""

    kind: str
    version: Any  #: that of its channel, or None
    hashes: list[str]


@dataclass
class Record:
    kind: str
    data: bytes
    labels: list[Any]
    large: dict[str, Large] = field(default_factory=dict)  #: by the names of their channels

    @classmethod
    def of(cls, stored: bytes) -> Record:
        written, _, data = stored.partition(b"\0")
        head, large = json.loads(written), {}
        if head[0] == _HAS_CHUNKS:
            large, head = {name: Large(*one) for name, one in head[1].items()}, head[2:]
        return cls(head[0], data, head[1:], large)

    def stored(self) -> bytes:
        head = [*([_HAS_CHUNKS, self.large] if self.large else []), self.kind, *self.labels]
        # Without a zero byte, the node would take this for text in a wrong encoding, and warn.
        return b"\0".join([json.dumps(head).encode(), self.data])

    def hashes(self) -> set[str]:
        return {name for one in self.large.values() for name in one.hashes}


def cut(data: bytes, chunks: dict[str, bytes]) -> list[str]:
    """Adds the chunks of ``data`` to those by their hashes, and returns the hashes in order."""
    starts = [0, *range(_FIRST_CHUNK_BYTES, len(data), _CHUNK_BYTES)]
    hashes = []
    for start, end in zip(starts, [*starts[1:], len(data)]):
        chunk = data[start:end]
        hashes.append(hashlib.sha256(chunk).hexdigest()[:32])
        chunks[hashes[-1]] = chunk
    return hashes


def stored_chunk(chunk: bytes) -> bytes:
    return b"\0" + zlib.compress(chunk)


def joined(value: Large, stored_chunks: Mapping[str, bytes]) -> tuple[str, bytes]:
    """Returns the kind and the data, as a serialiser takes them."""
    return value.kind, b"".join(zlib.decompress(stored_chunks[name][1:]) for name in value.hashes)
