"""The tests of the last release, run against the server of this checkout with the clients of either."""

import contextlib
import dataclasses
import json
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import sys
import time
from xml.etree import ElementTree

from support.other_commit import run, with_tools_of
from support.programs import CHECKOUT

LIMIT_SECONDS = 1800  # of one suite
GRACE_SECONDS = 1
# What the earlier tests read of their checkout. All paths of this file are those of the last release.
COPIED = ("client/python", "deploy", "docs", "examples", "tests/client", "tests/crash", "tests/process")
JAVASCRIPT = ("client/js", "examples/shop", "tests/browser", "tests/typescript")
NODE_TEST = ('node client/js/build.mjs && exec node --test --test-reporter=spec --test-reporter-destination=stdout '
             '--test-reporter=junit --test-reporter-destination=results.xml "$@"')
# A command line reads snapshots itself, and refuses those of a feature level that it does not know.
RESTORING = """#!/bin/sh
for word; do
  case $word in restore | --from) exec {new} "$@" ;; esac
done
case "$1 $2" in "backups verify") exec {new} "$@" ;; esac
exec {earlier} "$@"
"""


@dataclasses.dataclass(frozen=True)
class Suite:
    name: str
    says: str
    new_clients: bool  # the command line and the libraries are those of this checkout
    folder: str
    patterns: tuple
    new_restore: bool = False  # RESTORING is the command line
    with_npm: tuple = ()  # further parts of the earlier checkout, with their packages from npm

    def files(self, source):
        """Its test files in a checkout."""
        return sorted(str(file.relative_to(source)) for pattern in self.patterns
                      for file in (source / self.folder).glob(pattern))


SUITES = (
    Suite("cli", "its command line with the new server (the new one restores)", False, "tests/client",
          ("test_cli*.py",), new_restore=True),
    Suite("scripts", "its tests of the command line with the new one", True, "tests/client", ("test_cli*.py",)),
    Suite("examples", "its example programs and C++ library with the new server", False, "tests/client",
          ("test_examples.py",)),
    Suite("examples-new-library", "its example programs, built with the new C++ library", True, "tests/client",
          ("test_examples.py",)),
    Suite("backup", "its command line with backups and client ports of the new server (the new one restores)", False,
          "tests/process", ("test_backup.py", "test_client_port.py"), new_restore=True),
    Suite("python", "its Python client with the new server", False, "tests/process", ("test_python_*.py",)),
    Suite("python-new-library", "its Python tests with the new Python client and the new server", True,
          "tests/process", ("test_python_*.py",)),
    Suite("python-unit", "its Python unit tests with the new Python client", True, "client/python/tests",
          ("test_*.py",)),
    Suite("javascript", "its JavaScript client with the new server", False, "client/js/tests", ("*.test.mjs",),
          with_npm=JAVASCRIPT),
    Suite("javascript-new-library", "its JavaScript tests with the new JavaScript client and the new server", True,
          "client/js/tests", ("*.test.mjs",), with_npm=JAVASCRIPT),
    Suite("etcd", "its tests of etcd's protocol with the new server (the new command line restores)", False,
          "tests/process", ("test_etcd_*.py",), new_restore=True, with_npm=("tests/etcd3", "tests/data/etcd")),
)

# Tests of the release that a deliberate break makes fail: (suite, test) -> words of the break's entry in CHANGELOG.md.
CORRECTED = {
    ("python-unit", "test_langchain_filters.py::test_the_strings_of_a_list_are_sent_as_they_are_spelt"):
        "The Python and JavaScript clients need nodes of 0.7.0 or later",
    ("scripts", "test_cli_keys.py::test_a_key_ends"): "A touch needs a TTL or a lease",
    ("python", "test_python_keys.py::test_keys_end_by_themselves"): "A touch needs a TTL or a lease",
    ("python-new-library", "test_python_keys.py::test_keys_end_by_themselves"): "A touch needs a TTL or a lease",
    ("backup", "test_backup.py::test_import_from_another_cluster_with_vectors"):
        "where a client's vector would be lost",
}


@dataclasses.dataclass
class Outcome:
    passed: int
    failed: int
    skipped: int
    report: str


class Run:
    """A suite that runs in a copy of the earlier checkout, made in `folder`."""

    def __init__(self, suite, folder, earlier_build, new_build):
        self.suite, self.folder = suite, folder
        self._copy(earlier_build, new_build)
        self.left_out = {test: words for (name, test), words in CORRECTED.items() if name == suite.name}
        self.variables = {"TROUPE_BUILD_DIR": str(folder / "build"), "PYTHONPATH": str(folder / "client/python")}
        if suite.with_npm == JAVASCRIPT:
            self.runner, command = ["node", "--test"], ["sh", "-c", NODE_TEST, "sh"]
            for test in self.left_out:
                self._skip_in_javascript(*test.split("::"))
        else:
            self.runner = [sys.executable, "-B", "-m", "pytest"]
            command = [*self.runner, "-q", "--tb=short", "-rfEs", "-p", "no:cacheprovider", "--junitxml=results.xml",
                       "--basetemp=tmp", *(f"--deselect={suite.folder}/{test}" for test in self.left_out)]
        if suite.name == "examples":  # compiles against the earlier library
            command = [*with_tools_of(earlier_build.parents[1]), *command]
        self.started = time.monotonic()
        with open(folder / "log", "wb") as log:
            self.process = subprocess.Popen([*command, *suite.files(folder)], cwd=folder, stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log, env={**os.environ, **self.variables},
                                            start_new_session=True)

    def _copy(self, earlier_build, new_build):
        if self.folder.exists():
            shutil.rmtree(self.folder)
        source = earlier_build.parents[1]
        for part in COPIED:
            shutil.copytree(source / part, self.folder / part, ignore=shutil.ignore_patterns("node_modules"))
        if parts := [part for part in ("LICENSE", *self.suite.with_npm) if (source / part).exists()]:
            run(["cp", "--archive", "--parents", *parts, self.folder], source)
        (self.folder / "pytest.ini").touch()  # so that no settings of the surrounding checkout apply
        clients = new_build if self.suite.new_clients else earlier_build
        (self.folder / "build/bin").mkdir(parents=True)
        # The tests of the examples install the C++ library with cmake_install.cmake.
        for build, file in ((new_build, "bin/trouped"), (clients, "bin/troupe"), (clients, "bin/troupe-recover"),
                            (CHECKOUT / "build", "model"), (clients, "cmake_install.cmake")):
            (self.folder / "build" / file).symlink_to(pathlib.Path(build, file).resolve())
        if self.suite.new_restore:
            new, earlier = (shlex.quote(str(build.resolve() / "bin/troupe")) for build in (new_build, earlier_build))
            script = self.folder / "build/bin/troupe"
            script.unlink()
            script.write_text(RESTORING.format(new=new, earlier=earlier))
            script.chmod(0o755)
        if self.suite.new_clients and self.suite.with_npm == JAVASCRIPT:
            self._use_new_javascript()
        elif self.suite.new_clients:
            python = self.folder / "client/python"
            shutil.rmtree(python / "troupe")
            shutil.copytree(CHECKOUT / "client/python", python, dirs_exist_ok=True,
                            ignore=shutil.ignore_patterns("tests", "__pycache__"))

    def _use_new_javascript(self):
        """The README stays, since a test runs its example, and so does the version, which a test compares."""
        client = self.folder / "client/js"
        version = json.loads((client / "package.json").read_text())["version"]
        shutil.rmtree(client / "src")
        # The new sources need their own compiler, which build.mjs fetches if it is missing.
        shutil.rmtree(client / "node_modules", ignore_errors=True)
        shutil.copytree(CHECKOUT / "client/js", client, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("tests", "README.md", "dist", "node_modules"))
        if (modules := CHECKOUT / "client/js/node_modules").exists():
            shutil.copytree(modules, client / "node_modules", symlinks=True)
        package = json.loads((client / "package.json").read_text())
        (client / "package.json").write_text(json.dumps({**package, "version": version}))

    def _skip_in_javascript(self, file, name):
        """Unlike --test-skip-pattern, this counts the test as skipped, and notices if it does not exist."""
        path = self.folder / self.suite.folder / file
        text = path.read_text()
        if f'it("{name}"' not in text:
            raise ValueError(f"{file} has no test {name!r}")
        path.write_text(text.replace(f'it("{name}"', f'it.skip("{name}"'))

    def over(self):
        return self.process.poll() is not None or time.monotonic() - self.started > LIMIT_SECONDS

    def stop(self):
        """Ends the tests and the nodes that they have started."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGTERM)  # ninja passes it on to its compilers
            time.sleep(GRACE_SECONDS)
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def outcome(self):
        """Of a run that has been stopped."""
        results = self.folder / "results.xml"
        cases = list(ElementTree.parse(results).iter("testcase")) if results.exists() else []
        failed = sum(case.find("failure") is not None or case.find("error") is not None for case in cases)
        skipped = sum(case.find("skipped") is not None for case in cases)
        passed = len(cases) - failed - skipped
        if self.process.returncode != 0:
            failed = max(failed, 1)
        lines = [f"{'FAILED' if failed else 'ok'} {self.suite.name}: {self.suite.says}: {passed} passed, "
                 f"{failed} failed, {skipped} skipped in {time.monotonic() - self.started:.0f} s"]
        lines += [f"  left out: {test}: {why}" for test, why in self.left_out.items()]
        if failed:
            again = [f"{name}={value}" for name, value in self.variables.items()] + self.runner
            lines += [(self.folder / "log").read_text(errors="replace")[-12000:],
                      f"the tests ended with code {self.process.returncode}; all output: {self.folder / 'log'}",
                      f"to repeat a test: cd {shlex.quote(str(self.folder))} && {shlex.join(again)} TEST"]
        return Outcome(passed, failed, skipped, "\n".join(lines))
