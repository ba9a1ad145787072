"""Places and keystrokes beside Meilisearch, and how the cost of each option of a search grows with the records."""

# mypy: allow-untyped-calls

import argparse
import contextlib
import itertools
import json
import random
from collections.abc import Iterator
from functools import partial
from statistics import median

from compare_lib import turns
from compare_lib.systems import TEXT_INDEX, Troupe, wait_indexed
from figures import Row
from support.cluster import http_request  # type: ignore[import]

from . import pages
from .peers import JSON_HEADERS, Json, Meilisearch, Searcher

WORDS = pages.vocabulary()
SETTINGS = {"prefix": "p/", "geo": ["_geo"], "fields": ["name", "brand", "colour"], "embed": False}
RADIUS = 25_000
NEAR, KEYSTROKE = "a word within 25 km, sorted by distance", "a keystroke"


def _towns() -> list[tuple[float, float]]:
    dice = random.Random(3)
    return [(dice.uniform(36, 60), dice.uniform(-10, 30)) for _ in range(200)]


def _records(count: int) -> Iterator[tuple[str, Json]]:
    """Around 200 towns. Meilisearch knows points only by the name _geo."""
    dice, towns = random.Random(4), _towns()
    for key, record in itertools.islice(pages.products(WORDS), count):
        lat, lng = (round(dice.gauss(degrees, 0.2), 5) for degrees in dice.choice(towns))
        yield key, record | {"_geo": {"lat": lat, "lng": lng}}


def _searches() -> dict[str, list[Json]]:
    """Their words range from the most frequent one to rare ones."""
    words, towns = [WORDS[rank * rank] for rank in range(40)], _towns()
    typed = [f"{first} {second}" for first, second in zip(words[::4], words[2::4])]
    return {
        NEAR: [{"q": word, "near": {"lat": lat, "lng": lng, "radius": RADIUS}, "sort": "@distance"}
               for word, (lat, lng) in zip(words, towns)],
        KEYSTROKE: [{"q": text[:size], "as_you_type": True} for text in typed for size in range(1, len(text) + 1)],
        "a word within a box": [{"q": word, "box": f"{lat},{lng},{lat + 1},{lng + 1}"}
                                for word, (lat, lng) in zip(words, towns)],
        "a word with two boosts": [{"q": word, "boost": ["rating^2", "colour=red^1.5"]} for word in words],
        "a word, sorted alphabetically": [{"q": word, "sort": "name", "collation": "en"} for word in words],
        "the values of a facet by two letters": [{"facets": [{"field": "brand", "query": word[:2]}]} for word in words],
        "a word with a pin": [{"q": word} for word in words],
        "a part of a word": [{"q": word[1:]} for word in words],
    }


MORE_SETTINGS: dict[str, Json] = {
    "a word with a pin": {"rules": [{"query": WORDS[rank * rank], "pin": ["p/00000001"]} for rank in range(40)]},
    "a part of a word": {"infix": ["name"]},
}


def _for_meilisearch(body: Json) -> Json:
    theirs = {"q": body["q"], "limit": 10, "attributesToHighlight": ["*"]}
    if "near" in body:
        point = f"{body['near']['lat']}, {body['near']['lng']}"
        theirs |= {"filter": f"_geoRadius({point}, {RADIUS})", "sort": [f"_geoPoint({point}):asc"]}
    return theirs


def _check_same_places(ours: Searcher, theirs: Searcher, body: Json) -> None:
    # Meilisearch ranks by relevance before it sorts, so only searches without words have the same order.
    body = body | {"q": ""}
    nearest = {hit["value"]["_geo"]["lat"] for hit in ours.ask(body)["hits"]}
    if len(nearest & {hit["_geo"]["lat"] for hit in theirs.ask(_for_meilisearch(body))["hits"]}) < 8:
        raise RuntimeError("troupe and Meilisearch find different places")


def _configure(system: Troupe, more: Json) -> None:
    answer = http_request(system.port, "PUT", "/v1/collections/p", json.dumps(SETTINGS | more).encode(), JSON_HEADERS)
    if answer.status != 200:
        raise RuntimeError(f"the collection was refused: {answer}")


@contextlib.contextmanager
def _node(count: int, options: argparse.Namespace) -> Iterator[Troupe]:
    with Troupe(options.folder / f"options-{count}", TEXT_INDEX, size=1) as system:
        system.cluster.wait_feature_level(16)
        _configure(system, {})
        system.put(_records(count))
        system.compact()
        wait_indexed(system.leader)
        Searcher(system.port, "/v1/search", system.pids()[0]).wait_for_rest()
        yield system


def _cpu_ms(system: Troupe, kind: str, bodies: list[Json]) -> float:
    _configure(system, MORE_SETTINGS.get(kind, {}))
    return Searcher(system.port, "/v1/search", system.pids()[0]).cpu_ms(bodies, 1, at_rest=True)


def rows(options: argparse.Namespace) -> list[Row]:
    count, searches, found = options.places, _searches(), []
    with _node(count, options) as large, _node(count // 10, options) as small:
        if options.meilisearch:
            with Meilisearch(options.meilisearch, options.folder / "meilisearch") as peer:
                records = (record for _, record in _records(count))
                server = peer.load(records, ["name", "brand", "colour"], facets=["_geo"], sorted_by=["_geo"])
                server.wait_for_rest()
                _check_same_places(Searcher(large.port, "/v1/search", large.pids()[0]), server, searches[NEAR][0])
                for kind in (NEAR, KEYSTROKE):
                    theirs = [_for_meilisearch(body) for body in searches[kind]]
                    results = turns.take(kind, options.rounds, {
                        "troupe": partial(_cpu_ms, large, kind, searches[kind]),
                        "Meilisearch": partial(server.cpu_ms, theirs, 1, at_rest=True)})
                    found.append(Row(f"{kind}, among {count:,} records, CPU ms", median(results["troupe"]),
                                     "Meilisearch", median(results["Meilisearch"])))
        for kind, bodies in searches.items():
            results = turns.take(kind, options.rounds, {"all": partial(_cpu_ms, large, kind, bodies),
                                                        "a tenth": partial(_cpu_ms, small, kind, bodies)})
            found.append(Row(f"{kind}, CPU ms", median(results["all"]), "a tenth of the records",
                             median(results["a tenth"])))
    return found
