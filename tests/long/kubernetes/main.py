"""Runs the real Kubernetes API server on three nodes of troupe, and the Pods of deploy/kubernetes.

  storage    23 checks through two API servers, one without its cache: conflicts, pages, watches, progress, leases,
             compaction, controllers, and a kill of troupe's leader
  secure     the same with TLS and users by certificate; other certificates are refused
  search     objects can be searched. A Secret reaches no index or embedding endpoint, while a copy under another
             prefix does
  kubeadm    its preflight check accepts troupe as an external etcd, with TLS and a client certificate. As a control,
             it fails with a certificate of another CA (needs root)
  manifests  deploy/kubernetes passes strict validation and the "restricted" Pod Security Standard. Its Pods, run in
             namespaces without a kubelet, form a cluster and come back under new addresses. The commands of the guide
             repair one, update them while one is down, and add read replicas. As a control, a rolling update must
             delete a ready Pod (needs root)

Exit codes: 0 all checks passed, 1 one failed, 2 cannot run here. TROUPE_BUILD_DIR selects another build.
"""

import argparse
import contextlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Sequence

from long.nemesis.network import CannotIsolate
from support import conda
from support.cluster import Cluster
from support.embedding_endpoint import Endpoint
from support.programs import CHECKOUT, build_missing

from . import (access_checks, kubeadm_checks, manifest_checks, programs, repair_checks, replica_checks, search_checks,
               storage_checks)
from .checking import Check
from .control_plane import ControlPlane
from .loopback import only_loopback

Tally = tuple[int, int]  # checks that passed, and all


def carry_out(checks: Sequence[Check], run: object, essential: int) -> Tally:
    """The first `essential` checks set up what the others need: the run stops if one of them fails."""
    passed = 0
    for number, check in enumerate(checks):
        title, began = check.__name__.replace("_", " "), time.monotonic()
        try:
            said = check(run)
        except Exception as error:  # any surprise fails this check only
            print(f"FAIL {time.monotonic() - began:5.1f} s  {title}: {type(error).__name__}: {error}", flush=True)
            if number < essential:
                break
        else:
            passed += 1
            print(f"ok   {time.monotonic() - began:5.1f} s  {title}" + (f" ({said})" if said else ""), flush=True)
    return passed, len(checks)


def start_plain(cluster: Cluster) -> list[str]:
    """Returns the flags of the API servers."""
    return ["--etcd-servers=" + ",".join(f"http://{node.etcd_address}" for node in cluster.start().nodes)]


def storage(directory: Path, folder: Path) -> Tally:
    with Cluster(folder / "troupe", etcd=True) as cluster:
        with ControlPlane(directory, folder / "kubernetes", start_plain(cluster)) as plane:
            return carry_out(storage_checks.CHECKS, storage_checks.Run(cluster, plane), 3)


def secure(directory: Path, folder: Path) -> Tally:
    with Cluster(folder / "troupe", settings=access_checks.settings(folder / "troupe"), etcd=True) as cluster:
        with ControlPlane(directory, folder / "kubernetes", access_checks.start(cluster)) as plane:
            return carry_out(storage_checks.CHECKS + access_checks.CHECKS, storage_checks.Run(cluster, plane), 3)


def search(directory: Path, folder: Path) -> Tally:
    with Endpoint() as endpoint:
        settings = endpoint.settings()
        with Cluster(folder / "troupe", settings=settings, etcd=True) as cluster:
            with ControlPlane(directory, folder / "kubernetes", start_plain(cluster)) as plane:
                return carry_out(search_checks.CHECKS, search_checks.Run(cluster, plane, endpoint), 1)


def kubeadm(directory: Path, folder: Path) -> Tally:
    conda.require(directory, ["kubeadm"])
    settings = access_checks.settings(folder / "troupe")
    with only_loopback(), Cluster(folder / "troupe", settings=settings, etcd=True) as cluster:
        access_checks.start(cluster)
        run = kubeadm_checks.Run(cluster, directory / "kubeadm", folder / "kubeadm")
        return carry_out(kubeadm_checks.CHECKS, run, 0)


def manifests(directory: Path, folder: Path) -> Tally:
    checks = manifest_checks.CHECKS + repair_checks.CHECKS + replica_checks.CHECKS
    with Cluster(folder / "troupe", size=1, etcd=True) as cluster:
        with ControlPlane(directory, folder / "kubernetes", start_plain(cluster)) as plane:
            with contextlib.closing(manifest_checks.Run(plane)) as run:
                return carry_out(checks, run, len(checks))


RUNS = {run.__name__: run for run in (storage, secure, search, kubeadm, manifests)}


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/long/kubernetes/run", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("runs", nargs="*", metavar="RUN", help="default: all")
    parser.add_argument("--programs", type=Path, metavar="DIRECTORY",
                        help=f"{programs.HELP}; the run kubeadm needs kubeadm too")
    parser.add_argument("--keep", action="store_true", help="keep the logs also if all checks pass")
    options = parser.parse_args(arguments)
    if unknown := [name for name in options.runs if name not in RUNS]:
        parser.error(f"no such run: {', '.join(unknown)}; there are {', '.join(RUNS)}")
    options.runs = list(dict.fromkeys(options.runs or RUNS))
    return options


def main(arguments: list[str]) -> int:
    options = parse(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    tallies = {}
    try:
        subprocess.run([CHECKOUT / "deploy" / "install-dependencies", "--kubernetes"], check=True)
        directory = programs.find(options.programs)
        build_missing("bin/trouped", "bin/troupe")
        for name in options.runs:
            folder = Path(tempfile.mkdtemp(prefix=f"troupe-kubernetes-{name}-"))
            print(f"{name}: logs in {folder}", flush=True)
            passed, count = tallies[name] = RUNS[name](directory, folder)
            if passed == count and not options.keep:
                shutil.rmtree(folder)
    except (conda.NoPrograms, CannotIsolate, subprocess.CalledProcessError) as error:
        print(f"tests/long/kubernetes/run cannot run here: {error}", file=sys.stderr)
        return 2
    finally:
        for name, (passed, count) in tallies.items():
            print(f"{name}: {passed} of {count}")
    return 0 if all(passed == count for passed, count in tallies.values()) else 1
