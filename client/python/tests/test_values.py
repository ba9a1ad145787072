"""The JSON forms of other types, and keys as text."""

import dataclasses
import json
from datetime import date, datetime, time, timezone
from decimal import Decimal
from enum import Enum
from uuid import UUID

import pytest

import troupe
from troupe import InvalidRequest, protocol, values


@dataclasses.dataclass
class Line:
    price: object
    parts: tuple = ()


@pytest.mark.parametrize(
    "value, stored",
    [
        (datetime(2024, 6, 1, 12, 0, 0, 500, timezone.utc), '"2024-06-01T12:00:00.000500+00:00"'),
        ([datetime(2024, 6, 1), date(2024, 6, 1), time(12)], '["2024-06-01T00:00:00","2024-06-01","12:00:00"]'),
        ({"id": UUID(int=1)}, '{"id":"00000000-0000-0000-0000-000000000001"}'),
        ([Decimal("19.90"), Decimal("10.00"), Decimal(2**70 + 1)], "[19.9,10,1180591620717411303425]"),
        (Line(Decimal("0.1"), (Line(None),)), '{"price":0.1,"parts":[{"price":null,"parts":[]}]}'),
        ([*Enum("Size", {"SMALL": "s", "LARGE": 3, "DATED": date(2024, 6, 1)})], '["s",3,"2024-06-01"]'),
    ],
    ids=repr,
)
def test_set_and_bulk_set_store_the_same_json(server, client, value, stored):
    client.set("a", value)
    client.bulk_set({"b": value})
    assert server.values["a"] == server.values["b"] == (values.JSON, stored.encode())


def test_patch_where_encodes_a_date_as_json(server, client, monkeypatch):
    bodies, post = [], protocol.post
    monkeypatch.setattr(protocol, "post", lambda to, body, **more: bodies.append(body) or post(to, body, **more))
    server.script.append(("answer", 200, {}, json.dumps(dataclasses.asdict(troupe.WhereResult())).encode()))
    client.patch_where("a=1", {"on": date(2024, 6, 1)}, prefix="p/")
    assert bodies[0]["patch"] == {"on": "2024-06-01"}


@pytest.mark.parametrize(
    "value, cause",
    [
        (Decimal(1) / 3, "would lose digits"),
        (Decimal("1e999999999"), "would lose digits"),
        (Decimal("sNaN"), "not a JSON value"),
        (Line({1: 2}), "is not a str"),
        (Line(b"x"), "bytes is not a JSON value"),
        (Line, "type is not a JSON value"),
    ],
    ids=repr,
)
def test_a_value_without_an_exact_json_form_is_refused(value, cause):
    with pytest.raises(InvalidRequest, match=cause):
        values.encode(value)


def test_key_text_decodes_utf8_and_refuses_other_bytes():
    assert troupe.key_text("é") == troupe.key_text("é".encode()) == "é"
    with pytest.raises(InvalidRequest, match="not text"):
        troupe.key_text(b"\xff")
