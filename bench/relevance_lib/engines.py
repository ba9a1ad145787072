"""The engines that bench/relevance asks: troupe, and SQLite's FTS5.

Each function returns {how it was asked: [the keys of the first ten hits, for each question]}.
"""

import contextlib
import sqlite3
from urllib.parse import urlencode

from compare_lib.systems import TEXT_INDEX, Troupe
from support.deadline import wait_until
from support.programs import MODEL_DIR

HITS = 10
TEXT, MEANING, HYBRID = "full-text", "semantic", "hybrid"
MODES = {TEXT: "text", MEANING: "semantic", HYBRID: "hybrid"}
EMBEDDING = {"provider": "builtin", "model_dir": str(MODEL_DIR)}


def troupe_by_words(folder, build, values, questions):
    """Asks a node that has only the text index."""
    with Troupe(folder, TEXT_INDEX, build, size=1) as system:
        system.put(values.items())
        return {TEXT: _ask(system.leader, TEXT, questions)}


def troupe(folder, build, values, others, questions):
    """Asks a node with the built-in model in all modes. `others` are indexed by words only."""
    # A value that the settings exclude when it is written gets no vector later either. So `others` are written to a node that excludes them,
    # and found after a restart with other settings.
    settings = {"embedding": EMBEDDING, "search": {"json_values": False}}
    with Troupe(folder, settings, build, size=1) as system:
        node = system.leader
        wait_embedded(node)
        system.put(others.items())
        wait_embedded(node)
        node.terminate()
        config = node.config_path.read_text(encoding="utf-8")
        node.config_path.write_text(config.replace("json_values = false", "json_values = true"), encoding="utf-8")
        node.start().wait_ready(120)
        system.cluster.leader()
        system.put(values.items())
        wait_embedded(node)
        return {name: _ask(node, name, questions) for name in MODES}


def wait_embedded(node):
    """Waits until every value has its vector, or the outcome that it gets none."""
    wait_until(lambda: node.status()["search"]["model"], 60, "the model is the cluster's")
    query = urlencode({"q": "anything", "mode": "semantic", "vectors": "wait", "limit": 1, "values": "false", "timeout": "60s"})

    def embedded():
        answer = node.request("GET", f"/v1/search?{query}", timeout=70)
        if answer.status not in (200, 504):
            raise RuntimeError(f"the vectors do not catch up: {answer}")
        return answer.status == 200

    wait_until(embedded, 7200, "all values are embedded")


def _ask(node, name, questions):
    hits = []
    for question in questions:
        parameters = {"q": question.ask, "mode": MODES[name], "prefix": question.prefix, "limit": HITS, "values": "false", "highlights": "false"}
        answer = node.request("GET", f"/v1/search?{urlencode(parameters)}", timeout=30)
        if answer.status != 200:
            raise RuntimeError(f"{question.ask!r}: {answer}")
        hits.append([hit["key"] for hit in answer.json()["hits"]])
    return hits


def fts5(values, questions):
    """Asks a table for each collection, with the porter stemmer, ranked by bm25."""
    joins = {"all words": " AND ", "any word": " OR "}
    with contextlib.closing(sqlite3.connect(":memory:")) as database:
        for prefix in {question.prefix for question in questions}:
            database.execute(f'CREATE VIRTUAL TABLE "{prefix}" USING fts5 (key UNINDEXED, title, text, tokenize = "porter")')
            rows = [(key, *value.values()) for key, value in values.items() if key.startswith(prefix)]
            database.executemany(f'INSERT INTO "{prefix}" VALUES (?, ?, ?)', rows)
        return {name: [_match(database, question, join) for question in questions] for name, join in joins.items()}


def _match(database, question, join):
    words = join.join(f'"{word}"' for word in question.ask.split())
    found = database.execute(f'SELECT key FROM "{question.prefix}" WHERE "{question.prefix}" MATCH ? ORDER BY rank LIMIT {HITS}', [words])
    return [key for (key,) in found]
