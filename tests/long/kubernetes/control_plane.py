"""Real API servers, controllers and kubectl on loopback. There is no kubelet, so no image is pulled or run."""

import http.client
import json
import queue
import secrets
import select
import ssl
import subprocess
import threading
import time
import urllib.parse
from pathlib import Path
from typing import Any, Callable, Sequence

from support.certificates import certificates
from support.ports import free_port

from .checking import Failed, Json, expect, until


def stop(process: subprocess.Popen) -> None:
    process.kill()
    process.wait()


class ControlPlane:
    """The credentials and processes of one Kubernetes. `store`: the flags that lead an API server to its store."""

    def __init__(self, programs: Path, folder: Path, store: Sequence[str]) -> None:
        self.programs, self.folder, self.store = programs, folder, store
        self.processes: list[subprocess.Popen] = []
        self.token = secrets.token_hex(16)
        # A home of its own and no other variables: no proxy, and no cluster of the user.
        self.environment = {"HOME": str(folder), "KUBECONFIG": str(folder / "kubeconfig")}
        certificates(folder, "server")
        (folder / "tokens.csv").write_text(f"{self.token},admin,admin,system:masters\n")
        self.tls = ssl.create_default_context(cafile=folder / "ca.pem")

    def __enter__(self) -> "ControlPlane":
        return self

    def __exit__(self, *_: object) -> None:
        for process in self.processes:
            stop(process)

    def server(self, name: str, *flags: str) -> "ApiServer":
        """Not started yet. kubectl and the controllers use the first one."""
        server, kubeconfig = ApiServer(self, name, flags), self.folder / "kubeconfig"
        if not kubeconfig.exists():
            kubeconfig.write_text(json.dumps({
                "apiVersion": "v1", "kind": "Config", "current-context": "c",
                "clusters": [{"name": "c", "cluster": {"server": f"https://127.0.0.1:{server.port}",
                                                       "certificate-authority": "ca.pem"}}],
                "users": [{"name": "c", "user": {"token": self.token}}],
                "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}]}))
        return server

    def spawn(self, name: str, program: str, *flags: str) -> subprocess.Popen:
        with open(self.folder / f"{name}.log", "ab") as log:
            self.processes.append(subprocess.Popen([self.programs / program, *flags], cwd=self.folder,
                                                   env=self.environment, stdin=subprocess.DEVNULL, stdout=log,
                                                   stderr=log))
        return self.processes[-1]

    def start_controllers(self, *controllers: str) -> subprocess.Popen:
        return self.spawn("controllers", "kube-controller-manager", "--kubeconfig=kubeconfig", "--secure-port=0",
                          "--bind-address=127.0.0.1", "--flex-volume-plugin-dir=plugins",
                          "--root-ca-file=ca.pem", f"--controllers={','.join(controllers)}")

    def kubectl(self, line: str, *more: str | Path, given: Json | None = None) -> str:
        """`line` is split at spaces, `more` is not. `given` is the standard input."""
        done = subprocess.run([self.programs / "kubectl", *line.split(), *more], env=self.environment, text=True,
                              input=json.dumps(given) if given else "", capture_output=True, timeout=90, check=False)
        expect(done.returncode == 0, f"kubectl {line}: {done.stderr}")
        return done.stdout


class ApiServer:
    def __init__(self, plane: ControlPlane, name: str, flags: Sequence[str]) -> None:
        self.plane, self.name, self.flags = plane, name, flags
        self.port = free_port()
        self.process: subprocess.Popen | None = None
        self.of_thread = threading.local()

    def start(self) -> str:
        """Waits until it is ready, and says how long that took."""
        began = time.monotonic()
        self.process = process = self.plane.spawn(
            self.name, "kube-apiserver", *self.plane.store, "--bind-address=127.0.0.1", f"--secure-port={self.port}",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
            "--tls-cert-file=server.pem", "--tls-private-key-file=server-key.pem",
            "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
            "--service-account-issuer=https://127.0.0.1", "--service-account-key-file=server.pem",
            "--service-account-signing-key-file=server-key.pem", "--service-cluster-ip-range=127.0.1.0/24",
            *self.flags)

        def ready() -> bool:
            if process.poll() is not None:
                raise Failed(f"kube-apiserver exited: {self.log()[-1000:]}")
            return self.send("GET", "/readyz")[0] == 200

        until(120, "/readyz", ready)
        return f"{time.monotonic() - began:.1f} s"

    def log(self) -> str:
        return (self.plane.folder / f"{self.name}.log").read_text(errors="replace")

    def _connect(self, timeout: float) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection("127.0.0.1", self.port, context=self.plane.tls, timeout=timeout)

    def _request(self, connection: http.client.HTTPSConnection, method: str, path: str, body: Json | None,
                 query: Json) -> http.client.HTTPResponse:
        media = "application/merge-patch+json" if method == "PATCH" else "application/json"
        connection.request(method, path + ("?" + urllib.parse.urlencode(query) if query else ""),
                           None if body is None else json.dumps(body).encode(),
                           {"Authorization": f"Bearer {self.plane.token}", "Content-Type": media})
        return connection.getresponse()

    def send(self, method: str, path: str, body: Json | None = None, **query: object) -> tuple[int, Any]:
        """Status and body of the answer. Each thread keeps its connection."""
        if not hasattr(self.of_thread, "connection"):
            self.of_thread.connection = self._connect(30)
        connection = self.of_thread.connection
        if connection.sock and select.select([connection.sock], [], [], 0)[0]:
            connection.close()  # the server has closed it; the next request connects again
        try:
            answer = self._request(connection, method, path, body, query)
            data = answer.read()
        except BaseException:
            connection.close()
            raise
        return answer.status, json.loads(data) if "json" in answer.getheader("Content-Type", "") else data.decode()

    def ok(self, method: str, path: str, body: Json | None = None, **query: object) -> Any:
        status, answer = self.send(method, path, body, **query)
        if status >= 300:
            raise Failed(f"{method} {path}: {status} {answer}")
        return answer

    def watch(self, path: str, **query: object) -> Callable[..., Json]:
        """Returns a function that gives the next event."""
        connection = self._connect(130)
        answer = self._request(connection, "GET", path, None, {"watch": 1, "timeoutSeconds": 120, **query})
        expect(answer.status == 200, f"watch {path}: {answer.status}")
        events: queue.Queue[Json] = queue.Queue()

        def read() -> None:
            reason = "closed"
            try:
                for line in answer:
                    events.put(json.loads(line))
            except (OSError, ValueError, http.client.HTTPException) as error:
                reason = repr(error)
            connection.close()
            events.put({"type": "END", "object": {}, "reason": reason})

        def take(seconds: float = 10) -> Json:
            try:
                return events.get(timeout=seconds)
            except queue.Empty:
                raise Failed(f"no event of {path} within {seconds} s") from None

        threading.Thread(target=read, daemon=True).start()
        return take

    def metric(self, name: str, *labels: str) -> float:
        """The sum of the series whose labels contain all of these texts."""
        lines = self.ok("GET", "/metrics").splitlines()
        return sum(float(line.rsplit(" ", 1)[1]) for line in lines
                   if line.startswith(name + "{") and all(label in line for label in labels))
