"""Runs etcd on free ports, for tests and benchmarks: one member, or a cluster."""

import pathlib
import shutil
import socket

from .deadline import wait_until
from .launcher import Server
from .ports import free_port


def etcd_program(name):
    path = shutil.which(name)
    assert path, f"{name} is missing: deploy/install-dependencies --tests installs it"
    return path


class Etcd(Server):
    """One member. As a context manager it starts, and waits until it serves.

    `flags` with --cert-file make it speak TLS. `program` is run instead of the etcd in the PATH. Unless `sync` is set,
    etcd does not sync its files, which speeds up tests but would make a benchmark unfair.
    """

    def __init__(self, folder, *flags, name="peer", program=None, sync=False):
        self._folder = pathlib.Path(folder)
        super().__init__(name, self._folder / "etcd.log")
        self.http_port = free_port()
        self.etcd_address = f"127.0.0.1:{self.http_port}"
        self.url = f"{'https' if '--cert-file' in flags else 'http'}://{self.etcd_address}"
        self.peer_url = f"http://127.0.0.1:{free_port()}"
        self.members = [self]
        self._program = program or etcd_program("etcd")
        self._flags = flags if sync else ("--unsafe-no-fsync", *flags)

    def start(self):
        self._folder.mkdir(parents=True, exist_ok=True)
        self.launch([
            self._program, "--name", self.id, "--data-dir", self._folder / "data",
            "--listen-client-urls", self.url, "--advertise-client-urls", self.url, "--listen-peer-urls", self.peer_url,
            "--initial-advertise-peer-urls", self.peer_url,
            "--initial-cluster", ",".join(f"{one.id}={one.peer_url}" for one in self.members), *self._flags,
        ], {"NO_PROXY": "127.0.0.1"})

    def __enter__(self):
        self.start()
        try:
            wait_until(self._serves, 30, lambda: f"etcd serves; its log:\n{self.process.log()}")
        except BaseException:
            self.kill()
            raise
        return self

    def _serves(self):
        self.alive_or_fail()
        if "ready to serve client requests" not in self.process.log(100_000):
            return False
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.http_port)) == 0

    def __exit__(self, *_):
        self.kill()


class EtcdCluster:
    """Three members with the arguments of `Etcd`. As a context manager it starts them, but they may not serve yet."""

    def __init__(self, folder, *flags, **options):
        self.nodes = [Etcd(pathlib.Path(folder) / name, *flags, name=name, **options) for name in ("e0", "e1", "e2")]
        for node in self.nodes:
            node.members = self.nodes

    def __enter__(self):
        try:
            for node in self.nodes:
                node.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.kill()
