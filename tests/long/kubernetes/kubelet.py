"""Stands in for scheduler and kubelet: starts and stops Pods as the API server wants, and reports their readiness.

It acts only while a check waits in `until`. A container that exits stays down.
"""

import http.client
import shlex
import signal
from typing import Any, Callable

from long.nemesis.network import Network

from .checking import Json, expect, until
from .control_plane import ApiServer
from .pods import Pod

PODS = "/api/v1/namespaces/troupe/pods"
# `kubectl exec` needs a real kubelet. Everything else goes to the real kubectl.
KUBECTL = """#!/bin/sh
if [ "$3" = exec ] && [ "$5" = -- ]; then
  entry="$(dirname "$0")/$4"
  [ -e "$entry" ] || {{ echo "error: $4 does not run" >&2; exit 1; }}
  shift 5
  exec sh "$entry" "$@"
fi
exec {real} "$@"
"""


def report(server: ApiServer, pod: str, ready: bool) -> None:
    """`pod`: its path in the API."""
    server.ok("PATCH", f"{pod}/status",
              {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": str(ready)}]}})


class Kubelet:
    """`pods` run already; the list is kept up to date."""

    def __init__(self, server: ApiServer, network: Network, pods: list[Pod]) -> None:
        self.server, self.network, self.pods = server, network, pods
        self.folder = server.plane.folder
        self.places = {pod.name: pod.place for pod in pods}
        self.ready: dict[str, bool] = {}  # as last reported
        self.stopped: list[tuple[str, int]] = []  # each Pod, and how many others were ready then
        self.programs = self.folder / "programs"  # for PATH
        self.programs.mkdir()
        (self.programs / "kubectl").write_text(KUBECTL.format(real=shlex.quote(str(server.plane.programs / "kubectl"))))
        (self.programs / "kubectl").chmod(0o755)
        for pod in pods:
            self._bind(pod)

    def pod(self, name: str) -> Pod | None:
        return next((pod for pod in self.pods if pod.name == name), None)

    def until(self, seconds: float, what: str, condition: Callable[[], Any]) -> Any:
        def after_a_turn() -> Any:
            self._turn()
            return condition()

        return until(seconds, what, after_a_turn)

    def _turn(self) -> None:
        for manifest in self.server.ok("GET", PODS)["items"]:
            pod = self.pod(manifest["metadata"]["name"])
            if not pod:
                self._start(manifest)
            elif "deletionTimestamp" in manifest["metadata"]:
                self._remove(pod)
            else:
                expect(pod.metadata["uid"] == manifest["metadata"]["uid"], f"{pod.name} was deleted by force")
                self._probe(pod)

    def _bind(self, pod: Pod) -> None:
        """Only a Pod on a machine is given time to stop, and keeps its claim from being deleted."""
        self.server.ok("POST", f"{PODS}/{pod.name}/binding",
                       {"metadata": {"name": pod.name}, "target": {"name": f"machine-of-{pod.name}"}})
        (self.programs / pod.name).write_text(f'exec {shlex.join(pod.command())} "$@"\n')

    def _start(self, manifest: Json) -> None:
        pod = Pod(manifest, self.server, self.network, self.folder)
        pod.place = self.places.get(pod.name, pod.name)
        self.pods.append(pod)
        self.pods.sort(key=lambda other: other.name)
        self._bind(pod)
        for other in self.pods:
            other.resolve(self.pods)
        pod.start()

    def _remove(self, pod: Pod) -> None:
        self.ready.pop(pod.name, None)
        self.stopped.append((pod.name, sum(self.ready.values())))
        (self.programs / pod.name).unlink()
        expect(pod.stop(signal.SIGTERM) in (0, None), f"{pod.name} did not stop cleanly: {pod.process.log(800)}")
        self.pods.remove(pod)
        self.server.ok("DELETE", f"{PODS}/{pod.name}", gracePeriodSeconds=0)

    def _probe(self, pod: Pod) -> None:
        try:
            ready = pod.process.running() and pod.passes("readinessProbe")
        except (OSError, http.client.HTTPException):
            ready = False  # it does not listen yet
        if self.ready.get(pod.name) != ready:
            report(self.server, f"{PODS}/{pod.name}", ready)
            self.ready[pod.name] = ready
