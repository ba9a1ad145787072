"""What `troupe mcp` does when a connection breaks, a node has no quorum, or its client cancels a request."""

import contextlib
import json
import queue
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from support.deadline import wait_until
from support.programs import program

PATIENCE = 60


def call(number, tool="put", **arguments):
    return {"jsonrpc": "2.0", "id": number, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}


def cancel(number):
    return {"jsonrpc": "2.0", "method": "notifications/cancelled", "params": {"requestId": number}}


def lines(*messages):
    return "".join(json.dumps(one) + "\n" for one in messages)


def relayed(urls, *messages):
    done = subprocess.run([program("troupe"), "mcp", ",".join(urls)], input=lines(*messages), capture_output=True,
                          text=True, timeout=PATIENCE, check=True)
    return [json.loads(line) for line in done.stdout.splitlines()]


@contextlib.contextmanager
def fake_node(received):
    """Puts the id of each request into `received`. The ids "break", "hang" and "proxy" get no proper answer."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def answer(self, status, body):
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body.encode())

        def do_GET(self):
            self.answer(200, "{}")

        def do_POST(self):
            number = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["id"]
            received.put((self.server.server_port, number))
            self.close_connection = number in ("break", "hang")
            if number == "hang":
                self.rfile.read()
            elif number == "proxy":
                self.answer(502, "Bad Gateway")
            elif number != "break":
                self.answer(200, json.dumps({"jsonrpc": "2.0", "id": number, "result": {}}))

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_port
        server.shutdown()


def test_a_broken_call_is_not_repeated_and_the_next_goes_to_another_node():
    received = queue.Queue()
    with fake_node(received) as first, fake_node(received) as second:
        answers = relayed([f"127.0.0.1:{first}", f"127.0.0.1:{second}"], *map(call, (1, "break", "proxy", 2)))
    assert list(received.queue) == [(first, 1), (first, "break"), (second, "proxy"), (first, 2)]
    assert ["may or may not have been applied" in str(one) for one in answers] == [False, True, True, False]


def test_a_node_without_a_quorum_is_passed_over(make_cluster):
    cut_off, healthy = make_cluster(size=3).start(), make_cluster(size=1).start().nodes[0]
    for node in cut_off.nodes[1:]:
        node.kill()
    wait_until(lambda: cut_off.nodes[0].request("GET", "/readyz").status == 503, PATIENCE, "the quorum is missed")
    (answer,) = relayed([cut_off.nodes[0].url, healthy.url], call(1, "list"))
    assert answer["result"].get("structuredContent") == {"items": []}


def test_a_cancelled_request_gets_no_answer_and_holds_up_no_other():
    received = queue.Queue()
    with fake_node(received) as port, subprocess.Popen(
        [program("troupe"), "--timeout", "10m", "mcp", f"127.0.0.1:{port}"], stdin=subprocess.PIPE,
        stdout=subprocess.PIPE, text=True,
    ) as relay:
        try:
            relay.stdin.write(lines(call("hang"), call(1), call(2)))
            relay.stdin.flush()
            assert received.get(timeout=PATIENCE) == (port, "hang")
            said = relay.communicate(lines(cancel(1), cancel("2"), cancel("hang")), timeout=PATIENCE)[0]
        finally:
            relay.kill()
    assert [json.loads(line)["id"] for line in said.splitlines()] == [2]
    assert list(received.queue) == [(port, 2)]
