"""Runs servers as child processes, for the tests, the nemesis and the benchmarks.

Nothing here knows how a node is reached: cluster.py uses the loopback interface, and the nemesis network namespaces.
"""

import json
import os
import pathlib
import signal
import subprocess

from .deadline import wait_until


class Process:
    """A process whose output goes to a file, with checks of how it ends."""

    def __init__(self, arguments, log_path, environment=None, folder=None):
        self.arguments = arguments
        self.log_path = pathlib.Path(log_path)
        with open(self.log_path, "ab") as log:
            self.popen = subprocess.Popen(
                arguments,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                cwd=folder,
                env={**os.environ, **(environment or {})},
            )

    @property
    def pid(self):
        return self.popen.pid

    def running(self):
        return self.popen.poll() is None

    def kill(self):
        """kill -9; returns when the process is gone and its ports are closed."""
        if self.running():
            self.popen.kill()
        self.popen.wait(timeout=30)

    def halt(self):
        """Sends SIGSTOP, and returns when the process stands still."""
        os.kill(self.pid, signal.SIGSTOP)
        self.wait_halted(30)

    def wait_halted(self, timeout):
        """Waits until all threads are stopped. SIGSTOP reaches one, and the others run until it has had its turn."""
        def stands_still():
            threads = pathlib.Path(f"/proc/{self.pid}/task").glob("*/stat")
            try:
                return all(thread.read_text().rpartition(") ")[2].startswith("T") for thread in threads)
            except (FileNotFoundError, ProcessLookupError):  # a thread has just ended
                return False

        wait_until(stands_still, timeout, f"all threads of pid {self.pid} stand still")

    def terminate(self, timeout=10.0):
        """Sends SIGTERM and returns the exit code. Raises an AssertionError after `timeout` seconds."""
        if self.running():
            self.popen.send_signal(signal.SIGTERM)
        return self.wait(timeout)

    def wait(self, timeout):
        """The exit code of a process that is expected to end by itself."""
        try:
            return self.popen.wait(timeout=timeout)
        except subprocess.TimeoutExpired:
            raise AssertionError(f"pid {self.pid} did not end within {timeout} s; its log:\n{self.log()}") from None

    def log(self, last_bytes=4000):
        text = self.log_path.read_bytes()[-last_bytes:]
        return text.decode("utf-8", "replace")


class Server:
    """A member of a cluster, which keeps its name and its log while its process is stopped and started."""

    def __init__(self, name, log_path):
        self.id = name
        self.log_path = log_path
        self.process = None

    def launch(self, arguments, environment=None):
        """Starts the process and returns this server, which may not serve yet."""
        assert not self.running(), f"{self.id} runs already"
        self.process = Process(arguments, self.log_path, environment)
        return self

    def running(self):
        return self.process is not None and self.process.running()

    def kill(self):
        if self.process is not None:
            self.process.kill()

    def terminate(self, timeout=10.0):
        return self.process.terminate(timeout)

    def alive_or_fail(self):
        """Returns True if the process runs. Otherwise raises an AssertionError with its log."""
        assert self.running(), (
            f"{self.id} ended with code {self.process.popen.returncode}; its log:\n{self.process.log()}")
        return True


def node_command(trouped, config_path, node_id):
    return [trouped, "--config", str(config_path), "--node", node_id]


def toml_value(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(name)} = {toml_value(inner)}" for name, inner in value.items()) + "}"
    return json.dumps(value)  # JSON and TOML write strings, numbers and booleans in the same way


def cluster_file_text(name, nodes, settings):
    """Returns a cluster file. `nodes` has the keys of each [[node]], and `settings` the other tables by their names."""
    tables = [("[cluster]", {"name": name}), *(("[[node]]", node) for node in nodes),
              *((f"[{table}]", values) for table, values in settings.items())]
    lines = []
    for heading, values in tables:
        lines += [heading, *(f"{key} = {toml_value(value)}" for key, value in values.items()), ""]
    return "\n".join(lines)


# The functions below call status() of each node, which returns the body of /v1/cluster, or None without an answer.

def leader_among(nodes):
    """Returns the node that considers itself the leader and that a majority follows, or None."""
    statuses = [(node, node.status()) for node in nodes]
    votes = [status.get("leader") for _, status in statuses if status]
    for node, status in statuses:
        if status and status["role"] == "leader" and votes.count(node.id) * 2 > len(nodes):
            return node
    return None


def statuses_under_one_leader(nodes):
    """Returns the status of each node if all answer and name the same leader, and otherwise None."""
    statuses = [node.status() for node in nodes]
    if all(statuses) and len({status.get("leader") for status in statuses}) == 1 and statuses[0].get("leader"):
        return statuses
    return None


def are_settled(nodes):
    """Returns whether all nodes follow one leader and have applied everything that it has committed."""
    statuses = statuses_under_one_leader(nodes)
    if not statuses:
        return False
    return {status["applied_index"] for status in statuses} == {max(status["commit_index"] for status in statuses)}
