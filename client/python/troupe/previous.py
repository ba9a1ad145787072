"""The values that writes have replaced or deleted."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from .errors import ResultLost, ServerError
from .http1 import Answer
from .protocol import Item, field, item_of, json_in
from .retries import Request
from .write_warnings import log_warnings


def ask(write: Request) -> Request:
    """The same write, whose answer shows what was there before. A node that cannot do this refuses it."""
    return replace(write, target=write.target + ("&" if "?" in write.target else "?") + "previous=true")


def result_in(answer: Answer) -> dict[str, Any]:
    parsed = json_in(answer)
    log_warnings(parsed)
    if parsed.get("truncated"):
        error = ResultLost("the write was applied; its response was lost, and the previous value was too large to keep")
        error.revision = parsed.get("revision")
        raise error
    return parsed


def of_put(result: dict[str, Any]) -> Item | None:
    return None if field(result, "created") else item_of(_shown(result))


def of_delete(result: dict[str, Any]) -> Item | None:
    return item_of(_shown(result)) if field(result, "deleted") else None


def of_delete_range(result: dict[str, Any]) -> list[Item]:
    return [item_of(item) for item in _shown(result)] if field(result, "deleted") else []


def _shown(result: dict[str, Any]) -> Any:
    if "previous" not in result:
        raise ServerError("the write was applied, but the response lacks the previous value that was asked for")
    return result["previous"]
