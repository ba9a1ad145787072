"""When keys end by themselves: after a time, or with a lease."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import Any, Dict, Optional, Union

from .errors import InvalidRequest
from .values import whole_number

#: Seconds, a timedelta, or a text such as "90s", "5m" or "7d".
Duration = Union[int, float, timedelta, str]

_UNITS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600, "d": 86400}


def end_of(ttl: Optional[Duration], lease: Any) -> Dict[str, Any]:
    """The members of a body, and the parameters of a query, that say when a key ends."""
    if ttl is not None and lease is not None:
        raise InvalidRequest("a key can have a ttl or a lease, but not both")
    if lease is not None:
        return {"lease": lease_id(lease)}
    return {} if ttl is None else {"ttl": duration(ttl)}


def duration(given: Duration) -> str:
    """A time as requests have it."""
    if isinstance(given, str) and "." not in given:  # nodes take only whole numbers
        return given
    if isinstance(given, (str, timedelta)):
        given = seconds("a duration", given)
    if isinstance(given, bool) or not isinstance(given, (int, float)) or not 0.001 <= given < 1e9:
        raise InvalidRequest(f"a duration must be seconds, a timedelta or a string like '30s', not {given!r}")
    return f"{round(given * 1000)}ms"


def seconds(name: str, given: Duration) -> float:
    """A time that the client itself measures."""
    if isinstance(given, timedelta):
        return given.total_seconds()
    if not isinstance(given, str) and hasattr(given, "__float__"):
        return float(given)
    parts = re.fullmatch(r"([0-9]+(?:\.[0-9]+)?)(ms|s|m|h|d)", given) if isinstance(given, str) else None
    if parts is None:
        raise InvalidRequest(f"{name} must be seconds, a timedelta or a string like '30s', not {given!r}")
    return float(parts[1]) * _UNITS[parts[2]]


def lease_id(lease: Any) -> int:
    """The number of a lease that is given as such, or as a Lease."""
    return whole_number("lease", getattr(lease, "id", lease))
