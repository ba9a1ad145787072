"""What is kept of a release in releases/VERSION, and the ways in which nodes are started from it.

  data.tar.xz    a data directory, a backup, and setup.json with the settings of the node and the tokens of its users
  OPENING.jsonl  for each of OPENINGS that was recorded, requests and what the release answered, in their order

Each data set of record.py has these files in a directory of its own. The archive of a cluster has a data directory for
each node, and its setup.json has their ports.
"""

import contextlib
import json
import re
import pathlib
import subprocess
import tarfile

from support.cluster import Cluster
from support.deadline import wait_until
from support.programs import program

from .answers import differences, send

RELEASES = pathlib.Path(__file__).resolve().parent / "releases"
RECORDED_BEGIN = 1 << 40  # The recorded releases began a restored cluster there, and later ones begin at the time.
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
    return done.stdout


def wait_level_and_model(node):
    """Waits until the cluster has an embedding model, and the newest feature level if the release has levels."""
    def settled():
        status = node.status()
        known = status["members"][0].get("known_feature_level")
        return status["search"]["model"] and status.get("feature_level") == known

    wait_until(settled, 30, "the feature level and the embedding model")


def start_empty(cluster):
    """Starts a new cluster, and waits until it has its newest feature level and its embedding model."""
    for node in cluster.start().nodes:
        wait_level_and_model(node)


def upgraded(settings):
    """The settings of a release, after the steps that CHANGELOG.md asks of its operator."""
    embedding = {"provider" if name == "maker" else name: value for name, value in settings["embedding"].items()}
    return {**settings, "embedding": embedding}


@contextlib.contextmanager
def unpacked(release, folder, build=None):
    """Yields a cluster of `build` that has the settings of the release and is not started, and the users' tokens.

    The log of its first node is cluster/n1.log in `folder`.
    """
    with tarfile.open(release / "data.tar.xz") as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)
        archive.extractall(folder)
    setup = json.loads((folder / "setup.json").read_text())
    settings = setup["settings"] if build else upgraded(setup["settings"])
    with Cluster(folder / "cluster", size=1, ports=setup.get("ports"), settings=settings, build=build) as cluster:
        yield cluster, setup["tokens"]


def archived_name(node):
    """The name of the node's data directory in data.tar.xz."""
    return "data" if len(node.cluster.nodes) == 1 else node.id


def take_data_directories(cluster, folder):
    for node in cluster.nodes:
        (folder / archived_name(node)).rename(node.data_dir)


@contextlib.contextmanager
def started(release, opening, folder, build=None):
    """Yields a running node of unpacked() that has the data of the release, and the tokens of its users."""
    with unpacked(release, folder, build) as (cluster, tokens):
        node = cluster.nodes[0]
        peer = f"127.0.0.1:{node.peer_port}"
        if opening == "data-directory":
            take_data_directories(cluster, folder)
            cluster.start()
        elif opening == "backup-as-new-cluster":
            troupe(build, "restore", "--snapshot", folder / "backup.snap", "--new-dir", node.data_dir,
                   "--node", node.id, "--peer", peer, "--http", node.address, "--ignore-running")
            cluster.start()
        else:
            start_empty(cluster)
            confirmed = ["--expose-keys"] if "--expose-keys" in troupe(build, "restore", "--help") else []
            troupe(build, "--endpoints", peer, "restore", folder / "backup.snap", *confirmed)
        yield node, tokens


def asking(node, tokens):
    """A function that sends a request to the node. A restored node's revisions count from RECORDED_BEGIN."""
    record = node.data_dir / "recoveries.log"
    begin = int(re.findall(r"begins_at=(\d+)", record.read_text())[-1]) if record.exists() else RECORDED_BEGIN

    def as_recorded(number):
        offset = int(number[0]) - begin
        return str(RECORDED_BEGIN + offset) if 0 <= offset < 1000 else number[0]

    def answer(request):
        return json.loads(re.sub(r"\d{13,}", as_recorded, json.dumps(send(node.http_port, request, tokens))))

    return answer


@contextlib.contextmanager
def opened(release, opening, folder, build=None):
    """Yields a function that sends a request to the node of started()."""
    with started(release, opening, folder, build) as (node, tokens):
        yield asking(node, tokens)


def upgraded_request(request):
    """A recorded request, after the steps that CHANGELOG.md asks of its sender."""
    if request["line"] == "POST /v1/touch" and not (body := json.loads(request["body"])).keys() & {"ttl", "lease"}:
        return {**request, "body": json.dumps({**body, "ttl": "never"})}
    if request["line"].partition(" ")[2].startswith(("/v1/roles", "/v1/users", "/v1/collections")):
        return {**request, "varies": [*request.get("varies", []), "etag", "etags"]}
    return request


def exchanges(release, opening):
    """[{"request", "answer"}], with the corrections."""
    found = [json.loads(line) for line in (release / f"{opening}.jsonl").read_text(encoding="utf-8").splitlines()]
    for exchange in found:
        exchange["request"] = upgraded_request(exchange["request"])
        if correction := CORRECTIONS.get(exchange["request"]["line"]):
            exchange["answer"] = correction[1]
    return found


def replay(recorded, ask):
    """Sends the requests of these exchanges; a line for each difference."""
    return [f"request {number}, {exchange['request']['line']}: {line}"
            for number, exchange in enumerate(recorded, 1)
            for line in differences(exchange["request"], exchange["answer"], ask(exchange["request"]))]
