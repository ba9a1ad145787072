"""Real S3 servers with authentication, on 127.0.0.1 only."""

import hashlib
import hmac
import http.client
import json
import os
import secrets
import signal
import subprocess
import time
from pathlib import Path

from support.deadline import wait_until
from support.ports import free_port

HOST = "127.0.0.1"
REGION = "us-east-1"


class Server:
    """Its data and server.log are in `directory`."""

    bucket = "backups"
    bucket_headers: dict[str, str] = {}

    def __init__(self, program: Path, directory: Path) -> None:
        self._program = program
        self._directory = directory.resolve()
        self._port = free_port()
        self._key_id, self._secret = secrets.token_hex(10).upper(), secrets.token_hex(20)
        self._process: subprocess.Popen | None = None
        self.log = self._directory / "server.log"
        self.endpoint = f"http://{HOST}:{self._port}"
        self.environment = {"AWS_ENDPOINT_URL": self.endpoint, "AWS_REGION": REGION,
                            "AWS_ACCESS_KEY_ID": self._key_id, "AWS_SECRET_ACCESS_KEY": self._secret}

    def start(self, timeout: float = 90) -> None:
        """Returns when the bucket takes objects. A restart has the same data and ports.

        The kernel kills the server when the calling thread ends.
        """
        assert self._process is None, "it runs already"
        (self._directory / "data").mkdir(parents=True, exist_ok=True)
        # Servers take settings from variables, and from files in the home directory.
        environment = {"PATH": os.environ["PATH"], "HOME": str(self._directory)}
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *self._command()],
                                             cwd=self._directory, env=environment, stdin=subprocess.DEVNULL,
                                             stdout=log, stderr=log)
        try:
            wait_until(self._is_ready, timeout, f"{self.name} takes an object; see {self.log}")
        except BaseException:
            self.kill()
            raise

    def kill(self) -> None:
        if self._process:
            self._process.kill()
            self._process.wait()
            self._process = None

    def pause(self) -> None:
        self._process.send_signal(signal.SIGSTOP)

    def resume(self) -> None:
        self._process.send_signal(signal.SIGCONT)

    def stop(self) -> None:
        self.kill()  # an orderly end takes many seconds

    def _is_ready(self) -> bool:
        if self._process.poll() is not None:
            raise RuntimeError(f"{self.name} has ended with {self._process.returncode}; see {self.log}")
        # SeaweedFS listens early. For the first 15 seconds it holds writes back, except for the very first.
        probe = f"/{self.bucket}/.ready"
        if (self._status("PUT", f"/{self.bucket}", more=self.bucket_headers) in (200, 409)
                and all(self._status("PUT", probe, b"ready") == 200 for _ in range(3))
                and self._status("DELETE", probe) == 204):
            return True
        time.sleep(0.2)
        return False

    def _status(self, *request, **more) -> int | None:
        return self.request(*request, **more)[0]

    def request(self, method: str, target: str, body: bytes = b"", more=()) -> tuple[int | None, bytes]:
        """With Signature V4, so `target` must be in its canonical form. The status is None without an answer."""
        path, _, query = target.partition("?")
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        digest = hashlib.sha256(body).hexdigest()
        headers = {"host": self.endpoint.removeprefix("http://"), "x-amz-content-sha256": digest, "x-amz-date": now}
        headers = dict(sorted({**headers, **dict(more)}.items()))
        names, scope = ";".join(headers), f"{now[:8]}/{REGION}/s3/aws4_request"
        canonical = "\n".join([method, path, query, *(f"{n}:{v}" for n, v in headers.items()), "", names, digest])
        text = "\n".join(["AWS4-HMAC-SHA256", now, scope, hashlib.sha256(canonical.encode()).hexdigest()])
        signature = f"AWS4{self._secret}".encode()
        for part in (*scope.split("/"), text):
            signature = hmac.digest(signature, part.encode(), "sha256")
        headers["authorization"] = (f"AWS4-HMAC-SHA256 Credential={self._key_id}/{scope}, SignedHeaders={names}, "
                                    f"Signature={signature.hex()}")
        connection = http.client.HTTPConnection(HOST, self._port, timeout=30)
        try:
            connection.request(method, target, body, headers)
            answer = connection.getresponse()
            return answer.status, answer.read()
        except (OSError, http.client.HTTPException):
            return None, b""
        finally:
            connection.close()


class Seaweed(Server):
    """Master, volume server, filer and S3 gateway in one process."""

    name, package = "weed", "seaweedfs=4.18"
    PARTS = ("master", "volume", "filer", "s3")

    def __init__(self, program: Path, directory: Path) -> None:
        super().__init__(program, directory)
        self._ports = {f"{part}.{port}": free_port() for part in self.PARTS for port in ("port", "port.grpc")}
        self._ports["s3.port"] = self._port

    def stop(self) -> None:
        super().stop()
        for part in self.PARTS:
            # No option moves these.
            Path(f"/tmp/seaweedfs-{part}-grpc-{self._ports[f'{part}.port.grpc']}.sock").unlink(missing_ok=True)

    def _command(self) -> list:
        identity = {"name": "troupe", "actions": ["Admin", "Read", "Write", "List"],
                    "credentials": [{"accessKey": self._key_id, "secretKey": self._secret}]}
        (self._directory / "s3.json").write_text(json.dumps({"identities": [identity]}), encoding="ascii")
        return [self._program, "server", "-dir=data", f"-ip={HOST}", f"-ip.bind={HOST}", f"-s3.ip.bind={HOST}",
                *(f"-{name}={port}" for name, port in self._ports.items()),
                "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=1024",
                "-volume.max=64", "-volume.minFreeSpace=100MiB", "-volume.preStopSeconds=0",
                "-filer", "-filer.localSocket=filer.sock",
                "-s3", "-s3.config=s3.json", "-s3.localSocket=s3.sock", "-s3.port.iceberg=0", "-s3.iam=false"]


class Minio(Server):
    """Its bucket has Object Lock, and so keeps versions."""

    name, package = "minio", "minio-server=2025.01.20.14.49.07"
    bucket_headers = {"x-amz-bucket-object-lock-enabled": "true"}

    def _command(self) -> list:
        return ["env", f"MINIO_ROOT_USER={self._key_id}", f"MINIO_ROOT_PASSWORD={self._secret}", "MINIO_UPDATE=off",
                "MINIO_BROWSER=off", self._program, "server", "--quiet", f"--address={HOST}:{self._port}", "data"]


class Rclone(Server):
    name, package = "rclone", "rclone=1.73.3"

    def _command(self) -> list:
        return [self._program, "serve", "s3", f"--addr={HOST}:{self._port}",
                f"--auth-key={self._key_id},{self._secret}", "data"]


KINDS = {kind.name: kind for kind in (Seaweed, Minio, Rclone)}
