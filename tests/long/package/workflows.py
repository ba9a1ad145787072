"""Checks .github/workflows with actionlint, which Debian does not have."""

import shutil

from support.programs import CHECKOUT

from .machine import call

PREFIX = CHECKOUT / "build" / "actionlint"


def actionlint():
    program = shutil.which("actionlint") or PREFIX / "bin" / "actionlint"
    if not shutil.which(program):
        assert shutil.which("micromamba"), "install actionlint, or micromamba"
        call(["micromamba", "create", "--yes", "--quiet", "--prefix", PREFIX, "--override-channels", "--channel",
              "conda-forge", "actionlint"], "installing actionlint")
    files = sorted(CHECKOUT.glob(".github/workflows/*.yml"))
    assert files
    call([program, *files], "actionlint")
