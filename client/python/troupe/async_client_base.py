"""What all methods share for asyncio. client_base.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from . import guesses, leasing
from .async_transport import AsyncTransport
from .http1 import Answer
from .retries import Request
from .settings import Settings


class AsyncClientBase:
    _settings: Settings
    _transport: AsyncTransport
    _origins: leasing.Origins

    if not TYPE_CHECKING:  # A type checker would accept every name if it saw this method.

        def __getattr__(self, name: str) -> Any:
            if hasattr(super(), "__getattr__"):
                return super().__getattr__(name)
            if any(name in vars(base) for base in type(self).__mro__):
                # Python has discarded the AttributeError of a property, so the property has to raise it again.
                return object.__getattribute__(self, name)
            raise guesses.no_attribute(type(self), name)

    async def _call_with(self, lease: Any, request: Request) -> Answer:
        """Sends a request that names a lease, or None, only to the cluster that granted it."""
        return await self._transport.call(request.only_in(self._origins.of(lease)))
