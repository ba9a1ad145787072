"""An embedding endpoint with the interface of OpenAI on a local port, whose answers a test decides."""

import dataclasses
import email.message
import json
import threading
import time
from http.server import BaseHTTPRequestHandler

from .mock_server import MockServer


@dataclasses.dataclass
class Request:
    target: str
    headers: email.message.Message
    body: dict
    arrived: float  # time.monotonic()
    status: int = 0  # 0: not answered yet

    @property
    def inputs(self):
        return self.body["input"]


@dataclasses.dataclass
class Refusal:
    status: int
    message: str = "no"
    headers: dict = dataclasses.field(default_factory=dict)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        size = int(self.headers["Content-Length"])
        if len(sent := self.rfile.read(size)) < size:
            raise ConnectionResetError("the caller has gone in the middle of its request")
        body = json.loads(sent)
        request = Request(self.path, self.headers, body, time.monotonic())
        self.server.requests.append(request)
        refusal = self.server.decide(request)
        if refusal:
            answer = {"error": {"code": refusal.status, "message": refusal.message}}
        else:
            vectors = [[text.count(letter) + 0.01 for letter in "abc"] for text in request.inputs]
            answer = {"data": [{"index": index, "embedding": vector} for index, vector in enumerate(vectors)]}
        request.status = refusal.status if refusal else 200
        text = json.dumps(answer).encode()
        self.send_response(request.status)
        for name, value in (refusal.headers if refusal else {}).items():
            self.send_header(name, value)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_):
        pass


class Endpoint(MockServer):
    """A vector counts "a", "b" and "c" in the text. `decide(request)` may block, and returns a Refusal or None.

    `tls`: an ssl.SSLContext, for HTTPS. Serves within a `with` block.
    """

    request_queue_size = 128

    def __init__(self, tls=None):
        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.requests = []
        self.decide = lambda request: None
        self.thread = threading.Thread(target=self.serve_forever, args=(0.02,))

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.thread.join()
        self.server_close()

    def settings(self, **more):
        """The table of a cluster file."""
        return {"embedding": {"provider": "http", "name": "letters", "dimension": 3, "url": self.url, **more}}

    def embedded(self):
        """All inputs that got a vector."""
        return [text for request in self.requests if request.status == 200 for text in request.inputs]
