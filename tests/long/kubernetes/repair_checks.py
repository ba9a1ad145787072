"""Repairs and updates the running Pods of manifest_checks with the very commands of docs/guides/kubernetes.md."""

import contextlib
import os
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import Iterator

from support.programs import CHECKOUT

from .checking import Checks, expect, names, until
from .kubelet import PODS, Kubelet, report
from .manifest_checks import MANIFESTS, NAMES, STRICTLY, Run

CHECKS = Checks()


def documented(heading: str, block: int = 0) -> list[str]:
    """The lines of a block of commands under this heading."""
    section = (CHECKOUT / "docs/guides/kubernetes.md").read_text(encoding="utf-8").split(f"\n### {heading}\n")[1]
    return section.split("```\n")[2 * block + 1].splitlines()


def edit(file: Path, pattern: str, replacement: str) -> None:
    text, count = re.subn(pattern, replacement, file.read_text(encoding="utf-8"))
    expect(count == 1, f"{pattern} is {count} times in {file}")
    file.write_text(text, encoding="utf-8")


def own_manifests(run: Run) -> Path:
    """The operator's copy, in the directory in which the commands run."""
    return run.folder / "deploy/kubernetes"


class Shell:
    """Runs commands in the background; leaving the context interrupts them."""

    def __init__(self, run: Run, lines: list[str]) -> None:
        self.run, self.lines = run, lines
        run.shells += 1
        self.log_path = run.folder / f"shell-{run.shells}.log"
        environment = {**run.plane.environment, "PATH": f"{run.kubelet.programs}:/usr/sbin:/usr/bin"}
        with open(self.log_path, "wb") as log:
            self.process = subprocess.Popen(["bash", "-ec", "\n".join(lines)], cwd=run.folder, env=environment,
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def __enter__(self) -> "Shell":
        return self

    def __exit__(self, *_: object) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def says(self, text: str) -> None:
        def said() -> bool:
            log = self.log_path.read_text()
            expect(self.process.poll() is None, f"{self.lines} ended: {log}")
            return text in log

        self.run.kubelet.until(60, f"{self.log_path} says {text!r}", said)

    def finish(self) -> None:
        self.run.kubelet.until(180, f"the commands of {self.log_path} end", lambda: self.process.poll() is not None)
        expect(self.process.returncode == 0, f"{self.lines}: {self.log_path.read_text()[-700:]}")


def carry_out(run: Run, lines: list[str]) -> None:
    with Shell(run, lines) as shell:
        shell.finish()


def expect_whole(run: Run) -> None:
    run.kubelet.until(60, "3 Pods are ready", lambda: sum(run.kubelet.ready.values()) == 3)
    for pod in run.pods:
        expect(run.ask(pod, "GET /v1/kv/greeting") == (200, {"to": "all"}), f"{pod.name} lost the value")
    members = run.ask(run.pods[1], "GET /v1/cluster")[1]["members"]
    expect([member["id"] for member in members if member["voter"]] == NAMES, members)


@contextlib.contextmanager
def stopping_only(run: Run, *expected: str) -> Iterator[None]:
    """These Pods are stopped meanwhile, in this order, and each while both others are ready."""
    run.kubelet.stopped.clear()
    yield
    expect(run.kubelet.stopped == [(name, 2) for name in expected], f"stopped, others ready: {run.kubelet.stopped}")


def expect_calm(run: Run) -> None:
    """For two attempts of restart-pods no Pod is stopped, and the cluster takes writes."""
    end = time.monotonic() + 5
    with stopping_only(run):
        run.kubelet.until(30, "5 s pass", lambda: time.monotonic() > end)
    written = run.ask(run.pods[1], "PUT /v1/kv/meanwhile", {})
    expect(written[0] in (200, 201), written)


@CHECKS.add
def as_a_control_a_rolling_update_deletes_a_ready_pod_while_another_is_down(run: Run) -> None:
    """These Pods do not run. Afterwards the manifests are applied over that StatefulSet, as in an upgrade."""
    copy, pods = shutil.copytree(MANIFESTS, run.folder / "control"), "/api/v1/namespaces/control/pods"
    edit(copy / "kustomization.yaml", "namespace: troupe", "namespace: control")
    edit(copy / "statefulset.yaml", r"  updateStrategy:.*\n(    .*\n)*", "")
    run.plane.kubectl(f"apply {STRICTLY} --kustomize", copy)
    until(60, "3 Pods", lambda: names(run.server.ok("GET", pods)) == NAMES)
    for name in NAMES:
        report(run.server, f"{pods}/{name}", ready=name != "troupe-0")
    before = run.server.ok("GET", f"{pods}/troupe-2")["metadata"]["uid"]
    edit(copy / "kustomization.yaml", "newTag: .*", "newTag: next")
    run.plane.kubectl(f"apply {STRICTLY} --kustomize", copy)
    until(30, "troupe-2 is deleted",
          lambda: before not in [pod["metadata"]["uid"] for pod in run.server.ok("GET", pods)["items"]])
    shutil.copy(MANIFESTS / "statefulset.yaml", copy)
    run.plane.kubectl(f"apply {STRICTLY} --kustomize", copy)


@CHECKS.add
def a_pod_whose_volume_is_lost_is_repaired_as_documented(run: Run) -> None:
    shutil.copytree(MANIFESTS, own_manifests(run))
    run.kubelet = Kubelet(run.server, run.network, run.pods)
    expect_whole(run)
    volume = run.pods[0].volume
    with stopping_only(run, "troupe-0"):
        carry_out(run, documented("Repairing a Pod"))
        expect_whole(run)
    expect(run.pods[0].volume != volume, "it has its former volume")


@CHECKS.add
def until_it_is_replaced_it_is_alive_and_not_ready_and_names_the_command(run: Run) -> None:
    with stopping_only(run, "troupe-0"):
        carry_out(run, documented("Repairing a Pod")[:-1])
        pod = run.kubelet.until(60, "a new troupe-0", lambda: run.kubelet.pod("troupe-0"))

        def waits() -> bool:
            expect(pod.process.running(), f"troupe-0 exited: {pod.process.log(800)}")
            return "troupe member replace troupe-0" in pod.process.log()

        run.kubelet.until(60, "its log names the command", waits)
    expect(pod.passes("startupProbe") and pod.passes("livenessProbe"), "it would be restarted")
    expect(not pod.passes("readinessProbe"), "it would get requests")

    def is_noticed() -> bool:
        """For two seconds the leader still counts the former troupe-0."""
        status = run.ask(run.pods[1], "GET /v1/cluster")[1]
        return "troupe member replace troupe-0" in status.get("leader_health", status["health"])["summary"]

    run.kubelet.until(30, "the status names the command", is_noticed)


@CHECKS.add
def meanwhile_a_drain_takes_no_other_pod(run: Run) -> None:
    budget = "/apis/policy/v1/namespaces/troupe/poddisruptionbudgets/troupe"
    run.kubelet.until(30, "the budget counts 2", lambda: run.server.ok("GET", budget)["status"]["currentHealthy"] == 2)
    refused = run.server.send("POST", f"{PODS}/troupe-2/eviction",
                              {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "troupe-2"}})
    expect(refused[0] == 429, refused)


@CHECKS.add
def an_update_waits_for_the_repair_and_then_takes_one_pod_at_a_time(run: Run) -> None:
    edit(own_manifests(run) / "kustomization.yaml", "newTag: .*", "newTag: next")
    replace = documented("Repairing a Pod")[-1]
    with Shell(run, documented("Updating")) as update:
        with stopping_only(run):
            update.says("troupe member replace troupe-0")
        expect_calm(run)
        # As after an interrupted repair: Kubernetes counts three healthy Pods, and only two of them vote.
        with stopping_only(run):
            carry_out(run, [replace + " --learner"])
            run.kubelet.until(60, "the learner is ready", lambda: run.kubelet.ready["troupe-0"])
        expect_calm(run)
        with stopping_only(run, *NAMES):
            carry_out(run, [replace])
            update.finish()
    expect_whole(run)
    images = [pod.container["image"] for pod in run.pods]
    expect(all(image.endswith(":next") for image in images), images)


@CHECKS.add
def a_faulty_update_stops_at_one_pod_and_is_taken_back_as_documented(run: Run) -> None:
    settings = own_manifests(run) / "cluster.toml"
    edit(settings, "heartbeat =", "haertbeat =")
    with Shell(run, documented("Updating")) as update:
        with stopping_only(run, "troupe-0"):
            update.says("troupe-0 is not ready yet")
            run.kubelet.until(60, "troupe-0 exits",
                              lambda: (pod := run.kubelet.pod("troupe-0")) and not pod.process.running())
        expect_calm(run)
    edit(settings, "haertbeat =", "heartbeat =")
    with stopping_only(run, "troupe-0", *NAMES):
        carry_out(run, documented("Updating", block=1))
    expect_whole(run)
