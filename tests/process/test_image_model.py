"""The manual's command for a new container selects all-MiniLM-L6-v2, and keeps the data in the usual store."""

import re
import subprocess

from support.cli import Cli
from support.deadline import wait_until
from support.launcher import Process
from support.ports import free_port
from support.programs import CHECKOUT, MODEL_DIR, program
from test_start_lines import wait_ready


def test_a_new_container_started_as_in_the_manual_uses_minilm(tmp_path):
    def find_and_relocate(pattern, file):
        (found,) = re.findall(pattern, (CHECKOUT / file).read_text().replace("\\\n", " "))
        return re.sub("/usr/share/troupe|/var/lib/troupe", str(tmp_path), found)

    (tmp_path / MODEL_DIR.name).symlink_to(MODEL_DIR)
    subprocess.run(["sh", "-c", find_and_relocate(r"RUN (.*\.toml)\n", "deploy/Dockerfile")], check=True, timeout=30)
    arguments = find_and_relocate(r"docker run .* troupe (.*)", "docs/operate/install.md")
    arguments = arguments.replace("0.0.0.0", "127.0.0.1").split()
    port, peer_port = free_port(), free_port()
    command = [program("trouped"), *arguments, f"--port={port}", f"--peer-port={peer_port}"]
    node = Process(command, tmp_path / "node.log", {}, tmp_path)
    try:
        wait_ready(node, port)
        wait_until(lambda: b"all-MiniLM-L6-v2" in Cli([f"127.0.0.1:{peer_port}"])("status")[1], 30, node.log)
        assert (tmp_path / "node/node.id").exists()
    finally:
        node.kill()
