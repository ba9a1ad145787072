"""The directories of a range and the versions of a key: requests, and what their answers say."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Dict, List, Optional, Union
from urllib.parse import quote, urlencode

from . import values
from .errors import Compacted, is_from_other_cluster
from .http1 import Answer
from .protocol import Item, field, item_of, json_in
from .retries import Request
from .values import Key


@dataclass(frozen=True)
class Directory:
    """Keys that share a prefix which ends in the delimiter."""

    prefix: Key
    count: int  #: of its keys, at any depth


@dataclass(frozen=True)
class Version:
    """What one revision did to a key."""

    revision: int
    kind: str  #: "put", "delete" or "expire"
    item: Optional[Item]  #: of a put


class Listing:
    """``next`` is the request for the next page, or None after the last one."""

    def __init__(self, path: str, parameters: Dict[str, Any]):
        self._path = path
        self._parameters = parameters
        self._cluster: Optional[str] = None
        self.next: Optional[Request] = None
        self._ask({})

    def _ask(self, more: Dict[str, Any]) -> None:
        query = urlencode({**self._parameters, **more}, quote_via=quote)
        self.next = Request("GET", f"{self._path}?{query}").only_in(self._cluster)

    def _page_in(self, answer: Answer) -> Dict[str, Any]:
        if is_from_other_cluster(answer, self._cluster):
            raise Compacted("another cluster has replaced the one in which the listing began")
        page = json_in(answer)
        self._cluster, self.next = self._cluster or answer.cluster, None
        return page


class DirectoryPages(Listing):
    def __init__(self, prefix: Key, delimiter: Key):
        start = values.key_bytes(prefix) if prefix else b""
        super().__init__("/v1/kv", {"prefix": start, "delimiter": values.key_bytes(delimiter)})

    def entries(self, answer: Answer) -> List[Union[Directory, Item]]:
        page = self._page_in(answer)
        if page.get("cursor"):
            self._ask({"cursor": page["cursor"]})
        found: List[Union[Directory, Item]] = [item_of(item) for item in field(page, "items")]
        for shown in field(page, "directories"):
            found.append(Directory(values.key_from_json(field(shown, "prefix")), int(field(shown, "count"))))
        return sorted(found, key=lambda one: values.key_bytes(one.key if isinstance(one, Item) else one.prefix))


class VersionPages(Listing):
    def __init__(self, key: Key):
        super().__init__("/v1/versions", {"key": values.key_bytes(key)})

    def entries(self, answer: Answer) -> List[Version]:
        page = self._page_in(answer)
        found = [_version_of(shown) for shown in field(page, "versions")]
        if page.get("more"):
            self._ask({"before": found[-1].revision})
        return found


def _version_of(shown: Dict[str, Any]) -> Version:
    kind = field(shown, "kind")
    return Version(int(field(shown, "revision")), kind, item_of(shown) if kind == "put" else None)
