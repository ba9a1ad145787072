"""Lets a release write data directories and backups, and records its answers; recording.py describes the files."""

import json
import struct
import tarfile

from support.cluster import Cluster
from support.other_commit import run
from support.programs import CHECKOUT

from . import agent_data, basic_data, disk_data, earlier_model_data, first_data, held_cluster, indexed_data
from . import lagging_cluster, tuned_data
from .caller import Caller
from .recording import OPENINGS, RELEASES, archived_name, asking, opened, replay, start_empty, troupe

# A data set is a module with its DIRECTORY in that of the release, write() and ask_everything(). It may have further
# settings in STORAGE, other settings in EMBEDDING, fewer OPENINGS, a number of NODES, and install() for what the server
# needs. Those of the first list have a feature LEVEL, and are recorded for every release that has it.
DATA_SETS = (basic_data, indexed_data, tuned_data, agent_data, disk_data)
OF_ONE_RELEASE = {"0.1.0": first_data, "0.2.0": lagging_cluster, "0.5.0": held_cluster,
                  "0.6.0+fixes": earlier_model_data}
SETTINGS = {
    "storage": {"segment_bytes": "16KiB", "reserve_bytes": "128KiB", "snapshot_keep_entries": 0,
                "history_keep_time": "365d"},
    "limits": {"request_timeout": "60s"},  # for a busy machine
    "embedding": {"provider": "client", "name": "recorded@1", "dimension": 3, "metric": "l2"},
}
# Only tokens age by the wall clock. Made this far in the future, they are valid whenever the test runs.
CLOCK_SHIFT_NS = 200 * 365 * 86400 * 10**9


def feature_level(build, folder):
    """0 for the release that had no levels."""
    with Cluster(folder, size=1, build=build) as cluster:
        (member,) = cluster.start().nodes[0].status()["members"]
        return member.get("known_feature_level", 0)


def write_data(data_set, openings, build, folder):
    """Makes data.tar.xz in the folder."""
    source = CHECKOUT / "tests/preload/shifted_clock.cpp"
    run(["c++", "-std=c++23", "-shared", "-fPIC", source, "-o", "clock.so"], folder)
    (folder / "shift").write_bytes(struct.pack("q", CLOCK_SHIFT_NS))
    future = {"LD_PRELOAD": str(folder / "clock.so"), "SHIFTED_CLOCK_FILE": str(folder / "shift")}
    settings = {**SETTINGS, "storage": SETTINGS["storage"] | getattr(data_set, "STORAGE", {}),
                "embedding": getattr(data_set, "EMBEDDING", SETTINGS["embedding"])}
    size = getattr(data_set, "NODES", 1)
    with Cluster(folder / "cluster", size=size, settings=settings, environment=future, build=build) as cluster:
        start_empty(cluster)
        leader, tokens = cluster.leader(), {}
        data_set.write(Caller(asking(leader, tokens)), leader, tokens)
        for node in cluster.running():
            assert node.terminate() == 0, node.process.log()
        setup = {"settings": settings, "tokens": tokens}
        if size > 1:  # Members find each other by the addresses in their logs.
            setup["ports"] = [(node.http_port, node.peer_port) for node in cluster.nodes]
        (folder / "setup.json").write_text(json.dumps(setup))
        with tarfile.open(folder / "data.tar.xz", "w:xz") as archive:
            archive.add(folder / "setup.json", "setup.json", filter=without_owner)
            for node in cluster.nodes:
                archive.add(node.data_dir, archived_name(node), filter=without_owner)
            if "backup-as-new-cluster" in openings:
                # Only after the directory was copied: a backup writes a snapshot, which would take in the second half.
                leader.start().wait_ready()
                troupe(build, "--endpoints", f"127.0.0.1:{leader.peer_port}", "backup", folder / "backup.snap")
                archive.add(folder / "backup.snap", "backup.snap", filter=without_owner)


def without_owner(member):
    member.uid, member.gid, member.uname, member.gname, member.mtime = 0, 0, "", "", 0
    return member


def files_of(data_set, build, folder):
    """name -> content"""
    folder.mkdir()
    if hasattr(data_set, "install"):
        data_set.install(build)
    openings = getattr(data_set, "OPENINGS", OPENINGS)
    write_data(data_set, openings, build, folder)
    files = {"data.tar.xz": (folder / "data.tar.xz").read_bytes()}
    for opening in openings:
        with opened(folder, opening, folder / opening, build) as ask:
            call = Caller(ask, () if opening == "data-directory" else ("troupe-cluster-id",))
            data_set.ask_everything(call, opening)
        with opened(folder, opening, folder / f"{opening}-again", build) as ask:
            found = replay(call.exchanges, ask)
        assert not found, "the release does not repeat its own answers:\n" + "\n".join(found)
        files[f"{opening}.jsonl"] = "".join(json.dumps(exchange) + "\n" for exchange in call.exchanges).encode()
    return files


def record(release, build, folder):
    """Records the data sets that the release still lacks, with `folder` for temporary files. Yields their folders."""
    level = feature_level(build, folder / "level")
    data_sets = [data_set for data_set in DATA_SETS if data_set.LEVEL <= level]
    if release in OF_ONE_RELEASE:
        data_sets.append(OF_ONE_RELEASE[release])
    for data_set in data_sets:
        target = RELEASES / release / data_set.DIRECTORY
        if (target / "data.tar.xz").exists():
            continue
        files = files_of(data_set, build, folder / data_set.__name__)
        target.mkdir(parents=True, exist_ok=True)
        for name, content in files.items():
            (target / name).write_bytes(content)
        yield target
