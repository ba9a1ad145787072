"""The two streams of etcd's gRPC interface that are measured: watches, and renewals of leases.

curl carries them. It sends many messages with one write and does not decode the answers, so the client takes little of the
machine that it shares with etcd. The numbers of the fields are those of etcd's rpc.proto.
"""

import struct
import subprocess


def _varint(number):
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + _varint(number >> 7)


def _field(number, value):
    """A field of a protocol buffer: an integer, or bytes."""
    if isinstance(value, int):
        return _varint(number << 3) + _varint(value)
    return _varint(number << 3 | 2) + _varint(len(value)) + value


def _call(port, method, messages):
    """Starts a call. The answers are the standard output of the process that is returned."""
    command = ["curl", "--silent", "--show-error", "--no-buffer", "--http2-prior-knowledge", "--data-binary", "@-"]
    command += ["--header", "Content-Type: application/grpc", "--header", "TE: trailers"]
    process = subprocess.Popen([*command, f"http://127.0.0.1:{port}/etcdserverpb.{method}"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    with process.stdin:
        process.stdin.write(b"".join(struct.pack(">BI", 0, len(message)) + message for message in messages))
    return process


def _next_answer(process):
    head = process.stdout.read(5)
    if len(head) < 5:
        raise RuntimeError("etcd has ended a stream before its last answer")
    return process.stdout.read(struct.unpack(">BI", head)[1])


def watch(port, prefix, count):
    """Creates so many watchers of a prefix. Returns the process that prints their events; the caller ends it."""
    end = prefix[:-1] + bytes([prefix[-1] + 1])
    process = _call(port, "Watch/Watch", [_field(1, _field(1, prefix) + _field(2, end))] * count)
    for _ in range(count):
        _next_answer(process)  # the watcher is created
    return process


def renew(port, leases, seconds):
    """Renews leases of this length. Returns how many of them were gone."""
    with _call(port, "Lease/LeaseKeepAlive", [_field(1, lease) for lease in leases]) as process:
        return sum(not _next_answer(process).endswith(_field(2, lease) + _field(3, seconds)) for lease in leases)
