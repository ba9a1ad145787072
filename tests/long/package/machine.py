"""A fresh Debian 12 in a folder, booted with systemd-nspawn. It has its own loopback device, so its ports are free. Needs root."""

import pathlib
import shutil
import subprocess

from support.deadline import wait_until

from .debian import ENVIRONMENT as PLAIN_ENVIRONMENT
from .debian import bootstrap, remove

# Beside a minimal system: what a server of Debian has.
INCLUDED = ("systemd", "systemd-sysv", "dbus", "ca-certificates", "curl", "logrotate", "python3-minimal")
ENVIRONMENT = [*PLAIN_ENVIRONMENT, "DEBIAN_FRONTEND=noninteractive"]


class CommandFailed(AssertionError):
    """A command of the machine had an exit code that was not expected."""


def call(command, what, timeout=600):
    """Runs a command; its output, or CommandFailed with the end of it."""
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", timeout=timeout,
                          check=False)
    if done.returncode != 0:
        raise CommandFailed(f"{what}: exit code {done.returncode}\n{done.stdout[-3000:]}")
    return done.stdout


def debian(folder):
    """Copies a fresh system to the folder. debootstrap makes it once, in the folder `debian` beside."""
    made = folder.parent / "debian"
    if not made.exists():
        bootstrap(made, INCLUDED)
    remove(folder)
    call(["cp", "--archive", "--reflink=auto", made, folder], "copying the system")
    (folder / "etc/hosts").write_text("127.0.0.1 localhost\n")  # Debian's installer writes it, debootstrap does not
    shutil.copy("/etc/resolv.conf", folder / "etc/resolv.conf")
    return folder


def process_1_of(nspawn):
    """The process id, outside of the container, of its process 1; None while there is none."""
    try:
        children = pathlib.Path(f"/proc/{nspawn.pid}/task/{nspawn.pid}/children").read_text().split()
    except OSError:
        return None
    return int(children[0]) if children else None


class Machine:
    """`packages`: files that can be installed in it, as /packages/NAME. What they depend on is downloaded first, because the
    running machine has no network."""

    def __init__(self, folder, packages):
        self.root = debian(folder)
        self.log_path = folder.parent / "machine.log"
        (self.root / "packages").mkdir()
        for package in packages:
            shutil.copy(package, self.root / "packages")
        names = sorted({package.name.split("_")[0]: f"/packages/{package.name}" for package in packages}.values())
        in_root = ["chroot", self.root, *ENVIRONMENT]
        call([*in_root, "apt-get", "update"], "apt-get update")
        call([*in_root, "apt-get", "install", "--yes", "--no-install-recommends", "--download-only", *names, "postgresql"], "downloading the dependencies")
        with open(self.log_path, "wb") as log:
            self.nspawn = subprocess.Popen(["systemd-nspawn", "--quiet", "--register=no", "--keep-unit", "--private-network", "--boot",
                                            "--console=read-only", f"--directory={self.root}"],
                                           stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def __enter__(self):
        def booted():
            command = self._inside("systemctl is-system-running")
            # systemd-nspawn has another child for a moment before process 1, and nsenter fails when that ends.
            return command and subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120,
                                              check=False).stdout.strip() in ("running", "degraded")

        try:
            wait_until(booted, 120, lambda: f"the machine has started:\n{self._log()}")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        if self.nspawn.poll() is None:
            self.nspawn.terminate()
            try:
                self.nspawn.wait(timeout=60)
            except subprocess.TimeoutExpired:
                self.nspawn.kill()
                self.nspawn.wait()

    def _log(self):
        return self.log_path.read_text(errors="replace")[-3000:]

    def _inside(self, command):
        """The command as this machine runs it for the other; None while the other has no process 1."""
        if self.nspawn.poll() is not None:
            raise CommandFailed(f"the machine has ended:\n{self._log()}")
        inner = process_1_of(self.nspawn)
        return inner and ["nsenter", "--target", str(inner), "--all", *ENVIRONMENT, "bash", "-c", command]

    def output(self, command, timeout=120):
        """The output of a command that has to succeed."""
        return call(self._inside(command), command, timeout)

    def succeeds(self, command):
        return subprocess.run(self._inside(command), stdin=subprocess.DEVNULL, capture_output=True, timeout=120, check=False).returncode == 0

    def install(self, *packages, options=""):
        """apt-get install, as the documents say it, of files in /packages."""
        files = " ".join(f"/packages/{package.name}" for package in packages)
        return self.output(f"apt-get install --yes --no-install-recommends {options} {files}", timeout=300)
