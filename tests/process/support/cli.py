"""Runs the command line `troupe`."""

import os
import subprocess

from .cluster import program

OK, NO, INVALID, UNAVAILABLE, UNKNOWN, DENIED = range(6)
NO_READER = 141


class Cli:
    def __init__(self, endpoints, *options):
        self.environment = {**os.environ, "TROUPE_ENDPOINTS": ",".join(endpoints)}
        self.options = options

    def command(self, *arguments):
        return [program("troupe"), *self.options, *arguments]

    def __call__(self, *arguments, stdin=b""):
        """Returns (exit code, standard output, standard error). Standard input is a pipe."""
        done = subprocess.run(self.command(*arguments), input=stdin, capture_output=True, env=self.environment, timeout=60)
        return done.returncode, done.stdout, done.stderr.decode()

    def ok(self, *arguments, stdin=b""):
        code, out, err = self(*arguments, stdin=stdin)
        # On a busy machine any command may take long enough to report its progress.
        said = [line for line in err.splitlines() if not line.startswith("troupe: progress: ")]
        assert (code, said) == (OK, []), err
        return out

    def refused(self, *arguments, stdin=b"", code):
        got, out, err = self(*arguments, stdin=stdin)
        assert got == code, (got, out, err)
        return err


def peers(cluster):
    return [f"127.0.0.1:{node.peer_port}" for node in cluster.nodes]
