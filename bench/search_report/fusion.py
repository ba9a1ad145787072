"""What words, a floor, groups and boosts add to the CPU time of a semantic search."""

# mypy: allow-untyped-calls

import argparse
import datetime
import random
from functools import partial
from statistics import median

from compare_lib import turns
from compare_lib.systems import KeptConnection, Troupe
from figures import Row

from .peers import Json, Searcher

DIMENSION, TOPIC_SIZE, GROUP_SIZE = 1_536, 200, 5
PLAIN = "plain"
KINDS: dict[str, Json] = {
    PLAIN: {},
    "hybrid": {"mode": "hybrid"},
    "`min_similarity` that one topic reaches": {"min_similarity": 0.3},
    "`min_similarity=auto`": {"min_similarity": "auto"},
    "`distinct`": {"distinct": "group"},
    "a boost by a condition": {"boost": ["sold<100^2"]},
    "a boost by a number": {"boost": ["sold^1.5"]},
    "a boost by age": {"boost": ["published~30d^2"]},
}


class Topics:
    """Vectors of one topic have a cosine of about 0.5. Words follow Zipf's law, and tell nothing of the topic."""

    def __init__(self, count: int) -> None:
        self.dice = random.Random(5)
        self._numbers = [self.dice.gauss(0, 0.018) for _ in range(4_096)]
        self._centres = [self.dice.choices(self._numbers, k=DIMENSION) for _ in range(count // TOPIC_SIZE)]

    def vector(self, number: int) -> list[float]:
        centre = self._centres[number // GROUP_SIZE % len(self._centres)]
        return [round(a + b, 6) for a, b in zip(centre, self.dice.choices(self._numbers, k=DIMENSION))]

    def words(self, count: int) -> str:
        return " ".join(f"w{int(5_000 ** self.dice.random())}" for _ in range(count))

    def item(self, number: int) -> Json:
        day = datetime.date.today() - datetime.timedelta(days=self.dice.randrange(1_000))
        value = {"text": self.words(20), "group": number // GROUP_SIZE, "sold": self.dice.randrange(1_000),
                 "published": day.isoformat()}
        return {"key": f"v/{number:06}", "value": value, "vector": self.vector(number)}


def rows(options: argparse.Namespace) -> list[Row]:
    count = 3_000 if options.quick else 10_000
    topics = Topics(count)
    settings = {"embedding": {"provider": "client", "name": "made-up", "dimension": DIMENSION}}
    with Troupe(options.folder / "fusion", settings, size=1) as system:
        system.cluster.wait_feature_level(16)
        connection = KeptConnection(system.port)
        for first in range(0, count, 100):
            connection.post_patiently("/v1/bulk", {"items": [topics.item(first + i) for i in range(100)]})
        server = Searcher(system.port, "/v1/search", system.pids()[0])
        server.wait_for_rest()
        bodies = [{"mode": "semantic", "q": topics.words(2), "vector": topics.vector(7 * i), "highlights": False}
                  for i in range(100)]
        results = turns.take("ten hits", options.rounds, {
            kind: partial(server.cpu_ms, [body | more for body in bodies], 1, at_rest=True)
            for kind, more in KINDS.items()})
    return [Row(f"{kind}, CPU ms", median(results[kind]), "a plain semantic search", median(results[PLAIN]))
            for kind in KINDS if kind != PLAIN]
