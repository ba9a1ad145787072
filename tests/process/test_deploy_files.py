"""What deploy/ asks of apt and of a container engine, checked without either."""

import os
import re
import subprocess

import pytest
import yaml
from support.programs import CHECKOUT

DEPLOY = CHECKOUT / "deploy"
# A machine on which only Boost is missing.
TOOLS = {
    "cat": '[ "$*" = /etc/debian_version ] && echo "$RELEASE"',
    "dpkg-query": 'case "$*" in *libboost*) exit 1 ;; *) echo installed ;; esac',
    "id": "echo 0",
    "apt-get": 'echo "$*" >> apt-get.calls',
    "npm": "mkdir -p net/docs-ui/node_modules console/node_modules",
}


@pytest.mark.parametrize("release, boost", [
    ("12.11", "1.81"), ("bookworm/sid", "1.81"), ("13.1", "1.83"), ("trixie/sid", "1.83"), ("14.0", ""),
])
def test_the_release_of_debian_decides_which_boost_is_installed(tmp_path, release, boost):
    for name, text in TOOLS.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    script = tmp_path / "deploy" / "install-dependencies"
    script.parent.mkdir()
    script.write_bytes((DEPLOY / script.name).read_bytes())
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "RELEASE": release}
    done = subprocess.run(["bash", script], cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stderr
    asked = re.findall(r"libboost\S*", (tmp_path / "apt-get.calls").read_text())
    assert asked == [f"libboost{part}{boost}-dev" for part in ("", "-serialization", "-json", "-url")]
    assert ("neither Debian 12 nor 13" in done.stdout) == (boost == "")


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
