"""What all methods share for asyncio. client_base.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

from typing import Any

from . import leasing
from .async_transport import AsyncTransport
from .http1 import Answer
from .retries import Request
from .settings import Settings


class AsyncClientBase:
    _settings: Settings
    _transport: AsyncTransport
    _origins: leasing.Origins

    async def _call_with(self, lease: Any, request: Request) -> Answer:
        """Sends a request that names a lease, or None, only to the cluster that granted it."""
        return await self._transport.call(request.only_in(self._origins.of(lease)))
