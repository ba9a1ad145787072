"""Errors that lead from the words of Redis, etcd and Meilisearch to those of troupe."""

from __future__ import annotations

import difflib
import functools
import inspect
from typing import Any, Callable, Iterable, Mapping, Sequence, TypeVar, cast

Method = TypeVar("Method", bound=Callable[..., Any])

#: Maps the methods of other clients to the call of the asyncio client that does their work.
METHODS = {
    "put": "await db.set(key, value)",
    "setex psetex": 'await db.set(key, value, ttl="60s")',
    "setnx put_if_not_exists": "await db.set(key, value, if_absent=True)",
    "getset": "await db.get_and_set(key, value)",
    "getdel": "await db.get_and_delete(key)",
    "hset hmset update update_documents": "await db.patch(key, {field: value})",
    "hdel": "await db.patch(key, {field: None})",
    "hget hmget": "(await db.get(key))[field]",
    "hgetall get_document": "await db.get(key)",
    "exists": "await db.get_item(key) is not None",
    "mget": "(await db.txn(success=[troupe.Get(key) for key in keys])).results",
    "mset add_documents": "await db.bulk_set({key: value})",
    "keys scan_iter": "[key async for key in db.scan(prefix, keys_only=True)]",
    "get_prefix get_all get_documents items list": "{key: value async for key, value in db.scan(prefix)}",
    "lpush rpush sadd publish": 'await db.set(f"{name}/{id}", value)',
    "lpop rpop": 'await db.get_and_delete(f"{name}/{id}")',
    "dbsize": "await db.count()",
    "remove unlink delete_document": "await db.delete(key)",
    "delete_prefix flushdb flushall": "await db.delete_range(prefix)",
    "expire pexpire": 'await db.touch(key, ttl="60s")',
    "ttl": "(await db.get_item(key)).ttl",
    "incrby": "await db.incr(key, amount)",
    "decr decrby": "await db.incr(key, -1)",
    "pipeline multi transaction": "await db.txn(success=[troupe.Put(key, value)])",
    "watch_prefix add_watch_callback subscribe pubsub": "async for event in db.watch(prefix): ...",
    "index": 'await db.set(f"{name}/{id}", document); await db.search(text, prefix=f"{name}/")',
    "create_index create_collection": "await db.put_collection(name)",
    "delete_index delete_collection": "await db.remove_collection(name)",
    "ping info status health": "await db.cluster()",
}

#: Maps the keyword arguments of other clients to those of troupe.
KEYWORDS = {
    "ex px expire": 'ttl="60s"',
    "keepttl": 'ttl="keep"',
    "nx": "if_absent=True",
    "match pattern": 'prefix="user/"',
    "query": 'q="words"',
    "hitsPerPage hits_per_page": "limit=20",
    "attributesToRetrieve": 'select=["title"]',
    "index": 'collection="name"',
    "start_revision": "from_revision=revision",
    "blocking_timeout socket_timeout": 'timeout="5s"',
    "url endpoints": 'nodes=["localhost:8000"]',
    "api_key": "token=secret",
}


def _look_up(table: Mapping[str, str], name: str) -> str:
    return next((way for guessed, way in table.items() if name in guessed.split()), "")


def _nearest_or_all(name: str, kind: str, allowed: Sequence[str]) -> str:
    nearest = difflib.get_close_matches(name, allowed, n=1, cutoff=0.75)
    return f"did you mean {nearest[0]!r}?" if nearest else f"its {kind} are {', '.join(allowed)}"


def no_attribute(client: type, name: str) -> AttributeError:
    """Returns the error for an attribute that a client of this class does not have."""
    message = f"{client.__name__!r} object has no attribute {name!r}"
    if name.startswith("_"):
        return AttributeError(message)
    way = _look_up(METHODS, name)
    if not way:
        methods = [one for one in dir(client) if not one.startswith("_")]
        return AttributeError(f"{message}; {_nearest_or_all(name, 'methods', methods)}")
    if not hasattr(client, "__aenter__"):
        way = way.replace("await ", "").replace("async ", "")
    error = AttributeError(f"{message}; use {way}")
    error.name = ""  # Otherwise Python adds a guess of its own, which contradicts this one.
    return error


def _add_hint(error: TypeError, method: Callable[..., Any], keywords: Iterable[str]) -> None:
    allowed = list(inspect.signature(method).parameters)[1:]
    hints = []
    for name in (one for one in keywords if one not in allowed):
        way = _look_up(KEYWORDS, name)
        hint = f"use {way}" if way.partition("=")[0] in allowed else _nearest_or_all(name, "arguments", allowed)
        hints.append(f"{name!r}; {hint}")
    if hints:
        error.args = (f"{method.__qualname__}() got an unexpected keyword argument {'; also '.join(hints)}",)
    elif f"{method.__name__}() takes " in str(error):
        several = "; for several keys use bulk_delete(keys)" if method.__name__ == "delete" else ""
        error.args = (f"{error}; give options as keyword arguments, or a dict of them as **options{several}",)


def with_keyword_hints(method: Method) -> Method:
    """Adds a hint to the TypeError for wrong arguments. The method must not take ``**keywords``."""

    def call(*arguments: Any, **keywords: Any) -> Any:
        try:
            return method(*arguments, **keywords)
        except TypeError as error:
            _add_hint(error, method, keywords)
            raise

    # Mocks and frameworks ask whether a method is a coroutine function, so it has to remain one.
    async def call_and_await(*arguments: Any, **keywords: Any) -> Any:
        return await call(*arguments, **keywords)

    return cast(Method, functools.wraps(method)(call_and_await if inspect.iscoroutinefunction(method) else call))
