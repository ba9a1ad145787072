"""Asks troupe and SQLite's FTS5 the queries of test collections, and tabulates how they rank."""

# mypy: allow-untyped-calls

import contextlib
import re
import sqlite3
from pathlib import Path

from compare_lib.systems import KeptConnection, Troupe
from figures import Row

from . import engines
from .judged import RANKS, Collection, Rankings, ndcg_at_10, recall_at_100


def troupe(collection: Collection, folder: Path, build: Path | None) -> dict[str, Rankings]:
    """By mode. A node of its own with default settings, so that the statistics of words are those of the collection."""
    with Troupe(folder, {"embedding": engines.embedding_of(build)}, build, size=1) as system:
        system.put(collection.documents.items())
        engines.wait_embedded(system.leader)
        connection = KeptConnection(system.port)

        def ask(text: str, mode: str) -> list[str]:
            body = {"q": text, "mode": mode, "limit": RANKS, "values": False, "highlights": False, "timeout": "50s"}
            return [hit["key"] for hit in connection.post("/v1/search", body)["hits"]]

        return {
            name: {query: ask(text, mode) for query, text in collection.queries.items()}
            for name, mode in engines.MODES.items()
        }


def fts5(collection: Collection) -> Rankings:
    """Any of the words, with the porter stemmer, ranked by bm25."""
    with contextlib.closing(sqlite3.connect(":memory:")) as database:
        database.execute('CREATE VIRTUAL TABLE docs USING fts5 (id UNINDEXED, title, text, tokenize = "porter")')
        database.executemany(
            "INSERT INTO docs VALUES (?, ?, ?)",
            [(name, one["title"], one["text"]) for name, one in collection.documents.items()],
        )

        def ask(text: str) -> list[str]:
            words = " OR ".join(f'"{word}"' for word in re.findall(r"\w+", text)) or '""'
            return [
                name
                for (name,) in database.execute(
                    "SELECT id FROM docs WHERE docs MATCH ? ORDER BY rank LIMIT ?", [words, RANKS]
                )
            ]

        return {query: ask(text) for query, text in collection.queries.items()}


def rows(collections: list[Collection], folder: Path, builds: dict[str, Path | None]) -> list[Row]:
    """Also prints both measures for every engine."""
    found = []
    for collection in collections:
        results = {"SQLite FTS5": fts5(collection)}
        for name, build in builds.items():
            print(f"asking {name} about {collection.name}", flush=True)
            results |= {f"{name}, {mode}": rankings for mode, rankings in troupe(collection, folder, build).items()}
        ndcg = {engine: f"{ndcg_at_10(collection, rankings):.3f}" for engine, rankings in results.items()}
        for engine, rankings in results.items():
            print(f"{engine:30} nDCG@10 {ndcg[engine]}, recall@100 {recall_at_100(collection, rankings):.3f}")
        ours = f"{ndcg['troupe, full-text']}; {ndcg['troupe, hybrid']}"
        found.append(Row(f"nDCG@10 on {collection.name}, full-text; hybrid", ours, "FTS5", ndcg["SQLite FTS5"]))
    return found
