"""Sends the same random requests to Debian's etcd and to troupe, over gRPC and as JSON. Answers and events are equal.

TROUPE_SEED chooses the requests, and TROUPE_ETCD_STEPS their number.
"""

import collections
import contextlib
import difflib
import itertools
import os
import pprint
import random

import grpc
import pytest
from support.etcd_caller import JSON_PATHS, as_json
from support.etcd_clients import EVERYTHING, GrpcClient, JsonStream, by_watch, post_json, without, without_ids
from support.etcd_requests import Requests, contains
from support.etcd_schema import request_of
from support.etcd_server import Etcd

SEED = int(os.environ.get("TROUPE_SEED", 1))
STEPS = int(os.environ.get("TROUPE_ETCD_STEPS", 1_500))
METHODS = ("Range", "Put", "DeleteRange", "Txn", "Compact", "LeaseGrant", "LeaseRevoke", "LeaseLeases",
           "LeaseTimeToLive")
WATCHES_MAX = 12


class Side:
    """One of the two servers. All that it returns has the JSON form."""

    def __init__(self, node, stack):
        self._port = node.http_port
        self._stack = stack
        self.client = stack.enter_context(GrpcClient(node.etcd_address))
        self._history = stack.enter_context(self.client.watch(**EVERYTHING, prev_kv=True))
        self._renewals = stack.enter_context(self.client.stream("LeaseKeepAlive"))
        self._shared = stack.enter_context(self.client.stream("Watch"))
        self._by_id = collections.defaultdict(list)
        self._sorted = self._taken = 0  # messages of the shared stream, and of the history
        self._own_streams = {}

    def call(self, method, fields, over_json):
        if over_json:
            status, answer = post_json(self._port, "/v3/" + JSON_PATHS[method],
                                       as_json(request_of(method, **fields)))
            answer["status"] = status
        else:
            try:
                answer = as_json(getattr(self.client, method)(**fields))
            except grpc.RpcError as error:
                answer = {"code": error.code().value[0], "message": error.details()}
        for unordered in {"keys", "leases"} & set(answer):
            answer[unordered].sort(key=str)
        if "grantedTTL" in answer:
            assert 0 < int(answer.pop("TTL")) <= int(answer["grantedTTL"])
        return without_ids(answer)

    def renew(self, fields):
        return without_ids(as_json(self._renewals.send(**fields).next()))

    def new_events(self, revision):
        """Returns the events of all keys since the last call."""
        stream = self._history
        stream.wait(lambda: revision == 1 or stream.messages[-1].header.revision >= revision, f"revision {revision}")
        messages, self._taken = stream.messages[self._taken:], len(stream.messages)
        return [event for message in messages for event in message.events]

    def _ask(self, answered_by, **request):
        before = len(self._shared.messages)
        self._shared.send(**request)
        self._shared.wait(lambda: any(map(answered_by, self._shared.messages[before:])), f"an answer to {request}")
        return next(filter(answered_by, self._shared.messages[before:]))

    def open_watch(self, number, fields, over_json):
        """Opens a watch, and returns its first message."""
        create = {**fields, "watch_id": number}
        if not over_json:
            return without_ids(as_json(self._ask(lambda message: message.created, create_request=create)))
        stream = JsonStream(self._port, "/v3/watch", [as_json(request_of("Watch", create_request=create))])
        self._own_streams[number] = self._stack.enter_context(stream)
        return without_ids(stream.next()["result"])

    def watched(self, number, count):
        """Waits for so many events and other messages, and returns all."""
        stream = self._own_streams.get(number, self._shared)

        def found():
            if stream is not self._shared:
                return by_watch(one["result"] for one in stream.messages if "result" in one)[str(number)]
            for message in stream.messages[self._sorted:]:
                self._sorted += 1
                self._by_id[message.watch_id].append(as_json(message))
            return by_watch(self._by_id[number])[str(number)]

        with contextlib.suppress(AssertionError):  # the comparison shows what is missing
            stream.wait(lambda: len(found()) >= count, "events")
        return found()

    def close_watch(self, number):
        if number in self._own_streams:
            return self._own_streams.pop(number).close()
        answer = self._ask(lambda one: one.canceled and one.watch_id == number, cancel_request={"watch_id": number})
        return without(["header"], as_json(answer))  # troupe's has the newest revision of the stream, not of the store


def is_seen_by(watch, event):
    return (event.kv.mod_revision >= watch["start_revision"]
            and ("NODELETE" if event.type else "NOPUT") not in watch.get("filters", ())
            and contains({**watch, "key": watch["key"] or b"\0"}, event.kv.key))


class Comparison:
    def __init__(self, etcd, troupe, stack):
        self.sides = (Side(etcd, stack), Side(troupe, stack))
        self._requests = Requests(random.Random(SEED))
        self._watches = {}
        self._from_the_past = set()
        self._history = []  # the events that a watch may still see
        self.counts = collections.Counter()

    def both(self, what, ask):
        of_etcd, of_troupe = map(ask, self.sides)
        if of_troupe != of_etcd:
            lines = difflib.unified_diff(*(pprint.pformat(one).splitlines() for one in (of_etcd, of_troupe)),
                                         "etcd", "troupe", lineterm="")
            raise AssertionError(f"TROUPE_SEED={SEED}, at revision {self._requests.revision}: {what}\n"
                                 + "\n".join(itertools.islice(lines, 60)))
        return of_etcd

    def run(self, steps):
        for step in range(1, steps + 1):
            if self._requests.chance(0.03):
                self._watch(step)
            elif self._requests.chance(0.02):
                lease = self._requests.lease()
                self.both(f"renew {lease}", lambda side: side.renew(lease))
            else:
                self._call(*self._requests.call())
        self._compare_events()

    def _call(self, method, fields):
        requests, over_json = self._requests, self._requests.chance(0.4)
        if method == "Compact":
            # Whether a watch that lags is cancelled depends on time, and a quiet one may lag unseen.
            self._compare_events()
            self._cancel(sorted(self._from_the_past))
        answer = self.both(f"{method} {fields}, {over_json=}", lambda side: side.call(method, fields, over_json))
        self.counts[method, answer.get("message", "ok")] += 1
        requests.revision = max(requests.revision, int(answer.get("header", {}).get("revision", 0)))
        if method == "Compact" and "code" not in answer:
            requests.compacted = max(requests.compacted, fields["revision"])
        if method in ("LeaseGrant", "LeaseRevoke") and "code" not in answer:
            requests.leases ^= {fields["ID"]}

    def _watch(self, number):
        requests = self._requests
        if len(self._watches) == WATCHES_MAX:
            self._compare_events()
            self._cancel(requests.random.sample(sorted(self._watches), WATCHES_MAX // 2))
        fields, over_json = requests.watch(), requests.chance(0.4)
        first = self.both(f"watch {fields}, {over_json=}", lambda side: side.open_watch(number, fields, over_json))
        start = fields.get("start_revision", requests.revision + 1)
        if "canceled" in first:
            return
        if start < requests.compacted:
            self.both(f"the compacted watch {fields}", lambda side: side.watched(number, 2))
        else:
            self._watches[number] = {**fields, "start_revision": start}
            if start <= requests.revision:
                self._from_the_past.add(number)

    def _cancel(self, numbers):
        for number in numbers:
            self._from_the_past.discard(number)
            self.both(f"cancel {self._watches.pop(number)}", lambda side: side.close_watch(number))

    def _compare_events(self):
        oldest = min([self._requests.compacted, *(watch["start_revision"] for watch in self._watches.values())])
        self._history = [event for event in self._history if event.kv.mod_revision >= oldest]
        self._history += self.both("the history", lambda side: side.new_events(self._requests.revision))
        for number, watch in self._watches.items():
            count = sum(is_seen_by(watch, event) for event in self._history)
            seen = self.both(f"the events of {watch}", lambda side: side.watched(number, 1 + count))
            assert len(seen) == 1 + count
            self.counts["events compared", "ok"] += count


@contextlib.contextmanager
def comparison(folder, troupe):
    with contextlib.ExitStack() as stack:
        yield Comparison(stack.enter_context(Etcd(folder)), troupe, stack)


@pytest.mark.extended
def test_answers_and_events_are_those_of_etcd(tmp_path, make_cluster):
    cluster = make_cluster(etcd=True).start()
    with comparison(tmp_path / "etcd", cluster.follower()) as both:
        both.run(STEPS)
    print("\n".join(f"{count:7} {method}: {answer}" for (method, answer), count in sorted(both.counts.items())))
    assert all(both.counts[method, "ok"] for method in (*METHODS, "events compared"))


def test_control_a_value_that_differs_from_etcd_is_detected(tmp_path, make_cluster):
    """Shows that the comparison with etcd can fail."""
    with comparison(tmp_path / "etcd", make_cluster(size=1, etcd=True).start().nodes[0]) as both:
        for side, value in zip(both.sides, (b"same", b"other")):
            side.client.Put(key=b"b", value=value)
        with pytest.raises(AssertionError, match="(?s)TROUPE_SEED.*(other|b3RoZXI=)"):
            both.run(20)
