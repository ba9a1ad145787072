"""vector_race.py DIRECTORY ROUNDS COUNT DIMENSION: compares the vector stores, and writes DIRECTORY/rows.json.

The dimension 0 stands for vectors of the bundled model.
"""

# mypy: allow-untyped-calls

import bisect
import dataclasses
import json
import sys
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

import numpy  # type: ignore[import]
from compare_lib import turns
from compare_lib.systems import Troupe
from figures import Row
from support.deadline import wait_until  # type: ignore[import]
from support.programs import MODEL_DIR  # type: ignore[import]

from . import texts, vector_stores
from .vector_stores import GROUPS, HITS, Array

QUERIES, RECALL = 500, 0.99
EFFORTS = sorted({round(HITS * 1.1 ** step) for step in range(44)})


def made_up(count: int, dimension: int) -> Array:
    """Like embeddings, they share a direction, form topics, and have variances that fall by a power law."""
    dice = numpy.random.default_rng(1)
    normal = partial(dice.standard_normal, dtype="f4")
    points = normal(dimension) / 2 + normal((200, dimension))[dice.integers(200, size=count)] / 2
    points = (points + normal((count, dimension))) * numpy.arange(4, dimension + 4, dtype="f4") ** -0.7
    points = points @ numpy.linalg.qr(normal((dimension, dimension)))[0]
    return points / numpy.linalg.norm(points, axis=1, keepdims=True)


def embedded(count: int, folder: Path) -> Array:
    glosses = texts.glosses()
    chosen = [glosses[i] for i in numpy.random.default_rng(1).permutation(len(glosses))[:count]]
    settings = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}
    with Troupe(folder / "model", settings, size=1) as system:
        system.put((str(number), text) for number, text in enumerate(chosen))

        def vector(number: int) -> Any:
            return system.leader.request("GET", f"/v1/kv/{number}?vectors=true").json()["vector"]

        return numpy.array([wait_until(partial(vector, i), 1_800, "a gloss is embedded") for i in range(count)], "f4")


def recall(store: Any, vectors: Array, queries: Array) -> float:
    best = numpy.argpartition(-queries @ vectors.T, HITS)[:, :HITS]
    return float(sum(len(set(store.search(query)) & set(row)) for query, row in zip(queries, best)) / best.size)


def tune(name: str, store: Any, vectors: Array, queries: Array) -> None:
    """Sets the least effort that reaches the recall."""
    def reaches(ef: int) -> bool:
        store.set_ef(ef)
        return recall(store, vectors, queries) >= RECALL

    ef = EFFORTS[bisect.bisect_left(EFFORTS, True, key=reaches)]
    store.set_ef(ef)
    print(f"{name}: ef {ef}, recall {recall(store, vectors, queries):.4f}", flush=True)


def cpu_us(store: Any, queries: Array, filtered: bool = False) -> float:
    before = store.cpu_seconds()
    for number, query in enumerate(queries):
        assert len(store.search(query, number % GROUPS) if filtered else store.search(query)) == HITS
    return float(store.cpu_seconds() - before) * 1e6 / len(queries)


def rows(folder: Path, rounds: int, count: int, dimension: int) -> list[Row]:
    needed = count + QUERIES
    vectors, queries = numpy.split(made_up(needed, dimension) if dimension else embedded(needed, folder), [count])
    with (vector_stores.troupe(folder / "store", vectors.shape[1]) as ours, vector_stores.pgvector() as pgvector,
          vector_stores.troupe(folder / "lists", vectors.shape[1], sends_lists=True) as with_lists,
          vector_stores.pgvector(vector_stores.PGVECTOR_EF_CONSTRUCTION) as default):
        stores: dict[str, Any] = {"pgvector": pgvector, "pgvector's default": default, "faiss": vector_stores.Faiss(),
                                  "troupe": ours, "lists": with_lists}
        cpu = {}
        for name, store in stores.items():
            before = store.cpu_seconds()
            store.load(vectors)
            cpu[name] = store.cpu_seconds() - before
            tune(name, store, vectors, queries)
        cores = ours.cores
        took = {name: median(each) for name, each in turns.take("CPU µs", rounds, {
            **{name: partial(cpu_us, store, queries) for name, store in stores.items()},
            "our filter": partial(cpu_us, ours, queries, True),
            "their filter": partial(cpu_us, pgvector, queries, True),
        }).items()}
        # Each new vector lies between two former ones, since an equal one would only take its old place.
        mixed = vectors[::2] + vectors[1::2] / 2
        vectors[::2] = mixed / numpy.linalg.norm(mixed, axis=1, keepdims=True)
        ours.load(vectors, step=2)
        after = recall(ours, vectors, queries)
    which = f"**{count:,} {'' if dimension else 'real '}vectors of {vectors.shape[1]:,} dimensions:**"
    return [Row(f"{which} a query, CPU µs", took["troupe"], "pgvector", took["pgvector"]),
            Row("the same", took["troupe"], "faiss", took["faiss"]),
            Row("the same with the defaults", took["lists"], "pgvector", took["pgvector's default"]),
            Row("with a filter that keeps 0.2 %", took["our filter"], "pgvector", took["their filter"]),
            Row("loading and indexing, CPU s", cpu["troupe"], "pgvector", cpu["pgvector"]),
            Row("the same with the defaults", cpu["lists"], "pgvector", cpu["pgvector's default"]),
            Row("cores that build the graph, after the last write", cores),
            Row("recall after deleting and replacing half", f"{after:.3f}")]


if __name__ == "__main__":
    found = rows(Path(sys.argv[1]), *map(int, sys.argv[2:]))
    Path(sys.argv[1], "rows.json").write_text(json.dumps([dataclasses.asdict(row) for row in found]))
