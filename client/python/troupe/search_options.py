"""Arguments of a search that have several parts, such as places."""

from __future__ import annotations

import dataclasses
from typing import Any, Dict, Optional, Union


@dataclasses.dataclass(frozen=True)
class Near:
    """A point, from which each hit gets its ``distance``."""

    lat: float
    lng: float
    radius: Union[float, str, None] = None  #: metres, or a text such as "5km"; without it nothing is left out
    field: Optional[str] = None  #: by default the first of the collection's ``geo``


@dataclasses.dataclass(frozen=True)
class Box:
    """The edges of an area. It crosses the date line if ``west`` is above ``east``."""

    south: float
    west: float
    north: float
    east: float
    field: Optional[str] = None  #: by default the first of the collection's ``geo``


def members_of(option: Any) -> Dict[str, Any]:
    """Returns the members of such a dataclass that are not None."""
    return {name: value for name, value in dataclasses.asdict(option).items() if value is not None}
