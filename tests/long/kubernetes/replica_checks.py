"""Scales the read replicas of the running Pods, as docs/guides/kubernetes.md says."""

import itertools
from typing import Callable

from .checking import Checks, expect, names
from .kubelet import PODS
from .manifest_checks import REPLICAS, STRICTLY, Run
from .repair_checks import carry_out, documented, edit, expect_whole, own_manifests

CHECKS = Checks()
NUMBERS = itertools.count()


def write_until(run: Run, what: str, condition: Callable[[], bool]) -> None:
    """No write may fail, and each ready replica must find it at once."""
    def after_a_write() -> bool:
        word = f"word{next(NUMBERS)}"
        try:
            written = run.ask(run.pods[0], f"PUT /v1/kv/{word}", {"text": word})
            expect(written[0] == 201, written)
            for name in filter(run.kubelet.ready.get, REPLICAS):
                status, found = run.ask(run.kubelet.pod(name), f"GET /v1/search?q={word}&typos=false")
                expect(status == 200 and word in [hit["key"] for hit in found["hits"]], f"{name}, {word}: {found}")
        except OSError as error:  # `until` would try again
            expect(False, error)
        return condition()

    run.kubelet.until(90, what, after_a_write)


def scale(run: Run, count: int) -> None:
    def is_reached() -> bool:
        members = run.ask(run.pods[0], "GET /v1/cluster")[1]["members"]
        ready = list(filter(run.kubelet.ready.get, REPLICAS))
        return [member["id"] for member in members if not member["voter"]] == ready == REPLICAS[:count]

    run.plane.kubectl(documented("Read replicas")[-1].removeprefix("kubectl").replace("=3", f"={count}"))
    write_until(run, f"{count} replicas are members, and ready", is_reached)
    writes = itertools.count()
    write_until(run, "more writes", lambda: next(writes) == 20)


@CHECKS.add
def three_read_replicas_join_under_writes_and_find_each_of_them(run: Run) -> None:
    edit(own_manifests(run) / "cluster.toml", "allow = true", 'allow = true\nremove_after = "10s"')
    carry_out(run, documented("Updating"))
    expect_whole(run)
    edit(own_manifests(run) / "kustomization.yaml", "# - read-replicas", "- read-replicas")
    run.plane.kubectl(f"apply {STRICTLY} --kustomize", own_manifests(run))
    scale(run, 3)
    expect(run.ask(run.kubelet.pod(REPLICAS[0]), "GET /v1/kv/greeting", token=False)[0] == 401, "open to all")


@CHECKS.add
def they_have_a_service_of_their_own_and_applying_keeps_their_number(run: Run) -> None:
    for name, expected in ("troupe", set()), ("troupe-replica", set(REPLICAS)):
        labels = run.server.ok("GET", f"/api/v1/namespaces/troupe/services/{name}")["spec"]["selector"]
        selected = names(run.server.ok("GET", PODS, labelSelector=",".join(map("=".join, labels.items()))))
        expect(len(selected) == 3 and set(selected) & set(REPLICAS) == expected, selected)
    carry_out(run, documented("Read replicas")[:1])
    count = run.plane.kubectl("-n troupe get statefulset troupe-replica -o jsonpath={.spec.replicas}")
    expect(count == "3", count)


@CHECKS.add
def they_are_removed_and_one_returns_on_its_old_volume(run: Run) -> None:
    volume = run.kubelet.pod(REPLICAS[0]).volume
    scale(run, 0)
    scale(run, 1)
    expect(run.kubelet.pod(REPLICAS[0]).volume == volume, "it has a new volume")
