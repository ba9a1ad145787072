"""What the nodes of a store have used, from /proc. Each figure is the sum of the processes."""

# mypy: allow-untyped-calls

import time
from collections.abc import Sequence
from pathlib import Path

from against_lib import processor

QUIET_SECONDS, QUIET_BYTES, QUIET_ATTEMPTS = 1.0, 100_000, 120


def _total(pids: Sequence[int], file: str, field: str) -> int:
    lines = (line for pid in pids for line in Path(f"/proc/{pid}/{file}").read_text(encoding="ascii").splitlines())
    return sum(int(line.split()[1]) for line in lines if line.startswith(f"{field}:"))


def cpu_seconds(pids: Sequence[int]) -> float:
    return float(sum(map(processor.seconds, pids)))


def written_bytes(pids: Sequence[int]) -> int:
    """To storage, not to sockets. It stays 0 on tmpfs."""
    return _total(pids, "io", "write_bytes")


def peak_bytes(pids: Sequence[int]) -> int:
    return _total(pids, "status", "VmHWM") * 1024


def proportional_bytes(pids: Sequence[int]) -> int:
    return _total(pids, "smaps_rollup", "Pss") * 1024


def wait_until_quiet(pids: Sequence[int]) -> None:
    """Followers, snapshots and etcd's batched commits go on writing after the last answer."""
    for _ in range(QUIET_ATTEMPTS):
        before = written_bytes(pids)
        time.sleep(QUIET_SECONDS)
        if written_bytes(pids) - before < QUIET_BYTES:
            return
    raise RuntimeError("the nodes do not stop writing")
