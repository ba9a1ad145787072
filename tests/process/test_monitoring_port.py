"""The port for probes and /metrics: no client certificate, no other route, and limits of its own."""

import contextlib
import socket
import ssl
import subprocess

import pytest
from support.access import new_user, start_with_access_control
from support.certificates import certificates, https
from support.cluster import http_request, program
from support.deadline import wait_until
from support.ports import free_port


def add_monitoring_port(cluster, port, node="n1"):
    text = cluster.config_path.read_text()
    cluster.config_path.write_text(text.replace(f'id = "{node}"', f'id = "{node}"\nmonitoring = "127.0.0.1:{port}"'))
    return port


def test_probes_need_no_certificate_and_metrics_need_a_token(make_cluster, tmp_path):
    own, clients = certificates(tmp_path / "own", "n1"), certificates(tmp_path / "clients", "ada")
    cluster = make_cluster(size=1, settings={"http.tls": {**https(own), "client_ca": f"{clients}/ca.pem"}})
    port = add_monitoring_port(cluster, free_port())
    kubelet, cluster.tls = (ssl.create_default_context(cafile=own / "ca.pem") for _ in range(2))
    cluster.tls.load_cert_chain(clients / "ada.pem", clients / "ada-key.pem")
    node = start_with_access_control(cluster).nodes[0]

    def ask(target, token=None, method="GET"):
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        return http_request(port, method, target, headers=headers, tls=kubelet)

    assert [ask(target).status for target in ("/healthz", "/readyz", "/readyz?for=kv")] == [200] * 3
    assert ask("/metrics").status == 401
    assert ask("/metrics", new_user(cluster, read=[""])["token"]).status == 403
    assert b"troupe_raft_term" in ask("/metrics", new_user(cluster, cluster=["monitor"])["token"]).body
    for target in ("/", "/v1/cluster", "/v1/kv", "/v1/metrics/recent", "/console", "/health", "/version"):
        assert ask(target, cluster.token).status == 404, target
    assert ask("/v1/snapshot", cluster.token, "POST").status == 404
    with pytest.raises(OSError):
        http_request(node.http_port, "GET", "/healthz", tls=kubelet)
    assert node.terminate() == 0


def test_the_monitoring_port_answers_when_the_http_port_is_at_its_limits(make_cluster):
    cluster = make_cluster(size=1, settings={"limits": {"connections": 4, "requests_in_flight": 4}})
    port = add_monitoring_port(cluster, free_port())
    node = cluster.start().nodes[0]

    def metrics():
        return http_request(port, "GET", "/metrics").body.decode()

    with contextlib.ExitStack() as stack:
        wait_until(lambda: "\ntroupe_http_connections 0\n" in metrics(), 20, "the HTTP port is unused")
        for _ in range(4):
            client = stack.enter_context(socket.create_connection(("127.0.0.1", node.http_port), timeout=10))
            client.sendall(b"GET /v1/watch?key=k&from_revision=1&wait=1m HTTP/1.1\r\nHost: localhost\r\n\r\n")
        wait_until(lambda: "\ntroupe_http_in_flight 4\n" in metrics(), 20, "four watches wait")
        assert node.request("GET", "/healthz").status == 503
        assert [http_request(port, "GET", target).status for target in ("/healthz", "/readyz", "/metrics")] == [200] * 3


def test_a_monitoring_address_that_is_duplicated_or_in_use_is_refused(make_cluster):
    def check(port_of):
        cluster = make_cluster()
        port = add_monitoring_port(cluster, port_of(cluster.nodes))
        done = subprocess.run([program("trouped"), "--config", cluster.config_path, "--node", "n1", "--check-config"],
                              capture_output=True, text=True, timeout=20, check=False)
        return done.returncode, (done.stdout + done.stderr).replace(f"127.0.0.1:{port}", "IT")

    for port_of, expected_code, expected in (
        (lambda _: free_port(), 0, "# probes and metrics IT\n"),
        (lambda nodes: nodes[0].http_port, 2, "IT is the node's HTTP address too"),
        (lambda nodes: nodes[1].peer_port, 2, 'IT is also the monitoring address of node "n1"'),
    ):
        code, said = check(port_of)
        assert code == expected_code and expected in said, said

    cluster = make_cluster(size=1)
    with socket.create_server(("127.0.0.1", 0)) as other:
        add_monitoring_port(cluster, other.getsockname()[1])
        process = cluster.nodes[0].start().process
        assert process.wait(20) == 2 and "the monitoring address" in process.log()
