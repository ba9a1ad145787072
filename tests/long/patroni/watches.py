"""What Patroni relies on when it watches: it ignores `canceled`, and starts at the revision that it has just read."""

import base64
import contextlib
import json
from http.client import HTTPResponse
from pathlib import Path
from typing import Any, Iterator

from support.cluster import Cluster, Node, http_connection
from support.deadline import wait_until

KEY = base64.b64encode(b"leader").decode()


def call(node: Node, path: str, **request: object) -> Any:
    return node.request("POST", f"/v3/kv/{path}", json.dumps({"key": KEY, **request})).json()


def put(node: Node) -> int:
    return int(call(node, "put", value=KEY)["header"]["revision"])


@contextlib.contextmanager
def watch(node: Node, revision: int) -> Iterator[HTTPResponse]:
    with contextlib.closing(http_connection(node.http_port, 10)) as connection:
        request = {"create_request": {"key": KEY, "start_revision": revision, "filters": []}}
        connection.request("POST", "/v3/watch", json.dumps(request))
        yield connection.getresponse()


def follows_from_the_revision_read(node: Node, when: str) -> None:
    with watch(node, int(call(node, "range", serializable=True)["header"]["revision"])) as stream:
        written = put(node)
        for line in stream:
            result = json.loads(line)["result"]
            assert not result.get("canceled"), f"{when}: {result}"
            if any(int(event["kv"]["mod_revision"]) == written for event in result.get("events", [])):
                return
    raise AssertionError(f"{when}: the watch closed before it showed a write")


def check(folder: Path) -> None:
    with Cluster(folder, size=1, settings={"storage": {"history_keep_time": "1s"}}, etcd=True) as cluster:
        node = cluster.start().nodes[0]
        follows_from_the_revision_read(node, "in an empty store")

        first, last = put(node), put(node)
        wait_until(lambda: "compacted" in call(node, "range", revision=last - 1).get("error", ""), 30, "compaction")
        with watch(node, first - 1) as stream:
            results = [json.loads(line)["result"] for line in stream]  # times out unless the stream closes
        assert results[-1]["canceled"], results
        follows_from_the_revision_read(node, "after all history has expired")

        assert node.request("POST", "/v1/snapshot").status == 200
        node.kill()
        follows_from_the_revision_read(node.start().wait_ready(), "after a restart from a snapshot")
