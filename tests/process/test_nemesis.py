"""A short run of tests/nemesis: every kind of fault in about a minute. tests/nemesis --minutes N runs longer."""

import os
import subprocess

import pytest
from support.cluster import CHECKOUT


def nemesis(folder, *arguments, timeout):
    """Runs tests/nemesis; the logs of a failed run stay in the test's folder."""
    done = subprocess.run([CHECKOUT / "tests" / "nemesis", *arguments], capture_output=True, text=True, timeout=timeout,
                          env={**os.environ, "TMPDIR": str(folder)})
    print(done.stdout)
    if done.returncode == 2 and "tests/nemesis:" in done.stdout:
        pytest.skip(done.stdout.strip())
    return done


def test_real_faults_leave_no_anomaly(tmp_path):
    done = nemesis(tmp_path, "--minutes", "1", timeout=420)
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr[-2000:]
    assert "anomalies: 0, lost: 0" in done.stdout


def test_tokens_begin_and_end_at_once_under_faults(tmp_path):
    done = nemesis(tmp_path, "--minutes", "0.3", "--access", "--faults", "kill-leader,partition,slow-disk,members,power-off", timeout=300)
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr[-2000:]
    assert "made, used and revoked" in done.stdout


def test_stale_reads_are_found(tmp_path):
    """Negative control: stale reads while nodes are cut off have to be found."""
    done = nemesis(tmp_path, "--minutes", "0.2", "--faults", "partition", "--stale-reads", timeout=240)
    assert done.returncode == 1, done.stdout[-8000:] + done.stderr[-2000:]
    assert "verdict: violation" in done.stdout


def test_wrong_use_is_refused(tmp_path):
    done = nemesis(tmp_path, "--faults", "kill,flood", timeout=60)
    assert done.returncode == 2
    assert "flood" in done.stderr
