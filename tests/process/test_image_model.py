"""The container command in the manual of 0.6.0 selects all-MiniLM-L6-v2, and keeps the data in the usual store."""

import re
import subprocess

from support.cli import Cli
from support.deadline import wait_until
from support.launcher import Process
from support.ports import free_port
from support.programs import CHECKOUT, program
from test_start_lines import wait_ready


def test_a_container_that_names_minilm_toml_uses_minilm(tmp_path):
    (making,) = re.findall(r"RUN (.*\.toml)\n", (CHECKOUT / "deploy/Dockerfile").read_text())
    subprocess.run(["sh", "-c", making.replace("/usr/share/troupe", str(tmp_path))], check=True, timeout=30)
    arguments = ["--config", tmp_path / "minilm.toml", "--host", "127.0.0.1", "--data-dir", tmp_path / "node"]
    port, peer_port = free_port(), free_port()
    command = [program("trouped"), *arguments, f"--port={port}", f"--peer-port={peer_port}"]
    node = Process(command, tmp_path / "node.log", {}, tmp_path)
    try:
        wait_ready(node, port)
        wait_until(lambda: b"all-MiniLM-L6-v2" in Cli([f"127.0.0.1:{peer_port}"])("status")[1], 30, node.log)
        assert (tmp_path / "node/node.id").exists()
    finally:
        node.kill()
