"""Values of pydantic and numpy, which the tests of the client itself do without."""

import datetime
from typing import Any

import numpy
import pydantic
import pydantic.v1
import pytest

from troupe import DatabaseClient, InvalidRequest


class Order(pydantic.BaseModel):
    day: datetime.date
    tags: set[str]
    note: Any = None


class OldOrder(pydantic.v1.BaseModel):
    day: datetime.date


@pytest.mark.parametrize("value, stored", [
    (Order(day="2024-06-01", tags={"a"}), {"day": "2024-06-01", "tags": ["a"], "note": None}),
    ([OldOrder(day="2024-06-01")], [{"day": "2024-06-01"}]),
    (numpy.uint64(2**63 + 1), 2**63 + 1),
    ({"a": numpy.int8(-1), "b": numpy.bool_(True), "c": numpy.float32(0.5)}, {"a": -1, "b": True, "c": 0.5}),
    (numpy.arange(4).reshape(2, 2), [[0, 1], [2, 3]]),
])
def test_pydantic_and_numpy_values_are_stored_as_json(db: DatabaseClient, name: str, value: Any, stored: Any) -> None:
    db.set(f"{name}/1", value)
    db.bulk_set({f"{name}/2": value})
    assert [found for _, found in db.scan(name)] == [stored] * 2


@pytest.mark.parametrize("value", [
    Order(day="2024-06-01", tags=set(), note=object()), numpy.datetime64(1, "ns"), numpy.float32("nan"),
    numpy.longdouble(1), numpy.array([1j]),
], ids=repr)
def test_a_value_without_a_json_form_is_refused(db: DatabaseClient, name: str, value: Any) -> None:
    with pytest.raises(InvalidRequest, match="JSON"):
        db.set(name, value)


def test_incr_accepts_a_numpy_integer(db: DatabaseClient, name: str) -> None:
    assert db.incr(name, numpy.int64(2)) == 2
