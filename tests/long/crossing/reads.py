"""Compares each way of reading with the model.

`scope` is the prefix that the reader of `ask` may read, and `model` lacks the values that its token's filter hides.
"""

import math
from urllib.parse import quote

from support.deadline import wait_until

from .facets import facets
from .model import FILTERS, KEYS, PREFIXES, WORDS, Entry, marks_in, text_of
from .nodes import DEADLINE, expect
from .pages import pages
from .values import collections_of, encode, entries_of, from_json


def _values(items):
    return {item["key"]: from_json(item["value"]) for item in items}


def _cosine(one, other):
    return sum(x * y for x, y in zip(one, other)) / math.hypot(*one) / math.hypot(*other)


def get(run, ask, scope, model):
    for key in KEYS:
        refusal = 403 if not key.startswith(scope) else None if key in model.entries else 404
        answer = ask(f"GET /v1/kv/{key}?vectors=true", refusal=refusal)
        if not refusal:
            expect("get", entries_of([answer]), {key: model.entries[key]})


def scan(run, ask, scope, model):
    page = ask(f"GET /v1/kv?prefix={scope}&vectors=true&limit=5")
    items, wanted = page["items"], model.under(scope)
    while page["cursor"]:
        page = ask(f"GET /v1/kv?cursor={quote(page['cursor'])}&vectors=true&limit=5")
        items += page["items"]
    expect("scan", entries_of(items), wanted)
    expect("order of a scan", [item["key"] for item in items], list(wanted))
    expect("count", ask(f"GET /v1/kv?prefix={scope}&count=true")["count"], len(wanted))


def etcd(run, ask, scope, model):
    end = scope.replace("/", "0") or "\0"
    answer = ask("POST /v3/kv/range", {"key": encode(scope or "\0"), "range_end": encode(end)})
    expect("etcd's range", {each["key"]: each["value"] for each in answer.get("kvs", [])},
           {encode(key): encode(entry.value) for key, entry in model.under(scope).items()})


def collections(run, ask, scope, model):
    expect("collections", collections_of(ask("GET /v1/collections")),
           {name: each for name, each in model.collections.items() if each.prefix.startswith(scope)})


def words(run, ask, scope, model):
    for condition in WORDS + FILTERS:
        body = {"q": condition, "syntax": "query"} if condition in WORDS else {"filter": condition}
        answer, wanted = ask("POST /v1/search", {**body, "limit": 50}), model.found(scope, condition)
        expect("search", _values(answer["hits"]), wanted, body)
        expect("total of a search", answer["total"], len(wanted), body)


def vectors(run, ask, scope, model):
    for prefix in [scope] if scope else PREFIXES:
        body = {"mode": "semantic", "prefix": prefix, "vectors": "wait", "limit": 50}
        if scope and model.settings(scope).prefix and model.settings(scope).embeds:
            del body["prefix"]  # The user's only collection has to decide the model.
        (_client_vectors if model.dimension(prefix) else _computed_vectors)(run, ask, prefix, model, body)


def _client_vectors(run, ask, prefix, model, body):
    query = [1, 2, 3][:model.dimension(prefix)]
    scores = {hit["key"]: hit["score"] for hit in ask("POST /v1/search", {**body, "vector": query})["hits"]}
    wanted = {key: _cosine(query, entry.vector) for key, entry in model.under(prefix).items()
              if entry.vector and model.settings(key).embeds}
    expect("search by a client vector", sorted(scores), list(wanted), body)
    expect("wrong scores", {key: score for key, score in scores.items() if abs(score - wanted[key]) > 0.01},
           {}, wanted)


def _computed_vectors(run, ask, prefix, model, body):
    endpoint, query = model.endpoint(prefix), f"q{next(run.queries)}"
    hits = ask("POST /v1/search", {**body, "q": query})["hits"]
    expect("endpoints that got a query", [name for name, mark in run.received() if mark == query],
           [endpoint] if endpoint else [], body)
    wanted = {key: entry.value for key, entry in model.under(prefix).items() if endpoint and text_of(entry.value)}
    expect("search by meaning", _values(hits), wanted, body)
    marks = {(endpoint, mark) for value in wanted.values() for mark in marks_in(text_of(value))}
    expect("texts with a vector that their model has never seen", marks - run.received(), set())


def mcp(run, ask, scope, model):
    def call(tool, **arguments):
        request = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}
        return ask("POST /mcp", request)["result"].get("structuredContent", {})

    wanted = model.under(scope)
    expect("MCP's list", [item["key"] for item in call("list", prefix=scope, keys_only=True)["items"]], list(wanted))
    for key, entry in run.model.entries.items():
        if not isinstance(entry.value, bytes):
            expect("MCP's get", call("get", key=key).get("value"), entry.value if key in wanted else None, key)
    for condition in FILTERS:
        hits = call("search", filter=condition, limit=20)["hits"]
        expect("MCP's search", _values(hits), model.found(scope, condition), condition)


def watch(run, ask, scope, model, before, first, last):
    """Compares the events of the revisions from `first` to `last` with what has changed since the model `before`."""
    got, wanted = {}, {}

    def caught_up():
        nonlocal first
        answer = ask(f"GET /v1/watch?prefix={scope}&filter={quote(run.watched)}&from_revision={first}&wait=0s")
        got.update({change["key"]: change["match"] for event in answer["events"] for change in event["changes"]})
        first = max(first, answer["revision"] + 1)
        return first > last

    wait_until(caught_up, DEADLINE, f"a watch reaches revision {last}")
    for key in before.under(scope) | model.under(scope):
        old, new = (each.entries.get(key, Entry(None)).value for each in (before, model))
        matched, matches = (model.matches(key, value, run.watched) for value in (old, new))
        if (matched or matches) and (old != new or key in got):  # A step may have written the same value again.
            wanted[key] = "changes" if matched and matches else "begins" if matches else "ends"
    expect("watch with a filter", got, wanted, run.watched)


READS = {way.__name__: way for way in (get, scan, etcd, collections, words, facets, pages, vectors, mcp)}
# The ways that each reader has. etcd's protocol takes no signed token.
READERS = {"administrator": list(READS), "restricted": list(READS), "tenant": [way for way in READS if way != "etcd"]}
