"""The package contains all modules, and building it writes nothing into the source tree."""

import pathlib
import subprocess
import sys
import zipfile

import pytest

FOLDER = pathlib.Path(__file__).resolve().parents[1]


def files():
    return {str(path.relative_to(FOLDER)) for path in FOLDER.rglob("*") if not {"__pycache__", ".pytest_cache"} & set(path.parts)}


def test_a_wheel(tmp_path):
    pytest.importorskip("flit_core", reason="deploy/install-dependencies --tests installs flit")
    before = files()
    build = f"from flit_core.buildapi import build_wheel; build_wheel({str(tmp_path)!r})"  # as pip does
    subprocess.run([sys.executable, "-B", "-c", build], cwd=FOLDER, check=True, timeout=60)
    assert files() == before
    (wheel,) = tmp_path.iterdir()
    packed = {name for name in zipfile.ZipFile(wheel).namelist() if name.startswith("troupe/")}
    assert packed == {name for name in before if name.startswith("troupe/")}
    (licence,) = (name for name in zipfile.ZipFile(wheel).namelist() if name.endswith("/LICENSE"))
    assert zipfile.ZipFile(wheel).read(licence) == (FOLDER.parents[1] / "LICENSE").read_bytes()
