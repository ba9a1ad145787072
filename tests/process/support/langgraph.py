"""Finds or installs a Python that has LangGraph, which Debian lacks."""

import os
from pathlib import Path

from . import conda

PACKAGES = ("langgraph=1.1", "langchain-core=1.2", "python=3.12", "pytest", "numpy", "nodejs=26")


def python(directory: Path | None = None) -> Path:
    # The program f2py comes with numpy.
    return conda.find(directory, ["python", "pytest", "f2py", "node"], *PACKAGES) / "python"


def environment(checkout: Path) -> dict[str, str]:
    """Returns the variables with which that Python uses the client and the test helpers of a checkout."""
    # Without these variables LangSmith traces nothing.
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("LANGSMITH", "LANGCHAIN"))}
    path = os.pathsep.join(str(checkout / part) for part in ("client/python", "tests/process", "tests"))
    return {**kept, "PYTHONPATH": path, "PYTHONDONTWRITEBYTECODE": "1"}
