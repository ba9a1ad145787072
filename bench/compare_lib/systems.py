"""Starts, loads and stops a cluster of etcd or troupe on the loopback interface, of three nodes unless told otherwise."""

import http.client
import itertools
import json
import shutil
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tests" / "process"))

from support.access import new_user, start_with_access_control
from support.cluster import Cluster, http_connection, http_request  # noqa: E402
from support.deadline import wait_until  # noqa: E402
from support.etcd_server import EtcdCluster  # noqa: E402

VALUE_BYTES = 128

# Settings of troupe's cluster file.
NO_INDEX = {"search": {"text": False, "vectors": False}}
TEXT_INDEX = {"search": {"text": True, "vectors": False}}


def key_of(number):
    return f"key-{number:012d}"


def value_of(number):
    return f"{number:016x}" * (VALUE_BYTES // 16)


def resident_bytes(pid):
    for line in Path(f"/proc/{pid}/status").read_text(encoding="ascii").splitlines():
        if line.startswith("VmRSS:"):
            return int(line.split()[1]) * 1024
    raise RuntimeError(f"no VmRSS of {pid}")


def wait_indexed(node):
    """Waits until the text index of a node of troupe contains every write that was answered."""
    answer = node.request("GET", "/v1/search?q=anything&limit=1&timeout=60s", timeout=70)
    if answer.status != 200:
        raise RuntimeError(f"the index does not catch up: {answer}")


class OverloadedError(RuntimeError):
    """The request was not applied."""


class KeptConnection:
    """Posts JSON over one persistent connection, because loading a million keys takes thousands of requests."""

    def __init__(self, port, tls=None, headers=None):
        self._headers = {"Content-Type": "application/json", **(headers or {})}
        self._connection = http_connection(port, 60, tls)

    def post(self, path, body, status=200):
        self._connection.request("POST", path, json.dumps(body), self._headers)
        response = self._connection.getresponse()
        answer = response.read()
        if response.status != status:
            kind = OverloadedError if b"urn:troupe:problem:overloaded" in answer else RuntimeError
            raise kind(f"{path}: {response.status} {answer[:300]!r}")
        return json.loads(answer)

    def post_patiently(self, path, body, attempts=20):
        """A load that outruns the indexer is refused at its timeout, until the index has caught up."""
        for _ in range(attempts - 1):
            try:
                return self.post(path, body)
            except OverloadedError as refusal:
                print(f"sent again: {refusal}", flush=True)
        return self.post(path, body)


class Troupe:
    name = "troupe"
    batch = 1000
    token = None  # for the load

    def __init__(self, folder, settings=None, build=None, size=3, etcd=False):
        self._folder = Path(folder)
        shutil.rmtree(self._folder, ignore_errors=True)
        self.cluster = Cluster(self._folder, size=size, settings={"log": {"level": "warn"}, **(settings or {})}, build=build, etcd=etcd)

    def __enter__(self):
        try:
            self._start()
            self.leader = self.cluster.leader()
        except BaseException:
            self.__exit__()
            raise
        self.port = self.leader.http_port
        return self

    def _start(self):
        self.cluster.start()

    def __exit__(self, *_):
        self.cluster.__exit__()
        shutil.rmtree(self._folder, ignore_errors=True)

    def load(self, count, value_of=value_of):
        self.put((key_of(number), value_of(number)) for number in range(count))

    def put(self, items):
        """Writes pairs of key and value in batches."""
        connection, items = KeptConnection(self.port, self.cluster.tls, self.cluster.headers), iter(items)
        while batch := [{"key": key, "value": value} for key, value in itertools.islice(items, self.batch)]:
            connection.post_patiently("/v1/bulk", {"items": batch})

    def settle(self):
        """Waits until all nodes have applied and indexed every write, and finds the leader again."""
        self.cluster.wait_settled()
        for node in self.cluster.nodes:
            wait_indexed(node)
        self.leader = self.cluster.leader()
        self.port = self.leader.http_port

    def compact(self):
        for node in self.cluster.nodes:
            answer = node.request("POST", "/v1/snapshot", timeout=120)
            if answer.status != 200:
                raise RuntimeError(f"POST /v1/snapshot on {node.id}: {answer}")

    def pids(self):
        return [node.process.pid for node in self.cluster.nodes]

    def resident(self):
        self.cluster.wait_settled()
        return [resident_bytes(pid) for pid in self.pids()]

    def url(self):
        return f"http://127.0.0.1:{self.port}"

    def grpc_addresses(self):
        """Of all nodes, the leader's first. Needs `etcd=True`."""
        return [node.etcd_address for node in sorted(self.cluster.nodes, key=lambda node: node is not self.leader)]


class Etcd:
    name = "etcd"
    flags = ("--logger", "zap", "--log-level", "error", "--quota-backend-bytes", str(8 << 30))

    def __init__(self, folder, program="etcd"):
        self._folder = Path(folder)
        shutil.rmtree(self._folder, ignore_errors=True)
        self._cluster = EtcdCluster(self._folder, *self.flags, program=program, sync=True)
        self._clients = [node.http_port for node in self._cluster.nodes]

    def __enter__(self):
        try:
            self._cluster.__enter__()
            self.settle()
        except BaseException:
            self.__exit__()
            raise
        return self

    def settle(self):
        self.port = wait_until(self._leader_port, 30, "etcd has a leader")

    def _leader_port(self):
        for port in self._clients:
            try:
                status = http_request(port, "POST", "/v3/maintenance/status", b"{}", timeout=2).json()
            except (OSError, http.client.HTTPException, ValueError):
                continue
            if status.get("leader", "0") == status.get("header", {}).get("member_id"):
                return port
        return None

    def __exit__(self, *_):
        self._cluster.__exit__()
        shutil.rmtree(self._folder, ignore_errors=True)

    def compact(self):
        connection = KeptConnection(self.port)
        revision = connection.post("/v3/kv/range", {"key": "eA=="})["header"]["revision"]
        connection.post("/v3/kv/compaction", {"revision": revision, "physical": True})
        for port in self._clients:
            KeptConnection(port).post("/v3/maintenance/defragment", {})

    def pids(self):
        return [node.process.pid for node in self._cluster.nodes]

    def resident(self):
        return [resident_bytes(pid) for pid in self.pids()]

    def url(self):
        return f"http://127.0.0.1:{self.port}"

    def grpc_addresses(self):
        """Of all nodes, the leader's first."""
        return [f"127.0.0.1:{port}" for port in sorted(self._clients, key=lambda port: port != self.port)]


class TroupeWithUsers(Troupe):
    """The load comes from a user who may read and write only the keys of the benchmark."""

    def _start(self):
        start_with_access_control(self.cluster)
        self.token = new_user(self.cluster, read=["key-"], write=["key-"])["token"]
