"""Two processes with the same data folder, as after cloning a machine or restoring its disk: one takes part and the other ends."""

import shutil

from support.cluster import Node
from support.deadline import wait_until
from support.ports import free_port
from test_failover import SMALL
from test_members import growing, must, troupe

REFUSED = "copy of a data directory"


def copied(cluster, original):
    """A node with a copy of the folder, at its own ports. Precondition: the original does not run."""
    copy = Node(cluster, original.id, free_port(), free_port())
    copy.data_dir = cluster.folder / "copy"
    copy.log_path = cluster.folder / "copy.log"
    copy.config_path = cluster.folder / "copy.toml"
    shutil.copytree(original.data_dir, copy.data_dir)
    everyone = cluster.nodes
    cluster.nodes = [copy if node is original else node for node in everyone]
    copy.config_path.write_text(cluster._config_text(SMALL), encoding="utf-8")
    cluster.nodes = everyone
    return copy


def test_a_copy_beside_its_original_ends(tmp_path):
    with growing(tmp_path, size=3) as cluster:
        cluster.start()
        cluster.write("before", b"x")
        original = cluster.follower()
        original.terminate()
        copy = copied(cluster, original)
        original.start().wait_ready()
        identity = (copy.data_dir / "node.id").read_bytes()
        copy.start()
        try:
            assert copy.process.wait(30) == 2, copy.process.log()
        finally:
            copy.kill()
        assert REFUSED in copy.process.log()
        assert (copy.data_dir / "node.id").read_bytes() == identity, "whoever started it decides what becomes of it"
        for node in cluster.nodes:
            wait_until(lambda: REFUSED in node.process.log(1 << 20), 10, lambda: f"{node.id} warns: {node.process.log()}")
        # The original is still one of three members.
        next(node for node in cluster.nodes if node is not original and node is not cluster.leader()).kill()
        cluster.write("after", b"x")


def test_an_original_that_comes_back_after_its_folder_has_moved_ends(tmp_path):
    with growing(tmp_path, size=3) as cluster:
        cluster.start()
        original = cluster.follower()
        original.terminate()
        moved = copied(cluster, original)
        try:
            moved.start().wait_ready()
            # Only the moved node and the leader have this entry, so no other node can be elected.
            away = next(node for node in cluster.nodes if node is not original and node is not cluster.leader())
            away.kill()
            cluster.write("since", b"x")
            original.start()
            assert original.process.wait(30) == 2, original.process.log()
            assert REFUSED in original.process.log()
            away.start().wait_ready()
            assert moved.running()
            must(troupe(cluster, "member", "add", moved.id))
            rows = {member["id"]: member for member in cluster.leader().status()["members"]}
            assert rows[moved.id]["peer_address"] == f"127.0.0.1:{moved.peer_port}"
            assert away.request("GET", "/v1/kv/since").body == b"x"
        finally:
            moved.kill()
