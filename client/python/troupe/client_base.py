"""What all methods share. Made of async_client_base.py by make_sync.py: change that file instead."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from . import guesses, leasing
from .transport import Transport
from .http1 import Answer
from .retries import Request
from .settings import Settings


class ClientBase:
    _settings: Settings
    _transport: Transport
    _origins: leasing.Origins

    if not TYPE_CHECKING:  # A type checker would accept every name if it saw this method.

        def __getattr__(self, name: str) -> Any:
            if hasattr(super(), "__getattr__"):
                return super().__getattr__(name)
            if any(name in vars(base) for base in type(self).__mro__):
                # Python has discarded the AttributeError of a property, so the property has to raise it again.
                return object.__getattribute__(self, name)
            raise guesses.no_attribute(type(self), name)

    def _call_with(self, lease: Any, request: Request) -> Answer:
        """Sends a request that names a lease, or None, only to the cluster that granted it."""
        return self._transport.call(request.only_in(self._origins.of(lease)))
