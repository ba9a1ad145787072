"""Parts of the reports that the commands print."""

import datetime
import os
import platform
import re
import subprocess
from statistics import median


def figure(value):
    """A number with about three digits that matter."""
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def with_range(values):
    """The median of the rounds, and their range."""
    return f"{figure(median(values))} ({figure(min(values))}–{figure(max(values))})"


def first_line(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    lines = (done.stdout or done.stderr).splitlines()
    return lines[0].strip() if lines else "unknown"


def _cpu_model():
    with open("/proc/cpuinfo", encoding="utf-8") as file:
        for line in file:
            if line.startswith("model name"):
                return line.split(":", 1)[1].strip()
    return platform.machine()


def machine():
    memory_gb = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 1e9
    cpu = _cpu_model().replace("(R)", "").replace(" Processor", "")
    return f"{cpu}, {os.cpu_count()} cores, {memory_gb:.0f} GB, Linux {platform.release().split('-')[0]}"


def version(name, program):
    """The name, and the version that the program states."""
    return f"{name} " + re.search(r"\d+(\.\d+)+", first_line(program, "--version"))[0]


def about_the_run(command, checkout, load_before):
    """Returns the lines that name command, commit and machine of a measurement."""
    revision = first_line("git", "-C", str(checkout), "rev-parse", "--short", "HEAD")
    return [f"`{command}` at commit {revision}, {datetime.date.today().isoformat()}.", f"{machine()}, load average {load_before:.2f}."]
