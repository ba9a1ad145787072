"""Searches through a socket beside Lucene in its caller's process, and the default search beside one without typos."""

# mypy: allow-untyped-calls

import argparse
import contextlib
import gzip
import random
import re
import shutil
import subprocess
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from compare_lib import turns
from compare_lib.systems import TEXT_INDEX, Troupe, wait_indexed
from figures import CHECKOUT, Row, times

from . import texts
from .peers import Json, Searcher

DICTIONARY = Path("/usr/share/dictd/gcide.dict.dz")
TEXT_WORDS, COPIES, TYPED_QUERIES = 100, 10, 3_000
QUERIES = Path(__file__).with_name("queries.txt").read_text(encoding="utf-8").splitlines()
SEVERAL_WORDS = [query for query in QUERIES if " " in query]
KINDS: dict[str, tuple[str, Callable[[str], str]]] = {
    "or": ("`a OR b`", lambda words: " OR ".join(words.split())),
    "and": ("`a AND b`", lambda words: " AND ".join(words.split())),
    "phrase": ("a phrase", lambda words: f'"{words}"'),
}
#: The two have different stemmers and rules for words, so their totals are only nearly equal.
TOTALS_TOLERANCE = 0.05


def jar(part: str) -> Path:
    """Finds a part of Lucene. It is looked for only when needed, because the benchmark may install it first."""
    for path in Path("/usr/share/java").glob(f"lucene-{part}-8*.jar"):
        return path
    raise RuntimeError(f"lucene-{part} is missing; install the package liblucene8-java")


def peer() -> str:
    return "Lucene " + jar("core").stem.rpartition("-")[2]


def pieces() -> list[str]:
    words = gzip.decompress(DICTIONARY.read_bytes()).decode("utf-8", "replace").split()
    return [" ".join(words[first:first + TEXT_WORDS]) for first in range(0, len(words), TEXT_WORDS)]


def typed_queries(all_texts: list[str]) -> Iterator[str]:
    """Yields neighbouring words of WordNet's glosses, never the same twice. A third of the queries also have the name
    of a person or a place that no text has."""
    known = {word for text in set(all_texts) for word in re.findall("[a-z]+", text.lower())}
    instances = [line.split()[4] for line in (texts.WORDNET / "data.noun").read_text(encoding="latin-1").splitlines()
                 if " @i " in line]
    names = sorted({word for one in instances for word in re.findall("[a-z]+", one.lower())} - known)
    dice, glosses = random.Random(1), texts.glosses()
    seen: set[str] = set()
    while True:
        words = re.findall("[a-z]+", dice.choice(glosses).lower())
        first = dice.randrange(max(1, len(words) - 2))
        chosen = words[first:first + dice.randint(2, 4)]
        if len(seen) % 3 == 0:
            chosen[:1] = [dice.choice(names)]
        if chosen and (query := " ".join(chosen)) not in seen:
            seen.add(query)
            yield query


def body(q: str, **options: object) -> Json:
    return {"q": q, "values": False, "highlights": False, **options}


def bodies(kind: str) -> list[Json]:
    return [body(KINDS[kind][1](words), syntax="query") for words in SEVERAL_WORDS]


class Lucene:
    def __init__(self, process: "subprocess.Popen[str]") -> None:
        assert process.stdin and process.stdout
        self._requests, self._answers = process.stdin, process.stdout

    def _ask(self, kind: str, seconds: float) -> list[str]:
        print(kind, seconds, *SEVERAL_WORDS, sep="\t", file=self._requests, flush=True)
        if not (answer := self._answers.readline()):
            raise RuntimeError("Lucene has exited")
        return answer.split()

    def cpu_ms(self, kind: str, seconds: float) -> float:
        return float(self._ask(kind, seconds)[0]) / 1000

    def matches(self, kind: str, seconds: float) -> int:
        """Returns the sum of the queries' totals. Meanwhile Java compiles the code of these searches."""
        return sum(map(int, self._ask(kind, seconds)[1:]))


@contextlib.contextmanager
def lucene(all_texts: list[str], folder: Path) -> Iterator[Lucene]:
    class_path = f"{jar('core')}:{jar('analyzers-common')}"
    command = ["java", "-Xmx3g", "-cp", class_path, CHECKOUT / "bench/search_lib/LuceneSearches.java",
               texts.write(all_texts, folder / "texts.txt"), folder / "index"]
    with subprocess.Popen(list(map(str, command)), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield Lucene(process)
        finally:
            process.kill()
            shutil.rmtree(folder)


@contextlib.contextmanager
def node(all_texts: list[str], folder: Path) -> Iterator[Searcher]:
    with Troupe(folder, TEXT_INDEX, size=1) as system:
        system.put((f"t/{number:06}", text) for number, text in enumerate(all_texts))
        system.compact()
        wait_indexed(system.leader)
        server = Searcher(system.port, "/v1/search", system.pids()[0])
        server.wait_for_rest()
        yield server


def rows(options: argparse.Namespace) -> list[Row]:
    all_texts = pieces() * (1 if options.quick else COPIES)
    seconds = options.seconds / 4

    def row(title: str, ours: Callable[[], float], other: str, theirs: Callable[[], float]) -> Row:
        results = turns.take(title, options.rounds, {"troupe": ours, other: theirs})
        return times(f"{title}, CPU ms", results["troupe"], other, results[other])

    def time_of(server: Searcher, asked: list[Json]) -> Callable[[], float]:
        return partial(server.cpu_ms, asked, seconds, at_rest=True)

    found = []
    with lucene(all_texts, options.folder / "lucene") as theirs, node(all_texts, options.folder / "texts") as ours:
        for kind, (title, _) in KINDS.items():
            matches = sum(ours.ask(one)["total"] for one in bodies(kind)), theirs.matches(kind, 2 * seconds)
            if abs(matches[0] / matches[1] - 1) > TOTALS_TOLERANCE:
                raise RuntimeError(f"{title}: troupe has {matches[0]} matches, and Lucene {matches[1]}")
            found.append(row(f"{title} among {len(all_texts):,} texts", time_of(ours, bodies(kind)),
                             "Lucene", partial(theirs.cpu_ms, kind, seconds)))
        typed = typed_queries(all_texts)

        def time_of_new(**asked: object) -> float:
            return ours.cpu_ms([body(next(typed), **asked) for _ in range(TYPED_QUERIES)], 0, at_rest=True)

        found.append(row("a default search", time_of_new, "`typos=false`", partial(time_of_new, typos=False)))
        absent = [body("qzxjv", syntax="query")] * 100
        return [*found, Row("a word that no text has, CPU ms", time_of(ours, absent)())]
