"""Plays the scenarios of tests/javascript/browser/console in one Chromium."""

import contextlib
import json
import signal
import subprocess

import pytest

from .browser import chromium
from .programs import CHECKOUT

CONTROLS = {
    "kill": lambda node: node.kill(),
    "start": lambda node: node.start(),
    "freeze": lambda node: node.process.popen.send_signal(signal.SIGSTOP),
    "thaw": lambda node: node.process.popen.send_signal(signal.SIGCONT),
}


@contextlib.contextmanager
def console_browser():
    """Yields run(scenario, on), which raises if the scenario fails, and leaves all nodes of that cluster running."""
    browser = chromium()
    command = ["node", CHECKOUT / "tests" / "javascript" / "browser" / "console" / "driver.mjs", browser]

    def exchange(message):
        print(json.dumps(message), file=driver.stdin, flush=True)
        line = driver.stdout.readline()
        assert line, "the driver has ended"
        return json.loads(line)

    def run(scenario, on):
        nodes = {node.id: node for node in on.nodes}
        said = exchange({"scenario": scenario, "nodes": {node.id: node.url for node in on.nodes}})
        while "verb" in said:
            CONTROLS[said["verb"]](nodes[said["node"]])
            said = exchange({})
        for node in on.nodes:
            CONTROLS["thaw" if node.running() else "start"](node)
        for node in on.nodes:
            node.wait_ready(60)
        if said["error"]:
            pytest.fail(said["error"], pytrace=False)

    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as driver:
        yield run
