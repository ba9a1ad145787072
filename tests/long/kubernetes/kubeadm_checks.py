"""kubeadm's preflight check of an external etcd: GET /version at each endpoint, with TLS and a client certificate.

kubeadm cannot run one check alone. It is given an almost empty root directory, so that the others find no program to
start, no socket of a container runtime, and no file of this machine. A dry run pulls no images.
"""

import json
import shutil
import subprocess
from pathlib import Path
from typing import Sequence

from support.cluster import Cluster, Node

from .access_checks import USER
from .checking import Checks, Json, expect

# These checks are about the machine. Their errors become warnings, so the exit code is about the store.
IGNORED = ["NumCPU", "Mem", "SystemVerification", "KubeletVersion", "FileExisting-losetup", "FileExisting-mount",
           "FileExisting-cp", "FileContent--proc-sys-net-ipv4-ip_forward"]


def configuration(version: str, nodes: Sequence[Node]) -> list[Json]:
    """With a version and an address, kubeadm looks up neither. Nothing connects to that address."""
    api = "kubeadm.k8s.io/v1beta4"
    return [{"apiVersion": api, "kind": "InitConfiguration", "localAPIEndpoint": {"advertiseAddress": "192.0.2.1"},
             "nodeRegistration": {"name": "localhost", "criSocket": "unix:///none", "ignorePreflightErrors": IGNORED}},
            {"apiVersion": api, "kind": "ClusterConfiguration", "kubernetesVersion": version,
             "etcd": {"external": {"endpoints": [f"https://{node.etcd_address}" for node in nodes],
                                   "caFile": "/ca.pem", "certFile": "/client.pem", "keyFile": "/client-key.pem"}}}]


class Run:
    """`cluster` has the settings of access_checks."""

    def __init__(self, cluster: Cluster, program: Path, folder: Path) -> None:
        self.cluster, self.program, self.folder = cluster, program, folder

    def kubeadm(self, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.program, *arguments], env={}, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=180, check=False)

    def preflight(self, certificates: str, nodes: Sequence[Node]) -> list[str]:
        """kubeadm's errors, when it shows the API server's certificate from that directory."""
        root, files = self.folder / certificates, self.cluster.folder
        (root / "etc").mkdir(parents=True)
        (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
        shutil.copy(files / "nodes/ca.pem", root)
        for ending in ".pem", "-key.pem":
            shutil.copy(files / certificates / f"{USER}{ending}", root / f"client{ending}")
        version = self.kubeadm("version", "--output=short").stdout.strip()
        (root / "kubeadm.yaml").write_text("\n---\n".join(map(json.dumps, configuration(version, nodes))))
        done = self.kubeadm("init", "phase", "preflight", "--dry-run", "--rootfs", root, "--config=/kubeadm.yaml")
        root.with_suffix(".log").write_text(done.stdout)
        errors = [line.strip() for line in done.stdout.splitlines() if "[ERROR " in line]
        expect(bool(errors) == (done.returncode != 0), done.stdout[-1000:])
        return errors


CHECKS = Checks()


@CHECKS.add
def kubeadm_accepts_the_nodes_as_an_external_etcd(run: Run) -> None:
    errors = run.preflight("clients", run.cluster.nodes)
    expect(not errors, " ".join(errors))


@CHECKS.add
def kubeadm_fails_with_a_certificate_of_another_ca(run: Run) -> None:
    """The control: kubeadm does ask. One node is enough, since it retries each for 15 s."""
    errors = run.preflight("forged", run.cluster.nodes[:1])
    expect(len(errors) == 1 and "ExternalEtcdVersion" in errors[0], " ".join(errors) or "kubeadm found no error")
