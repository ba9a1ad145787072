"""Runs js_client.mjs, which checks its own answers."""

import contextlib
import pathlib
import subprocess

from support.other_commit import run
from support.programs import CHECKOUT

from .nodes import HTTP_PORT, dies_with_us

SETTINGS = '[embedding]\nprovider = "client"\nname = "js@1"\ndimension = 2\nmetric = "l2"\n'


def build():
    run(["node", "client/js/build.mjs"], CHECKOUT)


@contextlib.contextmanager
def working(cluster):
    """The client works while the block runs. AssertionError afterwards if it has found something."""
    addresses = [f"{node.host}:{HTTP_PORT}" for node in cluster.nodes]
    command = dies_with_us(["node", pathlib.Path(__file__).with_suffix(".mjs"), *addresses])
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          text=True) as client:
        try:
            yield
            rounds, errors = client.communicate(timeout=90)
        except subprocess.TimeoutExpired as error:
            raise AssertionError(str(error)) from None
        finally:
            client.kill()
    assert client.returncode == 0 and int(rounds) > 0, f"the JavaScript client:\n{errors[-3000:]}"
    print(f"JavaScript client: {int(rounds)} rounds of writes, events and searches", flush=True)
