"""The two stores, troupe's settings, and the order of the runs."""

# mypy: allow-untyped-calls

import argparse
from collections.abc import Iterator
from pathlib import Path

from compare_lib.systems import Etcd, Troupe

# Tables of troupe's configuration file, as docs/guides/kubernetes.md recommends them.
TROUPE_SETTINGS = {
    "storage": {"history_keep_time": "15m", "history_keep_bytes": "auto"},
}

NAMES = ("etcd", "troupe")
Store = Etcd | Troupe


class TroupeOnDisk(Troupe):
    name = "troupe-disk"

    def __init__(self, folder: Path) -> None:
        super().__init__(folder, {"storage": {**TROUPE_SETTINGS["storage"], "values": "disk"}}, etcd=True)


def in_turns(options: argparse.Namespace, folder: Path) -> Iterator[tuple[int, Store]]:
    """The number of the round, and a new cluster that is not started. Every second round has the reverse order."""
    for number in range(1, options.rounds + 1):
        for name in options.stores if number % 2 else options.stores[::-1]:
            data = folder / name
            if name == TroupeOnDisk.name:
                yield number, TroupeOnDisk(data)
            else:
                yield number, Etcd(data, options.etcd) if name == "etcd" else Troupe(data, TROUPE_SETTINGS, etcd=True)
