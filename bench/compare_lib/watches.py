"""Watchers of etcd and troupe: the events that 1,000 of them get while clients write."""

import contextlib
import selectors
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from figures import rates
from support.watchers import idle_watchers

from . import etcd_grpc, grpcload, turns
from .systems import Etcd, Troupe

WATCHERS = 1_000
WRITERS = grpcload.Load("writers", "text", 64, 64)
PREFIX = "key/"  # of the keys that they write
MARGIN_S = 0.5  # they write this long before and after the events are counted


class _Counted:
    """Counts a marker in what a file or socket gives, also when it is divided."""

    def __init__(self, marker):
        self.count = 0
        self._marker = marker
        self._rest = b""

    def add(self, text):
        text = self._rest + text
        self.count += text.count(self._marker)
        self._rest = text[-len(self._marker) + 1 :]


class _GrpcWatchers:
    """Watches on one gRPC stream, as etcd's own client makes them. Each event has its key once."""

    def __init__(self, port):
        self._process = etcd_grpc.watch(port, PREFIX.encode(), WATCHERS)
        self._events = _Counted(PREFIX.encode())
        self._thread = threading.Thread(target=self._read)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._thread.join()
        self._process.wait()

    def events(self):
        return self._events.count

    def _read(self):
        while text := self._process.stdout.read1(1 << 20):
            self._events.add(text)


class _StreamWatchers:
    """Streams of server-sent events, read by one thread."""

    def __init__(self, port):
        self._stop = False
        self._selector = selectors.DefaultSelector()
        self._open = contextlib.ExitStack()
        for connection in self._open.enter_context(idle_watchers(port, [f"prefix={PREFIX}"] * WATCHERS)):
            connection.setblocking(False)
            self._selector.register(connection, selectors.EVENT_READ, _Counted(b'"kind":"put"'))
        self._thread = threading.Thread(target=self._read)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._stop = True
        self._thread.join()
        self._open.close()

    def events(self):
        return sum(key.data.count for key in self._selector.get_map().values())

    def _read(self):
        while not self._stop:
            for key, _ in self._selector.select(timeout=0.1):
                key.data.add(key.fileobj.recv(1 << 18))


class WatchedEtcd(Etcd):
    def watchers(self):
        return _GrpcWatchers(self.port)


class WatchedTroupe(Troupe):
    def watchers(self):
        return _StreamWatchers(self.port)


def events_a_second(system, seconds, keys):
    """Returns the events that all watchers got each second."""
    with system.watchers() as watchers, ThreadPoolExecutor(1) as pool:
        writing = pool.submit(grpcload.run, system.grpc_addresses()[0], WRITERS, keys, seconds + MARGIN_S, MARGIN_S)
        time.sleep(MARGIN_S)
        began, before = time.monotonic(), watchers.events()
        time.sleep(seconds)
        rate = (watchers.events() - before) / (time.monotonic() - began)
        writing.result()
    system.settle()
    return rate


def rows(options):
    grpcload.build()
    title = f"events/s to {WATCHERS:,} watchers"
    with WatchedEtcd(options.folder / "etcd", options.etcd) as etcd, WatchedTroupe(options.folder / "troupe", etcd=True) as troupe:
        measures = {system.name: partial(events_a_second, system, options.seconds, options.keys) for system in (etcd, troupe)}
        results = turns.take(title, options.rounds, measures)
    return [rates(title, results["troupe"], "etcd", results["etcd"])]
