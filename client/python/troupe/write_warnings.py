"""What nodes say about written values that search will not find."""

from __future__ import annotations

import itertools
import logging
from typing import Any, Mapping

_log = logging.getLogger("troupe")
# A program that stores such values on purpose would otherwise log a line for each write.
_LOUD_MAX = 10
_logged = itertools.count()


def log_warnings(answer: Mapping[str, Any]) -> tuple[str, ...]:
    """Returns the warnings of an answer. The first ten of a process are logged as WARNING, later ones as INFO."""
    warnings = tuple(str(text) for text in answer.get("warnings", ()))
    for text in warnings:
        _log.log(logging.WARNING if next(_logged) < _LOUD_MAX else logging.INFO, "%s", text)
    return warnings
