"""Gives each linter the files of its language."""

import pathlib
import subprocess

from . import files, tidy

# Debian's linters belong to Debian's Python, whatever python3 comes first in the PATH.
FLAKE8 = ["/usr/bin/python3", "-B", "-m", "flake8"]
# Exempt modules are read for their types, and nothing is said about them.
MYPY = ["/usr/bin/python3", "-B", "-m", "mypy", "--strict", "--follow-imports=silent", "--cache-dir=build/mypy"]
SHELLCHECK = ["shellcheck", "--external-sources"]
HERE = pathlib.Path(__file__).resolve().parent
ESLINT = [HERE / "node_modules/.bin/eslint", "--config", HERE / "eslint.config.mjs", "--max-warnings=0"]
# typescript-eslint needs the API of TypeScript 6, so that release has the name `typescript`, and the compiler an alias.
TSC = [HERE / "node_modules/typescript-7/bin/tsc", "--strict", "--noEmit", "--project"]


def run(root, command, paths):
    """What the linter says, if it fails: a list of one text or none."""
    if not paths:
        return []
    done = subprocess.run([*command, *paths], cwd=root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", check=False)
    return [done.stdout.strip() or f"{command[0]} exited with code {done.returncode}"] if done.returncode else []


def complaints_about_scripts(root, typescript, javascript):
    """A TypeScript file belongs to the nearest tsconfig.json. ESLint complains if there is none, or it is left out."""
    if (typescript or javascript) and not ESLINT[0].exists():
        return ["ESLint is missing: deploy/install-dependencies --tests installs it"]
    complaints = run(root, ESLINT, typescript + javascript)
    nearest = (next((one for one in pathlib.Path(path).parents if (root / one / "tsconfig.json").exists()), None)
               for path in typescript if not files.is_test(path))
    for project in sorted(set(filter(None, nearest))):
        complaints += run(root, TSC, [project])
    return complaints


def complaints_about(root, languages):
    """`languages`: {path within the tree: language}"""
    python, shell, cpp, typescript, javascript = (
        [path for path, its in languages.items() if its == language]
        for language in ("python", "shell", "c++", "typescript", "javascript"))
    complaints = run(root, FLAKE8, python) + run(root, SHELLCHECK, shell)
    complaints += complaints_about_scripts(root, typescript, javascript)
    source = [path for path in python if not files.is_test(path)]
    complaints += run(root, MYPY, [path for path in source if path.endswith(".py")])
    for script in (path for path in source if not path.endswith(".py")):  # all of them are the module __main__
        complaints += run(root, MYPY, [script])
    return complaints + tidy.complaints_about(root, cpp, run)
