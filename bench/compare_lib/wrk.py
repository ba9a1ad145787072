"""Runs wrk and parses its output."""

import contextlib
import pathlib
import re
import signal
import subprocess
from dataclasses import dataclass

SCRIPTS = pathlib.Path(__file__).resolve().parents[1] / "wrk"
_UNITS_MS = {"us": 0.001, "ms": 1.0, "s": 1000.0, "m": 60_000.0}


@dataclass
class Measurement:
    requests: int
    rate: float  # requests a second
    p50_ms: float
    p99_ms: float


def run(url, connections, seconds, script_arguments=None, script="requests.lua"):
    """Runs wrk once with a script from bench/wrk. Raises RuntimeError when a request failed, because the rate is meaningless then."""
    command = _command(url, connections, seconds, script_arguments, script)
    return _measurement(command, subprocess.run(command, check=True, capture_output=True, text=True).stdout)


@contextlib.contextmanager
def running(url, connections, script_arguments, script, token):
    """As run(), for as long as the block lasts, which measures by itself. Yields the process id."""
    command = _command(url, connections, 3600, script_arguments, script, token)
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process.pid
        finally:
            process.send_signal(signal.SIGINT)
        _measurement(command, process.communicate()[0])


def _command(url, connections, seconds, script_arguments, script, token=None):
    threads = 1 if connections == 1 else 2
    command = ["wrk", "--latency", "-t", str(threads), "-c", str(connections), "-d", f"{seconds}s", "--timeout", "10s"]
    if script_arguments:
        command += ["-s", str(SCRIPTS / script)]
    if token:
        command += ["-H", f"Authorization: Bearer {token}"]
    command.append(url)
    if script_arguments:
        command += ["--", *map(str, script_arguments)]
    return command


def _measurement(command, output):
    if "Non-2xx" in output or "Socket errors" in output or "requests in" not in output:
        raise RuntimeError(f"{' '.join(command)}\n{output}")
    return Measurement(int(re.search(r"(\d+) requests in", output).group(1)), _rate(output), _latency(output, 50), _latency(output, 99))


def _rate(output):
    return float(re.search(r"Requests/sec:\s+([\d.]+)", output).group(1))


def _latency(output, percentile):
    number, unit = re.search(rf"^\s+{percentile}%\s+([\d.]+)(us|ms|s|m)\s*$", output, re.MULTILINE).groups()
    return float(number) * _UNITS_MS[unit]
