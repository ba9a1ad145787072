"""Runs a function in a process of its own, so that the load's generator cannot delay it."""

import gc
import multiprocessing
from collections.abc import Callable
from multiprocessing.connection import Connection
from typing import Any

PATIENCE_SECONDS = 120


class Child:
    """The function gets one end of a pipe. Use this as a context manager, in a process without further threads."""

    def __init__(self, name: str, function: Callable[[Connection], None]) -> None:
        self._name = name
        self._pipe, theirs = multiprocessing.Pipe()

        def run() -> None:
            gc.freeze()  # A collection would otherwise walk through all that the parent has prepared.
            function(theirs)

        self._process = multiprocessing.get_context("fork").Process(target=run, name=name, daemon=True)
        self._process.start()
        theirs.close()

    def __enter__(self) -> "Child":
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.join()
        self._pipe.close()

    def send(self, message: object) -> None:
        self._pipe.send(message)

    def receive(self) -> Any:
        if not self._pipe.poll(PATIENCE_SECONDS):
            raise ChildProcessError(f"the process of {self._name} does not report")
        try:
            return self._pipe.recv()
        except EOFError:
            raise ChildProcessError(f"the process of {self._name} has ended; its error is above") from None
