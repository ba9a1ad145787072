"""What a node and its tools do by default neither exposes data nor loses it."""

import contextlib
import http.client
import json
import random
import resource
import shutil
import socket
import ssl
import stat
import subprocess

import pytest
from support.certificates import certificates, https, tls
from support.cli import INVALID, OK, Cli, peers
from support.cluster import http_connection, program
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint
from test_continuous_backup import restore_as_new


def openssl(*arguments):
    subprocess.run(["openssl", *map(str, arguments)], check=True, capture_output=True, timeout=60)


def intermediate_ca(folder):
    """Makes ca.pem and ca-key.pem in the folder. Their root is in no file that a node gets."""
    folder.mkdir()
    new = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-days", "4000"]
    root, root_key = folder / "root.pem", folder / "root-key.pem"
    openssl(*new, "-subj", f"/CN=root of {folder.name}", "-keyout", root_key, "-out", root)
    openssl(*new, "-subj", f"/CN={folder.name}", "-CA", root, "-CAkey", root_key, "-keyout", folder / "ca-key.pem",
            "-out", folder / "ca.pem")
    return folder


def test_an_intermediate_ca_is_trusted_without_its_root(make_cluster, tmp_path):
    nodes = certificates(intermediate_ca(tmp_path / "nodes"), "n1", "n2", "n3")
    clients = certificates(intermediate_ca(tmp_path / "clients"), "ada")
    cluster = make_cluster(settings={"tls": tls(nodes), "http.tls": {**https(nodes), "client_ca": f"{clients}/ca.pem"}})
    cluster.tls = ssl.create_default_context(cafile=nodes / "ca.pem")
    cluster.tls.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    cluster.tls.load_cert_chain(clients / "ada.pem", clients / "ada-key.pem")
    cluster.start().write("k", b"v")
    assert [node.request("GET", "/v1/kv/k").body for node in cluster.nodes] == [b"v"] * 3


@pytest.mark.parametrize("is_intermediate", [False, True])
def test_a_node_does_not_start_if_http_clients_have_the_ca_of_the_nodes(make_cluster, tmp_path, is_intermediate):
    nodes = certificates(intermediate_ca(tmp_path / "nodes") if is_intermediate else tmp_path / "nodes", "n1")
    copy = shutil.copy(nodes / "ca.pem", tmp_path / "clients.pem")
    settings = {"tls": tls(nodes), "http.tls": {**https(nodes), "client_ca": str(copy)}}
    node = make_cluster(size=1, settings=settings).nodes[0].start()
    assert node.process.wait(20) == 2
    assert "an authority of their own" in node.process.log()


def test_only_the_user_of_a_node_can_read_its_log_file(make_cluster, tmp_path):
    cluster = make_cluster(size=1, settings={"log": {"file": str(tmp_path / "node.log")}})
    cluster.nodes[0].before = ["sh", "-c", 'umask 022 && exec "$@"', "sh"]
    cluster.start()
    assert stat.S_IMODE((tmp_path / "node.log").stat().st_mode) == 0o600


def test_recover_prefers_an_intact_directory_to_a_quarantined_one_with_a_longer_log(make_cluster, tmp_path):
    cluster = make_cluster().start()
    cluster.write("early", b"v")
    cluster.wait_settled()
    intact, quarantined, _ = cluster.nodes
    intact.kill()
    cluster.write("late", b"v")
    wait_until(lambda: quarantined.status()["keys"] == 2, 20, "the node has the late write")
    for node in cluster.nodes[1:]:
        node.kill()
    (quarantined.data_dir / "diverged").write_text("quarantined\n")
    code, said, _ = Cli([])("recover", "--data-dir", quarantined.data_dir, "--data-dir", intact.data_dir,
                            "--backup", tmp_path / "saved")
    assert code == 0 and f"log is that of {intact.id}".encode() in said and b"WRITES MAY BE LOST" in said


def test_a_new_directory_is_not_built_within_a_data_directory(make_cluster, tmp_path):
    cluster = make_cluster(size=1).start()
    node = cluster.nodes[0]
    Cli(peers(cluster))("backup", tmp_path / "backup")
    node.kill()
    (tmp_path / "link").symlink_to(node.data_dir)
    restore = ["restore", "--snapshot", tmp_path / "backup", "--node", "n1", "--peer", *peers(cluster), "--http",
               node.address]
    for command in (["recover", "--data-dir", node.data_dir], restore):
        for inside in (node.data_dir / "new", tmp_path / "link" / "a" / "b"):
            code, _, said = Cli([])(*command, "--new-dir", inside)
            assert code == INVALID and "outside of the data directory" in said and not inside.exists()


def test_a_silent_name_server_does_not_hold_an_embedding_beyond_its_timeout(make_cluster, tmp_path):
    if subprocess.run(["unshare", "--mount", "true"], capture_output=True, check=False).returncode != 0:
        pytest.skip("needs a mount namespace")
    embedding = {"provider": "http", "name": "m", "dimension": 3, "url": "http://model.test/v1/embeddings",
                 "timeout": "200ms", "retries": 0}
    cluster = make_cluster(size=1, settings={"embedding": embedding, "limits": {"request_timeout": "20s"}})
    node = cluster.nodes[0]
    address = "127.53.{}.{}".format(*divmod(node.http_port, 256))
    (tmp_path / "resolv.conf").write_text(f"nameserver {address}\noptions timeout:30 attempts:5\n")
    script = f'mount --bind {tmp_path}/resolv.conf /etc/resolv.conf && exec "$@"'
    node.before = ["unshare", "--mount", "sh", "-c", script, "sh"]
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as silent:
        silent.bind((address, 53))
        cluster.start()
        wait_until(lambda: node.status()["search"]["model"], 30, "the model is the cluster's")
        answer = node.request("GET", "/v1/search?mode=semantic&q=tea", timeout=30)
        assert answer.status == 503 and "Resolving timed out" in answer.json()["detail"]
        assert b"model" in silent.recv(512)


def test_a_node_finds_the_memory_limit_that_its_control_group_of_version_1_inherits(tmp_path):
    if subprocess.run(["unshare", "--mount", "true"], capture_output=True, check=False).returncode != 0:
        pytest.skip("needs a mount namespace")
    (tmp_path / "cgroup").write_text("4:memory:/\n")
    script = ("mount -t tmpfs limits /sys/fs/cgroup && mkdir /sys/fs/cgroup/memory && "
              "echo hierarchical_memory_limit 536870912 > /sys/fs/cgroup/memory/memory.stat && "
              f'mount --bind {tmp_path}/cgroup /proc/$$/cgroup && exec "$@"')
    done = subprocess.run(["unshare", "--mount", "sh", "-c", script, "sh", program("trouped"), "--check-config"],
                          capture_output=True, text=True, timeout=60, check=True)
    assert "memory: 512MiB, as much as its control group allows" in done.stdout


def test_the_secrets_of_kubernetes_are_neither_embedded_nor_indexed(make_cluster):
    secret = json.dumps({"kind": "Secret", "apiVersion": "v1", "data": {"password": "swordfish"}}, separators=",:")
    values = {"/registry/secrets/default/a": '{"password": "swordfish"}', "/other/secrets/default/b": secret,
              "/other/secrets/readme": '{"text": "lighthouse"}'}
    with Endpoint() as endpoint:
        node = make_cluster(size=1, settings=endpoint.settings()).start().nodes[0]
        for query in ("", "&embed=sync"):
            for key, value in values.items():
                put = node.request("PUT", f"/v1/kv?key={key}{query}", value, {"Content-Type": "application/json"})
                assert put.status in (200, 201), put
            found = node.request("GET", "/v1/search?q=*&syntax=query&vectors=wait").json()["hits"]
            assert [hit["key"] for hit in found] == ["/other/secrets/readme"]
        assert "lighthouse" in str(endpoint.embedded()) and "swordfish" not in str(endpoint.embedded())


def grown_from_one(make_cluster):
    """Returns three nodes, the first of which began alone, and still has a file that lists only itself."""
    cluster = make_cluster()
    first = cluster.nodes[0]
    first.config_path = make_cluster(ports=[(first.http_port, first.peer_port)]).config_path
    first.extra = ["--data-dir", str(first.data_dir)]
    first.start().wait_ready()
    for node in cluster.nodes[1:]:
        node.extra = ["--join"]
        node.start()
        wait_until(lambda: Cli(peers(cluster)[:1])("member", "add", node.id)[0] == OK, 30, node.process.log)
    cluster.write("k", b"v")
    first.kill()
    shutil.rmtree(first.data_dir)
    return cluster


def test_a_founder_that_has_lost_its_directory_acknowledges_nothing_while_its_former_peers_run(make_cluster):
    first = grown_from_one(make_cluster).nodes[0].start()

    def has_ended():
        with contextlib.suppress(OSError, http.client.HTTPException):
            assert first.request("PUT", "/v1/kv/lost", b"v").status in (503, 504)
        return not first.running()

    wait_until(has_ended, 30, first.process.log)
    assert first.process.wait(0) == 2 and "--join" in first.process.log()


def test_a_founder_stops_for_good_when_a_former_peer_calls_late(make_cluster):
    cluster = grown_from_one(make_cluster)
    first, *others = cluster.nodes
    for node in others:
        node.kill()
    first.start().wait_ready()
    for node in others:
        node.start()
    assert first.process.wait(30) == 2 and "a second cluster" in first.process.log()
    assert others[0].wait_ready().request("GET", "/v1/kv/k").body == b"v"
    for node in others:
        node.kill()
    assert first.start().process.wait(30) == 2
    (first.data_dir / "superseded").unlink()
    first.start().wait_ready()


def test_a_backup_that_is_restored_twice_repeats_no_revision(make_cluster, tmp_path):
    original = make_cluster(size=1).start()
    original.write("k", b"v")
    Cli(peers(original)).ok("backup", tmp_path / "backup")
    tags = []
    for value in (b"first", b"second"):
        node = restore_as_new(make_cluster, "--snapshot", tmp_path / "backup")[0].nodes[0]
        tags.append(node.request("PUT", "/v1/kv/k", value).headers["ETag"])
    assert node.request("PUT", "/v1/kv/k", b"stale", {"If-Match": tags[0]}).status == 412


def test_the_backup_fails_where_its_archive_is_missing_until_it_may_begin_a_new_one(make_cluster, tmp_path):
    target = tmp_path / "mounted"
    cluster = make_cluster(size=1, settings={"backup": {"target": str(target), "log_every": "100ms"}}).start()
    node, cli = cluster.nodes[0], Cli(peers(cluster))
    cluster.wait_feature_level(node.status()["members"][0]["known_feature_level"])
    cli.ok("backups", "flush")
    cli.ok("snapshot")
    node.kill()
    target.rename(tmp_path / "unmounted")
    node.start().wait_ready()
    code, _, said = cli("backups", "flush")
    assert code != OK and "--new-archive" in said and not target.exists()
    assert b"file system mounted" in cli("status")[1]
    (tmp_path / "unmounted").rename(target)
    cli.ok("backups", "flush")

    node.kill()
    shutil.rmtree(target)
    node.start().wait_ready()
    cli.ok("backups", "flush", "--new-archive")
    node.kill()
    cluster.config_path.write_text(cluster.config_path.read_text().replace(str(target), str(tmp_path / "changed")))
    node.start().wait_ready()
    cli.ok("backups", "flush")
    assert any(target.iterdir()) and any((tmp_path / "changed").iterdir())


def test_the_backup_fails_if_each_node_has_its_own_directory_of_that_name(make_cluster, tmp_path):
    cluster = make_cluster(settings={"backup": {"target": "backups", "log_every": "100ms"}})
    for node in cluster.nodes:
        (tmp_path / node.id).mkdir()
        node.before = ["env", "--chdir", str(tmp_path / node.id)]
    cluster.start().wait_feature_level(cluster.nodes[0].status()["members"][0]["known_feature_level"])
    cli = Cli(peers(cluster))
    cli.ok("backups", "flush")
    successor = cluster.follower()
    cli.ok("transfer", successor.id)
    code, _, said = cli("backups", "flush")
    assert code != OK and "all nodes see the same one" in said and not (tmp_path / successor.id / "backups").exists()


def test_small_writes_between_snapshots_leave_few_files_of_values(make_cluster):
    node = make_cluster(size=1, settings={"storage": {"values": "disk"}}).start().nodes[0]
    values = {f"/v1/kv/{number}": random.Random(number).randbytes(1000) for number in range(60)}
    for path, value in values.items():
        assert node.request("PUT", path, value).status == 201 and node.request("POST", "/v1/snapshot").status == 200
    assert len(list((node.data_dir / "values").glob("*.sst"))) < 20
    node.kill()
    node.start().wait_ready()
    assert {path: node.request("GET", path).body for path in values} == values


def test_a_node_at_its_limit_of_open_files_says_so_and_does_not_blame_the_disk(make_cluster):
    node = make_cluster(size=1, settings={"storage": {"values": "disk", "value_cache_bytes": "4KiB"}}).start().nodes[0]
    with contextlib.closing(http_connection(node.http_port, 20)) as connection:
        def put_has_been_logged():
            connection.request("PUT", "/v1/kv/k", bytes(100_000))
            connection.getresponse().read()
            return "Too many open files" in node.process.log()

        put_has_been_logged()
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (3, 3))
        wait_until(put_has_been_logged, 30, node.process.log)
    assert "raise the limit of open files" in node.process.log() and "disk is full" not in node.process.log()
