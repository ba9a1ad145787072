"""How searches and the built-in model use the cores: beside Meilisearch, and beside another build."""

# mypy: allow-untyped-calls

import argparse
import contextlib
import itertools
import re
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping
from functools import cache, partial
from pathlib import Path
from statistics import median

from against_lib import processor
from compare_lib import turns, wrk
from compare_lib.systems import TEXT_INDEX, Troupe, wait_indexed
from figures import Row, rates, table
from support.deadline import wait_until  # type: ignore[import]

from . import pages, puts, texts
from .peers import Meilisearch, Searcher

CLIENTS = 8
# troupe highlights by default.
OURS, THEIRS = "/v1/search?", "/indexes/all/search?attributesToHighlight=*&"
OURS_PLAIN, THEIRS_PLAIN = "/v1/search?highlights=false&", "/indexes/all/search?"
WORDS = pages.vocabulary()
QUERIES = [f"{first} {second}" for first, second in itertools.combinations(WORDS[:8], 2)]
# A thread is a search worker if its profile has this function.
WORKER_FUNCTION = "troupe::run_searches("


def _rate(port: int, path: str, clients: int, options: argparse.Namespace) -> float:
    paths = [f"{path}q={query.replace(' ', '%20')}&facets=colour&limit=20" for query in QUERIES]
    file = texts.write(paths, options.folder / "paths.txt")
    return float(wrk.run(f"http://127.0.0.1:{port}", clients, options.seconds, [file], "paths.lua").rate)


def _searcher(system: Troupe) -> Searcher:
    return Searcher(system.port, "/v1/search", system.pids()[0])


@contextlib.contextmanager
def _shop(name: str, build: Path | None, options: argparse.Namespace) -> Iterator[Troupe]:
    with Troupe(options.folder / name, TEXT_INDEX, build, size=1) as system:
        system.put(itertools.islice(pages.products(WORDS), options.products))
        system.compact()
        wait_indexed(system.leader)
        _searcher(system).wait_for_rest()
        yield system


def _instructions(system: Troupe) -> tuple[float, float]:
    """Of the whole node for one search, and the percentage in threads that do not search. Restarts the node."""
    node = system.leader
    node.terminate(30)
    counts = node.cluster.folder / "callgrind"
    node.before = ["valgrind", "--tool=callgrind", "--instr-atstart=no", "--separate-threads=yes",
                   f"--callgrind-out-file={counts}"]
    node.start()
    wait_until(lambda: (node.status() or {}).get("search", {}).get("ready"), 600, "the index is loaded")
    server = _searcher(system)
    bodies = [{"q": query, "facets": ["colour"], "limit": 20} for query in QUERIES] * 4
    for command in ("--instr=on", "--dump"):  # the first round fills the caches
        for body in bodies:
            server.ask(body)
        subprocess.run(["callgrind_control", command, str(node.process.pid)], check=True, capture_output=True)
    threads = [file.read_text() for file in counts.parent.glob("callgrind.1-*")]
    totals = [int(re.findall(r"(?m)^totals: (\d+)", text)[0]) for text in threads]
    outside = sum(total for total, text in zip(totals, threads) if WORKER_FUNCTION not in text)
    return sum(totals) / len(bodies), 100 * outside / sum(totals)


def _busy_cores(build: Path | None, options: argparse.Namespace) -> float:
    """While one node embeds values that are stored already."""
    with Troupe(options.folder / "embedding", puts.WITH_MODEL, build, size=1) as system:
        system.put((f"t/{number}", text) for number, text in enumerate(texts.glosses()))
        wait_indexed(system.leader)
        pid = system.pids()[0]
        before, began = processor.seconds(pid), time.monotonic()
        time.sleep(options.seconds)
        busy = float(processor.seconds(pid) - before) / (time.monotonic() - began)
        if not system.leader.status()["search"]["pending"]:
            raise RuntimeError("all values were embedded before the end: give fewer --seconds")
        return busy


def _beside(ours: Troupe, instructions: Callable[[], float], options: argparse.Namespace) -> list[Row]:
    """The same figures of this build and the other one, in turns."""
    def row(title: str, measures: Mapping[str, Callable[[], float]]) -> Row:
        results = turns.take(title, options.rounds, measures)
        return rates(title, results["this"], "other", results["other"])

    def speedup(system: Troupe) -> float:
        return _rate(system.port, OURS, CLIENTS, options) / _rate(system.port, OURS, 1, options)

    def latency(system: Troupe) -> float:
        return pages.beside_heaviest(_searcher(system), system.port, WORDS, options.seconds)[0]

    builds = {"this": None, "other": options.beside}
    of_builds: dict[str, Callable[[Path | None, argparse.Namespace], float]] = {
        "cores busy while values are embedded": _busy_cores, "puts/s while the leader embeds": puts.rate_with_model}
    with _shop("other", options.beside, options) as other:
        systems = {"this": ours, "other": other}
        found = [row(title, {name: partial(measure, system) for name, system in systems.items()})
                 for title, measure in ((f"searches/s of {CLIENTS} clients against one", speedup),
                                        ("one word beside the heaviest search, p99 ms", latency))]
        found += [row(title, {name: partial(measure, build, options) for name, build in builds.items()})
                  for title, measure in of_builds.items()]
        theirs = _instructions(other)[0]
    return [*found, Row("instructions of a search", instructions(), "other", theirs, exact=True)]


def _rates(system: Troupe, options: argparse.Namespace) -> list[Row]:
    title = f"two frequent words with a facet among {options.products:,} records, searches/s of {CLIENTS} clients"
    measures = {"troupe": partial(_rate, system.port, OURS, CLIENTS, options),
                "one client": partial(_rate, system.port, OURS, 1, options)}
    compared = {title: measures}
    found: list[Row] = []
    with contextlib.ExitStack() as stack:
        if options.meilisearch:
            peer = stack.enter_context(Meilisearch(options.meilisearch, options.folder / "meilisearch"))
            records = (record for _, record in itertools.islice(pages.products(WORDS), options.products))
            peer.load(records, ["name", "brand", "colour"], facets=["colour"]).wait_for_rest()
            measures["Meilisearch"] = partial(_rate, peer.port, THEIRS, CLIENTS, options)
            plain = {"troupe": partial(_rate, system.port, OURS_PLAIN, CLIENTS, options),
                     "Meilisearch": partial(_rate, peer.port, THEIRS_PLAIN, CLIENTS, options)}
            compared["the same without highlights"] = plain
        for title, measures in compared.items():
            results = turns.take(title, options.rounds, measures)
            ours = results.pop("troupe")
            found += [rates(title, ours, name, theirs) for name, theirs in results.items()]
    return found


def rows(options: argparse.Namespace) -> list[Row]:
    with _shop("cores", None, options) as system:
        found = _rates(system, options)
        count = cache(partial(_instructions, system))  # last, because the node then runs under callgrind
        if options.beside:
            print(table(_beside(system, lambda: count()[0], options)), flush=True)
        if count()[1] == 100:
            raise RuntimeError(f"no thread has called {WORKER_FUNCTION}); correct WORKER_FUNCTION")
        found.append(Row("share of such a search's instructions outside its worker, %", count()[1]))
    busy = median(_busy_cores(None, options) for _ in range(options.rounds))
    return [*found, Row("cores busy while values are embedded", busy)]
