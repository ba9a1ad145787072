"""Vectors in requests and answers: lists of numbers, or the base64 of little-endian float32."""

from __future__ import annotations

import base64
import math
import struct
from typing import Any, Dict, Iterable, List, Union

from .errors import InvalidRequest

#: Also an array of NumPy.
Vector = Iterable[float]
#: Of a value: one, or up to 64, of which the nearest counts.
Vectors = Union[Vector, Iterable[Vector]]

# Fewer numbers gain nothing from base64.
_PACKED_MIN = 16


def vectors_in_json(given: Vectors, what: str = "vector") -> Dict[str, Any]:
    """The member "vector", and "further_vectors" if there are several."""
    try:
        outer = list(_plain(given))
        first = _plain(outer[0]) if outer else None
        several = isinstance(first, Iterable) and not isinstance(first, (str, bytes))
        rows = [list(map(float, _plain(row))) for row in (outer if several else [outer])]
    except (TypeError, ValueError, OverflowError):
        raise InvalidRequest(f"{what} is not a sequence of numbers") from None
    if not all(rows):
        raise InvalidRequest(f"{what} holds no finite numbers")
    if not all(all(map(math.isfinite, row)) for row in rows):
        raise InvalidRequest(f"{what} holds a number that is not finite")
    vector, *further = rows
    if further:
        return {"vector": _packed(vector), "further_vectors": [_packed(row) for row in further]}
    return {"vector": vector if len(vector) < _PACKED_MIN else _packed(vector)}


def vector_from_json(shown: Any) -> List[float]:
    if isinstance(shown, list):
        return shown
    packed = base64.b64decode(shown["base64"])
    if len(packed) % 4:
        raise ValueError("a vector has 4 bytes for each number")
    return list(struct.unpack(f"<{len(packed) // 4}f", packed))


def _plain(given: Any) -> Any:
    """An array converts itself, whatever its type, byte order and strides."""
    return given.tolist() if hasattr(given, "tolist") else given


def _packed(numbers: List[float]) -> Any:
    try:
        return {"base64": base64.b64encode(struct.pack(f"<{len(numbers)}f", *numbers)).decode("ascii")}
    except OverflowError:
        return numbers  # the node names the cause
