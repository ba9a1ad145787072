"""The unpacked archive, and a root that has nothing else."""

import os
import shutil
import subprocess

from .programs import CHECKOUT, build_folder


def assemble(directory):
    """Makes the directory that deploy/package packs, from the build under test."""
    subprocess.run([CHECKOUT / "deploy/archive/assemble", build_folder(), directory], check=True, timeout=300)
    return directory


def link_copy(source, directory):
    """A copy that takes little space. Files from a megabyte on are shared: replace them, do not write to them."""
    def copy(file, to):
        (os.link if os.path.getsize(file) >= 1 << 20 else shutil.copy2)(file, to)

    shutil.copytree(source, directory, symlinks=True, copy_function=copy, dirs_exist_ok=True)
    return directory


def within(root, directory="/"):
    """The words before a command that runs in this root as a user without privileges, on this machine's network."""
    return ["bwrap", "--unshare-user", "--uid", "1000", "--gid", "1000", "--unshare-pid", "--die-with-parent",
            "--clearenv", "--bind", root, "/", "--proc", "/proc", "--dev", "/dev", "--chdir", directory]
