"""deploy/quickstart in a small checkout of its own, in which nothing is installed and `cmake` hands out ready programs."""

import os
import pathlib
import re
import shutil
import signal
import subprocess

from .ports import free_port
from .programs import CHECKOUT, MODEL_DIR, program

# Notes its arguments; a build puts the programs under test where the script expects them.
CMAKE = """#!/bin/sh
echo "$*" >> cmake.calls
case "$*" in --build*) mkdir -p build/quickstart/bin && ln -sf {programs} build/quickstart/bin/ ;; esac
"""


class Checkout:
    """A folder in which deploy/quickstart runs on free ports. `with_model`: its nodes search by meaning, as those of users do."""

    def __init__(self, folder, with_model=False):
        self.folder = folder
        self.tools = folder / "tools"
        (folder / "deploy").mkdir(parents=True)
        (folder / "examples").mkdir()
        for name in ("deploy/quickstart", "deploy/toolchain.sh", "deploy/cluster.toml",
                     "examples/help-centre.json", "examples/products.csv"):
            shutil.copy(CHECKOUT / name, folder / name)
        shutil.copytree(CHECKOUT / "deploy/quickstart_lib", folder / "deploy/quickstart_lib")
        self.script("deploy/install-dependencies", "#!/bin/sh\n")
        self.script("tools/cmake", CMAKE.format(programs=f"{program('trouped')} {program('troupe')}"))
        self.ports = {port: free_port() for port in (7000, 7001, 7002, 8000, 8001, 8002, 2379, 22379, 32379)}
        config = folder / "deploy/cluster.toml"
        # In one pass, because a free port may be one of those that are replaced.
        config.write_text(re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda old: str(self.ports[int(old[0])]), config.read_text()))
        if with_model:
            self.script("deploy/fetch-model", f"#!/bin/sh\nmkdir -p build/model && ln -sf {MODEL_DIR} build/model/\n")
            return
        config.write_text(re.sub(r"(?ms)^\[embedding\]$.*?(?=^\[)", "", config.read_text()))

    def script(self, name, text):
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def configure(self, old, new):
        path = self.folder / "deploy/cluster.toml"
        text = path.read_text()
        assert old in text
        path.write_text(text.replace(old, new))

    def command(self, *arguments):
        environment = {**os.environ, "PATH": f"{self.folder / 'tools'}:{os.environ['PATH']}"}
        return {"args": ["deploy/quickstart", *arguments], "cwd": self.folder, "env": environment, "text": True}

    def run(self, *arguments):
        """Returns the exit code and all output."""
        done = subprocess.run(**self.command(*arguments), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120)
        return done.returncode, done.stdout

    def refused(self, *arguments):
        code, said = self.run(*arguments)
        assert code == 1, said
        return said

    def pids(self):
        """Of the nodes that run in this folder."""
        found = []
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                program = (process / "cmdline").read_bytes().split(b"\0")[0]  # the build has trouped among its arguments
                if (process / "cwd").resolve() == self.folder and program.endswith(b"trouped"):
                    found.append(int(process.name))
            except OSError:
                continue
        return found

    def kill(self):
        """Ends the nodes that run in this folder."""
        for pid in self.pids():
            os.kill(pid, signal.SIGKILL)
