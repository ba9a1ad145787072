"""Process 1 of the namespaces of debian.isolated(). Its argument is JSON: {"command", "root", "binds"}.

It ends with the command, or when its standard input is closed. The kernel then ends all processes of the namespace
and removes its mounts.
"""

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import threading
import time

GRACE_SECONDS = 15  # for interrupted tests, which remove their network devices
INTERRUPTED = 130
DEVICES = ("full", "null", "random", "tty", "urandom", "zero")
LINKS = {"fd": "/proc/self/fd", "stdin": "fd/0", "stdout": "fd/1", "stderr": "fd/2", "ptmx": "pts/ptmx"}


def mount(*arguments):
    subprocess.run(["mount", "--no-mtab", *arguments], check=True)


def mount_new(kind, directory, options):
    directory.mkdir(exist_ok=True)
    mount("--types", kind, "--options", options, kind, directory)


def enter(root, binds):
    """Makes `root` the root directory. Unlike chroot, this leaves no way to other files, and allows namespaces."""
    mount("--bind", root, root)
    mount_new("proc", root / "proc", "rw")
    mount("--rbind", "/sys", root / "sys")  # with the limits of control groups
    mount_new("tmpfs", root / "run", "mode=755")
    mount_new("tmpfs", root / "dev", "mode=755")
    mount_new("tmpfs", root / "dev/shm", "mode=1777")
    mount_new("devpts", root / "dev/pts", "newinstance,ptmxmode=666")
    for name in DEVICES:
        (root / "dev" / name).touch()
        mount("--bind", f"/dev/{name}", root / "dev" / name)
    for name, target in LINKS.items():
        (root / "dev" / name).symlink_to(target)
    for inside, outside in binds.items():
        place = root / inside.lstrip("/")
        place.mkdir(parents=True, exist_ok=True)
        mount("--bind", outside, place)
    os.chdir(root)
    subprocess.run(["pivot_root", ".", "mnt"], check=True)
    os.chdir("/")
    subprocess.run(["/bin/umount", "--no-mtab", "--lazy", "/mnt"], check=True)


def interrupt_at_end_of_input(interrupted):
    while os.read(0, 1):
        pass
    interrupted.set()
    with contextlib.suppress(ProcessLookupError):
        os.kill(-1, signal.SIGINT)  # reaches only this namespace
    time.sleep(GRACE_SECONDS)
    os._exit(INTERRUPTED)


def main(order):
    if os.getpid() != 1:
        sys.exit("process_1.py runs only in a PID namespace of its own")
    # A shell ignores these in background jobs, and the command would inherit that.
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT):
        signal.signal(number, lambda *_: None)
    if order["root"]:
        enter(pathlib.Path(order["root"]), order["binds"])
    command = subprocess.Popen(order["command"], stdin=subprocess.DEVNULL)
    interrupted = threading.Event()
    threading.Thread(target=interrupt_at_end_of_input, args=(interrupted,), daemon=True).start()
    with contextlib.suppress(ChildProcessError):
        while True:  # orphans become children of process 1
            pid, status = os.wait()
            if pid == command.pid and not interrupted.is_set():
                code = os.waitstatus_to_exitcode(status)
                return code if code >= 0 else 128 - code
    return INTERRUPTED


if __name__ == "__main__":
    sys.exit(main(json.loads(sys.argv[1])))
