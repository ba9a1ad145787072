"""Finds or installs the programs of long tests that Debian lacks."""

import shutil
import subprocess
from pathlib import Path
from typing import Sequence

from .programs import CHECKOUT


class NoPrograms(RuntimeError):
    pass


def require(directory: Path, names: Sequence[str]) -> None:
    if missing := [name for name in names if not (directory / name).is_file()]:
        raise NoPrograms(f"{directory} lacks {', '.join(missing)}")


def find(given: Path | None, names: Sequence[str], *packages: str) -> Path:
    """The directory of the programs: `given`, or else one in build/ that is filled from conda-forge once."""
    prefix = CHECKOUT / "build" / packages[0].replace("=", "-")
    directory = given.resolve() if given else prefix / "bin"
    if not given and not all((directory / name).is_file() for name in names):
        if not shutil.which("micromamba"):
            raise NoPrograms(f"install micromamba, or name a directory that has {', '.join(names)} with --programs")
        print(f"installing {', '.join(packages)} from conda-forge into {prefix}", flush=True)
        done = subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", prefix, "--override-channels",
                               "--channel", "conda-forge", *packages],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if done.returncode != 0:
            raise NoPrograms(f"micromamba failed:\n{done.stdout[-2000:]}")
    require(directory, names)
    return directory
