"""Finds or installs the programs of Kubernetes."""

from pathlib import Path

from support import conda

VERSION = "1.34"
NEEDED = ("kube-apiserver", "kube-controller-manager", "kubectl")
HELP = f"has {', '.join(NEEDED)} (default: install Kubernetes {VERSION} into build/ with micromamba)"


def find(given: Path | None) -> Path:
    return conda.find(given, NEEDED, f"kubernetes-server={VERSION}", f"kubernetes-client={VERSION}")
