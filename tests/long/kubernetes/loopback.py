"""A network namespace that has only the loopback interface. Needs root."""

import contextlib
import ctypes
import os
from typing import Iterator

from long.nemesis.network import CannotIsolate, run

CLONE_NEWNET = 0x40000000


@contextlib.contextmanager
def only_loopback() -> Iterator[None]:
    """Moves this thread there, and so the processes that it starts. The namespace goes with the last of them."""
    libc = ctypes.CDLL(None, use_errno=True)  # Python has these calls from 3.12 on
    with open("/proc/thread-self/ns/net", "rb") as before:
        if libc.unshare(CLONE_NEWNET) != 0:
            raise CannotIsolate(f"no network namespace: {os.strerror(ctypes.get_errno())}")
        try:
            run("ip", "link", "set", "lo", "up")
            yield
        finally:
            if libc.setns(before.fileno(), CLONE_NEWNET) != 0:
                raise CannotIsolate(f"cannot leave the network namespace: {os.strerror(ctypes.get_errno())}")
