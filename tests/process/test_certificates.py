"""Certificates end: what a node says before and afterwards, and how they are replaced while the cluster works."""

import re
import signal
import subprocess

import pytest
from support import preload
from support.certificates import certificates, tls
from support.cluster import Cluster, program
from support.deadline import wait_until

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
    wait_until(lambda: re.search("tls: the certificate ends in (9|10) days, at ", single.process.log()), 20, single.process.log)
    end = subprocess.run(["openssl", "x509", "-in", single.certificates / "n1.pem", "-noout", "-enddate", "-dateopt", "iso_8601"],
                         capture_output=True, text=True, timeout=20, check=True).stdout.strip().removeprefix("notAfter=").replace(" ", "T")
    assert f"valid until {end}" in single.process.log()
    shown = re.search(r"^troupe_tls_certificate_expiry_timestamp_seconds (\S+)$", single.request("GET", "/metrics").body.decode(), re.MULTILINE)
    told = subprocess.run(["date", "--utc", "--date", end, "+%s"], capture_output=True, text=True, timeout=20, check=True)
    assert float(shown[1]) == int(told.stdout)


def test_certificates_and_their_authority_are_replaced_while_the_cluster_works(tmp_path):
    """The steps of docs/security.md, "Certificates". Only n1 is restarted, to make it connect anew after each of them."""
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
