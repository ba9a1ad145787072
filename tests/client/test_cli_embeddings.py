"""`troupe status` counts the values that an embedding endpoint has refused, and `troupe embeddings retry` ends that."""

import json
import threading
from http.server import BaseHTTPRequestHandler

import pytest
from support.cli import Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until
from support.mock_server import MockServer


class Endpoint(BaseHTTPRequestHandler):
    """Refuses texts with a "z" while `picky` of its server is set."""

    def do_POST(self):
        texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
        texts = texts if isinstance(texts, list) else [texts]
        if self.server.picky and any("z" in text for text in texts):
            self.send_error(400)
            return
        body = json.dumps({"data": [{"index": i, "embedding": [1, len(text)]} for i, text in enumerate(texts)]})
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


@pytest.fixture
def endpoint():
    with MockServer(("127.0.0.1", 0), Endpoint) as server:
        server.picky = True
        thread = threading.Thread(target=server.serve_forever)
        thread.start()
        yield server
        server.shutdown()
        thread.join()


def test_failed_values_are_counted_and_retried(tmp_path, endpoint):
    url = f"http://127.0.0.1:{endpoint.server_port}/v1/embeddings"
    embedding = {"provider": "http", "name": "picky", "dimension": 2, "url": url, "retries": 1}
    with Cluster(tmp_path, size=1, settings={"embedding": embedding}) as cluster:
        cluster.start().wait_feature_level(9)
        cli = Cli(peers(cluster))
        cli.ok("put", "refused", "zzz")
        cli.ok("put", "taken", "aaa")
        wait_until(lambda: b"embedding 1 value has failed" in cli("status")[1], 60, "the failed value in the status")
        endpoint.picky = False
        assert json.loads(cli.ok("embeddings", "retry", "--output", "json"))["applied"]
        wait_until(lambda: json.loads(cli("status", "--json")[1])["search"]["vectors"] == 2, 60, "both vectors")
        assert b"failed" not in cli("status")[1]
