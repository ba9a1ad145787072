"""`troupe status` shows the leader's view whenever an endpoint leads to it."""

import json

from support.cli import Cli, peers
from support.deadline import wait_until
from support.preload import slow_sync
from test_members import growing, is_known_to_wait


def test_status_finds_the_leader_behind_a_node_that_has_no_members_yet(tmp_path):
    with growing(tmp_path) as cluster:
        cli = Cli(peers(cluster.start()))
        for number in range(50):
            cluster.write(f"k{number}", b"v" * 10_000)
        cli.ok("snapshot")
        delay = tmp_path / "delay"
        joining = cluster.join("n2", environment=slow_sync(delay))
        wait_until(lambda: is_known_to_wait(cluster, joining), 20, "n2 waits to be added")
        # Slow syncs keep it between hearing the leader and installing the snapshot, which has the members.
        delay.write_text("1000")
        cli.ok("member", "add", "--learner", "n2")
        wait_until(lambda: joining.status().get("leader"), 60, "n2 knows the leader")
        delay.write_text("60000")
        _, shown, _ = Cli(peers(cluster)[::-1])("status", "--json")
        assert not joining.status()["members"]
        assert json.loads(shown)["role"] == "leader"
