"""Environment variables that preload a library of tests/preload into a program."""

import pathlib
import sys

from .programs import program


def library(name="dropunsynced"):
    return program(f"lib{name}.so", "lib")


def drop_unsynced(folder, lie=None, early_percent=0):
    """Variables for a process that loses the data under `folder` that it did not sync.

    While a file with the path `lie` exists, syncing reports success and does nothing.
    """
    variables = {
        "LD_PRELOAD": library(),
        "DROP_UNSYNCED_FOLDER": str(folder),
        "DROP_UNSYNCED_EARLY_PERCENT": str(early_percent),
    }
    if lie is not None:
        variables["DROP_UNSYNCED_LIE"] = str(lie)
    return variables


def slow_sync(told):
    """Variables for a process whose syncs take longer, by the number of milliseconds in the file `told`, while that exists."""
    return {"LD_PRELOAD": library("slowsync"), "SLOW_SYNC_FILE": str(told)}


def silent_names(told):
    """Variables for a process that finds names ending in ".test" on this machine, except those in the file `told`, which nobody answers."""
    return {"LD_PRELOAD": library("silentnames"), "SILENT_NAMES_FILE": str(told)}


def shifted_clock(told, seconds):
    """Variables for a process whose time of day is off by so many seconds. Writes the file `told`."""
    pathlib.Path(told).write_bytes((seconds * 10**9).to_bytes(8, sys.byteorder, signed=True))
    return {"LD_PRELOAD": library("shiftedclock"), "SHIFTED_CLOCK_FILE": str(told)}


def many_cores():
    """Variables for a process that believes the machine to have eight cores."""
    return {"LD_PRELOAD": library("manycores")}
