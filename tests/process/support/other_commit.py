"""Builds the server of another commit beside this one, so that the two can be compared or run together.

Its source and build stay in build/commits/<commit>: the next call has nothing to do. Delete that folder to get the space back.
The environment variable TROUPE_COMMITS_DIR names another place for build/commits, which several checkouts can share.
"""

import contextlib
import fcntl
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile

from .programs import CHECKOUT


def releases():
    """version -> commit, from CHANGELOG.md, the newest first."""
    return dict(re.findall(r"(?m)^## (\d\S+) .*\n\nCommit (\w+)", (CHECKOUT / "CHANGELOG.md").read_text(encoding="utf-8")))


def last_release():
    """The commit whose programs this checkout keeps working."""
    return next(iter(releases().values()))


def short_name(commit):
    """The abbreviated hash. ValueError when there is no such commit."""
    command = ["git", "-C", CHECKOUT, "rev-parse", "--verify", "--quiet", "--short", f"{commit}^{{commit}}"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise ValueError(f"there is no commit {commit!r} in this repository")
    return done.stdout.strip()


def run(command, folder):
    """Runs a command silently; RuntimeError with the end of its output when it fails. When this process is interrupted, all that the command
    started ends first: no compiler goes on."""
    with tempfile.TemporaryFile() as output:
        process = subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
        try:
            code = process.wait()
        except BaseException:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGTERM)
            process.wait()
            raise
        if code != 0:
            output.seek(0)
            last = output.read().decode("utf-8", "replace")[-3000:]
            raise RuntimeError(f"{' '.join(map(str, command))} failed with code {code} in {folder}:\n{last}")


def with_tools_of(source):
    """The words before a command that builds this checkout. Commits in C++20 are for Debian's own g++ and CMake, which
    their deploy/install-dependencies installs."""
    old = "set(CMAKE_CXX_STANDARD 20)" in (source / "CMakeLists.txt").read_text()
    return ["env", f"PATH=/usr/bin:{os.environ['PATH']}"] if old else []


def build_release(source):
    """Builds the server in build/release of a checkout; returns that folder."""
    run(["cmake", "--preset", "release"], source)
    run(["cmake", "--build", "--preset", "release", "--target", "trouped"], source)
    return source / "build" / "release"


def build_optimised(source, targets=("trouped",)):
    """Builds targets of a checkout with the optimised preset that takes the least CPU time; returns the build folder.

    To compare the speed of two commits, build both with this: the preset quickstart inlines across the files of a library.
    """
    presets = json.loads((source / "CMakePresets.json").read_text())["configurePresets"]
    preset = "quickstart" if any(one["name"] == "quickstart" for one in presets) else "release"
    run([*with_tools_of(source), "cmake", "--preset", preset, "-DTROUPE_TESTS=OFF"], source)
    run([*with_tools_of(source), "cmake", "--build", "--preset", preset, "--target", *targets], source)
    return source / "build" / preset


@contextlib.contextmanager
def _exclusive(name):
    """The folder of a commit, while no other process unpacks or builds anything beside it."""
    commits = pathlib.Path(os.environ.get("TROUPE_COMMITS_DIR") or CHECKOUT / "build" / "commits").resolve()
    commits.mkdir(parents=True, exist_ok=True)
    with open(commits / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield commits / name


def sources_of(name):
    """The folder with the files of the commit with this short name, ready to be built."""
    with _exclusive(name) as source:
        if not source.exists():
            _unpack(name, source)
        _lend_docs_ui(source)
    return source


def build_commit(name, targets=("trouped",)):
    """Builds the server, or other targets, of the commit with this short name. Returns the build folder, for Cluster(build=...)."""
    sources_of(name)
    with _exclusive(name) as source:
        # The commit may need packages that this checkout no longer lists.
        run([source / "deploy" / "install-dependencies"], source)
        return build_optimised(source, targets)


def _unpack(name, source):
    """Checks out the files of the commit: all of them, or no folder."""
    partial = source.with_name("unfinished")
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir(parents=True)
    archive = partial / "source.tar"
    run(["git", "archive", f"--output={archive}", name], CHECKOUT)
    run(["tar", "--extract", f"--file={archive}"], partial)
    archive.unlink()
    partial.rename(source)


def _lend_docs_ui(source):
    """Copies Swagger UI from this checkout if it has the same version, so that nothing is downloaded."""
    ours, theirs = CHECKOUT / "net" / "docs-ui", source / "net" / "docs-ui"
    modules = theirs / "node_modules"
    if modules.exists() or not (ours / "node_modules").exists():
        return
    lock = "package-lock.json"
    if (theirs / lock).exists() and (theirs / lock).read_bytes() == (ours / lock).read_bytes():
        shutil.copytree(ours / "node_modules", modules)
        (modules / ".package-lock.json").touch()
