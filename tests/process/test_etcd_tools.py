"""What etcd's tools expect of its port beside the keys: HTTP, probes, metrics, compression and snapshots."""

import base64
import concurrent.futures
import hashlib
import json
import os
import socket
import ssl
import subprocess
import time

import grpc
import pytest
from support.access import manage, start_with_access_control
from support.certificates import certificates, https
from support.cluster import Cluster, http_request
from support.deadline import wait_until
from support.etcd_clients import Etcdctl, GrpcClient, JsonStream, post_json
from support.etcd_schema import methods, request_of
from support.etcd_server import Etcd
from support.programs import build_folder

PASSWORD = "correct horse"


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("tools"), size=1, etcd=True) as made:
        yield made.start().nodes[0]


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    folder = tmp_path_factory.mktemp("certificates")
    certificates(folder / "nodes", "n1")
    certificates(folder / "clients", "shop", "monitor", "snapshots")
    return folder


@pytest.fixture(scope="module")
def secured(tmp_path_factory, files):
    settings = {"etcd": {"certificate_users": True},
                "etcd.tls": {**https(files / "nodes"), "client_ca": f"{files}/clients/ca.pem"}}
    with Cluster(tmp_path_factory.mktemp("secured"), size=1, settings=settings, etcd=True) as made:
        start_with_access_control(made).wait_feature_level(11)
        roles = {"shop": {"read": ["shop/"], "write": ["shop/"]}, "monitor": {"cluster": ["monitor"]},
                 "snapshots": {"cluster": ["snapshots"]}}
        for name, role in roles.items():
            manage(made, f"PUT /v1/roles/{name}", role)
            manage(made, f"PUT /v1/users/{name}", {"roles": [name], "password": PASSWORD})
        yield made.nodes[0]


def get(node, target):
    answer = http_request(node.etcd_port, "GET", target, timeout=30)
    return answer.status, answer.body.decode()


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def curl(node, files, user, target, *options):
    """The status, the version of HTTP and the body."""
    done = subprocess.run(
        ["curl", "-sS", "--noproxy", "*", "--cacert", files / "nodes/ca.pem", "--cert", files / f"clients/{user}.pem",
         "--key", files / f"clients/{user}-key.pem", "-w", "\n%{http_code} %{http_version}", *options,
         f"https://{node.etcd_address}{target}"], capture_output=True, text=True, timeout=30, check=True)
    body, _, last = done.stdout.rpartition("\n")
    return int(last.split()[0]), last.split()[1], body


def troupe(node, *arguments):
    return subprocess.run([build_folder() / "bin/troupe", "--endpoints", f"127.0.0.1:{node.peer_port}", *arguments],
                          capture_output=True, text=True, timeout=60, check=False)


def test_the_etcd_port_serves_probes_and_the_json_gateway_over_http(node):
    assert json.loads(get(node, "/version")[1])["etcdserver"].startswith("3.5.")
    assert get(node, "/health") == (200, '{"health":"true"}')
    assert get(node, "/livez") == get(node, "/readyz") == get(node, "/readyz/non_learner") == (200, "ok\n")
    assert get(node, "/livez?verbose") == (200, "[+]serializable_read ok\nok\n")
    assert post_json(node.etcd_port, "/v3/kv/put", {"key": encoded("json"), "value": encoded("v")})[0] == 200
    assert Etcdctl(node.etcd_address)("get", "json") == ["json", "v"]
    members = post_json(node.etcd_port, "/v3/cluster/member/list", {})[1]["members"]
    assert members[0]["clientURLs"] == [f"http://{node.etcd_address}"]


@pytest.mark.parametrize("line, status", [
    ("GET /v1/kv/json", 404), ("PUT /v1/kv/json", 404), ("GET /", 404), ("GET /readyz/other", 404), ("POST /v3/", 404),
    ("GET /livezz", 404), ("POST /health", 405), ("PUT /metrics", 405), ("GET /health?a=%zz", 400)])
def test_the_etcd_port_refuses_unknown_paths_and_methods(node, line, status):
    assert http_request(node.etcd_port, *line.split()).status == status


def test_the_etcd_port_refuses_cross_site_requests(node):
    put = {"key": encoded("forged"), "value": ""}
    assert post_json(node.etcd_port, "/v3/kv/put", put, headers={"Origin": "https://other.example"})[0] == 403
    assert post_json(node.etcd_port, "/v3/kv/range", put, headers={"Host": "other.example"})[0] == 421
    assert http_request(node.etcd_port, "GET", "/version", headers={"Host": "other.example"}).status == 200


def test_a_request_may_begin_like_http2_and_come_in_pieces(node):
    request = b"POST /v3/maintenance/status HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}"
    last = b"GET /version HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
    with socket.create_connection(("127.0.0.1", node.etcd_port), 30) as client:
        client.sendall(request[:1])
        time.sleep(0.1)  # so that the node reads the first byte alone
        client.sendall(request[1:] + last)
        assert client.makefile("rb").read().count(b"HTTP/1.1 200 ") == 2


def test_a_watch_over_json_ends_when_the_node_stops(tmp_path):
    with Cluster(tmp_path, size=1, etcd=True) as cluster:
        node = cluster.start().nodes[0]
        with JsonStream(node.etcd_port, "/v3/watch", [{"create_request": {"key": encoded("k")}}]) as watch:
            assert watch.next()["result"]["created"]
            cluster.write("k", "v")
            assert watch.next()["result"]["events"][0]["kv"]["value"] == encoded("v")
            assert node.terminate() == 0
            watch.wait_ended()


def test_a_watch_over_json_goes_on_after_a_large_event(node):
    with JsonStream(node.etcd_port, "/v3/watch", [{"create_request": {"key": encoded("large")}}]) as watch:
        assert watch.next()["result"]["created"]
        for value in ("x" * 600_000, "small", "y" * 600_000):
            assert http_request(node.http_port, "PUT", "/v1/kv/large", value.encode()).status in (200, 201)
            assert watch.next()["result"]["events"][0]["kv"]["value"] == encoded(value)


def test_without_a_quorum_a_node_is_live_but_not_ready_and_saves_a_snapshot(tmp_path):
    with Cluster(tmp_path, etcd=True) as cluster:
        cluster.start().write("kept", "v")
        cluster.wait_settled()
        left, *others = cluster.nodes
        for other in others:
            other.kill()
        wait_until(lambda: "RAFT NO LEADER" in get(left, "/health")[1], 30, "the leader is missed")
        assert get(left, "/health")[0] == 503
        status, text = get(left, "/readyz")
        assert status == 503 and "[-]linearizable_read failed" in text and "[+]serializable_read ok" in text
        for target in ("/health?serializable=true", "/livez", "/readyz?exclude=linearizable_read"):
            assert get(left, target)[0] == 200, target
        Etcdctl(left.etcd_address)("snapshot", "save", str(tmp_path / "stale.db"))
        assert b"kept" in (tmp_path / "stale.db").read_bytes()


def test_a_full_cluster_is_unhealthy_but_ready(tmp_path):
    with Cluster(tmp_path, size=1, settings={"limits": {"memory_quota_bytes": "4MiB"}}, etcd=True) as cluster:
        node = cluster.start().nodes[0]

        def filled():
            node.request("PUT", f"/v1/kv/{os.urandom(8).hex()}", os.urandom(500_000))
            return get(node, "/health")[0] == 503

        wait_until(filled, 30, "the alarm")
        Etcdctl(node.etcd_address)("alarm", "disarm")
        assert json.loads(get(node, "/health?serializable=true")[1]) == {"health": "false", "reason": "ALARM NOSPACE"}
        assert get(node, "/health?exclude=NOSPACE")[0] == get(node, "/readyz")[0] == 200
        assert node.request("GET", "/health").status == 200


@pytest.mark.parametrize("version", ["1.1", "2"])
def test_http_on_the_etcd_port_uses_tls_and_checks_permissions(secured, files, version):
    def ask(user, target, *options):
        return curl(secured, files, user, target, f"--http{version}", *options)

    assert ask("shop", "/readyz") == (200, version, "ok\n")
    assert ask("shop", "/version", "--head")[:2] == (200, version)
    assert ask("shop", "/metrics")[0] == 403
    status, _, text = ask("monitor", "/metrics")
    assert status == 200 and "\netcd_server_has_leader 1\n" in text
    assert ask("shop", "/v3/kv/put", "-d", json.dumps({"key": encoded("shop/1")}))[:2] == (200, "1.1")
    assert ask("shop", "/v3/kv/put", "-d", json.dumps({"key": encoded("other")}))[0] == 403


def test_large_requests_succeed_on_many_tls_connections(secured, files):
    context = ssl.create_default_context(cafile=files / "nodes/ca.pem")
    context.load_cert_chain(files / "clients/shop.pem", files / "clients/shop-key.pem")
    body = json.dumps({"key": encoded("shop/large"), "value": encoded("v" * 300_000)})
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        answers = pool.map(lambda _: http_request(secured.etcd_port, "POST", "/v3/kv/put", body, tls=context),
                           range(32))
        assert {answer.status for answer in answers} == {200}


def test_the_grpc_health_service_reports_serving_and_unknown_services(node):
    serving, service_unknown, other = b"\x08\x01", b"\x08\x03", b"\x0a\x05other"
    with GrpcClient(node.etcd_address) as client:
        check = client.channel.unary_unary("/grpc.health.v1.Health/Check")
        watch = client.channel.unary_stream("/grpc.health.v1.Health/Watch")
        assert check(b"", timeout=30) == next(watch(b"", timeout=30)) == serving
        assert next(watch(other, timeout=30)) == service_unknown
        with pytest.raises(grpc.RpcError) as refused:
            check(other, timeout=30)
        assert refused.value.code() == grpc.StatusCode.NOT_FOUND


@pytest.mark.parametrize("compression", [grpc.Compression.Gzip, grpc.Compression.Deflate])
def test_compressed_requests_are_bounded_by_their_real_size(node, compression):
    with GrpcClient(node.etcd_address) as client:
        put = client.channel.unary_unary(methods()["Put"][0])
        value = bytes(range(256)) * 3_000
        put(request_of("Put", key=b"packed", value=value).SerializeToString(), timeout=30, compression=compression)
        assert client.Range(key=b"packed").kvs[0].value == value
        with pytest.raises(grpc.RpcError) as refused:
            put(bytes(50_000_000), timeout=30, compression=compression)
        assert "after decompression larger than max" in refused.value.details()
        path, request, answer = methods()["Watch"]
        start = client.channel.stream_stream(path, request.SerializeToString, answer.FromString)
        watches = [request(create_request={"key": b"k" * 900, "range_end": b"l" * 900})] * 3
        answers = start(iter(watches), timeout=30, compression=compression)
        assert [next(answers).watch_id for _ in watches] == [0, 1, 2]
        answers.cancel()


def test_metrics_have_the_names_of_etcd(node):
    def value_of(series):
        lines = get(node, "/metrics")[1].splitlines()
        return sum(float(line.rpartition(" ")[2]) for line in lines if line.startswith(series))

    watch = 'grpc_method="Watch",grpc_service="etcdserverpb.Watch"'
    failed = 'grpc_server_handled_total{grpc_code="OutOfRange",grpc_method="Range"'

    def open_watches():
        return value_of(f"grpc_server_started_total{{{watch}") - sum(
            value_of(f'grpc_server_handled_total{{grpc_code="{code}",{watch}') for code in ("OK", "Canceled"))

    wait_until(lambda: open_watches() == 0, 30, "no watch is open")
    with GrpcClient(node.etcd_address) as client, client.watch(key=b"metrics"):
        assert open_watches() == 1
        before = value_of("etcd_network_client_grpc_received_bytes_total")
        client.Put(key=b"metrics", value=bytes(10_000))
        assert 10_000 < value_of("etcd_network_client_grpc_received_bytes_total") - before < 11_000
        client.refusal("Range", key=b"metrics", revision=1 << 40)
        assert value_of(failed) == 1
        assert value_of('grpc_server_handling_seconds_count{grpc_method="Put"') >= 1
    wait_until(lambda: value_of("etcd_disk_wal_fsync_duration_seconds_count") > 0, 30, "syncs are counted")
    wait_until(lambda: value_of("etcd_mvcc_db_total_size_in_bytes") > 10_000, 30, "the size is shown")


def test_a_snapshot_saved_by_etcdctl_is_restored_by_troupe(node, tmp_path):
    pairs = [(b"saved/%d" % n, os.urandom(100_000)) for n in range(40)]
    with GrpcClient(node.etcd_address) as client:
        client.put_all(pairs, each=10)
    file = tmp_path / "snapshot.db"
    Etcdctl(node.etcd_address)("snapshot", "save", str(file))
    saved = file.read_bytes()
    assert len(saved) % 512 == 32 and hashlib.sha256(saved[:-32]).digest() == saved[-32:]
    with Cluster(tmp_path / "other", size=1, etcd=True) as other:
        target = other.start().nodes[0]
        (tmp_path / "short.db").write_bytes(saved[:-1])
        refused = troupe(target, "restore", tmp_path / "short.db")
        assert refused.returncode != 0 and "cut short" in refused.stderr
        restored = troupe(target, "restore", file)
        assert restored.returncode == 0, restored.stderr
        with GrpcClient(target.etcd_address) as client:
            assert [(kv.key, kv.value) for kv in client.Range(key=b"saved/", range_end=b"saved0").kvs] == sorted(pairs)


def test_restore_refuses_a_snapshot_of_etcd_and_suggests_import(node, tmp_path):
    with Etcd(tmp_path / "etcd") as etcd:
        Etcdctl(etcd.etcd_address)("snapshot", "save", str(tmp_path / "etcd.db"))
    refused = troupe(node, "restore", tmp_path / "etcd.db")
    assert refused.returncode != 0 and "troupe import --etcd" in refused.stderr


def test_a_snapshot_needs_its_permission(secured, files, tmp_path):
    def ctl(user):
        shown = ["--cert", f"{files}/clients/{user}.pem", "--key", f"{files}/clients/{user}-key.pem"]
        return Etcdctl(f"https://{secured.etcd_address}", options=["--cacert", f"{files}/nodes/ca.pem", *shown])

    file = tmp_path / "snapshot.db"
    for user in ("shop", "monitor"):
        assert "permission denied" in ctl(user).refusal("snapshot", "save", str(file))
    assert not file.exists()
    ctl("snapshots")("snapshot", "save", str(file))
    assert file.stat().st_size % 512 == 32
