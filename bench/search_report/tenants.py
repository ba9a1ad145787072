"""Many tenants search in random order, each with a signed token, beside an administrator who names their prefixes."""

# mypy: allow-untyped-calls

import argparse
import dataclasses
import json
import random
from collections.abc import Callable

from against_lib import processor
from compare_lib.systems import TEXT_INDEX, TroupeWithUsers, resident_bytes, wait_indexed
from figures import Row, times
from support.cluster import http_connection  # type: ignore[import]

from .peers import Json, Searcher
from .tenant_data import APPLICATIONS, Record, tenant_of

APP, RECORDS_EACH = APPLICATIONS["tickets"], 200
SETTINGS: Json = {"limits": {"idle_timeout": "1h"}}
TURN, RENEWALS = 100, 5
ADMINISTRATOR = "an administrator"
FILTERS = {"a token": "*", "a token with a filter": "agent<100 OR priority=3"}
KINDS: dict[str, Callable[[str, Record], Json]] = {
    "a word": lambda _, one: {"q": one[APP.text].split()[0]},
    "three letters": lambda _, one: {"q": one[APP.text][:3], "as_you_type": True},
    "the newest with a status": lambda key, one: {
        "filter": APP.queries(key, one)["a tenant by its prefix, and a status"].search["filter"],
        "sort": f"{APP.newest}:desc"},
}


@dataclasses.dataclass
class Search:
    token: str
    body: Json


class Node:
    def __init__(self, system: TroupeWithUsers, records: list[tuple[str, Record]]) -> None:
        system.put(records)
        system.compact()  # A snapshot would otherwise be written during the measurement.
        wait_indexed(system.leader)
        self._pid, self._dice = system.pids()[0], random.Random(1)
        self._connection = http_connection(system.port, 60)
        Searcher(system.port, "/v1/search", self._pid).wait_for_rest()

    def ask(self, search: Search) -> bytes:
        headers = {"Authorization": f"Bearer {search.token}", "Content-Type": "application/json"}
        self._connection.request("POST", "/v1/search", json.dumps({**search.body, "limit": 20}).encode(), headers)
        response = self._connection.getresponse()
        answer: bytes = response.read()
        if response.status != 200:
            raise RuntimeError(f"{search.body}: {response.status} {answer[:300]!r}")
        return answer

    def round(self, title: str, searches: dict[str, list[Search]]) -> dict[str, float]:
        """Returns the CPU time of a search in µs, by caller. All callers have as many searches."""
        orders = {caller: self._dice.sample(own, len(own)) for caller, own in searches.items()}
        took, count = dict.fromkeys(orders, 0.0), len(searches[ADMINISTRATOR])
        for first in range(0, count, TURN):
            for caller in self._dice.sample(list(orders), len(orders)):
                before = processor.seconds(self._pid)
                for search in orders[caller][first:first + TURN]:
                    self.ask(search)
                took[caller] += (processor.seconds(self._pid) - before) * 1e6 / count
        print(f"{title}:", ", ".join(f"{caller} {each:,.0f}" for caller, each in took.items()), flush=True)
        return took

    def memory(self, when: str) -> Row:
        return Row(when, resident_bytes(self._pid) // 1_000_000, exact=True, column="Resident memory, MB")


def check_answers(node: Node, searches: dict[str, list[Search]]) -> None:
    """A token must find as many values as the administrator does with the token's prefix and filter."""
    for caller, condition in FILTERS.items():
        for own, plain in zip(searches[caller][:20], searches[ADMINISTRATOR]):
            filtered = Search(plain.token, {**plain.body, "filter": f"({condition}) {plain.body.get('filter', '')}"})
            got, wanted = (json.loads(node.ask(search))["total"] for search in (own, filtered))
            if got != wanted or not got:
                raise RuntimeError(f"{caller} finds {got} values, and the administrator {wanted}: {filtered.body}")


def compared(title: str, rounds: list[dict[str, float]]) -> list[Row]:
    return [times(f"{title}, by {caller}, CPU µs", [took[caller] for took in rounds], ADMINISTRATOR,
                  [took[ADMINISTRATOR] for took in rounds]) for caller in FILTERS]


def rows(options: argparse.Namespace) -> list[Row]:
    # PyJWT may be missing until bench/search has installed its packages.
    from support.signed_tokens import new_signer  # type: ignore[import]

    records = APP.records(options.tenants * RECORDS_EACH)
    samples = {tenant_of(key): (key, one) for key, one in records}
    with TroupeWithUsers(options.folder / "tenants", TEXT_INDEX | SETTINGS, size=1) as system:
        signer, node = new_signer(system.cluster, APP.prefix), Node(system, records)
        del records

        def new_tokens(number: int) -> dict[str, list[str]]:
            return {caller: [signer.sign([prefix], condition, sub=prefix, jti=str(number)) for prefix in samples]
                    for caller, condition in FILTERS.items()}

        def searches(kind: str, tokens: dict[str, list[str]]) -> dict[str, list[Search]]:
            bodies = [KINDS[kind](*sample) for sample in samples.values()]
            by_prefix = [Search(system.cluster.token, body | {"prefix": one}) for one, body in zip(samples, bodies)]
            return {ADMINISTRATOR: by_prefix, **{name: list(map(Search, own, bodies)) for name, own in tokens.items()}}

        tokens, memory = new_tokens(0), [node.memory("before the first search")]
        found: list[Row] = []
        for kind in KINDS:
            asked = searches(kind, tokens)
            node.round(f"{kind}, warming up", asked)
            check_answers(node, asked)
            found += compared(kind, [node.round(kind, asked) for _ in range(options.rounds)])

        renewed = []
        for number in range(1, RENEWALS + 1):
            memory.append(node.memory(f"after {number * len(FILTERS) * len(samples):,} tokens"))
            renewed.append(node.round("new tokens", searches("a word", new_tokens(number))))
        return found + compared("a word, as a new token's first search", renewed) + memory
