"""Each linter of tests/lint finds a fault in a new file, and accepts the file without it."""

import subprocess
import sys

import pytest
from support.programs import CHECKOUT

sys.path.append(str(CHECKOUT / "tests"))

from lib.lint import files, linters, tidy  # noqa: E402

pytestmark = pytest.mark.extended


def complaints(root, name, text):
    (root / name).parent.mkdir(parents=True, exist_ok=True)
    (root / name).write_text(text)
    return "\n".join(linters.complaints_about(root, files.files_with_code(root)))


@pytest.mark.parametrize("name, faulty, said, clean", [
    ("tests/a.py", "import os\n", "F401", "def untyped(x):\n    return x\n"),
    ("deploy/a", "#!/bin/sh\nrm $1\n", "SC2086", '#!/bin/sh\nrm "$1"\n'),
    ("bench/a", "#!/usr/bin/python3\ndef f(x):\n    return x\n", "no-untyped-def",
     "#!/usr/bin/python3\ndef f(x: int) -> int:\n    return x\n"),
])
def test_script_linters_report_a_faulty_file_and_accept_a_clean_one(tmp_path, name, faulty, said, clean):
    assert said in complaints(tmp_path, name, faulty)
    assert complaints(tmp_path, name, clean) == ""


def test_eslint_and_tsc_report_a_faulty_typescript_file(tmp_path):
    """A clean run is that of tests/lint on the tree itself."""
    (tmp_path / "tsconfig.json").write_text('{"compilerOptions": {"lib": ["es5"], "types": []}}')
    said = complaints(tmp_path, "src/a.ts", "export function f(x) {\n  const unused = x;\n}\n")
    assert "@typescript-eslint/no-unused-vars" in said and "TS7006" in said


@pytest.mark.parametrize("faulty, said", [
    ("int* f() { return 0; }\n", "modernize-use-nullptr"),
    ("int __f();\n", "reserved-identifier"),
    ("int main() { int* p = nullptr; return *p; }\n", "clang-analyzer-core.NullDereference"),
    ("int f() { int* p = nullptr; return *p; }\n", "clang-analyzer-core.NullDereference"),
])
def test_clang_tidy_reports_faults_in_new_files_but_not_in_exempt_headers(tmp_path, faulty, said):
    (tmp_path / ".clang-tidy").write_bytes((CHECKOUT / ".clang-tidy").read_bytes())
    (tmp_path / "exempt.hpp").write_text("inline int* old() { return 0; }\n")

    def check(text):
        (tmp_path / "new.cpp").write_text('#include "exempt.hpp"\n' + text)
        return "\n".join(tidy.check_unit(tmp_path, tmp_path, tidy.Target("a", ["-I."]), ["new.cpp"], linters.run))

    assert said in check(faulty)
    assert check("int* f() { return nullptr; }\n") == ""


def test_changed_files_are_those_that_differ_from_a_commit_or_are_new(tmp_path):
    def git(*words):
        subprocess.run(["git", "-C", tmp_path, "-c", "user.name=t", "-c", "user.email=t@example.com", *words],
                       check=True, capture_output=True)

    assert files.changed_since(tmp_path, "HEAD") is None, "without a history, all files are checked"
    for name in ("same.py", "committed.py", "edited.py"):
        (tmp_path / name).touch()
    git("init")
    git("add", ".")
    git("commit", "-m", "release")
    (tmp_path / "committed.py").write_text("a = 1\n")
    git("commit", "-am", "change")
    (tmp_path / "edited.py").write_text("a = 1\n")
    (tmp_path / "new ü.py").touch()
    assert files.changed_since(tmp_path, "HEAD~1") == {"committed.py", "edited.py", "new ü.py"}
