"""deploy/kubernetes: the real API server and controllers make its Pods, and these form a cluster. Needs root."""

import http.client
import json
import os
import secrets
import signal
import socket
import ssl
import subprocess
from typing import Any

from long.nemesis.network import Network
from support.certificates import certificates
from support.programs import CHECKOUT

from .checking import Checks, Failed, Json, expect, names, until
from .control_plane import ControlPlane
from .kubelet import Kubelet
from .pods import DOMAIN, Pod

MANIFESTS = CHECKOUT / "deploy" / "kubernetes"
NAMES = ["troupe-0", "troupe-1", "troupe-2"]
REPLICAS = [f"troupe-replica-{number}" for number in range(3)]
STRICTLY = "--validate=strict --warnings-as-errors"


class Run:
    def __init__(self, plane: ControlPlane) -> None:
        self.plane, self.folder = plane, plane.folder
        self.server = plane.server("server")
        self.token = secrets.token_hex(32)
        self.pods: list[Pod] = []
        self.kubelet: Kubelet | None = None  # from the repairs on
        self.shells = 0
        self.network = Network(f"k{os.getpid()}", [*NAMES, *REPLICAS, "spare"])

    def close(self) -> None:
        try:
            for pod in self.pods:
                pod.stop(signal.SIGKILL)
        finally:
            self.network.close()

    def wait_ready(self) -> None:
        for pod in self.pods:
            until(30, f"{pod.name} is ready", lambda: pod.passes("readinessProbe"))

    def ask(self, pod: Pod, line: str, body: Json | None = None, token: bool = True) -> tuple[int, Any]:
        """As a client of the Service that was sent to this Pod."""
        tls = ssl.create_default_context(cafile=self.folder / "certificates/ca.pem")
        service = pod.name.rpartition("-")[0] + ".troupe.svc"
        connection = http.client.HTTPConnection(service, pod.port("https"))
        connection.sock = tls.wrap_socket(socket.create_connection((pod.address, connection.port), 10),
                                          server_hostname=service)
        try:
            connection.request(*line.split(), None if body is None else json.dumps(body), {
                "Content-Type": "application/json", **({"Authorization": f"Bearer {self.token}"} if token else {})})
            answer = connection.getresponse()
            return answer.status, json.loads(answer.read())
        finally:
            connection.close()


CHECKS = Checks()


@CHECKS.add
def the_api_server_accepts_the_manifests_without_a_warning(run: Run) -> None:
    run.server.start()
    run.plane.start_controllers("statefulset", "serviceaccount", "disruption", "pvc-protection")
    run.plane.kubectl(f"apply {STRICTLY} --kustomize", MANIFESTS)


@CHECKS.add
def as_a_control_it_refuses_a_misspelt_field_and_a_pod_that_may_be_root(run: Run) -> None:
    text = (MANIFESTS / "statefulset.yaml").read_text(encoding="utf-8").replace("name: troupe", "name: other", 1)
    for right, wrong, said in (("podManagementPolicy", "podManagmentPolicy", "unknown field"),
                               ("runAsNonRoot: true", "runAsNonRoot: false", "PodSecurity")):
        (run.folder / "wrong.yaml").write_text(text.replace(right, wrong))
        try:
            run.plane.kubectl(f"create {STRICTLY} --dry-run=server -n troupe -f", run.folder / "wrong.yaml")
        except Failed as refusal:
            expect(said in str(refusal), refusal)
        else:
            raise Failed(f"accepted {wrong}")


@CHECKS.add
def the_controllers_make_three_pods_at_once(run: Run) -> None:
    """No kubelet reports that the first is ready, so a StatefulSet that starts them in order would stop at one."""
    pods = "/api/v1/namespaces/troupe/pods"
    until(60, "3 Pods", lambda: names(run.server.ok("GET", pods)) == NAMES)
    for name in "troupe", "troupe-peers":
        service = run.server.ok("GET", f"/api/v1/namespaces/troupe/services/{name}")["spec"]
        selector = ",".join(f"{label}={value}" for label, value in service["selector"].items())
        selected = run.server.ok("GET", pods, labelSelector=selector)
        expect(names(selected) == NAMES, f"{name} selects {names(selected)}")
        pod = selected["items"][0]["spec"]
        ports = {port["name"] for port in pod["containers"][0]["ports"]}
        expect({port["targetPort"] for port in service["ports"]} <= ports, f"the ports of {name}")
    expect(pod["subdomain"] == name and service["clusterIP"] == "None" and service["publishNotReadyAddresses"],
           "Pods that are not ready have no name")
    budget = "/apis/policy/v1/namespaces/troupe/poddisruptionbudgets/troupe"
    until(30, "the budget keeps 2 of 3", lambda: run.server.ok("GET", budget)["status"]["desiredHealthy"] == 2)


@CHECKS.add
def a_pod_without_its_peers_is_alive_and_not_ready(run: Run) -> None:
    hosts = ["troupe.troupe.svc", "troupe-replica.troupe.svc",
             *(f"{name}.troupe-peers.troupe.{DOMAIN}" for name in NAMES)]
    made = certificates(run.folder / "certificates", "node=" + ",".join(hosts))
    run.plane.kubectl("create secret generic troupe-tls -n troupe", f"--from-file=tls.crt={made}/node.pem",
                      f"--from-file=tls.key={made}/node-key.pem", f"--from-file=ca.crt={made}/ca.pem")
    run.plane.kubectl("create secret generic troupe-admin -n troupe", f"--from-literal=token={run.token}")
    run.pods = [Pod(manifest, run.server, run.network, run.folder)
                for manifest in run.server.ok("GET", "/api/v1/namespaces/troupe/pods")["items"]]
    for pod in run.pods:
        pod.resolve([])
        pod.start()
    for pod in run.pods:
        until(30, f"{pod.name} has started", lambda: pod.passes("startupProbe"))
    expect(run.pods[0].passes("livenessProbe") and not run.pods[0].passes("readinessProbe"), "the probes")


@CHECKS.add
def the_pods_form_a_cluster_once_their_names_resolve(run: Run) -> None:
    for pod in run.pods:
        pod.resolve(run.pods)
    run.wait_ready()
    status = run.pods[1].command("troupe", "status")
    until(20, "`troupe status` in a Pod says healthy",
          lambda: subprocess.run(status, capture_output=True, timeout=30, check=False).returncode == 0)
    backup = subprocess.run(run.pods[1].command("troupe", "backup", "-"), capture_output=True, timeout=60, check=False)
    expect(backup.returncode == 0, backup.stderr)


@CHECKS.add
def clients_need_the_token_of_the_secret(run: Run) -> None:
    expect(run.ask(run.pods[0], "PUT /v1/kv/greeting", {"to": "all"}, token=False)[0] == 401, "written without it")
    written = run.ask(run.pods[0], "PUT /v1/kv/greeting", {"to": "all"})
    expect(written[0] == 201, written)
    expect(run.ask(run.pods[2], "GET /v1/kv/greeting") == (200, {"to": "all"}), "another Pod reads something else")


@CHECKS.add
def etcdctl_logs_in_and_reads(run: Run) -> None:
    password = secrets.token_hex(16)
    made = run.ask(run.pods[0], "PUT /v1/users/ada", {"roles": ["admin"], "password": password})
    expect(made[0] == 200, made)
    pod = run.pods[1]
    etcdctl = ["/usr/bin/etcdctl", f"--endpoints=https://{run.pods[2].host}:{pod.port('etcd')}",
               "--cacert=/etc/troupe/tls/ca.crt", f"--user=ada:{password}"]
    for arguments, expected in (["get", "greeting"], '{"to": "all"}'), (["member", "list"], f"{pod.host}:2379"):
        done = subprocess.run(pod.command(*etcdctl, *arguments), capture_output=True, text=True, timeout=30,
                              check=False)
        expect(expected in done.stdout, done.stdout + done.stderr)


@CHECKS.add
def members_are_listed_by_name_although_they_listen_on_all_addresses(run: Run) -> None:
    listed = run.ask(run.pods[0], "POST /v3/cluster/member/list", {})[1]["members"]
    urls = sorted(url for member in listed for url in member["clientURLs"])
    expect(urls == [f"https://{pod.host}:{pod.port('https')}" for pod in run.pods], urls)


@CHECKS.add
def each_pod_comes_back_under_another_address(run: Run) -> None:
    free = "spare"
    for pod in reversed(run.pods):
        expect(pod.stop(signal.SIGTERM) == 0, f"{pod.name} did not stop cleanly: {pod.process.log(800)}")
        pod.place, free = free, pod.place
        pod.resolve(run.pods)
        pod.start()
        for other in run.pods:
            other.resolve(run.pods)
        run.wait_ready()
        expect(run.ask(pod, "GET /v1/kv/greeting") == (200, {"to": "all"}), f"{pod.name} lost the value")
