"""Real nodes in network namespaces, with faults for their disks and clocks."""

import http.client
import json
import mmap
import pathlib
import shutil
import signal
import struct
import subprocess

from support.cluster import CHECKOUT, program, value_settings
from support.deadline import wait_until
from support.launcher import Server, are_settled, cluster_file_text, leader_among, node_command, statuses_under_one_leader
from support.preload import library

SMALL_DISK = "192m"
HTTP_PORT, PEER_PORT, ETCD_PORT = 8000, 7000, 2379
STORAGE = {
    "segment_bytes": "1MiB", "snapshot_log_bytes": "4MiB", "snapshot_log_entries": 20000,
    "snapshot_keep_entries": 1000, "reserve_bytes": "8MiB",
}
LIMITS = {"request_timeout": "3s"}
# The clients are on another machine, and speak without TLS. Earlier releases ignore these variables.
REMOTE_CLIENTS = {"TROUPE_TRUSTED_NETWORK": "true", "TROUPE_ALLOW_PLAINTEXT_CREDENTIALS": "true"}


def dies_with_us(arguments):
    """The command, such that the kernel kills it when this program ends, in whatever way."""
    # A preexec_fn would need fork(), whose child waits for ever if a thread of grpc has held a lock.
    return ["setpriv", "--pdeathsig", "KILL", *arguments]


def with_token(token, headers):
    """The headers, and the token if there is one and they name no other."""
    return {**({"Authorization": f"Bearer {token}"} if token else {}), **(headers or {})}


class Node(Server):
    def __init__(self, cluster, name, small_disk):
        super().__init__(name, cluster.folder / f"{name}.log")
        self.cluster = cluster
        self.host = cluster.network.address(name)
        self.folder = cluster.folder / name
        self.folder.mkdir()
        self.data_dir = self.folder / "disk" / "data"
        self.sync_path = self.folder / "slow-sync"
        self.stopped = False
        self.small_disk = small_disk
        self.program = program("trouped")
        (self.folder / "disk").mkdir()
        if small_disk:
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={SMALL_DISK}", f"troupe-{cluster.tag}", self.folder / "disk"], check=True)
        clock_path = self.folder / "clock"
        clock_path.write_bytes(bytes(8))
        self._clock_file = open(clock_path, "r+b")
        self._clock = mmap.mmap(self._clock_file.fileno(), 8)
        # Every second node arranges its threads as on a large machine.
        preloaded = ["slowsync", "shiftedclock", *(["manycores"] if len(cluster.nodes) % 2 else [])]
        self._environment = {} if cluster.settings is not None else {
            "LD_PRELOAD": ":".join(map(library, preloaded)),
            "SLOW_SYNC_FILE": str(self.sync_path), "SHIFTED_CLOCK_FILE": str(clock_path),
        }

    def start(self, join=False):
        command = [*node_command(self.program, self.cluster.config_path, self.id), *(["--join"] if join else [])]
        self.launch(dies_with_us([*self.cluster.network.entering(self.id), *command]), REMOTE_CLIENTS | self._environment)
        self.stopped = False

    def terminate(self, timeout=15.0):
        return super().terminate(timeout)

    def stop(self):
        self.process.popen.send_signal(signal.SIGSTOP)
        self.stopped = True

    def go_on(self):
        if self.stopped and self.running():
            self.process.popen.send_signal(signal.SIGCONT)
        self.stopped = False

    def shift_clock(self, seconds):
        self._clock[:] = struct.pack("=q", int(seconds * 1e9))

    def slow_sync(self, milliseconds):
        if milliseconds:
            self.sync_path.write_text(str(milliseconds))
        else:
            self.sync_path.unlink(missing_ok=True)

    def fill_disk(self):
        """Fills the rest of the disk; True when it is full."""
        with open(self.folder / "disk" / "ballast", "wb", buffering=0) as ballast:
            for size in (1 << 20, 4096):
                try:
                    while True:
                        ballast.write(bytes(size))
                except OSError:
                    continue

    def free_disk(self):
        (self.folder / "disk" / "ballast").unlink(missing_ok=True)

    def forget(self):
        """Deletes the node's data."""
        shutil.rmtree(self.data_dir)

    def request(self, method, target, body=None, headers=None, timeout=2.0):
        connection = http.client.HTTPConnection(self.host, HTTP_PORT, timeout=timeout)
        try:
            connection.request(method, target, body=body, headers=with_token(self.cluster.token, headers))
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()

    def status(self):
        if not self.running() or self.stopped:
            return None
        try:
            status, body = self.request("GET", "/v1/cluster", timeout=1.0)
        except (OSError, http.client.HTTPException):
            return None
        return json.loads(body) if status == 200 else None

    def close(self):
        self.kill()
        if self.small_disk:
            subprocess.run(["umount", "-l", self.folder / "disk"], capture_output=True)
        self._clock.close()
        self._clock_file.close()


class Cluster:
    """`settings`: tables of the cluster file, in place of STORAGE and LIMITS. Such a cluster has no faults of disks and clocks."""

    def __init__(self, tag, folder, network, settings=None, etcd=False):
        self.etcd = etcd  # whether the nodes have a port for etcd's clients
        self.tag = tag
        self.settings = settings
        self.folder = pathlib.Path(folder)
        self.network = network
        self.certificates = self.folder / "certificates"
        self.config_path = self.folder / "cluster.toml"
        self.nodes = []
        self.token = None  # with access control: of an administrator, for Node.request()
        self.client_token = None  # and for HttpBackend
        try:
            self._make(network.names)
        except BaseException:
            self.close()
            raise

    def _make(self, names):
        subprocess.run([CHECKOUT / "deploy" / "make-certificates", "--out", self.certificates, "client",
                        *(f"{name}={self.network.address(name)}" for name in names)], check=True, capture_output=True, timeout=120)
        for name in names:
            self.nodes.append(Node(self, name, small_disk=name == names[-1] and self.settings is None))
        self.config_path.write_text(self._config_text(), encoding="utf-8")

    def _config_text(self):
        nodes = [{"id": node.id, "peer": f"{node.host}:{PEER_PORT}", "http": f"{node.host}:{HTTP_PORT}",
                  "data_dir": str(node.data_dir), **({"etcd": f"{node.host}:{ETCD_PORT}"} if self.etcd else {})}
                 for node in self.nodes]
        files = {"certificate": "{node}.pem", "key": "{node}-key.pem", "ca": "ca.pem"}
        tables = {"tls": {name: f"{self.certificates}/{file}" for name, file in files.items()}}
        tables.update({"storage": STORAGE | value_settings(), "limits": LIMITS} if self.settings is None else self.settings)
        return cluster_file_text("nemesis", nodes, tables)

    def start(self):
        for node in self.nodes:
            node.start()
        self.wait_settled(120)

    def check_alive(self):
        for node in self.nodes:
            if node.process is not None:
                node.alive_or_fail()

    def peers(self):
        return [f"{node.host}:{PEER_PORT}" for node in self.nodes]

    def client_files(self):
        """The certificate, the key and the authority for a client of the peer ports."""
        return [str(self.certificates / name) for name in ("client.pem", "client-key.pem", "ca.pem")]

    def command(self, *words):
        """Runs the command line, which has to succeed, and returns its output."""
        tls = [word for pair in zip(("--certificate", "--key", "--ca"), self.client_files()) for word in pair]
        endpoints = ["--endpoints", ",".join(self.peers())]
        done = subprocess.run([program("troupe"), *words, *endpoints, *tls], capture_output=True, text=True, timeout=120, check=False)
        assert done.returncode == 0, f"troupe {' '.join(words)}: {done.returncode} {done.stdout}{done.stderr}"
        return done.stdout

    def term(self):
        """The newest term that a node knows."""
        return max((node.status() or {}).get("term", 0) for node in self.nodes)

    def level(self):
        """The feature level; None while the nodes differ, and with a version that has none."""
        levels = {(node.status() or {}).get("feature_level") for node in self.nodes}
        return levels.pop() if len(levels) == 1 else None

    def wait_newest_level(self, timeout=60):
        """Waits until the newest feature level that all members know is in force, and returns it. 0: their version has no levels."""
        if "feature_level" not in wait_until(self.nodes[0].status, timeout, "a status"):
            return 0

        def newest():
            leader = self.leader_now()
            known = [member.get("known_feature_level") for member in ((leader and leader.status()) or {}).get("members", [])]
            return known and all(known) and self.level() == min(known) and min(known)

        return wait_until(newest, timeout, lambda: f"the newest feature level is in force, not {self.level()}")

    def leader(self, timeout=30.0):
        """The node that considers itself the leader and that a majority follows."""
        return wait_until(self.leader_now, timeout, "a leader")

    def leader_now(self):
        return leader_among(self.nodes)

    def wait_settled(self, timeout):
        """Waits until all nodes run, follow one leader and have applied the same entries."""

        def settled():
            self.check_alive()
            return are_settled(self.nodes)

        wait_until(settled, timeout, lambda: f"all nodes have applied the same log: {self.brief_status()}")

    def wait_caught_up(self, timeout):
        """Waits until all nodes run, follow one leader and have applied everything committed at this moment. Writes may go on."""
        wanted = []

        def caught_up():
            self.check_alive()
            statuses = statuses_under_one_leader(self.nodes)
            if not statuses:
                return False
            if not wanted:
                wanted.append(max(status["commit_index"] for status in statuses))
            return all(status["applied_index"] >= wanted[0] and status["role"] in ("leader", "follower") for status in statuses)

        wait_until(caught_up, timeout, lambda: f"all nodes have caught up: {self.brief_status()}")

    def brief_status(self):
        return "; ".join(f"{node.id} {'runs' if node.running() else 'is down'} {brief(node.status())}" for node in self.nodes)

    def heal(self):
        """Removes all faults and starts the nodes that do not run."""
        self.network.heal()
        for node in self.nodes:
            node.go_on()
            node.slow_sync(0)
            node.free_disk()
            node.shift_clock(0)
            if not node.running():
                node.start()

    def close(self):
        for node in self.nodes:
            node.close()


def brief(status):
    return status and {name: status.get(name) for name in ("role", "leader", "term", "commit_index", "applied_index")}
