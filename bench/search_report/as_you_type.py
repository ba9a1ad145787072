"""Unfinished and mistyped names of Debian's packages, beside Meilisearch."""

# mypy: allow-untyped-calls

import argparse
import random
import string
from dataclasses import dataclass

from compare_lib.systems import TEXT_INDEX, Troupe, wait_indexed
from figures import Row
from relevance_lib import packages

from .peers import Json, Meilisearch, Searcher

NAME_LETTERS_MIN = 7
Questions = dict[str, list[tuple[str, str]]]  # by kind: what is typed, and the name that is meant


@dataclass
class Figures:
    found: dict[str, tuple[int, int]]  # by kind: how often the package is first, and among ten
    short_word_ms: float


def _swapped(word: str, dice: random.Random) -> str:
    """Two neighbours after the first letter change places; they may be equal."""
    at = dice.randrange(1, len(word) - 1)
    return word[:at] + word[at + 1] + word[at] + word[at + 2:]


def questions(names: list[str], count: int) -> Questions:
    """For names that are one word. Always the same ones for the same list."""
    dice = random.Random(1)
    chosen = dice.sample(sorted(name for name in names if name.isalpha() and len(name) >= NAME_LETTERS_MIN), count)
    typed = {
        "last two letters missing": [(name[:-2], name) for name in chosen],
        "two letters swapped": [(_swapped(name, dice), name) for name in chosen],
        "both": [(_swapped(name[:-2], dice), name) for name in chosen],
    }
    for kind in ("two letters swapped", "both"):
        typed[kind] = [(text, name) for text, name in typed[kind] if not name.startswith(text)]
    return typed


def short_words(summaries: list[str]) -> list[str]:
    """The first one or two letters of a word: alone, and after the word before it."""
    dice = random.Random(1)
    texts = list(string.ascii_lowercase)
    while len(texts) < 104:
        words = [word for word in dice.choice(summaries).lower().split() if word.isalpha()]
        if len(words) >= 2:
            texts += [words[0][:2], f"{words[0]} {words[1][:1]}", f"{words[0]} {words[1][:2]}"]
    return texts


def _figures(server: Searcher, options: Json, asked: Questions, short: list[str]) -> Figures:
    def names(text: str) -> list[str]:
        return [hit.get("value", hit)["name"] for hit in server.ask({"q": text, **options})["hits"]]

    found = {}
    for kind, pairs in asked.items():
        pages = [(meant, names(text)) for text, meant in pairs]
        found[kind] = sum(page[:1] == [meant] for meant, page in pages), sum(meant in page for meant, page in pages)
    return Figures(found, server.cpu_ms([{"q": text, **options} for text in short], 2))


def rows(options: argparse.Namespace) -> list[Row]:
    folder, meilisearch = options.folder, options.meilisearch
    main, others = packages.read()
    values = dict(sorted({**main, **others}.items()))
    asked = questions([value["name"] for value in values.values()], options.names)
    short = short_words([value["summary"] for value in values.values()])
    columns = {}
    with Troupe(folder / "typing", TEXT_INDEX, size=1) as system:
        system.put(values.items())
        wait_indexed(system.leader)
        server = Searcher(system.port, "/v1/search", system.pids()[0])
        columns["troupe"] = _figures(server, {"as_you_type": True}, asked, short)
    if meilisearch:
        with Meilisearch(meilisearch, folder / "meilisearch") as peer:
            server = peer.load(values.values(), ["name", "summary"])
            columns["Meilisearch"] = _figures(server, {"limit": 10, "attributesToHighlight": ["*"]}, asked, short)
    for name, one in columns.items():
        print(f"{name}, first and among ten:", ", ".join(f"{kind} {found}" for kind, found in one.found.items()))
    first = [sum(count for count, _ in one.found.values()) for one in columns.values()]
    cpu_ms = [one.short_word_ms for one in columns.values()]
    found = f"unfinished or mistyped names found first, of {sum(map(len, asked.values()))}"
    titles = {found: list(map(float, first)), "CPU for a word's first letters, ms": cpu_ms}
    return [Row(title, values[0], "Meilisearch", values[1], exact=title == found) if meilisearch
            else Row(title, values[0], exact=title == found) for title, values in titles.items()]
