"""An HTTP server in the test process that stores values and can be told to misbehave."""

import base64
import json
import ssl
import sys
import threading
import time
from collections import deque
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, unquote, urlsplit


class FakeServer:
    """A small /v1/kv in memory, a /v1/search that answers ``found``, and a /v1/watch that sees nothing. ``script`` tells what to do with the next requests.

    An element of the script: ("answer", status, headers, body), ("apply_then_drop",), ("drop",), ("normal",), ("slow", seconds),
    ("until", event) or ("close",), which answers and then closes the connection without having said so. Probes of /healthz are answered, and
    are no part of the script.

    ``base`` comes before all paths, as with a proxy that serves several things.
    """

    def __init__(self, base="", ssl_context=None):
        self.base = base
        self.values = {}  # key -> (media type, bytes)
        self.revision = 0
        self.searches = []  # bodies
        self.found = {"hits": [], "total": 0, "indexed_revision": 0, "vector_revision": 0, "took_ms": 0.1}
        self.vectors = {}  # key -> list
        self.bulks = []  # bodies
        self.script = deque()
        self.requests = []  # (method, path, headers)
        self.connections = 0
        self.closed = 0  # connections
        self.seen_keys = {}  # idempotency key -> answer
        self.lock = threading.Lock()
        self._server = _Server(("127.0.0.1", 0), _handler_of(self))
        self._server.fake = self
        if ssl_context is not None:
            self._server.socket = ssl_context.wrap_socket(self._server.socket, server_side=True, do_handshake_on_connect=False)
        self._server.daemon_threads = True
        self.port = self._server.server_address[1]
        self._thread = threading.Thread(target=self._server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True)
        self._thread.start()

    @property
    def address(self):
        return f"127.0.0.1:{self.port}"

    def stop(self):
        self._server.shutdown()
        self._server.server_close()
        self._thread.join()

    def apply(self, method, target, headers, body):
        """Handles a request normally. Returns status, media type and body."""
        key = headers.get("Idempotency-Key")
        with self.lock:
            if key is not None and key in self.seen_keys:
                return self.seen_keys[key]
            answer = self._apply(method, target, headers, body)
            if key is not None:
                self.seen_keys[key] = answer
            return answer

    def _apply(self, method, target, headers, body):
        parts = urlsplit(target[len(self.base) :])
        if parts.path == "/v1/search":
            self.searches.append(json.loads(body))
            return 200, "application/json", json.dumps(self.found).encode()
        if parts.path == "/v1/watch":  # nothing happens
            time.sleep(0.01)
            return 200, "application/json", json.dumps({"revision": self.revision, "events": []}).encode()
        if parts.path == "/v1/bulk":
            return self._bulk(json.loads(body))
        query = parse_qs(parts.query)
        if parts.path == "/v1/kv" and "key" not in query:
            return self._delete_range(query) if method == "DELETE" else self._range(query)
        key = query["key"][0] if "key" in query else unquote(parts.path[len("/v1/kv/") :])
        if method == "PUT":
            self.revision += 1
            self.values[key] = (headers["Content-Type"], body)
            return 200, "application/json", json.dumps({"key": key, "revision": self.revision, "created": True}).encode()
        if method == "DELETE":
            self.revision += 1
            deleted = self.values.pop(key, None) is not None
            return 200, "application/json", json.dumps({"key": key, "deleted": deleted, "revision": self.revision}).encode()
        if key not in self.values:
            return 404, "application/problem+json", b'{"type":"urn:troupe:problem:key-not-found","title":"t","status":404}'
        media_type, value = self.values[key]
        return 200, media_type, value

    def _bulk(self, body):
        self.revision += 1
        self.bulks.append(body)
        for key in body.get("delete", ()):
            self.values.pop(key, None)
        for item in body.get("items", ()):
            value = item["value"]
            if isinstance(value, str):
                stored = ("text/plain; charset=utf-8", value.encode())
            elif isinstance(value, dict) and set(value) == {"base64"}:
                stored = (item.get("media_type", "application/octet-stream"), base64.b64decode(value["base64"]))
            else:
                stored = ("application/json", json.dumps(value).encode())
            self.values[item["key"]] = stored
            if "vector" in item:
                self.vectors[item["key"]] = item["vector"]
        return 200, "application/json", json.dumps({"revision": self.revision, "count": 0}).encode()

    def _delete_range(self, query):
        prefix = query["prefix"][0]
        gone = [key for key in self.values if key.startswith(prefix)]
        for key in gone:
            del self.values[key]
        self.revision += bool(gone)
        return 200, "application/json", json.dumps({"deleted": len(gone), "revision": self.revision}).encode()

    def _range(self, query):
        prefix = query.get("prefix", [""])[0]
        limit = min(3, int(query.get("limit", [3])[0]))  # small pages, so that cursors are used
        after = query.get("cursor", [""])[0]
        keys = sorted(key for key in self.values if key.startswith(prefix) and key > after)
        items = []
        for key in keys[:limit]:
            media_type, value = self.values[key]
            if media_type == "application/json":
                shown = json.loads(value)
            elif media_type.startswith("text/"):
                shown = value.decode()
            else:
                shown = {"base64": base64.b64encode(value).decode()}
            items.append({"key": key, "value": shown, "media_type": media_type})
        page = {"items": items, "revision": self.revision}
        if len(keys) > limit:
            page["cursor"] = keys[limit - 1]
        return 200, "application/json", json.dumps(page).encode()


class _Server(ThreadingHTTPServer):
    def shutdown_request(self, request):
        super().shutdown_request(request)
        self.fake.closed += 1

    def handle_error(self, request, client_address):
        if not isinstance(sys.exc_info()[1], (ConnectionError, ssl.SSLError)):  # a client that stopped waiting, or trusts no certificate
            super().handle_error(request, client_address)


def _handler_of(fake):
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        # Headers and body are sent in two writes; with Nagle's algorithm each answer would wait for a delayed
        # acknowledgement.
        disable_nagle_algorithm = True

        def setup(self):
            fake.connections += 1
            super().setup()

        def do_any(self):
            length = int(self.headers.get("Content-Length", 0))
            body = self.rfile.read(length)
            if not self.path.startswith(fake.base):
                self.respond(404, {"Content-Type": "text/html"}, b"<html>nothing here</html>")
                return
            if self.path == fake.base + "/healthz":
                self.respond(200, {}, b"")
                return
            fake.requests.append((self.command, self.path, dict(self.headers)))
            step = fake.script.popleft() if fake.script else ("normal",)
            if step[0] == "drop":
                self.close_connection = True
                return
            if step[0] == "apply_then_drop":
                fake.apply(self.command, self.path, self.headers, body)
                self.close_connection = True
                return
            if step[0] == "slow":
                time.sleep(step[1])
            if step[0] == "until":
                step[1].wait(60)
            if step[0] == "answer":
                _, status, headers, answer_body = step
                self.respond(status, headers, answer_body)
                return
            status, media_type, answer_body = fake.apply(self.command, self.path, self.headers, body)
            self.respond(status, {"Content-Type": media_type}, answer_body)
            self.close_connection = step[0] == "close"

        def respond(self, status, headers, body):
            self.send_response(status)
            for name, value in headers.items():
                self.send_header(name, value)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        do_GET = do_PUT = do_DELETE = do_POST = do_any

        def log_message(self, *_):
            pass

    return Handler
