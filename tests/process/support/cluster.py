"""Starts and stops real nodes on free ports in a folder of the caller. Every wait has a deadline."""

import http.client
import json
import os
import pathlib
import time
from urllib.parse import quote

from .deadline import wait_until
from .launcher import Server, are_settled, cluster_file_text, leader_among, node_command
from .ports import free_port
from .programs import CHECKOUT, program


def value_settings():
    """For [storage]. With TEST_VALUE_CACHE=4KiB, the nodes of all tests keep their values on disk."""
    cache = os.environ.get("TEST_VALUE_CACHE")
    return {"values": "disk", "value_cache_bytes": cache} if cache else {}


class Answer:
    def __init__(self, status, headers, body):
        self.status = status
        self.headers = headers
        self.body = body

    def json(self):
        return json.loads(self.body)

    def __repr__(self):
        return f"<{self.status} {dict(self.headers)} {self.body[:300]!r}>"


def http_connection(port, timeout, tls=None):
    """`tls`: an ssl.SSLContext, for HTTPS."""
    if tls:
        return http.client.HTTPSConnection("127.0.0.1", port, timeout=timeout, context=tls)
    return http.client.HTTPConnection("127.0.0.1", port, timeout=timeout)


def http_request(port, method, target, body=None, headers=None, timeout=10.0, tls=None):
    """Sends one request on a new connection. OSError or HTTPException when there is no answer."""
    connection = http_connection(port, timeout, tls)
    try:
        connection.request(method, target, body=body, headers=headers or {})
        response = connection.getresponse()
        return Answer(response.status, response.headers, response.read())
    finally:
        connection.close()


class Node(Server):
    """One member of a cluster: it keeps its addresses and folder while its process is stopped and started."""

    def __init__(self, cluster, node_id, http_port, peer_port):
        super().__init__(node_id, cluster.folder / f"{node_id}.log")
        self.cluster = cluster
        self.http_port = http_port
        self.peer_port = peer_port
        self.etcd_port = None  # of the gRPC port, if the cluster has `etcd=True`
        self.data_dir = cluster.folder / node_id
        self.config_path = cluster.config_path
        self.build = cluster.build  # build folder of the server that start() runs
        self.before = []  # a command that runs the server, with its arguments
        self.extra = []  # more flags for the server

    @property
    def address(self):
        return f"127.0.0.1:{self.http_port}"

    @property
    def url(self):
        return f"{'https' if self.cluster.tls else 'http'}://{self.address}"

    @property
    def etcd_address(self):
        assert self.etcd_port, "the cluster was made without etcd=True"
        return f"127.0.0.1:{self.etcd_port}"

    def start(self, environment=None):
        command = node_command(program("trouped", build=self.build), self.config_path, self.id)
        return self.launch([*self.before, *command, *self.extra], {**self.cluster.environment, **(environment or {})})

    def request(self, method, target, body=None, headers=None, timeout=10.0):
        """A header whose value is None is left out."""
        headers = {name: value for name, value in {**self.cluster.headers, **(headers or {})}.items() if value is not None}
        return http_request(self.http_port, method, target, body, headers, timeout, self.cluster.tls)

    def status(self):
        """The body of /v1/cluster, or None while the node does not answer it."""
        if not self.running():
            return None
        try:
            answer = self.request("GET", "/v1/cluster", timeout=2.0)
        except (OSError, http.client.HTTPException):
            return None
        return answer.json() if answer.status == 200 else None

    def metrics(self):
        """What /metrics shows: 'name' or 'name{label="value",...}' -> number."""
        text = self.request("GET", "/metrics").body.decode()
        return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in text.splitlines() if not line.startswith("#"))}

    def ready(self):
        try:
            return self.running() and self.request("GET", "/readyz", timeout=2.0).status == 200
        except (OSError, http.client.HTTPException):
            return False

    def wait_ready(self, timeout=20.0):
        wait_until(
            lambda: self.alive_or_fail() and self.ready(),
            timeout,
            lambda: f"{self.id} is ready; its log:\n{self.process.log()}",
        )
        return self

    def applied_index(self):
        status = self.status()
        return -1 if status is None else status["applied_index"]


class Cluster:
    """A cluster in `folder`, not started yet. Use as a context manager so that no process outlives a test.

    `settings` are tables of the cluster file: {"storage": {"segment_bytes": "64KiB"}}.
    `environment` is added to that of every node. `build`: folder of the build whose server runs, as program() has it.
    `etcd`: each node has a port for etcd's clients; the tables "etcd.tls" and "etcd" of `settings` are its settings.
    `ports`: the HTTP port and the peer port of each node, in place of `size` nodes on free ports.
    """

    storage = {}  # defaults for that table of `settings`

    def __init__(self, folder, size=3, settings=None, environment=None, build=None, etcd=False, ports=None):
        self.folder = pathlib.Path(folder)
        self.folder.mkdir(parents=True, exist_ok=True)
        self.environment = environment or {}
        self.build = build
        self.tls = None  # the ssl.SSLContext for requests, if the settings have [http.tls]
        self.token = None  # for requests, if access control is on
        self.config_path = self.folder / "cluster.toml"
        ports = ports or [(free_port(), free_port()) for _ in range(size)]
        self.nodes = [Node(self, f"n{number}", *pair) for number, pair in enumerate(ports, 1)]
        for node in self.nodes if etcd else []:
            node.etcd_port = free_port()
        self.config_path.write_text(self._config_text(settings or {}), encoding="utf-8")

    def _config_text(self, settings):
        nodes = [{"id": node.id, "peer": f"127.0.0.1:{node.peer_port}", "http": f"127.0.0.1:{node.http_port}",
                  **({"etcd": node.etcd_address} if node.etcd_port else {}), "data_dir": str(node.data_dir)}
                 for node in self.nodes]
        chooses = self.build or "values" in settings.get("storage", {})
        if defaults := {**self.storage, **({} if chooses else value_settings())}:
            settings = {"storage": {}, **settings}
            settings["storage"] = {**defaults, **settings["storage"]}
        return cluster_file_text("test", nodes, settings)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.kill()

    def start(self, timeout=30.0):
        """Starts all nodes and waits until every one is ready."""
        for node in self.nodes:
            node.start()
        wait_until(
            lambda: all([node.alive_or_fail() for node in self.nodes]) and all(node.ready() for node in self.nodes),
            timeout,
            lambda: "all nodes are ready; their logs:\n" + "\n".join(node.process.log() for node in self.nodes),
        )
        return self

    @property
    def headers(self):
        return {"Authorization": f"Bearer {self.token}"} if self.token else {}

    @property
    def addresses(self):
        return [node.address for node in self.nodes]

    def running(self):
        return [node for node in self.nodes if node.running()]

    def leader(self, timeout=20.0):
        """The node that leads; waits until it and a majority of the cluster agree on that."""
        found = wait_until(self._leader_now, timeout, f"{self.config_path.parent}: a leader")
        return found

    def _leader_now(self):
        return leader_among(self.nodes)

    def follower(self, timeout=20.0):
        leader = self.leader(timeout)
        return next(node for node in self.running() if node is not leader)

    def wait_settled(self, timeout=60.0):
        """Waits until all nodes run, follow one leader and have applied everything that it has committed."""
        wait_until(lambda: are_settled(self.nodes), timeout, "all nodes have applied the same log")

    def wait_feature_level(self, level, timeout=20.0):
        """Waits until all nodes know that the cluster has this feature level, a moment after its start."""
        wait_until(
            lambda: all(node.status()["feature_level"] >= level for node in self.nodes),
            timeout,
            f"feature level {level}",
        )

    def write(self, key, value, timeout=20.0):
        """Puts a value through any node that accepts it; returns the seconds this took."""
        started = time.monotonic()

        def attempt():
            for node in self.running():
                try:
                    answer = node.request("PUT", "/v1/kv/" + quote(key, safe=""), value, {"Content-Type": "text/plain"}, timeout=5.0)
                except (OSError, http.client.HTTPException):
                    continue
                if answer.status in (200, 201):
                    return True
                assert answer.status in (503, 504), answer
            return False

        wait_until(attempt, timeout, f"a write of {key}")
        return time.monotonic() - started
