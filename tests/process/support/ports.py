"""Free ports outside of the range that the kernel uses for outgoing connections."""

import random
import socket
import threading

# A process owns the ports FIRST + n, FIRST + n + STRIDE and so on while it has the first of them bound for UDP.
# client/js/tests/support/cluster.mjs does the same.
FIRST = 11_000  # browsers refuse 10080
STRIDE = 250


def _below_ephemeral():
    try:
        with open("/proc/sys/net/ipv4/ip_local_port_range", encoding="ascii") as file:
            return int(file.read().split()[0])
    except OSError:
        return 32768


def is_free(port):
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
        return True


def _own_ports():
    top = _below_ephemeral()
    low = FIRST if top > 15_000 else 2_000
    claims = []
    for first in random.SystemRandom().sample(range(low, low + STRIDE), STRIDE):
        claims.append(socket.socket(type=socket.SOCK_DGRAM))
        try:
            claims[-1].bind(("127.0.0.1", first))
        except OSError:
            claims.pop().close()
            continue
        ports = list(range(first, top, STRIDE))
        random.SystemRandom().shuffle(ports)  # their order decides which node dials
        yield from filter(is_free, ports)
    raise RuntimeError("no free port found")


_ports = _own_ports()
_lock = threading.Lock()


def free_port():
    """A free port on 127.0.0.1. No other call returns it while this process runs, also not in another process.

    A node that is restarted needs its port again, so it must not be one that any outgoing connection may take.
    """
    with _lock:
        return next(_ports)
