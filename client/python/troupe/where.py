"""Deletes and patches by filter, in requests that each end well within the client's timeout."""

from __future__ import annotations

import math
from dataclasses import dataclass, field, replace
from typing import Any, Dict, Optional, Tuple

from . import protocol, search
from .retries import Request
from .settings import Settings
from .values import Key, key_from_json
from .write_warnings import log_warnings

_FIRST_KEYS_MAX = 10
_WARNINGS_MAX = 21


@dataclass(frozen=True)
class WhereResult:
    """What ``delete_where`` or ``patch_where`` has done."""

    matched: int = 0
    changed: int = 0
    #: Matches that were left alone, because others kept writing them, or because a JSON Patch failed on them.
    conflicts: int = 0
    skipped: int = 0  #: matches that were left alone, because they are no JSON objects
    revision: int = 0  #: all changes have at most this one
    #: A dry run names the first keys that it would change.
    first_keys: Tuple[Key, ...] = field(default=(), compare=False)
    warnings: Tuple[str, ...] = field(default=(), compare=False)  #: They are logged too.


def request(target: str, settings: Settings, cursor: Optional[str], members: Dict[str, Any]) -> Request:
    # The node finishes its batch after this time, and may wait as long for its search and for its write.
    wait = math.ceil(min(settings.timeout / 3, search.WAIT_MAX) * 1000) / 1000
    body = search.body_of(wait, cursor=cursor, **members)
    return replace(protocol.post(target, body, write=not members["dry_run"], waits=2 * wait), keyless=True)


def added(sums: WhereResult, part: Dict[str, Any]) -> WhereResult:
    names = ("matched", "changed", "conflicts", "skipped")
    counts = {name: getattr(sums, name) + protocol.field(part, name) for name in names}
    keys = sums.first_keys + tuple(map(key_from_json, part.get("first_keys", ())))
    new = log_warnings({"warnings": [text for text in part.get("warnings", ()) if text not in sums.warnings]})
    return WhereResult(
        **counts,
        revision=protocol.field(part, "revision"),
        first_keys=keys[:_FIRST_KEYS_MAX],
        warnings=(sums.warnings + new)[:_WARNINGS_MAX],
    )
