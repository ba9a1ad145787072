"""What the kernel counts for the threads of another process."""

import contextlib
import re
import shutil
import subprocess
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

TRACEPOINT = "raw_syscalls:sys_enter"


class Thread(NamedTuple):
    name: str  # threads of one name are numbered in the order of their start
    wake_ups: int  # voluntary context switches
    seconds: float  # of CPU time


def of(pid: int) -> dict[int, Thread]:
    """By thread id."""
    found = {}
    seen: Counter[str] = Counter()
    for task in sorted(Path(f"/proc/{pid}/task").iterdir(), key=lambda task: int(task.name)):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has just exited
            status = dict(line.split(":", 1) for line in (task / "status").read_text(encoding="utf-8").splitlines())
            nanoseconds = int((task / "schedstat").read_text(encoding="ascii").split()[0])
            name = status["Name"].strip()
            seen[name] += 1
            numbered = name if seen[name] == 1 else f"{name} {seen[name]}"
            found[int(task.name)] = Thread(numbered, int(status["voluntary_ctxt_switches"]), nanoseconds / 1e9)
    return found


def since(before: dict[int, Thread], after: dict[int, Thread]) -> dict[int, Thread]:
    new = Thread("", 0, 0.0)
    return {
        tid: Thread(now.name, now.wake_ups - before.get(tid, new).wake_ups, now.seconds - before.get(tid, new).seconds)
        for tid, now in after.items()
    }


def can_count_calls() -> bool:
    """perf needs root for tracepoints. strace would not, but it slows each call and so changes the batches."""
    command = ["perf", "stat", "--event", TRACEPOINT, "true"]
    return bool(shutil.which("perf")) and subprocess.run(command, capture_output=True, check=False).returncode == 0


def _call_names() -> dict[str, str]:
    command = ["c++", "-E", "-dM", "-include", "sys/syscall.h", "-x", "c++", "/dev/null"]
    macros = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    return {number: name for name, number in re.findall(r"#define __NR_(\w+) (\d+)$", macros, re.MULTILINE)}


@contextlib.contextmanager
def system_calls(pids: list[int], file: Path, by_name: bool) -> Iterator[Counter[tuple[int, str]]]:
    """Once the block is left, what it yields holds the calls made meanwhile, by thread id and name (else "")."""
    calls: Counter[tuple[int, str]] = Counter()
    record = ["record", "--quiet", "--no-buildid", "--no-bpf-event", "-m8M"]
    how = record if by_name else ["stat", "--per-thread", "-x;"]
    command = ["perf", *how, "--event", TRACEPOINT, "--output", str(file), "--pid", ",".join(map(str, pids))]
    # perf counts as long as this shell runs.
    with subprocess.Popen([*command, "sh", "-c", "echo; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as perf:
        if not (perf.stdout and perf.stdout.readline()):
            raise RuntimeError(f"{' '.join(command)} has failed")
        yield calls
    if by_name:
        names = _call_names()
        script = ["perf", "script", "--input", str(file), "--fields", "tid,trace"]
        events = subprocess.run(script, check=True, capture_output=True, text=True).stdout
        calls.update((int(tid), names.get(number, number)) for tid, number in re.findall(r"(\d+) +NR (\d+)", events))
    else:
        for tid, count in re.findall(r"-(\d+);(\d+);", file.read_text(encoding="utf-8")):
            calls[int(tid), ""] += int(count)
    file.unlink()
