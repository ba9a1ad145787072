"""Small file systems that fill up: tmpfs mounts, which only root can make."""

import os
import subprocess

import pytest


@pytest.fixture
def small_disks():
    """Mounts a separate tmpfs on a directory; all are unmounted after the test."""
    mounted = []

    def mount(folder, size):
        folder.mkdir(parents=True, exist_ok=True)
        if os.geteuid() != 0:
            pytest.skip("only root can mount a small file system")
        done = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "troupe-test", str(folder)],
                              capture_output=True, text=True, timeout=20, check=False)
        if done.returncode != 0:
            pytest.skip(f"a small file system cannot be mounted here: {done.stderr.strip()}")
        mounted.append(folder)

    yield mount
    for folder in mounted:
        subprocess.run(["umount", "--lazy", str(folder)], check=True, timeout=20)
