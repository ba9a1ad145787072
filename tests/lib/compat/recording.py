"""What is kept of a release in releases/VERSION, and the ways in which a node is started from it.

  data.tar.xz    a data directory, a backup, and setup.json with the settings of the node and the tokens of its users
  OPENING.jsonl  for each of OPENINGS, requests and what the release answered, in their order

These are of basic_data.py. The directories `indexed` (from 0.3.0 on), `tuned` (from 0.4.0 on) and `agents` (from 0.5.0
on) have the same files for indexed_data.py, tuned_data.py and agent_data.py.
"""

import contextlib
import json
import pathlib
import subprocess
import tarfile

from support.cluster import Cluster
from support.deadline import wait_until
from support.programs import program

from .answers import differences, send

RELEASES = pathlib.Path(__file__).resolve().parent / "releases"
OPENINGS = ("data-directory", "backup-as-new-cluster", "backup-into-running-cluster")

# Answers that were wrong: request line -> (words of its entry in CHANGELOG.md, the right answer).
CORRECTIONS = {
    "PATCH /v1/kv/t": ("PATCH /v1/kv/{key}", {"status": 415, "headers": {}, "body": {"status": 415}}),
    "PUT /v1/kv/fragment": ("Content-Range", {"status": 400, "headers": {}, "body": {"status": 400}}),
}


def troupe(build, *arguments):
    command = [program("troupe", build=build), *map(str, arguments)]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, f"{' '.join(command)}: exit code {done.returncode}\n{done.stdout}{done.stderr}"


def start_empty(cluster):
    """Starts a new cluster of one node, and waits until it has its newest feature level and its embedding model."""
    (node,) = cluster.start().nodes

    def settled():
        status = node.status()
        return status["search"]["model"] and status["feature_level"] == status["members"][0]["known_feature_level"]

    wait_until(settled, 30, "the feature level and the embedding model")


@contextlib.contextmanager
def started(release, opening, folder, build=None):
    """Yields a node of `build` that has the data of the release, and the tokens of its users.

    The node's log is cluster/n1.log in `folder`.
    """
    with tarfile.open(release / "data.tar.xz") as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)
        archive.extractall(folder)
    setup = json.loads((folder / "setup.json").read_text())
    with Cluster(folder / "cluster", size=1, settings=setup["settings"], build=build) as cluster:
        (node,) = cluster.nodes
        peer = f"127.0.0.1:{node.peer_port}"
        if opening == "data-directory":
            (folder / "data").rename(node.data_dir)
            cluster.start()
        elif opening == "backup-as-new-cluster":
            troupe(build, "restore", "--snapshot", folder / "backup.snap", "--new-dir", node.data_dir,
                   "--node", node.id, "--peer", peer, "--http", node.address, "--ignore-running")
            cluster.start()
        else:
            start_empty(cluster)
            troupe(build, "--endpoints", peer, "restore", folder / "backup.snap")
        yield node, setup["tokens"]


@contextlib.contextmanager
def opened(release, opening, folder, build=None):
    """Yields a function that sends a request to the node of started()."""
    with started(release, opening, folder, build) as (node, tokens):
        yield lambda request: send(node.http_port, request, tokens)


def exchanges(release, opening):
    """[{"request", "answer"}], with the corrections."""
    found = [json.loads(line) for line in (release / f"{opening}.jsonl").read_text(encoding="utf-8").splitlines()]
    for exchange in found:
        if correction := CORRECTIONS.get(exchange["request"]["line"]):
            exchange["answer"] = correction[1]
    return found


def replay(recorded, ask):
    """Sends the requests of these exchanges; a line for each difference."""
    return [f"request {number}, {exchange['request']['line']}: {line}"
            for number, exchange in enumerate(recorded, 1)
            for line in differences(exchange["request"], exchange["answer"], ask(exchange["request"]))]
