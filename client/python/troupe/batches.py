"""Many reads or writes in few transactions, each of which stays within the limits of a node."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import TypeVar

from .client import DatabaseClient
from .errors import TooLarge
from .protocol import Item
from .transactions import Get

_Member = TypeVar("_Member")

OPERATIONS_MAX = 1000


def groups(sized: Iterable[tuple[_Member, int]], count_max: int, bytes_max: int) -> Iterator[list[_Member]]:
    """Divides members, which come with their sizes, into groups. A member that is too large is a group of its own."""
    group: list[_Member] = []
    total = 0
    for member, size in sized:
        if group and (len(group) == count_max or total + size > bytes_max):
            yield group
            group, total = [], 0
        group.append(member)
        total += size
    if group:
        yield group


def read_all(db: DatabaseClient, keys: Iterable[str]) -> dict[str, Item]:
    """Returns the items of those keys that exist."""
    distinct = list(dict.fromkeys(keys))
    found: dict[str, Item] = {}
    for first in range(0, len(distinct), OPERATIONS_MAX):
        found.update(_read(db, distinct[first:first + OPERATIONS_MAX]))
    return found


def _read(db: DatabaseClient, keys: Sequence[str]) -> dict[str, Item]:
    """The sizes of the values are not known beforehand, so a read with too large an answer is divided."""
    if len(keys) == 1:
        item = db.get_item(keys[0])
        return {keys[0]: item} if item else {}
    try:
        read = db.txn(success=[Get(key) for key in keys])
        if not read.truncated:
            return {key: item for key, item in zip(keys, read.results) if item}
    except TooLarge:
        pass
    half = len(keys) // 2
    return {**_read(db, keys[:half]), **_read(db, keys[half:])}
