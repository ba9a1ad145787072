"""Servers that answer searches over HTTP, and the CPU time that they take for it."""

# mypy: allow-untyped-calls

import http.client
import json
import shutil
import time
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

from against_lib import processor
from compare_lib.systems import KeptConnection
from support.cluster import http_request  # type: ignore[import]
from support.deadline import wait_until  # type: ignore[import]
from support.launcher import Process  # type: ignore[import]
from support.ports import free_port  # type: ignore[import]

Json = dict[str, Any]
JSON_HEADERS = {"Content-Type": "application/json"}


class Searcher:
    """Posts searches to one process over one connection."""

    def __init__(self, port: int, path: str, pid: int) -> None:
        self._connection, self._path, self._pid = KeptConnection(port), path, pid

    def ask(self, body: Json) -> Json:
        answer: Json = self._connection.post(self._path, body)
        return answer

    def _is_at_rest(self) -> bool:
        """troupe saves its text index three seconds after the last write, which is no cost of a search."""
        before = processor.seconds(self._pid)
        time.sleep(4.5)
        return bool(processor.seconds(self._pid) - before < 0.1)

    def wait_for_rest(self) -> None:
        wait_until(self._is_at_rest, 300, "the server is at rest")

    def cpu_ms(self, bodies: Sequence[Json], seconds: float, at_rest: bool = False) -> float:
        """CPU time of the whole server for one search. Asks all of them in turn, for at least so long."""
        if not at_rest:
            self.wait_for_rest()
        self.ask(bodies[0])
        count, before, end = 0, processor.seconds(self._pid), time.monotonic() + seconds
        while count == 0 or time.monotonic() < end:
            for body in bodies:
                self.ask(body)
            count += len(bodies)
        return float(processor.seconds(self._pid) - before) * 1000 / count


class Meilisearch:
    """One index with the default settings. The server listens on the loopback interface and sends no analytics."""

    def __init__(self, program: Path, folder: Path) -> None:
        self._folder, self.port = folder, free_port()
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        arguments = [program, "--no-analytics", "--http-addr", f"127.0.0.1:{self.port}", "--log-level", "ERROR"]
        arguments += ["--db-path", folder / "data", "--dump-dir", folder / "dumps"]
        self._process = Process([str(one) for one in arguments], folder / "log")

    def __enter__(self) -> "Meilisearch":
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        shutil.rmtree(self._folder, ignore_errors=True)

    def _get(self, path: str) -> Json:
        try:
            answer: Json = http_request(self.port, "GET", path).json()
        except (OSError, http.client.HTTPException):
            return {}
        return answer

    def _finish(self, method: str, path: str, body: object) -> None:
        answer = http_request(self.port, method, path, json.dumps(body).encode(), JSON_HEADERS, 60)
        task = f"/tasks/{answer.json()['taskUid']}"
        wait_until(lambda: self._get(task).get("status") in ("succeeded", "failed"), 900, "Meilisearch is done",
                   pause_max=0.01)
        if (done := self._get(task))["status"] != "succeeded":
            raise RuntimeError(f"Meilisearch: {done['error']}")

    def load(self, documents: Iterable[Json], searched: list[str], facets: Sequence[str] = (),
             sorted_by: Sequence[str] = ()) -> Searcher:
        """`searched`: the fields, the most important one first."""
        wait_until(lambda: self._get("/health"), 30, "Meilisearch answers")
        self._finish("PUT", "/indexes/all/settings/searchable-attributes", searched)
        self._finish("PUT", "/indexes/all/settings/filterable-attributes", facets)
        self._finish("PUT", "/indexes/all/settings/sortable-attributes", sorted_by)
        numbered = [{"id": number, **one} for number, one in enumerate(documents)]
        for first in range(0, len(numbered), 400_000):  # a body has at most 100 MB
            self._finish("POST", "/indexes/all/documents?primaryKey=id", numbered[first:first + 400_000])
        return Searcher(self.port, "/indexes/all/search", self._process.pid)
