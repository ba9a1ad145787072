"""Clients that write, and the history that their answers prove."""

import dataclasses
import http.client
import json
import random
import threading
import time
import uuid

from support.deadline import wait_until


@dataclasses.dataclass(frozen=True)
class Write:
    puts: dict[str, str]
    deleted_prefix: str | None
    began: float
    answered: float


class History:
    def __init__(self, cluster):
        self._cluster = cluster
        self.writes: dict[int, Write] = {}  # by revision

    def put(self, values):
        self._write("POST", "/v1/bulk", {"items": [{"key": key, "value": value} for key, value in values.items()]},
                    values, None)

    def delete(self, prefix):
        self._write("DELETE", f"/v1/kv?prefix={prefix}", None, {}, prefix)

    def _write(self, method, target, body, puts, prefix):
        """Repeats the request with one idempotency key until its outcome is known."""
        headers = {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4())}
        began = time.time()

        def attempt():
            try:
                answer = random.choice(self._cluster.nodes).request(method, target, body and json.dumps(body), headers)
            except (OSError, http.client.HTTPException):
                return None
            assert answer.status in (200, 503, 504), answer
            return answer.json() if answer.status == 200 else None

        done = wait_until(attempt, 60, f"an answer to {method} {target}")
        if puts or done["deleted"]:
            assert done["revision"] not in self.writes, done
            self.writes[done["revision"]] = Write(puts, prefix, began, time.time())

    def state_at(self, revision):
        """key -> (value, create revision, mod revision, version)"""
        state = {}
        for at in range(1, revision + 1):
            write = self.writes[at]
            if write.deleted_prefix:
                state = {key: item for key, item in state.items() if not key.startswith(write.deleted_prefix)}
            for key, value in write.puts.items():
                _, created, _, version = state.get(key, (None, at, None, 0))
                state[key] = (value, created, at, version + 1)
        return state


def write_until(ended: threading.Event, history: History, seed: int) -> None:
    draw = random.Random(seed)
    while not ended.wait(0.01):
        if draw.random() < 0.03:
            history.delete(f"keys/{draw.randrange(10)}/")
        else:
            history.put({f"keys/{draw.randrange(10)}/{draw.randrange(50)}": draw.randbytes(draw.randrange(1, 300)).hex()
                         for _ in range(draw.randint(1, 4))})
