"""The log file: was reopened on SIGHUP, as log rotation wants it, and refused in one line when it cannot be opened."""

import os
import signal

import pytest
from support.access import manage
from support.deadline import wait_until


@pytest.fixture
def logging_node(make_cluster, tmp_path):
    """A node and its log file."""
    path = tmp_path / "trouped.log"
    return make_cluster(size=1, settings={"log": {"file": str(path)}}).nodes[0], path


def hang_up(node):
    node.process.popen.send_signal(signal.SIGHUP)


def wait_for(text, path, node):
    wait_until(lambda: path.exists() and text in path.read_text(), 20, lambda: f"{text!r} in {path}; output:\n{node.process.log()}")


def test_sighup_opens_the_file_anew(logging_node):
    node, path = logging_node
    node.start().wait_ready()
    renamed = path.rename(path.with_suffix(".1"))
    hang_up(node)
    wait_for("was reopened", path, node)
    assert node.ready(), "SIGHUP does not stop the node"
    before = renamed.read_text()
    assert node.terminate() == 0
    assert "ended: code=0" in path.read_text()
    assert renamed.read_text() == before, "nothing more is written to the renamed file"


def test_a_file_that_cannot_be_opened_anew(logging_node):
    node, path = logging_node
    node.start().wait_ready()
    renamed = path.rename(path.with_suffix(".1"))
    path.mkdir()
    hang_up(node)
    wait_for("the previous file stays in use", renamed, node)
    path.rmdir()
    hang_up(node)
    wait_for("was reopened", path, node)
    assert node.terminate() == 0


def test_sighup_without_a_file_only_says_so(make_cluster):
    node = make_cluster(size=1).nodes[0].start().wait_ready()
    hang_up(node)
    wait_for("there is no file to reopen", node.log_path, node)
    assert node.ready()
    assert node.terminate() == 0


def test_a_file_that_cannot_be_opened_is_refused(logging_node):
    node, path = logging_node
    path.mkdir()
    node.start()
    assert node.process.wait(20) == 2, node.process.log()
    said = node.process.log()
    assert str(path) in said and len(said.splitlines()) == 1, said


@pytest.mark.parametrize("read_again", [False, True])
def test_a_pipe_that_nobody_reads_loses_lines_and_stops_nothing(make_cluster, tmp_path, read_again):
    node = make_cluster(size=1).nodes[0]
    os.mkfifo(tmp_path / "pipe")
    node.before = ["sh", "-c", f'exec "$@" 2>{tmp_path}/pipe', "sh"]
    node.start()
    with open(tmp_path / "pipe", "rb") as pipe:
        node.wait_ready()
        role = {"read": [f"{number:0250}" for number in range(64)]}  # an audit line of 16 KB
        for _ in range(300):
            manage(node.cluster, "PUT /v1/roles/wide", role)
        assert node.request("POST", "/v1/snapshot").status == 200
        lost = node.metrics()
        assert 0 < lost["troupe_lost_audit_lines_total"] < 60 and lost["troupe_lost_log_lines_total"] > 0
        if read_again:
            os.set_blocking(pipe.fileno(), False)
            wait_until(lambda: b"could not be written" in (pipe.read() or b""), 60, "the report of the loss")
        assert node.terminate() == 0
