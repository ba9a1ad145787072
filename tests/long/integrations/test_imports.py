"""The package works without the libraries, and an adapter says which one it needs."""

import subprocess
import sys

import pytest


@pytest.mark.parametrize("adapter, package", [("langchain", "langchain-core"), ("langgraph", "langgraph")])
def test_an_adapter_without_its_library_names_the_package_to_install(adapter: str, package: str) -> None:
    code = f"import troupe; print('imported'); import troupe.{adapter}"
    done = subprocess.run([sys.executable, "-S", "-c", code], capture_output=True, text=True, timeout=60, check=False)
    assert done.stdout == "imported\n"
    assert f"pip install '{package}" in done.stderr.splitlines()[-1]
