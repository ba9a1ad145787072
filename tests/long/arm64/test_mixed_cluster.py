"""The archive for arm64, under qemu-user, beside nodes of this machine. tests/long/arm64/run builds what this needs."""

import shlex
import shutil
import subprocess

import pytest
from support.cluster import Cluster
from support.deadline import wait_until
from support.programs import CHECKOUT, MODEL_DIR, build_folder, program

# Emulated nodes are slow, and that is no reason for elections.
SETTINGS = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)},
            "raft": {"election_timeout_min": "2s", "election_timeout_max": "4s"},
            "limits": {"request_timeout": "60s"}}
SEARCHES = ("q=stove&facets=brand", "q=waterprof+jacket", "filter=price%3C30&sort=rating:desc")


def emulate(directory, moved, *options):
    """Puts a script that runs it under qemu in the place of each program, because this kernel cannot start them."""
    for file in list(directory.iterdir()):
        command = ["qemu-aarch64", *options, str(file.rename(moved(file)))]
        # qemu takes the name for the program as an option.
        file.write_text(f'#!/bin/sh\nQEMU_ARGV0="$0" exec {shlex.join(command)} "$@"\n')
        file.chmod(0o755)


@pytest.fixture(scope="module")
def arm64(tmp_path_factory):
    root = tmp_path_factory.mktemp("arm64") / "troupe"
    subprocess.run([CHECKOUT / "deploy/archive/assemble", "--cross", CHECKOUT / "build/arm64",
                    CHECKOUT / "build/sysroot-arm64", build_folder(), root], check=True)
    (root / "launchers").mkdir()
    emulate(root / "bin", lambda file: root / "launchers" / file.name)
    emulate(root / "libexec", lambda file: file.with_suffix(".arm64"))
    return root


def troupe(build, node, *arguments):
    return subprocess.run([program("troupe", build=build), "--endpoints", f"127.0.0.1:{node.peer_port}", "--timeout",
                           "120s", *arguments], stdout=subprocess.PIPE, text=True, check=True).stdout


def read(node, target):
    answer = node.request("GET", target, timeout=90)
    assert answer.status == 200, answer
    return answer.json()


def what_it_has(node):
    """Values, and hits with their scores, which must not differ by a bit."""
    found = [read(node, f"/v1/search?{search}") for search in SEARCHES]
    assert all(one["hits"] for one in found)
    return read(node, "/v1/kv?limit=1000")["items"], [(one["hits"], one.get("facets")) for one in found]


def nearest(node, text):
    return [hit["key"] for hit in read(node, f"/v1/search?mode=semantic&vectors=wait&limit=3&q={text}")["hits"]]


def test_arm64_and_x86_nodes_form_a_cluster_and_read_each_others_data(arm64, tmp_path):
    with Cluster(tmp_path, settings=SETTINGS) as cluster:
        x86, other, arm = cluster.nodes
        arm.build = arm64
        cluster.start(120)
        troupe(None, x86, "transfer", x86.id)
        troupe(arm64, x86, "import", CHECKOUT / "examples/products.csv", "--prefix", "products/")
        assert nearest(arm, "something+to+cook+with") == nearest(x86, "something+to+cook+with")

        troupe(None, x86, "transfer", arm.id)
        wait_until(lambda: cluster.leader() is arm, 60, "the node of arm64 leads")
        cluster.write("help", "How do I reset my password? Größe, 大小".encode())
        assert nearest(x86, "I+forgot+my+login")[0] == "help", "by a vector that arm64 made"
        expected = what_it_has(x86)
        assert what_it_has(arm) == expected

        # One directory has a snapshot and saved indexes; the other is recovered after a crash.
        troupe(None, x86, "backup", tmp_path / "backup")
        assert x86.terminate(60) == 0 and arm.terminate(60) == 0
        other.kill()
        x86.build, other.build, arm.build = arm64, arm64, None
        cluster.start(180)
        for node in cluster.nodes:
            assert what_it_has(node) == expected
            assert nearest(node, "I+forgot+my+login")[0] == "help"

    with Cluster(tmp_path / "restored", size=1, settings=SETTINGS, build=arm64) as cluster:
        (node,) = cluster.start(120).nodes
        troupe(arm64, node, "restore", tmp_path / "backup")
        assert [item["key"] for item in what_it_has(node)[0]] == [item["key"] for item in expected[0]]


def test_an_arm64_node_joins_by_a_snapshot_from_an_x86_leader(arm64, tmp_path):
    settings = {**SETTINGS, "embedding": {}, "storage": {"segment_bytes": "16KiB", "snapshot_keep_entries": 0}}
    with Cluster(tmp_path, settings=settings) as cluster:
        x86, other, arm = cluster.start().nodes
        for _ in range(3):
            troupe(None, x86, "import", CHECKOUT / "examples/products.csv", "--prefix", "products/")
            cluster.wait_settled()
            for node in (x86, other):
                troupe(None, node, "snapshot")
        assert arm.terminate() == 0
        shutil.rmtree(arm.data_dir)
        arm.build, arm.extra = arm64, ["--join"]
        arm.start()
        troupe(None, x86, "member", "replace", arm.id)
        arm.wait_ready(120)
        assert what_it_has(arm) == what_it_has(x86)
        assert arm.status()["snapshot_index"] > 0, "only the leader's snapshot can be there"
