"""One way to call a node in etcd's protocol. Outcomes have the same form over gRPC and JSON, from etcd and troupe."""

import contextlib
import http.client

import grpc
from google.protobuf.json_format import MessageToDict

from .etcd_clients import TIMEOUT, GrpcClient, JsonStream, post_json, without
from .etcd_schema import request_of

JSON_PATHS = {"Range": "kv/range", "Put": "kv/put", "DeleteRange": "kv/deleterange", "Txn": "kv/txn",
              "Compact": "kv/compaction", "LeaseGrant": "lease/grant", "LeaseRevoke": "lease/revoke",
              "LeaseLeases": "lease/leases", "LeaseTimeToLive": "lease/timetolive", "LeaseKeepAlive": "lease/keepalive",
              "Watch": "watch", "Lock": "lock/lock", "Campaign": "election/campaign", "Observe": "election/observe",
              "MemberList": "cluster/member/list"}
UNAVAILABLE = "unavailable"
# A write that was given up may have taken a revision on one side only.
NOT_COMPARED = ("header", "create_revision", "mod_revision", "rev")


def as_json(message):
    return MessageToDict(message, preserving_proto_field_name=True)


class Caller:
    """Use as a context manager, which also closes its streams."""

    def __init__(self, node, over_json, needs_leader):
        self.over_json = over_json
        self.needs_leader = needs_leader
        self.timeout = TIMEOUT
        self._port = node.http_port
        self._headers = {"Grpc-Metadata-Hasleader": "true"} if needs_leader else {}
        self._stack = contextlib.ExitStack()
        self.client = self._stack.enter_context(GrpcClient(node.etcd_address, [("hasleader", "true")] * needs_leader))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._stack.close()

    def _failure(self, code, message):
        """Which of the errors of an outage comes first depends on timers, unless the caller asked for one."""
        if self.needs_leader and message == "etcdserver: no leader":
            return message
        return UNAVAILABLE if code in (4, 14) or message == "context deadline exceeded" else f"{code}: {message}"

    def _failure_of(self, error):
        if isinstance(error, grpc.RpcError):
            return self._failure(error.code().value[0], error.details())
        return UNAVAILABLE

    def _of_json(self, answer):
        error = answer.get("error")
        if isinstance(error, dict):
            return self._failure(error["grpc_code"], error["message"])
        return self._failure(answer["code"], error) if error else without(NOT_COMPARED, answer.get("result", answer))

    def call(self, method, **fields):
        try:
            if self.over_json:
                request = as_json(request_of(method, **fields))
                return self._of_json(post_json(self._port, "/v3/" + JSON_PATHS[method], request,
                                               headers=self._headers, timeout=self.timeout)[1])
            return without(NOT_COMPARED, as_json(getattr(self.client, method)(timeout=self.timeout, **fields)))
        except (grpc.RpcError, OSError, http.client.HTTPException) as error:
            return self._failure_of(error)

    def open(self, method, **fields):
        """A stream, or a call that waits. Over gRPC, the client of a watch or a renewal may send more."""
        if self.over_json:
            stream = JsonStream(self._port, "/v3/" + JSON_PATHS[method], [as_json(request_of(method, **fields))],
                                self._headers)
        else:
            stream = self.client.stream(method).send(**fields)
            if method not in ("Watch", "LeaseKeepAlive"):
                stream.end_requests()
        return self._stack.enter_context(stream)

    def next(self, stream):
        """The next message, or else how the stream has ended."""
        try:
            message = stream.next(self.timeout)
        except AssertionError:
            if not stream.ended:
                return "silence"
            return self._failure_of(stream.error) if stream.error else "the end"
        return self._of_json(message) if self.over_json else without(NOT_COMPARED, as_json(message))
