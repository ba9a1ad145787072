"""The archive runs in a root that has nothing else, whatever the distribution's files in /etc say."""

import contextlib
import pathlib
import re
import shutil
import socketserver
import ssl
import subprocess
import threading

import pytest
from support.archive import link_copy, within
from support.certificates import certificates
from support.cluster import http_request
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint
from support.launcher import Process
from support.ports import free_port
from support.programs import program

pytestmark = pytest.mark.extended

HOME = "/a b:c/troupe"  # a colon separates the entries of the loader's path
NAME_SERVER = "127.0.53.53"
# nsswitch.conf, and the file of the system's authorities.
LAYOUTS = {
    "debian": ("hosts: files mdns4_minimal [NOTFOUND=return] dns\n", "etc/ssl/certs/ca-certificates.crt"),
    "red-hat": ("hosts: myhostname resolve [!UNAVAIL=return] files dns\n", "etc/pki/tls/certs/ca-bundle.crt"),
    "only-systemd": ("hosts: resolve\n", "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"),
    "alpine": (None, "etc/ssl/cert.pem"),
}


class EmptyRoot:
    def __init__(self, root, archive):
        self.root = root
        self.home = link_copy(archive, root / HOME.lstrip("/"))
        self.port, self.peer_port = free_port(), free_port()
        self.ports = ["--port", str(self.port), "--peer-port", str(self.peer_port)]

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def run(self, *command):
        return subprocess.run([*within(self.root, HOME), *command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=120, check=False)

    def troupe(self, *arguments, host="127.0.0.1"):
        done = self.run("bin/troupe", "--endpoints", f"{host}:{self.peer_port}", "--timeout", "60s", *arguments)
        assert done.returncode == 0, done.stdout
        return done.stdout

    def node(self, *flags):
        return self.serving([*within(self.root, HOME), "bin/trouped", *flags])

    @contextlib.contextmanager
    def serving(self, command):
        node = Process([*command, *self.ports], self.root.with_name("node.log"))
        try:
            wait_until(self.is_ready, 60, lambda: f"the node is ready:\n{node.log()}")
            yield node
        finally:
            node.kill()
            wait_until(lambda: not self.answers("/healthz"), 30, "the node has gone with its root")

    def answers(self, target):
        with contextlib.suppress(OSError):
            return http_request(self.port, "GET", target).status

    def is_ready(self):
        return self.answers("/readyz") == 200

    def model(self):
        return http_request(self.port, "GET", "/v1/cluster").json()["search"].get("model")


@pytest.fixture
def machine(tmp_path, archive):
    if subprocess.run([*within("/"), "/bin/true"], capture_output=True, check=False).returncode != 0:
        pytest.skip("this user may not make namespaces (bwrap)")
    return EmptyRoot(tmp_path / "root", archive)


@pytest.mark.quiet
def test_a_new_directory_finds_a_product_by_meaning_also_after_a_restart(machine):
    with machine.node() as node:
        assert f"the console is at http://127.0.0.1:{machine.port}/console/" in node.log()
        assert f"new or empty directory {HOME}/troupe-data/node-{machine.port}\n" in node.log()
        assert machine.answers("/console/") == 200
        machine.troupe("import", "examples/products.csv", "--prefix", "products/")
        assert "helmet" in machine.troupe("search", "--mode", "semantic", "--wait-vectors", "cycling safety")
    with machine.node() as node:
        assert node.log(100_000).count("new or empty directory") == 1, "only at the first start"
        machine.troupe("put", "help", "How do I reset my password?")
        found = machine.troupe("search", "--mode", "semantic", "--wait-vectors", "--limit", "1", "forgot my login")
        assert "password" in found


def test_a_directory_with_data_and_no_model_stays_without_one(machine):
    with machine.serving([program("trouped"), "--data-dir", machine.home / "data"]):
        machine.troupe("put", "help", "How do I reset my password?")
    with machine.node("--data-dir", "data") as node:
        wait_until(lambda: "has data and no model, and stays so" in node.log(), 30, node.log)
        assert not machine.model()
        refused = machine.run("bin/troupe", "--endpoints", f"127.0.0.1:{machine.peer_port}", "search", "--mode",
                              "semantic", "password")
        assert "this cluster has no embedding model" in refused.stdout
    machine.write("model.toml", '[embedding]\nprovider = "builtin"\nmodel_dir = "share/troupe/all-MiniLM-L6-v2"\n')
    with machine.node("--data-dir", "data", "--config", "/model.toml"):
        assert "all-MiniLM-L6-v2" in wait_until(machine.model, 30, "the model that was asked for")


def test_the_programs_of_the_archive_restore_a_backup_into_a_new_directory(machine):
    with machine.node():
        machine.troupe("put", "a", "kept")
        machine.troupe("backup", "a.backup")
    done = machine.run("bin/troupe", "restore", "--snapshot", "a.backup", "--new-dir", "restored", "--node", "0",
                       "--peer", f"127.0.0.1:{machine.peer_port}", "--http", f"127.0.0.1:{machine.port}")
    assert done.returncode == 0, done.stdout
    with machine.node("--data-dir", "restored"):
        assert machine.troupe("get", "a") == "kept"


class NameServer(socketserver.BaseRequestHandler):
    """Every name has the address 127.0.0.1, and no other record."""

    def handle(self):
        query, socket = self.request
        question = query[12:query.index(b"\0", 12) + 5]
        records = [b"\xc0\x0c\0\1\0\1\0\0\0\0\0\4\x7f\0\0\1"] if question.endswith(b"\0\1\0\1") else []
        head = query[:2] + b"\x81\x80\0\1\0" + bytes([len(records), 0, 0, 0, 0])
        socket.sendto(head + question + b"".join(records), self.client_address)


@pytest.fixture(scope="module")
def name_server():
    try:
        server = socketserver.UDPServer((NAME_SERVER, 53), NameServer)
    except OSError as error:
        pytest.skip(f"cannot serve DNS on loopback: {error}")
    threading.Thread(target=server.serve_forever, args=(0.02,)).start()
    yield
    server.shutdown()
    server.server_close()


@pytest.mark.parametrize("layout", LAYOUTS)
def test_host_names_resolve_and_system_cas_are_found(machine, name_server, tmp_path, layout):
    switch, authorities = LAYOUTS[layout]
    if switch:
        machine.write("etc/nsswitch.conf", switch)
    machine.write("etc/resolv.conf", f"nameserver {NAME_SERVER}\n")
    machine.write("etc/hosts", "127.0.0.1 listed\n")
    made = certificates(tmp_path / "certificates", "endpoint=embed.test")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(made / "endpoint.pem", made / "endpoint-key.pem")
    with Endpoint(tls) as endpoint:
        machine.write("node.toml", '[embedding]\nprovider = "http"\nname = "letters"\ndimension = 3\nretries = 0\n'
                                   f'url = "https://embed.test:{endpoint.server_port}"\n')
        with machine.node("--config", "/node.toml") as node:
            machine.troupe("put", "a", "abc", host="listed")
            wait_until(lambda: "values wait for their vectors" in node.log(), 30, node.log)
            assert not endpoint.requests, "without the authority the endpoint is not trusted"
        machine.write(authorities, (made / "ca.pem").read_text())
        with machine.node("--config", "/node.toml"):
            assert "abc" in machine.troupe("search", "--mode", "semantic", "--wait-vectors", "b", host="node.test")


def test_trouped_started_by_a_symlink_keeps_its_name_and_bundled_libraries(archive, tmp_path):
    machine = EmptyRoot(tmp_path / "root", archive)
    (tmp_path / "trouped").symlink_to(machine.home / "bin/trouped")
    with machine.serving(["env", "LD_LIBRARY_PATH=/usr/lib/x86_64-linux-gnu", tmp_path / "trouped", "--data-dir",
                          tmp_path / "data"]) as node:
        process = pathlib.Path(f"/proc/{node.pid}")
        assert (process / "comm").read_text() == "trouped\n"
        libraries = set(re.findall(r"(?m) (/.*\.so\b.*)$", (process / "maps").read_text()))
        assert {pathlib.Path(library).parent for library in libraries} == {machine.home / "lib"}
        assert node.terminate(30) == 0


def test_a_program_that_is_copied_out_says_that_it_needs_the_archive(archive, tmp_path):
    done = subprocess.run([shutil.copy(archive / "bin/troupe", tmp_path)], capture_output=True, text=True, check=False)
    assert done.returncode == 126 and "works only inside the unpacked archive" in done.stderr


def test_nothing_looks_for_libraries_outside_of_the_archive(archive):
    for file in (archive / "lib").iterdir():
        said = subprocess.check_output(["readelf", "--dynamic", file], text=True)
        assert set(re.findall(r"\(R(?:UN)?PATH\).*\[(.*)\]", said)) <= {"$ORIGIN/../lib/troupe"}, file


def test_each_bundled_package_has_its_licence_and_source(archive):
    listed = (archive / "licenses/SOURCES.txt").read_text().split("version:\n\n")[1]
    sources = {package: source for package, source, _ in map(str.split, listed.splitlines())}
    assert sources["libc6"] == "glibc" and sources["libcsv3"] == "libcsv"
    assert all((archive / "licenses" / f"{package}.txt").stat().st_size > 0 for package in sources)
    for path in ("licenses/common-licenses/LGPL-2.1", "share/troupe/all-MiniLM-L6-v2/LICENSE",
                 "licenses/gcc-runtime.txt", "licenses/common-licenses/GPL-3",
                 "share/doc/troupe/console.LICENSE", "share/doc/troupe/word-lists.LICENSE",
                 "share/man/man1/troupe.1.gz",
                 "share/doc/troupe/docs/start/tutorial.md"):
        assert (archive / path).is_file(), path


def test_the_manual_has_no_dead_links(archive):
    links = [page.parent / link for page in (archive / "share/doc/troupe").rglob("*.md")
             for link in re.findall(r"\]\(([\w./-]+)[#)]", page.read_text())]
    assert len(links) > 500 and [link for link in links if not link.exists()] == []
