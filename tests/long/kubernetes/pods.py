"""Runs a Pod of the API server as a kubelet would, without an image: with this build and this machine's /usr.

It has namespaces for network, mounts and processes, a root of its own, and its user, variables, volumes and probes.
Names are resolved by its /etc/hosts alone, which stands in for the cluster's DNS. Limits and seccomp are left out.
"""

import base64
import http.client
import os
import signal
import ssl
from pathlib import Path

from long.nemesis.network import Network
from support.launcher import Process
from support.programs import copy_programs

from .checking import Json, expect
from .control_plane import ApiServer

DOMAIN = "svc.cluster.local"
# The mounts exist only in the Pod's namespace, and go with it.
ENTER = """root=$1 user=$2 group=$3; mount --bind "$4" "$5"; shift 5
for path in /usr /dev; do mount --rbind $path "$root$path"; done
mount -t proc proc "$root/proc"
exec chroot --userspec="$user:$group" --groups="$group" "$root" env -i PATH=/image/bin "$@"
"""


class Pod:
    def __init__(self, manifest: Json, server: ApiServer, network: Network, folder: Path) -> None:
        self.metadata, self.spec = manifest["metadata"], manifest["spec"]
        (self.container,) = self.spec["containers"]
        self.name, self.server, self.network = self.metadata["name"], server, network
        self.host = f"{self.spec['hostname']}.{self.spec['subdomain']}.{self.metadata['namespace']}.{DOMAIN}"
        self.place = self.name  # its namespace in the network, and so its address
        self.root = folder / f"{self.name}-{self.metadata['uid']}"
        self.log_path = self.root.with_suffix(".log")
        self.volume: Path | None = None  # of its claim; a later Pod with that claim gets the same one
        self.user, self.group = 1_000_650_000, self.spec["securityContext"]["fsGroup"]  # any user id will do
        self.mount_point: Path | None = None
        self.process: Process | None = None
        self._make_root()

    @property
    def address(self) -> str:
        return self.network.address(self.place)

    def _make_root(self) -> None:
        for name in "usr", "dev", "proc", "etc", "image":
            (self.root / name).mkdir(parents=True)
        for name in "bin", "lib", "lib64":
            (self.root / name).symlink_to(f"usr/{name}")
        copy_programs(self.root / "image", "trouped", "troupe")
        (self.root / "etc/nsswitch.conf").write_text("hosts: files\n")
        volumes = {volume["name"]: volume for volume in self.spec["volumes"]}
        for mount in self.container["volumeMounts"]:
            self._fill(self.root / mount["mountPath"].lstrip("/"), volumes[mount["name"]])

    def _fill(self, directory: Path, volume: Json) -> None:
        directory.mkdir(parents=True)
        objects = f"/api/v1/namespaces/{self.metadata['namespace']}"
        if source := volume.get("persistentVolumeClaim"):
            claim = self.server.ok("GET", f"{objects}/persistentvolumeclaims/{source['claimName']}")["metadata"]
            expect("deletionTimestamp" not in claim, f"the claim of {self.name} is being deleted")
            self.volume, self.mount_point = self.root.parent / f"volume-{claim['uid']}", directory
            if not self.volume.exists():
                (self.volume / "lost+found").mkdir(mode=0o700, parents=True)
                os.chown(self.volume, 0, self.group)
                self.volume.chmod(0o2770)
            return
        if "emptyDir" in volume:
            directory.chmod(0o777)
            return
        if source := volume.get("configMap"):
            data = self.server.ok("GET", f"{objects}/configmaps/{source['name']}")["data"]
            files = {name: text.encode() for name, text in data.items()}
        else:
            source = volume["secret"]
            if source.get("optional"):  # the checks create none
                return
            data = self.server.ok("GET", f"{objects}/secrets/{source['secretName']}")["data"]
            files = {name: base64.b64decode(text) for name, text in data.items()}
        for name, content in files.items():
            (directory / name).write_bytes(content)
            os.chown(directory / name, 0, self.group)
            (directory / name).chmod(source["defaultMode"])

    def resolve(self, others: list["Pod"]) -> None:
        """From now on it knows the addresses of these Pods, and its own, which a kubelet writes into the file."""
        lines = [f"{pod.address} {pod.host}\n" for pod in {self, *others}]
        (self.root / "etc/hosts.new").write_text("".join(lines))
        (self.root / "etc/hosts.new").replace(self.root / "etc/hosts")

    def command(self, *arguments: str) -> list[str]:
        """Runs them in the container."""
        variables = [f"{variable['name']}={self._value_of(variable)}" for variable in self.container["env"]]
        return [*self.network.entering(self.place), "unshare", "--mount", "--pid", "--fork", "--kill-child",
                "sh", "-ec", ENTER, "sh", str(self.root), str(self.user), str(self.group),
                str(self.volume), str(self.mount_point), *variables, *arguments]

    def _value_of(self, variable: Json) -> str:
        if "value" in variable:
            return variable["value"]
        return self.metadata[variable["valueFrom"]["fieldRef"]["fieldPath"].removeprefix("metadata.")]

    def start(self) -> None:
        arguments = self.container["args"]
        for variable in self.container["env"]:
            arguments = [one.replace(f"$({variable['name']})", self._value_of(variable)) for one in arguments]
        self.process = Process(self.command("trouped", *arguments), self.log_path)

    def stop(self, how: signal.Signals) -> int | None:
        """Sends the signal to its process 1. Returns the exit code, unless it did not run."""
        if not self.process or not self.process.running():
            return None
        pid = self.process.pid
        for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            os.kill(int(child), how)
        return self.process.wait(self.spec["terminationGracePeriodSeconds"])

    def port(self, name: str) -> int:
        return next(port["containerPort"] for port in self.container["ports"] if port["name"] == name)

    def passes(self, probe: str) -> bool:
        """As a kubelet, it asks by address, without a token, and does not verify the certificate."""
        expect(self.process.running(), f"{self.name} exited: {self.process.log(800)}")
        probe = self.container[probe]
        target = probe["httpGet"]
        expect(target["scheme"] == "HTTPS", target)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(self.address, self.port(target["port"]), context=tls,
                                                 timeout=probe["timeoutSeconds"])
        try:
            connection.request("GET", target["path"])
            return connection.getresponse().status == 200
        finally:
            connection.close()
