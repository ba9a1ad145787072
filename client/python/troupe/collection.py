"""The requests for collections, and what the answers say. docs/guides/collections.md describes them."""

from __future__ import annotations

import dataclasses
from typing import Any, Dict, List, Optional, Sequence, Union
from urllib.parse import quote

from .errors import InvalidRequest, error_from_answer
from .http1 import Answer
from .protocol import field, json_in, post
from .retries import Request
from .values import Key, key_from_json, key_in_json


@dataclasses.dataclass(frozen=True)
class Collection:
    """The settings of a collection, and its state in the index of the node that answered."""

    name: str
    prefix: Key
    index: bool
    fields: List[str]
    embed: Union[bool, List[str]]
    language: Optional[str]
    synonyms: List[str]
    tie_break: Optional[str]
    documents: int  #: values that this user can find
    vectors: int  #: those of them that have a vector
    ready: bool  #: False: the index is being built, and the former one answers
    progress: float  #: from 0 to 1
    memory_bytes: int
    warnings: List[str]  #: of synonyms that are not used


def put(
    name: str,
    prefix: Optional[Key],
    index: bool,
    fields: Sequence[str],
    embed: Union[bool, Sequence[str]],
    language: Optional[str],
    synonyms: Sequence[str],
    tie_break: Optional[str],
) -> Request:
    body: Dict[str, Any] = {
        "index": index,
        "fields": _texts("fields", fields),
        "embed": embed if isinstance(embed, bool) else _texts("embed", embed),
        "language": language,
        "synonyms": _texts("synonyms", synonyms),
        "tie_break": tie_break,
    }
    if prefix is not None:
        body["prefix"] = key_in_json(prefix) if prefix else ""
    return dataclasses.replace(post(_path(name), body), method="PUT")


def remove(name: str) -> Request:
    return Request("DELETE", _path(name), write=True)


def get(name: str) -> Request:
    return Request("GET", _path(name))


def was_removed(answer: Answer) -> bool:
    return _found_in(answer) is not None


def one_in(answer: Answer) -> Optional[Collection]:
    shown = _found_in(answer)
    return None if shown is None else _collection(shown)


def all_in(answer: Answer) -> List[Collection]:
    return [_collection(shown) for shown in field(json_in(answer), "collections")]


def _found_in(answer: Answer) -> Optional[Dict[str, Any]]:
    if answer.status == 404 and error_from_answer(answer).problem == "collection-not-found":
        return None
    return json_in(answer)


def _collection(shown: Dict[str, Any]) -> Collection:
    members = {member.name: field(shown, member.name) for member in dataclasses.fields(Collection)}
    members["prefix"] = key_from_json(members["prefix"])
    return Collection(**members)


def _path(name: str) -> str:
    if not name:
        raise InvalidRequest("a collection needs a name")
    return "/v1/collections/" + quote(name, safe="")


def _texts(name: str, items: Sequence[str]) -> List[str]:
    if isinstance(items, (str, bytes)):
        raise InvalidRequest(f"{name} must be a list, such as [{items!r}]")
    return list(items)
