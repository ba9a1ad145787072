"""The browser of the tests."""

import shutil


def chromium():
    """Returns the path of Chromium's headless shell, which opens no windows and so takes a third less CPU time."""
    path = shutil.which("chromium-headless-shell")
    assert path, "chromium-headless-shell is missing: deploy/install-dependencies --tests installs it"
    return path
