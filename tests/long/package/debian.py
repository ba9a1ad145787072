"""Makes a minimal Debian 12 in a directory, runs commands in it, and removes it. Needs root.

Everything is mounted in a mount namespace of its own. So no mount outlasts a command, and deleting the directory
cannot reach what was mounted in it.
"""

import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import sys
import tempfile

CODENAME = "bookworm"
ENVIRONMENT = ["env", "--ignore-environment", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8", "HOME=/root"]
HOST_CAS = "/etc/host-cas.pem"
# How this machine reaches its mirror.
APT_SETTINGS = re.compile(r"Acquire::(https?::(Proxy|Verify-)|Check-Date|Check-Valid-Until)", re.IGNORECASE)
PROXY_VARIABLES = ("http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY")
NPM_SETTINGS = ("registry", "proxy", "https-proxy", "noproxy")


def isolated(command, root=None, binds=None, output=None):
    """Runs a command with its own mounts and processes, and this machine's network; returns its exit code.

    `binds`: path in `root` -> directory of this machine. All that the command started has ended on return, also by an
    exception, and ends soon after this process is killed.
    """
    order = json.dumps({"command": command, "root": root, "binds": binds or {}}, default=os.fspath)
    process_1 = [sys.executable, "-I", "-B", pathlib.Path(__file__).with_name("process_1.py"), order]
    unshare = ["unshare", "--mount", "--propagation=private", "--pid", "--mount-proc", "--fork", "--kill-child"]
    process = subprocess.Popen([*unshare, *process_1], stdin=subprocess.PIPE, stdout=output, stderr=output,
                               start_new_session=True)
    try:
        return process.wait()
    finally:
        process.stdin.close()
        process.wait()


def remove(directory):
    """Deletes a directory if it exists. RuntimeError if something is mounted in it."""
    directory = directory.resolve()
    for line in pathlib.Path("/proc/self/mountinfo").read_bytes().splitlines():
        place = re.sub(rb"\\([0-7]{3})", lambda octal: bytes([int(octal[1], 8)]), line.split(b" ")[4])
        if pathlib.Path(os.fsdecode(place)).is_relative_to(directory):
            raise RuntimeError(f"{directory} is not deleted, because {os.fsdecode(place)} is a mount point")
    if directory.exists():
        shutil.rmtree(directory)


def _output(*command):
    return subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, check=True).stdout


def _sources(codename):
    """[(mirror, suite)] for a release of Debian, its updates and security updates, on this machine's mirrors."""
    listed = _output("apt-get", "indextargets", "--format", "$(CODENAME) $(REPO_URI)", "Created-By: Packages",
                     "Origin: Debian", "Component: main")
    mirrors = {suite.partition("-")[2]: mirror for suite, mirror in map(str.split, listed.splitlines())}
    if "" not in mirrors:
        raise RuntimeError("apt knows no mirror of Debian on this machine; run apt-get update")
    return [(mirrors[part], f"{codename}-{part}".rstrip("-"))
            for part in ("", "updates", "security") if part in mirrors]


def _npm_setting(name):
    value = _output("npm", "config", "get", name).strip() if shutil.which("npm") else ""
    return "" if value in ("null", "undefined") else value


def bootstrap(root, included=(), codename=CODENAME):
    """Makes the system anew, with only the required packages, apt and `included`: all of it, or no directory."""
    unfinished = root.with_name("unfinished")
    remove(root)
    remove(unfinished)
    root.parent.mkdir(parents=True, exist_ok=True)
    sources = _sources(codename)
    settings = [line for line in _output("apt-config", "dump").splitlines() if APT_SETTINGS.match(line)]
    proxies = [f"{found[1]}_proxy={found[2]}" for line in settings
               if (found := re.fullmatch(r'Acquire::(https?)::Proxy "(\w+://.+)";', line))]
    options = ["--variant=minbase", *([f"--include={','.join(included)}"] if included else [])]
    with tempfile.TemporaryFile("w+", errors="replace") as log:
        if isolated(["env", *proxies, "debootstrap", *options, codename, unfinished, sources[0][0]], output=log):
            log.seek(0)
            raise RuntimeError(f"debootstrap failed:\n{log.read()[-3000:]}")
    cas = {ssl.get_default_verify_paths().cafile, os.environ.get("NODE_EXTRA_CA_CERTS"), _npm_setting("cafile")}
    for path, lines in {
        HOST_CAS: [pathlib.Path(file).read_text() for file in sorted(filter(None, cas))],
        "/etc/apt/sources.list": [f"deb {mirror} {suite} main" for mirror, suite in sources],
        "/etc/apt/apt.conf.d/90host": [*settings, f'Acquire::https::CaInfo "{HOST_CAS}";'],
        "/etc/dpkg/dpkg.cfg.d/no-sync": ["force-unsafe-io"],
    }.items():
        (unfinished / path.lstrip("/")).write_text("".join(f"{line}\n" for line in lines))
    for name in ("etc/hosts", "etc/resolv.conf"):
        shutil.copy(f"/{name}", unfinished / name)
    unfinished.rename(root)


def download_variables():
    """NAME=VALUE for apt, npm and micromamba in such a system: this machine's proxies, npm registry and CAs."""
    found = {name: os.environ.get(name) for name in PROXY_VARIABLES}
    found |= {f"npm_config_{name.replace('-', '_')}": _npm_setting(name) for name in NPM_SETTINGS}
    found |= dict.fromkeys(("NODE_EXTRA_CA_CERTS", "MAMBA_SSL_VERIFY"), HOST_CAS)
    return [f"{name}={value}" for name, value in found.items() if value]
