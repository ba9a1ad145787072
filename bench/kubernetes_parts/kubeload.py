"""Lints, builds and runs bench/kubeload."""

import os
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

SOURCE = Path(__file__).resolve().parents[1] / "kubeload"
PAGE = 10_000  # the most that the API server asks for
MIN_BYTES = 64
EXIT_REFUSED = 3


class Size(NamedTuple):
    objects: int
    object_bytes: int

    def __str__(self) -> str:
        kilobytes, rest = divmod(self.object_bytes, 1024)
        return f"{self.objects:,} of " + (f"{self.object_bytes:,} bytes" if rest else f"{kilobytes} KB")


class Refused(RuntimeError):
    """The store answered a page or a watch with an error."""


def build(program: Path) -> None:
    """With Debian's Go packages and without a network. The linters run here because the tests install no Go."""
    environment = {**os.environ, "GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "CGO_ENABLED": "0"}
    if unformatted := subprocess.check_output(["gofmt", "-l", SOURCE], text=True).split():
        raise RuntimeError(f"run gofmt -w {' '.join(unformatted)}")
    for command in ["go", "vet"], ["go", "build", "-o", str(program)]:
        subprocess.run(command, cwd=SOURCE, env=environment, check=True)


def run(program: Path, address: str, phase: str, size: Size, before: Sequence[str]) -> dict[str, float]:
    """The figures that it prints. `before`: a command that runs it, with its arguments."""
    command = [*before, str(program), "-endpoint", address, "-phase", phase, "-objects", str(size.objects),
               "-bytes", str(size.object_bytes), "-page", str(PAGE)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode == EXIT_REFUSED:
        raise Refused(done.stderr.splitlines()[-1])
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)}\n{done.stdout}{done.stderr[-2000:]}")
    return {name: float(value) for name, value in (field.split("=") for field in done.stdout.split())}
