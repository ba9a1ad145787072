"""The status of the continuous backup."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Any, Dict, Optional

from .protocol import field, time_of


@dataclass(frozen=True)
class BackupStatus:
    """As the leader last reported it. A time is None while none is known."""

    target: str
    restorable_time: Optional[datetime]  #: the newest moment that can be restored
    restorable_revision: int
    full_backup_time: Optional[datetime]
    problem: Optional[str]  #: why the last upload failed


def status_of(shown: Dict[str, Any]) -> BackupStatus:
    restorable, full = (shown.get(name) and time_of(shown[name]) for name in ("restorable_time", "full_backup_time"))
    revision = field(shown, "restorable_revision")
    return BackupStatus(field(shown, "target"), restorable, revision, full, shown.get("problem"))
