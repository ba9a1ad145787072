"""Runs valkey-benchmark or redis-benchmark and parses its output."""

import csv
import subprocess

from .systems import VALUE_BYTES
from .wrk import Measurement

_TRIAL = 10_000  # requests that show how many fill the time


def sets(program, port, connections, seconds, keys):
    """Sets random keys for about `seconds`; redis-benchmark can only be told a number of requests."""
    trial = _run(program, port, connections, _TRIAL, keys)
    return _run(program, port, connections, max(_TRIAL, round(trial.rate * seconds)), keys)


def _run(program, port, connections, requests, keys):
    command = [program, "-p", str(port), "-t", "set", "-c", str(connections), "-d", str(VALUE_BYTES)]
    # Not --threads: with it the program notices its end up to 250 ms late, and understates the rate.
    command += ["-r", str(keys), "-n", str(requests), "--csv"]
    output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    found = next(csv.DictReader(output.splitlines()))
    return Measurement(requests, float(found["rps"]), float(found["p50_latency_ms"]), float(found["p99_latency_ms"]))
