"""Which files have code, in which language, and which of them are exempt."""

import os
import pathlib
import re
import subprocess

EXEMPT = pathlib.Path(__file__).with_name("exempt.txt")
NOT_OURS = {"build", "dist", "node_modules", "troupe-data", "__pycache__", ".git"}
SUFFIXES = {".cpp": "c++", ".hpp": "c++", ".py": "python", ".sh": "shell", ".bash": "shell",
            ".ts": "typescript", ".tsx": "typescript", ".mjs": "javascript"}


def read_exempt():
    return {line for line in EXEMPT.read_text(encoding="utf-8").splitlines() if not line.startswith("#")}


def language_of(path):
    """By the suffix, or else by the interpreter that the first line names. None for other files."""
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with open(path, "rb") as file:
        found = re.match(rb"#!.*\b(?:(python3)|bash|sh)\b", file.readline(200))
    if not found:
        return None
    return "python" if found[1] else "shell"


def is_ours(directory):
    return directory.name not in NOT_OURS and not (directory / "pyvenv.cfg").exists()


def files_with_code(root):
    """{path within the tree: language}"""
    found = {}
    for directory, subdirectories, names in os.walk(root):
        subdirectories[:] = [name for name in subdirectories if is_ours(pathlib.Path(directory, name))]
        for path in (pathlib.Path(directory, name) for name in names):
            if path.is_file() and (language := language_of(path)):
                found[str(path.relative_to(root))] = language
    return dict(sorted(found.items()))


def changed_since(root, commit):
    """The paths that differ from that commit, also those that git does not know yet. None without that history."""
    questions = (["diff", "-z", "--name-only", "--no-renames", "--relative", commit],
                 ["ls-files", "-z", "--others", "--exclude-standard"])
    listed = [subprocess.run(["git", "-C", root, *one], capture_output=True, text=True, check=False)
              for one in questions]
    if any(done.returncode for done in listed):
        return None
    return {path for done in listed for path in done.stdout.split("\0") if path}


def is_test(path):
    return "tests" in pathlib.PurePath(path).parts
