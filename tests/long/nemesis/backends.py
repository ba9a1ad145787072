"""Sends operations to the cluster: over HTTP, or through the C++ client library with a small program."""

import http.client
import json
import os
import select
import socket
import subprocess
from urllib.parse import quote, urlencode

from support.programs import program

from . import transactions
from .nodes import HTTP_PORT, dies_with_us, with_token
from .records import ABSENT

NO_EFFECT = {503, 507}
# Refusals of newer operations while the cluster is below their feature level, by this version and by earlier ones.
BELOW_LEVEL = {"increment": {"not-possible", "no-such-route"}, "erase_range": {"not-possible", "bad-parameter", "method-not-allowed"},
               "count": {"bad-parameter"}, "past_count": {"bad-parameter", "compacted"},
               **dict.fromkeys(transactions.KINDS, {"not-possible", "bad-parameter", "bad-body", "method-not-allowed"})}


class UnexpectedAnswer(RuntimeError):
    """An answer that no fault can explain."""


class Unanswered(Exception):
    def __init__(self, sent):
        super().__init__("no answer")
        self.sent = sent  # whether the request may have arrived


class HttpBackend:
    """Keeps one connection, and switches to the next node when it breaks or the node refuses.

    `stale_reads` is the control: what is recorded as linearizable was not asked to be.
    """

    def __init__(self, nodes, turn, timeout=4.0, stale_reads=False):
        self._nodes = nodes
        self._turn = turn % len(nodes)
        self._timeout = timeout
        self._get_options = "?consistency=stale" if stale_reads else ""
        self._connection = None

    def execute(self, operation):
        """Sends the operation and adds its answer to it."""
        operation.node = self._nodes[self._turn].id
        writes = bool(operation.writes) or operation.kind == "increment"
        try:
            status, headers, body = self._send(*self._request(operation))
        except Unanswered as failure:
            operation.outcome = "unknown" if writes and failure.sent else "failed"
            self._next_node()
            return
        problem = json.loads(body)["type"].rpartition(":")[2] if status >= 400 and body else ""
        if status in NO_EFFECT:
            operation.outcome = "failed"
            self._next_node()
        elif problem in BELOW_LEVEL.get(operation.kind, ()):
            operation.outcome = "failed"
        elif status == 504:
            operation.outcome = "unknown" if writes and problem == "outcome-unknown" else "failed"
        elif status in (200, 201) or (status == 404 and problem == "key-not-found") or status == 412:
            self._take(operation, status, headers, body)
        else:
            raise UnexpectedAnswer(f"{operation.node}: {status} {body[:300]!r} to {operation}")

    def close(self):
        if self._connection is not None:
            self._connection.close()
            self._connection = None

    def _next_node(self):
        self.close()
        self._turn = (self._turn + 1) % len(self._nodes)

    def _send(self, method, target, body=None, headers=None):
        if self._connection is None:
            connection = http.client.HTTPConnection(self._nodes[self._turn].host, HTTP_PORT, timeout=1.0)
            try:
                connection.connect()
            except OSError:
                raise Unanswered(sent=False) from None
            connection.sock.settimeout(self._timeout)
            connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self._connection = connection
        try:
            self._connection.request(method, target, body=body, headers=with_token(self._nodes[0].cluster.client_token, headers))
            response = self._connection.getresponse()
            return response.status, response.headers, response.read()
        except (OSError, http.client.HTTPException):
            raise Unanswered(sent=True) from None

    def _request(self, operation):
        kind = operation.kind
        if kind in transactions.KINDS:
            return transactions.request_of(operation)
        if kind == "get" or kind == "list":
            return "GET", "/v1/kv/" + quote(operation.key or operation.reads[0][0], safe="") + self._get_options
        if kind == "put":
            (key, value), = operation.writes
            return "PUT", "/v1/kv/" + quote(key, safe=""), value.encode(), {"Content-Type": "text/plain"}
        if kind == "erase":
            return "DELETE", "/v1/kv/" + quote(operation.writes[0][0], safe="")
        if kind == "erase_range":
            return "DELETE", "/v1/kv?" + urlencode({"prefix": operation.word})
        if kind == "increment":
            return "POST", "/v1/incr", json.dumps({"key": operation.key}).encode(), {"Content-Type": "application/json"}
        if kind == "snapshot":
            return "GET", "/v1/kv?" + urlencode({"prefix": operation.word, "limit": 1000})
        if kind in ("count", "past_count"):
            at = {"revision": operation.revision} if kind == "past_count" else {}
            return "GET", "/v1/kv?" + urlencode({"prefix": operation.word, "count": "true", **at})
        if kind == "search":
            return "GET", "/v1/search?" + urlencode({"q": operation.word, "limit": 1000, "values": "false", "highlights": "false"})
        if kind == "cas" and operation.revision:
            (key, value), = operation.writes
            return "PUT", "/v1/kv/" + quote(key, safe=""), value.encode(), {"Content-Type": "text/plain", "If-Match": f'"{operation.revision}"'}
        return "POST", "/v1/txn", json.dumps(self._transaction(operation)).encode(), {"Content-Type": "application/json"}

    @staticmethod
    def _transaction(operation):
        return {"compare": [transactions.compare_of(*cell) for cell in operation.expected],
                "success": [transactions.write_of(*cell) for cell in operation.writes], "failure": []}

    @staticmethod
    def _take(operation, status, headers, body):
        kind = operation.kind
        operation.revision = int(headers.get("Troupe-Revision") or 0)
        if kind in transactions.KINDS and status != 412:
            transactions.take_answer(operation, json.loads(body))
        elif kind in ("get", "list"):
            key = operation.key or operation.reads[0][0]
            found = status == 200
            operation.reads = [(key, body.decode() if found else ABSENT, int(headers["ETag"].strip('"')) if found else 0)]
        elif kind == "snapshot":
            document = json.loads(body)
            found = {item["key"]: item for item in document["items"]}
            operation.revision = document["revision"]
            keys = sorted({key for key, _, _ in operation.reads} | set(found))
            operation.reads = [(key, found[key]["value"], found[key]["mod_revision"]) if key in found else (key, ABSENT, 0) for key in keys]
            operation.word = ""
        elif kind in ("count", "past_count"):
            operation.count = json.loads(body)["count"]
        elif kind == "search":
            document = json.loads(body)
            if document["total"] != len(document["hits"]):
                raise UnexpectedAnswer(f"a search did not answer all hits: {document['total']}, {len(document['hits'])}")
            operation.revision = document["indexed_revision"]
            operation.hits = [(hit["key"], hit["mod_revision"]) for hit in document["hits"]]
        elif kind == "increment":
            operation.set_sum(json.loads(body)["value"])
        elif kind == "erase":
            operation.matched = json.loads(body)["deleted"]
        elif kind == "erase_range":
            deleted = json.loads(body)["deleted"]
            if deleted not in (0, len(operation.writes)):
                raise UnexpectedAnswer(f"{deleted} of {len(operation.writes)} keys that are written together were deleted")
            operation.matched = deleted > 0
        elif status == 412:
            operation.matched = False
        elif kind != "put" and b'"succeeded"' in body:
            operation.matched = json.loads(body)["succeeded"]


class ClientProcess:
    """A program that answers each line on its standard input with one line."""

    def __init__(self, name, arguments, log_path, environment=None):
        self._name = name
        with open(log_path, "ab") as log:
            self._process = subprocess.Popen(dies_with_us(arguments), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log,
                                             env={**os.environ, **(environment or {})})
        self._rest = b""

    def ask(self, line, timeout):
        self._process.stdin.write(line.encode())
        self._process.stdin.flush()
        while b"\n" not in self._rest:
            ready, _, _ = select.select([self._process.stdout], [], [], timeout)
            chunk = os.read(self._process.stdout.fileno(), 1 << 20) if ready else b""
            if not chunk:
                raise UnexpectedAnswer(f"{self._name} {'ended' if ready else 'hangs'} at {line!r}")
            self._rest += chunk
        answer, _, self._rest = self._rest.partition(b"\n")
        if answer.startswith(b"error"):
            raise UnexpectedAnswer(f"{self._name}: {answer.decode()} to {line!r}")
        return answer.decode()

    def send_signal(self, number):
        self._process.send_signal(number)

    def close(self):
        self._process.stdin.close()
        try:
            self._process.wait(timeout=10)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait(timeout=10)
        self._process.stdout.close()


def caf_client(cluster, timeout_ms):
    """A process of nemesis_client, which uses the C++ client library."""
    arguments = [program("nemesis_client", "tests"), str(timeout_ms), *cluster.client_files(), *cluster.peers()]
    return ClientProcess("the C++ client", arguments, cluster.folder / "caf-client.log")


class CafBackend:
    """Carries out one operation at a time through the C++ client library."""

    def __init__(self, cluster, timeout_ms=4000):
        self._timeout = timeout_ms / 1000
        self._process = caf_client(cluster, timeout_ms)

    def execute(self, operation):
        operation.node = ""
        if operation.kind == "cas":
            operation.revision = 0
        # The library keeps its time-out to within 0.3 s; a busy machine may need twice that.
        operation.take_answer(self._process.ask(operation.line(0, 0, 0), self._timeout * 2 + 10))

    def close(self):
        self._process.close()
