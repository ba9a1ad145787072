"""Shows what a minimum similarity gains and costs, on other data than test collections.

search/model/similarity_floor.cpp has the floors that were chosen from this table.
"""

# mypy: allow-untyped-calls

import math
import random
from pathlib import Path
from statistics import mean
from typing import Any

from compare_lib.systems import KeptConnection, Troupe
from search_report.texts import WORDNET

from . import engines, handbook, packages, questions

TOPICS = {"animal/": "05", "food/": "13", "body/": "08", "people/": "18"}  # WordNet's lexicographer files
VALUES = 1500  # of each topic, and of the packages
FLOORS = [step / 40 for step in range(8, 29)]


def _topics(chance: random.Random) -> dict[str, list[str]]:
    lines = [line.split(" ", 2) for line in (WORDNET / "data.noun").read_text(encoding="latin-1").splitlines()]
    return {
        prefix: chance.sample([line[2].partition(" | ")[2].strip() for line in lines if line[1] == number], VALUES)
        for prefix, number in TOPICS.items()
    }


def _ndcg(keys: list[str], right: frozenset[str]) -> float:
    best = sum(1 / math.log2(rank + 2) for rank in range(min(len(right), 10)))
    return sum(1 / math.log2(rank + 2) for rank, key in enumerate(keys) if key in right) / best


def _table(system: Troupe, asked: list[Any], off_topic: list[tuple[str, str]]) -> str:
    connection = KeptConnection(system.port)

    def hits(text: str, prefix: str, mode: str, floor: float | None) -> list[dict[str, Any]]:
        body = {"q": text, "prefix": prefix, "mode": mode, "values": False, "highlights": False, "timeout": "50s"}
        return list(connection.post("/v1/search", body | ({} if floor is None else {"min_similarity": floor}))["hits"])

    def ndcg(floor: float | None) -> float:
        return mean(
            _ndcg([hit["key"] for hit in hits(one.ask, one.prefix, "hybrid", floor)], one.right) for one in asked
        )

    nearest = [hits(text, prefix, "semantic", None)[0]["score"] for text, prefix in off_topic]
    on_topic = [hits(one.ask, one.prefix, "semantic", None)[0]["score"] for one in asked]
    lines = ["floor  off topic: nothing  on topic: nothing  hybrid nDCG@10", f"none {ndcg(None):57.3f}"]
    for floor in FLOORS:
        off, on = (mean(score < floor for score in scores) for scores in (nearest, on_topic))
        lines.append(f"{floor:.3f} {off:19.1%} {on:18.1%} {ndcg(floor):15.3f}")
    return "\n".join(lines)


def tables(folder: Path) -> str:
    """The questions about Debian are asked of WordNet's topics, and definitions from these of the Debian texts."""
    chance = random.Random(1)
    asked = [one for one in questions.read() if not one.is_name]
    main, others = packages.read()
    right = {key for one in asked for key in one.right}
    chosen = set(chance.sample(sorted(main), VALUES)) | right
    values = handbook.read() | {key: value for key, value in (main | others).items() if key in chosen}
    topics = _topics(chance)
    values |= {f"{prefix}{number}": text for prefix, texts in topics.items() for number, text in enumerate(texts)}
    off_topic = [(one.ask, prefix) for one in asked for prefix in TOPICS]
    off_topic += [(text, prefix) for texts in topics.values() for text in texts[:50]
                  for prefix in (handbook.PREFIX, packages.PREFIX)]
    with Troupe(folder, {"embedding": engines.EMBEDDING}, None, size=1) as system:
        system.put(values.items())
        engines.wait_embedded(system.leader)
        return f"{len(asked)} questions, {len(off_topic)} off topic\n{_table(system, asked, off_topic)}"
