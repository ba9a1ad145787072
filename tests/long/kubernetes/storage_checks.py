"""23 checks of what Kubernetes needs of its store, through two API servers. Later ones build on earlier ones."""

import re
import subprocess
import time

from support.cluster import Cluster

from .checking import PLAYS, PLAYS_DEFINITION, Checks, Json, at_once, config_map, expect, names, play, until, version
from .control_plane import ControlPlane, stop

COMPACTION_SECONDS = 10  # a revision stays readable for one to two of these
EVENT_SECONDS = 5
MAPS = "/api/v1/namespaces/check/configmaps"
PAGED = "/api/v1/namespaces/paged/configmaps"
EVENTS = "/api/v1/namespaces/check/events"  # never cached: each read and watch reaches the store


class Run:
    old: Json  # the first page of an early list, for the checks of compaction
    controllers: subprocess.Popen

    def __init__(self, cluster: Cluster, plane: ControlPlane) -> None:
        self.cluster, self.plane = cluster, plane
        flags = (f"--etcd-compaction-interval={COMPACTION_SECONDS}s", f"--event-ttl={EVENT_SECONDS}s",
                 "--delete-collection-workers=8")
        self.cached = plane.server("cached", *flags)
        self.direct = plane.server("direct", *flags, "--watch-cache=false")  # all reads and watches reach the store


CHECKS = Checks()


@CHECKS.add
def the_api_server_becomes_ready(run: Run) -> str:
    return run.cached.start()


@CHECKS.add
def a_second_one_without_a_cache_becomes_ready(run: Run) -> str:
    return run.direct.start()


@CHECKS.add
def kubectl_creates_namespaces_and_a_config_map(run: Run) -> None:
    for line in "namespace check", "namespace paged", "configmap first -n check --from-literal=a=1":
        run.plane.kubectl("create " + line)
    expect(run.direct.ok("GET", MAPS + "/first")["data"] == {"a": "1"}, "the other server reads other data")
    run.old = run.direct.ok("GET", "/api/v1/namespaces", limit=1)


@CHECKS.add
def creating_twice_and_stale_writes_are_conflicts(run: Run) -> None:
    made = run.cached.ok("POST", MAPS, config_map("stale", a="1"))
    expect(run.direct.send("POST", MAPS, config_map("stale"))[0] == 409, "created twice")
    changed = run.direct.ok("PUT", MAPS + "/stale", {**made, "data": {"a": "2"}})
    expect(version(changed) > version(made), "the version did not grow")
    expect(version(run.cached.ok("GET", MAPS + "/stale")) == version(changed), "a read has another version")
    expect(run.cached.send("PUT", MAPS + "/stale", {**made, "data": {"a": "3"}})[0] == 409, "stale update")
    stale = {"preconditions": {"resourceVersion": str(version(made))}}
    expect(run.cached.send("DELETE", MAPS + "/stale", stale)[0] == 409, "stale delete")


@CHECKS.add
def concurrent_patches_through_both_servers_lose_nothing(run: Run) -> None:
    run.cached.ok("POST", MAPS, config_map("shared"))
    answers = at_once(lambda i: (run.cached, run.direct)[i % 2].ok(
        "PATCH", MAPS + "/shared", {"data": {f"k{i}": "v"}}), range(60))
    expect(len(run.direct.ok("GET", MAPS + "/shared")["data"]) == 60, "a patch was lost")
    expect(len(set(map(version, answers))) == 60, "two writes have one version")


@CHECKS.add
def a_list_without_a_limit_has_all_1100_objects(run: Run) -> None:
    at_once(lambda i: run.cached.ok("POST", PAGED, config_map(f"m{i:04}")), range(1100))
    for server in run.direct, run.cached:
        found = names(server.ok("GET", PAGED))
        expect(found == [f"m{i:04}" for i in range(1100)], f"{server.name}: {len(found)} objects")


@CHECKS.add
def pages_show_one_revision_and_count_the_rest(run: Run) -> None:
    page = run.direct.ok("GET", PAGED, limit=300)
    first, found = version(page), names(page)
    run.direct.ok("DELETE", PAGED + "/m1000")
    for name in "m0700a", "m0700b":
        run.direct.ok("POST", PAGED, config_map(name))
    while token := page["metadata"].get("continue"):
        left = page["metadata"].get("remainingItemCount")
        expect(left == 1100 - len(found), f"{left} said to remain after {len(found)} of 1100")
        page = run.direct.ok("GET", PAGED, limit=300, **{"continue": token})
        expect(version(page) == first, "the version changed between pages")
        found += names(page)
    expect(found == [f"m{i:04}" for i in range(1100)], f"{len(found)} objects, or not those of the first page's time")
    listed = run.plane.kubectl("get configmaps -n paged --chunk-size=250 -o name").split()
    expect(len(listed) == 1101, f"kubectl's pages have {len(listed)} objects")


@CHECKS.add
def a_list_at_an_old_version_shows_the_past(run: Run) -> None:
    made = run.direct.ok("POST", MAPS, config_map("past", a="old"))
    run.direct.ok("PATCH", MAPS + "/past", {"data": {"a": "new"}})
    listed = run.direct.ok("GET", MAPS, resourceVersion=version(made), resourceVersionMatch="Exact")
    items = [{**item, "kind": "ConfigMap", "apiVersion": "v1"} for item in listed["items"]]
    expect(made in items, "not the old value")


@CHECKS.add
def a_list_at_a_future_version_is_refused_at_once(run: Run) -> None:
    future, began = version(run.direct.ok("GET", MAPS, limit=1)) + 10**6, time.monotonic()
    status, answer = run.direct.send("GET", MAPS, resourceVersion=future, resourceVersionMatch="Exact")
    expect(status == 504 and "Too large resource version" in answer["message"], f"{status} {answer}")
    expect(time.monotonic() - began < 3, "the store waited for the revision")


@CHECKS.add
def watches_show_changes_live_and_from_the_past(run: Run) -> None:
    begin = version(run.direct.ok("GET", MAPS, limit=1))
    only = {"resourceVersion": begin, "fieldSelector": "metadata.name=seen"}
    watches = [run.cached.watch(MAPS, **only), run.direct.watch(MAPS, **only)]
    for _ in range(2):  # created again after a delete, it must be ADDED again
        run.cached.ok("POST", MAPS, config_map("seen", a="1"))
        run.cached.ok("PATCH", MAPS + "/seen", {"data": {"a": "2"}})
        run.cached.ok("DELETE", MAPS + "/seen")
    for take in *watches, run.direct.watch(MAPS, **only):
        seen = [take() for _ in range(2)]
        expect(seen[1]["type"] == "MODIFIED", seen[1])
        seen += [take() for _ in range(4)]
        kinds = [(e["type"], e["object"].get("data", {}).get("a")) for e in seen]
        expect(kinds == [("ADDED", "1"), ("MODIFIED", "2"), ("DELETED", "2")] * 2, kinds)
        versions = [version(e["object"]) for e in seen]
        expect(versions == sorted(set(versions)), versions)


@CHECKS.add
def a_watch_with_a_selector_sees_an_object_enter_and_leave(run: Run) -> None:
    made = run.direct.ok("POST", MAPS, config_map("labelled"))
    take = run.direct.watch(MAPS, resourceVersion=version(made), labelSelector="colour=red")
    for colour, kind in ("red", "ADDED"), ("blue", "DELETED"):
        run.direct.ok("PATCH", MAPS + "/labelled", {"metadata": {"labels": {"colour": colour}}})
        seen = take()
        expect(seen["type"] == kind, seen)


@CHECKS.add
def the_cache_is_never_behind_an_answered_write(run: Run) -> None:
    def write_and_list(i: int) -> None:
        name = f"fresh{i}"
        made = run.direct.ok("POST", MAPS, config_map(name))
        listed = run.cached.ok("GET", MAPS)
        expect(name in names(listed) and version(listed) >= version(made), f"{name} is missing")

    at_once(write_and_list, range(80))


@CHECKS.add
def a_list_of_a_quiet_kind_does_not_wait(run: Run) -> str:
    """A store that claims etcd 3.4.31 or 3.5.13 has to answer progress requests, or each list takes 3 s."""
    slowest = 0.0
    for i in range(5):
        made = run.direct.ok("PATCH", MAPS + "/first", {"data": {"a": f"quiet{i}"}})
        began = time.monotonic()
        expect(version(run.cached.ok("GET", "/api/v1/secrets")) >= version(made), "the list is behind")
        slowest = max(slowest, time.monotonic() - began)
    expect(slowest < 2.5, f"{slowest:.1f} s")
    from_cache = run.cached.metric("apiserver_watch_cache_consistent_read_total", '"secrets"', 'success="true"')
    expect(from_cache, "not served from the cache: is the version in Status too old?")
    return f"at most {slowest * 1000:.0f} ms"


@CHECKS.add
def objects_of_one_mib_pass_and_a_list_of_six(run: Run) -> None:
    big = "x" * 1_040_000
    path = "/api/v1/namespaces/default/configmaps"
    for i in range(6):
        made = run.cached.ok("POST", path, config_map(f"big{i}", a=big))
    take = run.direct.watch(path, resourceVersion=version(made), fieldSelector="metadata.name=big5")
    run.cached.ok("PATCH", path + "/big5", {"data": {"b": "1"}})
    expect(take()["object"].get("data") == {"a": big, "b": "1"}, "the event differs")
    listed = run.direct.ok("GET", path)["items"]
    expect(sum(item["data"].get("a") == big for item in listed) == 6, "the list differs")


@CHECKS.add
def a_custom_resource_is_defined_written_and_removed(run: Run) -> None:
    run.plane.kubectl("create --validate=false -f -", given=PLAYS_DEFINITION)
    for server in run.cached, run.direct:
        until(30, "the new kind", lambda: server.send("GET", PLAYS)[0] == 200)
    run.cached.ok("POST", PLAYS, play("hamlet", acts=5))
    expect(run.direct.ok("GET", PLAYS + "/hamlet")["spec"] == {"acts": 5}, "the object differs")
    run.plane.kubectl("delete crd plays.check.example --timeout=40s")
    until(20, "the kind goes", lambda: run.direct.send("GET", PLAYS + "/hamlet")[0] == 404)


@CHECKS.add
def events_expire_with_their_lease_and_watchers_are_told(run: Run) -> None:
    take, began = run.cached.watch(EVENTS, resourceVersion=version(run.cached.ok("GET", EVENTS))), time.monotonic()
    pod = {"kind": "Pod", "name": "p", "namespace": "check"}
    for i in range(3):
        run.cached.ok("POST", EVENTS, {"metadata": {"name": f"e{i}"}, "involvedObject": pod})
    seen = [take(EVENT_SECONDS + 10) for _ in range(6)]
    waited = time.monotonic() - began
    kinds = sorted((e["type"], e["object"].get("metadata", {}).get("name")) for e in seen)
    expect(kinds == [(kind, f"e{i}") for kind in ("ADDED", "DELETED") for i in range(3)], kinds)
    expect(waited >= EVENT_SECONDS, f"gone after {waited:.1f} s")
    expect(not run.direct.ok("GET", EVENTS)["items"], "still listed")


@CHECKS.add
def controllers_elect_a_leader_and_turn_a_deployment_into_pods(run: Run) -> None:
    run.controllers = run.plane.start_controllers("deployment", "replicaset", "serviceaccount", "namespace",
                                                  "garbagecollector")
    run.plane.kubectl("create deployment web -n check --image=none --replicas=3")
    pods = "/api/v1/namespaces/check/pods"
    until(60, "3 pods", lambda: len(run.direct.ok("GET", pods)["items"]) == 3)
    run.plane.kubectl("scale deployment web -n check --replicas=10")
    until(30, "10 pods", lambda: len(run.direct.ok("GET", pods)["items"]) == 10)


@CHECKS.add
def deleting_cascades_to_pods_and_through_a_namespace(run: Run) -> None:
    run.plane.kubectl("delete deployment web -n check")
    until(60, "no pods", lambda: not run.direct.ok("GET", "/api/v1/namespaces/check/pods")["items"])
    run.plane.kubectl("delete namespace paged --timeout=80s")
    expect(not run.direct.ok("GET", PAGED)["items"], "objects outlived their namespace")
    stop(run.controllers)


@CHECKS.add
def after_compaction_old_lists_and_pages_are_gone(run: Run) -> None:
    path, old = "/api/v1/namespaces", version(run.old)
    until(4 * COMPACTION_SECONDS, "410 for an old version", lambda: run.direct.send(
        "GET", path, resourceVersion=old, resourceVersionMatch="Exact")[0] == 410)
    status, answer = run.direct.send("GET", path, limit=1, **{"continue": run.old["metadata"]["continue"]})
    expect(status == 410, f"an old page: {status}")
    run.direct.ok("GET", path, limit=1, **{"continue": answer["metadata"]["continue"]})
    # The cache has old states of its own, and learns of compaction only through the key compact_rev_key.
    until(3 * COMPACTION_SECONDS, "410 from the cache", lambda: run.cached.send(
        "GET", path, resourceVersion=old, resourceVersionMatch="Exact")[0] == 410)


@CHECKS.add
def a_watch_from_a_compacted_version_is_told_so(run: Run) -> None:
    seen = run.direct.watch(MAPS, resourceVersion=version(run.old) - 1)()
    expect(seen["type"] == "ERROR" and seen["object"]["code"] == 410, seen)


@CHECKS.add
def data_and_watches_outlive_the_leader_of_the_store(run: Run) -> str:
    before = run.direct.ok("GET", MAPS)
    watches = [server.watch(MAPS, resourceVersion=version(before)) for server in (run.cached, run.direct)]
    leader = run.cluster.leader()
    leader.kill()
    began = time.monotonic()
    until(60, "a write", lambda: run.cached.send("POST", MAPS, config_map("later"))[0] in (201, 409))
    waited = time.monotonic() - began
    for take in watches:
        seen = take(30)
        expect(seen["type"] == "ADDED" and seen["object"]["metadata"]["name"] == "later", seen)
    after = run.direct.ok("GET", MAPS)["items"]
    expect([item for item in after if item["metadata"]["name"] != "later"] == before["items"], "objects changed")
    leader.start().wait_ready()
    return f"a write {waited:.1f} s later"


@CHECKS.add
def the_store_tells_its_size_and_the_logs_have_no_storage_errors(run: Run) -> None:
    expect(run.cached.metric("apiserver_storage_size_bytes") > 0, "no dbSize in Status")
    bad = re.compile(r"PrevKv=nil|Unimplemented|too_many_pings|Failed to parse etcd version|panic:"
                     r"|failed to parse compact revision|no results were found|Cache consistency check failed")
    for server in run.cached, run.direct:
        for line in server.log().splitlines():
            expect(not bad.search(line), line)


@CHECKS.add
def a_killed_api_server_comes_back_with_the_same_objects(run: Run) -> str:
    before = run.cached.ok("GET", MAPS)["items"]
    stop(run.cached.process)
    said = run.cached.start()
    expect(before and run.cached.ok("GET", MAPS, resourceVersion=0)["items"] == before, "objects changed")
    return said
