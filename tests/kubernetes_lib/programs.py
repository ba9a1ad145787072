"""Finds or installs the programs of Kubernetes."""

import shutil
import subprocess
from pathlib import Path
from typing import Sequence

from support.programs import CHECKOUT

VERSION = "1.34"
NEEDED = ("kube-apiserver", "kube-controller-manager", "kubectl")
PREFIX = CHECKOUT / "build" / f"kubernetes-{VERSION}"
HELP = f"has {', '.join(NEEDED)} (default: install Kubernetes {VERSION} into build/ with micromamba)"


class NoPrograms(RuntimeError):
    pass


def missing_in(directory: Path, names: Sequence[str]) -> list[str]:
    return [name for name in names if not (directory / name).is_file()]


def require(directory: Path, names: Sequence[str]) -> None:
    if missing := missing_in(directory, names):
        raise NoPrograms(f"{directory} lacks {', '.join(missing)}")


def find(given: Path | None) -> Path:
    """The directory of the programs: `given`, or else one that is filled from conda-forge at the first call."""
    directory = given.resolve() if given else PREFIX / "bin"
    if not given and missing_in(directory, NEEDED):
        install()
    require(directory, NEEDED)
    return directory


def install() -> None:
    if not shutil.which("micromamba"):
        raise NoPrograms(f"install micromamba, or name a directory that has {', '.join(NEEDED)} with --programs")
    print(f"installing Kubernetes {VERSION} from conda-forge into {PREFIX}", flush=True)
    done = subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", PREFIX, "--override-channels",
                           "--channel", "conda-forge", f"kubernetes-server={VERSION}", f"kubernetes-client={VERSION}"],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        raise NoPrograms(f"micromamba failed:\n{done.stdout[-2000:]}")
