"""The real side of a run: voters, a read replica, their users, and two mock embedding endpoints."""

import contextlib
import subprocess
import uuid

from support.access import new_user, start_with_access_control
from support.cli import Cli, peers
from support.cluster import Cluster, Node, program
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint
from support.ports import free_port
from support.signed_tokens import new_signer

from .conditions import TENANT_FILTER
from .model import RESTRICTED_PREFIX, as_bytes

DEADLINE = 60  # seconds
FROM_CLIENTS = 'provider = "client"\nname = "mine"'
IN_MEMORY = 'values = "memory"'
ON_DISK = 'values = "disk"\nvalue_cache_bytes = "4KiB"'


class Difference(Exception):
    """The cluster has left the model. Shrinking takes two differences with the same `check` for the same fault."""

    def __init__(self, check, detail):
        super().__init__(f"{check}: {detail}")
        self.check = check


def expect(check, got, wanted, where=""):
    if got == wanted:
        return
    if isinstance(got, dict) and isinstance(wanted, dict):
        same = {key for key in got.keys() & wanted.keys() if got[key] == wanted[key]}
        got, wanted = ({key: side[key] for key in sorted(side.keys() - same)} for side in (got, wanted))
    raise Difference(check, f"got {got!r:.700}, expected {wanted!r:.700}; {where}")


class Replica(Node):
    def start(self):
        return self.launch([program("trouped"), f"--config={self.config_path}", "--read-replica",
                            f"--node-id={self.id}", f"--port={self.http_port}", f"--peer-port={self.peer_port}",
                            f"--data-dir={self.data_dir}"])


class Nodes(contextlib.ExitStack):
    """What start() has started ends with the `with` block."""

    def start(self, folder, provider, voters):
        self.folder = folder
        self.endpoints = {name: self.enter_context(Endpoint()) for name in ("near", "far")}
        from_clients = {"embedding": {"provider": "client", "name": "mine", "dimension": 3}}
        self.cluster = self.enter_context(Cluster(folder, voters, {
            **(from_clients if provider == "client" else self.endpoints["near"].settings(name="near")),
            "embedding.models.far": self.endpoints["far"].settings(name="far")["embedding"],
            "storage": {"values": "memory", "snapshot_keep_entries": 0, "reserve_bytes": "1MiB"},
            "raft": {"tick": "10ms", "heartbeat": "20ms"},
            "read_replicas": {"allow": True}}))
        self.cli = Cli(peers(self.cluster), "--timeout", f"{DEADLINE}s")
        self.all = self.cluster.nodes
        self.all.append(Replica(self.cluster, "r1", free_port(), free_port()))
        for node in self.all:
            node.config_path = folder / f"{node.id}.toml"
            node.config_path.write_text(self.cluster.config_path.read_text())
        start_with_access_control(self.cluster)
        self.all[0].extra = []
        self.cli.environment["TROUPE_TOKEN"] = self.cluster.token
        self.restricted = new_user(self.cluster, read=[RESTRICTED_PREFIX], write=[RESTRICTED_PREFIX])["token"]
        self.tenant = new_signer(self.cluster).sign([""], TENANT_FILTER)
        self._await_model("mine" if provider == "client" else "near")

    def send(self, node, line, body=None, token=None, media_type="application/json"):
        """Returns the first answer that is no 503 or 504, which are normal after a restart."""
        method, target = line.split(" ")
        headers = {"Authorization": f"Bearer {token or self.cluster.token}", "Content-Type": media_type,
                   "Accept": "application/json"}
        if method != "GET" and target.startswith(("/v1/kv", "/v1/txn", "/v1/bulk", "/v1/incr", "/v1/touch")):
            headers["Idempotency-Key"] = str(uuid.uuid4())
        data = body if body is None else as_bytes(body)
        answers = []

        def answered():
            node.alive_or_fail()
            answers.append(node.request(method, target, data, headers, DEADLINE))
            return answers[-1].status not in (503, 504)

        wait_until(answered, DEADLINE, lambda: f"{node.id} answers {line} {body!r:.200}: {answers[-1].body}")
        return answers[-1]

    def ask(self, node, line, body=None, token=None, refusal=None, **more):
        """Returns the JSON of the answer, which must have the status `refusal`, or else be a success."""
        answer = self.send(node, line, body, token, **more)
        route = "/".join(line.partition("?")[0].split("/")[:3])
        expect(f"status of {route}", 200 if answer.status == 201 else answer.status, refusal or 200,
               f"{node.id}: {line} {body!r:.200}: {answer.body[:400]}")
        return answer.json()

    def troupe(self, *arguments, stdin=b"", refused=False):
        """Runs the command line. With `refused=None` it may succeed or refuse."""
        code, out, err = self.cli(*map(str, arguments), stdin=stdin)
        outcome = {0: "success", 1: "a refusal", 2: "a refusal"}.get(code, f"exit code {code}")
        if refused is not None or code not in (0, 1, 2):
            expect(f"troupe {arguments[0]}", outcome, "a refusal" if refused else "success", f"{arguments}: {err}")
        return subprocess.CompletedProcess(arguments, code, out, err)

    def restart(self, node, kill, switch_values):
        if kill:
            node.kill()
        else:
            expect("shutdown", node.terminate(DEADLINE), 0, node.id)
        if switch_values:
            text = node.config_path.read_text()
            old, new = (IN_MEMORY, ON_DISK) if IN_MEMORY in text else (ON_DISK, IN_MEMORY)
            node.config_path.write_text(text.replace(old, new))
        node.start()
        for each in self.all:
            each.wait_ready(DEADLINE)

    def switch_to_endpoint(self):
        """Starts all nodes again, with the endpoint "near" in place of the cluster's client vectors."""
        table = f'provider = "http"\nname = "near"\nurl = "{self.endpoints["near"].url}"\nreplace = true'
        for node in self.all:
            node.kill()
            node.config_path.write_text(node.config_path.read_text().replace(FROM_CLIENTS, table))
        self.cluster.start(DEADLINE)
        self._await_model("near")

    def _await_model(self, name):
        wait_until(lambda: all(name in str(self.ask(node, "GET /v1/cluster")["search"]["model"]) for node in self.all),
                   DEADLINE, f"the cluster has the model {name}")
