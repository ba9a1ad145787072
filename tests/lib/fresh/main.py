"""tests/fresh: the commands of README.md work on a machine that has nothing but a minimal Debian 12 and micromamba."""

import argparse
import fcntl
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time

from long.package import debian
from support.other_commit import run, short_name
from support.programs import CHECKOUT

DIRECTORY = CHECKOUT / "build" / "fresh"
ROOT = DIRECTORY / "root"
CLONE = "/srv/troupe"
CLONE_OUTSIDE = ROOT / CLONE.lstrip("/")
CACHE = "/root/.cache/ccache"
PARTS = {"quickstart": "deploy/quickstart", "tests": "tests/run"}
READS = re.compile(r"(curl (?!-X)|etcdctl )")
WRITTEN = "hello"
STORED_FROM_PYTHON = "Ada"


def parse(arguments):
    parser = argparse.ArgumentParser(
        prog="tests/fresh",
        description="Makes a minimal Debian 12 with debootstrap, clones HEAD into it, and runs the first commands of "
                    "README.md there: deploy/quickstart with its requests, then tests/run. Needs root, the ports of "
                    "deploy/cluster.toml, micromamba, and this machine's mirror of Debian and npm registry. "
                    "Exit codes: 0 fine, 1 a command failed, 2 cannot run here.",
        epilog=f"The system is in {ROOT.relative_to(CHECKOUT)}, and the clone in its {CLONE}. It is kept after a "
               "failure or an interruption, until the next run. It has no compiler, Python, curl or git at first, so "
               "the test finds what the scripts use without installing it, and they have to fetch GCC, CMake and "
               "Node.js with this machine's micromamba. It has its own mounts and processes, which end with the test, "
               "but shares this machine's network, proxies and CAs.")
    what = parser.add_mutually_exclusive_group()
    what.add_argument("--only", choices=PARTS, help="run only deploy/quickstart, or only tests/run")
    what.add_argument("--shell", metavar="COMMAND",
                      help="run this instead, in the kept system's clone (a new one if there is none), and keep it")
    parser.add_argument("--keep", action="store_true", help="keep the system also after a success")
    parser.add_argument("--cache", metavar="DIRECTORY", type=pathlib.Path,
                        help="lend this directory of ccache to all builds, such as ~/.cache/ccache")
    options = parser.parse_args(arguments)
    if options.cache and not options.cache.is_dir():
        parser.error(f"--cache: {options.cache} is not a directory")
    return options


def showing(command, expected):
    """Lines of a script that fails unless the command prints this word."""
    return [f"said=$({command}\n)", 'echo "$said"',
            f"[[ $said == *{expected}* ]] || {{ echo 'this answer lacks \"{expected}\"'; exit 1; }}"]


def lines_of(line):
    """Lines of a script for a line of the README. A read has to show the value that was written."""
    command, _, comment = (text.strip() for text in line.partition(" # "))
    lines = [f"printf '\\n$ %s\\n' {shlex.quote(command)}"]
    if comment.startswith("apt install "):
        lines.append(f"DEBIAN_FRONTEND=noninteractive apt-get --yes -qq {comment.removeprefix('apt ')} >/dev/null")
    return lines + (showing(command, WRITTEN) if READS.match(command) else [command])


def script_of(part, readme):
    """One of the README's two commands, for `bash -e`. The quickstart is followed by the requests to its nodes."""
    commands, requests = re.findall(r"(?ms)^```sh\n(.*?)^```$", readme)
    (command,) = (line for line in commands.splitlines() if line.startswith(PARTS[part]))
    lines = ['curl() { command curl --no-progress-meter --noproxy localhost "$@"; }', *lines_of(command)]
    if part == "quickstart":
        python, program = re.search(r"(?ms)`([^`\n]*python3)`.*?^```python\n(.*?)^```$", readme).groups()
        lines += showing(f"{python} -c {shlex.quote(program)}", STORED_FROM_PYTHON)
        for line in [*requests.splitlines(), "deploy/quickstart stop"]:
            lines += lines_of(line)
    return "\n".join(lines)


def make_system():
    commit = short_name("HEAD")
    print(f"== making a minimal Debian 12 in {ROOT}, with a clone of {commit}", flush=True)
    debian.bootstrap(ROOT)
    shutil.copy(str(shutil.which("micromamba")), ROOT / "usr/bin")
    run(["git", "clone", "--no-hardlinks", "--no-checkout", CHECKOUT, CLONE_OUTSIDE], CHECKOUT)
    run(["git", "checkout", "--detach", commit], CLONE_OUTSIDE)


def inside(script, cache):
    command = [*debian.ENVIRONMENT, *debian.download_variables(), "bash", "-ec", f"cd {CLONE}\n{script}"]
    return debian.isolated(command, ROOT, {CACHE: cache.resolve()} if cache else {})


def run_parts(options):
    """Returns the exit code of tests/fresh."""
    if options.shell is not None:
        if not CLONE_OUTSIDE.exists():
            make_system()
        return 1 if inside(options.shell, options.cache) else 0
    make_system()
    readme = (CLONE_OUTSIDE / "README.md").read_text(encoding="utf-8")
    scripts = {part: script_of(part, readme) for part in PARTS if options.only in (None, part)}
    outcomes, failed = [], False
    for part, script in scripts.items():
        started = time.monotonic()
        code = inside(script, options.cache)
        failed = failed or code != 0
        outcomes.append(f"{'FAILED' if code else 'ok'} {PARTS[part]}: exit code {code} "
                        f"after {time.monotonic() - started:.0f} s")
    if failed or options.keep:
        print(f"\nthe system is kept in {ROOT}; tests/fresh --shell COMMAND runs a command in it")
    else:
        debian.remove(ROOT)
    print("", *outcomes, sep="\n")
    return 1 if failed else 0


def main(arguments):
    options = parse(arguments)
    if os.geteuid() != 0 or not all(map(shutil.which, ("debootstrap", "micromamba"))):
        print("tests/fresh: needs root, micromamba and debootstrap (apt install debootstrap)", file=sys.stderr)
        return 2
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda number, _: sys.exit(128 + number))  # what runs in the system ends first
    DIRECTORY.mkdir(parents=True, exist_ok=True)
    with open(DIRECTORY / "lock", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print(f"tests/fresh: another run uses {DIRECTORY}", file=sys.stderr)
            return 2
        try:
            return run_parts(options)
        except (ValueError, RuntimeError, OSError, subprocess.CalledProcessError) as error:
            print(f"tests/fresh: cannot run: {error}", file=sys.stderr)
            return 2
