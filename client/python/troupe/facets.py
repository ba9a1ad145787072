"""Facets: the counts of a field's values among the matches of a search, their buckets, and their statistics."""

from __future__ import annotations

import dataclasses
import numbers
from dataclasses import dataclass
from typing import Any, Dict, Mapping, Optional, Sequence, Tuple, Union

from .errors import InvalidRequest
from .search_options import members_of
from .values import stored_form


@dataclass(frozen=True)
class Facet:
    """A facet with options, such as ``Facet("created", by="month", stats=["cents"])``."""

    field: str
    limit: Optional[int] = None  #: by default 10 values, or 10,000 buckets
    #: Counts buckets: by "hour", "day", "week", "month", "quarter" or "year", by a width, or between ascending bounds.
    by: Union[str, float, Sequence[float], None] = None
    zone: Optional[str] = None  #: of a unit of time, such as "Europe/Berlin" or "+02:00"; by default UTC
    stats: Optional[Sequence[str]] = None  #: each entry gets the statistics of these fields
    sort: Optional[str] = None  #: orders the values by a statistic, such as "sum(cents):desc"; not with ``by``
    query: Optional[str] = None  #: as in FacetQuery; not with ``by``


@dataclass(frozen=True)
class FacetQuery:
    """A facet with only those values in which each word of ``query`` begins a word."""

    field: str
    query: str
    limit: Optional[int] = None


#: A str is the name of a field, and a pair adds a limit.
AnyFacet = Union[str, Tuple[str, int], Facet, FacetQuery]


@dataclass(frozen=True)
class FacetStats:
    """The statistics of the numbers in a field. Each element of a list counts. Whole numbers are exact ints."""

    count: int
    sum: float
    min: Optional[float]  #: None if ``count`` is 0
    max: Optional[float]  #: likewise
    avg: Optional[float]  #: likewise


@dataclass(frozen=True)
class FacetValue:
    """A value of a JSON field or a bucket of values, and how many of the values found have it."""

    #: Of a bucket it is the lower bound, which belongs to it: a number, a time as a str, or None at an open end.
    value: Union[str, int, float, bool, None]
    count: int
    filter: str  #: finds them: add it to the ``filter`` of the search
    to: Union[str, int, float, None] = None  #: the upper bound of a bucket, which does not belong to it
    stats: Mapping[str, FacetStats] = dataclasses.field(default_factory=dict, hash=False)  #: by field, if asked for


@dataclass(frozen=True)
class FacetRange:
    """The statistics of the numbers that all values found have in a field. Ranges are equal if their ends are."""

    min: float
    max: float
    count: Optional[int] = dataclasses.field(default=None, compare=False)
    sum: Optional[float] = dataclasses.field(default=None, compare=False)
    avg: Optional[float] = dataclasses.field(default=None, compare=False)


def facet_in_json(facet: AnyFacet) -> Any:
    if isinstance(facet, (Facet, FacetQuery)):
        return stored_form(members_of(facet))  # A width or a bound may be a Decimal, or come from NumPy.
    if isinstance(facet, str):
        return {"field": facet}
    if isinstance(facet, (tuple, list)) and len(facet) == 2:
        name, limit = facet
        if isinstance(name, str) and isinstance(limit, numbers.Integral):
            return {"field": name, "limit": int(limit)}
    raise InvalidRequest(f"a facet is a field, a field and how many values of it, or a troupe.Facet; not {facet!r}")


def entry_of(shown: Dict[str, Any]) -> FacetValue:
    stats = {
        name: FacetStats(one["count"], one["sum"], one["min"], one["max"], one["avg"])
        for name, one in shown.get("stats", {}).items()
    }
    return FacetValue(shown["value"], int(shown["count"]), str(shown["filter"]), shown.get("to"), stats)


def range_of(shown: Dict[str, Any]) -> FacetRange:
    return FacetRange(shown["min"], shown["max"], shown.get("count"), shown.get("sum"), shown.get("avg"))
