"""Lets a release write data directories and backups, and records its answers; recording.py describes the files."""

import json
import struct
import tarfile

from support.cluster import Cluster
from support.other_commit import run
from support.programs import CHECKOUT

from . import agent_data, basic_data, indexed_data, tuned_data
from .answers import send
from .caller import Caller
from .recording import OPENINGS, RELEASES, opened, replay, start_empty, troupe

# Each has the feature LEVEL that it needs, its DIRECTORY in that of the release, write() and ask_everything().
# It may have further settings for [storage] in STORAGE.
DATA_SETS = (basic_data, indexed_data, tuned_data, agent_data)
SETTINGS = {
    "storage": {"segment_bytes": "16KiB", "reserve_bytes": "128KiB", "snapshot_keep_entries": 0,
                "history_keep_time": "365d"},
    "limits": {"request_timeout": "60s"},  # for a busy machine
    "embedding": {"provider": "client", "name": "recorded@1", "dimension": 3, "metric": "l2"},
}
# Only tokens age by the wall clock. Made this far in the future, they are valid whenever the test runs.
CLOCK_SHIFT_NS = 200 * 365 * 86400 * 10**9


def feature_level(build, folder):
    with Cluster(folder, size=1, settings=SETTINGS, build=build) as cluster:
        start_empty(cluster)
        return cluster.nodes[0].status()["feature_level"]


def write_data(data_set, build, folder):
    """Makes data.tar.xz in the folder."""
    run(["c++", "-std=c++20", "-shared", "-fPIC", CHECKOUT / "tests/crash/shifted_clock.cpp", "-o", "clock.so"], folder)
    (folder / "shift").write_bytes(struct.pack("q", CLOCK_SHIFT_NS))
    future = {"LD_PRELOAD": str(folder / "clock.so"), "SHIFTED_CLOCK_FILE": str(folder / "shift")}
    settings = {**SETTINGS, "storage": SETTINGS["storage"] | getattr(data_set, "STORAGE", {})}
    with Cluster(folder / "cluster", size=1, settings=settings, environment=future, build=build) as cluster:
        (node,) = cluster.nodes
        start_empty(cluster)
        tokens = {}
        data_set.write(Caller(lambda request: send(node.http_port, request, tokens)), node, tokens)
        assert node.terminate() == 0, node.process.log()
        with tarfile.open(folder / "data.tar.xz", "w:xz") as archive:
            archive.add(node.data_dir, "data", filter=without_owner)
            # Only after the directory was copied: a backup writes a snapshot, which would take in the second half.
            node.start().wait_ready()
            troupe(build, "--endpoints", f"127.0.0.1:{node.peer_port}", "backup", folder / "backup.snap")
            (folder / "setup.json").write_text(json.dumps({"settings": settings, "tokens": tokens}))
            for name in ("backup.snap", "setup.json"):
                archive.add(folder / name, name, filter=without_owner)


def without_owner(member):
    member.uid, member.gid, member.uname, member.gname, member.mtime = 0, 0, "", "", 0
    return member


def files_of(data_set, build, folder):
    """name -> content"""
    folder.mkdir()
    write_data(data_set, build, folder)
    files = {"data.tar.xz": (folder / "data.tar.xz").read_bytes()}
    for opening in OPENINGS:
        with opened(folder, opening, folder / opening, build) as ask:
            call = Caller(ask, () if opening == "data-directory" else ("troupe-cluster-id",))
            data_set.ask_everything(call, opening)
        with opened(folder, opening, folder / f"{opening}-again", build) as ask:
            found = replay(call.exchanges, ask)
        assert not found, "the release does not repeat its own answers:\n" + "\n".join(found)
        files[f"{opening}.jsonl"] = "".join(json.dumps(exchange) + "\n" for exchange in call.exchanges).encode()
    return files


def record(release, build, folder):
    """Records the programs of a build, with `folder` for temporary files. Returns the new folder in RELEASES."""
    level = feature_level(build, folder / "level")
    files = {RELEASES / release / data_set.DIRECTORY / name: content
             for data_set in DATA_SETS if data_set.LEVEL <= level
             for name, content in files_of(data_set, build, folder / data_set.__name__).items()}
    for path, content in files.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    return RELEASES / release
