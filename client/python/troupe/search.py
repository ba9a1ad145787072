"""Search parameters and results."""

from __future__ import annotations

import html
from dataclasses import dataclass, field
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple, TypeVar

from . import values
from .ends import Duration, seconds
from .errors import InvalidRequest, ServerError
from .facets import FacetRange, FacetValue, entry_of, facet_in_json, range_of
from .retries import attempt_limit
from .search_options import Box, Near, members_of
from .settings import Settings
from .vectors import vector_from_json, vectors_in_json

T = TypeVar("T")

# Longest time that a node waits for its index.
WAIT_MAX = 60.0


@dataclass(frozen=True)
class Highlight:
    """An excerpt of a value and the positions of the matches in it."""

    field: str  #: the field of a JSON value; empty for a text value
    text: str
    marks: Tuple[Tuple[int, int], ...]  #: begin and end of each match, as indices of ``text``

    def marked(self, before: str = "**", after: str = "**") -> str:
        """The text with ``before`` and ``after`` around each match. Nothing is escaped: for a web page use ``html``."""
        out, at = [], 0
        for begin, end in self.marks:
            out += [self.text[at:begin], before, self.text[begin:end], after]
            at = end
        return "".join(out) + self.text[at:]

    def html(self, before: str = "<mark>", after: str = "</mark>") -> str:
        """The text escaped for HTML, with ``before`` and ``after``, which are not escaped, around each match."""
        out, at = [], 0
        for begin, end in self.marks:
            out += [html.escape(self.text[at:begin]), before, html.escape(self.text[begin:end]), after]
            at = end
        return "".join(out) + html.escape(self.text[at:])


@dataclass(frozen=True)
class Passage:
    """A part of a value that has its own vector. That of a client's vector has no text."""

    number: int  #: among the vectors of the value, from 0
    field: Optional[str]  #: None for a text value
    text: str
    begin: int  #: in the UTF-8 bytes of the field's text
    end: int
    score: float


@dataclass(frozen=True)
class Hit:
    key: Any  #: a str, or bytes when the key is not UTF-8
    score: float
    value: Any  #: as returned by ``get``; None with ``values=False``
    mod_revision: int
    highlights: Tuple[Highlight, ...] = ()
    explanation: Optional[Dict[str, Any]] = None  #: the parts of the score, with ``explain``
    distance: Optional[float] = None  #: metres from ``near``, if the value has a point
    pinned: bool = False  #: by a rule of its collection
    group_count: Optional[int] = None  #: with ``group_size``: the matches in its group
    group_hits: Tuple[Hit, ...] = ()  #: those that follow it there
    passages: Tuple[Passage, ...] = ()  #: with ``passages``: the best first
    vector: Optional[List[float]] = None  #: with ``include_vectors``, if the value has one
    further_vectors: Sequence[List[float]] = ()


@dataclass(frozen=True)
class Correction:
    """A word of the query that no value has, and the words that were searched instead."""

    word: str
    meant: Tuple[str, ...]


@dataclass(frozen=True)
class SearchResult:
    """The result of a search. Iterating over it yields the hits, best first."""

    hits: Tuple[Hit, ...]
    total: int  #: number of all matches
    indexed_revision: int  #: the text index contains every write up to this revision
    vector_revision: int  #: every value up to this revision has been embedded, or could not be
    took_ms: float
    #: By field. Buckets ascend. Of values the most frequent come first, unless the facet has a ``sort``.
    facets: Dict[str, Tuple[FacetValue, ...]] = field(default_factory=dict)
    cursor: Optional[str] = None  #: for the next page, with ``paged``; None on the last page
    corrections: Tuple[Correction, ...] = ()
    warnings: Tuple[str, ...] = ()  #: about fields that the search names and no value has
    facet_stats: Dict[str, FacetRange] = field(default_factory=dict)  #: by field, for the facets that have numbers
    counts_cut: bool = False  #: more values are similar enough than ``total`` and the facets count
    text_fallback: bool = False  #: the model was unavailable, so only words were searched
    plan: Tuple[Dict[str, Any], ...] = ()  #: the steps that answered the prefix and the filter, with ``explain``
    #: For each facet that its limit has cut, the number of entries that there are.
    facets_cut: Dict[str, int] = field(default_factory=dict)

    def __iter__(self) -> Iterator[Hit]:
        return iter(self.hits)

    def __len__(self) -> int:
        return len(self.hits)


def quoted(text: str) -> str:
    """The text in quotation marks, as the query language and filters take it: ``f"author={quoted(name)}"``."""
    if not isinstance(text, str):
        raise TypeError(f"quoted() takes a str, not {type(text).__name__}; a number needs no quotation marks")
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def wait_of(timeout: Optional[Duration], settings: Settings) -> float:
    """Seconds that a node waits for its index: by default half the time that it has to answer."""
    wait = min(attempt_limit(settings) / 2, WAIT_MAX) if timeout is None else seconds("timeout", timeout)
    if not 0.001 <= wait <= WAIT_MAX:
        raise InvalidRequest(f"timeout must be from 0.001 to {WAIT_MAX:g} seconds")
    return min(wait, settings.timeout)


def body_of(wait: Optional[float], **members: Any) -> Dict[str, Any]:
    """The body of POST /v1/search, from the arguments of ``search``. Those that are None are left out.

    An argument needs a line here only if JSON has it under another name or in another form.
    """
    body = {name: value for name, value in members.items() if value is not None}
    if wait is not None:
        body["timeout"] = f"{round(wait * 1000)}ms"
    for name in ("relevant_after_filter", "include_vectors", "text_fallback"):
        if not body.get(name):
            body.pop(name, None)
    if "typos" in body:
        body["typos"] = "auto" if body["typos"] else "0"
    if "prefix" in body:
        body["prefix"] = values.key_in_json(body["prefix"]) if body["prefix"] else ""
    for name in ("fields", "select", "boost"):
        if name in body:
            body[name] = [values.text_of(one) for one in _list_of(name, body[name])]
    for name in ("near", "box"):
        if isinstance(body.get(name), (Near, Box)):
            body[name] = members_of(body[name])
    if "facets" in body:
        body["facets"] = [facet_in_json(one) for one in _list_of("facets", body["facets"])]
    if "vector" in body:
        body.update(vectors_in_json(body["vector"]))
        if "further_vectors" in body:
            raise InvalidRequest("a search takes one vector")
    if "like" in body:
        body["like"] = values.key_in_json(body["like"])
    if "keys" in body:
        body["keys"] = [values.key_in_json(key) for key in _list_of("keys", body["keys"])]
    if body.get("include_vectors"):
        body["vector_format"] = "base64"
    if body.pop("wait_vectors", False):
        body["vectors"] = "wait"
    return body


def bodies_of(searches: Sequence[Mapping[str, Any]]) -> List[Dict[str, Any]]:
    """The member "searches" of POST /v1/searches."""
    if isinstance(searches, Mapping) or not all(isinstance(one, Mapping) for one in searches):
        raise InvalidRequest("searches is a list of dictionaries, each with the arguments of search()")
    return [body_of(None, **{"syntax": "plain", **one}) for one in searches]


def result_of(parsed: Dict[str, Any]) -> SearchResult:
    """Converts a node's answer. Raises ServerError when it is not a search result."""
    try:
        return SearchResult(
            hits=tuple(_hit_of(hit) for hit in parsed["hits"]),
            total=int(parsed["total"]),
            indexed_revision=int(parsed["indexed_revision"]),
            vector_revision=int(parsed["vector_revision"]),
            took_ms=float(parsed["took_ms"]),
            facets={name: tuple(map(entry_of, entries)) for name, entries in parsed.get("facets", {}).items()},
            facets_cut=dict(parsed.get("facets_cut", {})),
            counts_cut=bool(parsed.get("counts_cut", False)),
            text_fallback=bool(parsed.get("text_fallback", False)),
            plan=tuple(parsed.get("plan", ())),
            cursor=parsed.get("cursor"),
            corrections=tuple(Correction(one["word"], tuple(one["meant"])) for one in parsed.get("corrections", ())),
            warnings=tuple(str(one) for one in parsed.get("warnings", ())),
            facet_stats={name: range_of(one) for name, one in parsed.get("facet_stats", {}).items()},
        )
    except (KeyError, TypeError, ValueError, AttributeError) as error:
        raise ServerError(f"a node sent an invalid search result: {error!r}") from error


def results_of(parsed: Dict[str, Any]) -> List[SearchResult]:
    """Likewise for several searches."""
    results = parsed.get("results")
    if not isinstance(results, list):
        raise ServerError("a node sent a response that has no search results")
    return [result_of(one) for one in results]


def _hit_of(hit: Dict[str, Any]) -> Hit:
    return Hit(
        key=values.key_from_json(hit["key"]),
        score=float(hit["score"]),
        value=values.value_of_item(hit),
        mod_revision=int(hit["mod_revision"]),
        highlights=tuple(_highlight_of(one) for one in hit.get("highlights", ())),
        explanation=hit.get("explanation"),
        distance=None if hit.get("distance") is None else float(hit["distance"]),
        pinned=bool(hit.get("pinned", False)),
        group_count=hit.get("group_count"),
        group_hits=tuple(_hit_of(one) for one in hit.get("group_hits", ())),
        passages=tuple(map(_passage_of, hit.get("passages", ()))),
        vector=None if hit.get("vector") is None else vector_from_json(hit["vector"]),
        further_vectors=[vector_from_json(one) for one in hit.get("further_vectors", ())] or (),
    )


def _passage_of(one: Dict[str, Any]) -> Passage:
    return Passage(one["number"], one["field"], one["text"], one["begin"], one["end"], float(one["score"]))


def _highlight_of(one: Dict[str, Any]) -> Highlight:
    text = one["text"]
    encoded = text.encode("utf-8")

    def index(at: int) -> int:  # nodes count in bytes, Python in characters
        return len(encoded[:at].decode("utf-8", "ignore"))

    return Highlight(one["field"], text, tuple((index(begin), index(end)) for begin, end in one["marks"]))


def _list_of(name: str, given: Sequence[T]) -> Sequence[T]:
    if isinstance(given, (str, bytes)):
        raise InvalidRequest(f"{name} must be a list, not a string")
    return given
