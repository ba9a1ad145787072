"""Tells the processes apart that share objects after a fork."""

from __future__ import annotations

import os
from typing import Tuple

Process = Tuple[int, int]

_forks = 0


def _count_fork() -> None:
    global _forks
    _forks += 1


if hasattr(os, "register_at_fork"):  # missing on platforms without fork()
    os.register_at_fork(after_in_child=_count_fork)


def this_process() -> Process:
    """Returns a value that differs from that of every parent and child of this process.

    The process id alone is not enough: parent and child can both be process 1 of their own namespaces. Neither is the
    number of forks: servers that fork in C, such as uWSGI, do not call Python's hooks.
    """
    return _forks, os.getpid()
