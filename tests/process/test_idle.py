"""A node without clients leaves the thread of its front end asleep."""

import re
import time
from pathlib import Path


def wake_ups(node):
    tasks = Path(f"/proc/{node.process.pid}/task").iterdir()
    [thread] = [task for task in tasks if (task / "comm").read_text() == "troupe-http\n"]
    return int(re.search(r"^voluntary_ctxt_switches:\s+(\d+)", (thread / "status").read_text(), re.MULTILINE)[1])


def test_the_front_end_sleeps_without_clients(make_cluster):
    node = make_cluster(size=1, etcd=True).start().nodes[0]
    assert node.request("PUT", "/v1/kv/k", b"v").status == 201
    time.sleep(1)  # the last deadlines are checked
    before = wake_ups(node)
    time.sleep(2)
    assert wake_ups(node) - before <= 4, "only the samples for the console remain"
    assert node.request("GET", "/v1/kv/k").body == b"v"
