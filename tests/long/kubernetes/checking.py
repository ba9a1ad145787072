"""What all checks use: verdicts, waits, and small objects of Kubernetes."""

import concurrent.futures
import http.client
import time
from typing import Any, Callable, Iterable

Json = dict[str, Any]
Check = Callable[[Any], str | None]  # takes the state of its run; raises, or returns a remark


class Checks(list[Check]):
    def add(self, check: Check) -> Check:
        """A decorator. The function's name is the title of the check."""
        self.append(check)
        return check


class Failed(Exception):
    pass


def expect(holds: object, what: object) -> None:
    if not holds:
        raise Failed(str(what)[:1000])


def until(seconds: float, what: str, condition: Callable[[], Any]) -> Any:
    """The first true result of `condition`. A server that does not answer counts as false."""
    deadline, failure = time.monotonic() + seconds, ""
    while True:
        try:
            if found := condition():
                return found
        except (OSError, http.client.HTTPException) as error:
            failure = f" (last error: {error!r})"
        expect(time.monotonic() < deadline, f"not within {seconds} s: {what}{failure}")
        time.sleep(0.1)


def at_once(function: Callable[[Any], Any], values: Iterable[Any], threads: int = 8) -> list[Any]:
    with concurrent.futures.ThreadPoolExecutor(threads) as pool:
        return list(pool.map(function, values))


def config_map(name: str, **data: str) -> Json:
    return {"metadata": {"name": name}, "data": data}


def version(item: Json) -> int:
    return int(item["metadata"]["resourceVersion"])


def names(listed: Json) -> list[str]:
    return [item["metadata"]["name"] for item in listed["items"]]


PLAYS = "/apis/check.example/v1/plays"
PLAYS_DEFINITION = {
    "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
    "metadata": {"name": "plays.check.example"},
    "spec": {"group": "check.example", "scope": "Cluster", "names": {"plural": "plays", "kind": "Play"},
             "versions": [{"name": "v1", "served": True, "storage": True, "schema": {
                 "openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}


def play(name: str, **spec: object) -> Json:
    return {"apiVersion": "check.example/v1", "kind": "Play", "metadata": {"name": name}, "spec": spec}
