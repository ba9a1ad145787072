"""Writes docs/benchmarks.md. Several commands share the file; each replaces only its own section."""

import datetime
import os
import platform
import re
import subprocess
from statistics import median

TITLE = "# Benchmarks\n\nEach section is written by a command; run it to get the figures of your machine.\n"


def write(path, name, text):
    """Replaces the section of `name` by `text`. A new one follows the last section of the same command, or else ends the file."""
    begin, end = f"<!-- {name} begins -->", f"<!-- {name} ends -->"
    section = f"{begin}\n{text.strip()}\n{end}\n"
    whole = path.read_text(encoding="utf-8") if path.exists() else TITLE
    pattern = re.compile(re.escape(begin) + ".*?" + re.escape(end) + "\n", re.DOTALL)
    if pattern.search(whole):
        whole = pattern.sub(lambda _: section, whole)
    elif same_command := list(re.finditer(rf"<!-- {re.escape(name.split()[0])}( .*)? ends -->\n", whole)):
        place = same_command[-1].end()
        whole = whole[:place] + "\n" + section + whole[place:]
    else:
        whole = whole.rstrip("\n") + "\n\n" + section
    path.write_text(whole, encoding="utf-8")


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


def about_the_run(command, checkout, load_before, *versions):
    """Returns the lines that name command, commit and machine of a measurement, and the `versions` of other programs."""
    revision = first_line("git", "-C", str(checkout), "rev-parse", "--short", "HEAD")
    memory_gb = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 1e9
    machine = f"{_cpu_model()}, {os.cpu_count()} cores, {memory_gb:.0f} GB, Linux {platform.release()}, load average {load_before:.2f}"
    return [f"`{command}` at commit {revision}, {datetime.date.today().isoformat()}.", "; ".join([machine, *versions]) + "."]
