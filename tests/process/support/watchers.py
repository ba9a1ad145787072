"""Many streams of GET /v1/watch at once."""

import contextlib
import resource
import socket


@contextlib.contextmanager
def idle_watchers(port, queries):
    """A socket for each query, whose watch has begun. Nothing more is read from them."""
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    with contextlib.ExitStack() as stack:
        connections = []
        for query in queries:
            connection = stack.enter_context(socket.create_connection(("127.0.0.1", port), timeout=30))
            connection.sendall(f"GET /v1/watch?{query} HTTP/1.1\r\nHost: localhost\r\n\r\n".encode())
            if not (head := connection.recv(1_000)).startswith(b"HTTP/1.1 200"):
                raise RuntimeError(f"a watch was refused: {head!r}")
            connections.append(connection)
        yield connections
