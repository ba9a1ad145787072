"""The filters that compare whole values, and what each of them means for a JSON object."""

import dataclasses
from collections.abc import Callable


@dataclasses.dataclass(frozen=True)
class Comparison:
    field: str  # A change by this filter may be refused if no value has this member, or if it is empty in all.
    holds: Callable[[dict], bool]


def _has_part(value, red, sizes=range(1_000)):
    return any(part["red"] == red and part["size"] in sizes for part in value.get("parts", []))


COMPARISONS = {
    "n>4": Comparison("n", lambda value: value["n"] > 4),
    "n<3": Comparison("n", lambda value: value["n"] < 3),
    'title>="Bü"': Comparison("title", lambda value: value.get("title", "").encode() >= "Bü".encode()),
    "parts.{size<5 red=true}": Comparison("parts", lambda value: _has_part(value, True, range(5))),
    "parts.{size>2 size<7 -red=true}": Comparison("parts", lambda value: _has_part(value, False, range(3, 7))),
    "n>=0 -parts.{size>=4 red=false}": Comparison("parts", lambda value: not _has_part(value, False, range(4, 1_000))),
    "has:n": Comparison("n", lambda value: True),
}
TENANT_FILTER = "NOT (n>=3 n<=5) -parts.{size=9 red=true}"  # The tenant's signed token may read the values that pass.


def is_hidden_from_tenant(value):
    return isinstance(value, dict) and (3 <= value["n"] <= 5 or _has_part(value, True, [9]))
