"""Asks troupe and SQLite's FTS5 the queries of test collections, and tabulates how they rank."""

# mypy: allow-untyped-calls

import contextlib
import re
import sqlite3
from dataclasses import dataclass
from pathlib import Path
from statistics import mean

from compare_lib.systems import KeptConnection, Troupe
from figures import Row

from . import engines
from .judged import RANKS, Collection, Rankings, ndcg_at_10, recall_at_100


@dataclass
class Answers:
    rankings: dict[str, Rankings]  # by mode
    off_topic_empty: float | None = None  # the share of the other collections' queries that find nothing by meaning


def troupe(collection: Collection, off_topic: list[str], folder: Path, build: Path | None) -> Answers:
    """A node of its own with default settings, so that the statistics of words are those of the collection."""
    with Troupe(folder, {"embedding": engines.EMBEDDING}, build, size=1) as system:
        system.put(collection.documents.items())
        engines.wait_embedded(system.leader)
        connection = KeptConnection(system.port)

        def ask(text: str, mode: str, **more: str) -> list[str]:
            body = {"q": text, "mode": mode, "limit": RANKS, "values": False, "highlights": False, "timeout": "50s"}
            return [hit["key"] for hit in connection.post("/v1/search", body | more)["hits"]]

        def rank(mode: str, **more: str) -> Rankings:
            return {query: ask(text, mode, **more) for query, text in collection.queries.items()}

        answers = Answers({name: rank(mode) for name, mode in engines.MODES.items()})
        if build is None:  # other builds may not know auto
            for mode in (engines.MEANING, engines.HYBRID):
                answers.rankings[f"{mode}, auto"] = rank(mode, min_similarity="auto")
            if off_topic:
                answers.off_topic_empty = mean(not ask(text, "semantic", min_similarity="auto") for text in off_topic)
        return answers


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
        off_topic = [text for other in collections if other is not collection for text in other.queries.values()]
        answers = {}
        for name, build in builds.items():
            print(f"asking {name} about {collection.name}", flush=True)
            answers[name] = troupe(collection, off_topic, folder, build)
            results |= {f"{name}, {mode}": rankings for mode, rankings in answers[name].rankings.items()}
        ndcg = {engine: f"{ndcg_at_10(collection, rankings):.3f}" for engine, rankings in results.items()}
        for engine, rankings in results.items():
            print(f"{engine:30} nDCG@10 {ndcg[engine]}, recall@100 {recall_at_100(collection, rankings):.3f}")
        ours = f"{ndcg['troupe, full-text']}; {ndcg['troupe, hybrid']}"
        found.append(Row(f"nDCG@10 on {collection.name}, full-text; hybrid", ours, "FTS5", ndcg["SQLite FTS5"]))
        empty = answers["troupe"].off_topic_empty
        if empty is not None:
            title = f"with `min_similarity=auto` on {collection.name}: hybrid nDCG@10; off-topic queries without a hit"
            found.append(Row(title, f"{ndcg['troupe, hybrid, auto']}; {empty:.0%}".replace("%", " %")))
            print(f"{empty:.1%} of {len(off_topic)} off-topic queries find nothing by meaning")
    return found
