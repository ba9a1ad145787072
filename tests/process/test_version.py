"""Programs and packages name one version, each in its own spelling, and it sorts after every release."""

import json
import os
import re
import shutil
import subprocess
import tomllib

import pytest
from support.programs import CHECKOUT, build_folder, program

pytestmark = pytest.mark.extended

RELEASES = re.findall(r"(?m)^## (\d+\.\d+\.\d+) ", (CHECKOUT / "CHANGELOG.md").read_text(encoding="utf-8"))


def run(*command, **options):
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, **options)


@pytest.fixture(scope="module")
def version():
    return run(program("trouped"), "--version", check=True).stdout.strip()


def test_the_programs_print_a_version_newer_than_every_release(version):
    for name in ("troupe", "troupe-recover"):
        assert run(program(name), "--version", check=True).stdout.strip() == version
    assert re.fullmatch(r"\d+\.\d+\.\d+(-dev)?", version)
    assert run("dpkg", "--compare-versions", version.replace("-", "~"), "gt", RELEASES[0]).returncode == 0


def test_the_python_and_javascript_clients_have_the_version_of_the_programs(version):
    python = tomllib.loads((CHECKOUT / "client/python/pyproject.toml").read_text())
    assert python["project"]["version"] == version.replace("-dev", ".dev0")
    package, lock, shop = (json.loads((CHECKOUT / file).read_text()) for file in (
        "client/js/package.json", "client/js/package-lock.json", "examples/shop/package-lock.json"))
    for described in (package, lock, lock["packages"][""], shop["packages"]["../../client/js"]):
        assert described["version"] == version


def test_the_kubernetes_image_tag_is_the_version_of_the_programs(version):
    assert re.findall(r"newTag: (.*)", (CHECKOUT / "deploy/kubernetes/kustomization.yaml").read_text()) == [version]


def test_debian_packages_and_pkg_config_have_the_version_of_the_programs(version):
    spelt = version.replace("-", "~")
    assert f'set(CPACK_PACKAGE_VERSION "{spelt}")' in (build_folder() / "CPackConfig.cmake").read_text()
    environment = {**os.environ, "PKG_CONFIG_PATH": str(build_folder() / "cmake/package")}
    assert run("pkg-config", "--modversion", "troupe", env=environment, check=True).stdout.strip() == spelt
    assert run("pkg-config", "--exists", f"troupe >= {RELEASES[0]}", env=environment).returncode == 0


def test_find_package_accepts_a_program_that_asks_for_any_release(version, tmp_path):
    shutil.copy(build_folder() / "cmake/package/troupeConfigVersion.cmake", tmp_path)
    (tmp_path / "troupeConfig.cmake").touch()

    def find(wanted):
        script = tmp_path / "find.cmake"
        script.write_text(f"find_package(troupe {wanted} REQUIRED)\nmessage(${{troupe_VERSION}})\n")
        return run("cmake", f"-Dtroupe_DIR={tmp_path}", "-P", script)

    for release in RELEASES:
        assert find(release).stderr.strip() == find(release.rpartition(".")[0]).stderr.strip() == version
    assert "compatible with requested version" in " ".join(find("99").stderr.split())
