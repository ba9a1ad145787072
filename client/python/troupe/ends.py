"""When keys end by themselves: after a time, or with a lease."""

from __future__ import annotations

from datetime import timedelta
from typing import Any, Dict, Optional, Union

from .errors import InvalidRequest
from .values import whole_number

#: Seconds, a timedelta, or a text such as "90s", "5m" or "7d".
Duration = Union[int, float, timedelta, str]


def end_of(ttl: Optional[Duration], lease: Any) -> Dict[str, Any]:
    """The members of a body, and the parameters of a query, that say when a key ends."""
    if ttl is not None and lease is not None:
        raise InvalidRequest("a key can have a ttl or a lease, but not both")
    if lease is not None:
        return {"lease": lease_id(lease)}
    return {} if ttl is None else {"ttl": duration(ttl)}


def duration(given: Duration) -> str:
    """A time as requests have it."""
    if isinstance(given, str):
        return given
    if isinstance(given, timedelta):
        given = given.total_seconds()
    if isinstance(given, bool) or not isinstance(given, (int, float)) or not 0.001 <= given < 1e9:
        raise InvalidRequest(f"a duration must be seconds, a timedelta or a string like '30s', not {given!r}")
    return f"{round(given * 1000)}ms"


def lease_id(lease: Any) -> int:
    """The number of a lease that is given as such, or as a Lease."""
    return whole_number("lease", getattr(lease, "id", lease))
