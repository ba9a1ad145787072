"""Unpacks the archives that deploy/package has made, and follows their README.txt where nothing else is installed."""

import re
import shlex
import subprocess
import time

from support.archive import within

from .debian import bootstrap, remove
from .machine import call

ISOLATED = ["unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]


def unpack(made, architecture, directory):
    (archive,) = made.glob(f"troupe-*-linux-{architecture}.tar.gz")
    remove(directory)
    directory.mkdir(parents=True)
    call(["tar", "--extract", "--file", archive, "--directory", directory], "unpacking")
    (unpacked,) = directory.iterdir()
    assert f"{unpacked.name}.tar.gz" == archive.name
    return unpacked


def follow_readme(made, root):
    """With a loopback device of its own, so that the programs need no arguments."""
    started = time.monotonic()
    home = unpack(made, "x86_64", root / "opt")
    server, *commands = re.findall(r"(?m)^  (bin/troupe.*)$", (home / "README.txt").read_text())
    inside = shlex.join(map(str, within(root, f"/opt/{home.name}")))
    script = [f"ip link set lo up; {inside} {server} &", *(f"{inside} {command}" for command in commands)]
    said = call([*ISOLATED, "sh", "-e", "-c", "\n".join(script)], "the commands of README.txt", timeout=120)
    assert "the console is at http://127.0.0.1:8000/console/" in said and "helmet" in said, said
    follow = subprocess.run([*ISOLATED, "sh", "-c", f"{inside} bin/troupe follow 'host=/absent user=a' --table t"],
                            capture_output=True, text=True, check=False)
    assert "socket" in follow.stderr, f"libpq tries to connect: {follow}"
    print(f"  from unpacking to the search by meaning: {time.monotonic() - started:.1f} s", flush=True)


def in_an_empty_root(made, directory):
    remove(directory / "empty")
    follow_readme(made, directory / "empty")


def on_debian_13(made, directory):
    """A newer C library, and the configuration of a newer OpenSSL."""
    root = directory / "debian-13"
    if not root.exists():
        bootstrap(root, ("ca-certificates",), "trixie")
    assert (root / "etc/debian_version").read_text().startswith("13.")
    follow_readme(made, root)


def for_arm64(made, directory):
    """Each program finds all its libraries in the archive. tests/long/arm64/run runs them in a cluster."""
    home = unpack(made, "aarch64", directory / "arm64")
    for name in ("trouped", "troupe", "troupe-recover"):
        loader = ["qemu-aarch64", home / "libexec" / name, "--inhibit-cache", "--library-path", "$ORIGIN"]
        version = subprocess.check_output([*loader, home / "lib" / name, "--version"], text=True)
        assert home.name == f"troupe-{version.strip()}-linux-aarch64"
