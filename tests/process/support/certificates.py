"""Certificates of deploy/make-certificates, and the sections [http.tls] and [tls] that name them."""

import os
import subprocess

from .programs import CHECKOUT


def certificates(folder, *arguments, environment=None):
    """Makes them in the folder, with these names and options. Returns the folder."""
    script = CHECKOUT / "deploy" / "make-certificates"
    subprocess.run([script, "--out", folder, *arguments], check=True, capture_output=True, timeout=120, env={**os.environ, **(environment or {})})
    return folder


def https(folder, node="{node}"):
    return {"certificate": f"{folder}/{node}.pem", "key": f"{folder}/{node}-key.pem"}


def tls(folder, node="{node}"):
    return {**https(folder, node), "ca": f"{folder}/ca.pem"}
