"""Draws requests for each way of reading, and takes times and revisions out of the answers."""

import contextlib
import dataclasses
import json
from urllib.parse import urlencode

from .cluster import http_connection
from .signed_tokens import Watch
from .tenant_values import COLLECTIONS, COMMON_WORDS, KEYS, MARK_KEY, OWNERS, PREFIXES, RARE_FIELDS, RARE_WORDS, Dice

UNEQUAL_HEADERS = {"Date", "Content-Length", "Troupe-Cluster-Id"}
HEADERS_WITH_REVISIONS = {"ETag", "Troupe-Revision"}
WATCHED_FILTERS = ["price<50", "owner=eve OR owner=ada", "title:refund OR public=true"]


class Reader(contextlib.closing):
    """Asks one node with one token. The members `ignored` are left out of its answers, at any depth."""

    def __init__(self, cluster, token, ignored=()):
        self.node, self.token, self._ignored = cluster.nodes[0], token, {"took_ms", *ignored}
        self._connection = http_connection(self.node.http_port, 30)
        super().__init__(self._connection)

    def __enter__(self):
        return self

    def plain(self, part, name=""):
        """Leaves of a revision or a cursor only whether it is there."""
        if name.endswith("revision") or name == "cursor":
            return part is not None
        if isinstance(part, dict):
            return {name: self.plain(inner, name) for name, inner in part.items() if name not in self._ignored}
        if isinstance(part, list):
            return [self.plain(inner) for inner in part]
        if name == "text" and part.startswith("{"):  # MCP repeats its result as text.
            return self.plain(json.loads(part))
        return part

    def send(self, method, path, parameters, headers=None):
        body = json.dumps(parameters) if method == "POST" else None
        query = "" if body else "?" + _query(parameters)
        self._connection.request(method, path + query.rstrip("?"), body, {
            "Authorization": f"Bearer {self.token}", "Content-Type": "application/json", **(headers or {})})
        response = self._connection.getresponse()
        text = response.read().decode()
        assert response.status < 500, (method, path, parameters, text)
        return {"status": response.status,
                "headers": {name: name in HEADERS_WITH_REVISIONS or value for name, value in response.headers.items()
                            if name not in UNEQUAL_HEADERS},
                "body": json.loads(text) if text and "json" in response.headers["Content-Type"] else text}

    def revision(self, prefix):
        return self.send("GET", "/v1/kv", {"prefix": prefix, "count": True})["body"]["revision"]


def _query(parameters):
    def text(value):
        return ",".join(value) if isinstance(value, list) else value if isinstance(value, str) else json.dumps(value)

    return urlencode({name: text(value) for name, value in parameters.items()})


# answers() of a question is a generator, so that a test can write between two of its answers.

@dataclasses.dataclass
class Request:
    """Follows the cursors of its answers."""

    method: str
    path: str
    parameters: dict
    headers: dict = None

    def answers(self, reader):
        more = {}
        while True:
            answer = reader.send(self.method, self.path, self.parameters | more, self.headers)
            yield reader.plain(answer)
            if not isinstance(answer["body"], dict) or not answer["body"].get("cursor"):
                return
            more = {"cursor": answer["body"]["cursor"]}


@dataclasses.dataclass
class Tool:
    name: str
    arguments: dict

    def answers(self, reader):
        more = {}
        while True:
            call = {"name": self.name, "arguments": self.arguments | more}
            answer = reader.send("POST", "/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call})
            yield reader.plain(answer)
            if not (cursor := answer["body"]["result"].get("structuredContent", {}).get("cursor")):
                return
            more = {"cursor": cursor}


@dataclasses.dataclass
class OldRevision:
    parameters: dict

    def answers(self, reader):
        revision = reader.revision(self.parameters["prefix"])
        yield
        yield from Request("GET", "/v1/kv", self.parameters | {"revision": revision}).answers(reader)


def _is_mark(event):
    return event["changes"][-1]["key"].endswith(MARK_KEY)


@dataclasses.dataclass
class Stream:
    parameters: dict

    def answers(self, reader):
        with Watch(reader.node, reader.token, _query(self.parameters)) as watch:
            yield watch.response.status
            for name, event in watch.events():
                yield name, reader.plain(event)
                if _is_mark(event):
                    return


@dataclasses.dataclass
class WaitingPoll:
    """Hidden writes must not wake it. How many further events it has is a matter of time."""

    parameters: dict

    def answers(self, reader):
        revision = reader.revision(self.parameters["prefix"])
        query = _query(self.parameters | {"from_revision": revision + 1, "wait": "1m"})
        with Watch(reader.node, reader.token, query) as watch:
            yield
            status, document = watch.answer()
            yield status, reader.plain(document["events"][:1])


@dataclasses.dataclass
class LatePoll:
    """Begins after the writes, and gets them from the history."""

    parameters: dict

    def answers(self, reader):
        revision = reader.revision(self.parameters["prefix"])
        yield
        while True:
            answer = reader.send("GET", "/v1/watch", self.parameters | {"from_revision": revision + 1, "wait": "1m"})
            revision = answer["body"]["revision"]
            for event in answer["body"]["events"]:
                yield reader.plain(event)
                if _is_mark(event):
                    return


class Questions(Dice):
    """`prefixes` are those that the reader may read. Each function returns questions by their kind."""

    def __init__(self, seed, prefixes):
        super().__init__(f"questions {seed}")
        self.prefixes = prefixes

    def _prefix(self):
        return self.choice(self.prefixes * 4 + [self.choice(PREFIXES)])

    def _key(self):
        prefix = self._prefix()
        return self.choice([key for key in KEYS if key.startswith(prefix)])

    def _word(self):
        return self.choice(self.choice([RARE_WORDS, COMMON_WORDS]))

    def _words(self):
        return " ".join(self._word() for _ in range(self.randint(1, 3)))

    def _mistyped(self, words):
        word = self.choice(words)
        place = self.randrange(1, len(word))
        return word[:place] + self.choice(["", "", "e", word[place]]) + word[place + 1:]

    def _filter(self):
        field = self.choice(RARE_FIELDS)
        return self.choice([f"price<{self.randrange(100)}", f"owner={self.choice(OWNERS)}", "-public=true",
                            f"tags IN [{self.choice(OWNERS)}, refund]", f"-has:{field}", f'title:"{self._word()}"'])

    def _mistaken_filter(self):
        field, misspelt = self.choice(RARE_FIELDS), self._mistyped(RARE_FIELDS)
        return self.choice([f"{field}>5", f"{field}=High", f'{field}="20"', f"{field}:high", f"has:{field}",
                            f"{misspelt}=1", "inner=1", f"owner={self.choice(OWNERS).title()}",
                            f"title={self.choice(RARE_WORDS).title()}"])

    def _scope(self):
        return self.choice([{}, {}, {"prefix": self._prefix() or "notes/"}, {"prefix": self.choice(["de", "notes/"])},
                            {"collection": self.choice(list(COLLECTIONS))}])

    def search_parameters(self):
        maybe, field, rare = self.maybe, self.choice(RARE_FIELDS), self.choice(RARE_WORDS)
        by_meaning = {**maybe(0.3, min_similarity=self.choice(["auto", 0.3])), **maybe(0.3, facets=["owner"]),
                      **maybe(0.2, **{self.choice(["relevant", "relevant_after_filter"]): True}),
                      **maybe(0.2, include_vectors=True), **maybe(0.2, passages=1), **maybe(0.5, explain=True)}
        kinds = {
            "words": {"q": self._words(), **maybe(0.3, fill=self.choice([0, 3, 50])), **maybe(0.3, offset=3),
                      **maybe(0.3, fields=["title^2", self.choice(["body", field])])},
            "query language": {"syntax": "query", "q": self.choice([
                f"{rare[:3]}*", f"{rare[:6].rstrip('.-')}~2", f'"{self._words()}"', f"refund OR {rare} -login",
                f"title:{rare}", f"{field}:high"])},
            "typos": {"q": self.choice(["", "refund "]) + self._mistyped(RARE_WORDS), "explain": True},
            "as you type": {"q": self.choice([rare, self._mistyped(RARE_WORDS)])[:self.randint(2, 7)],
                            "as_you_type": True},
            "parts of words": {"q": self.choice(["board", "ware", "voice", "7041 2358", "1234", "print"])},
            "highlights": {"q": self._words(), "highlights": "html", "select": ["title"]},
            "explain": {"q": self._words(), "explain": True, **maybe(0.5, boost="price^1.2")},
            "facets": {"facets": ["owner", "price:3", "tags", field], **maybe(0.5, q=self._word()),
                       **maybe(0.3, facet_query="tags:p")},
            "sort": {"sort": self.choice(["price:desc,title", "@revision:desc", "title", field]),
                     **maybe(0.5, q=self._word())},
            "distinct": {"distinct": self.choice(["owner", "tags", field]), **maybe(0.5, group_size=2),
                         **maybe(0.5, q=self._word())},
            "warnings": {"filter": self._mistaken_filter()},
            "places": {"near": "48.5,11.5,40km", "sort": "@distance", "prefix": self.choice(["desk/", "desk/1/"])},
            "keys": {"keys": [self._key() for _ in range(12)], **maybe(0.5, q=self._word())},
            "rules": {"q": self.choice(["refund", "broken refunds", "*"]), "limit": 30},
            "semantic": {"mode": "semantic", "vector": self.vector(), **by_meaning},
            "hybrid": {"mode": "hybrid", "vector": self.vector(), "q": self._words(), **by_meaning},
            "like": {"like": self._key(), **maybe(0.3, mode="hybrid", q=self._word()), **by_meaning},
            "cursors": self._paged(),
        }
        return {kind: {**self._scope(), **maybe(0.25, filter=self._filter()), **parameters}
                for kind, parameters in kinds.items()}

    def _paged(self):
        return {"q": self.choice(["*", *COMMON_WORDS]), "paged": True, "limit": self.randint(3, 9)}

    def search(self, parameters):
        if "facet_query" in parameters or ("vector" not in parameters and self.random() < 0.5):
            return Request("GET", "/v1/search", parameters)
        lists = {"boost": [parameters["boost"]]} if "boost" in parameters else {}
        return Request("POST", "/v1/search", parameters | lists)

    def searches(self):
        kinds = self.search_parameters()
        together = [kinds[kind] for kind in self.sample(["words", "typos", "sort", "warnings", "rules", "hybrid"], 3)]
        return {**{kind: self.search(parameters) for kind, parameters in kinds.items()},
                "several searches": Request("POST", "/v1/searches", {"searches": together})}

    def _range(self):
        return {"prefix": self._prefix(), "limit": self.randint(3, 20), **self.maybe(0.3, reverse=True),
                **self.choice([{}, {"keys_only": True}, {"vectors": True}])}

    def other_reads(self):
        maybe, prefix = self.maybe, self._prefix()
        conditions = [{}, {"Accept": "application/json"}, {"If-None-Match": "*"}, {"If-Match": '"999999"'}]
        return {
            "get": Request(self.choice(["GET", "GET", "HEAD"]), f"/v1/kv/{self._key()}",
                           maybe(0.3, consistency="stale"), self.choice(conditions)),
            "get with vectors": Request("GET", "/v1/kv", {"key": self._key(), "vectors": True}),
            "range": Request("GET", "/v1/kv", self._range()),
            "count": Request("GET", "/v1/kv", {"prefix": prefix, "count": True, **maybe(0.5, limit=15)}),
            "contains": Request("GET", "/v1/kv", {"prefix": prefix, "contains": "D/1", "limit": 4}),
            "delimiter": Request("GET", "/v1/kv", {"prefix": prefix, "delimiter": "/", "limit": 5}),
            "versions": Request("GET", "/v1/versions", {"key": self._key()}),
            "transaction": Request("POST", "/v1/txn", {"success": [{"range": {"prefix": prefix, "count": True}}]}),
            "collections": Request("GET", self.choice(["/v1/collections", "/v1/collections/desk"]),
                                   maybe(0.7, filter_fields=True)),
            "whoami": Request("GET", "/v1/whoami", {}),
            "MCP's get": Tool("get", {"key": self._key()}),
            "MCP's list": Tool("list", {"prefix": prefix, "limit": 15}),
            "MCP's collections": Tool("collections", {}),
            "MCP's search": Tool("search", {
                "query": f"{self._word()} {self._mistyped(RARE_WORDS)}", **self._scope(),
                **maybe(0.3, filter=self._mistaken_filter()), **maybe(0.5, facets=["owner"])}),
        }

    def _watched(self):
        return {"prefix": self.choice(self.prefixes), **self.maybe(0.6, previous=True),
                **self.maybe(0.2, values=False), **self.maybe(0.5, filter=self.choice(WATCHED_FILTERS))}

    def across_writes(self):
        """The first answer to each of these comes before some writes that end with a mark, and the others after."""
        readable = {"prefix": self.choice(self.prefixes)}
        return {"stream": Stream(self._watched()), "waiting long poll": WaitingPoll(self._watched()),
                "late long poll": LatePoll(self._watched()), "old revision": OldRevision(self._range() | readable),
                "cursor of a range": Request("GET", "/v1/kv", self._range() | readable | {"limit": 4}),
                "cursor of a search": self.search(self._paged())}
