"""Listings and watches for asyncio. client_listing.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

from typing import Any, AsyncIterator, Optional, Union

from . import listings, protocol
from .async_client_base import AsyncClientBase
from .async_watch import AsyncWatch
from .changes import Changes
from .ends import Duration
from .guesses import with_keyword_hints
from .values import Key


class AsyncListingMethods(AsyncClientBase):
    @with_keyword_hints
    def scan(
        self,
        prefix: Key = "",
        *,
        start: Optional[Key] = None,
        end: Optional[Key] = None,
        limit: Optional[int] = None,
        reverse: bool = False,
        keys_only: bool = False,
        items: bool = False,
        revision: Optional[int] = None,
        stale: bool = False,
        vectors: bool = False,
    ) -> AsyncIterator[Any]:
        """Iterates over the pairs of key and value whose keys begin with ``prefix``, in the order of the keys' bytes.

        ``start`` is the first possible key, and ``end`` the one after the last. At most ``limit`` pairs are returned,
        from the largest key down with ``reverse``, and only the keys with ``keys_only``. With ``items`` each is an
        Item, as of ``get_item``, and with ``vectors`` a VectorItem. ``revision`` and ``stale`` are those of ``get``.

        All pairs are those of one revision. Pages are fetched on demand. Raises Compacted when the iteration takes so
        long that the revision is compacted away. Only for a signed token with a filter, each page shows the newest
        revision instead.
        """
        pages = protocol.Pages(prefix, start, end, limit, reverse, keys_only, revision, stale, items, vectors)
        return self._scan(pages)

    async def _scan(self, pages: protocol.Pages) -> AsyncIterator[Any]:
        while pages.next is not None:
            for item in pages.items(await self._transport.call(pages.next)):
                yield item

    async def count(
        self,
        prefix: Key = "",
        *,
        start: Optional[Key] = None,
        end: Optional[Key] = None,
        revision: Optional[int] = None,
        stale: bool = False,
    ) -> int:
        """Returns the number of keys that ``scan`` shows with these arguments, without reading them.

        Raises InvalidRequest if the node's version cannot count.
        """
        request = protocol.count(prefix, start, end, revision, stale)
        # Revision 0, that of a cluster without a write, has no keys. Nodes take revisions from 1 on.
        return 0 if revision == 0 else protocol.count_in(await self._transport.call(request))

    async def list_directory(
        self, prefix: Key = "", delimiter: Key = "/"
    ) -> AsyncIterator[Union[listings.Directory, protocol.Item]]:
        """Iterates over one level of the keys that begin with ``prefix``, in the order of their bytes.

        Keys that have ``delimiter`` behind the prefix are counted in a Directory; each of the others is an Item. Unlike
        those of ``scan``, the pages of a long listing may show different revisions.
        """
        pages = listings.DirectoryPages(prefix, delimiter)
        while pages.next is not None:
            for entry in pages.entries(await self._transport.call(pages.next)):
                yield entry

    async def versions(self, key: Key) -> AsyncIterator[listings.Version]:
        """Iterates over the values and deletions of a key, newest first, as far back as the history reaches."""
        pages = listings.VersionPages(key)
        while pages.next is not None:
            for version in pages.entries(await self._transport.call(pages.next)):
                yield version

    async def revision(self) -> int:
        """Returns the newest revision: that of the last write that was answered before, or a later one."""
        return protocol.revision_in(await self._transport.call(protocol.newest_revision()))

    @with_keyword_hints
    def watch(
        self,
        prefix: Key = "",
        *,
        key: Optional[Key] = None,
        filter: Optional[str] = None,
        values: bool = True,
        previous: bool = False,
        from_revision: Optional[int] = None,
        timeout: Optional[Duration] = None,
    ) -> AsyncWatch:
        """Iterates over what happens to the keys that begin with ``prefix``, or to one ``key``, as Events, without an
        end.

        The first event is that of ``from_revision``. Without it, the watch begins at this call, whose errors the
        iteration raises. With asyncio, a write of another client may still come before the watch has begun.

        With ``filter``, a query like that of ``search``, only values that match it before or after an event are
        watched. ``previous`` adds to each event what the key was before, and ``values=False`` omits the values.

        With ``timeout`` the iteration ends when nothing has happened for so long. Iterating once more goes on
        there.
        """
        changes = Changes(prefix, key, from_revision, filter, values, previous)
        return AsyncWatch(self._transport, self._settings, changes, timeout)
