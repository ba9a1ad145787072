"""What a node and its tools do by default neither exposes data nor loses it."""

import shutil
import socket
import ssl
import stat
import subprocess

import pytest
from support.certificates import certificates, https, tls
from support.cli import INVALID, Cli, peers
from support.deadline import wait_until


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
