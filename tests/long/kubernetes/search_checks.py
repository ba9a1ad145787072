"""What Kubernetes stores can be searched, and Secrets cannot."""

import base64
import json
from urllib.parse import quote, urlencode

from support.cluster import Cluster
from support.embedding_endpoint import Endpoint

from .checking import PLAYS, PLAYS_DEFINITION, Checks, config_map, expect, play, until
from .control_plane import ControlPlane

SECRET = "/registry/secrets/default/login"
PASSWORD = "swordfish"


class Run:
    def __init__(self, cluster: Cluster, plane: ControlPlane, endpoint: Endpoint) -> None:
        self.cluster, self.plane, self.endpoint = cluster, plane, endpoint
        self.server = plane.server("json", "--storage-media-type=application/json")

    def search(self, **parameters: str) -> list[str]:
        """The keys that are found, which must be the same on all nodes."""
        found = []
        for node in self.cluster.nodes:
            target = "/v1/search?" + urlencode({"limit": 100, "vectors": "wait", "timeout": "20s", **parameters})
            answer = node.request("GET", target, timeout=30)
            expect(answer.status == 200, answer)
            found.append(sorted(hit["key"] for hit in answer.json()["hits"]))
        expect(found[0] == found[1] == found[2], found)
        return found[0]

    def finds(self, keys: list[str], **parameters: str) -> None:
        found = self.search(**parameters)
        expect(found == keys, f"{parameters}: {found}")

    def endpoint_saw_the_password(self) -> bool:
        sent = json.dumps([request.body for request in self.endpoint.requests])
        return PASSWORD in sent or base64.b64encode(PASSWORD.encode()).decode() in sent


CHECKS = Checks()


@CHECKS.add
def an_api_server_that_stores_json_becomes_ready(run: Run) -> str:
    return run.server.start()


@CHECKS.add
def built_in_kinds_are_found_by_words_and_fields(run: Run) -> None:
    maps = "/api/v1/namespaces/default/configmaps"
    run.server.ok("POST", maps, config_map("motd", text="The lighthouse is closed for repairs"))
    run.plane.kubectl("create deployment web --image=nginx:1.27 --replicas=5")
    run.plane.kubectl("create deployment cache --image=redis:7 --replicas=1")
    run.finds(["/registry/configmaps/default/motd"], q="lighthouse repair")
    run.finds(["/registry/deployments/default/web"], filter="spec.replicas>3")
    run.finds(["/registry/deployments/default/cache"], q="redis")
    run.server.ok("DELETE", maps + "/motd")
    run.finds([], q="lighthouse")


@CHECKS.add
def custom_resources_are_found(run: Run) -> None:
    run.plane.kubectl("create --validate=false -f -", given=PLAYS_DEFINITION)
    until(30, "the new kind", lambda: run.server.send("GET", PLAYS)[0] == 200)
    run.server.ok("POST", PLAYS, play("hamlet", acts=5, place="Elsinore"))
    run.finds(["/registry/check.example/plays/hamlet"], q="elsinore", filter="spec.acts=5")
    expect(any("Elsinore" in text for text in run.endpoint.embedded()), "it was not embedded")


@CHECKS.add
def secrets_reach_no_index_and_no_embedding_endpoint(run: Run) -> None:
    # `kubectl apply` also keeps the password as plain text, in the metadata.
    run.plane.kubectl("apply --validate=false -f -", given={
        "apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"}, "stringData": {"password": PASSWORD}})
    run.finds([], q=PASSWORD)
    run.finds([], q="*", prefix="/registry/secrets/")
    run.finds([], q="login", mode="semantic", prefix="/registry/secrets/")
    expect(not run.endpoint_saw_the_password(), "the endpoint got the Secret")


@CHECKS.add
def as_a_control_a_copy_under_another_prefix_reaches_both(run: Run) -> None:
    node, copy = run.cluster.nodes[0], "/registry/check.example/copy"
    stored = node.request("GET", "/v1/kv/" + quote(SECRET, safe=""))
    written = node.request("PUT", "/v1/kv/" + quote(copy, safe=""), stored.body,
                           {"Content-Type": stored.headers["Content-Type"]})
    expect((stored.status, written.status) == (200, 201), (stored, written))
    run.finds([copy], q=PASSWORD)
    expect(run.endpoint_saw_the_password(), "the endpoint did not get the copy")
