"""Starts, loads, restarts and stops a single node of Valkey, Redis or troupe. Both classes can do the same."""

import http.client
import shutil
import socket
from pathlib import Path
from typing import NamedTuple

from support.cluster import http_request
from support.deadline import wait_until
from support.launcher import Process
from support.ports import free_port

from . import http_load, redis_benchmark
from .systems import Troupe, key_of, resident_bytes, value_of, wait_indexed


class TroupeNode(Troupe):
    """A cluster of one node."""

    def __init__(self, folder):
        super().__init__(folder, size=1)

    def load(self, count, value_of=value_of):
        super().load(count, value_of)
        wait_indexed(self.leader)

    def memory(self):
        return self.resident()[0]

    def put_rate(self, connections, seconds, keys):
        return http_load.rate(self, "put", connections, keys, seconds)

    def kill(self):
        self.leader.kill()

    def start(self):
        self.leader.start()

    def reads(self, number):
        """Whether the node answers a linearizable read of this key."""
        try:
            return http_request(self.port, "GET", f"/v1/kv/{key_of(number)}", timeout=2).status == 200
        except (OSError, http.client.HTTPException):
            return False


class Programs(NamedTuple):
    name: str
    server: str
    benchmark: str


def find_redis(server=None):
    """The named server, or else Valkey if it is installed, or else Redis. Its load generator lies beside it."""
    server = Path(server or ("valkey-server" if shutil.which("valkey-server") else "redis-server"))
    family = "redis" if server.name.startswith("redis") else "valkey"
    return Programs(family.capitalize(), str(server), str(server.with_name(f"{family}-benchmark")))


class Redis:
    """A server that syncs each write to its append-only file before it answers, and writes no other files."""

    batch = 1000

    def __init__(self, folder, programs):
        self.name = programs.name
        self._programs = programs
        self._folder = Path(folder)
        shutil.rmtree(self._folder, ignore_errors=True)
        self._folder.mkdir(parents=True)
        self.port = free_port()
        self._process = None

    def __enter__(self):
        try:
            self.start()
            wait_until(lambda: self._answers("PING", "+PONG"), 30, "Redis answers")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        if self._process is not None:
            self._process.kill()
        shutil.rmtree(self._folder, ignore_errors=True)

    def start(self):
        arguments = [self._programs.server, "--port", str(self.port), "--bind", "127.0.0.1", "--dir", str(self._folder)]
        arguments += ["--appendonly", "yes", "--appendfsync", "always", "--save", ""]
        self._process = Process(arguments, self._folder / "redis.log")

    def kill(self):
        self._process.kill()

    def load(self, count, value_of=value_of):
        """Sets the keys that redis-benchmark uses. Syncs only at the end, because Redis would sync for every few keys."""
        self._command("CONFIG SET appendfsync no")
        with socket.create_connection(("127.0.0.1", self.port), timeout=60) as connection, connection.makefile("rb") as answers:
            for start in range(0, count, self.batch):
                numbers = range(start, min(start + self.batch, count))
                connection.sendall(b"".join(self._set(n, value_of(n).encode()) for n in numbers))
                for _ in numbers:
                    if (answer := answers.readline()) != b"+OK\r\n":
                        raise RuntimeError(f"SET: {answer!r}")
        self._command("CONFIG SET appendfsync always")
        self._wait_rewritten()

    @staticmethod
    def _set(number, value):
        return b"*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$%d\r\n%s\r\n" % (number, len(value), value)

    def compact(self):
        """Replaces the append-only file by a snapshot, with which the next one begins."""
        self._command("BGREWRITEAOF")
        self._wait_rewritten()

    def memory(self):
        return resident_bytes(self._process.pid)

    def put_rate(self, connections, seconds, keys):
        rate = redis_benchmark.sets(self._programs.benchmark, self.port, connections, seconds, keys).rate
        self._wait_rewritten()
        return rate

    def reads(self, number):
        """Whether the server answers a read of this key. While it loads its file, it answers with an error."""
        return self._answers(f"GET key:{number:012d}", "$128")

    def _answers(self, command, beginning):
        try:
            return self._command(command).startswith(beginning)
        except OSError:
            return False

    def _command(self, command):
        """Sends one command on a new connection. Returns its answer, followed by that to QUIT."""
        with socket.create_connection(("127.0.0.1", self.port), timeout=60) as connection, connection.makefile("rb") as answer:
            connection.sendall(f"{command}\r\nQUIT\r\n".encode())
            return answer.read().decode()

    def _wait_rewritten(self):
        """Waits until the append-only file is not being rewritten. Redis also does that by itself when the file has grown."""

        def finished():
            state = self._command("INFO persistence")
            return "aof_rewrite_in_progress:0" in state and "aof_rewrite_scheduled:0" in state

        wait_until(finished, 120, "Redis has rewritten its append-only file")
