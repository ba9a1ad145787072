"""What a watch asks for, and the events in the answers. No input or output, and no clock."""

from __future__ import annotations

from collections import deque
from dataclasses import dataclass
from typing import Any, Deque, Dict, Optional, Tuple
from urllib.parse import quote, urlencode

from . import values
from .errors import InvalidRequest, OtherCluster, is_from_other_cluster
from .http1 import Answer
from .protocol import Item, field, item_of, json_in
from .retries import Request
from .values import Key, whole_number


@dataclass(frozen=True)
class Event:
    """What happened to one key."""

    revision: int  #: at which it happened; several keys may change at one revision
    kind: str  #: "put", "delete", or "expire": the time of the key was over, or its lease ended
    key: Key
    value: Any = None  #: the new one
    create_revision: Optional[int] = None  #: of a key that exists, as in Item
    version: Optional[int] = None
    previous: Optional[Item] = None  #: what the key was before, if the watch asked for it
    match: Optional[str] = None  #: with a filter: "begins", "changes" or "ends", as the values that match it do


class Changes:
    """The place of a watch in the history, and the events that were received and not taken yet."""

    def __init__(
        self, prefix: Key, key: Optional[Key], from_revision: Optional[int], filter: Optional[str], values_too: bool, previous: bool
    ):
        if key is not None and prefix:
            raise InvalidRequest("a watch has a prefix or a key, not both")
        self._parameters: Dict[str, Any] = {"key": values.key_bytes(key)} if key is not None else {"prefix": _prefix(prefix)}
        if filter is not None:
            self._parameters["filter"] = filter
        if not values_too:
            self._parameters["values"] = "false"
        if previous:
            self._parameters["previous"] = "true"
        self._received: Deque[Tuple[Event, bool]] = deque()  # and whether it is the last one of its revision
        self._next = None if from_revision is None else whole_number("from_revision", from_revision)
        self.revision: Optional[int] = None if self._next is None else self._next - 1  #: all events up to it were taken
        self.cluster: Optional[str] = None  #: whose revisions these are, if known

    def request(self, wait: float) -> Request:
        if self._next is None:
            wait = 0  # at another node this request would begin later, and miss what happened meanwhile
        query = {**self._parameters, "wait": f"{round(wait * 1000)}ms"}
        if self._next is not None:
            query["from_revision"] = self._next
        return Request("GET", "/v1/watch?" + urlencode(query, quote_via=quote), waits=wait, quiet=True).only_in(self.cluster)

    def receive(self, answer: Answer) -> bool:
        """Whether there are events in it. Raises Compacted or OtherCluster."""
        if is_from_other_cluster(answer, self.cluster):
            raise OtherCluster("another cluster has replaced the one that was watched")
        shown = json_in(answer)
        self.cluster = self.cluster or answer.cluster
        for one in field(shown, "events"):
            revision, changes = int(field(one, "revision")), field(one, "changes")
            self._received.extend((_event(revision, change), change is changes[-1]) for change in changes)
        self._next = max(self._next or 0, int(field(shown, "revision")) + 1)
        if self.revision is None and self._received:
            self.revision = self._received[0][0].revision - 1
        self._note_progress()
        return bool(self._received)

    def take(self) -> Optional[Event]:
        """The next event; None: more have to be asked for."""
        if not self._received:
            return None
        event, last = self._received.popleft()
        if last:
            self.revision = event.revision
        self._note_progress()
        return event

    def _note_progress(self) -> None:
        if not self._received and self._next is not None:
            self.revision = self._next - 1


def _prefix(prefix: Key) -> bytes:
    return values.key_bytes(prefix) if prefix else b""


def _event(revision: int, change: Dict[str, Any]) -> Event:
    previous = change.get("previous")
    return Event(
        revision=revision,
        kind=str(field(change, "kind")),
        key=values.key_from_json(field(change, "key")),
        value=values.value_of_item(change),
        create_revision=change.get("create_revision"),
        version=change.get("version"),
        previous=None if previous is None else item_of(previous),
        match=change.get("match"),
    )
