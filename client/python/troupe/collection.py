"""The requests for collections, and what the answers say. docs/guides/collections.md describes them."""

from __future__ import annotations

import dataclasses
import enum
from typing import Any, Dict, List, Mapping, Optional, Sequence, TypeVar, Union
from urllib.parse import quote

from .errors import InvalidRequest, error_from_answer
from .http1 import Answer
from .protocol import field, json_in, post
from .retries import Request
from .values import Key, key_from_json, key_in_json

T = TypeVar("T")


class Keep(enum.Enum):
    """The default of a setting that is not named, and so stays. None resets it."""

    KEEP = enum.auto()


#: A new value of a setting, None to reset it, or KEEP.
Setting = Union[T, None, Keep]


@dataclasses.dataclass(frozen=True)
class Rule:
    """Puts keys first for a query, or hides them."""

    query: str
    pin: Sequence[Key] = dataclasses.field(default_factory=list)
    hide: Sequence[Key] = dataclasses.field(default_factory=list)
    contains: bool = False  #: also for queries that have further words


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
    warnings: List[str]  #: of settings that do not work as intended
    geo: List[str] = dataclasses.field(default_factory=list)
    html: List[str] = dataclasses.field(default_factory=list)
    infix: List[str] = dataclasses.field(default_factory=list)
    boost: List[str] = dataclasses.field(default_factory=list)
    rules: List[Rule] = dataclasses.field(default_factory=list)
    collation: Optional[str] = None
    html_text: bool = False
    model: Optional[str] = None
    client_vectors: Optional[Dict[str, Any]] = None  #: "dimension" and "metric"


def put(name: str, settings: Mapping[str, Any], drop_vectors: bool, expose_keys: bool) -> Request:
    body = {key: _setting_in_json(key, value) for key, value in settings.items() if value is not Keep.KEEP}
    return dataclasses.replace(post(_path(name, drop_vectors, expose_keys), body), method="PUT")


def _setting_in_json(name: str, value: Any) -> Any:
    if value is None or (name == "embed" and isinstance(value, bool)):
        return value
    if name == "prefix":
        return key_in_json(value) if value else ""
    if name == "rules":
        return [_rule_in_json(rule) for rule in _listed(name, value)]
    if name in ("fields", "embed", "synonyms", "geo", "html", "infix", "boost"):
        return _listed(name, value)
    return dict(value) if isinstance(value, Mapping) else value


def remove(name: str, drop_vectors: bool, expose_keys: bool) -> Request:
    return Request("DELETE", _path(name, drop_vectors, expose_keys), write=True)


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
    names = [member.name for member in dataclasses.fields(Collection)]
    members = {name: field(shown, name) for name in names}
    members["prefix"] = key_from_json(members["prefix"])
    members["rules"] = [_rule_from_json(rule) for rule in members["rules"]]
    return Collection(**members)


def _rule_in_json(rule: Rule) -> Dict[str, Any]:
    if not isinstance(rule, Rule):
        raise InvalidRequest(f'a rule is a troupe.Rule, such as Rule("kettle", pin=["shop/1"]), not {rule!r}')
    return {
        "query": rule.query,
        "contains": rule.contains,
        "pin": [key_in_json(key) for key in _listed("pin", rule.pin)],
        "hide": [key_in_json(key) for key in _listed("hide", rule.hide)],
    }


def _rule_from_json(shown: Dict[str, Any]) -> Rule:
    pin, hide = ([key_from_json(key) for key in field(shown, name)] for name in ("pin", "hide"))
    return Rule(field(shown, "query"), pin, hide, field(shown, "contains"))


def _path(name: str, drop_vectors: bool = False, expose_keys: bool = False) -> str:
    if not name:
        raise InvalidRequest("a collection needs a name")
    confirmed = {"drop_vectors": drop_vectors, "expose_keys": expose_keys}
    flags = [flag + "=true" for flag, is_set in confirmed.items() if is_set]
    return "/v1/collections/" + quote(name, safe="") + ("?" + "&".join(flags) if flags else "")


def _listed(name: str, items: Sequence[T]) -> List[T]:
    if isinstance(items, (str, bytes)):
        raise InvalidRequest(f"{name} must be a list, such as [{items!r}]")
    return list(items)
