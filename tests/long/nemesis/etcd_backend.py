"""Sends operations over gRPC, in etcd's protocol. Its revisions are one higher than those of the history."""

import grpc
from support.etcd_clients import GrpcClient, prefix

from .backends import HttpBackend, UnexpectedAnswer
from .nodes import ETCD_PORT
from .records import ABSENT, ANYTHING

NOT_IN_ETCD = ("increment", "patch", "search")
# These promise that nothing was applied.
NO_EFFECT = ("etcdserver: no leader", "etcdserver: too many requests", "etcdserver: mvcc: database space exceeded")
OUTAGES = (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED, grpc.StatusCode.CANCELLED)


def is_outage(error):
    return error.code() in OUTAGES or error.details() in NO_EFFECT


def connect(node, *metadata):
    """None if the node does not accept a connection within a second."""
    token = node.cluster.client_token
    client = GrpcClient(f"{node.host}:{ETCD_PORT}", [*metadata, *([("token", token)] if token else [])])
    try:
        client.Status(timeout=1)
    except grpc.RpcError as error:
        client.close()
        if not is_outage(error):
            raise UnexpectedAnswer(f"{node.id}: {error}") from None
        return None
    return client


def _compare(key, value):
    if value is ABSENT or value is ANYTHING:
        return {"key": key.encode(), "target": "CREATE", "result": "EQUAL" if value is ABSENT else "GREATER"}
    return {"key": key.encode(), "target": "VALUE", "value": value.encode()}


def _write(key, value):
    if value is ABSENT:
        return {"request_delete_range": {"key": key.encode()}}
    return {"request_put": {"key": key.encode(), "value": value.encode()}}


def _cell(kv):
    return kv.key.decode(), kv.value.decode(), kv.mod_revision - 1


def _cells(keys, kvs):
    """Also of the keys that are absent."""
    found = {cell[0]: cell for cell in map(_cell, kvs)}
    return [found.get(key, (key, ABSENT, 0)) for key in dict.fromkeys([*keys, *found])]


def _keys(cells):
    return [cell[0] for cell in cells]


class EtcdBackend:
    """Switches to the next node after each error. What etcd's protocol lacks goes over HTTP."""

    def __init__(self, nodes, turn, timeout=4.0, stale_reads=False):
        self._nodes = nodes
        self._turn = turn % len(nodes)
        self._timeout = timeout
        self._stale_reads = stale_reads
        self._http = HttpBackend(nodes, turn, timeout)
        self._client = None
        self.answered = 0

    def execute(self, operation):
        if operation.kind in NOT_IN_ETCD:
            return self._http.execute(operation)
        node = self._nodes[self._turn]
        operation.node = node.id
        self._client = self._client or connect(node)
        if self._client is None:
            operation.outcome = "failed"
            return self._next_node()
        try:
            answer = self._send(operation)
        except grpc.RpcError as error:
            is_past = operation.kind == "past_count" and error.details().endswith("has been compacted")
            if not is_outage(error) and not is_past:
                raise UnexpectedAnswer(f"{node.id}: {error.code()} {error.details()} to {operation}") from None
            operation.outcome = "unknown" if operation.writes and error.details() not in NO_EFFECT else "failed"
            return self._next_node()
        self.answered += 1
        if operation.kind != "past_count":
            operation.revision = answer.header.revision - 1

    def close(self):
        self._http.close()
        self._disconnect()

    def _disconnect(self):
        if self._client is not None:
            self._client.close()
            self._client = None

    def _next_node(self):
        self._disconnect()
        self._turn = (self._turn + 1) % len(self._nodes)

    def _call(self, method, **fields):
        return getattr(self._client, method)(timeout=self._timeout, **fields)

    def _send(self, operation):
        if operation.kind in ("get", "list", "snapshot", "count", "past_count"):
            return self._read(operation)
        if operation.kind in ("put", "exchange"):
            answer = self._call("Put", **_write(*operation.writes[0])["request_put"], prev_kv=operation.kind != "put")
            if operation.kind == "exchange":
                operation.reads = _cells(_keys(operation.writes), [answer.prev_kv] * answer.HasField("prev_kv"))
            return answer
        if operation.kind in ("erase", "erase_range", "take", "take_range"):
            return self._delete(operation)
        return self._range(operation) if operation.kind == "range" else self._transact(operation)

    def _read(self, operation):
        if operation.kind in ("get", "list"):
            key = operation.key or operation.reads[0][0]
            answer = self._call("Range", key=key.encode(), serializable=self._stale_reads)
            operation.reads = _cells([key], answer.kvs)
        elif operation.kind == "snapshot":
            answer = self._call("Range", **prefix(operation.word.encode()))
            operation.reads = _cells(_keys(operation.reads), answer.kvs)
        else:
            revision = operation.revision + 1 if operation.kind == "past_count" else 0
            answer = self._call("Range", **prefix(operation.word.encode()), count_only=True, revision=revision)
            operation.count = answer.count
        return answer

    def _delete(self, operation):
        keys, takes = _keys(operation.writes), operation.kind.startswith("take")
        span = prefix(operation.word.encode()) if operation.word else {"key": keys[0].encode()}
        answer = self._call("DeleteRange", **span, prev_kv=takes)
        if answer.deleted not in (0, len(keys)):
            raise UnexpectedAnswer(f"{answer.deleted} of {len(keys)} keys that are written together were deleted")
        operation.matched = answer.deleted > 0
        if takes:
            operation.reads = _cells(keys, answer.prev_kvs)
        return answer

    def _range(self, operation):
        shape = {**prefix(operation.word.encode()), "limit": operation.limit, "keys_only": operation.keys_only,
                 "sort_order": "DESCEND" if operation.reverse else "NONE"}
        answer = self._call("Txn", success=[*(_write(*cell) for cell in operation.writes), {"request_range": shape}])
        found = answer.responses[-1].response_range
        operation.reads = [(key, ANYTHING if operation.keys_only else value, revision)
                           for key, value, revision in map(_cell, found.kvs)]
        operation.more = found.more
        return answer

    def _transact(self, operation):
        """In the shapes of transactions.py."""
        compares = [_compare(*cell) for cell in operation.expected]
        writes = [_write(*cell) for cell in operation.writes]
        gets = [{"request_range": {"key": key.encode()}} for key in _keys(operation.reads)]
        if operation.kind == "cas" and operation.revision:
            compares = [{"key": compares[0]["key"], "target": "MOD", "mod_revision": operation.revision + 1}]
        if operation.kind == "nested":
            innermost = {"compare": compares[:1], "success": writes[1:]}
            inner = {"compare": compares[1:], "success": [writes[0], {"request_txn": innermost}], "failure": gets}
            compares, writes = compares[:1], [{"request_txn": inner}]
        answer = last = self._call("Txn", compare=compares, success=writes or gets, failure=gets)
        operation.matched = answer.succeeded
        while last.responses and last.responses[-1].HasField("response_txn"):
            last = last.responses[-1].response_txn
            operation.matched = operation.matched and last.succeeded
        ranges = [one.response_range for one in last.responses if one.HasField("response_range")]
        operation.reads = _cells(_keys(operation.reads), [kv for one in ranges for kv in one.kvs]) if ranges else []
        return answer
