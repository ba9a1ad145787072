"""A real S3 server for tests: SeaweedFS with authentication, on 127.0.0.1 only."""

import hashlib
import hmac
import http.client
import json
import os
import secrets
import shutil
import signal
import subprocess
import time
from pathlib import Path

from support.deadline import wait_until
from support.ports import free_port
from support.programs import CHECKOUT

VERSION = "4.18"
PREFIX = CHECKOUT / "build" / f"seaweedfs-{VERSION}"
HELP = f"has weed (default: install SeaweedFS {VERSION} into build/ with micromamba)"
HOST = "127.0.0.1"
REGION = "us-east-1"
PARTS = ("master", "volume", "filer", "s3")
PORTS = [f"{part}.{port}" for part in PARTS for port in ("port", "port.grpc")]


class NoWeed(RuntimeError):
    pass


def find(given: Path | None) -> Path:
    """`weed` in the directory `given`, or else in one that is filled from conda-forge at the first call."""
    weed = (given.resolve() if given else PREFIX / "bin") / "weed"
    if not given and not weed.is_file():
        install()
    if not weed.is_file():
        raise NoWeed(f"{weed.parent} lacks weed")
    return weed


def install() -> None:
    if not shutil.which("micromamba"):
        raise NoWeed("install micromamba, or name a directory that has weed")
    print(f"installing SeaweedFS {VERSION} from conda-forge into {PREFIX}", flush=True)
    done = subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", PREFIX, "--override-channels",
                           "--channel", "conda-forge", f"seaweedfs={VERSION}"],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        raise NoWeed(f"micromamba failed:\n{done.stdout[-2000:]}")


class Seaweed:
    """Master, volume server, filer and S3 gateway in one process. Its data and weed.log are in `directory`."""

    def __init__(self, weed: Path, directory: Path, bucket: str = "backups") -> None:
        self.bucket = bucket
        self._weed = weed
        self._directory = directory.resolve()
        self._ports = {name: free_port() for name in PORTS}
        self._key_id, self._secret = secrets.token_hex(10).upper(), secrets.token_hex(20)
        self._process: subprocess.Popen | None = None
        self.log = self._directory / "weed.log"
        self.endpoint = f"http://{HOST}:{self._ports['s3.port']}"
        self.environment = {"AWS_ENDPOINT_URL": self.endpoint, "AWS_REGION": REGION,
                            "AWS_ACCESS_KEY_ID": self._key_id, "AWS_SECRET_ACCESS_KEY": self._secret}

    def start(self, timeout: float = 90) -> None:
        """Returns when the bucket takes objects, after about 16 seconds. A restart has the same data and ports.

        The kernel kills the server when the calling thread ends.
        """
        assert self._process is None, "it runs already"
        (self._directory / "data").mkdir(parents=True, exist_ok=True)
        identity = {"name": "troupe", "actions": ["Admin", "Read", "Write", "List"],
                    "credentials": [{"accessKey": self._key_id, "secretKey": self._secret}]}
        (self._directory / "s3.json").write_text(json.dumps({"identities": [identity]}), encoding="ascii")
        # weed takes settings from WEED_* and AWS_* variables, and from files in the home directory.
        environment = {"PATH": os.environ["PATH"], "HOME": str(self._directory)}
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", self._weed, *self._arguments()],
                                             cwd=self._directory, env=environment, stdin=subprocess.DEVNULL,
                                             stdout=log, stderr=log)
        try:
            wait_until(self._is_ready, timeout, f"SeaweedFS takes an object; see {self.log}")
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
        """Ends the server, also a paused one, and removes what it has outside of its directory."""
        self.kill()  # an orderly end takes many seconds
        for part in PARTS:
            # No option moves these.
            Path(f"/tmp/seaweedfs-{part}-grpc-{self._ports[f'{part}.port.grpc']}.sock").unlink(missing_ok=True)

    def _arguments(self) -> list[str]:
        return ["server", "-dir=data", f"-ip={HOST}", f"-ip.bind={HOST}", f"-s3.ip.bind={HOST}",
                *(f"-{name}={port}" for name, port in self._ports.items()),
                "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=1024",
                "-volume.max=64", "-volume.minFreeSpace=100MiB", "-volume.preStopSeconds=0",
                "-filer", "-filer.localSocket=filer.sock",
                "-s3", "-s3.config=s3.json", "-s3.localSocket=s3.sock", "-s3.port.iceberg=0", "-s3.iam=false"]

    def _is_ready(self) -> bool:
        if self._process.poll() is not None:
            raise RuntimeError(f"weed has ended with {self._process.returncode}; see {self.log}")
        # The gateway listens early. For the first 15 seconds it holds writes back, except for the very first.
        probe = f"/{self.bucket}/.ready"
        if (self._status("PUT", f"/{self.bucket}") in (200, 409)
                and all(self._status("PUT", probe, b"ready") == 200 for _ in range(3))
                and self._status("DELETE", probe) == 204):
            return True
        time.sleep(0.2)
        return False

    def _status(self, method: str, path: str, body: bytes = b"") -> int | None:
        """Of a request with Signature V4; None without an answer."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        digest = hashlib.sha256(body).hexdigest()
        headers = {"host": self.endpoint.removeprefix("http://"), "x-amz-content-sha256": digest, "x-amz-date": now}
        names, scope = ";".join(headers), f"{now[:8]}/{REGION}/s3/aws4_request"
        canonical = "\n".join([method, path, "", *(f"{n}:{v}" for n, v in headers.items()), "", names, digest])
        text = "\n".join(["AWS4-HMAC-SHA256", now, scope, hashlib.sha256(canonical.encode()).hexdigest()])
        signature = f"AWS4{self._secret}".encode()
        for part in (*scope.split("/"), text):
            signature = hmac.digest(signature, part.encode(), "sha256")
        headers["authorization"] = (f"AWS4-HMAC-SHA256 Credential={self._key_id}/{scope}, SignedHeaders={names}, "
                                    f"Signature={signature.hex()}")
        connection = http.client.HTTPConnection(HOST, self._ports["s3.port"], timeout=30)
        try:
            connection.request(method, path, body, headers)
            return connection.getresponse().status
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()
