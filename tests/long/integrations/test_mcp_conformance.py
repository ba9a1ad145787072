"""The scenarios of MCP's conformance suite that need no prompts, resources, logging, sessions or tools of its own."""

import re
import subprocess
import sys
from pathlib import Path

from support.cluster import Cluster
from support.programs import CHECKOUT

SUITE = [Path(sys.executable).with_name("node"), CHECKOUT / "tests/javascript/mcp/node_modules/.bin/conformance",
         "server"]


def test_the_mcp_conformance_scenarios_pass(tmp_path: Path) -> None:
    with Cluster(tmp_path, 1, {"mcp": {"allow_writes": True}}) as cluster:
        url = cluster.start().nodes[0].url + "/mcp"
        for scenario in ("server-initialize", "ping", "tools-list", "dns-rebinding-protection"):
            done = subprocess.run([*SUITE, "--url", url, "--scenario", scenario], cwd=tmp_path, capture_output=True,
                                  text=True, timeout=60, check=False)
            assert done.returncode == 0 and re.search(r"Passed: ([1-9]\d*)/\1,", done.stdout), done.stdout + done.stderr
