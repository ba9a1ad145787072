"""Encoding of keys, and of Python values: str as text, bytes as bytes, everything else as JSON."""

from __future__ import annotations

import base64
import dataclasses
import json
import math
import numbers
from datetime import date, time
from decimal import Decimal
from enum import Enum
from typing import Any, Dict, Tuple, Union
from uuid import UUID

from .errors import InvalidRequest, ServerError

#: A str stands for its bytes in UTF-8. Every method takes both; answers have a str where the bytes are UTF-8.
Key = Union[str, bytes]

TEXT = "text/plain; charset=utf-8"
JSON = "application/json"
BYTES = "application/octet-stream"

# JSON libraries agree only on integers of this range. Larger ones are sent as encoded bytes, so that no node
# parses and prints them.
_INT_MIN, _INT_MAX = -(2**63), 2**63 - 1
_DEPTH_MAX = 30


def encode(value: Any) -> Tuple[str, bytes]:
    """Returns the media type and the encoded value. Raises InvalidRequest unless it is a JSON value, str or bytes."""
    if isinstance(value, str):
        return TEXT, _utf8(value)
    if isinstance(value, (bytes, bytearray, memoryview)):
        return BYTES, bytes(value)
    _check(value, 0)
    return JSON, _utf8(_ENCODER.encode(value))


def decode(media_type: str, body: bytes) -> Any:
    """The inverse of encode."""
    kind = media_type.partition(";")[0].strip().lower()
    try:
        if kind == JSON:
            return json.loads(body)
        if kind.startswith("text/"):
            return body.decode("utf-8")
    except ValueError as error:
        raise ServerError(f"a node sent {kind} that does not parse: {error}") from error
    return bytes(body)


def stored_form(value: Any) -> Any:
    """Returns a JSON value as a get would return it, in only the types of JSON."""
    return json.loads(encode([value])[1])[0]


def bulk_item(key: Key, value: Any) -> Dict[str, Any]:
    """One item of POST /v1/bulk, or a put of POST /v1/txn.

    There a string means text, an object with only ``{"base64": ...}`` means bytes, and anything else means JSON. A value
    that a JSON parser may not preserve exactly is sent as bytes together with its media type.
    """
    media_type, body = encode(value)
    if media_type == TEXT or (media_type == JSON and _plain(value)):
        return {"key": key_in_json(key), "value": value}
    item: Dict[str, Any] = {"key": key_in_json(key), "value": {"base64": base64.b64encode(body).decode("ascii")}}
    if media_type == JSON:
        item["media_type"] = JSON
    return item


def value_of_item(item: Dict[str, Any]) -> Any:
    """Decodes the value of an item in an answer, where bytes are written as ``{"base64": ...}``."""
    kind = str(item.get("media_type", "")).partition(";")[0].strip().lower()
    value = item.get("value")
    if kind == JSON or isinstance(value, str):
        return value
    if isinstance(value, dict) and set(value) == {"base64"}:
        return base64.b64decode(value["base64"], validate=True)
    return value


def key_bytes(key: Key) -> bytes:
    """Returns the bytes of a key. Raises InvalidRequest unless it is a str or bytes, and not empty."""
    if not isinstance(key, (str, bytes, bytearray, memoryview)) or not len(key):
        raise InvalidRequest(f"a key must be a non-empty str or bytes: {key!r}")
    return _utf8(key, "the key") if isinstance(key, str) else bytes(key)


def key_in_json(key: Key) -> Union[str, Dict[str, str]]:
    """A key as JSON bodies have it: a string, or ``{"base64": ...}`` if it is not UTF-8."""
    encoded = key_bytes(key)
    if isinstance(key, str):
        return key
    try:
        return encoded.decode("utf-8")
    except UnicodeDecodeError:
        return {"base64": base64.b64encode(encoded).decode("ascii")}


def key_from_json(shown: Any) -> Key:
    """The inverse of key_in_json."""
    if isinstance(shown, dict) and set(shown) == {"base64"}:
        return base64.b64decode(shown["base64"], validate=True)
    if not isinstance(shown, str):
        raise ServerError(f"a node sent an invalid key: {shown!r}")
    return shown


def key_text(key: Key) -> str:
    """A key as a str, for type checkers: ``key_text(hit.key)``. Raises InvalidRequest unless it is UTF-8."""
    try:
        return key if isinstance(key, str) else str(key, "utf-8")
    except UnicodeDecodeError:
        raise InvalidRequest(f"{key!r} is not text in UTF-8") from None


def text_of(given: Any) -> str:
    """As ``str``, which would turn b"a" into "b'a'"."""
    return key_text(bytes(given)) if isinstance(given, (bytes, bytearray, memoryview)) else str(given)


def named_key(before: str, name: Key, after: str = "") -> Key:
    """The key or prefix for the name of a lock, an election or a rate limit, as answers would have it."""
    if not isinstance(name, (bytes, bytearray, memoryview)):
        return f"{before}{name}{after}"
    return key_from_json(key_in_json(before.encode() + name + after.encode()))


def whole_number(name: str, given: Any) -> int:
    if isinstance(given, bool) or not isinstance(given, numbers.Integral):
        raise InvalidRequest(f"{name} must be an int, not {given!r}")
    return int(given)


def _utf8(text: str, what: str = "the value") -> bytes:
    try:
        return text.encode("utf-8")
    except UnicodeEncodeError as error:
        raise InvalidRequest(f"{what} is not valid Unicode text: {error}") from None


def _check(value: Any, depth: int) -> None:
    """Refuses values that JSON does not preserve: json.dumps would turn the key 1 into "1" and write NaN, which is not JSON."""
    if depth > _DEPTH_MAX:
        raise InvalidRequest(f"nested deeper than {_DEPTH_MAX} levels")
    if value is None or isinstance(value, (bool, int, str)):
        return
    if isinstance(value, float):
        if not math.isfinite(value):
            raise InvalidRequest(f"{value} is not a JSON value")
        return
    if isinstance(value, (list, tuple)):
        for element in value:
            _check(element, depth + 1)
        return
    if isinstance(value, dict):
        for name, element in value.items():
            if not isinstance(name, str):
                raise InvalidRequest(f"the name {name!r} of a JSON object is not a str")
            _check(element, depth + 1)
        return
    _check(_json_form(value), depth)


def _json_form(value: Any) -> Any:
    """What is stored for a type that JSON lacks. Filters can compare the times and numbers."""
    if isinstance(value, (date, time)):
        return value.isoformat()
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, Decimal):
        return _number(value)
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {one.name: getattr(value, one.name) for one in dataclasses.fields(value)}
    if isinstance(value, Enum):
        return value.value
    # This package imports neither pydantic nor numpy, so it knows their types by name.
    bases = {(one.__module__.partition(".")[0], one.__name__) for one in type(value).__mro__}
    if ("pydantic", "BaseModel") in bases:
        return _members_of_model(value)
    if bases & {("numpy", "generic"), ("numpy", "ndarray")} and value.dtype.kind in "biufU":
        if type(plain := value.tolist()) is not type(value):  # Python has no type for a long double.
            return plain
    raise InvalidRequest(f"{type(value).__name__} is not a JSON value, str or bytes")


_ENCODER = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_json_form)


def _members_of_model(model: Any) -> Any:
    """What pydantic would write as JSON. Its version 1 has no ``model_dump``."""
    try:
        return model.model_dump(mode="json") if hasattr(model, "model_dump") else json.loads(model.json())
    except (TypeError, ValueError) as error:
        raise InvalidRequest(f"this {type(model).__name__} has no form in JSON: {error}") from error


def _number(value: Decimal) -> Union[int, float]:
    if not value.is_finite():
        raise InvalidRequest(f"{value} is not a JSON value")
    near = float(value)
    if math.isfinite(near) and value == value.to_integral_value():
        return int(value)
    if Decimal(repr(near)) != value:
        raise InvalidRequest(f"the Decimal {value} would lose digits as a number; round it, or store its str()")
    return near


def _plain(value: Any) -> bool:
    """Whether every JSON parser preserves this value, also inside the body of a bulk request."""
    if isinstance(value, dict):
        return set(value) != {"base64"} and all(_plain(element) for element in value.values())
    if isinstance(value, (list, tuple)):
        return all(_plain(element) for element in value)
    if isinstance(value, bool) or value is None or isinstance(value, str):
        return True
    return isinstance(value, int) and _INT_MIN <= value <= _INT_MAX
