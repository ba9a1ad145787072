"""Test collections with judgments, and the measures of a ranking.

A collection is a directory with docs.jsonl ({"id", "title", "text"}), queries.jsonl ({"id", "text"}) and qrels.tsv
(query, document, gain).
"""

import json
import math
from dataclasses import dataclass
from pathlib import Path
from statistics import mean

RANKS = 100
Rankings = dict[str, list[str]]  # the ids of the documents found, by the id of the query


class BadCollection(ValueError):
    pass


@dataclass
class Collection:
    name: str
    documents: dict[str, dict[str, str]]
    queries: dict[str, str]  # only those with a relevant document
    gains: dict[str, dict[str, float]]  # by query and document; all above 0


def _lines(path: Path) -> list[tuple[str, str]]:
    """Where each line is, and its text."""
    try:
        lines = path.read_text(encoding="utf-8-sig").split("\n")
    except (OSError, UnicodeError) as error:
        raise BadCollection(f"{path}: {error}") from error
    return [(f"{path}:{number}", line) for number, line in enumerate(lines, 1) if line.strip()]


def _records(path: Path) -> dict[str, dict[str, str]]:
    records: dict[str, dict[str, str]] = {}
    for where, line in _lines(path):
        try:
            record = json.loads(line)
            name = str(record["id"])
            fields = {"title": record.get("title") or "", "text": record["text"] or ""}
        except (ValueError, KeyError, TypeError) as error:
            raise BadCollection(f'{where}: expected a JSON object with "id" and "text": {error!r}') from error
        if name in records:
            raise BadCollection(f"{where}: the id {name} occurs twice")
        records[name] = fields
    return records


def read(directory: Path) -> Collection:
    documents, queries = _records(directory / "docs.jsonl"), _records(directory / "queries.jsonl")
    gains: dict[str, dict[str, float]] = {}
    for where, line in _lines(directory / "qrels.tsv"):
        try:
            query, document, number = (cell.strip() for cell in line.split("\t"))
            gain = float(number)
        except ValueError as error:
            raise BadCollection(f"{where}: expected query, document and gain, separated by tabs") from error
        if query not in queries or document not in documents:
            raise BadCollection(f"{where}: there is no query {query} or no document {document}")
        if gain > 0:
            gains.setdefault(query, {})[document] = gain
    if not gains:
        raise BadCollection(f"{directory}/qrels.tsv names no relevant document")
    return Collection(directory.resolve().name, documents, {name: queries[name]["text"] for name in gains}, gains)


def _discounted(gains: list[float]) -> float:
    return sum(gain / math.log2(rank + 1) for rank, gain in enumerate(gains[:10], 1))


def ndcg_at_10(collection: Collection, rankings: Rankings) -> float:
    """With linear gains, as trec_eval's ndcg_cut (Järvelin and Kekäläinen, 2002)."""
    return mean(
        _discounted([gains.get(document, 0) for document in rankings[query]])
        / _discounted(sorted(gains.values(), reverse=True))
        for query, gains in collection.gains.items()
    )


def recall_at_100(collection: Collection, rankings: Rankings) -> float:
    return mean(len(gains.keys() & rankings[query][:RANKS]) / len(gains) for query, gains in collection.gains.items())
