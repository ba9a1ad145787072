"""A store with TLS and access control, as docs/guides/kubernetes.md sets it up, and checks that it is closed."""

import subprocess
from pathlib import Path

from support.access import manage, start_with_access_control
from support.certificates import certificates, https
from support.cluster import Cluster

from .checking import Checks, Json, expect
from .storage_checks import Run

USER = "kube-apiserver"


def settings(folder: Path) -> Json:
    """Makes the certificates. `stranger` is no user, and `forged` has the user's name from another CA."""
    nodes = certificates(folder / "nodes", "n1", "n2", "n3")
    clients = certificates(folder / "clients", USER, "stranger")
    certificates(folder / "forged", USER)
    return {"etcd": {"certificate_users": True}, "etcd.tls": {**https(nodes), "client_ca": f"{clients}/ca.pem"}}


def start(cluster: Cluster) -> list[str]:
    """Returns the flags of the API servers."""
    start_with_access_control(cluster)
    manage(cluster, "PUT /v1/roles/kubernetes", {"read": [""], "write": [""]})
    manage(cluster, f"PUT /v1/users/{USER}", {"roles": ["kubernetes"]})
    folder = cluster.folder
    return ["--etcd-servers=" + ",".join(f"https://{node.etcd_address}" for node in cluster.nodes),
            f"--etcd-cafile={folder}/nodes/ca.pem", f"--etcd-certfile={folder}/clients/{USER}.pem",
            f"--etcd-keyfile={folder}/clients/{USER}-key.pem"]


def reads_a_namespace(cluster: Cluster, certificate: str | None) -> bool:
    folder, key = cluster.folder, "/registry/namespaces/default"
    shown = [f"--cert={folder}/{certificate}.pem", f"--key={folder}/{certificate}-key.pem"] if certificate else []
    done = subprocess.run(["etcdctl", f"--endpoints=https://{cluster.nodes[0].etcd_address}", "--command-timeout=2s",
                           f"--cacert={folder}/nodes/ca.pem", *shown, "get", "--keys-only", key],
                          capture_output=True, text=True, timeout=30, check=False)
    return done.returncode == 0 and key in done.stdout


CHECKS = Checks()


@CHECKS.add
def only_the_certificate_of_the_api_server_opens_the_store(run: Run) -> None:
    for certificate in None, "clients/stranger", f"forged/{USER}":
        expect(not reads_a_namespace(run.cluster, certificate), f"read with the certificate {certificate}")
    expect(reads_a_namespace(run.cluster, f"clients/{USER}"), "the right certificate is refused too")
