"""examples/ask_the_manual.py, on two short pages."""

import os
import subprocess
import sys

import pytest
from support.programs import CHECKOUT, MODEL_DIR


@pytest.mark.extended
def test_the_best_passage_answers_the_question(make_cluster):
    cluster = make_cluster(size=1, settings={"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}).start()
    cluster.wait_feature_level(22)
    command = [sys.executable, "-B", "examples/ask_the_manual.py", "--node", cluster.addresses[0],
               "How do I install the library for Python?", "docs/guides/console.md", "docs/reference/clients.md"]
    printed = subprocess.check_output(command, cwd=CHECKOUT, env={**os.environ, "PYTHONPATH": "client/python"},
                                      text=True, timeout=300)
    best, _, _ = printed.split("\ndocs/")
    assert best.startswith("docs/reference/clients.md: Python") and "pip install" in best
