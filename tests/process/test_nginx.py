"""deploy/nginx.conf in front of real nodes: TLS, passwords, users who may only read, large bodies, keys and entity tags."""

import base64
import contextlib
import gzip
import http.client
import itertools
import json
import os
import shutil
import socket
import socketserver
import ssl
import subprocess
import threading
from urllib.parse import urlencode

import pytest
from support.access import new_user, start_with_access_control
from support.cluster import CHECKOUT, Answer, Cluster, http_request
from support.deadline import wait_until
from support.launcher import Process
from support.ports import free_port

from troupe import DatabaseClient, InvalidRequest

pytestmark = pytest.mark.extended

NAME = "db.example.com"
TEXT = {"Content-Type": "text/plain"}
JSON = {"Content-Type": "application/json"}

# What stands around a file in /etc/nginx/conf.d, with compression as many users have it. The second server is a proxy that
# decodes paths.
AROUND = """
daemon off;
master_process off;
pid {folder}/nginx.pid;
error_log stderr;
events {{}}
http {{
  access_log off;
  client_body_temp_path {folder}/body;
  proxy_temp_path {folder}/proxy;
  fastcgi_temp_path {folder}/fastcgi;
  uwsgi_temp_path {folder}/uwsgi;
  scgi_temp_path {folder}/scgi;
  gzip on;
  gzip_types *;
  gzip_proxied any;
  gzip_min_length 1;
  include {folder}/troupe.conf;
  server {{
    listen 127.0.0.1:{plain_port};
    location /db/ {{ proxy_pass http://troupe/; }}
  }}
}}
"""


def openssl(*arguments):
    return subprocess.run(["openssl", *arguments], check=True, capture_output=True, text=True, timeout=60).stdout


class Proxy:
    """nginx with deploy/nginx.conf. The users are ada, who may write, and bob, who may not."""

    def __init__(self, folder, addresses, without=None, passwords=True):
        """`without`: a line that is taken out of the configuration."""
        folder.mkdir()
        self.port, self.plain_port = free_port(), free_port()
        openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", f"/CN={NAME}", "-addext",
                f"subjectAltName=DNS:{NAME}", "-keyout", str(folder / "troupe-key.pem"), "-out", str(folder / "troupe.pem"))
        lines = [f"{user}:{openssl('passwd', '-apr1', user + ' secret')}" for user in ("ada", "bob")]
        (folder / "troupe-readers").write_text("".join(lines))
        (folder / "troupe-writers").write_text(lines[0])
        config = (CHECKOUT / "deploy" / "nginx.conf").read_text()
        for sample, own in {
            "listen 443 ssl": f"listen 127.0.0.1:{self.port} ssl",
            "/etc/nginx/": f"{folder}/",
            **{f"server 127.0.0.1:800{number};": f"server {address};" for number, address in enumerate(addresses)},
            **({without: ""} if without else {}),
        }.items():
            assert sample in config
            config = config.replace(sample, own)
        if not passwords:
            config = "\n".join(line for line in config.splitlines() if "auth_basic" not in line and "Authorization" not in line)
        (folder / "troupe.conf").write_text(config)
        (folder / "nginx.conf").write_text(AROUND.format(folder=folder, plain_port=self.plain_port))
        nginx = shutil.which("nginx", path=os.environ.get("PATH", "") + ":/usr/sbin")
        assert nginx, "nginx is missing: deploy/install-dependencies --tests installs it"
        self.process = Process([nginx, "-p", str(folder), "-c", str(folder / "nginx.conf")], folder / "nginx.log")
        self.tls = ssl.create_default_context(cafile=folder / "troupe.pem")
        wait_until(lambda: self.process.running() and self.listens(), 10, lambda: f"nginx listens; its log:\n{self.process.log()}")

    def listens(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def request(self, user, method, target, body=None, headers=None, host=NAME):
        headers = {"Host": host, **(headers or {})}
        if user:
            headers["Authorization"] = "Basic " + base64.b64encode(f"{user}:{user} secret".encode()).decode()
        connection = http.client.HTTPSConnection(NAME, timeout=20, context=self.tls)
        connection.sock = self.tls.wrap_socket(socket.create_connection(("127.0.0.1", self.port), timeout=20), server_hostname=NAME)
        try:
            connection.request(method, target, body=body, headers=headers)
            response = connection.getresponse()
            return Answer(response.status, response.headers, response.read())
        finally:
            connection.close()


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("nginx"), size=1, settings={"http": {"hosts": [NAME]}}) as cluster:
        yield cluster.start().nodes[0]


@pytest.fixture(scope="module")
def proxy(node, tmp_path_factory):
    made = Proxy(tmp_path_factory.mktemp("nginx") / "proxy", [node.address] * 3)
    yield made
    made.process.kill()


def keys(node):
    return [item["key"] for item in node.request("GET", "/v1/kv?keys_only=true").json()["items"]]


def test_users_read_and_only_some_write(node, proxy):
    assert proxy.request("ada", "PUT", "/v1/kv/secret", b"plain words", TEXT).status == 201
    before = keys(node)
    for user, status in ((None, 401), ("eve", 401), ("bob", 200), ("ada", 200)):
        assert proxy.request(user, "GET", "/v1/kv/secret").status == status
        assert proxy.request(user, "HEAD", "/v1/kv?limit=1").status == status
        assert proxy.request(user, "POST", "/v1/search", b'{"q":"words"}', JSON).status == status
        assert proxy.request(user, "GET", "/v1/search?q=words&limit=1").status == status
    for user in (None, "eve", "bob"):
        for method, target, body in (
            ("PUT", "/v1/kv/secret", b"x"),
            ("PUT", "/v1/kv?key=secret", b"x"),
            ("DELETE", "/v1/kv/secret", None),
            ("POST", "/v1/bulk", b'{"delete":["secret"]}'),
            ("POST", "/v1/bulk?/v1/search", b'{"delete":["secret"]}'),
            ("POST", "/v1/import", b'{"delete":"secret"}'),
            ("POST", "/v1/cluster/transfer", None),
        ):
            assert proxy.request(user, method, target, body, JSON).status == 401, (user, method, target)
    # For nginx these are /v1/search.
    for target in ("/v1/kv/x%2F..%2F..%2Fsearch", "/v1/kv/../search", "/v1//search", "/v1/%6Bv/../search", "/./v1/kv/../watch"):
        assert proxy.request("bob", "PUT", target, b"x", TEXT).status in (401, 405), target
    assert proxy.request("bob", "POST", "/v1/bulk/../search", b'{"delete":["secret"]}', JSON).status == 400
    assert keys(node) == before
    assert proxy.request("ada", "DELETE", "/v1/kv/secret").status == 200


def test_an_import_may_be_larger_than_other_bodies(proxy):
    table = b"a,b\n" + (b"x" * 10_000 + b",1\n") * 2_600
    assert proxy.request("ada", "POST", "/v1/import?dry_run=true", table).json()["items"] == 2_600


def test_a_page_behind_the_proxy_may_write_and_a_foreign_name_may_not_read(proxy):
    page = {**TEXT, "Origin": f"https://{NAME}", "Sec-Fetch-Site": "same-origin"}
    assert proxy.request("ada", "PUT", "/v1/kv/page", b"x", page).status in (200, 201)
    assert proxy.request("ada", "PUT", "/v1/kv/page", b"x", {**page, "Origin": "https://evil.example"}).status == 403
    assert proxy.request("ada", "GET", "/v1/kv/page", host="evil.example").status == 421


def test_keys_pass_unchanged(node, proxy):
    for key in ("%2Flead", "a%2Fb", "a%2F%2Fb%2F", "a%2F..%2Fb", "100%25", "a+b", "%C3%A4%7C", "k" * 4096,
                "app/db/host", "/first", "last/", "c//d", "c/./d", "c/../d", "../search", "../searches", "x%2F..%2F..%2Fwatch"):
        assert proxy.request("ada", "PUT", f"/v1/kv/{key}", key.encode(), TEXT).status == 201, key[:20]
        assert node.request("GET", f"/v1/kv?key={key.replace('+', '%2B')}").body == key.encode()
        assert proxy.request("bob", "GET", f"/v1/kv/{key}?consistency=stale").body == key.encode()
        assert proxy.request("bob", "DELETE", f"/v1/kv/{key}").status == 401
        assert proxy.request("ada", "DELETE", f"/v1/kv/{key}").json()["deleted"] is True


def test_a_key_in_the_query_passes_a_proxy_that_decodes_paths(node, proxy):
    def through(method, target, body=None):
        return http_request(proxy.plain_port, method, "/db" + target, body, {**TEXT, "Host": "localhost"})

    assert through("PUT", "/v1/kv?key=%2Flead%2F%C3%A4", b"x").status == 201
    assert "/lead/ä" in keys(node)
    assert through("GET", "/v1/kv?key=%2Flead%2F%C3%A4").body == b"x"
    assert through("DELETE", "/v1/kv?key=%2Flead%2F%C3%A4").json()["deleted"] is True
    assert through("PUT", "/v1/kv/%2Flead", b"x").status == 201
    assert "lead" in keys(node), "this proxy decodes paths, or the test shows nothing"


def test_the_python_client(proxy):
    trusting = ssl.create_default_context(cadata=proxy.tls.get_ca_certs(binary_form=True)[0])
    trusting.check_hostname = False  # the certificate is for another name than 127.0.0.1
    keys = ["/lead", "a/b", "a//b", "../up", "a b+c%2F", b"\xff/"]
    tls = {"headers": {"Host": NAME}, "ssl_context": trusting}
    for address, options in ((f"https://ada:ada%20secret@127.0.0.1:{proxy.port}", tls), (f"127.0.0.1:{proxy.plain_port}/db", {})):
        with DatabaseClient(address, **options) as db:
            for key in keys:
                db.set(key, [1], if_absent=True)
                assert (db.get(key), db.get_item(key).key) == ([1], key)
            assert set(keys) <= set(db.scan(keys_only=True))
            db.bulk_delete(keys)
    with DatabaseClient(f"https://bob:bob%20secret@127.0.0.1:{proxy.port}", **tls) as db:
        assert db.get("/lead") is None
        with pytest.raises(InvalidRequest) as caught:
            db.set("/lead", 1)
        assert caught.value.status == 401


def test_the_tag_of_a_compressed_answer_is_good_for_conditions(proxy):
    revision = proxy.request("ada", "PUT", "/v1/kv/tagged", b"old " * 100, TEXT).json()["revision"]
    packed = {"Accept-Encoding": "gzip"}
    answer = proxy.request("bob", "GET", "/v1/kv/tagged", headers=packed)
    assert gzip.decompress(answer.body) == b"old " * 100
    tag = answer.headers["ETag"]
    assert tag == f'W/"{revision}"'
    assert proxy.request("bob", "GET", "/v1/kv/tagged", headers={**packed, "If-None-Match": tag}).status == 304
    assert proxy.request("ada", "PUT", "/v1/kv/tagged", b"new", {**TEXT, "If-Match": f'"1", {tag}'}).status == 200
    assert proxy.request("ada", "PUT", "/v1/kv/tagged", b"late", {**TEXT, "If-Match": f'"1", {tag}'}).status == 412
    assert proxy.request("ada", "PUT", "/v1/kv/tagged", b"late", {**TEXT, "If-Match": tag}).status == 412
    assert proxy.request("bob", "GET", "/v1/kv/tagged").body == b"new"


def test_the_largest_value_passes(proxy):
    value = os.urandom(8 * 1024 * 1024)
    octets = {"Content-Type": "application/octet-stream"}
    assert proxy.request("ada", "PUT", "/v1/kv/large", value, octets).status == 201
    assert proxy.request("bob", "GET", "/v1/kv/large").body == value
    assert proxy.request("ada", "PUT", "/v1/kv/large", value + b"x", octets).json()["type"].endswith("too-large")


def test_reads_find_the_node_that_is_left(node, tmp_path):
    proxy = Proxy(tmp_path / "proxy", [f"127.0.0.1:{free_port()}", node.address, f"127.0.0.1:{free_port()}"])
    try:
        assert [proxy.request("bob", "GET", "/readyz").status for _ in range(6)] == [200] * 6
    finally:
        proxy.process.kill()


@pytest.mark.parametrize("without", [None, "hash $troupe_pages;"], ids=["sample", "control"])
def test_the_pages_of_a_search_go_to_one_node(make_cluster, tmp_path, without):
    cluster = make_cluster(settings={"http": {"hosts": [NAME]}}).start()
    for number in range(4):
        cluster.write(f"k{number}", "words")
    proxy = Proxy(tmp_path / "proxy", cluster.addresses, without)

    def search(form, parameters):
        if form == "query":
            return proxy.request("bob", "GET", "/v1/search?" + urlencode(parameters).replace("True", "true"))
        return proxy.request("bob", "POST", "/v1/search", json.dumps(parameters, indent=1) + form, JSON)

    def searches():
        return [node.metrics()['troupe_http_requests_total{code="2xx",route="search"}'] for node in cluster.nodes]

    try:
        for form in ("query", "") * 3:
            assert search(form, {"q": "words"}).status == 200
        assert searches() == [2, 2, 2], "without pages the nodes take turns"
        forms = ("query", "", " " * 100_000)  # nginx keeps the last body in a file
        for first, second in itertools.product(forms, forms):
            cursor = search(first, {"q": "words", "paged": True, "limit": 2}).json()["cursor"]
            assert search(second, {"cursor": cursor}).status == (410 if without else 200)
    finally:
        proxy.process.kill()


def test_an_event_source_is_told_to_retry_while_no_node_answers(tmp_path):
    proxy = Proxy(tmp_path / "proxy", [f"127.0.0.1:{free_port()}" for _ in range(3)])
    again = {"Last-Event-ID": "41", "Accept": "text/event-stream"}
    try:
        answer = proxy.request("bob", "GET", "/v1/watch?prefix=", headers=again)
        assert (answer.status, answer.headers["Content-Type"]) == (200, "text/event-stream")
        assert answer.body == b"retry: 1000\nid: 41\n\n"
        assert proxy.request(None, "GET", "/v1/watch?prefix=", headers=again).status == 401
        assert proxy.request("bob", "GET", "/v1/watch?prefix=&wait=1s", headers=again).status == 502
        assert proxy.request("bob", "GET", "/v1/watch?prefix=", headers={"Accept": "text/event-stream"}).status == 502
    finally:
        proxy.process.kill()


@pytest.mark.parametrize("without, times", [(None, 1), ("proxy_next_upstream off;", 3)], ids=["sample", "control"])
def test_a_write_whose_answer_is_lost_is_not_repeated(tmp_path, without, times):
    received = []

    class Broken(socketserver.StreamRequestHandler):
        def handle(self):
            received.append(self.rfile.readline())  # and closes the connection

    with contextlib.ExitStack() as stack:
        addresses = []
        for _ in range(3):
            server = stack.enter_context(socketserver.ThreadingTCPServer(("127.0.0.1", free_port()), Broken))
            threading.Thread(target=server.serve_forever, daemon=True).start()
            stack.callback(server.shutdown)
            addresses.append(f"127.0.0.1:{server.server_address[1]} max_fails=0")
        proxy = Proxy(tmp_path / "proxy", addresses, without)
        stack.callback(proxy.process.kill)
        for method, body in (("PUT", b"x"), ("PUT", bytes(1_000_000)), ("DELETE", None)):
            received.clear()
            assert proxy.request("ada", method, "/v1/kv/k", body, TEXT).status == 502
            assert received == [f"{method} /v1/kv/k HTTP/1.1\r\n".encode()] * times


def test_without_its_own_passwords_it_passes_tokens_on(make_cluster, tmp_path):
    cluster = start_with_access_control(make_cluster(size=1, settings={"http": {"hosts": [NAME]}}))
    reader = {"Authorization": "Bearer " + new_user(cluster, read=[""])["token"]}
    passing = Proxy(tmp_path / "proxy", cluster.addresses * 3, passwords=False)
    try:
        assert [passing.request(None, "PUT", "/v1/kv/k", "v", headers).status for headers in ({}, reader, cluster.headers)] == [401, 403, 201]
        assert passing.request(None, "GET", "/v1/kv/k", headers=reader).body == b"v"
    finally:
        passing.process.kill()
