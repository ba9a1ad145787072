"""Three stopped nodes with the data of basic_data.py, whose logs differ in length.

The leader's log ends with an entry that is not committed. One follower has all other entries. The second one lacks
entries that neither of the others still has, so it needs a snapshot.
"""

import contextlib

from support.deadline import wait_until

from . import basic_data

DIRECTORY = "lagging-cluster"
NODES = 3
OPENINGS = ("data-directory",)
# This write fails its condition. It takes room in the log, and changes no answer.
WITHOUT_EFFECT = {"If-Match": '"1"'}


def compact_beyond(index, call, nodes):
    def is_compacted():
        call("PUT /v1/kv/absent", b"x" * 8192, headers=WITHOUT_EFFECT, status=412)
        for node in nodes:
            assert node.request("POST", "/v1/snapshot").status == 200
        return all(node.status()["first_index"] > index + 1 for node in nodes)

    wait_until(is_compacted, 120, "the logs are compacted")


def write(call, leader, tokens):
    follower, behind = (node for node in leader.cluster.nodes if node is not leader)
    basic_data.become_administrator(call, tokens)
    leader.cluster.token = tokens["admin"]
    leader.cluster.wait_settled()
    last_of_behind = behind.status()["last_index"]
    assert behind.terminate() == 0

    tokens |= basic_data.write_half(call, "snapshot", basic_data.HALVES["snapshot"])
    compact_beyond(last_of_behind + 10, call, (leader, follower))
    tokens |= basic_data.write_half(call, "log", basic_data.HALVES["log"])

    committed = leader.status()["last_index"]
    follower.kill()
    with contextlib.suppress(TimeoutError):
        leader.request("PUT", "/v1/kv/absent", b"not committed", WITHOUT_EFFECT, timeout=1)
    assert leader.status()["last_index"] > committed
    leader.kill()


def ask_everything(call, opening):
    basic_data.read_without_writing(call)
