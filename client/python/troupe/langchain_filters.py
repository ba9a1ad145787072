"""The filters of LangChain and LangGraph, which are dictionaries.

Each becomes a text in the query language, and a function that tests a value. The function is needed for what the index
cannot compare, such as a whole list or a long string, and for values that are too large to be indexed.
"""

from __future__ import annotations

import json
import math
import operator
import re
import sys
import unicodedata
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timezone
from typing import Any

from .errors import InvalidRequest
from .search import quoted
from .values import stored_form

_ORDERS = {
    "$gt": (">", operator.gt), "$gte": (">=", operator.ge), "$lt": ("<", operator.lt), "$lte": ("<=", operator.le),
}
_NEGATIONS = {"$ne": "$eq", "$nin": "$in"}
_COMPARED_BYTES_MAX = 256  #: of a string in the index
_ALTERNATIVES_MAX = 16  #: numbers of one $in that are compared one by one
_NARROWING_ELEMENTS_MAX = 4  #: of a list that is compared as a whole
_TIME = re.compile(r"(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)?)?", re.IGNORECASE)
#: The node reads more forms of times than _TIME, and would not compare with such a text by its bytes.
_MAY_BE_TIME = re.compile(r"\d{4}-\d\d-\d\d|\d{8}T\d|\d\d:\d\d|^now($|[+-])", re.IGNORECASE)


@dataclass(frozen=True)
class Filter:
    query: str  #: finds all indexed values that pass
    passes: Callable[[Any], bool]
    is_exact: bool = True  #: ``query`` finds no others
    is_everything: bool = False  #: it has no condition, or an alternative without one
    fields: frozenset[str] = frozenset()  #: those that it compares

    def fields_in(self, value: Any) -> set[str]:
        return {one for one in self.fields if next(_members(value, one), self) is not self}


def filter_of(conditions: Mapping[str, Any], field: str) -> Filter:
    """The filter for values whose ``field`` meets all conditions."""
    if not isinstance(conditions, Mapping) or not all(isinstance(name, str) for name in conditions):
        raise InvalidRequest(f"a filter is a dict of field names and values, not {conditions!r}")
    return _all_of([_condition(field, name, given) for name, given in conditions.items()])


def _all_of(parts: Sequence[Filter]) -> Filter:
    return _joined(parts, " ", all)


def _any_of(parts: Sequence[Filter]) -> Filter:
    return _joined(parts, " OR ", any)


def _joined(parts: Sequence[Filter], between: str, holds: Callable[[Iterable[bool]], bool]) -> Filter:
    return Filter(
        between.join(f"({one.query})" for one in parts) or "*",
        lambda value: holds(one.passes(value) for one in parts),
        is_exact=all(one.is_exact for one in parts),
        is_everything=holds(one.is_everything for one in parts),
        fields=frozenset().union(*(one.fields for one in parts)),
    )


def _negated(part: Filter) -> Filter:
    return Filter(f"-({part.query})" if part.is_exact else "*", lambda value: not part.passes(value), part.is_exact)


def _condition(field: str, name: str, given: Any) -> Filter:
    if not name.startswith("$"):
        inner = f"{field}.{name}"
        found = filter_of(given, inner) if isinstance(given, Mapping) and given else _condition(inner, "$eq", given)
        return found if found.fields else replace(found, fields=frozenset([inner]))
    if "." not in field and name in ("$eq", "$in", *_NEGATIONS, *_ORDERS):
        raise InvalidRequest(f'{name} needs a field, as in {{"year": {{"{name}": ...}}}}')
    if name in _NEGATIONS:
        negated = _negated(_condition(field, _NEGATIONS[name], given))
        return replace(negated, is_everything=name == "$nin" and not given)
    if name in _ORDERS:
        return _ordered(field, name, given)
    if name == "$eq":
        return _equal(field, stored_form(given))
    if name not in ("$in", "$and", "$or"):
        known = ", ".join(["$eq", "$in", *_NEGATIONS, *_ORDERS, "$and", "$or"])
        raise InvalidRequest(f"filters have no operator {name}; they have {known}")
    if not isinstance(given, (list, tuple, set, frozenset)):
        raise InvalidRequest(f"$in, $nin, $and and $or take a list, not {given!r}")
    if name == "$in":
        return _one_of(field, [stored_form(one) for one in given])
    if not given:
        raise InvalidRequest(f"{name} needs at least one filter")
    return (_all_of if name == "$and" else _any_of)([filter_of(one, field) for one in given])


def _ordered(field: str, name: str, given: Any) -> Filter:
    if given in (math.inf, -math.inf):  # a common way to leave a bound open, which JSON lacks
        given = math.copysign(sys.float_info.max, given)
    (sign, holds), stored = _ORDERS[name], stored_form(given)
    if isinstance(stored, str) and not _MAY_BE_TIME.search(stored):
        return _ordered_text(field, name, stored)
    if (bound := _rank(stored)) is None:
        raise InvalidRequest(
            f"{name} compares {field} with a number, a time as in RFC 3339, or a text that does not look like a time, "
            f"but not with {given!r}"
        )
    kind, limit = bound

    def passes(value: Any) -> bool:
        return any(rank and rank[0] == kind and holds(rank[1], limit) for rank in map(_rank, _members(value, field)))

    # The node would take a number for a Unix time.
    no_number = f" -{quoted(field)}>={-sys.float_info.max}" if kind == "time" else ""
    return Filter(f"{quoted(field)}{sign}{_literal(stored)}{no_number}", passes)


def _ordered_text(field: str, name: str, bound: str) -> Filter:
    """Python orders strings by their code points, which is the order of their bytes in UTF-8."""
    sign, holds = _ORDERS[name]

    def passes(value: Any) -> bool:
        texts = (one for one in _members(value, field) if isinstance(one, str))
        return any(holds(_identity(one), _identity(bound)) for one in texts)

    return Filter(f"{quoted(field)}{sign}{quoted(bound)}", passes)


def _equal(field: str, given: Any) -> Filter:
    if given is None:
        return Filter(f"-has:{quoted(field)}", lambda value: not any(map(_has_scalar, _members(value, field))))

    def passes(value: Any) -> bool:
        return any(_same(one, given) for one in _members(value, field))

    if _is_comparable(given):
        return Filter(_typed_equality(field, [given]), passes)
    elements = [*filter(_is_comparable, given)][:_NARROWING_ELEMENTS_MAX] if isinstance(given, list) else []
    return Filter(_all_of([_equal(field, one) for one in elements]).query, passes, is_exact=False)


def _one_of(field: str, given: Collection[Any]) -> Filter:
    scalars = dict.fromkeys(_identity(one) for one in given if _is_comparable(one))
    is_exact = sum(not isinstance(one, str) for _, one in scalars) <= _ALTERNATIVES_MAX
    values = [one for _, one in scalars]
    query = _typed_equality(field, values) if is_exact else _listed(field, values)

    def passes(value: Any) -> bool:
        return any(_is_comparable(one) and _identity(one) in scalars for one in _members(value, field))

    others = [_equal(field, one) for one in given if not _is_comparable(one)]
    found = _any_of([Filter(query, passes, is_exact), *others])
    # A long list of alternatives would be beyond the limits of a query.
    return found if all(one.is_exact for one in others) else Filter("*", found.passes, is_exact=False)


def _listed(field: str, scalars: Iterable[Any]) -> str:
    return f"{quoted(field)} IN [{', '.join(map(_literal, scalars))}]"


def _typed_equality(field: str, scalars: Sequence[Any]) -> str:
    """The query for one of these values. A plain a=1 would also find the string "1", and a=true the string "true"."""
    name = quoted(field)
    strings = [one for one in scalars if isinstance(one, str)]
    truths = [_literal(one) for one in scalars if isinstance(one, bool)]
    numbers = [one for one in scalars if not isinstance(one, (str, bool))]
    ways = [f'({name}={one} -{name}="{one}")' for one in truths]
    if numbers:
        ranges = ", ".join(f"{_literal(one)} TO {_literal(one)}" for one in numbers)
        ways.append(f"({_listed(field, numbers)} {name}:[{ranges}])")
    if strings or not ways:
        ways.append(_listed(field, strings))
    return " OR ".join(ways)


def _is_comparable(stored: Any) -> bool:
    """Whether the index can compare a field with it."""
    if isinstance(stored, str):
        return len(stored.encode()) <= _COMPARED_BYTES_MAX
    return isinstance(stored, float) or (isinstance(stored, int) and -(2**63) <= stored < 2**64)


def _literal(stored: Any) -> str:
    return quoted(stored) if isinstance(stored, str) else json.dumps(stored)


def _members(value: Any, path: str | None) -> Iterator[Any]:
    """What a value has in a field, and all elements of the lists among that. A name may contain dots."""
    if path is None:
        yield value
    if isinstance(value, list):
        for element in value:
            yield from _members(element, path)
    elif isinstance(value, dict) and path is not None:
        for name, member in value.items():
            if path == name or path.startswith(name + "."):
                yield from _members(member, None if path == name else path[len(name) + 1:])


def _has_scalar(value: Any) -> bool:
    if isinstance(value, (list, dict)):
        return any(map(_has_scalar, value.values() if isinstance(value, dict) else value))
    return value is not None


def _identity(scalar: Any) -> tuple[bool, Any]:
    """In Python True equals 1, but not in JSON. Canonically equal strings are equal, as in the index."""
    return isinstance(scalar, bool), unicodedata.normalize("NFC", scalar) if isinstance(scalar, str) else scalar


def _same(one: Any, other: Any) -> bool:
    if isinstance(one, list) and isinstance(other, list):
        return len(one) == len(other) and all(map(_same, one, other))
    if isinstance(one, dict) and isinstance(other, dict):
        return one.keys() == other.keys() and all(_same(member, other[name]) for name, member in one.items())
    return _identity(one) == _identity(other)


def _rank(stored: Any) -> tuple[str, Any] | None:
    """Returns the kind of a number or a time, and what orders those of that kind. A time without a zone is in UTC."""
    if isinstance(stored, (int, float)) and not isinstance(stored, bool):
        return "number", stored
    if not isinstance(stored, str) or not (parts := _TIME.fullmatch(stored)):
        return None
    day, clock, fraction, zone = parts.groups("")
    try:
        time = datetime.fromisoformat(f"{day}T{clock or '00:00'}{zone.upper().replace('Z', '')}")
    except ValueError:
        return None
    return "time", (time if time.tzinfo else time.replace(tzinfo=timezone.utc), float(f"0.{fraction}"))
