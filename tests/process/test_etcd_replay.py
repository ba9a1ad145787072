"""Replays requests that were recorded with etcd 3.4.23, and compares the answers.

tests/data/etcd/patroni.jsonl is Patroni 3.0.2 from bootstrap over switchover and failover to removal;
semantics.jsonl has single cases. Each begins with a new server. A line has `path`, `request` and `answer`, and may have

    status, method  if they are not 200 and POST
    varies          members whose values differ from run to run
    value_bytes     the size of a value that is left out
    by              "time": the lease is not revoked, but expires
    messages        of a watch, which begins at this line and ended at the revision `until`
"""

import base64
import contextlib
import json

import pytest
from support.deadline import wait_until
from support.etcd_clients import JsonStream, by_watch, post_json, without_ids
from support.etcd_server import Etcd
from support.programs import CHECKOUT

# By case: what troupe answers instead, as the status and a part of the answer. docs/reference/etcd.md lists them.
DIFFERENT = {
    "version": (200, '"etcdserver": "3.5.'),
    "v3alpha": (404, "no-such-route"),
    "v2": (404, "no-such-route"),
    "wrong type": (400, "the field key must be base64"),
    "grant TTL largest": (200, '"TTL": "315360000"'),
    "hash": (501, "troupe verify"),
    "auth status": (200, '"header"'),
}


def recording(name):
    text = (CHECKOUT / "tests" / "data" / "etcd" / f"{name}.jsonl").read_text()
    return [json.loads(line) for line in text.splitlines()]


def masked(names, document):
    if isinstance(document, dict):
        return {name: "varies" if name in names else masked(names, value) for name, value in document.items()}
    return [masked(names, one) for one in document] if isinstance(document, list) else document


class Replay:
    def __init__(self, port):
        self._port = port
        self._leases = {}  # the ids that this server chose, by the recorded ones
        self._short_lived = set()
        self._watches = []
        self.different = []  # (line, status, answer)

    def run(self, lines):
        with contextlib.ExitStack() as streams:
            for line in lines:
                if "messages" in line:
                    self._open(line, streams)
                elif line.get("by") == "time":
                    self._wait_for_expiry(line)
                else:
                    self._send(line)
            for line, stream in self._watches:
                self._compare_watch(line, stream)
        return self.different

    def _with_leases(self, document):
        if isinstance(document, dict):
            return {name: self._leases.get(str(value), value) if name in ("ID", "lease") else self._with_leases(value)
                    for name, value in document.items()}
        return [self._with_leases(one) for one in document] if isinstance(document, list) else document

    def _send(self, line):
        request, path = self._with_leases(line["request"]), line["path"]
        if "value_bytes" in line:
            request["value"] = base64.b64encode(b"x" * line["value_bytes"]).decode()
        status, answer = post_json(self._port, path, request, line.get("method", "POST"))
        if path.endswith("/grant") and status == 200:
            if "ID" not in request:
                self._leases[line["answer"]["ID"]] = answer["ID"]
            if answer["TTL"] == "2":
                self._short_lived.add(answer["ID"])
        got, wanted = (self._comparable(line, one) for one in (answer, self._with_leases(line["answer"])))
        if (status, got) != (line.get("status", 200), wanted):
            self.different.append((line, status, answer))

    def _comparable(self, line, answer):
        answer = masked(line.get("varies", ()), without_ids(answer))
        if "leases" in answer:  # in no order
            answer["leases"] = {one["ID"] for one in answer["leases"]} - self._short_lived
        return answer

    def _wait_for_expiry(self, line):
        request = {"key": "AA=="}
        wait_until(lambda: without_ids(post_json(self._port, "/v3/kv/range", request)[1]) == line["answer"], 20,
                   "the lease expires")

    def _open(self, line, streams):
        stream = streams.enter_context(JsonStream(self._port, line["path"], line["request"]))
        answers = sum("events" not in message for message in line["messages"])
        stream.wait(lambda: len(stream.messages) >= answers, f"the answers to {line['request']}")
        self._watches.append((line, stream))

    def _compare_watch(self, line, stream):
        wanted = by_watch(self._with_leases(line["messages"]))

        def is_recorded(one):
            if "kv" in one:
                return int(one["kv"]["mod_revision"]) <= line["until"]
            return int(one["header"].get("revision", 0)) <= line["until"]

        def got():
            found = by_watch(message["result"] for message in stream.messages if "result" in message)
            kept = {watch: list(filter(is_recorded, all_of_it)) for watch, all_of_it in found.items()}
            return {watch: some for watch, some in kept.items() if some}

        stream.wait(lambda: sum(map(len, got().values())) >= sum(map(len, wanted.values())), f"all of {line}")
        if got() != wanted:
            self.different.append((line, 200, got()))


def describe(different):
    return "\n".join(f"{json.dumps(line)[:1000]}\n  now: {status} {json.dumps(answer)[:1000]}"
                     for line, status, answer in different)


@pytest.mark.parametrize("name", ["patroni", "semantics"])
def test_the_answers_are_those_of_etcd(name, make_cluster):
    different = Replay(make_cluster(size=1, etcd=True).start().nodes[0].http_port).run(recording(name))

    def is_on_purpose(line, status, answer):
        wanted_status, part = DIFFERENT.get(line.get("case"), (None, ""))
        return status == wanted_status and part in json.dumps(answer)

    surprises = [one for one in different if not is_on_purpose(*one)]
    assert not surprises, describe(surprises)
    assert len(DIFFERENT) <= 10
    if name == "semantics":
        assert {line["case"] for line, _, _ in different} == set(DIFFERENT)


def test_control_a_replay_on_etcd_differs_only_where_the_recording_was_changed(tmp_path):
    """Shows that a replay can fail, and that the recording is what etcd answers."""
    _version, *lines = recording("patroni")
    watch, put = (next(line for line in lines if line["path"] == path) for path in ("/v3/watch", "/v3/kv/put"))
    put["answer"]["header"]["revision"] = "3"
    watch["messages"][5]["events"][0]["kv"]["version"] = "99"
    with Etcd(tmp_path) as etcd:
        assert [line for line, _, _ in Replay(etcd.http_port).run(lines)] == [put, watch]
