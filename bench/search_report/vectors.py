"""The vector index, with embeddings of WordNet's glosses, and the searches of restricted users."""

# mypy: allow-untyped-calls

import argparse
import subprocess

from figures import Row
from support.programs import MODEL_DIR, program  # type: ignore[import]

from . import texts
from .indexes import read_json


def restricted_rows(options: argparse.Namespace) -> list[Row]:
    """Random vectors in clusters, because embedding so many texts would take minutes."""
    values, queries = 10_000 if options.quick else 100_000, 200
    found = read_json(program("vectors_bench"), "--part", "users", "--dimension", 384, "--count", values + queries,
                      "--queries", queries, "--rounds", 3)[0]
    administrator = found["administrator_in_collection_us"]  # the same keys; all of them take twice as long
    return [
        Row(f"semantic search by a user who may read one collection, half of {values:,} values, µs",
            found["reader_of_collection_us"], "administrator", administrator),
        Row("semantic search by a user who may read only part of that collection, µs",
            found["reader_of_most_of_collection_us"], "administrator", administrator),
    ]


def rows(options: argparse.Namespace) -> list[Row]:
    glosses, vectors = texts.write(texts.glosses(), options.folder / "glosses.txt"), options.folder / "vectors.f32"
    subprocess.run([program("embed_texts"), MODEL_DIR, glosses, str(options.vectors), vectors], check=True)
    found = read_json(program("vectors_bench"), "--vectors", vectors, "--dimension", 384, "--count", options.vectors)[0]
    vectors.unlink()
    memory = found["bytes_per_vector"]
    return [
        Row("bytes of a vector in the index, 384 dimensions", max(memory["built"], memory["restarted"]),
            "float32 and links", memory["float32"], exact=True),
        *restricted_rows(options),
    ]
