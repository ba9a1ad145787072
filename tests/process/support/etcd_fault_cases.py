"""What clients do before, during and after a fault.

A case is a generator that gets a `Scene`. It yields its outcomes three times: before the fault, while it lasts, and
when the cluster is whole again.
"""

import dataclasses

from .deadline import wait_until
from .etcd_caller import Caller
from .etcd_clients import TIMEOUT, GrpcClient, prefix


@dataclasses.dataclass
class Scene:
    at: Caller  # of the node that the fault concerns
    other: GrpcClient  # of another node, for use before and after the fault
    name: bytes  # for the keys of this case
    number: int  # for its leases, with the next one
    compacted: int  # a client has compacted up to this revision, of the key b"history"

    def lease(self, which=0):
        return self.other.LeaseGrant(ID=self.number + which, TTL=3600).ID

    def write(self, *values):
        """Returns the first revision, once the concerned node has the last one."""
        revisions = [self.other.Put(key=self.name + b"/" + value, value=value).header.revision for value in values]
        self.at.call("Range", key=self.name)
        return revisions[0]

    def keys(self):
        return self.other.Range(**prefix(self.name + b"/")).count

    def wait_for_keys(self, count):
        wait_until(lambda: self.keys() == count, TIMEOUT, f"{count} keys of {self.name}")


def _read_case(name, method, request):
    def case(s):
        s.write(b"b", b"c", b"a")
        fields = request(prefix(s.name + b"/"))
        for _ in range(3):
            yield s.at.call(method, **fields)

    case.__name__ = name
    return case


def _reads(keys, *serializable):
    return {"success": [{"request_range": {**keys, "serializable": one}} for one in serializable]}


READS = [
    _read_case("a_range", "Range", lambda keys: keys),
    _read_case("a_serializable_range", "Range", lambda keys: {**keys, "serializable": True}),
    _read_case("a_serializable_count", "Range", lambda keys: {**keys, "serializable": True, "count_only": True}),
    _read_case("a_sorted_range", "Range", lambda keys: {**keys, "sort_target": "MOD"}),
    _read_case("a_sorted_serializable_range", "Range",
               lambda keys: {**keys, "sort_target": "MOD", "serializable": True}),
    _read_case("serializable_reads", "Txn", lambda keys: _reads(keys, True, True)),
    _read_case("reads_of_both_kinds", "Txn", lambda keys: _reads(keys, True, False)),
]


def a_put(s):
    for _ in range(3):
        yield s.at.call("Put", key=s.name)


def the_members(s):
    for _ in range(3):
        answer = s.at.call("MemberList")
        yield answer if isinstance(answer, str) else len(answer["members"])


def a_quiet_watch(s):
    stream = s.at.open("Watch", create_request=prefix(s.name + b"/"))
    yield s.at.next(stream)
    yield None
    s.write(b"after")
    yield s.at.next(stream)


def a_new_watch(s):
    start = s.write(b"before")
    yield None
    stream = s.at.open("Watch", create_request={**prefix(s.name + b"/"), "start_revision": start})
    first = s.at.next(stream)
    yield first, isinstance(first, dict) and s.at.next(stream)
    s.write(b"after")
    yield isinstance(first, dict) and s.at.next(stream)


def a_second_watch_and_progress(s):
    if s.at.over_json:  # the requests of a stream are one body
        return
    stream = s.at.open("Watch", create_request={"key": s.name})
    yield s.at.next(stream)
    second = s.at.next(stream.send(create_request=prefix(s.name + b"/")))
    yield second, isinstance(second, dict) and s.at.next(stream.send(progress_request={}))
    s.write(b"after")
    yield isinstance(second, dict) and s.at.next(stream)


def a_resumed_watch(s):
    seen = s.write(b"seen")
    yield None
    yield None
    s.write(b"missed")
    stream = s.at.open("Watch", create_request={**prefix(s.name + b"/"), "start_revision": seen + 1})
    yield s.at.next(stream), s.at.next(stream)


def renewals(s):
    lease = s.lease()
    stream = s.at.open("LeaseKeepAlive", ID=lease)
    yield s.at.next(stream)
    yield None
    yield s.at.next(s.at.open("LeaseKeepAlive", ID=lease) if s.at.over_json else stream.send(ID=lease))


def a_waiting_lock(s):
    held = s.other.Lock(name=s.name, lease=s.lease()).key
    waiter = s.at.open("Lock", name=s.name, lease=s.lease(1))
    yield s.wait_for_keys(2)
    yield None
    s.other.Unlock(key=held)
    yield s.at.next(waiter)


def a_waiting_campaign(s):
    leader = s.other.Campaign(name=s.name, lease=s.lease(), value=b"first").leader
    waiter = s.at.open("Campaign", name=s.name, lease=s.lease(1), value=b"second")
    yield s.wait_for_keys(2)
    yield None
    s.other.Resign(leader=leader)
    yield s.at.next(waiter)


def a_cancelled_lock(s):
    s.other.Lock(name=s.name, lease=s.lease())
    with s.at.open("Lock", name=s.name, lease=s.lease(1)):
        s.wait_for_keys(2)
        s.at.call("Put", key=s.name)  # etcd leaves the key if the call ends before its node has applied that write
    yield s.wait_for_keys(1)
    yield None
    yield s.keys()


def an_observer(s):
    leader = s.other.Campaign(name=s.name, lease=s.lease(), value=b"before").leader
    stream = s.at.open("Observe", name=s.name)
    yield s.at.next(stream)
    yield None
    s.other.Proclaim(leader=leader, value=b"after")
    yield s.at.next(stream)


def calls_that_are_cancelled_at_once(s):
    if s.at.over_json:
        return
    stream = s.at.open("Watch", create_request=prefix(s.name + b"/"))
    first = s.at.next(stream)
    for _ in range(200):
        s.at.client.start("Range", key=s.name).cancel()
    s.write(b"after")
    yield first, s.at.next(stream)


def compacted_history(s):
    def outcomes():
        for revision in (s.compacted - 1, s.compacted):
            read = {"key": b"history", "revision": revision}
            yield s.at.call("Range", **read)
            yield s.at.call("Range", **read, range_end=b"historz")
            yield s.at.call("Range", **read, range_end=b"historz", sort_target="MOD")
            yield s.at.call("Txn", success=[{"request_range": read}])
            # Not with a put: etcd's other members would apply it, and differ from then on.
            stream = s.at.open("Watch", create_request={"key": b"history", "start_revision": revision})
            created, second = s.at.next(stream), s.at.next(stream)
            if "compact_revision" in second:
                second["compact_revision"] = int(second["compact_revision"]) - s.compacted
            yield created, second
        yield s.at.call("Compact", revision=s.compacted)

    yield list(outcomes())
    yield s.at.call("Range", key=b"history", revision=s.compacted - 1, serializable=True)
    yield list(outcomes())


CASES = [*READS, a_put, the_members, a_quiet_watch, a_new_watch, a_second_watch_and_progress, a_resumed_watch, renewals,
         a_waiting_lock, a_waiting_campaign, a_cancelled_lock, an_observer, calls_that_are_cancelled_at_once,
         compacted_history]
