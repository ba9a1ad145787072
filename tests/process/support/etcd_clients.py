"""Clients of etcd's protocol: gRPC, JSON and etcdctl."""

import contextlib
import http.client
import json
import os
import queue
import socket
import subprocess
import threading

import grpc

from .cluster import http_request
from .etcd_schema import methods, request_of
from .etcd_server import etcd_program

# Our children exec at once. Without this, grpc stops its threads around each fork.
os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "0"

TIMEOUT = 30
EVERYTHING = {"key": b"\0", "range_end": b"\0"}


def prefix(key):
    return {"key": key, "range_end": key[:-1] + bytes([key[-1] + 1])}


def put(key, value=b"", **fields):
    return {"request_put": {"key": key, "value": value, **fields}}


class Stream:
    """Collects the answers of a stream in a thread. Use as a context manager."""

    def __init__(self):
        self.messages = []
        self.ended = False
        self.error = None
        self._taken = 0
        self._changed = threading.Condition()
        self.reading = threading.Event()  # cleared: the thread waits after the next message
        self.reading.set()

    def _collect(self, answers, errors):
        def run():
            try:
                for message in answers():
                    with self._changed:
                        self.messages.append(message)
                        self._changed.notify_all()
                    self.reading.wait(TIMEOUT)
            except errors as error:
                self.error = error
            with self._changed:
                self.ended = True
                self._changed.notify_all()

        threading.Thread(target=run, daemon=True).start()

    def wait(self, condition, what, timeout=TIMEOUT):
        with self._changed:
            self._changed.wait_for(lambda: self.ended or condition(), timeout)
            assert condition(), f"waited for {what}; {self.ended=} {self.error=} {str(self.messages[-3:])[:2000]}"

    def wait_ended(self):
        self.wait(lambda: self.ended, "its end")
        return self.error

    def next(self, timeout=TIMEOUT):
        self.wait(lambda: len(self.messages) > self._taken, "the next message", timeout)
        self._taken += 1
        return self.messages[self._taken - 1]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


class GrpcStream(Stream):
    def __init__(self, channel, method, metadata):
        super().__init__()
        path, request, answer = methods()[method]
        self._method = method
        self._requests = queue.SimpleQueue()
        start = channel.stream_stream(path, request.SerializeToString, answer.FromString)
        self._call = start(iter(self._requests.get, None), metadata=metadata)
        self._collect(lambda: self._call, grpc.RpcError)

    def send(self, **fields):
        self._requests.put(request_of(self._method, **fields))
        return self

    def end_requests(self):
        self._requests.put(None)

    def close(self):
        self._call.cancel()
        self.end_requests()

    def events(self, count, watch_id=0):
        """Waits until the watch has this many, and returns all."""
        def found():
            return [event for message in self.messages if message.watch_id == watch_id for event in message.events]

        self.wait(lambda: len(found()) >= count, f"{count} events")
        return found()


class GrpcClient:
    """client.Range(key=b"a") calls that method, and raises grpc.RpcError. Use as a context manager."""

    def __init__(self, address, metadata=()):
        self.address = address
        self.metadata = metadata
        self.channel = grpc.insecure_channel(address, [
            ("grpc.enable_http_proxy", 0), ("grpc.max_receive_message_length", -1),
            ("grpc.use_local_subchannel_pool", 1), ("grpc.initial_reconnect_backoff_ms", 100),
            ("grpc.max_reconnect_backoff_ms", 500)])

    def __getattr__(self, method):
        path, request, answer = methods()[method]
        call = self.channel.unary_unary(path, request.SerializeToString, answer.FromString)
        return lambda timeout=TIMEOUT, **fields: call(request(**fields), timeout=timeout, metadata=self.metadata)

    def start(self, method, **fields):
        """A future of the answer, which can be cancelled."""
        path, request, answer = methods()[method]
        call = self.channel.unary_unary(path, request.SerializeToString, answer.FromString)
        return call.future(request(**fields), metadata=self.metadata)

    def refusal(self, method, **fields):
        """The name of the status, and the message."""
        try:
            answer = getattr(self, method)(**fields)
        except grpc.RpcError as error:
            return error.code().name, error.details()
        raise AssertionError(f"{method} was not refused: {str(answer)[:500]}")

    def stream(self, method):
        return GrpcStream(self.channel, method, self.metadata)

    def watch(self, **fields):
        """A stream with one watch, whose first message is taken."""
        stream = self.stream("Watch").send(create_request=fields)
        first = stream.next()
        assert first.created and not first.canceled, first
        return stream

    def put_all(self, pairs, each=100):
        """In transactions. Returns the last revision."""
        for at in range(0, len(pairs), each):
            revision = self.Txn(success=[put(*pair) for pair in pairs[at:at + each]]).header.revision
        return revision

    def close(self):
        self.channel.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


class JsonStream(Stream):
    def __init__(self, port, path, requests, headers=None):
        super().__init__()
        self._connection = http.client.HTTPConnection("127.0.0.1", port)
        self._socket = socket.socket()
        self._connection.sock = self._socket
        try:
            self._socket.connect(("127.0.0.1", port))
            self._connection.request("POST", path, "\n".join(map(json.dumps, requests)), headers or {})
        except OSError as error:
            self._connection.close()
            self.error, self.ended = error, True
            return
        self._collect(self._answers, (OSError, http.client.HTTPException, ValueError))

    def _answers(self):
        with contextlib.closing(self._connection):
            yield from map(json.loads, self._connection.getresponse())

    def close(self):
        with contextlib.suppress(OSError):  # the server has ended it
            self._socket.shutdown(socket.SHUT_RDWR)


def post_json(port, path, request, method="POST", headers=None, timeout=TIMEOUT):
    """Status and answer. A request or an answer that is not JSON is a string."""
    body = request if request is None or isinstance(request, str) else json.dumps(request)
    answer = http_request(port, method, path, body, headers, timeout)
    return answer.status, answer.json() if answer.body.startswith(b"{") else answer.body.decode()


def without(names, document):
    """Without these members, at any depth."""
    if isinstance(document, dict):
        return {name: without(names, value) for name, value in document.items() if name not in names}
    return [without(names, one) for one in document] if isinstance(document, list) else document


def without_ids(document):
    return without(("cluster_id", "member_id", "raft_term"), document)


def by_watch(messages):
    """For each watch id its events and other messages, in JSON form: what does not depend on batching."""
    found, last = {}, {}
    for message in messages:
        watch, events = message.get("watch_id", "0"), message.get("events")
        found.setdefault(watch, []).extend(events or [without_ids(message)])
        if events:
            first, newest = (int(event["kv"]["mod_revision"]) for event in (events[0], events[-1]))
            # Clients resume after the header's revision.
            assert last.get(watch, 0) < first, f"an event that an earlier header had passed: {message}"
            last[watch] = int(message["header"]["revision"])
            assert last[watch] >= newest, message
    return found


class Etcdctl:
    def __init__(self, *addresses, options=()):
        self._start = [etcd_program("etcdctl"), "--endpoints", ",".join(addresses), f"--command-timeout={TIMEOUT}s",
                       f"--dial-timeout={TIMEOUT}s", *options]
        self._environment = {"PATH": os.environ["PATH"], "ETCDCTL_API": "3"}

    def run(self, *arguments, stdin=b""):
        return subprocess.run([*self._start, *arguments], input=stdin, capture_output=True, env=self._environment,
                              timeout=2 * TIMEOUT, check=False)

    def __call__(self, *arguments, stdin=b""):
        """The lines that it prints."""
        done = self.run(*arguments, stdin=stdin)
        assert done.returncode == 0, done.stderr.decode()
        return done.stdout.decode().splitlines()

    def json(self, *arguments):
        return json.loads("".join(self(*arguments, "-w", "json")))

    def refusal(self, *arguments):
        done = self.run(*arguments)
        assert done.returncode != 0, done.stdout
        return done.stderr.decode()

    def start(self, *arguments):
        return Lines([*self._start, *arguments], self._environment)


class Lines(Stream):
    """The output of a program that goes on."""

    def __init__(self, arguments, environment):
        super().__init__()
        self.popen = subprocess.Popen(arguments, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, env=environment,
                                      text=True)
        self._collect(lambda: (line.rstrip("\n") for line in self.popen.stdout), OSError)

    def close(self):
        self.popen.kill()
        self.popen.wait(TIMEOUT)
