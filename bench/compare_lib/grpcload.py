"""Builds and runs bench/grpcload, which drives etcd and troupe alike over gRPC."""

import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

from .wrk import Measurement

CHECKOUT = Path(__file__).resolve().parents[2]
PROGRAM = CHECKOUT / "build" / "grpcload"
WARM_UP_SECONDS = 0.3


@dataclass(frozen=True)
class Load:
    title: str
    operation: str  # -op of the program
    callers: int
    connections: int


PUTS_OF_64 = Load("puts/s, 64 callers, 64 connections", "put", 64, 64)
# Gets come before the texts, since they check the values.
LOADS = (
    Load("puts/s, one caller", "put", 1, 1),
    PUTS_OF_64,
    Load("puts/s, 64 callers, one connection", "put", 64, 1),
    Load("gets/s, one caller", "get", 1, 1),
    Load("gets/s, 64 callers, 64 connections", "get", 64, 64),
    Load("puts/s of texts, 64 callers, one connection", "text", 64, 1),
)


def build() -> None:
    """With Debian's Go packages and without a network. Quick if nothing has changed."""
    environment = {**os.environ, "GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "CGO_ENABLED": "0"}
    source = CHECKOUT / "bench" / "grpcload" / "main.go"
    subprocess.run(["go", "build", "-o", PROGRAM, source], env=environment, check=True)


def _call(address: str, operation: str, keys: int, *more: str) -> str:
    command = [str(PROGRAM), "-endpoints", address, "-op", operation, "-keys", str(keys), *more]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)}\n{done.stdout}{done.stderr}")
    return done.stdout


def fill(address: str, keys: int) -> None:
    """Writes the keys that gets expect."""
    _call(address, "fill", keys)


def run(address: str, load: Load, keys: int, seconds: float, warm_up: float = WARM_UP_SECONDS) -> Measurement:
    """Raises RuntimeError when a call failed or its answer was wrong."""
    output = _call(address, load.operation, keys, "-callers", str(load.callers), "-connections", str(load.connections),
                   "-seconds", str(seconds), "-warmup", str(warm_up))
    said = dict(field.split("=") for field in output.split())
    rate = float(said["requests_per_s"])
    return Measurement(round(rate * seconds), rate, float(said["p50_ms"]), float(said["p99_ms"]))
