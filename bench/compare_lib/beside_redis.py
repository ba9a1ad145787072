"""One node of troupe beside Valkey or Redis, which syncs every write too."""

import hashlib
import time
from functools import partial

from figures import Row, rates
from support.deadline import wait_until

from . import turns
from .single import Redis, TroupeNode

CONNECTIONS = 64


def rows(options):
    found = [_puts(options)]
    if options.memory_keys:
        (their_mb, their_s), (our_mb, our_s) = (_memory_and_restart(server, options.memory_keys) for server in _servers(options))
        found.append(Row(f"memory, {options.memory_keys:,} distinct words, MB", our_mb, options.redis.name, their_mb))
        found.append(Row("restart with those words until reads are served, s", our_s, options.redis.name, their_s))
    return found


def _servers(options):
    return Redis(options.folder / "redis", options.redis), TroupeNode(options.folder / "troupe")


def _puts(options):
    title, servers = "puts/s, one node, 64 connections", _servers(options)
    with servers[0], servers[1]:
        for server in servers:
            server.load(options.keys)
        measures = {server.name: partial(server.put_rate, CONNECTIONS, options.seconds, options.keys) for server in servers}
        results = turns.take(title, options.rounds, measures)
    return rates(title, results["troupe"], options.redis.name, results[options.redis.name])


def _random_text(number):
    """128 random hexadecimal digits, always the same ones for the same number."""
    return hashlib.blake2b(str(number).encode()).hexdigest()


def _memory_and_restart(server, keys):
    """Returns the MB after compaction, and the seconds from a start after kill -9 until the last key is read."""
    with server:
        server.load(keys, _random_text)
        server.compact()
        time.sleep(min(10, keys / 100_000))  # jemalloc takes 10 s to return memory to the kernel
        memory = server.memory() / 1e6
        server.kill()
        started = time.monotonic()
        server.start()
        wait_until(lambda: server.reads(keys - 1), 300, "the server answers reads again", pause_max=0.01)
        return memory, time.monotonic() - started
