"""What all methods share. Made of async_client_base.py by make_sync.py: change that file instead."""

from __future__ import annotations

from typing import Any

from . import leasing
from .transport import Transport
from .http1 import Answer
from .retries import Request
from .settings import Settings


class ClientBase:
    _settings: Settings
    _transport: Transport
    _origins: leasing.Origins

    def _call_with(self, lease: Any, request: Request) -> Answer:
        """Sends a request that names a lease, or None, only to the cluster that granted it."""
        return self._transport.call(request.only_in(self._origins.of(lease)))
