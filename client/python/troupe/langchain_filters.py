"""Translates the filters of LangChain and LangGraph, which are dictionaries, into the query language."""

from __future__ import annotations

import json
import math
import sys
from collections.abc import Collection, Mapping
from typing import Any

from .errors import InvalidRequest
from .search import quoted
from .values import encode

_ORDERS = {"$gt": ">", "$gte": ">=", "$lt": "<", "$lte": "<="}
_NEGATIONS = {"$ne": "$eq", "$nin": "$in"}


def filter_of(conditions: Mapping[str, Any], field: str) -> str:
    """The filter for values whose ``field`` meets all conditions."""
    if not isinstance(conditions, Mapping) or not all(isinstance(name, str) for name in conditions):
        raise InvalidRequest(f"a filter is a dict of field names and values, not {conditions!r}")
    return " ".join(f"({_condition(field, name, given)})" for name, given in conditions.items()) or "*"


def _condition(field: str, name: str, given: Any) -> str:
    if not name.startswith("$"):
        inner = f"{field}.{name}"
        return filter_of(given, inner) if isinstance(given, Mapping) and given else _condition(inner, "$eq", given)
    if "." not in field and name in ("$eq", "$in", *_NEGATIONS, *_ORDERS):
        raise InvalidRequest(f'{name} needs a field, as in {{"year": {{"{name}": ...}}}}')
    if name in _NEGATIONS:
        return f"-({_condition(field, _NEGATIONS[name], given)})"
    if name in _ORDERS:
        if given in (math.inf, -math.inf):  # a common way to leave a bound open, which JSON lacks
            given = math.copysign(sys.float_info.max, given)
        return f"{quoted(field)}{_ORDERS[name]}{_literal(field, given)}"
    if name == "$eq":
        return f"-has:{quoted(field)}" if given is None else f"{quoted(field)}={_literal(field, given)}"
    if name not in ("$in", "$and", "$or"):
        known = ", ".join(["$eq", "$in", *_NEGATIONS, *_ORDERS, "$and", "$or"])
        raise InvalidRequest(f"filters have no operator {name}; they have {known}")
    if not isinstance(given, (list, tuple, set, frozenset)):
        raise InvalidRequest(f"$in, $nin, $and and $or take a list, not {given!r}")
    if name == "$in":
        return _one_of(field, given)
    if not given:
        raise InvalidRequest(f"{name} needs at least one filter")
    return (" " if name == "$and" else " OR ").join(f"({filter_of(one, field)})" for one in given)


def _one_of(field: str, given: Collection[Any]) -> str:
    literals = {_literal(field, one) for one in given if one is not None}
    found = f"{quoted(field)} IN [{', '.join(literals)}]"
    # Unlike a=1, a IN [1] also finds the string "1".
    if strings := {quoted(one) for one in literals if not one.startswith('"')} - literals:
        found = f"({found} -({quoted(field)} IN [{', '.join(strings)}]))"
    return f"{found} OR -has:{quoted(field)}" if None in given else found


def _literal(field: str, given: Any) -> str:
    (stored,) = json.loads(encode([given])[1])  # the form that it has in a value
    if stored is None or isinstance(stored, (list, dict)):
        raise InvalidRequest(
            f"{field} can be compared with a string, a number or a boolean, but not with {given!r}; "
            'for one of several values write {"$in": [...]}'
        )
    return quoted(stored) if isinstance(stored, str) else json.dumps(stored)
