"""Certificates end: what a node says before and afterwards, and how they are replaced while the cluster works."""

import re
import signal
import socket
import ssl
import subprocess
import time

import pytest
from support import preload
from support.access import manage, start_with_access_control
from support.certificates import certificates, https, tls
from support.cluster import Cluster, program
from support.deadline import wait_until
from support.ports import free_port
from test_client_port import add_client_ports

DAY = 86_400


@pytest.fixture
def single(tmp_path):
    """A node that is not started. Its certificates are still to be made, in the folder single.certificates."""
    with Cluster(tmp_path / "cluster", size=1, settings={"tls": tls(tmp_path / "certificates")}) as cluster:
        node = cluster.nodes[0]
        node.certificates = tmp_path / "certificates"
        yield node


def test_an_expired_certificate_is_refused(tmp_path, single):
    certificates(single.certificates, "--days", "1", "n1", environment=preload.shifted_clock(tmp_path / "shift", -3 * DAY))
    reason = f"trouped: tls.certificate: {single.certificates}/n1.pem cannot be used: it expired at 20"
    single.start()
    assert single.process.wait(20) == 2
    assert reason in single.process.log()
    checked = subprocess.run([program("trouped"), "--config", single.config_path, "--node", "n1", "--check-config"],
                             capture_output=True, text=True, timeout=20, check=False)
    assert checked.returncode == 2 and checked.stderr.startswith(reason), checked


def test_the_end_of_a_certificate_is_announced(single):
    certificates(single.certificates, "--days", "10", "n1")
    single.start().wait_ready()
    # 10 days, if the node started within the same second.
    wait_until(lambda: re.search("tls: the certificate expires in (9|10) days, at ", single.process.log()), 20, single.process.log)
    end = subprocess.run(["openssl", "x509", "-in", single.certificates / "n1.pem", "-noout", "-enddate", "-dateopt", "iso_8601"],
                         capture_output=True, text=True, timeout=20, check=True).stdout.strip().removeprefix("notAfter=").replace(" ", "T")
    assert f"valid until {end}" in single.process.log()
    shown = re.search(r"^troupe_tls_certificate_expiry_timestamp_seconds (\S+)$", single.request("GET", "/metrics").body.decode(), re.MULTILINE)
    told = subprocess.run(["date", "--utc", "--date", end, "+%s"], capture_output=True, text=True, timeout=20, check=True)
    assert float(shown[1]) == int(told.stdout)


def test_certificates_and_their_authority_are_replaced_while_the_cluster_works(tmp_path):
    """The steps of docs/operate/security.md, "Certificates". Only n1 is restarted, to make it connect anew after each of them."""
    names = ["n1", "n2", "n3"]
    used = certificates(tmp_path / "used", *names)
    former = (used / "ca.pem").read_bytes()
    new = certificates(tmp_path / "new", *names)

    with Cluster(tmp_path / "cluster", settings={"tls": tls(used)}) as cluster:
        cluster.start(timeout=60)
        n1, n2, n3 = cluster.nodes

        def reload():
            for node in cluster.nodes:
                node.process.popen.send_signal(signal.SIGHUP)

        def renew(name):
            for file in (f"{name}.pem", f"{name}-key.pem"):
                (used / file).write_bytes((new / file).read_bytes())

        def connect_anew():
            n1.kill()
            n1.start().wait_ready(40)

        (used / "ca.pem").write_bytes(former + (new / "ca.pem").read_bytes())
        reload()
        renew("n1")
        connect_anew()
        renew("n2")
        renew("n3")
        reload()
        (used / "ca.pem").write_bytes((new / "ca.pem").read_bytes())
        reload()
        connect_anew()
        cluster.write("k", b"v")
        for node in (n2, n3):
            assert node.log_path.read_text().count(" info trouped ") == 1, "it was not restarted"


def test_files_that_cannot_be_used_do_not_end_a_node(tmp_path):
    """As while they are being replaced. CAF's own TLS ended the process at the next connection."""
    used = certificates(tmp_path / "used", "n1", "n2", "n3")
    with Cluster(tmp_path / "cluster", settings={"tls": tls(used)}) as cluster:
        cluster.start(timeout=60)
        n1, n2, _ = cluster.nodes
        key = (used / "n2-key.pem").read_bytes()
        (used / "n2-key.pem").write_bytes((used / "n3-key.pem").read_bytes())
        n1.kill()
        n1.start().wait_ready(40)
        n2.process.popen.send_signal(signal.SIGHUP)
        wait_until(lambda: "n2-key.pem cannot be used" in n2.process.log(), 20, "n2 says what is wrong")
        assert n2.running()
        (used / "n2-key.pem").write_bytes(key)


def ca_days(node):
    """(setting, whole days left) of each CA in the metrics."""
    found = ((re.match(r'troupe_ca_expiry_timestamp_seconds{.*setting="([^"]+)"', name), value) for name, value in node.metrics().items())
    return sorted((name[1], round((value - time.time()) / DAY)) for name, value in found if name)


def showing(folder=None, name="ada"):
    """For a client that trusts any server."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if folder:
        context.load_cert_chain(folder / f"{name}.pem", folder / f"{name}-key.pem")
    return context


@pytest.fixture
def guarded(make_cluster, tmp_path):
    """A node with TLS on all ports. The clients' file has a CA for 10 days, and one for 8,250."""
    own, clients = certificates(tmp_path / "own", "n1"), certificates(tmp_path / "clients", "ada")
    short = (certificates(tmp_path / "short", "--days", "1", "ada") / "ca.pem").read_text()
    bundle, chain = tmp_path / "bundle.pem", tmp_path / "chain.pem"
    bundle.write_text((clients / "ca.pem").read_text() + short)
    chain.write_text((own / "n1.pem").read_text() + (own / "ca.pem").read_text())
    settings = {
        "tls": tls(own),
        "http.tls": {**https(own), "certificate": str(chain), "client_ca": str(bundle)},
        "etcd.tls": {**https(own), "client_ca": str(bundle)},
        "client_tls": {**https(own), "ca": str(bundle)},
        "embedding": {"provider": "http", "url": f"https://127.0.0.1:{free_port()}/v1/embeddings", "name": "m", "dimension": 3, "ca_file": str(bundle)},
    }
    cluster = add_client_ports(make_cluster(size=1, settings=settings, etcd=True))
    cluster.tls = showing(clients)
    return cluster.start().nodes[0]


def test_every_ca_has_a_metric_and_a_warning(guarded, tmp_path):
    bundles = ["client_tls.ca", "embedding.ca_file", "etcd.tls.client_ca", "http.tls.client_ca"]
    lasting = [(setting, 8250) for setting in (*bundles, "http.tls.certificate", "tls.ca")]
    assert ca_days(guarded) == sorted(lasting + [(setting, 10) for setting in bundles])
    assert round((guarded.metrics()["troupe_http_tls_certificate_expiry_timestamp_seconds"] - time.time()) / DAY) == 825
    (tmp_path / "bundle.pem").write_text((tmp_path / "clients" / "ca.pem").read_text())
    guarded.process.popen.send_signal(signal.SIGHUP)
    wait_until(lambda: ca_days(guarded) == sorted(lasting), 20, lambda: ca_days(guarded))
    assert sorted(re.findall(r'(\S+): the CA "CN=troupe .* expires in (?:9|10) days', guarded.log_path.read_text())) == bundles


def test_every_port_logs_why_it_refuses_a_certificate(guarded, tmp_path):
    def knock(port, context):
        with socket.create_connection(("127.0.0.1", port), timeout=20) as plain, pytest.raises(OSError), context.wrap_socket(plain) as secured:
            secured.recv(1)

    strangers = [f"stranger{number}" for number in range(12)]
    foreign = certificates(tmp_path / "foreign", *strangers)
    expired = tmp_path / "expired"
    expired.mkdir()
    for name in ("ca.pem", "ca-key.pem"):
        (expired / name).write_bytes((tmp_path / "clients" / name).read_bytes())
    certificates(expired, "--days", "1", "ada", environment=preload.shifted_clock(tmp_path / "shift", -3 * DAY))
    ports = {"tls": guarded.peer_port, "http.tls": guarded.http_port, "etcd.tls": guarded.etcd_port,
             "client_tls": int(guarded.cluster.client_ports[0].split(":")[1])}
    for table, port in ports.items():
        for context in (showing(), showing(), showing(expired), *(showing(foreign, name) for name in strangers)):
            knock(port, context)
        lines = re.findall(rf" {re.escape(table)}: refused 127.0.0.1: (.*)", guarded.log_path.read_text())
        assert len(lines) == 10 and lines[0] == "it presented no certificate", (table, lines)
        assert 'subject="CN=ada"' in lines[1] and "1 earlier refusals" in lines[1]
        assert table == "tls" or lines[1].startswith("certificate has expired"), lines[1]
        assert re.match('(unable to get local issuer|certificate signature).*subject="CN=stranger0"', lines[2]), lines[2]


def test_the_last_token_of_an_administrator_without_a_password_is_announced(make_cluster):
    cluster = start_with_access_control(make_cluster(size=1))
    node = cluster.nodes[0]

    def expect(days):
        def left():
            return (node.metrics()["troupe_admin_token_expiry_timestamp_seconds"] - time.time()) / DAY

        wait_until(lambda: left() == pytest.approx(days, abs=0.1), 20, lambda: f"{days} days, not {left()}")

    expect(30)
    for user, roles, ttls in (("reader", [], ["1d"]), ("robot", ["admin"], ["2d", "10d"])):
        manage(cluster, f"PUT /v1/users/{user}", {"roles": roles})
        for ttl in reversed(ttls):
            manage(cluster, "POST /v1/tokens", {"user": user, "ttl": ttl}, 201)
    expect(10)
    wait_until(lambda: re.search("administrator robot, who has no password, expires in (9|10) days", node.process.log()), 20, node.process.log)
    for user, days in (("robot", 30), ("admin", float("inf"))):
        manage(cluster, f"PUT /v1/users/{user}", {"password": "long enough"})
        expect(days)
