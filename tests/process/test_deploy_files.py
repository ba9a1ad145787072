"""What deploy/ asks of apt, micromamba and a container engine, checked without them."""

import re
import shutil
import subprocess

import pytest
import yaml
from support.programs import CHECKOUT

pytestmark = pytest.mark.extended

DEPLOY = CHECKOUT / "deploy"
# A machine on which only Boost is missing.
TOOLS = {
    "cat": '[ "$*" = /etc/debian_version ] && echo "$RELEASE"',
    "dpkg-query": 'case "$*" in *libboost*) exit 1 ;; *) echo installed ;; esac',
    "id": "echo 0",
    "apt-get": 'echo "$*" >> apt-get.calls',
    "npm": "mkdir -p net/docs-ui/node_modules console/node_modules",
    "g++": "echo 16.2.0",
    "cmake": "echo cmake version 4.10.0",
    "node": "echo v26.10.0",
}
SHELL_TOOLS = "bash chmod dirname env head install ln mkdir mktemp rm sed sort tail touch uname".split()
OLD = {"g++": "echo 12.2.0", "cmake": "echo cmake version 4.3.9", "node": None}
# Notes its arguments, and makes programs that only know their versions.
MICROMAMBA = """echo "$*" >> micromamba.calls
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" "$2/include" && cd "$2/bin"
for one in "$(uname -m)-conda-linux-gnu-g++ 16.2.0" "cmake 4.4.4" "node v26.10.0"; do
  printf '#!/bin/sh\\necho %s\\n' "${one#* }" > "${one% *}" && chmod +x "${one% *}"
done"""


def install(folder, *options, release="12.11", tools=None):
    """Runs deploy/install-dependencies with only TOOLS, changed by `tools`, and SHELL_TOOLS in the PATH."""
    if not (folder / "deploy").exists():
        (folder / "deploy").mkdir()
        for name in ("install-dependencies", "install-toolchain", "toolchain.sh"):
            shutil.copy(DEPLOY / name, folder / "deploy")
        for name in SHELL_TOOLS:
            (folder / name).symlink_to(shutil.which(name))
    for name, text in (TOOLS | (tools or {})).items():
        if text:
            (folder / name).write_text(f"#!/bin/sh\n{text}\n")
            (folder / name).chmod(0o755)
    return subprocess.run(["deploy/install-dependencies", *options], cwd=folder, capture_output=True, text=True,
                          env={"PATH": str(folder), "RELEASE": release}, timeout=60)


@pytest.mark.parametrize("release, boost", [
    ("12.11", "1.81"), ("bookworm/sid", "1.81"), ("13.1", "1.83"), ("trixie/sid", "1.83"), ("14.0", ""),
])
def test_the_release_of_debian_decides_which_boost_is_installed(tmp_path, release, boost):
    done = install(tmp_path, release=release)
    assert done.returncode == 0, done.stderr
    asked = re.findall(r"libboost\S*", (tmp_path / "apt-get.calls").read_text())
    assert asked == [f"libboost{part}{boost}-dev" for part in ("", "-serialization", "-json", "-url")]
    assert ("neither Debian 12 nor 13" in done.stdout) == (boost == "")


def test_tools_that_are_new_enough_are_not_fetched(tmp_path):
    done = install(tmp_path, tools={"micromamba": MICROMAMBA})
    assert done.returncode == 0, done.stderr
    assert not (tmp_path / "micromamba.calls").exists() and not (tmp_path / "build").exists()


def test_old_tools_without_micromamba_are_refused_before_anything_is_installed(tmp_path):
    done = install(tmp_path, "--arm64", tools=OLD)
    assert done.returncode == 1
    for words in (f"g++ 16 or newer is needed; found: 12.2.0 ({tmp_path}/g++)",
                  "cmake 4.4 or newer is needed; found: 4.3.9", "node 26 or newer is needed; found: none",
                  "aarch64-linux-gnu-g++ 16 or newer is needed; found: none", "PATH", "micromamba"):
        assert words in done.stderr
    assert not (tmp_path / "apt-get.calls").exists()


def test_a_build_without_node_needs_none(tmp_path):
    done = install(tmp_path, "--without-node", tools={"node": None, "npm": None})
    assert done.returncode == 0, done.stderr


def test_old_tools_are_fetched_once_and_only_from_conda_forge(tmp_path):
    for _ in range(2):
        done = install(tmp_path, tools=OLD | {"micromamba": MICROMAMBA})
        assert done.returncode == 0, done.stderr
        calls = (tmp_path / "micromamba.calls").read_text().splitlines()
        assert len(calls) == 3 and all("--override-channels --channel conda-forge" in call for call in calls)
    assert sorted(path.name for path in (tmp_path / "build/toolchain").iterdir()) == ["bin", "cmake", "g++", "node"]
    assert not (tmp_path / "build/toolchain/cmake/include").exists()


def test_a_failure_of_micromamba_is_shown(tmp_path):
    done = install(tmp_path, tools={"cmake": OLD["cmake"], "micromamba": "echo no such package; exit 1"})
    assert done.returncode == 1
    assert "no such package" in done.stderr and "cmake 4.4 or newer is needed; found: 4.3.9" in done.stderr


def test_one_service_builds_the_image_before_the_others_use_it():
    services = yaml.safe_load((DEPLOY / "compose.yml").read_text())["services"]
    builders = [name for name, service in services.items() if "build" in service]
    assert len(builders) == 1, "parallel builds of one tag fail"
    builder = builders[0]
    for name, service in services.items():
        assert service["image"] == services[builder]["image"]
        assert service.get("pull_policy") == "never", f"{name} would look for the image in a registry"
        assert name == builder or builder in service["depends_on"]


def test_the_image_can_verify_an_endpoint_with_https():
    last_stage = (DEPLOY / "Dockerfile").read_text().rpartition("\nFROM ")[2]
    assert "ca-certificates" in re.search(r"apt-get install ([^&]*)", last_stage)[1].split()
