"""etcd's protobuf messages, read from Debian's `etcd` program, so that a mistake in our schema fails the tests.

A Go program carries each of its .proto files as a gzipped FileDescriptorProto.
"""

import functools
import pathlib
import re
import zlib

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from .etcd_server import etcd_program

GZIP_HEADER = bytes.fromhex("1f8b08000000000002ff")
# Each after those that it imports.
FILES = ("kv.proto", "auth.proto", "rpc.proto", "v3lock.proto", "v3election.proto")


def _files_in(program):
    for found in re.finditer(re.escape(GZIP_HEADER), program):
        try:
            data = zlib.decompressobj(wbits=31).decompress(program[found.start():found.start() + 65_536])
        except zlib.error:
            continue  # other bytes that look like the header
        if any(data[2:].startswith(name.encode()) for name in FILES):
            yield descriptor_pb2.FileDescriptorProto.FromString(data)


@functools.cache
def methods():
    """By name, such as "Range": (path, class of the request, class of the answer)."""
    files = {file.name: file for file in _files_in(pathlib.Path(etcd_program("etcd")).read_bytes())}
    pool = descriptor_pool.DescriptorPool()
    factory = message_factory.MessageFactory(pool)
    found = {}
    for file in (files[name] for name in FILES):
        # The other imports only define options.
        file.dependency[:] = FILES[:FILES.index(file.name)]
        pool.Add(file)
        for service in file.service:
            for method in service.method:
                classes = (factory.GetPrototype(pool.FindMessageTypeByName(name[1:]))
                           for name in (method.input_type, method.output_type))
                found[method.name] = (f"/{file.package}.{service.name}/{method.name}", *classes)
    return found


def request_of(method, **fields):
    """Nested messages are dictionaries, and enums names."""
    return methods()[method][1](**fields)
