"""Debian's etcd on free ports: one member, or a cluster."""

import pathlib
import socket

from .deadline import wait_until
from .etcd_schema import etcd_program
from .launcher import Process
from .ports import free_port


class Etcd:
    """Runs as a context manager. `flags` with --cert-file make it speak TLS."""

    def __init__(self, folder, *flags, name="peer"):
        self.id = name
        self.http_port = free_port()
        self.etcd_address = f"127.0.0.1:{self.http_port}"
        self.url = f"{'https' if '--cert-file' in flags else 'http'}://{self.etcd_address}"
        self.peer_url = f"http://127.0.0.1:{free_port()}"
        self.members = [self]
        self._folder = pathlib.Path(folder)
        self._flags = flags
        self.process = None

    def start(self):
        self._folder.mkdir(parents=True, exist_ok=True)
        self.process = Process([
            etcd_program("etcd"), "--name", self.id, "--data-dir", self._folder / "data", "--unsafe-no-fsync",
            "--listen-client-urls", self.url, "--advertise-client-urls", self.url, "--listen-peer-urls", self.peer_url,
            "--initial-advertise-peer-urls", self.peer_url,
            "--initial-cluster", ",".join(f"{one.id}={one.peer_url}" for one in self.members), *self._flags,
        ], self._folder / "etcd.log", {"NO_PROXY": "127.0.0.1"})

    def __enter__(self):
        self.start()
        try:
            wait_until(self._serves, 30, lambda: f"etcd serves; its log:\n{self.process.log()}")
        except BaseException:
            self.process.kill()
            raise
        return self

    def _serves(self):
        assert self.process.running(), self.process.log()
        if "ready to serve client requests" not in self.process.log(100_000):
            return False
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.http_port)) == 0

    def __exit__(self, *_):
        self.process.kill()


class EtcdCluster:
    """Three members, which are started but may not serve yet. Use as a context manager."""

    def __init__(self, folder):
        self.nodes = [Etcd(pathlib.Path(folder) / name, name=name) for name in ("n1", "n2", "n3")]

    def __enter__(self):
        for node in self.nodes:
            node.members = self.nodes
            node.start()
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.process.kill()
