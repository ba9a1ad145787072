"""Runs deploy/compose.yml with the image of deploy/Dockerfile, without a container engine: the same commands, users, volumes and
limits in namespaces of systemd-nspawn. It knows what these two files use, and refuses the rest."""

import json
import os
import pathlib
import re
import shutil
import subprocess

import yaml
from long.nemesis.network import Network
from support.cluster import CHECKOUT

from .machine import ENVIRONMENT, call, debian, process_1_of

CGROUPS = pathlib.Path("/sys/fs/cgroup")
# What does not matter for a single run, or is done here for all services.
IGNORED = {"build", "image", "depends_on", "restart", "ports", "read_only", "cap_drop", "healthcheck", "environment", "volumes", "command", "entrypoint",
           "mem_limit", "pids_limit", "pull_policy", "stop_grace_period", "user"}


class Image:
    """The last stage of deploy/Dockerfile, made of packages that are there."""

    def __init__(self, folder, packages):
        self.root = debian(folder)
        self.settings, self.variables = {}, {}
        architecture = call(["dpkg", "--print-architecture"], "dpkg").strip()
        text = re.sub(r"(?m)^#.*\n", "", (CHECKOUT / "deploy/Dockerfile").read_text()).replace("\\\n", " ")
        for line in text[text.rindex("\nFROM ") + 1:].splitlines():
            instruction, _, rest = line.partition(" ")
            if instruction == "COPY":
                self._copy(rest.replace("${TARGETARCH}", architecture).split(), packages)
            elif instruction == "RUN":
                call(["chroot", self.root, *ENVIRONMENT, "sh", "-c", rest], "RUN in deploy/Dockerfile")
            elif instruction in ("USER", "WORKDIR"):
                self.settings[instruction] = rest
            elif instruction in ("ENTRYPOINT", "CMD"):
                self.settings[instruction] = json.loads(rest)
            elif instruction == "ENV":
                self.variables.update([rest.split("=")])
            elif instruction == "HEALTHCHECK":
                self.settings[instruction] = ["CMD", *json.loads(rest.partition(" CMD ")[2])]
            elif instruction not in ("FROM", "") and line != "ARG TARGETARCH":
                raise ValueError(f"deploy/Dockerfile: tests/long/package/run does not know {instruction}")

    def _copy(self, words, packages):
        (option, *patterns, target) = words
        assert option == "--from=packages", option
        into = self.root / target.strip("/")
        into.mkdir(parents=True)
        for pattern in patterns:
            found = [package for package in packages if package.match(pattern.lstrip("/"))]
            assert found, f"deploy/Dockerfile copies {pattern}, which deploy/package has not made"
            for package in found:
                shutil.copy(package, into)


class Limits:
    """A control group with a limit on memory and one on processes and threads."""

    def __init__(self, name, memory, tasks):
        bytes_ = int(memory[:-1]) << {"m": 20, "g": 30}[memory[-1]]
        if (CGROUPS / "cgroup.controllers").exists():
            (CGROUPS / "cgroup.subtree_control").write_text("+memory +pids")
            files = {CGROUPS / name / "memory.max": bytes_, CGROUPS / name / "pids.max": tasks}
        else:
            files = {CGROUPS / "memory" / name / "memory.limit_in_bytes": bytes_, CGROUPS / "pids" / name / "pids.max": tasks}
        self.groups = sorted({file.parent for file in files})
        for group in self.groups:
            group.mkdir()
        for file, value in files.items():
            file.write_text(str(value))

    def entering(self):
        joins = " && ".join(f"echo $$ > {group}/cgroup.procs" for group in self.groups)
        return ["sh", "-c", f'{joins} && exec "$@"', "sh"]

    def close(self):
        for group in self.groups:
            group.rmdir()


class Services:
    """The services of deploy/compose.yml. `folder` gets their volumes and logs."""

    def __init__(self, folder, image):
        self.folder, self.image = folder, image
        self.services = yaml.safe_load((CHECKOUT / "deploy/compose.yml").read_text())["services"]
        # What `docker run` starts without arguments, under another user id.
        self.services["alone"] = {"user": "1", "volumes": ["alone:/var/lib/troupe"]}
        for name, service in self.services.items():
            if unknown := set(service) - IGNORED:
                raise ValueError(f"deploy/compose.yml: tests/long/package/run does not know {sorted(unknown)} of {name}")
        self.tag = os.urandom(3).hex()
        self.network = Network(self.tag, list(self.services))
        self.running, self.limits = {}, []
        self.hosts = folder / "hosts"
        self.hosts.write_text("127.0.0.1 localhost\n" + "".join(f"{self.network.address(name)} {name}\n" for name in self.services))

    def address(self, name):
        return self.network.address(name)

    def log(self, name):
        return (self.folder / f"{name}.log").read_text(errors="replace")[-3000:]

    def start(self, name):
        """Starts the container; the process of systemd-nspawn, which ends with its exit code."""
        service, settings = self.services[name], self.image.settings
        command = service.get("entrypoint", settings["ENTRYPOINT"]) + service.get("command", settings["CMD"])
        before = []
        if "mem_limit" in service:
            self.limits.append(Limits(f"troupe-{self.tag}-{name}", service["mem_limit"], service["pids_limit"]))
            before = self.limits[-1].entering()
        options = ["--quiet", "--register=no", "--keep-unit", "--read-only", "--console=pipe", "--no-new-privileges=yes", "--drop-capability=all", f"--machine={name}",
                   f"--directory={self.image.root}", f"--user={service.get('user', settings['USER'])}", f"--chdir={settings['WORKDIR']}", f"--bind-ro={self.hosts}:/etc/hosts",
                   f"--network-namespace-path=/run/netns/{self.network.namespace(name)}",
                   *(f"--setenv={key}={value}" for key, value in (self.image.variables | service.get("environment", {})).items()),
                   *(self._volume(text if ":" in text else f"{name}-anonymous:{text}") for text in service["volumes"])]
        with open(self.folder / f"{name}.log", "ab") as log:
            self.running[name] = subprocess.Popen([*before, "systemd-nspawn", *options, "--", *(word.replace("$$", "$") for word in command)],
                                                  stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                                  env={**os.environ, "SYSTEMD_NSPAWN_TMPFS_TMP": "0"})
        return self.running[name]

    def _volume(self, text):
        source, target, *mode = text.split(":")
        if source.startswith("."):
            path = (CHECKOUT / "deploy" / source).resolve()
            self._mount_point(target)
        else:
            path = self.folder / source
            if not path.exists():  # as an engine does it: a new volume gets the owner and the content of the folder in the image
                call(["cp", "--archive", self.image.root / target.strip("/"), path], f"the volume {source}")
        return f"--bind{'-ro' if mode == ['ro'] else ''}={path}:{target}"

    def _mount_point(self, target):
        """An engine makes missing mount points in a layer of its own, above the image."""
        (self.image.root / target.strip("/")).touch()

    def execute(self, name, *command):
        """As `docker compose exec`: the finished process."""
        service, inner = self.services[name], process_1_of(self.running[name])
        user = service.get("user", self.image.settings["USER"])
        variables = [f"{key}={value}" for key, value in (self.image.variables | service.get("environment", {})).items()]
        return subprocess.run(["nsenter", "--target", str(inner), "--all", *ENVIRONMENT, *variables, "setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups",
                               *command], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=False)

    def healthy(self, name):
        kind, *command = self.services[name].get("healthcheck", {}).get("test", self.image.settings["HEALTHCHECK"])
        assert kind == "CMD", kind
        return process_1_of(self.running[name]) is not None and self.execute(name, *command).returncode == 0

    def close(self):
        for process in self.running.values():
            if process.poll() is None:
                process.kill()
            process.wait()
        for limits in self.limits:
            limits.close()
        self.network.close()
