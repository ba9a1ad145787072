"""Gives each linter the files of its language."""

import subprocess

from . import files, tidy

# Debian's linters belong to Debian's Python, whatever python3 comes first in the PATH.
FLAKE8 = ["/usr/bin/python3", "-B", "-m", "flake8"]
# Exempt modules are read for their types, and nothing is said about them.
MYPY = ["/usr/bin/python3", "-B", "-m", "mypy", "--strict", "--follow-imports=silent", "--cache-dir=build/mypy"]
SHELLCHECK = ["shellcheck", "--external-sources"]


def run(root, command, paths):
    """What the linter says, if it fails: a list of one text or none."""
    if not paths:
        return []
    done = subprocess.run([*command, *paths], cwd=root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", check=False)
    return [done.stdout.strip() or f"{command[0]} exited with code {done.returncode}"] if done.returncode else []


def complaints_about(root, languages):
    """`languages`: {path within the tree: language}"""
    python, shell, cpp = ([path for path, its in languages.items() if its == language]
                          for language in ("python", "shell", "c++"))
    complaints = run(root, FLAKE8, python) + run(root, SHELLCHECK, shell)
    source = [path for path in python if not files.is_test(path)]
    complaints += run(root, MYPY, [path for path in source if path.endswith(".py")])
    for script in (path for path in source if not path.endswith(".py")):  # all of them are the module __main__
        complaints += run(root, MYPY, [script])
    return complaints + tidy.complaints_about(root, cpp, run)
