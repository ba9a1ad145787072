#!/usr/bin/env python3
"""Writes the modules of the blocking client from those of the asyncio client. A test fails if that was forgotten."""

import pathlib

FOLDER = pathlib.Path(__file__).resolve().parent / "troupe"
#: Each is made of the file with "async_" before its name.
MADE = (
    "client.py", "client_base.py", "client_listing.py", "client_leases.py", "client_search.py", "client_admin.py",
    "watch.py", "grant.py", "lease.py", "lock.py",
)
REPLACED = (
    ("Any, AsyncIterable, ", "Any, "),
    ("from .async_transport import AsyncTransport, each", "from .transport import Transport"),
    ("Iterable[Tuple[Key, Any]], AsyncIterable[Tuple[Key, Any]]", "Iterable[Tuple[Key, Any]]"),
    ("Union[Iterable[Key], AsyncIterable[Key]]", "Iterable[Key]"),
    ("each(items)", "items"),
    ("shared between tasks", "shared between threads"),
    ("``async with``", "``with``"),
    ("async def ", "def "),
    ("async for ", "for "),
    ("await ", ""),
    ("__aenter__", "__enter__"),
    ("__aexit__", "__exit__"),
    ("__aiter__", "__iter__"),
    ("__anext__", "__next__"),
    ("StopAsyncIteration", "StopIteration"),
    ("from .async_", "from ."),
    ("Async", ""),
)


def blocking(name):
    """The text that a module of the blocking client must have."""
    first, _, text = (FOLDER / f"async_{name}").read_text(encoding="utf-8").partition("\n")
    for asynchronous, replacement in REPLACED:
        text = text.replace(asynchronous, replacement)
    end = '"""' if first.endswith('"""') else ""
    title = first.partition(" for asyncio.")[0]
    return f'{title}. Made of async_{name} by make_sync.py: change that file instead.{end}\n{text}'


if __name__ == "__main__":
    for made in MADE:
        (FOLDER / made).write_text(blocking(made), encoding="utf-8")
