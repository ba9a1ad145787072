"""[http.tls], with the clients that people have: curl and the Python package."""

import signal
import ssl
import subprocess

import pytest
from blocking import BlockingAsyncClient
from support.certificates import certificates, https
from support.cli import UNAVAILABLE, Cli
from support.cluster import program
from support.deadline import wait_until
from troupe import DatabaseClient, Unavailable


def curl(*arguments):
    return subprocess.run(["curl", "--silent", "--show-error", *arguments], capture_output=True, text=True, timeout=30, check=False)


@pytest.fixture
def servers(tmp_path):
    return certificates(tmp_path / "servers", "n1", "n2", "n3")


def test_a_cluster_is_used_over_https_and_only_so(make_cluster, servers):
    cluster = make_cluster(settings={"http.tls": https(servers)})
    cluster.tls = ssl.create_default_context(cafile=servers / "ca.pem")
    cluster.start().wait_feature_level(6)
    with DatabaseClient(nodes=[node.url for node in cluster.nodes], ssl_context=cluster.tls) as db:
        large = bytes(range(256)) * 20_000
        db.set("large", large)
        cluster.leader().kill()
        assert db.get("large") == large
    node = cluster.leader()
    assert curl("--cacert", servers / "ca.pem", "--fail", "-X", "PUT", "-d", "v", f"{node.url}/v1/kv/k").returncode == 0
    assert "tls-required" in curl("-X", "DELETE", f"http://{node.address}/v1/kv/k").stdout
    assert curl("--cacert", servers / "ca.pem", "--tls-max", "1.2", f"{node.url}/v1/kv/k").stdout == "v"
    assert node.metrics()["troupe_http_tls_handshakes_failed_total"] == 1
    assert "is an HTTP port" in Cli([node.address], "--timeout", "2s").refused("get", "k", code=UNAVAILABLE)
    assert node.terminate() == 0


def test_clients_need_a_certificate_if_there_is_an_authority_for_them(make_cluster, servers, tmp_path):
    clients = certificates(tmp_path / "clients", "ada")
    cluster = make_cluster(size=1, settings={"http.tls": {**https(servers), "client_ca": f"{clients}/ca.pem"}})
    cluster.tls = ssl.create_default_context(cafile=servers / "ca.pem")
    cluster.tls.load_cert_chain(clients / "ada.pem", clients / "ada-key.pem")
    cluster.start().write("k", b"v")
    get = ["--cacert", servers / "ca.pem", f"{cluster.nodes[0].url}/v1/kv/k"]
    assert curl(*get, "--cert", clients / "ada.pem", "--key", clients / "ada-key.pem").stdout == "v"
    assert "certificate required" in curl(*get).stderr
    assert "unknown ca" in curl(*get, "--cert", servers / "n1.pem", "--key", servers / "n1-key.pem").stderr
    for kind in (DatabaseClient, BlockingAsyncClient):
        with kind(cluster.nodes[0].url, ssl_context=ssl.create_default_context(cafile=servers / "ca.pem")) as db:
            with pytest.raises(Unavailable, match="CERTIFICATE_REQUIRED"):  # and not: the outcome is unknown
                db.set("k", "w")


def test_the_certificate_is_replaced_without_a_restart(make_cluster, servers, tmp_path):
    cluster = make_cluster(size=1, settings={"http.tls": https(servers)})
    cluster.tls = ssl.create_default_context(cafile=servers / "ca.pem")
    node = cluster.start().nodes[0]
    metric = "troupe_http_tls_certificate_expiry_timestamp_seconds"
    former_end = node.metrics()[metric]
    new = certificates(tmp_path / "new", "--days", "10", "n1")

    def replace(file, logged):
        (servers / file).write_bytes((new / file).read_bytes())
        node.process.popen.send_signal(signal.SIGHUP)
        wait_until(lambda: logged in node.process.log(), 20, logged)

    replace("n1.pem", "http.tls.key: ")
    assert node.ready(), "half of a replacement changes nothing"
    replace("n1-key.pem", "http.tls: the certificate expires in ")
    assert not node.ready(), "this client trusts the former authority"
    cluster.tls = ssl.create_default_context(cafile=new / "ca.pem")
    assert node.metrics()[metric] < former_end


def test_a_key_of_another_algorithm_is_refused_before_the_start(make_cluster, servers):
    subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", servers / "n1-key.pem"], check=True, timeout=30)
    node = make_cluster(size=1, settings={"http.tls": https(servers)}).nodes[0]
    reason = f"trouped: http.tls.key: {servers}/n1-key.pem cannot be used: it is not the key of the certificate"
    assert node.start().process.wait(20) == 2 and reason in node.process.log()
    checked = subprocess.run([program("trouped"), "--config", node.config_path, "--check-config"], capture_output=True, text=True, timeout=20, check=False)
    assert (checked.returncode, checked.stderr.strip()) == (2, reason)
