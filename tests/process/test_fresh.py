"""The parts of tests/fresh that need no Debian system: it judges the README's commands, and cleans up safely."""

import fcntl
import os
import subprocess
import sys

import pytest
from support.deadline import wait_until
from support.programs import CHECKOUT

sys.path.insert(0, str(CHECKOUT / "tests"))

from lib.fresh.main import script_of  # noqa: E402
from long.package import debian  # noqa: E402

pytestmark = pytest.mark.extended

README = (CHECKOUT / "README.md").read_text(encoding="utf-8")
WORKING = {"deploy/quickstart": "", "tests/run": "", "apt-get": "", "curl": "echo hello", "etcdctl": "echo hello",
           "python3": "echo Ada"}
ISOLATE = "import sys; from long.package import debian; debian.isolated(sys.argv[1:])"


@pytest.mark.parametrize("part, changed, succeeds", [
    ("quickstart", {}, True),
    ("quickstart", {"deploy/quickstart": '[ "$1" = stop ]'}, False),
    ("quickstart", {"deploy/quickstart": '[ "$1" != stop ]'}, False),
    ("quickstart", {"curl": "echo not found"}, False),
    ("quickstart", {"etcdctl": "echo hello; exit 1"}, False),
    ("quickstart", {"python3": "echo None"}, False),
    ("tests", {}, True),
    ("tests", {"tests/run": "exit 1"}, False),
])
def test_the_readme_check_fails_if_any_command_fails(tmp_path, part, changed, succeeds):
    for name, text in {**WORKING, **changed}.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    done = subprocess.run(["/bin/bash", "-ec", script_of(part, README)], cwd=tmp_path, env={"PATH": str(tmp_path)},
                          capture_output=True, text=True, timeout=60)
    assert (done.returncode == 0) == succeeds, done


@pytest.fixture
def lent(tmp_path):
    """A directory with a file, beside the empty directory system/cache."""
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "--pid", "--fork", "true"]).returncode != 0:
        pytest.skip("this user cannot make namespaces")
    (tmp_path / "system/cache").mkdir(parents=True)
    (tmp_path / "lent").mkdir()
    (tmp_path / "lent/file").touch()
    return tmp_path / "lent"


def test_nothing_is_deleted_through_a_mount(lent, tmp_path):
    remove = (f"import pathlib, sys; sys.path[0] = {str(CHECKOUT / 'tests')!r}; from long.package import debian; "
              "debian.remove(pathlib.Path('system'))")
    script = 'cd "$0" && mount --bind lent system/cache && "$@" 2>said'
    assert debian.isolated(["sh", "-c", script, tmp_path, sys.executable, "-B", "-c", remove]) == 1
    assert "system/cache is a mount point" in (tmp_path / "said").read_text()
    debian.remove(tmp_path / "system")
    assert (lent / "file").exists() and not (tmp_path / "system").exists()


@pytest.mark.parametrize("killed", [False, True])
def test_no_process_outlasts_the_command_or_its_caller(lent, killed):
    def locked():
        with open(lent / "file") as file:
            try:
                fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except BlockingIOError:
                return True
        return False

    script = ('cd "$0"; setsid --fork flock file sh -c "touch held; exec sleep 600"; '
              "until [ -e end ]; do sleep 0.01; done")
    with subprocess.Popen([sys.executable, "-B", "-c", ISOLATE, "sh", "-c", script, lent],
                          cwd=CHECKOUT / "tests") as caller:
        try:
            wait_until((lent / "held").exists, 30, "a daemon holds the lock")
            assert locked()
        finally:
            caller.kill() if killed else (lent / "end").touch()
    wait_until(lambda: not locked(), 30, "the daemon has ended")
